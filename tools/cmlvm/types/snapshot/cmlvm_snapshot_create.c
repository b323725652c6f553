/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_create.c - lvcreate -s of an LV that is shared, or that clvmd runs.
 *
 * LVM's own command needs the origin's exclusive lock, even with --test. So clvmd has LVM allocate
 * an ordinary LV, and makes that the store by editing the metadata.
 */
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_create.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "lib/daemon/command_queue.h"
#include "lib/format/snap_size.h"
#include "lib/metadata/store_layer.h"
#include "lib/mirror/offline_pvs.h"
#include "lib/mirror/vg_survey.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_allocator.h"
#include "tools/cmlvm/ops/cmlvm_candidates.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_inactive.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_task.h"
#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/types/mirror/cmlvm_exclusive.h"
#include "tools/cmlvm/types/mirror/cmlvm_hand_over.h"
#include "tools/cmlvm/types/mirror/cmlvm_newlegs.h"
#include "tools/cmlvm/types/mirror/cmlvm_offline.h"
#include "tools/cmlvm/types/mirror/cmlvm_policy.h"
#include "tools/cmlvm/types/mirror/cmlvm_store.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_set.h"

#define DEFAULT_CHUNK_BYTES 4096u
#define STATUS_TIMEOUT_S 10
#define CANNOT_MIRROR(why) "Cannot mirror the snapshot: " why ". " POLICY_SNAPSHOT_OPT_OUT "."
#define STORE_OPTIONS "addtag alloc contiguous permission readahead setactivationskip " \
		      "setautoactivation stripes stripesize metadataprofile profile persistent " \
		      "major minor"
#define OTHER_OPTIONS "activate autobackup chunksize debug driverloaded extents " \
		      "ignoreactivationskip ignoremonitoring monitor name noudevsync " \
		      "lockopt nolocking quiet reportformat size snapshot test type verbose " \
		      "mirrors yes " OPTS_EVERYWHERE

static bool asks_for_snapshot(const struct opts *opts)
{
	const char *type = opts_value(opts, "type");

	return (type ? !strcmp(type, "snapshot") : opts_has(opts, "snapshot")) &&
	       opts->positional_count && opts_has_any(opts, "size extents") &&
	       !opts_has_any(opts, "thin thinpool virtualsize");
}

static bool is_shared(const struct vg_lv *lv, const struct opts *opts)
{
	return change_is_live(lv) || (lv->lock == VG_LOCK_DLM && lv->is_linear &&
				      lv->is_active_here && vg_lv_is_locked_shared(lv, opts));
}

bool creation_refuses_options(const struct vg_lv *lv, const struct opts *opts)
{
	bool is_alone = clvmd_is_exclusive(lv->vg, lv->lv) || !is_shared(lv, opts);
	const char *unknown = opts->unknown;
	enum opt_activation activation = OPT_ACT_SHARED;

	for (size_t i = 0; i < opts->given_count; i++) {
		if (words_hold(STORE_OPTIONS " " OTHER_OPTIONS, opts->given[i].name))
			continue;
		(void)fprintf(stderr, "  Option --%s is unsupported with snapshots.\n",
			      opts->given[i].name);
		return true;
	}
	if (opts_has(opts, "activate") &&
	    opts_activation(opts_value(opts, "activate"), &activation))
		(void)fputs("  Invalid argument for --activate.\n", stderr);
	else if (*unknown)
		(void)fprintf(stderr, "  %s: not known to cmirror; leave the option out to create "
			      "a cluster snapshot.\n", unknown);
	else if (!is_alone &&
		 (opts_has_any(opts, "major minor") || opts_is(opts, "persistent", "y")))
		(void)fputs("  --persistent, --major, --minor: a cluster snapshot has no fixed "
			    "device number.\n", stderr);
	else if (!is_alone &&
		 (opt_activation_is_off(activation) || activation == OPT_ACT_EXCLUSIVE))
		(void)fputs("  --activate: a snapshot is active wherever its origin is. Leave the "
			    "option out.\n", stderr);
	else
		return false;
	return true;
}

