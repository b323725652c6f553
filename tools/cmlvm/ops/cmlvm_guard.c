/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_guard.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_in_use.h"
#include "tools/cmlvm/ops/cmlvm_task.h"

#define SEGMENT_FIELDS "vg_name,lv_name,lv_parent,pv_name,pv_missing,pvseg_start,lv_role"
enum { SEG_VG, SEG_LV, SEG_PARENT, SEG_PV, SEG_MISSING, SEG_START, SEG_ROLE };

/* What a command affects. */
struct scope {
	struct opts opts;		/* for reports */
	const char *only_vg, *only_lv;	/* restrict the PV segments that are added; or NULL */
	bool only_missing;
	struct args pvs;		/* of those segments */
	struct args names;		/* VG/LV of the LVs that have a sub-LV in one */
	bool is_by_vg;			/* instead: all LVs of the VGs on the command line */
	bool lvm_locks;			/* lvm needs the LV locks itself */
};

static void segment_add(void *ctx, char **field)
{
	char name[2 * VG_NAME_MAX + 2];
	struct scope *s = ctx;
	const char *lv, *parent;
	bool is_meant;

	lv = vg_brackets_drop(field[SEG_LV]);
	parent = vg_brackets_drop(field[SEG_PARENT]);
	is_meant = !s->only_lv || !strcmp(s->only_lv, lv) || !strcmp(s->only_lv, parent);
	parent = vg_top_name(field[SEG_PARENT]);
	if ((s->only_vg && strcmp(s->only_vg, field[SEG_VG]) != 0) ||
	    (!is_meant && strcmp(s->only_lv, parent) != 0) ||
	    (s->only_missing && !*field[SEG_MISSING]))
		return;
	args_add_once(&s->pvs, field[SEG_PV]);
	if (!*parent && (vg_tags_hold(field[SEG_ROLE], "thickorigin") ||
			 vg_tags_hold(field[SEG_ROLE], "thicksnapshot")))
		parent = lv;
	(void)snprintf(name, sizeof(name), "%s/%s", field[SEG_VG], parent);
	if (*parent)
		args_add_once(&s->names, name);
}

/* @target is an argument of pvs, or NULL for all PVs. */
static void segments_add(struct scope *s, const char *target)
{
	(void)vg_report_pvs(SEGMENT_FIELDS, target, &s->opts, segment_add, s);
}

static void named_pvs_add(struct scope *s, size_t first)
{
	for (size_t i = first; i < s->opts.positional_count; i++)
		segments_add(s, s->opts.positional[i]);
}

/* lvm locks the named LV, but a sub-LV has no lock. In a shared VG it requires a name. */
static void pvmove_scope(struct scope *s)
{
	const char *name = opts_value(&s->opts, "name");
	char *pv, *end;

	if (!name || !s->opts.positional_count || opts_has(&s->opts, "abort"))
		return;
	s->only_lv = basename(name);
	s->lvm_locks = !strstr(s->only_lv, "_mimage") && !strstr(s->only_lv, "_mlog");
	pv = cmlvm_strdup(s->opts.positional[0]);
	for (end = pv; *end && *end != ':'; end++)	/* extent ranges follow a colon */
		end += end[0] == '\\' && end[1] == ':';
	*end = '\0';
	segments_add(s, pv);
	free(pv);
}

/* With --name, the PVs of that LV move, and with them every other LV on those PVs. */
static void vgsplit_scope(struct scope *s)
{
	const char *name = opts_value(&s->opts, "name");

	named_pvs_add(s, 2);
	if (!name || !s->opts.positional_count)
		return;
	s->only_vg = basename(s->opts.positional[0]);
	s->only_lv = basename(name);
	segments_add(s, NULL);
	s->only_lv = NULL;
	for (size_t i = 0; i < s->pvs.count; i++)
		segments_add(s, s->pvs.word[i]);
}

static void pvchange_scope(struct scope *s)
{
	ARGS_AUTO select = {};

	if (!opts_has(&s->opts, "uuid"))
		return;
	named_pvs_add(s, 0);
	opts_emit_only(&s->opts, "select", &select);
	if (select.count || opts_has(&s->opts, "all"))
		segments_add(s, select.count ? select.word[0] : NULL);
}

