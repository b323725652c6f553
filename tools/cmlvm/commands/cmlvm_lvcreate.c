/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_lvcreate.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/device/dmdev.h"
#include "lib/edit/log_size.h"
#include "lib/lvm/hosttags.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/commands/cmlvm_wipe.h"
#include "tools/cmlvm/ops/cmlvm_act.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_capacity.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_geometry.h"
#include "tools/cmlvm/ops/cmlvm_hand_over.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_log_copies.h"
#include "tools/cmlvm/ops/cmlvm_new_log.h"
#include "tools/cmlvm/ops/cmlvm_policy.h"
#include "tools/cmlvm/ops/cmlvm_snapshot.h"
#include "tools/cmlvm/ops/cmlvm_spread.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/common/cmlvm_ask.h"

#define UUID_BYTES 64

struct new_lv {
	char uuid[UUID_BYTES], vg_uuid[UUID_BYTES];
	bool is_large; /* for its regions, or for a log of one extent */
	uint64_t bytes, extent_bytes;
};

struct create {
	struct opts opts;
	struct vg_lv lv; /* vg is known at once, the rest when it exists */
	enum opt_activation activation;
	struct new_log log;
	bool defers_log; /* LVM creates none */
	enum log_copies log_copies;
	bool is_nosync;
	bool zeroes;
	bool wipes;
	char unknown[64]; /* the first option that is not in the table, or "" */
	struct new_lv made;
};

/* Options that say the LV is something else than a mirror, whatever -m says. */
#define OTHER_KINDS                                                                         \
	"cache snapshot thin thinpool vdo vdopool virtualsize virtualoriginsize cachepool " \
	"cachevol cachedevice raidintegrity"

static bool asks_for_mirror(const struct opts *opts)
{
	const char *type = opts_value(opts, "type"), *mirrors = opts_value(opts, "mirrors");

	if (opts_has_any(opts, "help longhelp version " OTHER_KINDS))
		return false;
	if (type)
		return !strcmp(type, "mirror");
	return mirrors && strtol(mirrors, NULL, 10) >= 1;
}

/* Where lvcreate(8) looks: first argument, -n VG/LV, the environment. */
static bool vg_name_find(const struct opts *opts, char vg[VG_NAME_MAX])
{
	const char *name = opts_value(opts, "name");
	struct lv_path path;

	if (opts->positional_count)
		return resolve_vg(opts->positional[0], vg);
	return resolve_vg(name && resolve_lv(name, NULL, &path) ? path.vg : NULL, vg);
}

static bool yes_value(const struct opts *opts, const char *name, bool otherwise)
{
	const char *value = opts_value(opts, name);

	return value ? *value == 'y' : otherwise;
}

/* What cannot be had for a clustered mirror. Prints why and returns false. */
static bool is_possible(const struct create *create)
{
	const char *mirrorlog = opts_value(&create->opts, "mirrorlog");

	if (mirrorlog && strcmp(mirrorlog, "core") != 0 && strcmp(mirrorlog, "disk") != 0 &&
	    create->log_copies != LOG_COPIES_NEEDED) {
		fprintf(stderr, "  --mirrorlog %s: the log type is mirrored, disk or core.\n",
			mirrorlog);
		return false;
	}
	if (create->log_copies == LOG_COPIES_NEEDED &&
	    (create->log.is_core || opts_count(&create->opts, "mirrorlog") > 1)) {
		fputs("  --mirrorlog mirrored: give only one log type.\n", stderr);
		return false;
	}
	if (create->activation != OPT_ACT_EXCLUSIVE &&
	    (opts_has_any(&create->opts, "major minor") ||
	     yes_value(&create->opts, "persistent", false))) {
		fputs("  --persistent, --major, --minor: a clustered mirror has no fixed device "
		      "number.\n",
		      stderr);
		return false;
	}
	if (opts_has(&create->opts, "nolocking")) {
		fputs("  --nolocking: a clustered mirror is created under the locks of lvmlockd "
		      "only.\n",
		      stderr);
		return false;
	}
	return true;
}

/* Where would "in sync" be written down? Each new activation of a core log copies everything. */
static bool nosync_has_a_place(const struct create *create)
{
	if (create->activation == OPT_ACT_EXCLUSIVE)	/* it is activated only once */
		return true;
	if (create->log.is_core && create->is_nosync)
		fputs("  --nosync with a core log: a core log is not persistent; use a disk log.\n",
		      stderr);
	return !create->log.is_core || !create->is_nosync;
}

