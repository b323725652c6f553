/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_vg.h"

#include <libdevmapper.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "lib/activate/data_device.h"
#include "lib/daemon/paths.h"
#include "lib/device/dmdev.h"
#include "lib/device/private_name.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/move.h"
#include "lib/metadata/store_layer.h"
#include "lib/mirror/mir_line.h"
#include "tools/cmlvm/cli/cmlvm_commit_check.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

/* No name or value lvm prints holds it. */
#define SEPARATOR '|'
#define FIELDS_MAX 16

static enum vg_lv_mode pool_mode_here(const struct vg_lv *lv);

static enum vg_lock lock_from_word(const char *word)
{
	if (!strcmp(word, "dlm"))
		return VG_LOCK_DLM;
	return !*word || !strcmp(word, "none") ? VG_LOCK_NONE : VG_LOCK_OTHER;
}

/* Returns false unless @line has exactly @want fields. It is a message then, and no row. */
static bool row_split(char *line, char **field, unsigned int want)
{
	unsigned int got = 0;

	while (*line == ' ')
		line++;
	for (field[got++] = line; *line; line++) {
		if (*line != SEPARATOR)
			continue;
		*line = '\0';
		if (got == want)
			return false;
		field[got++] = line + 1;
	}
	return got == want;
}

char *vg_brackets_drop(char *name)
{
	char *to = name;

	for (const char *from = name; *from; from++)
		if (*from != '[' && *from != ']')
			*to++ = *from;
	*to = '\0';
	return name;
}

static void vg_fields_take(struct vg_lv *lv, const char *lock_type, const char *list)
{
	char *tags = strdupa(list);

	lv->lock = lock_from_word(lock_type);
	snprintf(lv->lock_name, sizeof(lv->lock_name), "%s", lock_type);
	while (tags && lv->lock == VG_LOCK_DLM)
		vg_policy_add_tag(&lv->policy, strsep(&tags, ","));
}

/* lvm.conf may give reports another form, in which every mirror would look like another LV. */
#define REPORT_FORM "report/prefixes=0 report/compact_output=0 report/compact_output_cols=\"\" " \
	"report/binary_values_as_numeric=0 report/columns_as_rows=0 " \
	"report/list_item_separator=\",\" log/report_command_log=0 log/command_names=0 " \
	"log/prefix=\"\" devices/ignore_suspended_devices=1"

struct row_reader {
	const char *fields;
	vg_row_fn *row;
	void *ctx;
};

static void line_take(void *ctx, const char *line)
{
	const struct row_reader *reader = ctx;
	char *copy = cmlvm_strdup(line), *field[FIELDS_MAX];
	unsigned int count = 1;

	for (const char *at = reader->fields; *at; at++)
		count += *at == ',';
	CM_ASSERT(count <= FIELDS_MAX);
	if (row_split(copy, field, count))
		reader->row(reader->ctx, field);
	free(copy);
}

static int report_once(const char *command, struct row_reader *reader, const struct opts *opts,
		       const struct args *targets, bool locks)
{
	ARGS_AUTO words = args_of(command, "--noheadings", "--reportformat=basic", "--separator=|",
				  locks ? NULL : "--nolocking");

	args_addf(&words, "--options=%s", reader->fields);
	settings_emit(opts, REPORT_FORM, &words);
	opts_emit_only(opts, OPTS_BUT_CONFIG, &words);
	for (size_t i = 0; i < targets->count; i++)
		args_add(&words, targets->word[i]);
	return stock_run(&words, line_take, reader);
}

struct pv_search {
	const char *device;
	bool is_found;
};

static void pv_compare(void *ctx, char **field)
{
	struct pv_search *search = ctx;

	search->is_found |= resolve_pv_matches(search->device, field[0], "");
}

