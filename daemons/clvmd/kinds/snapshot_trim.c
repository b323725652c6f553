/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/kinds/snapshot_trim.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/fs.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/process.h"
#include "daemons/clvmd/kinds/snapshot_driver.h"
#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/kinds/snapshot_stack.h"
#include "daemons/clvmd/kinds/trim_list.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/store/bdev.h"

#define PAUSE_MS	1000U
#define STUCK_MS	20000
#define PIECE_MIN_SECT	32768U		/* of one discard, which cannot be interrupted */
#define PIECE_MAX_SECT	2097152U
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
		       TRIM_TAG_REMOVING "\t%s/%s", w->vg, held.snapshot->store.lv_name);
	w->words = words;
	return 0;
}

/* Sets *@done_sect to where the next step continues. */
static int ranges_discard(int fd, uint64_t *done_sect)
{
	uint64_t end_ms = cm_clock_ms() + PAUSE_MS, piece_sect = PIECE_MIN_SECT;

	for (size_t i = 0; i < held.count; i++) {
		uint64_t end_sect = held.range[i].end_sect;

		for (uint64_t at = held.range[i].start_sect; at < end_sect; at = *done_sect) {
			uint64_t bytes[2] = { at * 512 }, begun_ms = cm_clock_ms();

			*done_sect = MIN(end_sect, roundup(at + 1, piece_sect));
			bytes[1] = (*done_sect - at) * 512;
			if (ioctl(fd, BLKDISCARD, bytes))
				return -errno;
			if (cm_clock_ms() >= end_ms)
				return 0;
			if (*done_sect < end_sect && cm_clock_ms() < begun_ms + PAUSE_MS / 8)
				piece_sect = MIN(2 * piece_sect, PIECE_MAX_SECT);
		}
	}
	*done_sect = INT64_MAX;
	return 0;
}

/*
 * After a failure of its log, a mirror holds a discard for a new table, which needs this change's
 * locks. The discard must not land after the resume either, so it is made to fail.
 */
static void discard_cancel(const struct work *w)
{
	const struct data_device data = data_device_of(w->dm_uuid);
	struct cm_errmsg err;
	uint32_t cookie = 0;

	work_say("log %s/%s: a discard hangs", w->vg, w->lv);
	if (dmdev_drain(data.uuid, &err) || dmdev_resume(data.uuid, &cookie, &err))
		work_say("log %s", err.text);
	dmdev_udev_wait(&cookie);
}

/* In a child, which shares the VG lock. Returns only when no discard is in flight. */
static int discards_run(const struct work *w, int fd, uint64_t *done_sect)
{
	struct { int64_t code; uint64_t done_sect; } result = { -ECHILD, 0 };
	int ends[2];

	if (pipe2(ends, O_CLOEXEC))
		return -errno;
	if (!process_fork((struct process){ .blocks_signals = true })) {
		result.code = ranges_discard(fd, &result.done_sect);
		_exit(write(ends[1], &result, sizeof(result)) < 0);
	}
	(void)close(ends[1]);
	if (!poll(&(struct pollfd){ .fd = ends[0], .events = POLLIN }, 1, STUCK_MS) &&
	    !w->mir->is_plain)
		discard_cancel(w);
	(void)!TEMP_FAILURE_RETRY(read(ends[0], &result, sizeof(result)));
	(void)close(ends[0]);
	*done_sect = result.done_sect;
	return (int)result.code;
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
	r = discards_run(w, fd, &done_sect);
	(void)close(fd);
	if (r)
		cm_err_set(err, "a discard has failed: %s", cm_strerror(r));
	return r ? r : trims_forget(&held, done_sect, err);
}

/* ---- the request ---- */

/* By its UUID, because a late step must not hit a new snapshot of the same name. */
static int change_ask(const struct work *w, struct cm_errmsg *err)
{
	char action[CVW_ACTION_BYTES], request[CTL_REQ_MAX];
	const struct lv_change change = { .vg = w->vg, .lv = w->lv, .kind = SNAPSHOT_KIND_NAME,
					  .action = action };

	(void)snprintf(action, sizeof(action), "trim %.68s", w->action);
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
	r = change_ask(w, err);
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
