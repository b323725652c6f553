/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/cli/cmlvm_cached.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/device/dmdev.h"
#include "lib/metadata/metadata_cache.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

/* What a row is about. */
struct subject {
	struct mir_src src;
	const struct dm_config_node *pv, *lv;
	struct mir *mir;
};

char *cached_text(const char *vg, const char *lv, const struct opts *opts)
{
	if (opts_has_any(opts, "verbose debug " OPTS_EVERYWHERE) || getenv("LVM_COMMAND_PROFILE"))
		return NULL;
	return metadata_cache_get(vg, lv);
}

/* A string, or a list of them. */
static bool stored_write(const struct subject *of, const char *field, FILE *out)
{
	const struct dm_config_node *vg = of->src.vg;
	const struct {
		const char *field, *key;
		const struct dm_config_node *node;
	} all[] = {
		{ "vg_uuid", "id", vg }, { "vg_tags", "tags", vg },
		{ "vg_lock_type", "lock_type", vg }, { "vg_lock_args", "lock_args", vg },
		{ "pv_name", "device", of->pv }, { "pv_tags", "tags", of->pv },
		{ "lv_uuid", "id", of->lv }, { "lv_tags", "tags", of->lv },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(all); i++) {
		if (!all[i].node || strcmp(all[i].field, field) != 0)
			continue;
		for (const struct dm_config_value *v = mir_src_list(all[i].node, all[i].key);
		     v && v->type == DM_CFG_STRING; v = v->next)
			(void)fprintf(out, "%s%s", v->v.str, v->next ? "," : "");
		return true;
	}
	return false;
}

static bool has_flag(const struct subject *of, const char *flag)
{
	return mir_src_has_word(of->lv, "flags", flag);
}

static bool mirror_write(const struct subject *of, const char *field, FILE *out)
{
	const struct mir *mir = of->mir;
	const char *const words[][2] = {
		{ "lv_name", mir->lv_name }, { "lv_layout", "mirror" }, { "lv_role", "public" },
		{ "origin", "" }, { "mirror_log", mir->has_log ? mir->log_name : "" },
		{ "lv_skip_activation", has_flag(of, "ACTIVATION_SKIP") ? "skip activation" : "" },
		{ "lv_autoactivation", has_flag(of, "NOAUTOACTIVATE") ? "" : "enabled" },
		{ "lv_allocation_policy",
		  dm_config_find_str(of->lv->child, "allocation_policy", "inherit") },
		{ "vg_allocation_policy",
		  dm_config_find_str(of->src.vg->child, "allocation_policy", "normal") },
	};
	struct cm_errmsg ignored;
	struct dmdev_info info;

	for (size_t i = 0; i < CM_ARRAY_COUNT(words); i++)
		if (!strcmp(field, words[i][0]))
			return fputs(words[i][1], out) >= 0;
	if (!strcmp(field, "lv_dm_path"))
		return fprintf(out, "/dev/mapper/%s", mir->dm_name) > 0;
	if (!strcmp(field, "lv_size"))
		return fprintf(out, "%" PRIu64, mir->len_sect * 512) > 0;
	if (!strcmp(field, "regionsize"))
		return fprintf(out, "%" PRIu64, (uint64_t)mir->region_size_sect * 512) > 0;
	if (!strcmp(field, "vg_extent_size"))
		return fprintf(out, "%" PRIu64, of->src.extent_sect * 512) > 0;
	return !strcmp(field, "lv_active_locally") && !dmdev_info(mir->dm_uuid, &info, &ignored) &&
	       fputs(info.exists ? "active locally" : "", out) >= 0;
}

static bool row_add(const struct subject *of, const char *fields, struct args *rows)
{
	char *copy = cmlvm_strdup(fields), *line = NULL;
	size_t size;
	FILE *out = open_memstream(&line, &size);
	bool is_known = out;

	for (char *rest = copy; is_known && rest;) {
		const char *field = strsep(&rest, ",");

		if (!strcmp(field, "vg_name"))
			(void)fputs(of->src.vg_name, out);
		else if (!stored_write(of, field, out))
			is_known = of->mir && mirror_write(of, field, out);
		(void)fputs(rest ? "|" : "", out);
	}
	is_known &= out && !fclose(out);
	if (is_known)
		args_add(rows, line);
	free(line);
	free(copy);
	return is_known;
}

static bool mirror_row_add(struct subject *of, const struct dm_config_tree *tree, const char *lv,
			   const char *fields, struct args *rows)
{
	bool is_added;

	if (mir_src_open(&of->src, tree) || mir_src_is_in_use(&of->src, lv) ||
	    mir_any_from_tree(tree, of->src.vg_name, lv, &of->mir, of->src.err))
		return false;
	of->lv = mir_src_lv(&of->src, lv);
	is_added = !of->mir->is_plain && !of->mir->move && of->mir->is_visible &&
		   !strstr(lv, "_mlog") && row_add(of, fields, rows);
	mir_free(of->mir);
	return is_added;
}

/* A field of a PV gives each PV a row. */
static bool vg_rows_add(struct subject *of, const struct dm_config_tree *tree, const char *fields,
			struct args *rows)
{
	of->src.vg = mir_src_vg(tree, of->src.vg_name);
	if (!strstr(fields, "pv_"))
		return row_add(of, fields, rows);
	of->pv = mir_src_child(of->src.vg, "physical_volumes")->child;
	while (of->pv && row_add(of, fields, rows))
		of->pv = of->pv->sib;
	return !of->pv;
}

bool cached_report(const char *command, const char *fields, const char *target,
		   const struct opts *opts, void (*row)(void *ctx, const char *line), void *ctx)
{
	char *name = cmlvm_strdup(target), *lv = name + (strncmp(name, "/dev/", 5) ? 0 : 5);
	struct subject of = { .src = { .vg_name = strsep(&lv, "/") } };
	bool is_answered = !strcmp(command, lv ? "lvs" : "vgs");
	char *text = is_answered ? cached_text(of.src.vg_name, lv, opts) : NULL;
	struct dm_config_tree *tree = !text ? NULL :
				      lv ? metadata_parse(text) : metadata_parse_head(text);
	struct args rows = ARGS_EMPTY;

	of.src.err = &(struct cm_errmsg){ "" };
	is_answered = tree && (lv ? mirror_row_add(&of, tree, lv, fields, &rows) :
				    vg_rows_add(&of, tree, fields, &rows));
	for (size_t i = 0; is_answered && i < rows.count; i++)
		row(ctx, rows.word[i]);
	if (tree)
		dm_config_destroy(tree);
	args_free(&rows);
	free(text);
	free(name);
	return is_answered;
}