/* An LV that is to stay inactive is activated briefly for an explicit -Zy or -Wy. */
static bool wiping_read(struct create *create)
{
	const struct opts *opts = &create->opts;
	const char *permission = opts_value(opts, "permission");
	bool is_read_only = permission && *permission == 'r' && strcmp(permission, "rw") != 0;

	if (!is_read_only && !opt_activation_is_off(create->activation)) {
		create->zeroes = yes_value(opts, "zero", true);
		create->wipes = yes_value(opts, "wipesignatures", create->zeroes &&
			settings_bool("allocation/wipe_signatures_when_zeroing_new_lvs", true));
		return true;
	}
	create->zeroes = yes_value(opts, "zero", false);
	create->wipes = yes_value(opts, "wipesignatures", false);
	if ((create->zeroes || create->wipes) && (is_read_only || precheck_dm_disabled_by(opts))) {
		fprintf(stderr, "  Cannot zero %s logical volume with option -Zy or -Wy.\n",
			is_read_only ? "read-only" : "inactive");
		return false;
	}
	return true;
}

/* With --nosync stock lvm would note that in the metadata for good, and call all in sync at each
 * later lvextend (hazard L14). A core log has no other place for it. */
static bool is_for_stock(const struct create *create)
{
	return create->activation == OPT_ACT_EXCLUSIVE &&
	       (!create->is_nosync || create->log.is_core) &&
	       create->log_copies != LOG_COPIES_NEEDED &&
	       (hand_over_is_requested() || !clvmd_is_running());
}

/* LVM takes this option for a linear LV, but not for the mirror that a policy makes of it. */
static void autoactivation_take(struct create *create)
{
	const char *value = opts_value(&create->opts, "setautoactivation");

	if (!vg_policy_is_set(create->lv.policy) || !value || !words_hold("y n", value))
		return;
	create->log.skips_autoactivation = *value == 'n';
	opts_set(&create->opts, "setautoactivation", NULL);
}

static bool create_read(struct create *create)
{
	const struct opts *opts = &create->opts;
	const char *mirrorlog = opts_value(opts, "mirrorlog");

	create->activation = OPT_ACT_SHARED;
	if (opts_has(opts, "activate") &&
	    opts_activation(opts_value(opts, "activate"), &create->activation)) {
		fprintf(stderr, "  Invalid argument for --activate: %s\n",
			opts_value(opts, "activate"));
		return false;
	}
	create->log.is_core =
		opts_has(opts, "corelog") || (mirrorlog && !strcmp(mirrorlog, "core"));
	create->log_copies = log_copies_asked(opts);
	create->is_nosync = opts_has(opts, "nosync");
	autoactivation_take(create);
	return (is_for_stock(create) && !opts_has(opts, "nolocking")) ||
	       (is_possible(create) && nosync_has_a_place(create));
}

/* Stock lvm says on which name it settled; there is no other way to learn it in the same moment. */
static void name_row(void *ctx, const char *line)
{
	struct create *create = ctx;
	const char *name = strstr(line, "Logical volume \""), *end;

	if (!name || !strstr(line, "\" created."))
		return;
	name += strlen("Logical volume \"");
	end = strchr(name, '"');
	if (end && (size_t)(end - name) < sizeof(create->lv.lv))
		snprintf(create->lv.lv, sizeof(create->lv.lv), "%.*s", (int)(end - name), name);
}

static void name_given(struct create *create)
{
	const char *name = opts_value(&create->opts, "name");
	struct lv_path path;

	if (name && !create->lv.lv[0] && resolve_lv(name, create->lv.vg, &path))
		memcpy(create->lv.lv, path.lv, sizeof(path.lv));
}

/* Not passed on: we decide these, or do them ourselves. */
#define DECIDED_HERE                                                                           \
	"type activate available zero wipesignatures nosync yes ignoreactivationskip monitor " \
	"ignoremonitoring verbose debug quiet reportformat"

