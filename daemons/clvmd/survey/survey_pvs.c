/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_pvs.c - reads the label of each PV that the monitor, seconds ago, has found working. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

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

static const char *path_add(json_t *pv)
{
	dev_t dev = doc_number(pv, "dev");
	char link[64], target[PATH_MAX] = "", *name;

	(void)snprintf(link, sizeof(link), "/sys/dev/block/%u:%u", major(dev), minor(dev));
	(void)!readlink(link, target, sizeof(target) - 1);
	name = basename(target);
	while (strchr(name, '!'))	/* sysfs has cciss!c0d0 for cciss/c0d0 */
		*strchr(name, '!') = '/';
	doc_printf(pv, "path", "/dev/%s", name);
	return doc_text(pv, "path");
}

void survey_pvs_ask(struct checks *checks, const json_t *probes)
{
	DOC_EACH_MEMBER(vg, doc_get(probes, "vgs"))
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			if (doc_is(pv, "reach", "ok"))
				checks_add(checks, DOC_KEY(pv), label_check, path_add(pv));
}

/* A PV that is merely slow must not be critical, so only the monitor calls one hung. */
static const char *reach_of(struct checks *checks, const char *uuid, const json_t *probed)
{
	if (checks_disk_result(checks, uuid,
			       doc_number(doc_get(doc_get(probed, "pvs"), uuid), "dev")))
		return "unknown";
	return doc_is(checks_answer(checks, uuid), "uuid", uuid) ? "ok" : "unreachable";
}

/* The metadata of @vg if a working PV has newer than the inventory, or NULL. free() it. */
static char *newer_text(const json_t *vg, const json_t *probed)
{
	DOC_EACH_MEMBER(from, doc_get(probed, "pvs")) {
		struct vgtext_pv pv = { .uuid = DOC_KEY(from), .path = doc_text(from, "path") };
		struct cm_errmsg ignored;
		uint64_t stamp, seqno;
		char *text;

		if (!doc_is(doc_get(doc_get(vg, "pvs"), pv.uuid), "reach", "ok") ||
		    vgtext_stamp(&pv, &stamp) || stamp == doc_number(probed, "stamp") ||
		    vgtext_read(&(struct vgtext_pvs){ .count = 1, .pv = &pv }, doc_text(vg, "name"),
				doc_text(vg, "uuid"), &text, &seqno, &ignored))
			continue;
		if (seqno > doc_number(vg, "seqno"))
			return text;
		free(text);
	}
	return NULL;
}

/* @both is the JSON of a VG in the report and in the probes. Answers the PVs that have left it. */
static int removal_check(const char *both, json_t *answer)
{
	json_auto_t *pair = json_loads(both, 0, NULL);
	const json_t *vg = json_array_get(pair, 0);
	char *text = newer_text(vg, json_array_get(pair, 1));

	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
		if (text && !metadata_has_id(text, DOC_KEY(pv)))
			doc_set_add(answer, DOC_KEY(pv));
	free(text);
	return 0;
}

/* After vgreduce, a PV may be wiped or unmapped before the monitor has read the new metadata. */
static void removed_excuse(json_t *failing, const json_t *probes, const struct checks *first)
{
	struct checks checks = { first->lock_dir, .limit.end_ms = first->limit.end_ms,
				 .limit.waited_ms = first->limit.waited_ms };
	json_auto_t *arguments = json_array();

	DOC_EACH_MEMBER(vg, failing) {
		json_t *probed = doc_get(doc_get(probes, "vgs"), doc_text(vg, "name"));
		json_auto_t *pair = json_pack("[OO]", vg, probed);
		char *both = json_dumps(pair, DOC_DUMP_FLAGS);

		checks_add(&checks, DOC_KEY(vg), removal_check,
			   doc_string(doc_append(arguments, json_string(both))));
		free(both);
	}
	checks_start(&checks);
	DOC_EACH_MEMBER(vg, failing)
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			if (!checks_result(&checks, DOC_KEY(vg)) &&
			    doc_get(checks_answer(&checks, DOC_KEY(vg)), DOC_KEY(pv)))
				doc_set_text(pv, "reach", "unused");
}

/* Whether the working PVs have metadata, but none has that of the inventory. */
static bool is_outdated(const json_t *vg, const struct checks *checks, const json_t *probed)
{
	bool has_other = false;

	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
		uint64_t stamp = doc_number(checks_answer(checks, DOC_KEY(pv)), "stamp");

		if (!stamp || !doc_is(pv, "reach", "ok"))
			continue;
		if (stamp == doc_number(probed, "stamp"))
			return false;
		has_other = true;
	}
	return has_other;
}

void survey_pvs(json_t *doc, struct checks *checks, const json_t *probes)
{
	json_auto_t *failing = json_object();

	DOC_EACH_MEMBER(vg, doc_get(doc, "vgs")) {
		const json_t *probed = doc_get(doc_get(probes, "vgs"), doc_text(vg, "name"));

		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs")) {
			if (doc_is(pv, "reach", "ok"))
				doc_set_text(pv, "reach", reach_of(checks, DOC_KEY(pv), probed));
			if (doc_is(pv, "reach", "unreachable"))
				doc_set(failing, DOC_KEY(vg), json_incref(vg));
		}
		if (is_outdated(vg, checks, probed)) {
			doc_set(vg, "is_outdated", json_true());
			probes_request();
		}
	}
	if (json_object_size(failing))
		removed_excuse(failing, probes, checks);
}
