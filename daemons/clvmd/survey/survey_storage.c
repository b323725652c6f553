/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_storage.c - the VGs, PVs and LVs, from the files of inventory.h. */
#include <inttypes.h>
#include <limits.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/file.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/daemon/scrub_store.h"
#include "lib/daemon/scrub_summary.h"

#define SCRUB_OVERDUE_S		(30 * 86400ULL)

static void device_set(json_t *pv, dev_t dev)
{
	char dir[64], name[PATH_MAX] = "";

	(void)snprintf(dir, sizeof(dir), "/sys/dev/block/%u:%u", major(dev), minor(dev));
	report_sysfs_line(name, sizeof(name), "%s/dm/name", dir);
	if (*name)
		doc_printf(pv, "device", "/dev/mapper/%s", name);
	else if (readlink(dir, name, sizeof(name) - 1) > 0)
		doc_printf(pv, "device", "/dev/%s", basename(name));
}

static json_t *scrub_load(const char *dm_uuid)
{
	struct scrub_record record = scrub_store_read(dm_uuid);
	char text[SCRUB_TEXT_BYTES];

	return scrub_record_encode(&record, text) ? NULL : json_string(text);
}

/* A bad result also raises an alarm, which becomes the finding. */
static void scrub_add(json_t *doc, json_t *lv, const char *text, uint64_t now_s)
{
	struct scrub_summary summary;
	struct scrub_record record;
	json_t *scrub;

	if (!lv || scrub_record_decode(text, &record))
		return;
	scrub_summarize(&record, now_s, &summary);
	if (summary.requested_s && summary.requested_s + SCRUB_OVERDUE_S < now_s)
		doc_set_text(survey_finding(doc, FINDING_SCRUB_OVERDUE, NULL,
					    "its scrub has not ended within 30 days"),
			     "lv", doc_text(lv, "name"));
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

static void violation_add(json_t *doc, const char *vg, const char *lv)
{
	json_t *finding = survey_finding(doc, FINDING_POLICY,
					 finding_advice(FINDING_POLICY, vg, NULL).text,
					 "not mirrored as the VG's policy requires");

	doc_printf(finding, "lv", "%s/%s", vg, lv);
}

static bool has_pv(const json_t *vg, const char *reach)
{
	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
		if (doc_is(pv, "reach", reach))
			return true;
	return false;
}

static void unread_add(json_t *doc, const char *vg, const char *when)
{
	survey_finding(doc, FINDING_VG_UNKNOWN, NULL, "clvmd has not read VG %s %s", vg, when);
}

static void outdated_add(json_t *doc, const json_t *inventory, const json_t *probed)
{
	const json_t *vg = doc_get(inventory, "vg");

	if (has_pv(vg, "hung"))	/* its array is the problem */
		return;
	if (doc_flag(probed, "is_stuck"))
		unread_add(doc, doc_text(vg, "name"), "recently");
	else if (doc_number(probed, "unsynced_stop") > doc_number(inventory, "stops"))
		unread_add(doc, doc_text(vg, "name"),
			   "since it deactivated a mirror that may not be in sync");
}

/* If no PV works, the arrays are the problem. */
static void metadata_loss_add(json_t *doc, const json_t *vg)
{
	if (has_pv(vg, "ok"))
		survey_finding(doc, FINDING_METADATA_UNREADABLE, NULL,
			       "no PV has readable metadata of VG %s", doc_text(vg, "name"));
}

static void short_pvs_add(json_t *doc, const json_t *inventory)
{
	const json_t *vg = doc_get(inventory, "vg");

	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
		uint64_t needed_sect = doc_number(doc_get(inventory, "short"), DOC_KEY(pv));

		if (needed_sect)
			survey_finding(doc, FINDING_PV_SHORT, NULL,
				       "%s is too short for a mirror of %s: it has %" PRIu64
				       " of %" PRIu64 " sectors", doc_text(pv, "device"),
				       doc_text(vg, "name"),
				       doc_number(doc_get(inventory, "sizes"), DOC_KEY(pv)),
				       needed_sect);
	}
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
static bool vg_add(json_t *doc, const char *name, json_t *probed, bool is_recent)
{
	json_auto_t *inventory = inventory_load(name);
	json_t *vg = doc_get(inventory, "vg");

	if (!doc_number(vg, "seqno") ||
	    (*doc_text(probed, "uuid") && !doc_is(vg, "uuid", doc_text(probed, "uuid"))))
		return false;
	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
		const json_t *probe = doc_get(doc_get(probed, "pvs"), DOC_KEY(pv));

		doc_copy(pv, is_recent ? probe : NULL, "reach", NULL);
		device_set(pv, doc_number(probe, "dev"));
	}
	doc_set(doc_child(doc, "vgs"), doc_text(vg, "uuid"), json_incref(vg));
	(void)json_object_update(doc_child(doc, "mirrors"), doc_get(inventory, "mirrors"));
	(void)json_object_update(doc_child(doc, "snapshots"), doc_get(inventory, "snapshots"));
	doc_copy(probed, inventory, "stamp", NULL);	/* for survey_pvs() */
	doc_copy(probed, inventory, "metadata_percent", NULL);	/* for survey_capacity() */
	logs_add(inventory);
	active_plain_add(vg);
	short_pvs_add(doc, inventory);
	DOC_EACH_MEMBER(store, doc_get(inventory, "outgrown"))
		survey_finding(doc, FINDING_WARNING, "remove that snapshot", "plain LVM has "
			       "extended the mirrored snapshot %s/%s, so its origin cannot start",
			       name, DOC_KEY(store));
	if (doc_flag(probed, "lacks_metadata"))
		metadata_loss_add(doc, vg);
	else if (doc_flag(probed, "is_read"))
		outdated_add(doc, inventory, probed);
	DOC_EACH_MEMBER(lv, doc_get(inventory, "violations"))
		violation_add(doc, name, doc_string(lv));
	return doc_flag(probed, "is_read");
}

void survey_storage(json_t *doc, const json_t *probes)
{
	bool is_recent = probes_are_recent(probes);

	doc_set(doc, "lists_all_vgs", json_boolean(is_recent));
	if (!is_recent)
		survey_silence(doc, "clvmd's monitor");
	DOC_EACH_MEMBER(probed, doc_get(probes, "vgs")) {
		/* It may have been removed since the monitor's last tick. */
		if (!doc_flag(probed, "is_used") && !vg_lockspace_instance(DOC_KEY(probed)))
			continue;
		if (vg_add(doc, DOC_KEY(probed), probed, is_recent))
			continue;
		doc_set(doc, "lists_all_vgs", json_false());
		unread_add(doc, DOC_KEY(probed), "yet");
	}
	scrubs_add(doc);
}
