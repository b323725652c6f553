/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_map.c - what is in the picture of a mirror. */
#include "tools/ctl/ctl_map.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/timed_call.h"
#include "lib/daemon/ctl.h"
#include "lib/store/bdev.h"
#include "tools/common/logdump_read.h"

#define LOG_WAIT_MS	2000

void map_init(struct map *map, const struct report_mirror *mirror, uint32_t columns, uint32_t rows)
{
	uint64_t room = columns * rows < MAP_CELLS_MAX ? columns * rows : MAP_CELLS_MAX;

	memset(map, 0, sizeof(*map));
	map->columns = columns;
	for (map->step = 1; map->step * room < mirror->region_count; map->step *= 2)
		;
	map->cell_count = (uint32_t)((mirror->region_count - 1) / map->step + 1);
}

/* The first: of a node that is there twice, the life that was lost. */
static uint32_t member_of(const struct report_mirror *mirror, uint32_t nodeid)
{
	uint32_t i = 0;

	while (i < mirror->member_count && mirror->member[i].nodeid != nodeid)
		i++;
	return i;
}

static void dirty_add(struct map *map, uint32_t nr, uint32_t member, uint64_t count)
{
	if (!count || member >= REPORT_MEMBERS_MAX)
		return;
	map->cell[nr].dirty |= 1u << member;
	map->dirty_count[member] += count;
}

/* ---- from the log device, in a child ---- */

static int page_read(void *fd, uint64_t off, uint8_t *page)
{
	static uint8_t aligned[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));

	if (pread(*(int *)fd, aligned, sizeof(aligned), (off_t)off) != sizeof(aligned))
		return -EIO;
	memcpy(page, aligned, sizeof(aligned));
	return 0;
}

static void slot_add(struct map *map, const struct bits *marks, uint32_t member)
{
	uint64_t first = 0, end;

	for (uint32_t nr = 0; nr < map->cell_count && first < marks->count; nr++, first = end) {
		end = first + map->step < marks->count ? first + map->step : marks->count;
		dirty_add(map, nr, member, bits_weight_range(marks, first, end));
	}
}

/* A copy that is not current has old dirty bits. */
static int current_log_open(const struct report_mirror *mirror, int *fd, struct cm_errmsg *err)
{
	for (uint32_t i = 0; i < mirror->log_copy_count; i++) {
		const struct report_leg *copy = &mirror->log_copy[i];
		char device[24];

		(void)snprintf(device, sizeof(device), "%u:%u", copy->major, copy->minor);
		if (copy->condition == LEG_CURRENT)
			return bdev_open(device, O_RDONLY | O_DIRECT, fd, err);
	}
	return -ENODEV;
}

/* A page that is read while it is written is a fault, and says that all is marked. */
static int marks_read(const struct report_mirror *mirror, struct map *map)
{
	static struct logdump dump;
	struct cm_errmsg err;
	int fd, tries = 3;
	struct logdump_dev dev = {.read = page_read, .ctx = &fd};

	if (current_log_open(mirror, &fd, &err) || bdev_size(fd, &dev.size_bytes))
		return -EIO;
	do {
		logdump_free(&dump);
		if (!tries-- || logdump_read(&dev, &dump, &err))
			return -EIO;
	} while (dump.fault_count);
	if (dump.kind != LOGDUMP_CLUSTERED || strcmp(dump.sb.uuid, mirror->uuid))
		return -EIO;
	for (uint32_t slot = 0; slot < DISK_SLOTS_MAX; slot++)
		if (member_of(mirror, dump.sb.slot[slot].nodeid) < mirror->member_count)
			slot_add(map, &dump.marks[slot],
				 member_of(mirror, dump.sb.slot[slot].nodeid));
	return 0;
}

static void marks_add(struct map *map, const struct report_mirror *mirror)
{
	struct time_limit limit = {.end_ms = cm_clock_ms() + LOG_WAIT_MS, .allows_busy_node = true};
	struct map *marked = shared_memory_alloc(sizeof(*marked));
	static struct timed_call call;

	if (marked && timed_call_fork(&call)) {
		*marked = *map;
		timed_call_return(&call, marks_read(mirror, marked));
	}
	if (marked && !timed_call_finish(&call, &limit))
		*map = *marked;
	else
		(void)snprintf(map->why_no_marks, sizeof(map->why_no_marks),
			       "Dirty regions are not shown: the log device cannot be read.");
	shared_memory_free(marked, sizeof(*marked));
}

/* ---- from cmirrord ---- */