/* What stock lvm only hints at: its words give way to one line with the node and the cure. */
static void stock_failure_print(const char *vg)
{
	static const char *const vague[] = { "due to failed lock", "lvmlockd process is not" };
	char here[128] = "";

	(void)gethostname(here, sizeof(here) - 1);
	stock_messages_print_except(vague, 2);
	if (stock_messages_hold(vague[1]))
		fprintf(stderr,
			"  %s: lvmlockd is not running: start it (systemctl start lvmlockd), then "
			"vgchange --lock-start %s\n",
			here, vg);
	else if (stock_messages_hold(vague[0]))
		fprintf(stderr,
			"  %s: the locks of VG %s are not started: vgchange --lock-start %s\n",
			here, vg, vg);
}

static int stock_create(struct create *create)
{
	static const char *const noise[] = { " not zeroed.", "\" created." };
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, "lvcreate");
	opts_emit_without(&create->opts, create->log_copies == LOG_COPIES_NEEDED ?
			  DECIDED_HERE " mirrorlog" : DECIDED_HERE, &words);
	args_add(&words, "--type=mirror");
	if (create->defers_log)
		args_add(&words, "--corelog");
	args_add(&words, "--activate=n");
	args_add(&words, "--zero=n");
	args_add(&words, "--wipesignatures=n");
	args_add(&words, "--yes");
	args_add(&words, STOCK_NOT_SILENT);
	args_addf(&words, "--addtag=%s", VG_TAG_HALF_MADE);
	for (size_t i = 0; i < create->opts.positional_count; i++)
		args_add(&words, create->opts.positional[i]);
	code = log_copies_lvcreate(create->lv.vg, &words, &create->log_copies, &create->opts,
				   name_row, create);
	args_free(&words);
	if (code == STOCK_OK)
		name_given(create);
	if (code != STOCK_OK)
		stock_failure_print(create->lv.vg);
	else
		stock_messages_print_except(noise, 2);
	if (code == STOCK_OK && !create->lv.lv[0] && !opts_has(&create->opts, "test")) {
		fputs("  LVM did not report the name of the new LV; look with lvs -o+tags, remove "
		      "it, and give a name (-n).\n",
		      stderr);
		code = STOCK_FAILED;
	}
	return code;
}

static int interrupted(const struct create *create)
{
	if (!interrupts_seen())
		return STOCK_OK;
	fprintf(stderr, "  Interrupted: %s/%s is not created.\n", create->lv.vg, create->lv.lv);
	return STOCK_FAILED;
}

/* Extent ranges without zeroing are the way to get a removed LV back. */
static bool may_hold_data(const struct create *create)
{
	for (size_t i = 1; !create->zeroes && i < create->opts.positional_count; i++)
		if (*resolve_pv_ranges(create->opts.positional[i]))
			return true;
	return false;
}

static enum log_start log_start_of(const struct create *create)
{
	if (create->is_nosync)
		return LOG_START_NOSYNC;
	return may_hold_data(create) ? LOG_START_RESYNC : LOG_START_EMPTY;
}

/* clvmd obeys this node's lists, and activating nothing then is no error. Here it is one. */
static bool is_kept_off(const struct create *create)
{
	const struct vg_lv *lv = &create->lv;

	if ((!create->wipes && !create->zeroes) || vg_lv_mode_here(lv) != VG_LV_INACTIVE)
		return false;
	fprintf(stderr,
		"  activation/volume_list or the host tags in lvm.conf do not allow %s/%s on this "
		"node, so it cannot be wiped; change them, or create it inactive (-an -Zn).\n",
		lv->vg, lv->lv);
	return true;
}

/* Wiped: now as far as asked for. */
static int activate_rest(const struct create *create)
{
	const struct vg_lv *lv = &create->lv;

	if (opt_activation_is_off(create->activation))
		return clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL) ? STOCK_FAILED : STOCK_OK;
	if (create->activation == OPT_ACT_LOCAL ||
	    (create->activation == OPT_ACT_SHARED && lv->policy.is_local))
		return STOCK_OK;
	if (create->activation == OPT_ACT_EXCLUSIVE)
		return hand_over_is_requested() ? act_exclusive(lv, CLVMD_LOCAL, &create->opts) :
						  STOCK_OK;
	if (create->activation == OPT_ACT_AUTO)
		return clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL) ||
				       act_shared(lv, CLVMD_LOCAL_AUTO, &create->opts) ?
			       STOCK_FAILED :
			       STOCK_OK;
	return act_shared(lv, CLVMD_ALL, &create->opts) ? STOCK_FAILED : STOCK_OK;
}

