/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/work_redundancy.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>

#include "daemons/clvmd/metadata/work_vg.h"
#include "lib/daemon/alarm.h"
#include "lib/metadata/transaction.h"
#include "lib/mirror/redundancy.h"

#define SCAN_LOCK CM_RUN_DIR "/redundancy.lock"

/* ---- the tag ---- */

/* @legs 0: only remove the present tag. */
static int tag_write(const struct redundancy *lv, uint32_t legs, struct cm_errmsg *err)
{
	char words[512], add[64] = "", del[64] = "";
	int r;

	if (legs)
		(void)snprintf(add, sizeof(add), "\t--addtag=" REDUNDANCY_TAG "%u", legs);
	if (lv->legs_wanted)
		(void)snprintf(del, sizeof(del), "\t--deltag=" REDUNDANCY_TAG "%u",
			       lv->legs_wanted);
	(void)snprintf(words, sizeof(words), "lvchange%s%s\t%s/%s", add, del, lv->vg, lv->lv);
	r = work_vg_run(&(struct work_command){ .words = words }, err);
	if (r)
		cm_err_wrap(err, "%s/%s: cannot update the record of lost legs", lv->vg, lv->lv);
	return r;
}

static void tag_replace(const struct redundancy *lv, uint32_t legs)
{
	struct cm_errmsg err;

	if (tag_write(lv, legs, &err))
		work_say("log %s", err.text);
}

bool work_redundancy_tag(const struct mir *mir, uint32_t legs)
{
	struct redundancy lv = redundancy_of(mir);

	if (legs < 2 || legs <= lv.legs_wanted)
		return false;
	tag_replace(&lv, legs);
	return true;
}

void work_redundancy_untag(const struct mir *mir, uint32_t legs)
{
	struct redundancy lv = redundancy_of(mir);

	if (lv.legs_wanted && legs >= lv.legs_wanted)
		tag_replace(&lv, 0);
}

struct follow {
	struct work *work;
	const char *text;
	bool has_written;
};

/* LVM gets only the PVs that the command has used, because its options may have hidden others. */
static void follow_retag(void *ctx, const struct redundancy *lv, uint32_t legs)
{
	struct follow *follow = ctx;
	struct work *w = follow->work;
	struct cm_errmsg err;

	if (!follow->has_written) {
		vgtext_pvs_free(w->pvs);
		w->pvs = NULL;
		if (!vgtext_pvs_from_text(follow->text, w->vg, &w->pvs, &err))
			work_disks_only(w, false);
		transaction_select(w->vg, w->pvs);
	}
	follow->has_written = true;
	if (tag_write(lv, legs, &err))
		(void)fprintf(stderr, "  WARNING: %s.\n", err.text);
}

bool work_redundancy_follow(struct work *w, const char *before, const char *after)
{
	struct follow follow = { w, after, false };

	redundancy_compare(w->vg, before, after, follow_retag, &follow);
	return follow.has_written;
}

int work_redundancy_record(struct work *w, uint32_t legs, struct cm_errmsg *err)
{
	int r = work_read_any(w, false, err) ?: work_vg_lock(w, err);

	if (!r) {
		struct redundancy lv = redundancy_of(w->mir);

		if (legs > lv.legs && legs > lv.legs_wanted)
			r = tag_write(&lv, legs, err);
	}
	work_vg_unlock();
	return r;
}

/* ---- the alarm ---- */

static void alarm_update(const struct redundancy *lv)
{
	char text[ALARM_TEXT_BYTES], remedy[2 * ALARM_TEXT_BYTES];
	int r;

	if (lv->legs >= lv->legs_wanted) {
		(void)alarm_clear(ALARM_REDUNDANCY_LOST, lv->dm_uuid);
		return;
	}
	(void)snprintf(text, sizeof(text), "%s redundancy: a repair has left %u of %u legs",
		       lv->legs > 1 ? "reduced" : "no", lv->legs, lv->legs_wanted);
	(void)snprintf(remedy, sizeof(remedy), "replace the disk (vgreduce --removemissing, "
		       "vgextend), then run: lvconvert --type mirror -m%u %s/%s; or accept the "
		       "loss: cmirrorctl dismiss %s/%s", lv->legs_wanted - 1, lv->vg, lv->lv,
		       lv->vg, lv->lv);
	r = alarm_raise(ALARM_REDUNDANCY_LOST, lv->dm_uuid, lv->vg, lv->lv, text, remedy);
	if (r)
		work_say("log %s/%s: %s%s", lv->vg, lv->lv, text,
			 r < 0 ? "; cannot store this alarm in " CM_RUN_DIR : "");
}

void work_redundancy_alarm(const struct mir *mir)
{
	struct redundancy lv = redundancy_of(mir);

	alarm_update(&lv);
}

static void on_tagged(void *uuids, const struct redundancy *lv)
{
	alarm_update(lv);
	(void)fprintf(uuids, "%s ", lv->dm_uuid);
}

static void untagged_clear(void *uuids, const struct alarm *alarm)
{
	if (!strstr(uuids, alarm->dm_uuid))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

static int redundancy_scan(struct work *w, struct cm_errmsg *err)
{
	int lock_fd = open(SCAN_LOCK, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	char *uuids = NULL;
	size_t len = 0;
	FILE *list;
	int r;

	(void)w;
	/* Held until the process ends, so that an older result cannot replace a newer one. */
	if (lock_fd < 0 || flock(lock_fd, LOCK_EX)) {
		r = -errno;
		cm_err_set(err, "cannot lock %s: %s", SCAN_LOCK, cm_strerror(r));
		return r;
	}
	cm_err_set(err, "out of memory");
	list = open_memstream(&uuids, &len);
	if (!list)
		return -ENOMEM;
	r = redundancy_each(on_tagged, list, err);
	if (fclose(list) && !r)
		r = -ENOMEM;
	if (!r)
		alarm_each(ALARM_REDUNDANCY_LOST, untagged_clear, uuids);
	free(uuids);
	return r;
}

const struct work_ops work_redundancy_ops = { .verb = "redundancy", .prepare = redundancy_scan };
