/* SPDX-License-Identifier: GPL-2.0-only */
/* Which LVs are in a snapshot set, and the request that changes them together. */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/daemon/lv_change.h"
#include "lib/metadata/snapshot_set.h"
#include "test/lib/tap.h"
#include "test/unit/vg_text.h"

#define TAGGED(name, id, tags) name " {\n" TEXT_ID(id) "tags=[" tags "] }\n"
#define SNAPSHOT(name, id, tags, role) TAGGED(name, id, tags) "snapshot" id " { segment1 { " \
	"type=\"snapshot\" origin=\"a\" " role "=\"" name "\" } }\n"
#define IN_SET(name) "\"mine\",\"cmirror_set_size=3\",\"cmirror_set=" name "\""

static const char text[] =
	"v {\n" TEXT_ID("V") "seqno=1 lock_type=\"dlm\" extent_size=8192\n"
	"physical_volumes {\n" TEXT_PV(0, "") "}\nlogical_volumes {\n"
	TEXT_SUB("a", "A", 0)
	SNAPSHOT("one", "B", IN_SET("v/day"), "cow_store")
	SNAPSHOT("two", "C", IN_SET("v/day"), "merging_store")
	TAGGED("split", "D", IN_SET("v/day"))
	SNAPSHOT("longer", "E", IN_SET("v/day2"), "cow_store")
	SNAPSHOT("unsized", "F", "\"cmirror_set=old/day\"", "cow_store")
	SNAPSHOT("single", "G", "\"mine\"", "cow_store") "} }\n";

static struct cm_errmsg err;

static void test_members(void)
{
	struct vg_model *model = vg_model_parse(text, "v", &err);
	struct snapshot_set set = { .size = 0 };

	CM_ASSERT(model);
	OK(snapshot_set_find(model, "one", &set), "a member");
	IS_STR(set.id, "v/day", "its set");
	IS_INT(set.size, 3, "the size at the creation");
	IS_INT(set.count, 2, "a merging snapshot counts, and an LV that was split off does not");
	OK(snapshot_set_holds(model, &set, "two") && !snapshot_set_holds(model, &set, "longer") &&
	   !snapshot_set_holds(model, &set, "unsized") && !snapshot_set_holds(model, &set, "typo"),
	   "only the same tag makes a member");
	OK(snapshot_set_find(model, "unsized", &set) && !set.size, "without a size");
	OK(!snapshot_set_find(model, "single", &set) && !snapshot_set_find(model, "split", &set) &&
	   !snapshot_set_find(model, "typo", &set), "LVs in no set");
	OK(snapshot_set_exists(model, "day") && !snapshot_set_exists(model, "da"), "taken names");
	vg_model_free(model);
}

static void test_request(void)
{
	struct lv_change changes[2] = {
		{ .vg = "v", .lv = "a", .set = "day", .action = "rollback x" },
		{ .vg = "v", .lv = "b", .set = "day", .action = "y", .config = "k=\"\\ \"" },
	}, got;
	char request[CTL_REQ_MAX], member[CTL_REQ_MAX] = "";
	struct ctl_req req;

	CM_ASSERT(!lv_change_encode_set(changes, 2, request));
	CM_ASSERT(!ctl_req_parse(request, &req, &err));
	(void)snprintf(member, sizeof(member), "%s", ctl_req_get(&req, "1") ?: "");
	CM_ASSERT(!ctl_req_parse(member, &req, &err) && !lv_change_decode(&req, &got, &err));
	IS_STR(got.lv, "b", "the second change");
	IS_STR(got.config, changes[1].config, "keeps its quotes");
	memset(member, 'x', CTL_REQ_MAX / 2);
	member[CTL_REQ_MAX / 2] = '\0';
	changes[0].make = changes[1].make = member;
	IS_INT(lv_change_encode_set(changes, 2, request), -ENOSPC, "too long only together");
}

int main(void)
{
	test_members();
	test_request();
	return tap_done();
}
