/* SPDX-License-Identifier: GPL-2.0-only */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/activate/resource_agent.h"
#include "lib/daemon/creations.h"
#include "lib/device/dmdev.h"
#include "lib/device/private_name.h"
#include "lib/locking/lvmlockd.h"
#include "lib/lvm/hosttags.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/commands/cmlvm_commands.h"
#include "tools/cmlvm/commands/cmlvm_wipe.h"
#include "tools/cmlvm/ops/cmlvm_act_shared.h"
#include "tools/cmlvm/ops/cmlvm_capacity.h"
#include "tools/cmlvm/ops/cmlvm_clvmd.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_act.h"
#include "tools/cmlvm/types/mirror/cmlvm_geometry.h"
#include "tools/cmlvm/types/mirror/cmlvm_hand_over.h"
#include "tools/cmlvm/types/mirror/cmlvm_log_copies.h"
#include "tools/cmlvm/types/mirror/cmlvm_new_mirror.h"
#include "tools/cmlvm/types/mirror/cmlvm_offline.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

struct create {
	struct opts *opts;
	struct vg_lv lv; /* vg is known at once, the rest when it exists */
	enum opt_activation activation;
	struct new_mirror mirror;
	bool is_nosync;
	bool zeroes;
	bool wipes;
};

/* Options that say the LV is something else than a mirror, whatever -m says. */
#define OTHER_KINDS                                                                         \
	"cache snapshot thin thinpool vdo vdopool virtualsize virtualoriginsize cachepool " \
	"cachevol cachedevice raidintegrity"

static bool asks_for_mirror(const struct opts *opts)
{
	const char *type = opts_value(opts, "type"), *mirrors = opts_value(opts, "mirrors");

	if (opts_has_any(opts, OTHER_KINDS))
		return false;
	if (type)
		return !strcmp(type, "mirror");
	return mirrors && strtol(mirrors, NULL, 10) >= 1;
}

static bool yes_value(const struct opts *opts, const char *name, bool otherwise)
{
	const char *value = opts_value(opts, name);

	return value ? *value == 'y' : otherwise;
}

