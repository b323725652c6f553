/* SPDX-License-Identifier: GPL-2.0-only */
/* work_misc.c - initlog, resolve, watch. */
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/log_format.h"
#include "daemons/clvmd/work.h"
#include "lib/activate/data_device.h"
#include "lib/activate/log_init.h"
#include "lib/activate/target.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/locking/lvmlockd.h"

/* ---- initlog ---- */

static int initlog_prepare(struct work *w, struct cm_errmsg *err)
{
	return work_read_mir(w, err);
}

/* Another node may have the mirror exclusively, by stock lvm: only its lock tells. */
static int initlog_go(struct work *w, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	struct lvmlockd_lv lv = {
		.vg_name = w->vg, .vg_lock_args = mir->vg_lock_args, .lv_name = w->lv,
		.lv_uuid = mir->lv_uuid,
		.lv_lock_args = *mir->lv_lock_args ? mir->lv_lock_args : "dlm",
	};
	int fd = -1, r = strcmp(mir->lock_type, "dlm") ? 0 : lvmlockd_lv_hold(&lv, &fd, err);

	if (!r)
		r = log_init(mir, w->is_sync, err);
	if (fd >= 0)
		(void)close(fd);
	return r;
}

const struct work_ops work_initlog_ops = {
	.verb = "initlog", .prepare = initlog_prepare, .go = initlog_go,
};

/* ---- resolve: vg/lv to its dm uuid ---- */

static int resolve_prepare(struct work *w, struct cm_errmsg *err)
{
	int r = work_read_any(w, false, err);	/* a linear LV may become a mirror */

	if (!r)
		work_say("found %s", w->mir->dm_uuid);
	return r;
}

const struct work_ops work_resolve_ops = { .verb = "resolve", .prepare = resolve_prepare };

/* ---- watch: cmirrord's wishes, until clvmd is gone ---- */

/* Does the leg monitor replace this log's table anyway? */
static bool is_being_reloaded(const char *uuid)
{
	struct legs_report report;
	struct cm_errmsg ignored;

	return !legs_ctl_status(CMIRRORD_SOCKET, uuid, &report, &ignored) &&
	       (report.status.needs_table || report.status.pin == CML_PIN_READY);
}

static void say_wish(void *ctx, const char *uuid)
{
	(void)ctx;
	if (!is_being_reloaded(uuid))
		work_say("refresh %s", uuid);
}

/* Buffered: a write for each mirror would wake clvmd as often. */
static void say_level(void *ctx, const char *uuid, bool is_synced)
{
	(void)ctx;
	printf("level %d %s\n", is_synced, uuid);
}

/* Logs that cmirrord serves. The kernel would wait for its word on any other. */
static struct {
	uint32_t count;
	struct {
		char uuid[RECORD_LOG_UUID_BYTES];
		bool is_synced;
	} log[CMQ_LOGS_MAX];
} active;

static void active_note(void *ctx, const char *uuid, bool is_synced)
{
	(void)ctx;
	if (active.count == CMQ_LOGS_MAX)
		return;
	(void)snprintf(active.log[active.count].uuid, RECORD_LOG_UUID_BYTES, "%.128s", uuid);
	active.log[active.count++].is_synced = is_synced;
}

static bool has_bad_ranges(const struct record *record)
{
	struct target_status status;

	target_status_by_uuid(record->dm_uuid, &status);
	return target_has_bad_ranges(&status);
}

/* Failed legs are the leg monitor's. What remains are bad sectors and transient errors. */
static void read_errors_look(const struct record *record)
{
	uint32_t read_errors, write_errors;

	if (record_reload_is_due(record->dm_uuid, NULL))
		return;
	/* Few mirrors have a layer, and looking for one takes two more ioctls. */
	if (!dmdev_leg_errors(record->dm_uuid, &read_errors, &write_errors))
		dmdev_leg_errors(data_device_of(record->dm_uuid).uuid, &read_errors, &write_errors);
	if (read_errors && has_bad_ranges(record))
		work_say("rewrite %s", record->dm_uuid);
	else if (read_errors)
		work_say("error %s", record->log_uuid);
}

/*
 * What no write has met cmirrord does not know: a read that failed on one leg, or a flush, which
 * dm-mirror holds from then on. It keeps away from that leg, also where the others lack data, until
 * it has another table. A read that failed while all is in sync is not urgent.
 */
static void legs_look(void *ctx, const struct record *record)
{
	struct cm_errmsg error;
	enum dmdev_legs legs;
	uint32_t i = 0;

	(void)ctx;
	while (i < active.count && strcmp(active.log[i].uuid, record->log_uuid) != 0)
		i++;
	if (record->phase != RECORD_ACTIVE)
		return;
	if (i == active.count) {
		/* A reload that cannot join: the refresh checks the single log and its format. */
		if (record->log_count == 1 && record_reload_is_due(record->dm_uuid, &error) &&
		    *error.text)
			work_say("refresh %s", record->log_uuid);
		return;
	}
	if (record->log_format == 2) {
		read_errors_look(record);
		return;
	}
	legs = dmdev_legs_look(data_device_of(record->dm_uuid).uuid);
	if (legs == DMDEV_LEGS_READ_ERROR && has_bad_ranges(record))
		work_say("rewrite %s", record->dm_uuid);
	else if (legs == DMDEV_LEGS_READ_ERROR && active.log[i].is_synced)
		work_say("error %s", record->log_uuid);
	else if (legs != DMDEV_LEGS_GOOD)
		work_say("refresh %s", record->log_uuid);
}

/* clvmd writes a line when something has changed; otherwise once in two seconds. */
static bool wait_turn(void)
{
	struct pollfd p = { .fd = STDIN_FILENO, .events = POLLIN };
	char buf[64];

	return poll(&p, 1, 2000) <= 0 || read(STDIN_FILENO, buf, sizeof(buf)) > 0;
}

static void say_format(void *ctx, const struct cmq_status *status)
{
	const struct work *w = ctx;

	log_format_announce(status, w->is_local_provider);
}

static int watch_prepare(struct work *w, struct cm_errmsg *err)
{
	const struct cmq_watch watch = { .on_wish = say_wish, .on_level = say_level,
					 .on_active = active_note, .on_node = say_format,
					 .ctx = w };
	bool was_up = false;

	do {
		bool is_up;

		active.count = 0;
		is_up = !cmq_look(&watch, err);
		(void)fflush(stdout);
		if (is_up != was_up)
			work_say("cmirrord %s", is_up ? "up" : "down");
		if (!is_up)
			say_format(w, NULL);
		was_up = is_up;
		record_each(legs_look, NULL);
	} while (wait_turn());
	return 0;
}

const struct work_ops work_watch_ops = { .verb = "watch", .prepare = watch_prepare };
