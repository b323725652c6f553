/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/metadata/shadow_vg.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <lvm2cmd.h>

#include "base/file.h"
#include "lib/device/memory_disk.h"
#include "lib/lvm/archive.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/pool_layer.h"
#include "lib/metadata/pv_rank.h"
#include "lib/metadata/shadow_command.h"
#include "lib/metadata/shadow_text.h"
#include "lib/metadata/store_layer.h"
#include "lib/metadata/vgtext_write.h"

/*
 * Other LVM commands must ignore the devices, so they are below the default of devices/pv_min_size.
 * One that needs more room for the metadata has no device node that they scan.
 */
#define SMALL_BYTES	((2U << 20) - 4096)
#define UUID_PREFIX	"cmirro-rsha-dow0-0000-0000-0000-"

struct shadow_pv {
	struct memory_disk disk;
	char uuid[MIR_UUID_BYTES];
	enum pv_rank rank;		/* for the present command */
};

static struct {
	const char *vg_name;
	const struct vgtext_pvs *real;
	struct vgtext_pvs pvs;		/* in the order of @real */
	struct shadow_pv *pv;
	uint64_t first_bytes;		/* of the PV with the metadata */
	shadow_edit_fn *supposed;
	const void *supposed_ctx;
	bool is_urgent, is_unfinished;	/* see shadow_vg_hurry() */
} shadow = { .pvs.vg_uuid = UUID_PREFIX "VG0000" };

/* One command. The texts are those of the real VG. */
struct run {
	struct shadow_command command;
	char *before, *after;		/* @after is NULL if nothing has changed */
	uint64_t seqno;			/* of @before */
	const struct vgtext_pvs *restored;	/* the real PVs as an edited text wants them */
	bool has_lvm_failed;		/* so LVM's messages give the reason */
};

static bool may_extend(const char *command)
{
	return !strcmp(command, "lvextend") || !strcmp(command, "lvresize");
}

/* The name of the LV that the command names first, or "". */
static const char *lv_named(const char *const *word, size_t count)
{
	size_t i = 1;

	while (i < count && *word[i] == '-')
		i++;
	return i < count ? basename(word[i]) : "";
}

/* That LV, if it is in the list @stores. */
static const char *store_among(const char *stores, const char *const *word, size_t count)
{
	char name[MIR_DM_NAME_BYTES + 2];

	(void)snprintf(name, sizeof(name), "/%s/", lv_named(word, count));
	return stores && strstr(stores, name) ? lv_named(word, count) : NULL;
}

/* LVM refuses that, although the origin may be written for long before the merge starts. */
static const char *merging_store_extended(const struct vgtext_pvs *pvs, const char *const *word,
					  size_t count)
{
	return strcmp(*word, "lvextend") != 0 ? NULL : store_among(pvs->merging, word, count);
}

/* Of a mirrored store, LVM would resize the linear LV on top. It changes no mirror of a pool. */
static bool changes_below_layer(const struct vgtext_pvs *pvs, const char *const *word, size_t count)
{
	bool resizes = may_extend(*word) || !strcmp(*word, "lvreduce");

	if (pool_layer_may_cover(lv_named(word, count)))
		return pvs && (resizes || !strcmp(*word, "lvchange"));
	return pvs && resizes &&
	       (store_among(pvs->layered, word, count) || merging_store_extended(pvs, word, count));
}

/* A new leg or log is an LV only until its mirror adopts it, so the VG's limit does not apply. */
static bool lifts_lv_limit(const struct vgtext_pvs *pvs, const char *const *word, size_t count)
{
	const struct shadow_command command = { .word = word, .count = count };
	const char *name = shadow_command_option(&command, "--name=");

	return pvs && pvs->has_lv_limit && !strcmp(*word, "lvcreate") && name &&
	       (strstr(name, MIR_NEW_LEG) || strstr(name, MIR_NEW_LOG));
}