/* What cannot be had for a clustered mirror. Prints why and returns false. */
static bool is_possible(const struct create *create)
{
	const char *mirrorlog = opts_value(create->opts, "mirrorlog");

	if (mirrorlog && strcmp(mirrorlog, "core") != 0 && strcmp(mirrorlog, "disk") != 0 &&
	    create->mirror.copies != LOG_COPIES_NEEDED) {
		fprintf(stderr, "  --mirrorlog %s: the log type is mirrored, disk or core.\n",
			mirrorlog);
		return false;
	}
	if (create->mirror.copies == LOG_COPIES_NEEDED &&
	    (create->mirror.is_core_log || opts_count(create->opts, "mirrorlog") > 1)) {
		fputs("  --mirrorlog mirrored: give only one log type.\n", stderr);
		return false;
	}
	if (create->activation != OPT_ACT_EXCLUSIVE &&
	    (opts_has_any(create->opts, "major minor") ||
	     yes_value(create->opts, "persistent", false))) {
		fputs("  --persistent, --major, --minor: a clustered mirror has no fixed device "
		      "number.\n",
		      stderr);
		return false;
	}
	if (opts_has(create->opts, "nolocking")) {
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
	if (create->mirror.is_core_log && create->is_nosync)
		fputs("  --nosync with a core log: a core log is not persistent; use a disk log.\n",
		      stderr);
	return !create->mirror.is_core_log || !create->is_nosync;
}

/* An LV that is to stay inactive is activated briefly for an explicit -Zy or -Wy. */
static bool wiping_read(struct create *create)
{
	const struct opts *opts = create->opts;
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
	       (!create->is_nosync || create->mirror.is_core_log) &&
	       create->mirror.copies != LOG_COPIES_NEEDED &&
	       (hand_over_is_requested() || !clvmd_is_running());
}

/* LVM takes this option for a linear LV, but not for the mirror that a policy makes of it. */
static void autoactivation_take(struct create *create)
{
	const char *value = opts_value(create->opts, "setautoactivation");

	if (!vg_policy_is_set(create->lv.policy) || !value || !words_hold("y n", value))
		return;
	create->mirror.skips_autoactivation = *value == 'n';
	opts_set(create->opts, "setautoactivation", NULL);
}

static bool create_read(struct create *create)
{
	const struct opts *opts = create->opts;
	const char *mirrorlog = opts_value(opts, "mirrorlog");

	create->activation = OPT_ACT_SHARED;
	if (opts_has(opts, "activate") &&
	    opts_activation(opts_value(opts, "activate"), &create->activation)) {
		fprintf(stderr, "  Invalid argument for --activate: %s\n",
			opts_value(opts, "activate"));
		return false;
	}
	/* As for a linear LV, and as the agent will activate it from now on. */
	if (create->activation == OPT_ACT_SHARED && resource_agent_holds(create->lv.vg) &&
	    !strchr(opts_value(opts, "activate") ?: "", 's'))
		create->activation = OPT_ACT_EXCLUSIVE;
	create->mirror.is_core_log =
		opts_has(opts, "corelog") || (mirrorlog && !strcmp(mirrorlog, "core"));
	create->mirror.copies = log_copies_asked(opts);
	create->is_nosync = opts_has(opts, "nosync");
	autoactivation_take(create);
	return (is_for_stock(create) && !opts_has(opts, "nolocking")) ||
	       (is_possible(create) && nosync_has_a_place(create));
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
	for (size_t i = 1; !create->zeroes && i < create->opts->positional_count; i++)
		if (*resolve_pv_ranges(create->opts->positional[i]))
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
		return hand_over_is_requested() ? act_exclusive(lv, CLVMD_LOCAL, create->opts) :
						  STOCK_OK;
	if (create->activation == OPT_ACT_AUTO)
		return clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL) ||
				       act_shared(lv, CLVMD_LOCAL_AUTO, create->opts) ?
			       STOCK_FAILED :
			       STOCK_OK;
	return act_shared(lv, CLVMD_ALL, create->opts) ? STOCK_FAILED : STOCK_OK;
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
	if (opt_activation_is_off(create->activation))
		return CLVMD_PRIVATE;
	if (create->mirror.is_blank && create->activation == OPT_ACT_SHARED &&
	    !create->lv.policy.is_local && !has_activation_lists())
		return CLVMD_ALL;
	if (create->activation != OPT_ACT_EXCLUSIVE)
		return CLVMD_LOCAL;
	return create->mirror.is_core_log && create->is_nosync ? CLVMD_EXCLUSIVE_NOSYNC :
	       CLVMD_EXCLUSIVE;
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
	snprintf(shown, sizeof(shown), "/dev/%s/%s", lv->vg, lv->lv);
	if (act_shared(lv, scope, create->opts) || is_kept_off(create))
		return STOCK_FAILED;
	snprintf(path, sizeof(path), "/dev/mapper/%s", private_name_apply(lv->dm_name).text);
	if (create->wipes && !create->mirror.is_blank &&
	    wipe_signatures(path, shown, opts_has(create->opts, "yes")))
		return STOCK_FAILED;
	if (create->zeroes && !create->mirror.is_blank && wipe_start(path, shown))
		return STOCK_FAILED;
	code = interrupted(create);
	if (code == STOCK_OK && scope != CLVMD_ALL)
		code = activate_rest(create);
	if (code == STOCK_OK)
		code = act_monitor(lv, create->opts);
	return code == STOCK_OK ? interrupted(create) : code;
}

/* Leave nothing behind. The reason was printed already. */
static int create_undo(const struct create *create)
{
	const struct vg_lv *lv = &create->lv;
	const struct vg_model *now = metadata_model(lv->vg, create->opts);

	/* t0: we ask whether to wipe a signature; t1: somebody removes the LV, and makes another
	 * one of that name; t2: the answer is no. */
	if (!now || strcmp(lv_uuid(vg_model_lv(now, lv->lv)), lv->uuid))
		goto left;
	if (vg_lv_mode_here(lv) != VG_LV_INACTIVE &&
	    clvmd_deactivate(lv->vg, lv->lv, CLVMD_ALL) &&
	    clvmd_deactivate(lv->vg, lv->lv, CLVMD_LOCAL))
		goto left;	/* what failed on all nodes left it active here alone */
	if (act_stock("lvremove", "--force", lv, create->opts) == STOCK_OK)
		return STOCK_FAILED;
left:
	fprintf(stderr, "  The new mirror is still there; remove it: lvremove %s/%s\n", lv->vg,
		lv->lv);
	return STOCK_FAILED;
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
	    !opts_has(create->opts, "quiet") && vg_lv_asks_daemon(&create->lv))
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

