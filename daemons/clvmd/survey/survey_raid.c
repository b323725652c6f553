/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_raid.c - the state of each image of LVM's own RAID LVs, which only the kernel knows. */
#include <errno.h>
#include <libdevmapper.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/survey/survey.h"
#include "lib/device/dmdev.h"

struct lookup {
	struct dm_pool *mem;
	const char *dm_name, *health;
};

static void health_read(void *ctx, const char *dm_name, const char *dm_uuid)
{
	struct lookup *lookup = ctx;
	const char *layer = dm_name + strlen(lookup->dm_name);
	char line[DMDEV_PARAMS_BYTES];
	struct dm_status_raid *status;

	if ((!*layer || !strcmp(layer, "-real")) && dmdev_is_type(dm_uuid, "raid") &&
	    dmdev_status(dm_uuid, line) && dm_get_status_raid(lookup->mem, line, &status))
		lookup->health = status->dev_health;
}

/* @names is JSON: the LVs by VG. The answer has the same form. */
static int health_check(const char *names, json_t *answer)
{
	json_auto_t *vgs = json_loads(names, 0, NULL);
	struct dm_pool *mem = dm_pool_create("raid", 4096);
	struct cm_errmsg ignored;
	int r = 0;

	if (!mem)
		return -ENOMEM;
	dmdev_list_hold();
	DOC_EACH_MEMBER(vg, vgs) {
		DOC_EACH_MEMBER(lv, vg) {
			const char *dm_name = dm_build_dm_name(mem, DOC_KEY(vg), DOC_KEY(lv), NULL);
			struct lookup lookup = { mem, dm_name, NULL };

			if (!dm_name ||
			    dmdev_each_named(dm_name, "LVM-", health_read, &lookup, &ignored))
				r = -EIO;
			doc_set_text(doc_child(answer, DOC_KEY(vg)), DOC_KEY(lv), lookup.health);
		}
	}
	dmdev_list_release();
	dm_pool_destroy(mem);
	return r;
}

static void names_add(json_t *names, const json_t *vg)
{
	DOC_EACH(group, doc_get(vg, "plain"))
		DOC_EACH(set, doc_get(group, "sets"))
			if (doc_get(set, "raid"))
				doc_set_add(doc_child(names, doc_text(vg, "name")),
					    doc_text(set, "raid"));
}

/* In a child of its own, because libdevmapper is for one thread. */
void survey_raid(json_t *doc, const struct checks *first)
{
	struct checks checks = { first->lock_dir, .end_ms = first->end_ms };
	json_auto_t *names = json_object();
	char *text;

	DOC_EACH_MEMBER(vg, doc_get(doc, "vgs"))
		names_add(names, vg);
	if (!json_object_size(names))
		return;
	text = json_dumps(names, DOC_DUMP_FLAGS);
	checks_add(&checks, "raid", health_check, text);
	checks_start(&checks);
	free(text);
	if (checks_result(&checks, "raid"))
		survey_daemon_failed(doc, "dm-raid", NULL, -ETIMEDOUT);
	DOC_EACH_MEMBER(vg, doc_get(doc, "vgs"))
		doc_set(vg, "raid",
			json_incref(doc_get(checks_answer(&checks, "raid"), doc_text(vg, "name"))));
}
