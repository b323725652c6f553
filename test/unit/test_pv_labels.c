/* SPDX-License-Identifier: GPL-2.0-only */
/* A report checks the monitor's probes against the labels and metadata that the PVs have now. */
#include <errno.h>
#include <string.h>

#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/metadata/vgtext.h"
#include "test/lib/tap.h"

#define SEQNO	7
#define STAMP	5	/* of the metadata in the inventory */
#define LABEL(uuid, stamp) json_pack("{ss si}", "uuid", uuid, "stamp", stamp)

static json_t *answers;		/* by check; one that is absent is late */
static uint64_t disk_seqno;	/* of metadata on the disks that has only PV A */
static bool has_asked_again;

/* The labels are recorded, so only the check for removed PVs runs. */
void checks_add(struct checks *checks, const char *name, check_fn *fn, const char *argument)
{
	checks->first = (struct check *)checks;
	CM_ASSERT(!fn(argument, doc_child(answers, name)));
}

void checks_start(struct checks *)
{
}

json_t *checks_answer(const struct checks *, const char *name)
{
	return doc_get(answers, name);
}

int checks_result(struct checks *checks, const char *name)
{
	return checks_answer(checks, name) ? 0 : -ETIMEDOUT;
}

int checks_disk_result(struct checks *checks, const char *name, dev_t)
{
	return checks_result(checks, name);
}

int vgtext_stamp(const struct vgtext_pv *, uint64_t *stamp)
{
	*stamp = STAMP + 1;
	return 0;
}

int vgtext_read(const struct vgtext_pvs *, const char *, const char *, char **text, uint64_t *seqno,
		struct cm_errmsg *)
{
	*text = strdup("pv0 {\nid = \"A\"\n}\n");
	*seqno = disk_seqno;
	return 0;
}

void probes_request(void)
{
	has_asked_again = true;
}

json_t *survey_vg(json_t *doc, const struct reported_vg *vg)
{
	return doc_get(doc_get(doc, "vgs"), vg->uuid);
}

/* The monitor has found A working and B as @reach says. Their labels are @a and @b, or late. */
static void finds(const char *reach, json_t *a, json_t *b, const char *want, const char *name)
{
	json_t *pvs = json_pack("{s{ss} s{ss}}", "A", "reach", "ok", "B", "reach", reach);
	json_t *vg = json_pack("{ss si so}", "name", "vg", "seqno", SEQNO, "pvs", pvs);
	json_auto_t *doc = json_pack("{s{so}}", "vgs", "V", vg);
	json_auto_t *probes = json_pack("{s{so}}", "vgs", "vg", json_deep_copy(vg));
	struct storage_facts storage = { .mem = dm_pool_create("test", 4096) };
	char got[64];

	storage.probes = probes_decode(storage.mem, probes);
	storage.probes.vg->stamp = STAMP;
	storage.listed = report_storage_decode(storage.mem, doc);
	answers = json_pack("{so* so*}", "A", a, "B", b);
	has_asked_again = false;
	survey_pvs(doc, &(struct checks){}, &storage);
	(void)snprintf(got, sizeof(got), "%s %s%s%s", doc_text(doc_get(pvs, "A"), "reach"),
		       doc_text(doc_get(pvs, "B"), "reach"),
		       doc_flag(vg, "is_outdated") ? " outdated" : "",
		       has_asked_again ? " again" : "");
	IS_STR(got, want, "%s", name);
	json_decref(answers);
	dm_pool_destroy(storage.mem);
}

int main(void)
{
	disk_seqno = SEQNO;
	finds("ok", LABEL("A", STAMP), LABEL("B", STAMP), "ok ok", "all is as probed");
	finds("ok", LABEL("A", STAMP), NULL, "ok unknown", "a slow PV is not called hung");
	finds("hung", LABEL("A", STAMP), NULL, "ok hung", "unless the monitor does so");
	finds("ok", LABEL("A", STAMP), json_object(), "ok unreachable", "a PV without a label");
	finds("ok", LABEL("A", STAMP), LABEL("C", STAMP), "ok unreachable", "or with another");
	finds("ok", LABEL("A", 0), LABEL("B", 0), "ok ok", "PVs without metadata");
	finds("ok", LABEL("A", 6), LABEL("B", STAMP), "ok ok", "one PV has other metadata");
	finds("ok", LABEL("A", 6), LABEL("B", 0), "ok ok outdated again", "none has the known");
	disk_seqno++;
	finds("ok", LABEL("A", 6), json_object(), "ok unused outdated again",
	      "a PV that newer metadata lacks was removed");
	finds("unreachable", LABEL("A", 6), NULL, "ok unused outdated again", "or unmapped");
	finds("unreachable", NULL, NULL, "unknown unreachable", "only a working PV can tell that");
	return tap_done();
}
