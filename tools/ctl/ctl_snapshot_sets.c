/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_snapshot_sets.c - snapshot-sets: lists the snapshot sets of a VG, from its metadata. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "lib/metadata/snapshot_set.h"
#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl.h"
#include "tools/ctl/ctl_inventory.h"

/* The worst comes last. */
enum set_state { SET_COMPLETE, SET_INVALID, SET_INCOMPLETE, SET_MERGING };
static const char *const state_word[] = { "complete", "invalid", "incomplete", "merging" };

static void set_fill(const struct vg_model *model, const struct snapshot_set *set, json_t *entry)
{
	enum set_state state = set->count == set->size ? SET_COMPLETE : SET_INCOMPLETE;
	uint64_t created = 0;

	doc_set_text(entry, "name", basename(set->id));
	doc_printf(entry, "tag", SNAPSHOT_SET_TAG "%s", set->id);
	doc_set_number(entry, "size", set->size);
	for_each_lv(lv, model->graph) {
		json_t *member;

		if (!snapshot_set_holds(model, set, lv->name))
			continue;
		member = doc_append(doc_array(entry, "snapshots"), json_object());
		doc_set_text(member, "name", lv->name);
		doc_set_text(member, "origin", lv_any_origin(model->graph, lv)->name);
		(void)dm_config_get_uint64(lv->section->child, "creation_time", &created);
		if (state == SET_COMPLETE && lv_has_tag(lv, MIR_TAG_INVALID))
			state = SET_INVALID;
		if (lv_is_merging(lv))
			state = SET_MERGING;
	}
	doc_set_number(entry, "created", created);
	doc_set_text(entry, "state", state_word[state]);
}

static json_t *sets_list(const struct vg_model *model)
{
	json_auto_t *sets = json_object();
	struct snapshot_set set;

	for_each_lv(lv, model->graph)
		if (snapshot_set_find(model, lv->name, &set) && !doc_get(sets, set.id))
			set_fill(model, &set, doc_child(sets, set.id));
	return doc_sorted(sets);
}

static void sets_print(const json_t *doc)
{
	int width = (int)strlen("SET");

	DOC_EACH(set, doc_get(doc, "sets"))
		if ((int)strlen(doc_text(set, "tag")) >= width)
			width = (int)strlen(doc_text(set, "tag")) + 1;
	if (!json_array_size(doc_get(doc, "sets")))
		printf("%s has no snapshot sets.\n", doc_text(doc, "vg"));
	else
		printf("%-*s  %-16s  %-10s  SNAPSHOTS\n", width, "SET", "CREATED", "STATE");
	DOC_EACH(set, doc_get(doc, "sets")) {
		struct word date = date_text("%F %R", (int64_t)doc_number(set, "created"));

		printf("@%-*s  %-16s  %-10s ", width - 1, doc_text(set, "tag"), date.text,
		       doc_text(set, "state"));
		DOC_EACH(member, doc_get(set, "snapshots"))
			printf(" %s", doc_text(member, "name"));
		printf("\n");
	}
}

int verb_snapshot_sets(const struct call *call, struct cm_errmsg *err)
{
	json_auto_t *doc = json_object();
	struct vg_model *model;
	char *text = NULL;
	int r = -EINVAL;

	cm_err_set(err, "only root may read a volume group");
	if (!geteuid())
		r = inventory_text_read(call->names[0], &text, err);
	if (r)
		return r;
	model = vg_model_parse(text, call->names[0], err);
	free(text);
	if (!model)
		return -EBADMSG;
	doc_set_text(doc, "vg", call->names[0]);
	doc_set(doc, "sets", sets_list(model));
	if (call->as_json)
		doc_write(stdout, doc);
	else
		sets_print(doc);
	vg_model_free(model);
	return EXIT_OK;
}
