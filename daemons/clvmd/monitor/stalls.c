/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * stalls.c - the alarms for I/O that hangs on this node, in a disk or in the LV itself. It reads
 * only /proc and /sys (Documentation/admin-guide/iostats.rst), so it cannot block on the device
 * that hangs, and it works with any mirror target and log.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/capacity.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "daemons/clvmd/monitor/jobs.h"
#include "daemons/clvmd/monitor/observe.h"
#include "daemons/clvmd/planner/io_stall.h"
#include "daemons/clvmd/transaction/fs_freeze.h"
#include "lib/activate/data_device.h"
#include "lib/daemon/alarm.h"

#define IDLE_TICKS	4U	/* between two looks at whether an idle LV is suspended */
#define DEVICES_MAX	(8 * CM_LOGS_MAX)
#define LOGS_MAX	(2 * CM_LOGS_MAX)

/* The mapped devices that had I/O in flight, or were suspended, at the last tick. */
static struct busy_device {
	char name[16];		/* "dm-3" */
	struct io_stall reads, writes, suspension;
	bool is_seen, is_hung, stays_suspended;
} busy[DEVICES_MAX];
static size_t busy_count;
static bool is_starting;	/* too few samples to clear an earlier monitor's alarms */

enum stat_field { READ_MS = 3, WRITE_MS = 7, IN_FLIGHT = 8, DISCARD_MS = 14, FIELD_COUNT };

struct attribute {
	char text[160];
};

static struct attribute attribute_read(const char *device, const char *name)
{
	struct attribute value;

	(void)cm_sysfs_line(value.text, sizeof(value.text), "/sys/class/block/%s/%s", device, name);
	return value;
}

static bool is_suspended(const char *device)
{
	return *attribute_read(device, "dm/suspended").text == '1';
}

/* ---- sampling ---- */

static struct busy_device *device_get(const char *name, bool may_add)
{
	for (size_t i = 0; i < busy_count; i++)
		if (!strcmp(busy[i].name, name))
			return &busy[i];
	if (!may_add || busy_count == DEVICES_MAX)
		return NULL;
	busy[busy_count] = (struct busy_device){ .name = "" };
	(void)snprintf(busy[busy_count].name, sizeof(busy->name), "%s", name);
	return &busy[busy_count++];
}

static void numbers_parse(char *text, uint32_t *number, size_t count)
{
	for (size_t i = 0; i < count; i++)
		number[i] = (uint32_t)strtoull(text, &text, 10);
}

static void suspension_check(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	char name[16];

	if (dmdev_info(dm_uuid, &info, &ignored) || !info.is_suspended)
		return;
	(void)snprintf(name, sizeof(name), "dm-%u", info.dev.minor);
	(void)device_get(name, true);
}

static void line_sample(char *line, uint64_t now_ms)
{
	uint32_t field[FIELD_COUNT], in_flight[2];
	char *numbers = strstr(line, "dm-");
	const char *name = strsep(&numbers, " ");
	struct attribute directions;
	struct busy_device *device;
	bool is_stopped;

	if (!numbers)
		return;
	numbers_parse(numbers, field, FIELD_COUNT);
	device = device_get(name, field[IN_FLIGHT]);
	is_stopped = device && is_suspended(name);
	if (!device || (!field[IN_FLIGHT] && !is_stopped))
		return;
	directions = attribute_read(device->name, "inflight");
	numbers_parse(directions.text, in_flight, 2);
	device->is_seen = true;
	device->stays_suspended = io_stall_sample(&device->suspension, now_ms, is_stopped, 0);
	device->is_hung = io_stall_sample(&device->reads, now_ms, in_flight[0], field[READ_MS]);
	device->is_hung |= io_stall_sample(&device->writes, now_ms, in_flight[1],
					   field[WRITE_MS] + field[DISCARD_MS]);
}

static bool stays_frozen(const struct model_lv *lv)
{
	return lv->frozen_ms && cm_clock_ms() > lv->frozen_ms + IO_STALL_MS &&
	       fs_is_frozen(lv->dm_uuid);
}

