/* SPDX-License-Identifier: GPL-2.0-only */
/* Mirrored logs: where edits put the copies, and which changes the leg states allow. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/edit/mir_edit.h"
#include "lib/mirror/leg_source.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

static struct cm_errmsg err;

static struct mir *parsed(const char *text, const char *lv)
{
	struct mir *mir = NULL;
	int r = mir_any_from_text(text, "v-g", lv, &mir, &err);

	CM_ASSERT(!r);
	return mir;
}

/* The disk and first extent of each copy: "a62 b62 ". */
static const char *places(const char *text, const char *lv)
{
	struct mir *mir = parsed(text, lv);
	static char list[256];
	size_t len = 0;

	*list = '\0';
	for (uint32_t i = 0; i < mir->log_count; i++) {
		const struct mir_area *area = mir->log_copy[i].seg->area;

		len += (size_t)snprintf(list + len, sizeof(list) - len, "%c%u ", area->pv_device[8],
					(unsigned int)(area->off_sect / 8192));
	}
	mir_free(mir);
	return list;
}

static const char *placed(const char *text, const char *pv, struct log_request request)
{
	const char *result;
	char *edited;

	request.pv = &pv;
	request.pv_count = pv != NULL;
	if (mir_edit_log_copies(text, "v-g", "m", &request, &edited, &err))
		return strstr(err.text, "no room") ? "no room" : err.text;
	result = places(edited, "m");
	free(edited);
	return result;
}

static char *mirrored(const char *text, const char *lv)
{
	char *edited = NULL;
	int r = mir_edit_log_copies(text, "v-g", lv, &(struct log_request){ 0 }, &edited, &err);

	CM_ASSERT(!r);
	return edited;
}

static void placement(const char *text)
{
	static const struct { const char *pv, *want; } named[] = {
		{ NULL, "a62 b62 c0 " }, { "/dev/ubda", "a62 b62 " },
		{ "/dev/ubda:0-30", "a30 b62 " }, { "/dev/ubda:40:30+5", "a40 b62 " },
		{ "/dev/ubda:30+5", "a34 b62 " }, { "/dev/ubda:30-", "a62 b62 " },
		{ "/dev/ubda:0-3", "no room" }, { "/dev/ubda:63", "no room" },
		{ "/dev/ubda:30x", "no room" },
	};
	char *fixed = metadata_replaced(text, "\"ALLOCATABLE\"", "");
	char *other = mirrored(text, "c-1"), *same = mirrored(text, "m");
	const struct log_request usual = { 0 };

	for (size_t i = 0; i < CM_ARRAY_COUNT(named); i++)
		IS_STR(placed(text, named[i].pv, usual), named[i].want, "named PV %zu", i);
	IS_STR(placed(text, NULL, (struct log_request){ .is_new = true }), "a62 b62 ",
	       "a new mirror has no separate copy");
	IS_STR(placed(text, "/dev/ubdc", (struct log_request){ .is_new = true }), "a62 b62 c0 ",
	       "unless its PV is named");
	IS_STR(placed(fixed, NULL, usual), "no room", "a PV that is not allocatable");
	IS_STR(placed(other, NULL, usual), "a61 b61 c0 ", "extents of other LVs are avoided");
	IS_STR(placed(same, NULL, (struct log_request){ .min_extents = 2 }), "a60 b60 c61 ",
	       "larger copies avoid the running ones");
	OK(strstr(placed(same, NULL, usual), "already"), "nothing to do");
	free(same);
	free(other);
	free(fixed);
}