static bool name_choose(struct creation *c)
{
	const char *name = *c->name ? c->name : opts_value(c->opts, "name");
	struct lv_path path;

	c->lv = c->origin.lv;
	if (!name)
		(void)snprintf(path.lv, sizeof(path.lv), "lvol%lu", c->origin.next_lvol);
	else if (!resolve_lv(name, c->lv.vg, &path))
		return false;
	memcpy(c->lv.lv, path.lv, sizeof(c->lv.lv));
	vg_dm_name(&c->lv);
	return strlen(c->lv.dm_name) + strlen("-cow") < MIR_DM_NAME_BYTES &&
	       strlen(c->origin.lv.dm_name) + strlen(MIR_NEW_COW "0") < MIR_DM_NAME_BYTES;
}

static int plan(struct creation *c)
{
	const char *chunk = opts_value(c->opts, "chunksize");
	uint64_t chunk_bytes = DEFAULT_CHUNK_BYTES;

	if ((chunk && (*chunk == '-' || !resolve_size(chunk, 'k', &chunk_bytes))) ||
	    chunk_bytes / 512 < CSNAP_CHUNK_SECT_MIN || chunk_bytes / 512 > CSNAP_CHUNK_SECT_MAX ||
	    (chunk_bytes & (chunk_bytes - 1))) {
		(void)fputs("  Chunk size must be a power of 2 in the range 4K to 512K.\n", stderr);
		return STOCK_INVALID;
	}
	c->chunk_sect = (uint32_t)(chunk_bytes / 512);
	if (!name_choose(c)) {
		(void)fprintf(stderr, "  The snapshot needs a valid name in the VG of %s, and both "
			      "names must be short enough for their devices.\n", c->origin.name);
		return STOCK_FAILED;
	}
	return lv_refuses(&c->origin.lv, c->opts, DO_SNAPSHOT_LIVE) ? STOCK_FAILED : STOCK_OK;
}

/* The lvcreate of an ordinary LV called @name that can become the store. */
static void store_command(const struct creation *c, const char *name, struct args *words)
{
	args_add_all(words, "lvcreate", "--activate=n", "--zero=n", "--wipesignatures=n",
		     ("--addtag=" MIR_TAG_NEW));
	args_addf(words, "--name=%s", name);
	if (c->extents)
		args_addf(words, "--extents=%" PRIu64, c->extents);
	else
		opts_emit_only(c->opts, "extents size", words);
	opts_emit_only(c->opts, STORE_OPTIONS, words);
	args_add(words, c->lv.vg);
	for (size_t i = 0; i < c->pvs.count; i++)
		args_add(words, c->pvs.word[i]);
	for (size_t i = 1; i < c->opts->positional_count; i++)
		resolve_pv_forward(c->opts->positional[i], words);
}

/* As for any mirror, a percentage of the space is a limit for all legs and logs together. */
static uint64_t leg_share(const struct creation *c, uint64_t extents)
{
	const struct vg_model *model = metadata_model_quietly(c->lv.vg, c->opts);
	uint64_t share = extents / c->legs, largest = 0;
	struct vg_survey survey;
	struct cm_errmsg ignored;

	share -= share > 1;
	if (model && !vg_survey_from_tree(model->tree, c->lv.vg, &survey, &ignored)) {
		largest = vg_survey_largest(&survey, c->legs);
		vg_survey_free(&survey);
	}
	return largest && largest < share ? largest : share;
}

/* 0 if the size is invalid, which the test run reports. */
static uint64_t extents_asked(const struct creation *c)
{
	const char *size = opts_value(c->opts, "size"), *extents = opts_value(c->opts, "extents");
	uint64_t count = 0;
	ARGS_AUTO words = {};
	struct allocation allocation;

	if (size && extents)
		return 0;
	if (size || !strchr(extents, '%'))
		return resolve_extents(c->opts, c->origin.extent_sect * 512ULL);
	store_command(c, c->lv.lv, &words);
	(void)allocator_try(c->lv.vg, &words, c->opts, &allocation);
	for (size_t i = 0; i < allocation.count; i++)
		count += allocation.area[i].extent_count;
	free(allocation.area);
	return count;
}

