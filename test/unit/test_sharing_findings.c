/* SPDX-License-Identifier: GPL-2.0-only */
/* Health names each origin whose snapshots keep it out of shared mode, unless that is accepted. */
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/survey/survey.h"
#include "lib/report/snapshots.h"
#include "test/lib/tap.h"

#define CANNOT "vg/data: it cannot be activated in shared mode: "

static struct report_snapshot snapshots[300];
static struct report report = { .snapshot = snapshots };
static json_t *doc;

static void begin(void)
{
	json_decref(doc);
	doc = json_pack("{s{s{ss}}}", "vgs", "uuid", "name", "vg");
	report.snapshot_count = 0;
}

static void listed_add(const char *origin, uint32_t count)
{
	json_t *listed = doc_child(doc, "snapshots");
	char key[32];

	while (count--) {
		(void)snprintf(key, sizeof(key), "%zu", json_object_size(listed));
		doc_set_text(doc_child(listed, key), "origin", origin);
	}
}

static void active_add(const char *origin, uint32_t count, bool is_local, uint64_t store_bytes)
{
	listed_add(origin, count);
	while (count--) {
		struct report_snapshot *snapshot = &snapshots[report.snapshot_count++];

		*snapshot = (struct report_snapshot){ .is_local = is_local, .chunk_bytes = 4096,
						      .store_bytes = store_bytes };
		(void)snprintf(snapshot->origin, sizeof(snapshot->origin), "%s", origin);
	}
}

static void others_add(uint32_t count)
{
	char origin[32];

	while (count--) {
		(void)snprintf(origin, sizeof(origin), "vg/other%u", count);
		active_add(origin, 1, false, 1 << 20);
	}
}

static const char *findings(void)
{
	struct dm_pool *mem = dm_pool_create("test", 4096);
	struct node_report listed = report_storage_decode(mem, doc);
	static char text[1024];

	(void)json_object_del(doc, "findings");
	survey_sharing(doc, &report, &listed);
	dm_pool_destroy(mem);
	*text = '\0';
	DOC_EACH(finding, doc_get(doc, "findings")) {
		IS_INT(finding_of(doc_text(finding, "kind")), FINDING_EXCLUSIVE_ONLY, "the kind");
		(void)snprintf(text + strlen(text), sizeof(text) - strlen(text), "%s: %s",
			       doc_text(finding, "lv"), doc_text(finding, "text"));
	}
	return text;
}

int main(void)
{
	begin();
	listed_add("vg/data", 16);
	IS_STR(findings(), "", "16 snapshots can be shared");
	listed_add("vg/data", 1);
	IS_STR(findings(), CANNOT "it has 17 snapshots, and the maximum is 16",
	       "17 cannot, also if the origin is inactive");
	doc_set(doc_get(doc_get(doc, "vgs"), "uuid"), "accepted",
		json_pack("{s{ss}}", "data", "exclusive-only", "exclusive-only"));
	IS_STR(findings(), "", "the tag accepts that");

	begin();
	active_add("vg/data", 2, true, 1 << 20);
	others_add(254);
	IS_STR(findings(), "", "the node has room for those of an exclusive origin");
	active_add("vg/last", 1, false, 1 << 20);
	IS_STR(findings(), CANNOT "its node would have more than 256 shared snapshots", "or not");

	begin();
	active_add("vg/data", 1, false, 1ULL << 56);
	IS_STR(findings(), "", "csnapd has the memory of a store that it runs");
	snapshots->is_local = true;
	IS_STR(findings(), CANNOT "its node lacks the memory for its snapshots", "but not of this");
	json_decref(doc);
	return tap_done();
}
