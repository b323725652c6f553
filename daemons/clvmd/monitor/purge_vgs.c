/* SPDX-License-Identifier: GPL-2.0-only */
/* purge_vgs.c - which VGs, PVs and LVs exist, or may return. See purge.h. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "base/file.h"
#include "daemons/clvmd/monitor/purge.h"
#include "daemons/clvmd/survey/shared_vgs.h"
#include "lib/device/pv_binding.h"
#include "lib/format/pv_number.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/metadata_copies.h"
#include "lib/metadata/vg_model.h"

#define HASH_SLOTS	4096U
#define DM_PREFIX	"LVM-"

struct vg_id {
	char text[PURGE_VG_ID_CHARS + 1];
};

static struct vg_id vg_id_of(const char *uuid)
{
	struct vg_id id = { "" };

	for (size_t len = 0; *uuid && len < PURGE_VG_ID_CHARS; uuid++)
		if (*uuid != '-')
			id.text[len++] = *uuid;
	return id;
}

enum vg_standing purge_vg_standing(const struct purge *purge, const char *vg_uuid)
{
	return (enum vg_standing)doc_number(purge->vgs, vg_id_of(vg_uuid).text);
}

static void standing_set(struct purge *purge, const char *vg_uuid, enum vg_standing standing)
{
	doc_set_number(purge->vgs, vg_id_of(vg_uuid).text, standing);
}

struct retention_evidence purge_lv_evidence(const struct purge *purge, uint64_t hash,
					    const char *dm_uuid)
{
	return (struct retention_evidence){
		.is_named = dm_hash_lookup_binary(purge->lvs, &hash, sizeof(hash)),
		.names_vg = *dm_uuid,
		.vg = cvw_dm_uuid_is_valid(dm_uuid) ?
			purge_vg_standing(purge, dm_uuid + strlen(DM_PREFIX)) : VG_UNKNOWN,
		.are_vgs_complete = purge->knows_all_vgs && purge->are_vgs_complete,
	};
}

static void pv_add(struct purge *purge, const char *uuid)
{
	char key[24];

	doc_set_add(purge->pvs, uuid);
	(void)snprintf(key, sizeof(key), "%016" PRIx64, pv_key(uuid));
	doc_set_add(purge->pvs, key);
	(void)snprintf(key, sizeof(key), "%08x", pv_number(uuid));
	doc_set_add(purge->pvs, key);
}

/* ---- the started VGs ---- */

/* Hidden LVs too, because a log is one. Returns whether that was all. */
static bool lvs_add(struct purge *purge, const char *vg_name, const struct vg_model *text)
{
	struct cm_errmsg ignored;
	struct mir_src src = text->src;
	const char *dm_name, *dm_uuid;
	char uuid[MIR_UUID_BYTES];
	uint64_t hash;

	src.err = &ignored;
	if (src.lvs && mir_src_open(&src, text->tree))
		return false;
	for_each_lv(lv, text->graph) {
		if (mir_src_uuid(&src, lv->section, uuid) ||
		    mir_src_dm_names(&src, lv->name, uuid, &dm_name, &dm_uuid))
			return false;
		doc_set_add(purge->lv_uuids, uuid);
		if (mir_src_list(lv->section, "lock_args"))
			lvmlockd_lv_note(vg_name, uuid);
		hash = disk_uuid_hash(dm_uuid);
		if (!dm_hash_insert_binary(purge->lvs, &hash, sizeof(hash), purge))
			return false;
	}
	return true;
}

static bool text_add(struct purge *purge, const struct metadata_copies *copies)
{
	const struct metadata_copy *newest = metadata_copies_newest(copies);
	struct cm_errmsg ignored;
	struct vg_model *text = newest ? vg_model_parse(newest->text, copies->vg_name, &ignored) :
					 NULL;
	bool is_complete;

	if (!text)
		return false;
	is_complete = lvs_add(purge, copies->vg_name, text);
	for_each_pv(pv, text) {
		const struct metadata_copy *copy = metadata_copies_find(copies, pv->uuid);

		pv_add(purge, pv->uuid);
		is_complete &= copy && !copy->is_missing &&
			       (!copy->text || copy->stamp == newest->stamp);
	}
	vg_model_free(text);
	return is_complete;
}

static int vg_read(struct purge *purge, const struct model_vg *vg)
{
	struct metadata_copies copies = { .vg_name = vg->name, .vg_uuid = vg->uuid };
	const struct model_pv *pv;
	bool is_complete;
	int r = copies_add_all(&copies, vg);

	dm_list_iterate_items(pv, &vg->pvs)
		pv_add(purge, pv->uuid);
	(void)metadata_copies_read(&copies);
	is_complete = text_add(purge, &copies) && !vg->is_in_doubt;
	standing_set(purge, vg->uuid, is_complete ? VG_COMPLETE : VG_INCOMPLETE);
	purge->are_vgs_complete &= is_complete;
	metadata_copies_free(&copies);
	return r;
}

/* ---- the others ---- */

/* A VG without a name is no longer shared here. It was whole then, but may return. */
static void listed_vgs_add(struct purge *purge, json_t *vgs)
{
	DOC_EACH_MEMBER(vg, vgs) {
		DOC_EACH_MEMBER(pv, doc_get(vg, "pvs"))
			pv_add(purge, DOC_KEY(pv));
		doc_set_add(purge->vg_names, doc_text(vg, "name"));
		if (doc_get(vg, "name") && !purge_vg_standing(purge, DOC_KEY(vg))) {
			standing_set(purge, DOC_KEY(vg), VG_INCOMPLETE);
			purge->are_vgs_complete = false;
		}
	}
}

static void removed_vgs_add(struct purge *purge)
{
	PATH_EACH(path, REMOVED_FILE_PREFIX "*") {
		const char *vg_uuid = path + strlen(REMOVED_FILE_PREFIX);

		if (!purge_vg_standing(purge, vg_uuid))
			standing_set(purge, vg_uuid, VG_REMOVED);
	}
}

int purge_vgs_read(struct purge *purge)
{
	json_auto_t *listed = shared_vgs_listed();
	const struct model_vg *vg;
	int r = 0;

	purge->vgs = json_object();
	purge->vg_names = json_object();
	purge->pvs = json_object();
	purge->lv_uuids = json_object();
	purge->lvs = dm_hash_create(HASH_SLOTS);
	if (!purge->lvs)
		return -ENOMEM;
	purge->knows_all_vgs = listed;
	purge->are_vgs_complete = true;
	dm_list_iterate_items(vg, &purge->model->vgs) {
		doc_set_add(purge->vg_names, vg->name);
		purge->knows_all_vgs &= *vg->uuid != '\0';
		if (!r && *vg->uuid)
			r = vg_read(purge, vg);
	}
	listed_vgs_add(purge, listed);
	removed_vgs_add(purge);
	return r;
}