/* Tells whether a listing of all PVs succeeds, and lacks @device. */
static bool is_no_pv(const char *device, const struct opts *opts)
{
	struct pv_search search = { device, false };

	return !report_once("pvs", &(struct row_reader){ "pv_name,pv_uuid", pv_compare, &search },
			    opts, &(struct args){}, false) && !search.is_found;
}

enum target_state { TARGET_EXISTS, TARGET_LACKS_VG, TARGET_IS_ABSENT };

/* Finds out why a report may have failed, without locks. */
static enum target_state targets_check(const char *command, const struct args *targets,
				       const struct opts *opts)
{
	enum target_state state = TARGET_EXISTS;

	for (size_t i = 0; i < targets->count; i++) {
		const char *word = targets->word[i];
		struct lv_path path = {};
		const struct vg_model *model;

		if (*word == '-' || *word == '@')
			continue;
		if (!strcmp(command, "pvs"))
			return is_no_pv(word, opts) ? TARGET_IS_ABSENT : TARGET_EXISTS;
		if (!resolve_lv(word, NULL, &path) && !resolve_vg(word, path.vg))
			continue;
		model = metadata_model_quietly(path.vg, opts);
		if (!model)
			return TARGET_LACKS_VG;
		if (*path.lv && !vg_model_lv(model, path.lv))
			state = TARGET_IS_ABSENT;
	}
	return state;
}

/*
 * Reports read without locks first: a node without quorum would wait for the DLM here, and it must
 * be able to deactivate its mirrors. A commit of another node in the same moment can make such a
 * reading fail; then it is made again under the VG lock. No lock helps a wrong name, however, and
 * pvs would need the global one. The last run leaves its messages for the caller.
 */
static int report_run(const char *command, const char *fields, const struct opts *opts,
		      const struct args *targets, vg_row_fn *row, void *ctx)
{
	struct row_reader reader = { fields, row, ctx };
	int code = report_once(command, &reader, opts, targets, false);
	enum target_state state;

	if (code == STOCK_OK)
		return code;
	state = targets_check(command, targets, opts);
	code = report_once(command, &reader, opts, targets,
			   state == TARGET_EXISTS && strcmp(command, "pvs") != 0);
	if (code == STOCK_OK)
		return code;
	stock_rows(line_take, &reader);
	if (state != TARGET_IS_ABSENT)
		commit_check_note_lookup(NULL);
	return code;
}

int vg_report_pvs(const char *fields, const char *target, const struct opts *opts,
		  vg_row_fn *row, void *ctx)
{
	const struct args targets = { (char **)&target, target != NULL };

	return report_run("pvs", fields, opts, &targets, row, ctx);
}

int vg_report_vgs(const char *fields, const struct opts *opts,
		  vg_row_fn *row, void *ctx)
{
	ARGS_AUTO targets = {};

	opts_emit_only(opts, "select", &targets);
	opts_emit_positional(opts, 0, &targets);
	return report_run("vgs", fields, opts, &targets, row, ctx);
}

int vg_report_lvs(const char *fields, const char *vg, const struct opts *opts,
		  vg_row_fn *row, void *ctx)
{
	ARGS_AUTO targets = args_of("--all");

	if (*vg)	/* LVM_VG_NAME would turn an argument into an LV's name */
		args_addf(&targets, "--select=vg_name=%s", vg);
	return report_run("lvs", fields, opts, &targets, row, ctx);
}

int vg_look_up(struct vg_lv *lv, const struct opts *opts)
{
	const struct vg_model *model = metadata_model_quietly(lv->vg, opts);

	commit_check_note_lookup(model ? lv->vg : NULL);
	if (model)
		vg_fields_take(lv, model->lock_type, model->tags);
	return model ? STOCK_OK : STOCK_FAILED;
}

