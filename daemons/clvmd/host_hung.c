/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_hung.c - reads only /proc and /sys (Documentation/admin-guide/iostats.rst), so it cannot
 * block on the device that hangs, and it works with any mirror target and log.
 */
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/fs_freeze.h"
#include "daemons/clvmd/host.h"
#include "daemons/clvmd/lv_kind.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/lg.h"

#define IDLE_TICKS 8U	/* between two looks at whether an idle device is suspended */

enum stat_field { READ_MS = 3, WRITE_MS = 7, IN_FLIGHT = 8, DISCARD_MS = 14, FIELD_COUNT };

struct attribute {
	char text[160];
};

static struct attribute attribute_read(const char *device, const char *name)
{
	struct attribute value = { "" };
	char path[128];
	FILE *file;

	(void)snprintf(path, sizeof(path), "/sys/class/block/%s/%s", device, name);
	file = fopen(path, "re");
	if (!file)
		return value;
	if (fgets(value.text, sizeof(value.text), file))
		value.text[strcspn(value.text, "\n")] = '\0';
	(void)fclose(file);
	return value;
}

static bool is_suspended(const char *device)
{
	return *attribute_read(device, "dm/suspended").text == '1';
}

/* ---- sampling ---- */

static struct busy_device *device_find(struct hung_watch *watch, const char *name)
{
	for (size_t i = 0; i < watch->count; i++)
		if (!strcmp(watch->device[i].name, name))
			return &watch->device[i];
	return NULL;
}

static void numbers_parse(char *text, uint32_t *number, size_t count)
{
	for (size_t i = 0; i < count; i++)
		number[i] = (uint32_t)strtoull(text, &text, 10);
}

static bool has_turn(const struct hung_watch *watch, const char *device)
{
	return (watch->ticks + strtoul(device + strlen("dm-"), NULL, 10)) % IDLE_TICKS == 0;
}

static void line_sample(struct hung_watch *watch, char *line, uint64_t now_ms)
{
	uint32_t field[FIELD_COUNT], in_flight[2];
	struct busy_device *device, fresh = { .name = "" };
	struct attribute directions;
	bool is_stopped;
	int at = 0;

	if (sscanf(line, "%*s %*s %15s%n", fresh.name, &at) != 1 ||
	    strncmp(fresh.name, "dm-", 3) != 0)
		return;
	numbers_parse(line + at, field, FIELD_COUNT);
	device = device_find(watch, fresh.name);
	is_stopped = (device || has_turn(watch, fresh.name)) && is_suspended(fresh.name);
	if (!field[IN_FLIGHT] && !is_stopped)
		return;
	if (!device && watch->count == HUNG_DEVICES_MAX)
		return;
	if (!device) {
		device = &watch->device[watch->count++];
		*device = fresh;
	}
	directions = attribute_read(device->name, "inflight");
	numbers_parse(directions.text, in_flight, 2);
	device->is_seen = true;
	device->stays_suspended = io_stall_sample(&device->suspension, now_ms, is_stopped, 0);
	device->is_hung = io_stall_sample(&device->reads, now_ms, in_flight[0], field[READ_MS]);
	device->is_hung |= io_stall_sample(&device->writes, now_ms, in_flight[1],
					   field[WRITE_MS] + field[DISCARD_MS]);
}

/* Returns whether any device hangs or stays suspended. */
static bool devices_sample(struct hung_watch *watch, uint64_t now_ms)
{
	FILE *file = fopen("/proc/diskstats", "re");
	bool is_any_hung = false;
	size_t kept = 0;
	char line[512];

	watch->ticks++;
	while (file && fgets(line, sizeof(line), file))
		line_sample(watch, line, now_ms);
	if (file)
		(void)fclose(file);
	for (size_t i = 0; i < watch->count; i++) {
		if (!watch->device[i].is_seen)
			continue;
		watch->device[i].is_seen = false;
		is_any_hung |= watch->device[i].is_hung || watch->device[i].stays_suspended;
		watch->device[kept++] = watch->device[i];
	}
	watch->count = kept;
	return is_any_hung;
}

/* ---- alarms ---- */

struct search {
	struct host *host;
	const char *alarm_kind[HOST_MIRRORS_MAX];	/* raised in this tick, or NULL */
	uint32_t log_count;			/* log devices that hang or are suspended */
	struct {
		char device[16];		/* "dm-3" */
		struct attribute name;
	} log[HOST_MIRRORS_MAX];
	bool is_mirror_hung;
	char sub_lvs[ALARM_TEXT_BYTES - 64];	/* of the mirror at hand, those that hang */
};

static void devices_each(const char *pattern, void (*fn)(struct search *, const char *device),
			 struct search *search)
{
	glob_t found;

	if (glob(pattern, 0, NULL, &found))
		return;
	for (size_t i = 0; i < found.gl_pathc; i++)
		fn(search, strrchr(found.gl_pathv[i], '/') + 1);
	globfree(&found);
}

static void slaves_each(const char *device, void (*fn)(struct search *, const char *device),
			struct search *search)
{
	char pattern[128];