/* As in LVM, a percentage of the origin comes on top of the metadata of a full store. */
static int size_choose(struct creation *c)
{
	const char *extents = opts_value(c->opts, "extents");
	uint64_t extent_sect = c->origin.extent_sect, origin = c->origin.size_sect / extent_sect;
	uint64_t full = (snap_full_store_sect(c->chunk_sect, c->origin.size_sect) + extent_sect -
			 1) / extent_sect;
	char *unit = NULL;
	uint64_t count, percent = extents ? strtoull(extents, &unit, 10) : 0;
	struct cm_errmsg err;

	if (percent && percent <= UINT32_MAX && !opts_has(c->opts, "size") &&
	    (!strcasecmp(unit, "%ORIGIN") || !strcasecmp(unit, "%OR") || !strcasecmp(unit, "%O")))
		count = c->extents = full - origin + (origin * percent + 99) / 100;
	else if (c->legs && extents && strchr(extents, '%'))
		count = c->extents = leg_share(c, extents_asked(c));
	else
		count = extents_asked(c);
	if (count > full) {
		(void)printf("  Reducing COW size down to maximum usable size of %" PRIu64
			     " extents.\n", full);
		count = c->extents = full;
	}
	c->extent_count = count;
	if (!count ||
	    !snap_geometry_check(c->chunk_sect, c->origin.size_sect, count * extent_sect, &err))
		return STOCK_OK;
	(void)fprintf(stderr, "  Cannot create a snapshot of %s: %s.\n", c->origin.name, err.text);
	return STOCK_FAILED;
}

static void size_note_print(void *, const char *line)
{
	if (strstr(line, "Rounding ") || strstr(line, "Reducing ") || strstr(line, "Using default"))
		(void)printf("  %s\n", line + strspn(line, " "));
}

static int store_try(const struct creation *c)
{
	ARGS_AUTO words = {};

	store_command(c, c->lv.lv, &words);
	args_add_all(&words, "--test", "--yes");
	opts_emit_only(c->opts, OPTS_EVERYWHERE, &words);
	return metadata_run(c->lv.vg, &words, c->opts);
}

static bool store_fits(const void *creation, const struct args *pvs)
{
	struct creation c = *(const struct creation *)creation;

	c.pvs = *pvs;
	return store_try(&c) == STOCK_OK;
}

/* The shadow VG knows only the tags, and a leg of the origin can be offline without one. */
static bool store_pvs_choose(struct creation *c, const struct vg_model *model)
{
	struct candidates found = {
		.opts = c->opts, .request.offline = offline_pvs_read(model, c->origin.lv.lv),
		.best = PV_RANK_ONLINE, .fits = store_fits, .ctx = c,
	};

	if (!*found.request.offline || c->opts->positional_count > 1)
		return true;
	candidates_choose(model, &found);
	c->pvs = found.pvs;
	return c->pvs.count;
}

/* LVM checks the name, the size and the PVs before any node is involved. */
static int test_run(struct creation *c)
{
	const struct vg_model *model = metadata_model(c->lv.vg, c->opts);
	int code;

	if (!model)
		return STOCK_FAILED;
	if (store_layers_have_orphan(model->text) && !opts_has(c->opts, "test"))
		change_finish(c->lv.vg);
	if (!store_pvs_choose(c, model)) {
		(void)fprintf(stderr, "  Insufficient free space outside the offline arrays of "
			      "%s.\n", c->lv.vg);
		return STOCK_FAILED;
	}
	code = store_try(c);
	if (code == STOCK_OK)
		stock_rows(size_note_print, NULL);
	else
		stock_messages_print(STOCK_SHOW_ERRORS);
	if (code != STOCK_OK && allocator_lacks_room())
		policy_explain_snapshots(&c->lv, c->opts);
	return code;
}