enum lv_field {
	F_VG,
	F_LV,
	F_LAYOUT,
	F_LOCK,
	F_ACTIVE,
	F_SKIP,
	F_AUTO,
	F_PATH,
	F_TAGS,
	F_LOG,
	F_ROLE,
	F_VG_UUID,
	F_UUID,
	F_ORIGIN,
	F_VG_TAGS,
	F_VG_PARTIAL,
};
#define LV_FIELDS                                                                      \
	"vg_name,lv_name,lv_layout,vg_lock_type,lv_active_locally,lv_skip_activation," \
	"lv_autoactivation,lv_dm_path,lv_tags,mirror_log,lv_role,vg_uuid,lv_uuid,origin," \
	"vg_tags,vg_partial"

bool vg_tags_hold(const char *tags, const char *tag)
{
	size_t len = strlen(tag);

	for (const char *at = tags; len && (at = strstr(at, tag)) != NULL; at += len)
		if ((at == tags || at[-1] == ',') && (at[len] == ',' || !at[len]))
			return true;
	return false;
}

void vg_lv_uuids_set(struct vg_lv *lv, const char *vg_uuid, const char *lv_uuid)
{
	char both[2 * sizeof(lv->uuid)], *end = stpcpy(lv->dm_uuid, "LVM-");

	snprintf(lv->uuid, sizeof(lv->uuid), "%s", lv_uuid);
	snprintf(both, sizeof(both), "%s%s", vg_uuid, lv_uuid);
	for (const char *at = both; *at && end < lv->dm_uuid + sizeof(lv->dm_uuid) - 1; at++)
		if (*at != '-')
			*end++ = *at;
	*end = '\0';
}

static void lv_tags_take(struct vg_lv *lv, const char *tags, bool has_skip_flag)
{
	lv->is_moving_plain = vg_tags_hold(tags, MOVE_TAG_PLAIN);
	lv->is_moving = lv->is_moving_plain || vg_tags_hold(tags, MOVE_TAG);
	lv->skips_activation = has_skip_flag && !vg_tags_hold(tags, STALE_TAG_SKIP);
	lv->has_stale_skip = has_skip_flag && !lv->skips_activation;
	lv->is_marked = strstr(tags, STALE_TAG_LEG) || vg_tags_hold(tags, STALE_TAG_SKIP);
	lv->is_half_made = vg_tags_hold(tags, MIR_TAG_NEW);
	lv->had_mirrored_log = vg_tags_hold(tags, VG_TAG_MIRRORED_LOG);
	commit_check_note_lookup(lv->vg);
}

struct vg_lv *vg_lvs_add(struct vg_lvs *lvs, const struct vg_lv *lv)
{
	lvs->lv = reallocarray(lvs->lv, lvs->count + 1, sizeof(*lv));
	CM_ASSERT(lvs->lv);
	lvs->lv[lvs->count] = *lv;
	return &lvs->lv[lvs->count++];
}

