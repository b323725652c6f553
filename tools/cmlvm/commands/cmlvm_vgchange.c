/* SPDX-License-Identifier: GPL-2.0-only */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/first_scan.h"
#include "lib/daemon/autostart.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_run.h"
#include "tools/cmlvm/ops/lv_ops.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"

static bool vg_holds_ours(const struct vg_lvs *lvs, const char *vg)
{
	for (size_t i = 0; i < lvs->count; i++)
		if (!strcmp(lvs->lv[i].vg, vg) && vg_lv_is_ours(&lvs->lv[i]))
			return true;
	return false;
}

/* The first LV of its VG in the list: time to do something once per VG. */
static bool is_first_of_vg(const struct vg_lvs *lvs, size_t index)
{
	for (size_t i = 0; i < index; i++)
		if (!strcmp(lvs->lv[i].vg, lvs->lv[index].vg))
			return false;
	return true;
}

/* The LVs of VG @vg; points into @lvs' copies, free with vg_lvs_free(). */
static struct vg_lvs lvs_of_vg(const struct vg_lvs *lvs, const char *vg)
{
	struct vg_lvs of_vg = {};

	for (size_t i = 0; i < lvs->count; i++)
		if (!strcmp(lvs->lv[i].vg, vg))
			(void)vg_lvs_add(&of_vg, &lvs->lv[i]);
	return of_vg;
}

static void active_print(const struct vg_lvs *of_vg)
{
	unsigned int active_count = 0;

	for (size_t i = 0; i < of_vg->count; i++)
		active_count += vg_lv_mode_here(&of_vg->lv[i]) != VG_LV_INACTIVE;
	printf("  %u logical volume(s) in volume group \"%s\" now active\n", active_count,
	       of_vg->lv[0].vg);
}

static int properties_change(const char *vg, const struct opts *opts)
{
	ARGS_AUTO words = args_of("vgchange");

	if (!opts_has_any(opts, OPTS_COMMON_PROPERTIES))
		return STOCK_OK;
	opts_emit_only(opts, OPTS_COMMON_PROPERTIES " autobackup yes force test " OPTS_EVERYWHERE,
		       &words);
	args_add(&words, vg);
	return stock_spawn(&words);
}

/* A VG that holds ours: ours one by one, its other LVs by stock lvchange, which takes names. */
static int vg_change(const struct vg_lvs *of_vg, const struct opts *opts)
{
	int one, code = properties_change(of_vg->lv[0].vg, opts);

	if (code != STOCK_OK)
		return code;
	for (size_t i = 0; i < of_vg->count; i++) {
		const struct vg_lv *lv = &of_vg->lv[i];

		if (!vg_lv_is_ours(lv))
			continue;
		one = opts_has(opts, "refresh") ? run_refresh(lv, opts) : run_activate(lv, opts);
		if (one == STOCK_OK)
			one = lv_ops_of(lv)->monitor(lv, opts);
		code = stock_worst(code, one);
	}
	one = act_stock_rest("lvchange", opts, "select autoactivation " OPTS_COMMON_PROPERTIES,
			     of_vg);
	if (opts_has(opts, "activate"))
		active_print(of_vg);
	return stock_worst(code, one);
}

/* VGs without ours. Those without any LV are not in the list and have nothing to activate. */
static int stock_vgs_change(const struct vg_lvs *lvs, const struct opts *opts)
{
	ARGS_AUTO words = args_of("vgchange");
	unsigned int vg_count = 0;

	opts_emit_without(opts, "select", &words);
	for (size_t i = 0; i < lvs->count; i++) {
		if (!is_first_of_vg(lvs, i) || vg_holds_ours(lvs, lvs->lv[i].vg))
			continue;
		args_add(&words, lvs->lv[i].vg);
		vg_count++;
	}
	return vg_count ? stock_spawn(&words) : STOCK_OK;
}

static bool is_event_skipped(const struct opts *opts)
{
	const char *trigger = opts_value(opts, "autoactivation");

	if (!trigger ||
	    (!strcmp(trigger, "event") && settings_bool("global/event_activation", true)))
		return false;
	printf("  Skipping vgchange: --autoactivation needs the value event, and "
	       "global/event_activation=1.\n");
	return true;
}

static int change_all(const struct vg_lvs *lvs, const struct opts *opts)
{
	int code;

	if (is_event_skipped(opts))
		return STOCK_OK;
	code = stock_vgs_change(lvs, opts);
	for (size_t i = 0; i < lvs->count; i++) {
		VG_LVS_AUTO of_vg = {};

		if (!is_first_of_vg(lvs, i) || !vg_holds_ours(lvs, lvs->lv[i].vg))
			continue;
		of_vg = lvs_of_vg(lvs, lvs->lv[i].vg);
		code = stock_worst(code, vg_change(&of_vg, opts));
	}
	return code;
}

/* "vg/lv" is no name of a VG, though lvs would find something by it. */
static bool names_lv(const struct opts *opts)
{
	char vg[VG_NAME_MAX];

	for (size_t i = 0; i < opts->positional_count; i++)
		if (*opts->positional[i] != '@' && !resolve_vg(opts->positional[i], vg))
			return true;
	return false;
}

static bool is_stock(const struct opts *opts)
{
	return !opts_has_any(opts, "activate refresh monitor") || names_lv(opts);
}

static void start_cancel(void *, const char *vg)
{
	autostart_cancel_mirrors(vg);
	autostart_forget(vg);
}

/* Also for a VG that LVM does not see: it must not start when its first PV appears. */
static void starts_cancel(const struct opts *opts)
{
	char vg[VG_NAME_MAX];

	if (!opts->positional_count && !opts_has(opts, "select"))
		autostart_each(start_cancel, NULL);
	for (size_t i = 0; i < opts->positional_count; i++)
		if (resolve_vg(opts->positional[i], vg) && autostart_is_pending(vg))
			start_cancel(NULL, vg);
}

int cmd_vgchange(struct opts *opts)
{
	static const struct run_command command = {
		.takes_vgs = true, .is_stock = is_stock,
		.run = change_all,
	};

	/* It says which VG the names of LVs are in. These are names of VGs. */
	(void)unsetenv("LVM_VG_NAME");
	if (opts_has_any(opts, "lockstart lock-start"))
		first_scan_prepare();
	if (opts_has_any(opts, "lockstop lock-stop") && !opts_has(opts, "test"))
		starts_cancel(opts);
	commit_check_forced_lock_type(opts);
	if (opts_is(opts, "locktype", "none") && !opts_has(opts, "test"))
		return stores_run_to_local(opts);
	return run_command(&command, opts);
}