static bool needs_device(const struct create *create)
{
	return !opt_activation_is_off(create->activation) || create->zeroes || create->wipes;
}

/* Could lvm.conf keep the LV off this node? Then it must not become active on the others. */
static bool has_activation_lists(void)
{
	struct cm_errmsg ignored;
	struct hosttags tags;
	char here[128] = "";

	(void)gethostname(here, sizeof(here) - 1);
	return hosttags_read(hosttags_dir(), here, &tags, &ignored) || tags.has_lists || tags.count;
}

static enum clvmd_scope first_scope(const struct create *create)
{
	if (create->log.are_legs_blank && create->activation == OPT_ACT_SHARED &&
	    !create->lv.policy.is_local && !has_activation_lists())
		return CLVMD_ALL;
	if (create->activation != OPT_ACT_EXCLUSIVE)
		return CLVMD_LOCAL;
	return create->log.is_core && create->is_nosync ? CLVMD_EXCLUSIVE_NOSYNC : CLVMD_EXCLUSIVE;
}

/*
 * This node first: old signatures are gone before another node's udev looks at the device.
 */
static int activate_and_wipe(const struct create *create)
{
	const struct vg_lv *lv = &create->lv;
	char path[sizeof(lv->dm_name) + 16], shown[sizeof(lv->vg) + sizeof(lv->lv) + 8];
	enum clvmd_scope scope = first_scope(create);
	int code;

	if (!needs_device(create))
		return STOCK_OK;
	snprintf(path, sizeof(path), "/dev/mapper/%s", lv->dm_name);
	snprintf(shown, sizeof(shown), "/dev/%s/%s", lv->vg, lv->lv);
	if (act_shared(lv, scope, &create->opts) || is_kept_off(create))
		return STOCK_FAILED;
	if (create->wipes && !create->log.are_legs_blank &&
	    wipe_signatures(path, shown, opts_has(&create->opts, "yes")))
		return STOCK_FAILED;
	if (create->zeroes && !create->log.are_legs_blank && wipe_start(path, shown))
		return STOCK_FAILED;
	code = interrupted(create);
	if (code == STOCK_OK && scope != CLVMD_ALL)
		code = activate_rest(create);
	if (code == STOCK_OK)
		code = act_monitor(lv, &create->opts);
	return code == STOCK_OK ? interrupted(create) : code;
}

static void new_lv_row(void *ctx, const char *line)
{
	struct new_lv *made = ctx;
	char copy[256], *field[5];
	uint32_t region_sect;

	snprintf(copy, sizeof(copy), "%s", line);
	if (!vg_row_split(copy, field, 5))
		return;
	snprintf(made->uuid, UUID_BYTES, "%s", field[0]);
	snprintf(made->vg_uuid, UUID_BYTES, "%s", field[4]);
	region_sect = (uint32_t)(strtoull(field[2], NULL, 10) / 512);
	made->bytes = strtoull(field[1], NULL, 10);
	made->extent_bytes = strtoull(field[3], NULL, 10);
	made->is_large = log_size_region_within(made->bytes / 512, region_sect,
						made->extent_bytes / 512) != region_sect;
}

static bool new_lv_read(const struct create *create, struct new_lv *made)
{
	char name[2 * VG_NAME_MAX + 2];

	snprintf(name, sizeof(name), "%s/%s", create->lv.vg, create->lv.lv);
	*made->uuid = '\0';
	return vg_report("lvs", "lv_uuid,lv_size,regionsize,vg_extent_size,vg_uuid", name,
			 &create->opts, new_lv_row, made) == STOCK_OK && *made->uuid;
}

/* Leave nothing behind. The reason was printed already. */
static bool create_undo(const struct create *create)
{
	const struct vg_lv *lv = &create->lv;
	struct new_lv now;

	/* t0: we ask whether to wipe a signature; t1: somebody removes the LV, and makes another
	 * one of that name; t2: the answer is no. */
	if (!new_lv_read(create, &now) || strcmp(now.uuid, create->made.uuid))
		goto left;
	/* An LV still behind its tag was never active anywhere; clvmd says so itself, at no cost.
	 */
	if (vg_lv_mode_here(lv) != VG_LV_INACTIVE &&
	    clvmd_deactivate(lv->vg, lv->lv, CLVMD_ALL) &&
	    clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL))
		goto left;	/* what failed on all nodes left it active here alone */
	if (act_stock("lvremove", "--force", lv, &create->opts) == STOCK_OK)
		return true;