int creation_check(struct creation *c)
{
	return plan(c) ?: size_choose(c) ?: test_run(c);
}

int creation_change(struct creation *c, struct lv_change *change)
{
	ARGS_AUTO make = {}, named = {};
	char temporary[VG_NAME_MAX + 16];

	if (c->legs && newlegs_named_pvs(&c->lv, c->opts, &named) != STOCK_OK)
		return STOCK_FAILED;
	(void)snprintf(temporary, sizeof(temporary), "%s" MIR_NEW_COW "0", c->origin.lv.lv);
	store_command(c, temporary, &make);
	opts_emit_only(c->opts, OPTS_BUT_CONFIG, &make);
	(void)snprintf(c->action, sizeof(c->action), "create %s %u", c->lv.lv, c->chunk_sect);
	*change = (struct lv_change){
		.vg = c->lv.vg, .lv = c->origin.lv.lv, .kind = "snapshot", .action = c->action,
		.make = args_tabbed(&make), .store_legs = c->legs,
		.needs_log_copies = c->legs, .log_pvs = args_tabbed(&named),
	};
	return STOCK_OK;
}

static int commit(struct creation *c)
{
	struct lv_change change;

	return creation_change(c, &change) ? -EINVAL : edit_commit(&c->origin.lv, c->opts, change);
}

bool creation_can_be_shared(const struct creation *c)
{
	struct cm_errmsg ignored;

	return c->origin.snapshot_count < CSNAP_STORES_PER_ORIGIN && !access(MODULE_DIR, F_OK) &&
	       !opts_has_any(c->opts, "major minor persistent") &&
	       !ctl_client_call(CSNAPD_SOCKET, "status", STATUS_TIMEOUT_S, NULL, NULL, &ignored);
}

/* A temporary activation is shared, so that a guest can start meanwhile on any node. */
static bool needs_exclusive(const struct creation *c)
{
	return (c->origin.lv.is_mirror || c->origin.lv.is_cow_origin) && !creation_can_be_shared(c);
}

/* Sets *may_collide if it has failed without creating anything, perhaps because of the name. */
static int create(struct creation *c, bool is_active, bool *may_collide)
{
	int r, code = creation_check(c);

	*may_collide = code != STOCK_OK;
	code = code ?: creations_check_mirrors(c, 1);
	if (code != STOCK_OK || opts_has(c->opts, "test"))
		return code;
	if (snapshot_take_over(&c->origin.lv, c->opts) ||
	    (!is_active && needs_exclusive(c) && join_exclusively(&c->origin.lv)))
		return STOCK_FAILED;
	r = commit(c);
	/* This node cannot run the snapshot in shared mode. */
	if (!is_active && c->origin.lv.is_mirror && (r == -ENOTSUP || r == -E2BIG) &&
	    !join_end(c->opts, STOCK_OK) && !join_exclusively(&c->origin.lv))
		r = commit(c);
	*may_collide = r == -EEXIST;
	return r ? STOCK_FAILED : STOCK_OK;
}

/* Another node can take a default name before the VG is locked. */
static int create_with_free_name(struct creation *c, const struct vg_lv *lv, bool is_active)
{
	for (;;) {
		unsigned long tried = c->origin.next_lvol;
		bool may_collide;
		int code = create(c, is_active, &may_collide);

		args_free(&c->pvs);
		if (!may_collide || opts_has(c->opts, "name") || interrupts_seen() ||
		    origin_read(lv, c->opts, &c->origin) || c->origin.next_lvol == tried)
			return code;
	}
}

static bool gives_legs(const struct opts *opts)
{
	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++)
		if (!strcmp(at->name, "addtag") && !strcmp(at->value, POLICY_TAG_EXEMPT))
			return true;
	return opts_has(opts, "mirrors");
}