static void lv_row(void *lvs, char **field)
{
	struct vg_lv *lv = vg_lvs_add(lvs, &(struct vg_lv){});
	const char *dm_name = strrchr(field[F_PATH], '/');
	bool is_pool_mirror = !strcmp(field[F_LAYOUT], "mirror") &&
			      vg_tags_hold(field[F_ROLE], "thin") &&
			      vg_tags_hold(field[F_ROLE], "pool");

	snprintf(lv->vg, sizeof(lv->vg), "%s", field[F_VG]);
	snprintf(lv->lv, sizeof(lv->lv), "%s", field[F_LV]);
	snprintf(lv->dm_name, sizeof(lv->dm_name), "%s", dm_name ? dm_name + 1 : "");
	vg_lv_uuids_set(lv, field[F_VG_UUID], field[F_UUID]);
	vg_fields_take(lv, field[F_LOCK], field[F_VG_TAGS]);
	if (!vg_tags_hold(field[F_ROLE], "private") || is_pool_mirror) {
		lv->is_mirror = !strcmp(field[F_LAYOUT], "mirror");
		lv->is_linear = words_hold("linear striped linear,striped", field[F_LAYOUT]);
	} else if (vg_tags_hold(field[F_ROLE], "log")) {
		lv->is_mirrored_log = !strcmp(field[F_LAYOUT], "mirror");
	}
	lv_tags_take(lv, field[F_TAGS], *field[F_SKIP]);
	lv->is_active_here = *field[F_ACTIVE] != '\0';
	lv->autoactivates = *field[F_AUTO] != '\0';
	lv->is_vg_partial = *field[F_VG_PARTIAL] != '\0';
	lv->is_core_log = *field[F_LOG] == '\0';
	lv->has_snapshots = vg_tags_hold(field[F_ROLE], "origin");
	lv->is_snapshot = vg_tags_hold(field[F_ROLE], "thicksnapshot");
	if (lv->is_snapshot || is_pool_mirror)	/* The first is hidden during its merge. */
		(void)vg_brackets_drop(lv->lv);
	lv->is_pool_mirror = is_pool_mirror;
	if (is_pool_mirror)
		snprintf(lv->pool, sizeof(lv->pool), "%.*s", (int)(strrchr(lv->lv, '_') - lv->lv),
			 lv->lv);
	lv->is_cow_origin = (lv->is_mirror || lv->is_linear) &&
			    vg_tags_hold(field[F_ROLE], "thickorigin");
	snprintf(lv->origin, sizeof(lv->origin), "%s", field[F_ORIGIN]);
	/* These are only candidates until thin_lvs_confirm(). */
	if (lv->lock == VG_LOCK_DLM && vg_tags_hold(field[F_LAYOUT], "thin"))
		lv->thin = vg_tags_hold(field[F_LAYOUT], "pool") ? VG_THIN_POOL : VG_THIN_VOLUME;
	lv->is_template = lv->lock == VG_LOCK_DLM && lv->is_mirror && !lv->is_cow_origin &&
			  vg_tags_hold(field[F_ROLE], "extthinorigin");
}

static void thin_confirm(struct vg_lv *lv, const struct vg_model *model)
{
	const struct lv_node *node = vg_model_lv(model, lv->lv);
	const struct lv_node *pool = node ? lv_clustered_pool(model->src.graph, node) : NULL;
	struct vg_lv pool_lv = {};

	lv->is_template &= node && lv_first_clone(model->src.graph, node);
	lv->has_snapshots &= !lv->is_template && !pool;
	if (!pool) {
		lv->thin = VG_THIN_NONE;
		return;
	}
	vg_lv_uuids_set(&pool_lv, model->pvs->vg_uuid, pool->uuid);
	memcpy(lv->pool_dm_uuid, pool_lv.dm_uuid, sizeof(lv->pool_dm_uuid));
	snprintf(lv->pool, sizeof(lv->pool), "%s", pool->name);
	lv->was_plain = pool_mode_here(lv) == VG_LV_STOCK;
	lv->is_active_here = vg_lv_mode_here(lv) != VG_LV_INACTIVE;
}

static int stop_order(const void *left, const void *right)
{
	static const int rank[] = { [VG_THIN_VOLUME] = 0, [VG_THIN_POOL] = 1, [VG_THIN_NONE] = 2 };
	const struct vg_lv *a = left, *b = right;

	return rank[a->thin] - rank[b->thin] ?: strcmp(a->vg, b->vg) ?: strcmp(a->lv, b->lv);
}

/* No report tells whether a pool lies on mirrors. A caller may still use the command's model. */
static int thin_lvs_confirm(struct vg_lvs *lvs, const struct opts *opts)
{
	struct vg_model *model = NULL;
	char read_vg[VG_NAME_MAX] = "";
	bool has_any = false;
	size_t kept = 0;
	int code;

	for (struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++) {
		if ((lv->thin || lv->is_template) && strcmp(read_vg, lv->vg) != 0) {
			vg_model_free(model);
			model = metadata_model_new(lv->vg, opts);
			memcpy(read_vg, lv->vg, sizeof(read_vg));
		}
		if (lv->thin && !model)
			continue;
		if ((lv->thin || lv->is_template) && model)
			thin_confirm(lv, model);
		has_any |= lv->thin != VG_THIN_NONE;
		lvs->lv[kept++] = *lv;
	}
	vg_model_free(model);
	code = kept < lvs->count ? STOCK_FAILED : STOCK_OK;
	lvs->count = kept;
	if (has_any)
		qsort(lvs->lv, lvs->count, sizeof(*lvs->lv), stop_order);
	return code;
}