left:
	fprintf(stderr, "  The new mirror is still there; remove it: lvremove %s/%s\n", lv->vg,
		lv->lv);
	return false;
}

static void success_print(const struct create *create)
{
	if (create->is_nosync)
		fputs("  WARNING: New mirror won't be synchronised. Don't read what you didn't "
		      "write!\n",
		      stderr);
	if (!create->zeroes)
		fprintf(stderr, "  WARNING: Logical volume %s/%s not zeroed.\n", create->lv.vg,
			create->lv.lv);
	printf("  Logical volume \"%s\" created.\n", create->lv.lv);
	if (!create->is_nosync && !opt_activation_is_off(create->activation) &&
	    !opts_has(&create->opts, "quiet") && vg_lv_asks_daemon(&create->lv))
		puts("  Without dm-log-cmirror the initial sync is slow while nodes write; see "
		     "cmirror(7).");
}

/* Stock lvcreate would wait for udev for ever, with the VG locked. */
static bool udev_has_room(void)
{
	struct cm_errmsg err;
	char here[128] = "";

	if (!dmdev_udev_has_room(&err))
		return true;
	(void)gethostname(here, sizeof(here) - 1);
	fprintf(stderr, "  %s: %s.\n", here, err.text);
	return false;
}

static int create_attempt(struct create *create)
{
	const struct opts *opts = &create->opts;
	int code = stock_create(create);

	if (code != STOCK_OK)
		return code;
	create->lv.is_mirror = true;
	create->lv.lock = VG_LOCK_DLM;
	vg_dm_name(&create->lv);
	if (new_lv_read(create, &create->made))
		vg_lv_uuids_set(&create->lv, create->made.vg_uuid, create->made.uuid);
	code = interrupted(create);
	if (code == STOCK_OK)
		code = policy_check_size(&create->lv, create->made.bytes, create->made.extent_bytes,
					 opts);
	if (code == STOCK_OK)
		code = spread_new(&create->lv, create->log_copies != LOG_COPIES_NONE, opts);
	if (code == STOCK_OK && create->made.is_large)
		code = geometry_fit_regions(&create->lv, opts);
	if (code == STOCK_OK)
		code = log_copies_create(&create->lv, create->log_copies, opts);
	if (code == STOCK_OK && create->made.is_large)
		code = geometry_fit_log(&create->lv, opts);
	if (code == STOCK_OK)
		code = new_log_finish(&create->log);
	if (code == STOCK_OK)
		code = interrupted(create);
	if (code == STOCK_OK)
		code = activate_and_wipe(create);
	if (code != STOCK_OK)
		return create_undo(create) ? code : STOCK_FAILED;
	success_print(create);
	return code;
}

static int create_run(struct create *create)
{
	const struct opts *opts = &create->opts;
	int code = precheck_command("lvcreate", &create->opts);

	if (code != STOCK_OK)
		return code;
	if (precheck_dm_disabled_by(opts) || (yes_value(opts, "setactivationskip", false) &&
					      !opts_has(opts, "ignoreactivationskip")))
		create->activation = OPT_ACT_OFF;
	if (!wiping_read(create))
		return STOCK_INVALID;
	create->log.start = log_start_of(create);
	if (opts_has(&create->opts, "test")) {
		code = stock_create(create);
		if (code == STOCK_OK)
			printf("  Logical volume \"%s\" created.\n", create->lv.lv);
		return code;
	}
	if (clvmd_ping() || !udev_has_room() || log_copies_check(&create->log_copies, opts) ||
	    (needs_device(create) && capacity_lacks_log()))
		return STOCK_FAILED;
	interrupts_defer();
	create->defers_log = log_copies_suffice(create->log_copies, opts);
	code = create_attempt(create);
	create->defers_log = false;
	return code == LOG_COPIES_RETRY ? create_attempt(create) : code;
}

/* The word mirror has to be said: -m alone is raid1 there. */
static int exec_exclusive(const struct create *create, int argc, char **argv)
{
	struct args words = ARGS_EMPTY;

	for (int i = 0; i < argc; i++) {
		args_add(&words, argv[i]);
		if (i == 0 && !opts_has(&create->opts, "type"))
			args_add(&words, "--type=mirror");
		if (i == 0)
			geometry_emit_region(create->lv.vg, &create->opts, &words);
	}
	if (!hand_over_is_requested())
		fputs("  WARNING: clvmd is not running, so plain LVM runs this mirror.\n", stderr);
	return stock_exec(words.word);
}