static void removal(const char *text)
{
	static const struct { const char *name[2], *want; uint32_t dropped, logs; } leaving[] = {
		{ { "c-1_mimage_0" }, "b62 c62 ", 1, 1 },
		{ { "c-1_mimage_0", "c-1_mimage_2" }, "", 5, 7 },
		{ { "c-1_mlog" }, "", 0, 7 },
		{ { "c-1_mlog_mimage_0", "c-1_mlog_mimage_2" }, "b62 ", 0, 5 },
	};
	struct mir *mir = parsed(text, "c-1");

	for (size_t i = 0; i < CM_ARRAY_COUNT(leaving); i++) {
		struct leg_change change = { 0 };
		struct mir *next;
		char *edited;

		if (!OK(!mir_edit_leave(text, "v-g", "c-1", leaving[i].name,
					leaving[i].name[1] ? 2 : 1, NULL, &edited, &err),
			"%s leaves", leaving[i].name[0]))
			continue;
		IS_STR(places(edited, "c-1"), leaving[i].want, "the remaining copies");
		OK(!strstr(edited, "c-1_mlog_mimage_0"), "the first copy is gone");
		next = parsed(edited, "c-1");
		leg_change_of_edit(mir, next, &change);
		IS_U64(change.dropped, leaving[i].dropped, "dropped legs");
		IS_U64(change.dropped_logs, leaving[i].logs, "dropped copies");
		mir_free(next);
		free(edited);
	}
	mir_free(mir);
}

static void leg_sets(const char *text)
{
	char *edited = mirrored(text, "m");
	struct mir *single = parsed(text, "m"), *three = parsed(edited, "m");
	struct mir_legs before, after;

	mir_legs_get(single, &before);
	mir_legs_get(three, &after);
	OK(before.set.images == 3 && before.set.logs == 4, "a single log is a leg of its own");
	OK(after.set.count == 3 && after.set.logs == 7, "so is a separate copy");
	IS_U64(after.set.id[1], before.set.id[1], "legs keep their ids");
	OK(strcmp(single->log_uuid, three->log_uuid) != 0, "the mirrored log is a new log");
	three->log_copy[0] = three->log_copy[1];
	mir_legs_get(three, &after);
	OK(after.set.logs == 14 && after.copy[1] == 0, "copies are paired by PV, not by position");
	mir_free(three);
	mir_free(single);
	free(edited);
}

static void rules(const char *text)
{
	static const struct {
		uint32_t current, live, offline, unconfirmed;
		struct leg_change change;
		const char *refusal;
	} cases[] = {
		{ 6, 6, 0, 0, { 0 }, NULL },
		{ 6, 6, 0, 0, { .dropped = 6, .dropped_logs = 7 }, "only stale legs" },
		{ 6, 6, 0, 0, { .dropped = 1, .dropped_logs = 1, .is_repair = true }, NULL },
		{ 6, 6, 1, 0, { .dropped = 1, .is_repair = true }, "does not remove it" },
		{ 6, 6, 1, 0, { .dropped = 1 }, NULL },
		{ 6, 7, 0, 0, { .dropped = 1, .is_split = true }, "stale data" },
		{ 6, 7, 0, 0, { .needs_all = true }, "as the first leg" },
		{ 6, 7, 0, 0, { .needs_first = true }, "as the first leg" },
		{ 5, 7, 0, 0, { .dropped = 1, .dropped_logs = 7 }, "as the first leg" },
		{ 1, 7, 0, 0, { .needs_all = true }, NULL },
		{ 3, 3, 0, 0, { .needs_all = true }, "needs every leg" },
		{ 3, 3, 0, 0, { .dropped_logs = 3 }, "no other log copy" },
		{ 3, 3, 0, 0, { .dropped_logs = 7, .is_repair = true }, NULL },
		{ 6, 6, 0, 0, { .dropped = 7, .is_repair = true }, "--restoremissing" },
		{ 7, 7, 0, 4, { .dropped = 4, .is_repair = true }, "may be stale" },
	};
	struct mir *mir = parsed(text, "c-1");

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		struct leg_view view = {
			.states = { .gen = 1, .current = cases[i].current, .live = cases[i].live,
				    .offline = cases[i].offline },
			.unconfirmed = cases[i].unconfirmed,
		};
		int r;

		mir_legs_get(mir, &view.legs);
		r = leg_change_check(mir, &view, &cases[i].change, &err);
		OK(cases[i].refusal ? r == -EUCLEAN && strstr(err.text, cases[i].refusal) : !r,
		   "rule %zu: %s", i, r ? err.text : "allowed");
	}
	mir_free(mir);
}

