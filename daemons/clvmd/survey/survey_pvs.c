/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_pvs.c - reads the label of each PV that the monitor, seconds ago, has found working. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/device/pvdev.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/vgtext.h"

static int label_check(const char *path, json_t *answer)
{
	char uuid[MIR_UUID_BYTES];
	uint64_t stamp;

	if (pvdev_uuid(path, uuid))
		return 0;
	doc_set_text(answer, "uuid", uuid);
	if (!vgtext_stamp(&(struct vgtext_pv){ .uuid = uuid, .path = path }, &stamp))
		doc_set_number(answer, "stamp", stamp);
	return 0;
}

struct label {
	enum reach reach;
	uint64_t stamp;	/* of its metadata, or 0 */
};

static const struct storage_facts *surveyed;	/* for the check, which runs in a child */

void survey_pvs_ask(struct checks *checks, const struct storage_facts *storage)
{
	EACH_OF(vg, &storage->probes, vg) {
		EACH_OF(pv, vg, pv) {
			char *path;

			if (pv->reach != REACH_OK)
				continue;
			POOL_ARRAY(storage->mem, path, BLOCK_PATH_BYTES);
			pv->path = block_path(pv->dev, path);
			checks_add(checks, pv->uuid, label_check, pv->path);
		}
	}
}

/* A PV that is merely slow must not be critical, so only the monitor calls one hung. */
static struct label label_await(struct checks *checks, const struct probed_pv *pv)
{
	const json_t *answer;

	if (checks_disk_result(checks, pv->uuid, pv->dev))
		return (struct label){ .reach = REACH_UNKNOWN };
	answer = checks_answer(checks, pv->uuid);
	if (!doc_is(answer, "uuid", pv->uuid))
		return (struct label){ .reach = REACH_UNREACHABLE };
	return (struct label){ REACH_OK, doc_number(answer, "stamp") };
}

static const struct probed_vg *probed_vg(const struct reported_vg *vg)
{
	static const struct probed_vg none;

	EACH_OF(probed, &surveyed->probes, vg)
		if (!strcmp(probed->name, vg->name))
			return probed;
	return &none;
}

static void reach_set(json_t *doc, const struct reported_vg *vg, struct reported_pv *pv,
		      enum reach reach)
{
	pv->reach = reach;
	doc_set_text(doc_get(doc_get(survey_vg(doc, vg), "pvs"), pv->uuid), "reach",
		     reach_word(reach));
}

/* The metadata of @vg if a working PV has newer than the inventory, or NULL. free() it. */
static char *newer_text(const struct reported_vg *vg)
{
	const struct probed_vg *probed = probed_vg(vg);

	EACH_OF(from, probed, pv) {
		const struct reported_pv *listed = vg_pv(vg, from->uuid);
		struct vgtext_pv pv = { .uuid = from->uuid, .path = from->path };
		struct cm_errmsg ignored;
		uint64_t stamp, seqno;
		char *text;

		if (!listed || listed->reach != REACH_OK ||
		    vgtext_stamp(&pv, &stamp) || stamp == probed->stamp ||
		    vgtext_read(&(struct vgtext_pvs){ .count = 1, .pv = &pv }, vg->name, vg->uuid,
				&text, &seqno, &ignored))
			continue;
		if (seqno > vg->seqno)
			return text;
		free(text);
	}
	return NULL;
}

/* Answers the PVs that have left the VG. */
static int removal_check(const char *vg_uuid, json_t *answer)
{
	const struct reported_vg *vg = report_vg(&surveyed->listed, vg_uuid);
	char *text = newer_text(vg);

	EACH_OF(pv, vg, pv)
		if (text && !metadata_has_id(text, pv->uuid))
			doc_set_add(answer, pv->uuid);
	free(text);
	return 0;
}

static bool has_unreachable_pv(const struct reported_vg *vg)
{
	EACH_OF(pv, vg, pv)
		if (pv->reach == REACH_UNREACHABLE)
			return true;
	return false;
}

/* After vgreduce, a PV may be wiped or unmapped before the monitor has read the new metadata. */
static void removed_excuse(json_t *doc, const struct checks *first)
{
	struct checks checks = { first->lock_dir, .limit.end_ms = first->limit.end_ms,
				 .limit.waited_ms = first->limit.waited_ms };

	EACH_OF(vg, &surveyed->listed, vg)
		if (has_unreachable_pv(vg))
			checks_add(&checks, vg->uuid, removal_check, vg->uuid);
	if (!checks.first)
		return;
	checks_start(&checks);
	EACH_OF(vg, &surveyed->listed, vg)
		if (has_unreachable_pv(vg) && !checks_result(&checks, vg->uuid))
			EACH_OF(pv, vg, pv)
				if (set_has(checks_answer(&checks, vg->uuid), pv->uuid))
					reach_set(doc, vg, pv, REACH_UNUSED);
}

/* A VG is outdated if its working PVs have metadata, but none has that of the inventory. */
static void labels_judge(json_t *doc, struct checks *checks, const struct reported_vg *vg)
{
	const struct probed_vg *probed = probed_vg(vg);
	bool has_same = false, has_other = false;

	EACH_OF(pv, vg, pv) {
		const struct probed_pv *probe = probed_pv(probed, pv->uuid);
		struct label label;

		if (!probe || pv->reach != REACH_OK)
			continue;
		label = label_await(checks, probe);
		reach_set(doc, vg, pv, label.reach);
		has_same |= label.stamp && label.stamp == probed->stamp;
		has_other |= label.stamp && label.stamp != probed->stamp;
	}
	if (has_other && !has_same) {
		doc_set(survey_vg(doc, vg), "is_outdated", json_true());
		probes_request();
	}
}

void survey_pvs(json_t *doc, struct checks *checks, const struct storage_facts *storage)
{
	surveyed = storage;
	EACH_OF(vg, &storage->listed, vg)
		labels_judge(doc, checks, vg);
	removed_excuse(doc, checks);
}
