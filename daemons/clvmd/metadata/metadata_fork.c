/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/metadata_fork.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/file.h"
#include "base/hash.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/paths.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"

#define REMEDY "deactivate %s on all nodes, and choose a copy: cmirrorctl force-metadata %s PV"

/* A commit by plain LVM would overwrite one of the two. */
static void copy_save(const char *vg, const struct metadata_copy *copy)
{
	char path[PATH_MAX], *saved;

	(void)snprintf(path, sizeof(path), CM_STATE_DIR "/forked-%s-%s-%" PRIu64, vg, copy->uuid,
		       copy->seqno);
	saved = file_text(path);
	if ((!saved || strlen(saved) < strlen(copy->text)) &&
	    !file_printf(CM_STATE_DIR, basename(path), FILE_DURABLE, "%s", copy->text))
		work_say("log the metadata of %s has forked: the copy on %s is saved as %s", vg,
			 copy->path, path);
	free(saved);
}

static void alarms_raise(const char *vg_name, const struct metadata_copy *copy, const char *problem,
			 const char *remedy)
{
	CONFIG_AUTO *tree = metadata_parse(copy->text);
	const struct dm_config_node *vg = tree ? mir_src_vg(tree, vg_name) : NULL;
	const struct dm_config_node *lvs = vg ? mir_src_child(vg, "logical_volumes") : NULL;
	uint64_t seed = cm_hash64(0, vg_name, strlen(vg_name) + 1);
	char key[24];

	for (const struct dm_config_node *lv = lvs ? lvs->child : NULL; lv; lv = lv->sib) {
		/* By name, because the two copies can give one name to different LVs. */
		(void)snprintf(key, sizeof(key), "%" PRIx64,
			       cm_hash64(seed, lv->key, strlen(lv->key)));
		if (mir_src_has_word(lv, "status", "VISIBLE"))
			(void)alarm_raise(ALARM_METADATA_FORKED, key, vg_name, lv->key, problem,
					  remedy);
	}
	copy_save(vg_name, copy);
}

int metadata_fork_check(const struct metadata_view *view, struct cm_errmsg *err)
{
	struct alarm alarm;

	if (view->fork) {
		(void)snprintf(alarm.text, sizeof(alarm.text),
			       "the metadata of %s has forked between %s and %s", view->vg,
			       view->newest->path, view->fork->path);
		(void)snprintf(alarm.remedy, sizeof(alarm.remedy), REMEDY, view->vg, view->vg);
		alarms_raise(view->vg, view->newest, alarm.text, alarm.remedy);
		alarms_raise(view->vg, view->fork, alarm.text, alarm.remedy);
	} else if (!alarm_find_in_vg(ALARM_METADATA_FORKED, view->vg, &alarm)) {
		return 0;
	}
	cm_err_set(err, "%s: %s", alarm.text, alarm.remedy);
	return -EUCLEAN;
}

static void clear_in_vg(void *vg, const struct alarm *alarm)
{
	if (alarm_is_in_vg(alarm, vg))
		(void)alarm_clear(alarm->kind, alarm->dm_uuid);
}

void metadata_fork_clear(const char *vg)
{
	alarm_each(ALARM_METADATA_FORKED, clear_in_vg, (void *)vg);
}