/* Each run of LVM scans all devices, so an ordinary mirror of a healthy VG is found without it. */
static bool mirror_find_cached(const char *name, const struct opts *opts, struct vg_lvs *lvs)
{
	struct lv_path path;
	char *text = strchr(name, '/') && resolve_lv(name, NULL, &path) ?
		     metadata_cached(path.vg, path.lv, opts) : NULL;
	struct cm_errmsg err;
	struct vg_model *model = text ? vg_model_parse(text, path.vg, &err) : NULL;
	struct dmdev_info info;
	MIR_AUTO *mir = NULL;

	if (model && !mir_any_from_tree(model->tree, path.vg, path.lv, &mir, &err) &&
	    !mir->is_plain && !mir->move && !mir->snapshot_count && mir->is_visible &&
	    !strstr(path.lv, "_mlog") && !mir_src_is_in_use(&model->src, path.lv) &&
	    !dmdev_info(mir->dm_uuid, &info, &err)) {
		const struct lv_node *found = vg_model_lv(model, path.lv);
		struct vg_lv *lv = vg_lvs_add(lvs, &(struct vg_lv){});

		memcpy(lv->vg, path.vg, sizeof(lv->vg));
		memcpy(lv->lv, path.lv, sizeof(lv->lv));
		vg_dm_name(lv);
		vg_lv_uuids_set(lv, mir->vg_uuid, mir->lv_uuid);
		vg_fields_take(lv, model->lock_type, model->tags);
		lv_tags_take(lv, vg_model_lv_tags(model, found),
			     mir_src_has_word(found->section, "flags", "ACTIVATION_SKIP"));
		lv->autoactivates = !mir_src_has_word(found->section, "flags", "NOAUTOACTIVATE");
		lv->is_mirror = true;
		lv->is_core_log = !mir->has_log;
		lv->is_active_here = info.exists;
	}
	vg_model_free(model);
	free(text);
	return lvs->count;
}

/* No @name: all there are. */
static int lvs_of(const struct opts *opts, const char *with, const char *const *name, size_t count,
		  struct vg_lvs *lvs)
{
	const char *activate = opts_value(opts, "activate");
	ARGS_AUTO targets = {};
	int code = STOCK_OK;

	*lvs = (struct vg_lvs){ NULL, 0 };
	opts_emit_only(opts, with, &targets);
	for (size_t i = 0; i < count; i++)
		args_add(&targets, name[i]);
	if (count != 1 || targets.count != 1 || !mirror_find_cached(*name, opts, lvs))
		code = report_run("lvs", LV_FIELDS, opts, &targets, lv_row, lvs);
	/* Decided once: a command must not pass on an LV that it has already handled. */
	for (size_t i = 0; i < lvs->count; i++) {
		struct vg_lv *lv = &lvs->lv[i];

		lv->is_asked_shared = activate && strchr(activate, 's');
		lv->is_asked_exclusive = activate && strchr(activate, 'e');
		lv->was_plain = vg_lv_is_origin_or_snapshot(lv) &&
				vg_lv_mode_here(lv) == VG_LV_STOCK;
	}
	return thin_lvs_confirm(lvs, opts) ?: code;
}

int vg_lvs_find(const struct opts *opts, struct vg_lvs *lvs)
{
	return lvs_of(opts, "select", opts->positional, opts->positional_count, lvs);
}

int vg_lvs_find_named(const struct opts *opts, const char *const *names, size_t count,
		      struct vg_lvs *lvs)
{
	return lvs_of(opts, "", names, count, lvs);
}