static uint32_t default_mirrors(const struct vg_lv *origin)
{
	return vg_policy_store_mirrors(origin->policy,
				       origin->is_mirror && !origin->is_moving_plain);
}

/* Plain LVM rejects -m for a snapshot, so the option leaves the command. */
int creation_read_legs(struct creation *c, const struct vg_lv *lv, struct opts *opts)
{
	const char *given = opts_value(opts, "mirrors");
	unsigned long mirrors = 0;
	char *end = NULL;

	if (given)
		mirrors = strtoul(given, &end, 10);
	if (given && (end == given || *end || mirrors >= MIR_LEGS_MAX)) {
		(void)fprintf(stderr, "  --mirrors %s: give a number from 0 to %u.\n", given,
			      MIR_LEGS_MAX - 1);
		return STOCK_INVALID;
	}
	c->legs = mirrors ? (uint32_t)mirrors + 1 : 0;
	c->has_given_legs = gives_legs(opts);
	if (!given || *opts->unknown)
		return STOCK_OK;
	opts_set(opts, "mirrors", NULL);
	if (!mirrors || mirrors < lv->policy.mirrors) {
		opts_add_flag(opts, "addtag");
		opts->given[opts->given_count - 1].value = POLICY_TAG_EXEMPT;
	}
	opts_rebuild_argv(opts);
	return STOCK_OK;
}

void creation_choose_legs(struct creation *c, const struct vg_lv *lv)
{
	if (!c->has_given_legs)
		c->legs = default_mirrors(lv) ? default_mirrors(lv) + 1 : 0;
}

int creations_check_mirrors(const struct creation *c, size_t count)
{
	uint32_t mirrored = 0, legs = 0;
	struct cm_errmsg why;

	for (size_t i = 0; i < count; i++) {
		mirrored += c[i].legs != 0;
		legs = c[i].legs ?: legs;
	}
	if (!mirrored || stores_can_be_mirrored(&c->origin.lv, mirrored, legs, c->opts, &why))
		return STOCK_OK;
	(void)fprintf(stderr, "  " CANNOT_MIRROR("%s") "\n", why.text);
	return STOCK_FAILED;
}

int snapshot_take_over(const struct vg_lv *lv, const struct opts *opts)
{
	if (!(lv->is_mirror || lv->is_cow_origin) || vg_lv_mode_here(lv) != VG_LV_STOCK)
		return STOCK_OK;
	if (exclusive_take_over(lv))
		return STOCK_FAILED;
	hand_over_restore_log(lv, opts);
	return STOCK_OK;
}

/*
 * Commits take turns anyway. Here a command waits without a time limit, and without a worker that
 * locks its memory on every node. Returns whether it has waited. The turn ends with the process.
 */
bool creation_await_turn(const char *vg)
{
	char path[sizeof(CM_RUN_DIR) + VG_NAME_MAX + 32];
	static int fd = -1;

	(void)snprintf(path, sizeof(path), CM_RUN_DIR "/snapshots-%s.lock", vg);
	if (fd < 0)
		fd = open(path, O_RDONLY | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || !flock(fd, LOCK_EX | LOCK_NB))
		return false;
	command_queue_leave();	/* so that a guest can start during a backup of many LVs */
	return !flock(fd, LOCK_EX);
}

/* ---- the steps and the plan for one snapshot ---- */

static int await_turn(struct task *task)
{
	if (creation_await_turn(task->lv.vg) && !change_find(task->opts, 0, &task->lv))
		return stock_exec(task->opts->argv);	/* which says that the origin is gone */
	return STOCK_OK;
}

static int plain_create(struct task *task)
{
	struct opts *opts = task->opts;

	if (creation_read_legs(&(struct creation){}, &task->lv, opts))
		return STOCK_INVALID;
	if (inactive_origin_refuses(opts))
		return STOCK_FAILED;
	return offline_avoiding_exec(opts->argv, &task->lv, opts);
}

