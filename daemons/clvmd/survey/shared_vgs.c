/* SPDX-License-Identifier: GPL-2.0-only */
/* shared_vgs.c - the shared VGs that LVM finds on this node, whether they are started or not. */
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/lvm/lvm_cmd.h"

#define LIST_PATH	INVENTORY_DIR "/shared"
#define LIST_AGE_MS	240000U
#define VGS_TIMEOUT_S	120

static int vgs_run(char **out, struct cm_errmsg *err)
{
	static const char config[] = LVM_READONLY_CONFIG("");
	static const char *const argv[] = {
		"lvm", "vgs", "--readonly", "--shared", "--noheadings", "--reportformat", "basic",
		"--separator", " ", "--config", config, "-o", "vg_uuid,vg_name",
		"--select", "vg_lock_type = dlm && vg_exported = 0", NULL,
	};

	return lvm_cmd_run((char *const *)argv, VGS_TIMEOUT_S, out, err);
}

static void vg_set(json_t *vg, const char *name, uint64_t now_ms)
{
	doc_set_text(vg, "name", name);
	doc_set_number(vg, "read_ms", now_ms);
}

/* A VG that has gone stays without a name, which overrides the older lists of other nodes. */
static void vgs_take(json_t *vgs, char *out, uint64_t now_ms)
{
	char uuid[MIR_UUID_BYTES], name[128];

	DOC_EACH_MEMBER(vg, vgs)
		if (doc_get(vg, "name"))
			vg_set(vg, NULL, now_ms);
	for (const char *line; (line = strsep(&out, "\n"));)
		if (sscanf(line, "%38s %127s", uuid, name) == 2 && strlen(uuid) == sizeof(uuid) - 1)
			vg_set(doc_child(vgs, uuid), name, now_ms);
}

int shared_vgs_update(const struct model *model, struct cm_errmsg *err)
{
	json_auto_t *list = json_load_file(LIST_PATH, 0, NULL) ?: json_object();
	uint64_t now_ms = cm_clock_ms(), lockspaces = 1;
	const struct model_vg *vg;
	char *out = NULL;
	int r;

	dm_list_iterate_items(vg, &model->vgs)
		lockspaces += vg->lockspace;
	if (doc_number(list, "lockspaces") == lockspaces &&
	    now_ms < doc_number(list, "read_ms") + LIST_AGE_MS)
		return 0;
	r = model->is_local_provider ? 0 : vgs_run(&out, err);
	if (!r) {
		vgs_take(doc_child(list, "vgs"), out, now_ms);
		doc_set_number(list, "lockspaces", lockspaces);
		doc_set_number(list, "read_ms", now_ms);
		cm_err_set(err, "cannot write %s", LIST_PATH);
		r = doc_save(list, LIST_PATH);
	}
	free(out);
	return r;
}

void survey_shared_vgs(json_t *doc)
{
	json_auto_t *list = json_load_file(LIST_PATH, 0, NULL);
	uint64_t now_ms = cm_clock_ms();

	if (!list)
		survey_finding(doc, "vg-unknown", SEVERITY_UNKNOWN,
			       "clvmd has not listed the shared VGs yet",
			       "if this lasts, check whether vgs hangs or fails there");
	DOC_EACH_MEMBER(from, doc_get(list, "vgs")) {
		json_t *vg = doc_child(doc_child(doc, "shared_vgs"), DOC_KEY(from));

		doc_copy(vg, from, "name", NULL);
		doc_set_number(vg, "age_ms", now_ms - doc_number(from, "read_ms"));
	}
}