/* Puts log copy @nr on a PV in memory, with records of these generations in its two places. */
static int copy_write(struct mir *mir, uint32_t nr, const uint64_t gen[2], char path[32])
{
	uint8_t page[DISK_PAGE_BYTES] = "LABELONE............ \0\0\0LVM2 001", *id = page + 32;
	struct mir_area *area = mir->log_copy[nr].seg->area;
	int fd = memfd_create("pv", 0);
	struct disk_geom geom;
	struct mir_legs legs;

	for (const char *c = area->pv_uuid; *c; c++)
		if (*c != '-')
			*id++ = (uint8_t)*c;
	CM_ASSERT(write(fd, page, sizeof(page)) > 0);
	CM_ASSERT(!disk_geom_init(&geom, mir->log.len_sect * 512, 1, mir->region_size_sect, 1,
				  &err));
	mir_legs_get(mir, &legs);
	for (uint32_t place = 0; place < 2; place++) {
		uint64_t before = gen[place] - 1;
		struct leg_record record = { .count = 3, .states = {
			.gen = gen[place], .live = 7, .current = 7, .committed = 7,
			.min_gen = { before, before, before } } };

		memcpy(record.id, legs.set.id, sizeof(record.id));
		leg_record_encode(&record, mir->log_uuid, page);
		CM_ASSERT(pwrite(fd, page, sizeof(page),
				 (off_t)(area->off_sect * 512 + leg_record_off(&geom, place))) > 0);
	}
	(void)snprintf(path, 32, "/proc/self/fd/%d", fd);
	area->pv_device = path;
	return fd;
}

/* The first copy has generation 4, and the others have 5 in their first place. */
static uint32_t current_legs(const char *text, uint64_t second_place)
{
	struct mir *mir = parsed(text, "c-1");
	struct leg_view view;
	char path[3][32];
	int fd[3];

	for (uint32_t nr = 0; nr < 3; nr++)
		fd[nr] = copy_write(mir, nr, (uint64_t[]){ nr ? 5 : 4, nr ? second_place : 4 },
				    path[nr]);
	leg_view_read(mir, &view);
	for (uint32_t nr = 0; nr < 3; nr++)
		(void)close(fd[nr]);
	mir_free(mir);
	return view.states.current;
}

static void sources(const char *text)
{
	struct mir *next, *mir = parsed(text, "c-1");
	struct leg_view view = { .states = { .gen = 1, .live = 7, .current = 6 } };
	char *edited = NULL;

	mir_legs_get(mir, &view.legs);
	IS_INT(leg_source_check(mir, &view, 4, &err), 0, "a current leg can be the source");
	IS_INT(leg_source_check(mir, &view, 5, &err), -EUCLEAN, "a rebuilding one cannot");
	view.unconfirmed = 2;
	IS_INT(leg_source_check(mir, &view, 4, &err), -EUCLEAN, "nor one that may be behind");
	IS_U64(leg_source_parse(mir, "c-1_mimage_2\tc-1_mimage_0"), 5, "names of legs");
	IS_U64(leg_source_parse(mir, "c-1_mimage_2\tc-1_mimage_"), 0, "an unknown name");
	IS_U64(leg_source_staying(7, 2), 5, "a leaving leg goes behind all current ones");
	IS_U64(leg_source_staying(7, 4), 0, "the last one stays in its place");
	IS_U64(leg_source_staying(1, 1), 0, "and so does the only current one");
	IS_INT(mir_edit_legs_first(text, "v-g", "c-1", 4, &edited, &err), 0, "a new order");
	next = parsed(edited, "c-1");
	for (uint32_t i = 0; i < 3; i++) {
		IS_STR(next->leg[i].uuid, mir->leg[(i + 2) % 3].uuid, "leg %u", i);
		IS_STR(next->log_copy[i].uuid, mir->log_copy[(i + 2) % 3].uuid, "its log copy");
	}
	IS_STR(next->log_uuid, mir->log_uuid, "the leg records stay valid");
	mir_free(next);
	mir_free(mir);
	free(edited);
}

int main(void)
{
	char *text = metadata_load("vg-new-mirror.txt"), *three_legs = mirrored(text, "c-1");

	placement(text);
	leg_sets(text);
	removal(three_legs);
	rules(three_legs);
	sources(three_legs);
	IS_U64(current_legs(three_legs, 4), 7, "an unfinished commit leaves no leg behind");
	IS_U64(current_legs(three_legs, 5), 6, "an array that is restored by one commit is stale");
	free(three_legs);
	free(text);
	return tap_done();
}