static int clvmd_create(struct task *task, bool is_active)
{
	const struct vg_lv *lv = &task->lv;
	struct opts *opts = task->opts;
	struct creation c = { .opts = opts };
	int code;

	if (creation_read_legs(&c, lv, opts) || creation_refuses_options(lv, opts))
		return STOCK_INVALID;
	creation_choose_legs(&c, lv);
	code = precheck_command("lvcreate", opts);
	if (code == STOCK_OK && (change_is_refused(lv, opts) || clvmd_ping()))
		code = STOCK_FAILED;
	code = code ?: origin_read(lv, opts, &c.origin) ?: create_with_free_name(&c, lv, is_active);
	if (code == STOCK_OK)
		(void)printf("  Logical volume \"%s\" created.\n", c.lv.lv);
	return code;
}

static int create_active(struct task *task)
{
	return clvmd_create(task, true);
}

static int create_inactive(struct task *task)
{
	return clvmd_create(task, false);
}

static const struct step step_await_turn = { "await-turn", STEP_PREPARES, await_turn };
static const struct step step_plain = { "pass", STEP_PASSES, plain_create };
static const struct step step_active = { "snapshot", STEP_RUNS_HERE, create_active };
static const struct step step_inactive = { "snapshot-inactive", STEP_RUNS_HERE, create_inactive };

static bool wants_mirror(const struct planning *p)
{
	if (!gives_legs(p->opts))
		return default_mirrors(p->lv);
	return strtol(opts_value(p->opts, "mirrors") ?: "0", NULL, 10) > 0;
}

/* Only clvmd can run a mirrored store, or let writes wait for an extension. */
static bool is_active_for_clvmd(struct planning *p)
{
	const struct vg_lv *lv = p->lv;

	if (lv_is(p, LV_LIVE) ||
	    (lv->is_linear && lv->is_active_here && lv_is(p, LV_LOCKED_SHARED)))
		return true;
	return lv->is_active_here && (lv->is_mirror || lv->is_linear) && clvmd_is_owner(p) &&
	       (wants_mirror(p) || lv_is(p, LV_AUTOEXTENDS));
}

static bool may_activate(struct planning *p)
{
	return !p->lv->is_active_here && !opts_has_any(p->opts, "nolocking lockopt") &&
	       (lv_is(p, LV_OURS) || (p->lv->is_linear && lv_is(p, LV_MODULE_HERE))) &&
	       lv_is(p, LV_CLVMD_HERE);
}

struct route snapshot_create_plan(struct planning *p)
{
	/* The command goes there before its turn, or two nodes could wait for each other's. */
	if (step_is_untried(p, &step_await_turn))
		return ROUTE(lv_is(p, LV_OWNED_ELSEWHERE) ? &step_forward : &step_await_turn);
	if (is_active_for_clvmd(p))
		return ROUTE(&step_active);
	/* An activation would start a pending merge, so plain LVM refuses that command. */
	if (may_activate(p) &&
	    (wants_mirror(p) || lv_is(p, LV_MIRRORED_STORES) || lv_is(p, LV_VG_DEGRADED)))
		return ROUTE(lv_is(p, LV_MERGING) ? &step_plain : &step_inactive);
	if (wants_mirror(p))
		return REFUSAL(CANNOT_MIRROR("plain LVM runs its origin, or clvmd is not running"));
	rules_apply(p, DO_SNAPSHOT_PLAIN);
	return ROUTE(&step_plain);
}

int snapshot_create(struct opts *opts)
{
	struct task task = { .opts = opts };
	int code;

	if (!asks_for_snapshot(opts) || !change_find(opts, 0, &task.lv))
		return SNAPSHOT_PASS;
	code = snapshot_set_create(&task.lv, opts);
	if (code != SNAPSHOT_PASS || task.lv.is_snapshot || task.lv.lock != VG_LOCK_DLM)
		return code;
	return task_run(&task, snapshot_create_plan);
}
