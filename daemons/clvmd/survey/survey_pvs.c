/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_pvs.c - reads the label of each PV that the monitor, seconds ago, has found working. */
#include <limits.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "daemons/clvmd/survey/survey.h"
#include "lib/device/pvdev.h"

static int label_check(const char *path, json_t *answer)
{
	char uuid[MIR_UUID_BYTES];

	doc_set_text(answer, "uuid", pvdev_uuid(path, uuid) ? NULL : uuid);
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
static const char *reach_of(struct checks *checks, const char *uuid)
{
	if (checks_result(checks, uuid))
		return "unknown";
	return doc_is(checks_answer(checks, uuid), "uuid", uuid) ? "ok" : "unreachable";
}

void survey_pvs(json_t *doc, struct checks *checks)
{
	DOC_EACH_MEMBER(vg, doc_get(doc, "vgs"))
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			if (doc_is(pv, "reach", "ok"))
				doc_set_text(pv, "reach", reach_of(checks, DOC_KEY(pv)));
}