	(void)snprintf(pattern, sizeof(pattern), "/sys/class/block/%s/slaves/*", device);
	devices_each(pattern, fn, search);
}

static bool is_hung(struct search *search, const char *name)
{
	const struct busy_device *device = device_find(&search->host->hung, name);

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
	if (!is_hung(search, device) &&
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

	if (!strstr(name.text, "_mlog") || search->log_count == HOST_MIRRORS_MAX ||
	    (!is_hung(search, device) && !is_suspended(device)))
		return;
	search->log[search->log_count].name = name;
	(void)snprintf(search->log[search->log_count++].device, sizeof(search->log[0].device), "%s",
		       device);
}

/* Cuts off the suffix of an origin's data layer. LVM doubles the dashes within names. */
static struct attribute without_layer(struct attribute id)
{
	char *dash = strrchr(id.text, '-');

	if (dash && dash > strchr(id.text, '-') && dash[-1] != '-' &&
	    (!strcmp(dash, DATA_LAYER_MIRROR) || !strcmp(dash, DATA_LAYER_PLAIN)))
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

static void mirror_check(struct search *search, const char *device)
{
	struct host *h = search->host;
	struct attribute uuid = attribute_read(device, "dm/uuid");
	const struct mirror *m = host_mirror_find(h, without_layer(uuid).text);
	char text[ALARM_TEXT_BYTES];

	if (!m || !m->is_mine || !*m->log_uuid ||
	    (!strcmp(uuid.text, m->dm_uuid) && lv_kind_running(m->dm_uuid)->layer))
		return;
	search->is_mirror_hung = is_hung(search, device);
	search->sub_lvs[0] = '\0';
	slaves_each(device, sub_lv_check, search);
	logs_check(search, device);
	if (!*search->sub_lvs)
		return;
	search->alarm_kind[m - h->mirror] = ALARM_IO_HUNG;
	(void)snprintf(text, sizeof(text), "I/O has hung for over %u s: %s", IO_STALL_MS / 1000,
		       search->sub_lvs);
	if (alarm_raise(ALARM_IO_HUNG, m->dm_uuid, m->vg, m->lv, text,
			"restore the path to that disk, or make its I/O fail so that the mirror "
			"can be repaired (multipath: no_path_retry)") > 0)
		lg_warn("%s/%s: %s", m->vg, m->lv, text);
}

/* A hung disk is the more precise alarm. */
static void held_raise(struct search *search, const char *dm_uuid, const char *cause)
{
	struct host *h = search->host;
	const struct mirror *m = host_mirror_find(h, dm_uuid);
	char text[ALARM_TEXT_BYTES];

	if (!m || !m->is_mine || search->alarm_kind[m - h->mirror])
		return;
	search->alarm_kind[m - h->mirror] = ALARM_IO_HELD;
	(void)snprintf(text, sizeof(text), "I/O has been held for over %u s: %s",
		       IO_STALL_MS / 1000, cause);
	if (alarm_raise(ALARM_IO_HELD, m->dm_uuid, m->vg, m->lv, text,
			"check cmirrorctl status and the journal of clvmd on every node") > 0)
		lg_warn("%s/%s: %s", m->vg, m->lv, text);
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

/* A frozen file system stops its writers before they reach a device. */
static bool frozen_check(struct search *search, const struct part *part)
{
	if (part->state == PART_FREE || !fs_is_frozen_for(part->dm_uuid, IO_STALL_MS))
		return false;
	held_raise(search, part->dm_uuid, "the file system is frozen for a snapshot");
	return true;
}

static void ended_clear(void *ctx, const struct alarm *alarm)
{
	struct search *search = ctx;
	const struct mirror *m = host_mirror_find(search->host, alarm->dm_uuid);
	const char *kind = m ? search->alarm_kind[m - search->host->mirror] : NULL;

	if (kind && !strcmp(kind, alarm->kind))
		return;
	if (alarm_clear(alarm->kind, alarm->dm_uuid))
		lg_info("%s: the alarm for %s I/O is cleared", alarm->lv,
			strcmp(alarm->kind, ALARM_IO_HUNG) != 0 ? "held" : "hung");
}

void hung_tick(struct host *h, uint64_t now_ms)
{
	bool is_any_hung = devices_sample(&h->hung, now_ms);
	struct search search = { .host = h };

	if (is_any_hung) {
		devices_each("/sys/class/block/dm-*", log_find, &search);
		devices_each("/sys/class/block/dm-*", mirror_check, &search);
	}
	for (size_t i = 0; i < h->hung.count; i++)
		held_check(&search, &h->hung.device[i]);
	for (size_t i = 0; i < h->hung.count; i++)
		if (h->hung.device[i].is_hung || h->hung.device[i].stays_suspended)
			slaves_each(h->hung.device[i].name, origin_raise, &search);
	for (uint32_t i = 0; i < HOST_PARTS_MAX; i++)
		is_any_hung |= frozen_check(&search, &h->part[i]);
	if (!h->hung.is_clear) {
		alarm_each(ALARM_IO_HUNG, ended_clear, &search);
		alarm_each(ALARM_IO_HELD, ended_clear, &search);
	}
	h->hung.is_clear = !is_any_hung;
}