static void vg_row(void *names, char **field)
{
	args_add_once(names, field[0]);
}

/* A tag or a selection may be of LVs, which lvs takes by themselves, and out of any VG. */
static bool names_vgs_only(const struct opts *opts)
{
	for (size_t i = 0; i < opts->positional_count; i++)
		if (*opts->positional[i] == '@')
			return false;
	return !opts_has(opts, "select");
}

int vg_lvs_of_vgs_find(const struct opts *opts, struct vg_lvs *lvs)
{
	ARGS_AUTO names = {};
	int one, code;

	if (opts->positional_count) /* lvs would take the VG names for LV names */
		(void)unsetenv("LVM_VG_NAME");
	if (names_vgs_only(opts))
		return vg_lvs_find(opts, lvs);
	code = vg_report_vgs("vg_name,vg_uuid", opts, vg_row, &names);
	if (code != STOCK_OK && names.count)
		stock_messages_print(STOCK_SHOW_ERRORS);	/* the next command forgets them */
	*lvs = (struct vg_lvs){ NULL, 0 };
	one = names.count ? lvs_of(opts, "", (const char *const *)names.word, names.count, lvs) :
			    STOCK_OK;
	return stock_worst(code, one);
}

const struct vg_lv *vg_lvs_get(const struct vg_lvs *lvs, const char *vg, const char *name)
{
	for (const struct vg_lv *lv = lvs->lv; lv < lvs->lv + lvs->count; lv++)
		if (!strcmp(lv->vg, vg) && !strcmp(lv->lv, name))
			return lv;
	return NULL;
}

void vg_lvs_free(struct vg_lvs *lvs)
{
	free(lvs->lv);
	lvs->lv = NULL;
	lvs->count = 0;
}

#define DM_NAME_BYTES 128 /* with its NUL: DM_NAME_LEN of linux/dm-ioctl.h */

char *vg_top_name(char *parent)
{
	char *name = vg_brackets_drop(parent), *suffix = strstr(name, "_mlog");

	suffix = suffix ?: strstr(name, STORE_LAYER_SUFFIX);
	if (suffix)
		*suffix = '\0';
	return name;
}

bool vg_name_is_too_long(const struct vg_lv *lv, const char *name)
{
	size_t len = strlen(lv->vg) + 1 + strlen(name) + strlen("_mimage_00");

	for (const char *at = lv->vg; *at; at++)
		len += *at == '-';
	for (const char *at = name; *at; at++)
		len += *at == '-';
	if (len < DM_NAME_BYTES)
		return false;
	fprintf(stderr,
		"  New logical volume name \"%s\" is too long for the devices of a mirror.\n",
		name);
	return true;
}

bool vg_lv_is_ours(const struct vg_lv *lv)
{
	if (lv->is_former_mirror || lv->skips_refresh || lv->is_store)
		return true;
	if (lv->thin)
		return !lv->was_plain;
	if (lv->lock == VG_LOCK_DLM && vg_lv_is_origin_or_snapshot(lv))
		return lv->is_asked_shared || (lv->is_mirror && lv->is_asked_exclusive) ||
		       !lv->was_plain;
	return lv->is_mirror && lv->lock == VG_LOCK_DLM &&
	       (!lv->has_snapshots || vg_lv_mode_here(lv) == VG_LV_CLUSTERED);
}

bool vg_lvs_hold_ours(const struct vg_lvs *lvs)
{
	for (size_t i = 0; i < lvs->count; i++)
		if (vg_lv_is_ours(&lvs->lv[i]))
			return true;
	return false;
}