bool shadow_vg_is_needed(const struct vgtext_pvs *pvs, const char *const *word, size_t count)
{
	static const char *const refused[] = { "lvconvert", "lvcreate", "lvextend", "lvreduce",
					       "lvrename", "lvresize", "vgcfgrestore" };
	bool is_refused = false, is_partial = false;

	for (size_t i = 0; i < CM_ARRAY_COUNT(refused); i++)
		is_refused |= !strcmp(*word, refused[i]);
	for (uint32_t i = 0; pvs && i < pvs->count; i++)
		is_partial |= !vgtext_pv_is_in_service(&pvs->pv[i]);
	return (is_refused && is_partial) || shadow.supposed ||
	       changes_below_layer(pvs, word, count) || lifts_lv_limit(pvs, word, count);
}

void shadow_vg_select(const char *vg_name, const struct vgtext_pvs *pvs)
{
	shadow.vg_name = vg_name;
	shadow.real = pvs;
}

void shadow_vg_suppose(shadow_edit_fn *edit, const void *ctx)
{
	shadow.supposed = edit;
	shadow.supposed_ctx = ctx;
}

void shadow_vg_hurry(void)
{
	shadow.is_urgent = true;
}

/* LVM may have committed since, so the text comes from the disks. */
void shadow_vg_catch_up(const struct vgtext_pvs *pvs)
{
	struct cm_errmsg ignored;
	uint64_t seqno;
	char *text;

	if (shadow.is_unfinished &&
	    !vgtext_read(pvs, shadow.vg_name, pvs->vg_uuid, &text, &seqno, &ignored)) {
		vgtext_write_finish(pvs, text);
		free(text);
	}
	shadow.is_urgent = false;
	shadow.is_unfinished = false;
}

/* ---- the devices ---- */

void shadow_vg_close(void)
{
	while (shadow.pvs.count)
		memory_disk_close(&shadow.pv[--shadow.pvs.count].disk);
	free(shadow.pv);
	free(shadow.pvs.pv);
	shadow.pv = NULL;
	shadow.pvs.pv = NULL;
}

static uint64_t disk_bytes(uint32_t index)
{
	return index ? SMALL_BYTES : shadow.first_bytes;
}

/* An area holds two versions of the text, which has room to double. */
static int disks_open(const char *text, struct cm_errmsg *err)
{
	uint64_t bytes = (4 * strlen(text) / SMALL_BYTES + 1) * SMALL_BYTES;

	if (shadow.pvs.count == shadow.real->count && shadow.first_bytes >= bytes)
		return 0;
	shadow_vg_close();
	shadow.first_bytes = bytes;
	shadow.pv = calloc(shadow.real->count, sizeof(*shadow.pv));
	shadow.pvs.pv = calloc(shadow.real->count, sizeof(*shadow.pvs.pv));
	if (!shadow.pv || !shadow.pvs.pv) {
		cm_err_set(err, "out of memory");
		return -ENOMEM;
	}
	for (uint32_t i = 0; i < shadow.real->count; i++, shadow.pvs.count++) {
		struct shadow_pv *pv = &shadow.pv[i];
		int r = disk_bytes(i) > SMALL_BYTES ?
			memory_disk_open_hidden(&pv->disk, disk_bytes(i), err) :
			memory_disk_open(&pv->disk, disk_bytes(i), err);

		if (r)
			return r;
		(void)snprintf(pv->uuid, sizeof(pv->uuid), UUID_PREFIX "%06u", i % 1000000);
		shadow.pvs.pv[i] = (struct vgtext_pv){ .uuid = pv->uuid, .path = pv->disk.path };
	}
	return 0;
}