/* @own: the member whose marks these are, if they are wanted. */
static int cells_read(struct map *map, const struct reply *reply,
		      const struct report_mirror *mirror, uint32_t own)
{
	uint32_t nr, oos_count, mark_count;

	if (!reply->count || object_number(reply->object, "map") != mirror->region_count ||
	    !object_number(reply->object, "whole"))
		return -EAGAIN;
	for (size_t i = 0; i < reply->object->count; i++) {
		const struct pair *pair = &reply->object->pair[i];

		if (strcmp(pair->key, "cell") ||
		    sscanf(pair->value, "%9u %9u %9u", &nr, &oos_count, &mark_count) != 3 ||
		    nr >= map->cell_count)
			continue;
		map->cell[nr].oos_count = oos_count;
		dirty_add(map, nr, own, mark_count);
	}
	return 0;
}

int map_get(struct map *map, const struct call *call, const struct report *report,
	    const struct report_mirror *mirror, bool wants_marks, struct cm_errmsg *err)
{
	uint32_t own = member_of(mirror, report->nodeid);
	bool knows_own = wants_marks && mirror->is_core && own < mirror->member_count &&
			 mirror->member[own].client == REPORT_CLIENT_STOCK;
	REPLY_AUTO reply = {};
	char request[512];
	int r;

	(void)snprintf(request, sizeof(request), "map first=0 step=%" PRIu64 " cells=%u", map->step,
		       map->cell_count);
	r = ctl_req_add(request, sizeof(request), "uuid", mirror->uuid);
	if (!r)
		r = reply_ask(&reply, call->socket, request, call->timeout_s, err);
	if (!r)
		r = cells_read(map, &reply, mirror, knows_own ? own : REPORT_MEMBERS_MAX);
	if (r == -EAGAIN)
		cm_err_set(err, "%s is suspended, or being activated: try again", mirror->name);
	if (r || !wants_marks)
		return r;
	if (mirror->is_core)
		(void)snprintf(map->why_no_marks, sizeof(map->why_no_marks),
			       "With a core log, the dirty regions of %s are not shown.",
			       knows_own ? "other nodes" : "the nodes");
	else
		marks_add(map, mirror);
	return 0;
}

/* ---- what it shows ---- */

const struct map_key map_key[MAP_KEY_COUNT] = {
	{{MAP_IN_SYNC, 0}, "in sync"}, {{MAP_PARTLY, 0}, "partly"},
	{{MAP_OUT_OF_SYNC, 0}, "out of sync"}, {{MAP_COPIED, 'A'}, "resyncing"},
	{{MAP_DIRTY, 'a'}, "dirty"}, {{MAP_DIRTY, '*'}, "by several"},
};

char map_letter(uint32_t member, char first)
{
	return member < 26 ? (char)(first + member) : '?';
}

struct map_sign map_sign(const struct map *map, const struct report_mirror *mirror, uint32_t nr)
{
	const struct map_cell *cell = &map->cell[nr];
	uint64_t first = nr * map->step, end = first + map->step;

	if (end > mirror->region_count)
		end = mirror->region_count;
	for (uint32_t i = 0; cell->oos_count && i < mirror->claim_count; i++)
		if (mirror->claim[i].first < end && first < mirror->claim[i].end)
			return (struct map_sign){MAP_COPIED,
				map_letter(member_of(mirror, mirror->claim[i].nodeid), 'A')};
	if (cell->dirty & (cell->dirty - 1))
		return (struct map_sign){MAP_DIRTY, '*'};
	if (cell->dirty)
		return (struct map_sign){MAP_DIRTY,
					 map_letter((uint32_t)__builtin_ctz(cell->dirty), 'a')};
	return (struct map_sign){!cell->oos_count ? MAP_IN_SYNC :
				 cell->oos_count < end - first ? MAP_PARTLY : MAP_OUT_OF_SYNC, 0};
}

void map_member_text(const struct map *map, const struct report_mirror *mirror, uint32_t member,
		     char *text, size_t size)
{
	const struct report_member *who = &mirror->member[member];
	char state[32] = "", copies[48] = "", dirty[48] = "";

	if (who->state != REPORT_MEMBER_ACTIVE)
		(void)snprintf(state, sizeof(state), ", %s", report_member_state_word(who->state));
	if (who->copy_bytes_s)
		(void)snprintf(copies, sizeof(copies), ", copies %s/s",
			       size_text(who->copy_bytes_s).text);
	if (map->dirty_count[member])
		(void)snprintf(dirty, sizeof(dirty), ", %s dirty",
			       size_text(map->dirty_count[member] * mirror->region_bytes).text);
	(void)snprintf(text, size, "%s%s%s%s", who->name, state, copies, dirty);
}
