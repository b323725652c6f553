/* SPDX-License-Identifier: GPL-2.0-only */
/* shared_vgs_scan.c - which shared VGs LVM finds, and what has become of the others. */
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/survey/shared_vgs.h"
#include "lib/lvm/lvm_cmd.h"

#define PVS_TIMEOUT_S	120

enum { PV_UUID, PV_IN_USE, VG_UUID, VG_NAME, VG_LOCK_TYPE, VG_EXPORTED, PV_NAME, FIELD_COUNT };

static void line_take(json_t *scan, char *line)
{
	const char *field[FIELD_COUNT];
	json_t *vg;

	for (size_t i = 0; i < FIELD_COUNT; i++) {
		if (!line)
			return;
		line += strspn(line, " ");
		field[i] = strsep(&line, ":");
	}
	/* A PV without a metadata area is in use, but in no VG, while the others are missing. */
	if (*field[VG_UUID] || *field[PV_IN_USE] == '0')
		doc_set_add(doc_child(scan, "pvs"), field[PV_UUID]);
	doc_set_add(doc_child(scan, "vgs"), field[VG_UUID]);
	if (strcmp(field[VG_LOCK_TYPE], "dlm") != 0 || *field[VG_EXPORTED] == '1')
		return;
	vg = doc_child(doc_child(scan, "shared"), field[VG_UUID]);
	doc_set_text(vg, "name", field[VG_NAME]);
	doc_set_add(doc_child(vg, "pvs"), field[PV_UUID]);
	/* Not pv_missing, which a PV keeps after its return. */
	if (*field[PV_NAME] != '/')
		doc_set_add(doc_child(vg, "unseen"), field[PV_UUID]);
}

int shared_vgs_scan(json_t *scan, struct cm_errmsg *err)
{
	static const char config[] = LVM_READONLY_CONFIG("");
	static const char *const argv[] = {
		"lvm", "pvs", "--readonly", "--shared", "--foreign", "--noheadings", "--binary",
		"--reportformat", "basic", "--separator", ":", "--config", config,
		"-o", "pv_uuid,pv_in_use,vg_uuid,vg_name,vg_lock_type,vg_exported,pv_name", NULL,
	};
	char *out = NULL;
	int r = lvm_cmd_run((char *const *)argv, PVS_TIMEOUT_S, &out, err);

	for (char *rest = out; !r && rest;)
		line_take(scan, strsep(&rest, "\n"));
	free(out);
	return r;
}

bool shared_vg_has_ended(const json_t *scan, const char *uuid, const json_t *vg)
{
	if (doc_get(doc_get(scan, "vgs"), uuid))
		return true;
	/* The name is that of the lockspace, so a cluster has it only once. */
	DOC_EACH_MEMBER(other, doc_get(scan, "shared"))
		if (doc_is(other, "name", doc_text(vg, "name")))
			return true;
	return shared_vg_is_removed(scan, uuid, vg);
}

bool shared_vg_is_removed(const json_t *scan, const char *uuid, const json_t *vg)
{
	if (doc_get(doc_get(scan, "vgs"), uuid))
		return false;
	/* One PV proves nothing: it may have left the VG while this node was down. */
	DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
		if (!doc_get(doc_get(scan, "pvs"), DOC_KEY(pv)))
			return false;
	return true;
}