static int disks_fill(const char *real_text, bool is_unlimited, struct cm_errmsg *err)
{
	char *text;
	int r = shadow_text_move(real_text, shadow.real, &shadow.pvs, &text, err);

	if (r)
		return r;
	r = shadow_text_set_reservation(&text, "");
	if (!r && is_unlimited)
		r = shadow_text_set_lv_limit(&text, SHADOW_NO_LV_LIMIT);
	for (uint32_t i = 0; !r && i < shadow.pvs.count; i++)
		r = vgtext_format(shadow.pv[i].disk.memory_fd, disk_bytes(i), shadow.pv[i].uuid,
				  i ? NULL : text);
	if (r)
		cm_err_set(err, "cannot change %s while PVs are missing: %s", shadow.vg_name,
			   cm_strerror(r));
	free(text);
	return r;
}

/* ---- which PVs LVM may allocate from ---- */

static struct mir *extended_read(const struct run *run)
{
	const char *const *word = run->command.word;
	struct cm_errmsg ignored;
	struct mir *mir = NULL;

	for (size_t i = 1; may_extend(word[0]) && !mir && i < run->command.count; i++)
		if (*word[i] != '-')
			(void)!mir_any_from_text(run->before, shadow.vg_name, basename(word[i]),
						 &mir, &ignored);
	return mir;
}

/* @text has this node's device names and missing PVs. */
static int ranks_read(const struct run *run, const char *text, struct cm_errmsg *err)
{
	CONFIG_AUTO *tree = metadata_parse_head(text);
	struct pv_arrays *arrays = pv_arrays_read(text, shadow.vg_name);
	struct pv_rank_request request = { .arrays = arrays };
	MIR_AUTO *mir = extended_read(run);
	const enum pv_rank *rank = NULL;
	struct mir_src src = { .vg_name = shadow.vg_name };

	pv_rank_request_grow(&request, mir);
	if (!mir_src_find(&src, tree)) {
		src.mem = tree->mem;
		rank = pv_ranks_read(&src, &request);
	}
	for (uint32_t i = 0; rank && i < shadow.pvs.count; i++)
		shadow.pv[i].rank = rank[i];
	cm_err_set(err, "the metadata of volume group %s cannot be parsed", shadow.vg_name);
	free(arrays);
	return rank ? 0 : -EBADMSG;
}

/* Adds at most @count PVs of @rank. Returns whether there was any. */
static bool allocation_allow(enum pv_rank rank, uint32_t count)
{
	uint32_t added = 0;

	for (uint32_t i = 0; i < shadow.pvs.count && added < count; i++) {
		if (shadow.pvs.pv[i].is_allocatable || shadow.pv[i].rank != rank)
			continue;
		shadow.pvs.pv[i].is_allocatable = true;
		added++;
	}
	return added;
}

static int allocation_restrict(const struct run *run, struct cm_errmsg *err)
{
	const struct shadow_command *command = &run->command;
	char *text;
	int r = shadow_text_move(run->before, shadow.real, shadow.real, &text, err);

	if (r)
		return r;
	r = ranks_read(run, text, err);
	free(text);
	for (uint32_t i = 0; !r && i < shadow.pvs.count; i++)
		shadow.pvs.pv[i].is_allocatable = shadow.pv[i].rank <= PV_RANK_ONLINE;
	if (!r && strcmp(*command->word, "lvconvert") != 0 &&
	    !pv_rank_keeps_size(shadow_command_option(command, "--size="),
				shadow_command_option(command, "--extents=")))
		(void)allocation_allow(PV_RANK_OFFLINE_ARRAY, UINT32_MAX);
	return r;
}

/* Absent PVs are added one at a time, so that as many legs as possible are present. */
static bool allocation_widen(const struct shadow_command *command)
{
	if (allocation_allow(PV_RANK_OFFLINE_ARRAY, UINT32_MAX))
		return true;
	return (may_extend(*command->word) || shadow_command_option(command, SHADOW_ABSENT_LEGS)) &&
	       allocation_allow(PV_RANK_OUT_OF_SERVICE, 1);
}

/* ---- a command ---- */