bool vg_lv_lock(const struct vg_lv *lv, const struct opts *opts, struct lvmlockd_lv *lock)
{
	const struct vg_model *model = metadata_model(lv->vg, opts);
	const struct lv_node *top = vg_model_lv(model, vg_lv_top(lv));

	if (model)
		*lock = (struct lvmlockd_lv){
			.vg_name = lv->vg, .vg_lock_args = model->lock_args, .lv_lock_args = "dlm",
			.lv_name = vg_lv_top(lv), .lv_uuid = lv_uuid(lv_pool_above(top) ?: top),
		};
	return model && *lock->lv_uuid;
}

bool vg_lv_is_locked_shared(const struct vg_lv *lv, const struct opts *opts)
{
	enum lvmlockd_mode mode = LVMLOCKD_UN;
	struct lvmlockd_lv lock;
	struct cm_errmsg err;

	return vg_lv_lock(lv, opts, &lock) && !lvmlockd_query_lv(&lock, &mode, &err) &&
	       mode == LVMLOCKD_SH;
}

/* Run a dm task by name; NULL when the device does not exist or device-mapper does not answer. */
static struct dm_task *kernel_ask(int type, const char *dm_name, struct dm_info *info)
{
	struct dm_task *task;

	dmdev_log_to(NULL);	/* That a device is not there is an answer, not an error. */
	task = dm_task_create(type);
	if (!task)
		return NULL;
	if (dm_task_set_name(task, dm_name) && dm_task_no_open_count(task) && dm_task_run(task) &&
	    dm_task_get_info(task, info) && info->exists)
		return task;
	dm_task_destroy(task);
	return NULL;
}

/* The same by LVM's name, which a temporary activation does not use. */
static struct dm_task *dm_ask(int type, const char *dm_name, struct dm_info *info)
{
	struct kernel_name name;

	(void)snprintf(name.text, sizeof(name.text), PRIVATE_PREFIX "%.128s", dm_name);
	return kernel_ask(type, dm_name, info) ?: kernel_ask(type, name.text, info);
}

/* The same for the device that has the LV's own table, or that of a snapshot's origin. */
static struct dm_task *data_device_ask(int type, const struct vg_lv *lv, struct dm_info *info)
{
	char name[sizeof(lv->dm_name) + sizeof(DATA_LAYER_NAME)];
	struct vg_lv top = *lv;
	struct dm_task *task;

	snprintf(name, sizeof(name), "%s%s", lv->dm_name,
		 lv->is_store ? DATA_LAYER_STORE_NAME : "");
	if (!vg_lv_is_origin_or_snapshot(lv))
		return dm_ask(type, name, info);
	memcpy(top.lv, vg_lv_top(lv), sizeof(top.lv));
	vg_dm_name(&top);
	snprintf(name, sizeof(name), "%s" DATA_LAYER_NAME, top.dm_name);
	task = dm_ask(type, name, info);
	return task || lv->is_snapshot ? task : dm_ask(type, top.dm_name, info);
}

/* Neither table nor UUID tells, once a repair has made the origin linear. */
static bool is_shared_origin(const struct dm_task *data_device)
{
	char path[sizeof(CLVMD_ORIGIN_FORMAT) + DMDEV_UUID_BYTES];
	struct stat st;

	snprintf(path, sizeof(path), CLVMD_ORIGIN_FORMAT, dm_task_get_uuid(data_device));
	return !stat(path, &st);
}

static enum vg_lv_mode live_look(const struct vg_lv *lv, struct mir_live *live)
{
	enum vg_lv_mode mode = VG_LV_INACTIVE;
	char *type = NULL, *params = NULL;
	uint64_t start, length;
	struct dm_info info;
	struct dm_task *task = data_device_ask(DM_DEVICE_TABLE, lv, &info);
	bool is_ours;

	if (!task)
		return VG_LV_INACTIVE;
	*live = (struct mir_live){ .is_ours = false };
	if (info.live_table) {
		dm_get_next_target(task, NULL, &start, &length, &type, &params);
		is_ours = type && params && !strcmp(type, "mirror") &&
			  !mir_line_parse(params, live) && live->is_ours;
		is_ours = is_ours || lv->is_store || is_shared_origin(task);
		mode = is_ours ? VG_LV_CLUSTERED : VG_LV_STOCK;
	}
	dm_task_destroy(task);
	return mode;
}

