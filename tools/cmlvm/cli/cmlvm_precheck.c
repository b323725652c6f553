/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_precheck.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_option_rules.h"
#include "tools/cmlvm/cli/cmlvm_output.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

/* Options whose values may never reach a stock command. */
#define TYPED_OPTIONS                                                                   \
	"poll monitor zero wipesignatures activationmode alloc interval driverloaded " \
	"stripesize"

static bool is_one_of(const struct opts *opts, const char *name, const char *values)
{
	const char *value = opts_value(opts, name);

	if (!value || (*value && words_hold(values, value)))
		return true;
	(void)fprintf(stderr, "  Invalid argument for --%s: %s\n", name, value);
	return false;
}

/* Incus gives every lvcreate a -Wy, which is not worth a run of LVM. */
static bool has_doubtful_value(const struct opts *opts)
{
	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++)
		if (words_hold(TYPED_OPTIONS, at->name) &&
		    (!words_hold("zero wipesignatures", at->name) ||
		     opts_count(opts, at->name) > 1 ||
		     (strcmp(at->value, "y") != 0 && strcmp(at->value, "n") != 0)))
			return true;
	return false;
}

/* With --version, LVM parses the values and runs nothing. */
static int values_check(const char *command, const struct opts *opts)
{
	ARGS_AUTO words = args_of(command);
	int code;

	/* Not every stock command has these two. */
	if (!is_one_of(opts, "autobackup", "y n") ||
	    !is_one_of(opts, "reportformat", "basic json json_std"))
		return STOCK_INVALID;
	if (!has_doubtful_value(opts))
		return STOCK_OK;
	opts_emit_only(opts, TYPED_OPTIONS, &words);
	args_add(&words, "--version");
	code = stock_run(&words, NULL, NULL);
	if (code != STOCK_INVALID)
		return STOCK_OK;
	stock_messages_print(STOCK_SHOW_ERRORS);
	return code;
}

/* A refusal would stop every command on a node that has one of these in lvm.conf. */
static void unapplied_settings_warn(void)
{
	static const struct {
		const char *path;
		bool applied;
		const char *instead;
	} fixed[] = {
		{ "activation/retry_deactivation", true, "clvmd always retries for a few seconds" },
		{ "activation/udev_sync", true, "clvmd always waits for udev" },
		{ "activation/use_linear_target", true, "legs with one stripe are always linear" },
		{ "activation/udev_rules", true, "udev creates their device nodes" },
		{ "activation/verify_udev_operations", false, "udev creates their device nodes" },
	};

	for (size_t i = 0; i < sizeof(fixed) / sizeof(fixed[0]); i++)
		if (settings_bool(fixed[i].path, fixed[i].applied) != fixed[i].applied)
			(void)fprintf(stderr, "  WARNING: %s does not apply to clustered mirrors: "
				      "%s.\n", fixed[i].path, fixed[i].instead);
}

int precheck_command(const char *command, struct opts *opts)
{
	int code = option_rules_check(command, opts);

	if (code == STOCK_OK)
		code = values_check(command, opts);
	if (code == STOCK_OK)
		code = settings_load(opts);
	if (code == STOCK_OK)
		code = output_begin(command, opts);
	if (code != STOCK_OK)
		return code;
	stock_set_verbose(opts_count(opts, "verbose"));
	unapplied_settings_warn();
	if (settings_bool("global/test", false) && !opts_has(opts, "test"))
		opts_add_flag(opts, "test");
	return STOCK_OK;
}

const char *precheck_dm_disabled_by(const struct opts *opts)
{
	const char *loaded = opts_value(opts, "driverloaded");

	if (loaded)
		return *loaded == 'n' ? "--driverloaded n" : NULL;
	return settings_bool("global/activation", true) ? NULL : "global/activation=0";
}

bool precheck_dm_is_refused(const struct vg_lv *lv, const struct opts *opts)
{
	const char *cause = precheck_dm_disabled_by(opts);

	if (cause)
		(void)fprintf(stderr, "  %s: this change of the clustered mirror %s/%s needs "
			      "device-mapper.\n", cause, lv->vg, lv->lv);
	return cause != NULL;
}

static const char *device_selector(const struct opts *opts, enum device_scope scope)
{
	if (opts_has(opts, "devices"))
		return "--devices";
	if (opts_has(opts, "devicesfile"))
		return "--devicesfile";
	/* For a change, clvmd passes --config on to LVM. */
	return scope == DEVICES_OF_LV && settings_is_overridden("devices") ? "--config devices" :
									     NULL;
}

struct device_list {
	const char *lv; /* NULL: of the whole VG */
	struct args rows;
};

static void device_row(void *ctx, char **field)
{
	struct device_list *list = ctx;

	if ((!list->lv || !strcmp(vg_top_name(field[0]), list->lv)))
		args_addf(&list->rows, "%s %s:%s", field[1], field[2], field[3]);
}

static void devices_read(const struct vg_lv *lv, const struct opts *opts, struct device_list *list)
{
	ARGS_AUTO selection = {};

	args_addf(&selection, "--select=vg_name=%s", lv->vg);
	(void)vg_report_pvs("lv_parent,pv_uuid,pv_major,pv_minor", selection.word[0], opts,
			device_row, list);
}

bool precheck_devices_are_refused(const struct vg_lv *lv, const struct opts *opts,
				  enum device_scope scope)
{
	struct device_list selected = { scope == DEVICES_OF_LV ? lv->lv : NULL, {} };
	const char *selector = device_selector(opts, scope);
	struct device_list usual = selected;
	bool is_same = true;

	if (!selector)
		return false;
	devices_read(lv, opts, &selected);
	devices_read(lv, &(struct opts){ 0 }, &usual);
	for (size_t i = 0; i < usual.rows.count; i++)
		is_same &= args_hold(&selected.rows, usual.rows.word[i]);
	is_same &= usual.rows.count || !selected.rows.count;
	if (!is_same && !usual.rows.count)
		(void)fprintf(stderr, "  %s: clvmd cannot find %s, because it uses only the filter "
			      "and the devices file of lvm.conf. Add the PVs there on all nodes.\n",
			      selector, lv->vg);
	else if (!is_same)
		(void)fprintf(stderr, "  %s: hides or replaces a device that clvmd would use for "
			      "%s/%s. Select all PVs of the VG, or edit lvm.conf on all nodes.\n",
			      selector, lv->vg, lv->lv);
	args_free(&selected.rows);
	args_free(&usual.rows);
	return !is_same;
}