static int attempt(struct run *run, struct cm_errmsg *err)
{
	bool is_unlimited = lifts_lv_limit(shadow.real, run->command.word, run->command.count);
	char *text = NULL;
	uint64_t seqno;
	int r = disks_fill(run->before, is_unlimited, err);

	free(run->after);
	run->after = NULL;
	run->has_lvm_failed = false;
	if (r)
		return r;
	r = shadow_command_run(&run->command, err);
	run->has_lvm_failed = r == -EIO || r == -EINVAL;
	if (!r)
		r = vgtext_read(&shadow.pvs, shadow.vg_name, shadow.pvs.vg_uuid, &text, &seqno,
				err);
	if (!r && seqno > run->seqno)
		r = shadow_text_move(text, &shadow.pvs, run->restored ?: shadow.real, &run->after,
				     err);
	if (!r && run->after)
		r = shadow_text_set_reservation(&run->after, run->before);
	if (!r && run->after && is_unlimited)
		r = shadow_text_set_lv_limit(&run->after, run->before);
	free(text);
	return r;
}

static int allocate(struct run *run, struct cm_errmsg *err)
{
	int r;

	run->command.drops_test = true;	/* only the result shows where the extents are */
	do {
		r = attempt(run, err);
		if (!r && run->after)
			r = shadow_text_check(run->before, run->after, shadow.vg_name, shadow.real,
					      err);
	} while (r && allocation_widen(&run->command));
	return r;
}

/* The text decides which are allocatable, but not which are missing. */
static int restored_pvs_read(const char *text, struct vgtext_pvs **pvs, struct cm_errmsg *err)
{
	int r = vgtext_pvs_from_text(text, shadow.vg_name, pvs, err);

	for (uint32_t i = 0; !r && i < (*pvs)->count && i < shadow.real->count; i++) {
		struct vgtext_pv pv = shadow.real->pv[i];

		if (!strcmp(pv.uuid, (*pvs)->pv[i].uuid))
			pv.is_allocatable = (*pvs)->pv[i].is_allocatable;
		(*pvs)->pv[i] = pv;
	}
	return r;
}

/* The file of vgcfgrestore is moved to the shadow too. Frees @text, which may be NULL. */
static int restore(struct run *run, char *text, struct cm_errmsg *err)
{
	struct vgtext_pvs *restored = NULL;
	char *moved = NULL;
	struct memory_file file = { .fd = -1 };
	int r = -EIO;

	cm_err_set(err, "cannot copy the new metadata of %s", shadow.vg_name);
	if (text)
		r = shadow_text_move(text, shadow.real, &shadow.pvs, &moved, err) ?:
		    restored_pvs_read(text, &restored, err);
	run->restored = restored;
	run->command.file = file.path;
	if (!r) {
		file = memory_file_create(moved);
		r = file.fd < 0 ? -ENOMEM : attempt(run, err);
	}
	run->command.file = NULL;
	run->restored = NULL;
	vgtext_pvs_free(restored);
	if (!r && !run->after && !shadow_command_option(&run->command, "--test")) {
		cm_err_set(err, "%s has changed during the command: try again", shadow.vg_name);
		r = -ESTALE;
	}
	if (file.fd >= 0)
		(void)close(file.fd);
	free(moved);
	free(text);
	return r;
}

static int text_write(const char *text, struct cm_errmsg *err)
{
	int r;

	if (!shadow.is_urgent)
		return vgtext_write(shadow.real, text, err);
	r = vgtext_write_start(shadow.real, text, err);
	if (r != VGTEXT_WRITE_UNFINISHED)
		return r;
	shadow.is_unfinished = true;
	return 0;
}