/* Whoever runs the data mirror runs the pool. */
static enum vg_lv_mode pool_mode_here(const struct vg_lv *lv)
{
	struct vg_lv data = {};
	struct mir_live live;

	memcpy(data.vg, lv->vg, sizeof(data.vg));
	snprintf(data.lv, sizeof(data.lv), "%.120s_tdata", lv->pool);
	vg_dm_name(&data);
	return live_look(&data, &live);
}

enum vg_lv_mode vg_lv_mode_here(const struct vg_lv *lv)
{
	struct mir_live live;

	if (lv->thin == VG_THIN_POOL || (lv->thin && live_look(lv, &live) != VG_LV_INACTIVE))
		return pool_mode_here(lv);
	return live_look(lv, &live);
}

#define OPEN_LOOKS 10 /* 50 ms apart */

/* udev opens a device for a moment after it was written. */
bool vg_lv_is_open_here(const struct vg_lv *lv)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;

	for (unsigned int i = 0; i < OPEN_LOOKS; i++) {
		if (!*lv->dm_uuid || dmdev_info(lv->dm_uuid, &info, &ignored) || !info.open_count)
			return false;
		(void)nanosleep(&(struct timespec){ .tv_nsec = 50L * 1000000 }, NULL);
	}
	return true;
}

bool vg_lv_is_read_only_here(const struct vg_lv *lv)
{
	struct dm_info info;
	struct dm_task *task = dm_ask(DM_DEVICE_INFO, lv->dm_name, &info);

	if (!task)
		return false;
	dm_task_destroy(task);
	return info.read_only;
}

bool vg_lv_asks_daemon(const struct vg_lv *lv)
{
	struct mir_live live;

	return live_look(lv, &live) == VG_LV_CLUSTERED && live.client == MIR_CLIENT_STOCK;
}

bool vg_lv_log_uuid(const struct vg_lv *lv, char *uuid, size_t size)
{
	struct mir_live live;

	return live_look(lv, &live) == VG_LV_CLUSTERED &&
	       (size_t)snprintf(uuid, size, "%s", live.log_uuid) < size;
}

/* "2 253:1 253:2 17/64 1 AA 3 ...": the legs, then how far it is. */
static bool status_read(const char *params, uint64_t *done, uint64_t *all)
{
	unsigned long long got_done, got_all;
	unsigned long leg_count;
	char *at;

	leg_count = strtoul(params, &at, 10);
	for (; *at == ' ' && leg_count; leg_count--)
		at += 1 + strcspn(at + 1, " ");
	if (leg_count || sscanf(at, " %llu/%llu ", &got_done, &got_all) != 2 || !got_all ||
	    got_done > got_all)
		return false;
	*done = got_done;
	*all = got_all;
	return true;
}

bool vg_lv_sync(const struct vg_lv *lv, uint64_t *done, uint64_t *all)
{
	char *type = NULL, *params = NULL;
	uint64_t start, length;
	struct dm_info info;
	struct dm_task *task = data_device_ask(DM_DEVICE_STATUS, lv, &info);
	bool is_known;

	if (!task)
		return false;
	dm_get_next_target(task, NULL, &start, &length, &type, &params);
	is_known = info.live_table && type && params && !strcmp(type, "mirror") &&
		   status_read(params, done, all);
	dm_task_destroy(task);
	return is_known;
}

void vg_dm_name(struct vg_lv *lv)
{
	struct dm_pool *mem = dm_pool_create("vg_dm_name", 1024);
	char *name = mem ? dm_build_dm_name(mem, lv->vg, lv->lv, "") : NULL;

	snprintf(lv->dm_name, sizeof(lv->dm_name), "%s", name ? name : "");
	if (mem)
		dm_pool_destroy(mem);
}
