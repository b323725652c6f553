/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/kinds/snapshot_trim.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/kinds/trim_list.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/store/bdev.h"

#define PAUSE_MS	1000U
#define PIECE_SECT	524288U		/* of one discard, which cannot be interrupted */
#define CHANGE_S	600

static struct trim_list held;

/* The last other snapshot that may still need the origin's old data, or NULL. */
static const struct mir_snapshot *heir_of(const struct mir *mir, const struct mir_snapshot *gone)
{
	for (uint32_t i = mir->snapshot_count; i--;)
		if (&mir->snapshot[i] != gone && !trims_snapshot_is_invalid(&mir->snapshot[i]))
			return &mir->snapshot[i];
	return NULL;
}

/* ---- the change ---- */

int snapshot_trim_prepare(struct work *w, const char *name, struct cm_errmsg *err)
{
	static char words[3 * CVW_NAME_BYTES];
	int r;

	held = (struct trim_list){ .origin = w->dm_uuid,
				   .snapshot = mir_snapshot_find(w->mir, name) };
	if (heir_of(w->mir, held.snapshot)) {
		cm_err_set(err, "%s/%s has another snapshot", w->vg, w->lv);
		return -EBUSY;
	}
	r = trim_list_read(&held, err);
	w->words = "";
	if (r || !held.count || held.snapshot->is_marked_invalid)
		return r;
	(void)snprintf(words, sizeof(words), "lvchange\t--addtag=" MIR_TAG_INVALID "\t--addtag="
		       TRIM_TAG_REMOVING "\t%s/%s", w->vg, name);
	w->words = words;
	return 0;
}

/* Sets *@done_sect to where the next step continues. */
static int ranges_discard(int fd, uint64_t *done_sect)
{
	uint64_t end_ms = cm_clock_ms() + PAUSE_MS;

	for (size_t i = 0; i < held.count; i++) {
		uint64_t end_sect = held.range[i].end_sect;

		for (uint64_t at = held.range[i].start_sect; at < end_sect; at = *done_sect) {
			uint64_t bytes[2] = { at * 512 };

			*done_sect = MIN(end_sect, roundup(at + 1, PIECE_SECT));
			bytes[1] = (*done_sect - at) * 512;
			if (ioctl(fd, BLKDISCARD, bytes))
				return -errno;
			if (cm_clock_ms() >= end_ms)
				return 0;
		}
	}
	*done_sect = INT64_MAX;
	return 0;
}

int snapshot_trim_commit(const struct work *w, struct cm_errmsg *err)
{
	char dev[CSNAPD_NAME_BYTES];
	uint64_t done_sect = 0;
	int fd = -1, r = trim_list_update(&held, err) ?:
			 device_number(data_device_of(w->dm_uuid).uuid, dev, err) ?:
			 bdev_open(dev, O_WRONLY | O_DIRECT, &fd, err);

	if (r)
		return r;
	r = ranges_discard(fd, &done_sect);
	(void)close(fd);
	if (r)
		cm_err_set(err, "a discard has failed: %s", cm_strerror(r));
	return r ? r : trims_forget(&held, done_sect, err);
}

/* ---- the request ---- */

static int change_ask(const struct work *w, const char *name, struct cm_errmsg *err)
{
	char action[CVW_ACTION_BYTES], request[CTL_REQ_MAX];
	const struct lv_change change = { .vg = w->vg, .lv = w->lv, .kind = SNAPSHOT_KIND_NAME,
					  .action = action };

	(void)snprintf(action, sizeof(action), "trim %s", name);
	cm_err_set(err, "the names are too long");
	return lv_change_encode(&change, request) ?:
	       ctl_client_call(CLVMD_SOCKET, request, CHANGE_S, NULL, NULL, err);
}

static int step(struct work *w, struct cm_errmsg *err)
{
	struct trim_list list = { .origin = w->dm_uuid,
				  .snapshot = mir_snapshot_find(w->mir, w->action) };
	const struct mir_snapshot *heir;
	int r;

	if (!list.snapshot)
		return 0;
	heir = heir_of(w->mir, list.snapshot);
	if (heir) {
		r = trim_list_read(&list, err) ?: trim_list_pass(&list, heir, err);
		trim_list_free(&list);
		return r;
	}
	r = change_ask(w, list.snapshot->store.lv_name, err);
	if (!r && trims_are_held(w->dm_uuid, w->action))
		(void)snprintf(w->note, sizeof(w->note), "more");
	return r;
}

static int origin_trim(struct work *w, struct cm_errmsg *err)
{
	struct record record;

	if (!w->words || !cvw_dm_uuid_is_valid(w->words) || !cvw_dm_uuid_is_valid(w->action)) {
		cm_err_set(err, "malformed request");
		return -EINVAL;
	}
	stack_touch(w->words, w->action);
	if (!trims_are_held(w->words, w->action) || record_read(w->words, &record))
		return 0;
	(void)snprintf(w->dm_uuid, sizeof(w->dm_uuid), "%s", w->words);
	(void)snprintf(w->vg, sizeof(w->vg), "%s", record.vg);
	(void)snprintf(w->lv, sizeof(w->lv), "%s", record.lv);
	w->words = NULL;
	return work_read_any(w, false, err) ?: step(w, err);
}

const struct work_ops work_origin_trim_ops = { .verb = "origin-trim", .prepare = origin_trim };