void stalls_sample(struct observer *observer)
{
	uint32_t turn = observer->ticks, idle_ticks = period_scaled(observer, IDLE_TICKS);
	char line[512], buffer[BUFSIZ];
	const struct model_lv *lv;
	bool has_stall = false;
	size_t kept = 0;
	FILE *file;

	dm_list_iterate_items(lv, &observer->model->lvs) {
		has_stall |= stays_frozen(lv);
		if (++turn % (lv->is_changing || lv->has_reload_marker ? IDLE_TICKS : idle_ticks) ||
		    !(lv_may_have_devices(lv) || lv->store.seen_ms))
			continue;
		suspension_check(lv->dm_uuid);
		if (lv->data_dev != lv->dev)
			suspension_check(data_device_of(lv->dm_uuid).uuid);
	}
	if (!busy_count && observer->ticks % period_scaled(observer, 1))
		return;
	file = fopen("/proc/diskstats", "re");
	if (!file)
		return;
	setbuf(file, buffer);	/* four times fewer reads */
	while (fgets(line, sizeof(line), file))
		line_sample(line, observer->now_ms);
	(void)fclose(file);
	for (size_t i = 0; i < busy_count; i++) {
		if (!busy[i].is_seen)
			continue;
		busy[i].is_seen = false;
		has_stall |= busy[i].is_hung || busy[i].stays_suspended;
		busy[kept++] = busy[i];
	}
	busy_count = kept;
	is_starting = observer->ticks <= idle_ticks + (kept ? IO_STALL_MS / 1000 + 1 : 0);
	observer->model->has_stall = has_stall || is_starting;
}

/* ---- alarms ---- */

struct search {
	const struct model *model;
	struct dm_hash_table *raised;		/* the kind of alarm, by dm UUID */
	uint32_t log_count;			/* log devices that hang or are suspended */
	struct {
		char device[16];		/* "dm-3" */
		struct attribute name;
	} log[LOGS_MAX];
	bool is_mirror_hung;
	char sub_lvs[ALARM_TEXT_BYTES - 64];	/* of the mirror at hand, those that hang */
};

static void slaves_each(const char *device, void (*fn)(struct search *, const char *device),
			struct search *search)
{
	PATH_EACH(path, "/sys/class/block/%.32s/slaves/*", device)
		fn(search, basename(path));
}

static bool is_hung(const char *name)
{
	const struct busy_device *device = device_get(name, false);

	return device && device->is_hung;
}

static void text_append(struct search *search, const char *prefix, const char *name)
{
	size_t len = strlen(search->sub_lvs);

	(void)snprintf(search->sub_lvs + len, sizeof(search->sub_lvs) - len, "%s%s", prefix, name);
}

static void disk_append(struct search *search, const char *device)
{
	struct attribute name = attribute_read(device, "dm/name");

	text_append(search, *name.text ? " /dev/mapper/" : " /dev/",
		    *name.text ? name.text : device);
}

static void sub_lv_check(struct search *search, const char *device)
{
	/* A suspended device does not count the I/O that it holds back. */
	if (!is_hung(device) &&
	    !(search->is_mirror_hung && is_suspended(device)))
		return;
	text_append(search, *search->sub_lvs ? ", " : "", attribute_read(device, "dm/name").text);
	text_append(search, " on", "");
	slaves_each(device, disk_append, search);
}

/* The mirror's table does not claim its log copies, so they are not among its slaves. */
static void log_find(struct search *search, const char *device)
{
	struct attribute name = attribute_read(device, "dm/name");

	if (!strstr(name.text, "_mlog") || search->log_count == LOGS_MAX ||
	    (!is_hung(device) && !is_suspended(device)))
		return;
	search->log[search->log_count].name = name;
	(void)snprintf(search->log[search->log_count++].device, sizeof(search->log[0].device), "%s",
		       device);
}

/* Cuts off the suffix of a data layer. LVM doubles the dashes within names. */
static struct attribute without_layer(struct attribute id)
{
	char *dash = strrchr(id.text, '-');

	if (dash && dash > strchr(id.text, '-') && dash[-1] != '-' && data_layer_has_suffix(dash))
		*dash = '\0';
	return id;
}

static void logs_check(struct search *search, const char *mirror_device)
{
	struct attribute name = without_layer(attribute_read(mirror_device, "dm/name"));
	size_t len = strlen(name.text);

	for (uint32_t i = 0; i < search->log_count; i++)
		if (!strncmp(search->log[i].name.text, name.text, len) &&
		    !strncmp(search->log[i].name.text + len, "_mlog", 5))
			sub_lv_check(search, search->log[i].device);
}

/* The first one stands, so a hung disk is looked for first: that is the more precise alarm. */
static void stall_raise(struct search *search, const struct model_lv *lv, const char *kind,
			const char *text, const char *remedy)
{
	if (!lv || !lv_may_have_devices(lv) || lv->record.phase == RECORD_STARTING ||
	    dm_hash_lookup(search->raised, lv->dm_uuid))
		return;
	(void)dm_hash_insert(search->raised, lv->dm_uuid, (void *)kind);
	if (alarm_raise(kind, lv->dm_uuid, lv->record.vg, lv->record.lv, text, remedy) > 0)
		work_say("log %s/%s: %s", lv->record.vg, lv->record.lv, text);
}