static int create_run(struct create *create)
{
	const struct opts *opts = create->opts;
	int code = precheck_command("lvcreate", create->opts);

	if (code != STOCK_OK)
		return code;
	if (precheck_dm_disabled_by(opts) || (yes_value(opts, "setactivationskip", false) &&
					      !opts_has(opts, "ignoreactivationskip")))
		create->activation = OPT_ACT_OFF;
	if (!wiping_read(create))
		return STOCK_INVALID;
	create->mirror.start = log_start_of(create);
	create->mirror.may_wipe = create->wipes && create->zeroes && opts_has(opts, "yes");
	if (!opts_has(opts, "test") &&
	    (clvmd_ping() || !udev_has_room() ||
	     log_copies_check(&create->mirror.copies, opts) ||
	     (needs_device(create) && capacity_lacks_log())))
		return STOCK_FAILED;
	interrupts_defer();
	code = new_mirror_create(&create->mirror);
	if (code == STOCK_OK && !opts_has(opts, "test") &&
	    (interrupted(create) || activate_and_wipe(create)))
		code = create_undo(create);
	creation_end();
	if (code == STOCK_OK)
		success_print(create);
	return code;
}

/* The word mirror has to be said: -m alone is raid1 there. */
static int exec_exclusive(const struct create *create)
{
	struct args words = {};

	args_add_all(&words, "lvcreate", opts_has(create->opts, "type") ? NULL : "--type=mirror");
	geometry_emit_region(create->lv.vg, create->opts, &words);
	args_add_list(&words, (const char *const *)create->opts->argv + 1);
	if (!hand_over_is_requested())
		fputs("  WARNING: clvmd is not running, so plain LVM runs this mirror.\n", stderr);
	return offline_avoiding_exec(words.word, &create->lv, create->opts);
}

static int mirror_create(struct create *create)
{
	if (lv_refuses(&create->lv, create->opts, DO_CREATE_MIRROR))
		return STOCK_FAILED;
	if (*create->opts->unknown) { /* a newer stock lvcreate would make an LV for one node */
		fprintf(stderr, "  %s: not known to cmirror; leave the option out to create a "
			"clustered mirror.\n", create->opts->unknown);
		return STOCK_INVALID;
	}
	if (!create_read(create))
		return STOCK_INVALID;
	if (capacity_lacks_metadata(&create->lv, new_mirror_leg_count(create->opts), create->opts))
		return STOCK_FAILED;
	if (is_for_stock(create))
		return exec_exclusive(create);
	return create_run(create);
}

static int create_as_given(struct create *create)
{
	int code;

	if (create->lv.lock != VG_LOCK_NONE && asks_for_mirror(create->opts))
		return mirror_create(create);
	code = snapshot_create(create->opts);
	if (code != SNAPSHOT_PASS)
		return code;
	return inactive_origin_refuses(create->opts) ? STOCK_FAILED :
	       offline_avoiding_exec(create->opts->argv, &create->lv, create->opts);
}

static int create_by_policy(struct create *create)
{
	enum policy_verdict verdict = policy_judge(&create->lv, create->opts);
	int code;

	if (verdict == POLICY_AS_GIVEN)
		return create_as_given(create);
	if (verdict == POLICY_OPT_OUT && !inactive_origin_refuses(create->opts))
		return policy_exec_exempt(&create->lv, create->opts);
	if (verdict != POLICY_MIRROR)
		return STOCK_FAILED;
	code = mirror_create(create);
	if (code == STOCK_FAILED)
		policy_explain_space(&create->lv, create->opts);
	return code;
}

int cmd_lvcreate(struct opts *opts)
{
	struct create create = { .opts = opts, .mirror = { .lv = &create.lv, .opts = opts } };
	int code;

	if (opts->is_malformed && !*opts->unknown)	/* a value is missing */
		return stock_exec(opts->argv);
	code = forward_thin_snapshot(opts);
	if (code != NOT_FORWARDED)
		return code;
	if (hand_over_is_needed(opts, &create.lv))
		return hand_over_around(&create.lv, opts, &(struct args){ .word = opts->argv });
	/* A syntax error comes before a missing VG. */
	if (asks_for_mirror(opts) && policy_find(opts, &create.lv) && !*opts->unknown) {
		stock_messages_print(STOCK_SHOW_ALL);
		return STOCK_FAILED;
	}
	/* After a failure, LVM reports a wrong name or gets no lock. */
	if (!asks_for_mirror(opts) && opts->given_count && !access(LVMLOCKD_SOCKET, F_OK))
		(void)policy_find(opts, &create.lv);
	code = thin_create(&create.lv, opts);
	if (code != THIN_PASS)
		return code;
	if (!asks_for_mirror(opts) && capacity_lacks_metadata(&create.lv, 1, opts))
		return STOCK_FAILED;
	return create.lv.policy.mirrors ? create_by_policy(&create) : create_as_given(&create);
}