static uint32_t leg_count(const struct opts *opts)
{
	const char *given = opts_value(opts, "mirrors");
	long mirrors = given ? strtol(given, NULL, 10) : 1;

	return mirrors > 1 && mirrors < MIR_LEGS_MAX ? (uint32_t)mirrors + 1 : 2;
}

static int mirror_create(struct create *create, int argc, char **argv)
{
	if (lv_refuses(&create->lv, &create->opts, DO_CREATE_MIRROR))
		return STOCK_FAILED;
	if (*create->unknown) { /* a newer stock lvcreate would make an LV for one node */
		fprintf(stderr, "  %s: not known to cmirror; leave the option out to create a "
			"clustered mirror.\n", create->unknown);
		return STOCK_INVALID;
	}
	if (!create_read(create))
		return STOCK_INVALID;
	if (capacity_lacks_metadata(&create->lv, leg_count(&create->opts), &create->opts))
		return STOCK_FAILED;
	if (is_for_stock(create))
		return exec_exclusive(create, argc, argv);
	return create_run(create);
}

static int create_as_given(struct create *create, int argc, char **argv)
{
	int code;

	if (create->lv.lock != VG_LOCK_NONE && asks_for_mirror(&create->opts))
		return mirror_create(create, argc, argv);
	code = snapshot_create(&create->opts, create->unknown);
	if (code != SNAPSHOT_PASS)
		return code;
	return inactive_origin_refuses(&create->opts) ? STOCK_FAILED : stock_exec(argv);
}

static int create_by_policy(struct create *create, int argc, char **argv)
{
	enum policy_verdict verdict = policy_judge(&create->lv, &create->opts);
	int code;

	if (verdict == POLICY_AS_GIVEN)
		return create_as_given(create, argc, argv);
	if (verdict == POLICY_OPT_OUT && !inactive_origin_refuses(&create->opts))
		return policy_exec_exempt(argv, *create->unknown ? NULL : &create->opts);
	if (verdict != POLICY_MIRROR)
		return STOCK_FAILED;
	code = mirror_create(create, argc, argv);
	if (code == STOCK_FAILED)
		policy_explain_space(&create->lv, &create->opts);
	return code;
}

static int dispatch(struct create *create, int argc, char **argv)
{
	int code = STOCK_OK;

	if (!asks_for_mirror(&create->opts))
		code = policy_find(&create->opts, &create->lv);
	stock_set_verbose(opts_count(&create->opts, "verbose"));
	if (asks_for_mirror(&create->opts) && vg_name_find(&create->opts, create->lv.vg))
		code = vg_look_up(&create->lv, &create->opts);
	if (code != STOCK_OK && *create->unknown) /* a syntax error comes before a missing VG */
		return stock_exec(argv);
	if (code != STOCK_OK) {
		stock_messages_print(STOCK_SHOW_ALL);
		return code;
	}
	if (!asks_for_mirror(&create->opts) &&
	    capacity_lacks_metadata(&create->lv, 1, &create->opts))
		return STOCK_FAILED;
	return create->lv.policy.mirrors ? create_by_policy(create, argc, argv) :
					   create_as_given(create, argc, argv);
}

int cmd_lvcreate(int argc, char **argv)
{
	char **copy = cmlvm_alloc((size_t)argc + 1, sizeof(*copy));
	struct create create = { .log = { .lv = &create.lv, .opts = &create.opts } };
	int code;

	memcpy(copy, argv, (size_t)argc * sizeof(*copy));
	if (opts_parse(opt_defs_lvcreate, argc, copy, &create.opts)) {
		memcpy(copy, argv, (size_t)argc * sizeof(*copy));
		opts_parse_known(opt_defs_lvcreate, argc, copy, &create.opts, create.unknown,
				 sizeof(create.unknown));
		if (!*create.unknown) /* a value is missing: stock lvm reports that */
			opts_free(&create.opts);
	}
	ask_set_quiet(opts_count(&create.opts, "quiet"));
	code = dispatch(&create, argc, argv);
	opts_free(&create.opts);
	free(copy);
	return code;
}
