/* SPDX-License-Identifier: GPL-2.0-only */
/* survey_raid.c - the state of each image of LVM's own RAID LVs, which only the kernel knows. */
#include <errno.h>
#include <libdevmapper.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/survey/survey.h"
#include "lib/device/dmdev.h"

#define IMAGE_INFIX "_rimage_"

struct walk {
	struct dm_pool *mem;
	json_t *vgs;
	bool has_unknown;
};

static bool may_be_raid(const char *dm_uuid)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct cm_errmsg ignored;
	uint64_t len_sect;
	int r = dmdev_table(dm_uuid, type, params, &len_sect, &ignored);

	return r ? r != -ENOENT : !strcmp(type, "raid");
}

static void health_read(void *ctx, const char *dm_name, const char *dm_uuid)
{
	char line[DMDEV_PARAMS_BYTES], *vg, *lv, *layer;
	struct dm_status_raid *status;
	struct walk *walk = ctx;

	if (!may_be_raid(dm_uuid))
		return;
	if (dmdev_status(dm_uuid, line) && dm_get_status_raid(walk->mem, line, &status) &&
	    dm_split_lvm_name(walk->mem, dm_name, &vg, &lv, &layer))
		doc_set_text(doc_child(walk->vgs, vg), lv, status->dev_health);
	else if (may_be_raid(dm_uuid))	/* it may just have been deactivated */
		walk->has_unknown = true;
}

static void parent_add(void *parents, const char *dm_name, const char *dm_uuid)
{
	const char *infix = strstr(dm_name, IMAGE_INFIX);

	(void)dm_uuid;
	doc_set_add(parents, strndupa(dm_name, (size_t)(infix - dm_name)));
}

/* Not from the inventory, which may lack an LV that another node already lists. */
static int health_check(const char *unused, json_t *answer)
{
	struct walk walk = { dm_pool_create("raid", 4096), doc_child(answer, "vgs"), false };
	json_auto_t *parents = json_object();
	struct cm_errmsg ignored;
	int r;

	(void)unused;
	if (!walk.mem)
		return -ENOMEM;
	dmdev_list_hold();
	r = dmdev_each_containing(IMAGE_INFIX, "LVM-", parent_add, parents, &ignored);
	DOC_EACH_MEMBER(parent, parents)
		r = r ?: dmdev_each_named(DOC_KEY(parent), "LVM-", health_read, &walk, &ignored);
	dmdev_list_release();
	dm_pool_destroy(walk.mem);
	return walk.has_unknown ? -EIO : r;
}

void survey_raid_start(struct checks *own)
{
	if (access("/sys/module/dm_raid", F_OK))
		return;
	checks_add(own, "raid", health_check, NULL);
	checks_start(own);
}

void survey_raid(json_t *doc, struct checks *own)
{
	const json_t *states;

	if (!own->first)
		return;
	if (checks_result(own, "raid"))
		survey_silence(doc, "dm-raid");
	states = doc_get(checks_answer(own, "raid"), "vgs");
	DOC_EACH_MEMBER(vg, doc_get(doc, "vgs"))
		doc_set(vg, "raid", json_incref(doc_get(states, doc_text(vg, "name"))));
}
