/* SPDX-License-Identifier: GPL-2.0-only */
/* The limits that nodes report before a change, and the hashes that nodes compare. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/common/device_limits.h"
#include "lib/lvm/lvm_said.h"
#include "lib/mirror/extent_map.h"
#include "lib/daemon/lv_change.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

static void limits(void)
{
	static const char *const entries[] = {
		"pvs - 7 -", "size A 100 /dev/a", "sector B 4096 /dev/b", "malformed",
		"read-only C 0 /dev/c", "missing D 0 -", "future E 0 /dev/e", "cache F 0 /dev/f",
		"cache G 1 /dev/g", "busy H 0 /dev/h",
	};
	static const struct {
		struct device_use use;
		const char *refusal;
	} cases[] = {
		{ { "A", "/dev/x", .end_sect = 100 }, NULL },
		{ { "A", "/dev/x", .end_sect = 101, .is_log = true },
		  "node 2: /dev/a has 100 sectors" },
		{ { "B", "/dev/x", .end_sect = 1 }, "node 2: /dev/b has 4096-byte" },
		{ { "B", "/dev/x", .is_deferred = true }, "node 2: /dev/b has 4096-byte" },
		{ { "D", "/dev/x", .is_deferred = true }, NULL },
		{ { "B", "/dev/x", .end_sect = 1, .is_log = true }, NULL },
		{ { "C", "/dev/x", .end_sect = 1, .is_log = true }, "node 2: /dev/c is read-only" },
		{ { "H", "/dev/x", .end_sect = 1, .is_log = true },
		  "node 2: /dev/h is in use there" },
		{ { "D", "/dev/x", .end_sect = 1 }, "node 2 does not see the disk /dev/x" },
		{ { "E", "/dev/x", .end_sect = 1 }, NULL },
		{ { "F", "/dev/x", .end_sect = 1 }, "node 2: /dev/f has a write cache" },
		{ { "F", "/dev/x", .end_sect = 1, .is_log = true }, NULL },
		{ { "G", "/dev/x", .end_sect = 1 }, "a map on top of the LV would drop" },
		{ { "G", "/dev/x", .end_sect = 1, .is_log = true }, NULL },
		{ { "G", "/dev/x", .end_sect = 1, .is_store = true }, NULL },
	};
	static char list[DEVICE_LIMITS_BYTES];
	struct cm_errmsg err;
	unsigned int count = 0;
	char entry[64];

	for (size_t i = 0; i < CM_ARRAY_COUNT(entries); i++)
		OK(device_limits_add(list, "node 2", entries[i]), "add %s", entries[i]);
	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		int r = device_limits_check(list, &cases[i].use, &err);

		OK(cases[i].refusal ? r == -ENODEV && strstr(err.text, cases[i].refusal) : !r,
		   "case %zu", i);
	}
	IS_INT(device_limits_check_current(list, 7, &err), 0, "the same PVs");
	IS_INT(device_limits_check_current(list, 8, &err), LV_CHANGE_E_REPEAT, "other PVs");
	do
		(void)snprintf(entry, sizeof(entry), "size F %u /dev/f", count++);
	while (device_limits_add(list, "n3", entry));
	IS_INT(list[strlen(list) - 1], '\n', "a full list has no partial entry");
}

static void allocation(void)
{
	struct lvm_allocation area = {};

	OK(lvm_said_allocation("Allocating parallel area 1 on /dev/b start PE 4 length 2.", &area),
	   "an allocation");
	IS_STR(area.pv, "/dev/b", "its PV");
	OK(area.index == 1 && area.start_extent == 4 && area.extent_count == 2, "its extents");
	OK(lvm_said_allocation("Allocating parallel area 0 on /dev/a b start PE 0 length 1.",
			       &area) && !strcmp(area.pv, "/dev/a b"), "a path with a space");
	OK(!lvm_said_allocation("Allocating parallel area 1 on /dev/b", &area), "truncated");
}

static void extents(void)
{
	char *text = metadata_load("vg-three-mirrors.txt");
	struct cm_errmsg err;
	struct mir *m;
	uint64_t hash;
	int r = mir_from_text(text, "v-g", "m", &m, &err);

	free(text);
	IS_INT(r, 0, "the mirror is read");
	if (r)
		return;
	hash = extent_map_hash(m);
	IS_U64(hash, 0x066057e6502982bfU, "the hash must not change between releases");
	m->leg[0].seg[0].area[0].pv_device = "/dev/other";
	IS_U64(extent_map_hash(m), hash, "a device path does not affect it");
	m->log.seg[0].area[0].off_sect++;
	OK(extent_map_hash(m) != hash, "the offset of the log does");
	m->log.seg[0].area[0].off_sect--;
	m->leg[1].seg[0].area[0].pv_uuid = m->leg[0].seg[0].area[0].pv_uuid;
	OK(extent_map_hash(m) != hash, "the PV of a leg does");
	mir_free(m);
}

int main(void)
{
	limits();
	allocation();
	extents();
	return tap_done();
}