static void mirror_check(struct search *search, const struct model_lv *lv)
{
	char text[ALARM_TEXT_BYTES], device[16];

	if (!*lv->record.log_uuid || !lv->data_dev)
		return;
	(void)snprintf(device, sizeof(device), "dm-%u", minor(lv->data_dev));
	search->is_mirror_hung = is_hung(device);
	search->sub_lvs[0] = '\0';
	slaves_each(device, sub_lv_check, search);
	logs_check(search, device);
	if (!*search->sub_lvs)
		return;
	(void)snprintf(text, sizeof(text), "I/O has hung for over %u s: %s", IO_STALL_MS / 1000,
		       search->sub_lvs);
	stall_raise(search, lv, ALARM_IO_HUNG, text, lv->vg && lv->vg->deadline_s ?
		    "restore the path to that disk; the I/O deadline drops a leg only if another "
		    "one is current and works" :
		    "restore the path to that disk, or make its I/O fail so that the mirror can be "
		    "repaired (multipath: no_path_retry); cmirrorctl leg offline lets new I/O go "
		    "on, and cmirrorctl policy --io-deadline prevents this");
}

static void held_raise(struct search *search, const char *dm_uuid, const char *cause)
{
	char text[ALARM_TEXT_BYTES];

	(void)snprintf(text, sizeof(text), "I/O has been held for over %u s: %s",
		       IO_STALL_MS / 1000, cause);
	stall_raise(search, model_lv_find(search->model, dm_uuid), ALARM_IO_HELD, text,
		    "check cmirrorctl status and the journal of clvmd on every node");
}

/* Apart from the origin itself, only its snapshots are stacked on a data layer. */
static void origin_raise(struct search *search, const char *slave)
{
	struct attribute uuid = attribute_read(slave, "dm/uuid"), origin = without_layer(uuid);

	if (strcmp(uuid.text, origin.text) != 0)
		held_raise(search, origin.text, "a snapshot waits for its store or its server");
}

static void held_check(struct search *search, const struct busy_device *device)
{
	if (device->is_hung || device->stays_suspended)
		held_raise(search, without_layer(attribute_read(device->name, "dm/uuid")).text,
			   device->stays_suspended ? "the device is suspended" :
						     "requests wait for a daemon or another node");
}

static void ended_clear(void *raised, const struct alarm *alarm)
{
	const char *kind = dm_hash_lookup(raised, alarm->dm_uuid);

	if (kind && !strcmp(kind, alarm->kind))
		return;
	if (alarm_clear(alarm->kind, alarm->dm_uuid))
		work_say("info %s: the alarm for %s I/O is cleared", alarm->lv,
			 strcmp(alarm->kind, ALARM_IO_HUNG) != 0 ? "held" : "hung");
}

static void mirrors_check(struct search *search)
{
	const struct model_lv *lv;
	bool has_hung = false;

	for (size_t i = 0; i < busy_count; i++)
		has_hung |= busy[i].is_hung;
	if (!has_hung)
		return;
	PATH_EACH(path, "/sys/class/block/dm-*")
		log_find(search, basename(path));
	dm_list_iterate_items(lv, &search->model->lvs)
		mirror_check(search, lv);
}

static void stalls_raise(struct search *search)
{
	const struct model_lv *lv;

	mirrors_check(search);
	for (size_t i = 0; i < busy_count; i++)
		held_check(search, &busy[i]);
	for (size_t i = 0; i < busy_count; i++)
		if (busy[i].is_hung || busy[i].stays_suspended)
			slaves_each(busy[i].name, origin_raise, search);
	/* A frozen file system stops its writers before they reach a device. */
	dm_list_iterate_items(lv, &search->model->lvs)
		if (stays_frozen(lv))
			held_raise(search, lv->dm_uuid, "the file system is frozen for a snapshot");
}

int job_stalls(struct job_run *run)
{
	struct search search = { .model = run->model, .raised = dm_hash_create(LOGS_MAX) };

	if (!search.raised)
		return -ENOMEM;
	if (run->model->has_stall)
		stalls_raise(&search);
	if (!is_starting) {
		alarm_each(ALARM_IO_HUNG, ended_clear, search.raised);
		alarm_each(ALARM_IO_HELD, ended_clear, search.raised);
	}
	dm_hash_destroy(search.raised);
	return 0;
}
