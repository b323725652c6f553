/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_storage.c - the VGs, PVs and LVs, from the files of inventory.h. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/clock.h"
#include "base/file.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "daemons/clvmd/survey/vg_findings.h"
#include "lib/daemon/scrub_store.h"

static void device_set(json_t *pv, dev_t dev)
{
	char name[PATH_MAX] = "";

	report_sysfs_line(name, sizeof(name), "%s/dm/name", block_dir(dev).text);
	if (*name)
		doc_printf(pv, "device", "/dev/mapper/%s", name);
	else if (readlink(block_dir(dev).text, name, sizeof(name) - 1) > 0)
		doc_printf(pv, "device", "/dev/%s", basename(name));
}

static json_t *scrub_load(const char *dm_uuid)
{
	struct scrub_record record = scrub_store_read(dm_uuid);
	char text[SCRUB_TEXT_BYTES];

	return scrub_record_encode(&record, text) ? NULL : json_string(text);
}

static void scrub_add(json_t *doc, json_t *lv, const char *text, uint64_t now_s)
{
	struct scrub_summary summary;
	struct scrub_record record;
	json_t *scrub;

	if (!lv || scrub_record_decode(text, &record))
		return;
	scrub_summarize(&record, now_s, &summary);
	scrub_findings_add(doc, doc_text(lv, "name"), &summary, now_s);
	if (!*summary.text)
		return;
	scrub = doc_child(lv, "scrub");
	doc_set_text(scrub, "state", summary.state);
	doc_set(scrub, "percent", *summary.action ? json_integer(summary.percent) : NULL);
	doc_set_text(scrub, "result", summary.result);
	doc_set(scrub, "time",
		summary.finished_s ? json_integer((json_int_t)summary.finished_s) : NULL);
	doc_set_text(scrub, "text", summary.text);
}

static void scrubs_add(json_t *doc)
{
	json_auto_t *texts = dir_cache_load(SCRUB_RECORD_DIR, scrub_stamp(SCRUB_STAMP_RECORDS),
					    INVENTORY_DIR "/scrubs", scrub_load);
	uint64_t now_s = (uint64_t)time(NULL);

	DOC_EACH_MEMBER(text, texts)
		scrub_add(doc, doc_get(doc_get(doc, "mirrors"), DOC_KEY(text)), doc_string(text),
			  now_s);
}

/* As an age, which other nodes can compare with theirs. */
static void logs_add(const json_t *inventory)
{
	uint64_t now_ms = cm_clock_ms();

	DOC_EACH_MEMBER(from, doc_get(inventory, "logs")) {
		json_t *lv = doc_get(doc_get(inventory, "mirrors"), DOC_KEY(from));
		json_t *log = doc_child(lv, "log");

		doc_copy(log, from, "behind", "fault", NULL);
		if (doc_flag(from, "unwitnessed"))
			doc_copy(log, from, "unwitnessed", NULL);
		if (doc_flag(from, "unrecorded"))
			doc_copy(log, from, "unrecorded", NULL);
		doc_set_number(log, "age_ms", now_ms - doc_number(from, "read_ms"));
	}
}

static void vg_judge(json_t *doc, const json_t *inventory, const struct probed_vg *probed)
{
	json_t *pvs = doc_get(doc_get(inventory, "vg"), "pvs");
	struct short_pv *short_pv = calloc(json_object_size(pvs) + 1, sizeof(*short_pv));
	struct vg_state vg = {
		.name = probed->name, .is_read = probed->is_read, .is_stuck = probed->is_stuck,
		.has_unsynced_stop = probed->unsynced_stop > doc_number(inventory, "stops"),
		.lacks_metadata = probed->lacks_metadata, .short_pv = short_pv,
		.outgrown = doc_get(inventory, "outgrown"),
		.violations = doc_get(inventory, "violations"),
	};

	CM_ASSERT(short_pv);
	DOC_EACH_MEMBER(pv, pvs) {
		uint64_t needed_sect = doc_number(doc_get(inventory, "short"), DOC_KEY(pv));

		vg.has_working_pv |= doc_is(pv, "reach", "ok");
		vg.has_hung_pv |= doc_is(pv, "reach", "hung");
		if (needed_sect)
			short_pv[vg.short_pv_count++] = (struct short_pv){ doc_text(pv, "device"),
				doc_number(doc_get(inventory, "sizes"), DOC_KEY(pv)), needed_sect };
	}
	vg_findings_add(doc, &vg);
	free(short_pv);
}

/* clvmd has no record of the LVs that plain LVM runs. */
static void active_plain_add(json_t *vg)
{
	json_auto_t *links = json_object();

	if (!doc_get(vg, "plain"))
		return;
	DIR_EACH(name, "/dev/%s", doc_text(vg, "name"))
		doc_set_add(links, name);
	DOC_EACH(group, doc_get(vg, "plain"))
		DOC_EACH(name, doc_get(group, "names"))
			if (doc_get(links, doc_string(name)))
				doc_set_number(doc_child(vg, "active"), doc_string(name), 1);
}

/* Returns false unless the running monitor has read the VG. */
static bool vg_add(json_t *doc, struct probed_vg *probed, bool is_recent)
{
	json_auto_t *inventory = inventory_load(probed->name);
	json_t *vg = doc_get(inventory, "vg");

	if (!doc_number(vg, "seqno") || (*probed->uuid && !doc_is(vg, "uuid", probed->uuid))) {
		vg_findings_add(doc, &(struct vg_state){ .name = probed->name });
		return false;
	}
	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
		const struct probed_pv *probe = probed_pv(probed, DOC_KEY(pv));

		doc_set_text(pv, "reach", probe && is_recent ? reach_word(probe->reach) : NULL);
		device_set(pv, probe ? probe->dev : 0);
	}
	doc_set(doc_child(doc, "vgs"), doc_text(vg, "uuid"), json_incref(vg));
	(void)json_object_update(doc_child(doc, "mirrors"), doc_get(inventory, "mirrors"));
	(void)json_object_update(doc_child(doc, "snapshots"), doc_get(inventory, "snapshots"));
	probed->stamp = doc_number(inventory, "stamp");
	probed->metadata_percent = doc_number(inventory, "metadata_percent");
	logs_add(inventory);
	active_plain_add(vg);
	vg_judge(doc, inventory, probed);
	return probed->is_read;
}

void survey_storage(json_t *doc, struct probes *probes, bool is_recent)
{
	doc_set(doc, "lists_all_vgs", json_boolean(is_recent));
	if (!is_recent)
		survey_silence(doc, "clvmd's monitor");
	EACH_OF(probed, probes, vg) {
		/* It may have been removed since the monitor's last tick. */
		if (!probed->is_used && !vg_lockspace_instance(probed->name))
			continue;
		if (!vg_add(doc, probed, is_recent))
			doc_set(doc, "lists_all_vgs", json_false());
	}
	scrubs_add(doc);
}