/* With the archive and the backup that LVM would have written. */
static int commit(const struct run *run, lvm_message_fn *message, struct cm_errmsg *err)
{
	const struct shadow_command *command = &run->command;
	const char *name = command->word[0];
	CONFIG_AUTO *config = NULL;
	int r = 0;

	if (!shadow_command_option(command, "--autobackup=n"))
		r = lvm_config_read(shadow_command_option(command, "--config="), &config, err);
	if (config && strcmp(name, "vgcfgrestore") != 0)
		r = archive_store(config, ARCHIVE_BEFORE, run->before, shadow.vg_name, name, err);
	if (!r)
		r = text_write(run->after, err);
	if (!r && config &&
	    archive_store(config, ARCHIVE_AFTER, run->after, shadow.vg_name, name, err)) {
		cm_err_wrap(err, "WARNING");
		message(LVM2_LOG_PRINT, err->text);
	}
	return r;
}

static int change_shadow(struct run *run, struct cm_errmsg *err)
{
	const char *file = shadow_command_option(&run->command, "--file=");
	int r = allocation_restrict(run, err);

	if (r)
		return r;
	if (file)
		return restore(run, file_text(file), err);
	if (may_extend(run->command.word[0]) || !strcmp(run->command.word[0], "lvcreate"))
		return allocate(run, err);
	do
		r = attempt(run, err);
	while (r && allocation_widen(&run->command));
	return r;
}

/* Returns @text without the layer, or with it again if the @original that had it is given. */
static char *layer_text(const struct run *run, const char *text, const char *original)
{
	const char *lv = lv_named(run->command.word, run->command.count);
	const char *merging = merging_store_extended(shadow.real, run->command.word,
						     run->command.count);
	CONFIG_AUTO *tree = NULL;

	if (pool_layer_may_cover(lv))
		return original ? pool_layer_restore(text, original, shadow.vg_name, lv) :
				  pool_layer_remove(text, shadow.vg_name, lv);
	tree = metadata_parse(text);
	if (!tree)
		return NULL;
	if (merging)
		store_merge_set(tree, merging, original);
	return metadata_print(tree, original);
}

/* The command sees the LV without layer or merge. LVM then validates and formats the result. */
static int change_below_layer(struct run *run, struct cm_errmsg *err)
{
	const char *const word[] = { "vgcfgrestore", "--yes", "--force", "--file=",
				     shadow.vg_name };
	struct run again = *run;
	int r;

	run->before = layer_text(run, again.before, NULL);
	cm_err_set(err, "out of memory");
	r = run->before ? change_shadow(run, err) : -ENOMEM;
	free(run->before);
	run->before = again.before;
	if (r || !run->after || shadow_command_option(&run->command, "--test"))
		return r;
	again.command.word = word;
	again.command.count = CM_ARRAY_COUNT(word);
	again.command.is_silent = true;
	r = restore(&again, layer_text(run, run->after, again.before), err);
	free(run->after);
	run->after = again.after;
	return r;
}

int shadow_vg_exec(const char *const *word, size_t count, lvm_message_fn *message,
		   struct cm_errmsg *err)
{
	struct run run = { .command = { .word = word, .count = count, .real = shadow.real,
					.shadow = &shadow.pvs } };
	bool is_test = shadow_command_option(&run.command, "--test");
	int r = vgtext_read(shadow.real, shadow.vg_name, shadow.real->vg_uuid, &run.before,
			    &run.seqno, err);

	if (!r && shadow.supposed) {
		char *real = run.before;

		CM_ASSERT(is_test);
		run.before = NULL;
		r = shadow.supposed(shadow.supposed_ctx, real, &run.before, err);
		free(real);
	}
	if (!r)
		r = disks_open(run.before, err);
	if (!r)
		r = changes_below_layer(shadow.real, word, count) ? change_below_layer(&run, err) :
								    change_shadow(&run, err);
	if (!r && run.after && !is_test)
		r = commit(&run, message, err);
	if (is_test && run.command.drops_test)
		message(LVM2_LOG_PRINT, "TEST MODE: Metadata will NOT be updated.");
	shadow_command_report(!r || run.has_lvm_failed ? message : NULL);
	if (r && !run.has_lvm_failed)
		message(LVM2_LOG_ERROR, err->text);
	free(run.before);
	free(run.after);
	return r;
}