/* lvm overwrites a PV that is in a VG only with -ff. */
static void forced_pv_scope(struct scope *s)
{
	if (opts_count(&s->opts, "force") > 1)
		named_pvs_add(s, 0);
}

static void vgcreate_scope(struct scope *s)
{
	if (opts_count(&s->opts, "force") > 1)
		named_pvs_add(s, 1);
}

static void pvck_scope(struct scope *s)
{
	if (opts_has_any(&s->opts, "repair repairtype"))
		named_pvs_add(s, 0);
}

/* Its options may show lvm only the clones. The originals are the devices that lvm usually sees. */
static void vgimportclone_scope(struct scope *s)
{
	s->opts.given_count = 0;
	named_pvs_add(s, 0);
}

static void vgchange_scope(struct scope *s)
{
	const char *type = opts_value(&s->opts, "locktype");

	s->is_by_vg = opts_has(&s->opts, "uuid") || (type && strcmp(type, "dlm") != 0);
	s->lvm_locks = type != NULL;
	(void)unsetenv("LVM_VG_NAME");	/* lvs would take the VG names for LV names */
}

static void vgreduce_scope(struct scope *s)
{
	if (!opts_has(&s->opts, "removemissing") || !opts_has(&s->opts, "force") ||
	    !s->opts.positional_count)
		return;
	s->only_vg = basename(s->opts.positional[0]);
	s->only_missing = s->lvm_locks = true;
	segments_add(s, NULL);
}

/* lvm removes a snapshot without the lock of its origin. */
static void vgremove_scope(struct scope *s)
{
	s->is_by_vg = s->opts.positional_count || opts_has(&s->opts, "select");
	s->lvm_locks = true;
}

static const struct rule {
	const char *command;
	void (*scope_find)(struct scope *s);
	enum lv_action action;
} rules[] = {
	{ "pvchange", pvchange_scope, DO_PVCHANGE },
	{ "pvck", pvck_scope, DO_PVCK },
	{ "pvcreate", forced_pv_scope, DO_PVCREATE },
	{ "pvmove", pvmove_scope, DO_PVMOVE_PLAIN },
	{ "pvremove", forced_pv_scope, DO_PVREMOVE },
	{ "vgchange", vgchange_scope, DO_VGCHANGE },
	{ "vgcreate", vgcreate_scope, DO_PVCREATE },
	{ "vgimportclone", vgimportclone_scope, DO_VGIMPORTCLONE },
	{ "vgreduce", vgreduce_scope, DO_VGREDUCE },
	{ "vgremove", vgremove_scope, DO_VGREMOVE },
	{ "vgsplit", vgsplit_scope, DO_VGSPLIT },
};

static const struct rule *rule_find(const char *command)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(rules); i++)
		if (!strcmp(command, rules[i].command))
			return &rules[i];
	return NULL;
}

struct route guard_plan(struct planning *p)
{
	if (!lv_is(p, LV_OURS))
		return ROUTE(&step_pass);
	rules_apply(p, rule_find(p->opts->argv[0])->action);
	if (command_is(p, "vgsplit") || (command_is(p, "vgchange") && opts_has(p->opts, "uuid")))
		rules_apply(p, DO_CHANGE_VG_UUID);
	return ROUTE(&step_pass);
}

static bool scope_refuses(struct scope *s)
{
	VG_LVS_AUTO lvs = {};
	bool is_refused = false;

	if (s->is_by_vg)
		(void)vg_lvs_of_vgs_find(&s->opts, &lvs);
	else if (s->names.count)
		(void)vg_lvs_find_named(&s->opts, (const char *const *)s->names.word,
					s->names.count, &lvs);
	for (size_t i = 0; i < lvs.count && !is_refused; i++)
		is_refused = task_refuses(&(struct task){
			lvs.lv[i], &s->opts, .keeps_lock = !s->lvm_locks }, guard_plan);
	return is_refused;
}

bool guard_refuses(const struct opts *opts)
{
	const struct rule *rule = rule_find(opts->argv[0]);
	struct scope s = { .opts = *opts };
	bool is_refused;

	if (!rule)
		return false;
	rule->scope_find(&s);
	is_refused = scope_refuses(&s) || !in_use_keep_across_exec();
	args_free(&s.names);
	args_free(&s.pvs);
	stock_messages_free();
	return is_refused;
}
