/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/kinds/commit_repair.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/kinds/commit_log.h"
#include "lib/edit/mir_edit.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/redundancy.h"

#define SUBS_MAX (MIR_LEGS_MAX + MIR_LOGS_MAX)

struct names {
	char bytes[SUBS_MAX * CVW_NAME_BYTES];
	const char *name[SUBS_MAX];
	uint32_t count;
};

static void names_split(const char *list, struct names *names)
{
	char *rest = NULL;

	(void)snprintf(names->bytes, sizeof(names->bytes), "%s", list);
	names->count = 0;
	for (char *name = strtok_r(names->bytes, "\t", &rest); name && names->count < SUBS_MAX;
	     name = strtok_r(NULL, "\t", &rest))
		names->name[names->count++] = name;
}

uint32_t commit_repair_subs(const struct work *w)
{
	struct names names;
	uint32_t subs = 0;

	names_split(w->change.leave, &names);
	for (uint32_t i = 0; i < mir_sub_count(w->mir); i++)
		for (uint32_t k = 0; k < names.count; k++)
			if (!strcmp(mir_sub_at(w->mir, i)->lv_name, names.name[k]))
				subs |= 1U << i;
	return subs;
}

static uint32_t kept_leg_count(const struct mir *mir, uint32_t subs)
{
	return (uint32_t)__builtin_popcount(mir_real_legs(mir) & ~subs);
}

int commit_repair_check(const struct work *w, const struct leg_view *view, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	uint32_t subs = commit_repair_subs(w), missing = leg_subs_unusable(mir, view);
	uint32_t down = leg_view_down(view);
	uint32_t lost = missing | leg_subs(mir, down | (missing & (leg_bit(mir->leg_count) - 1)));
	struct names names;

	names_split(w->change.leave, &names);
	if (__builtin_popcount(subs) != (int)names.count || (subs & ~lost)) {
		cm_err_set(err, "the legs of %s/%s changed during the command: try again", w->vg,
			   w->lv);
		return -EAGAIN;
	}
	if (kept_leg_count(mir, subs | lost))
		return 0;
	cm_err_set(err, "every leg of %s/%s is missing or stale: restore a PV", w->vg, w->lv);
	return -EUCLEAN;
}

int commit_repair_check_disks(const struct work *w, const struct mir *next, struct cm_errmsg *err)
{
	struct mir added = { .leg_count = 0 };

	for (uint32_t i = 0; i < next->leg_count; i++)
		if (!mir_sub_is_among(&next->leg[i], w->mir->leg, w->mir->leg_count))
			added.leg[added.leg_count++] = next->leg[i];
	for (uint32_t i = 0; i < next->log_count; i++)
		if (!mir_sub_is_among(&next->log_copy[i], w->mir->log_copy, w->mir->log_count))
			added.log_copy[added.log_count++] = next->log_copy[i];
	return work_disks_check(w, &added, false, err);
}

/* Each step takes the result of the one before. */
struct chain {
	char **text, *next;
};

static int chain_step(struct chain *chain, int r)
{
	if (r)
		return r;
	free(*chain->text);
	*chain->text = chain->next;
	return 0;
}

/* The new legs come first, so that the LV stays a mirror. */
static int legs_add(const struct work *w, uint32_t subs, struct chain *c, uint32_t *leg_count,
		    struct cm_errmsg *err)
{
	uint32_t had = mir_real_leg_count(w->mir);
	struct names new;
	int r = 0;

	names_split(w->change.adopt, &new);
	*leg_count = kept_leg_count(w->mir, subs) + new.count;
	if (*leg_count < had && had > redundancy_of(w->mir).legs_wanted)
		r = chain_step(c, mir_edit_legs_wanted(*c->text, w->vg, w->lv, had, &c->next, err));
	if (r || !new.count)
		return r;
	return chain_step(c, mir_edit_adopt(*c->text, w->vg, w->lv, new.name, new.count, NULL,
					    &c->next, err));
}

static int subs_remove(const struct work *w, uint32_t subs, bool with_log, struct chain *c,
		       struct cm_errmsg *err)
{
	const char *name[SUBS_MAX];
	uint32_t count = 0;
	int r = 0;

	if (with_log)
		r = chain_step(c, mir_edit_leave(*c->text, w->vg, w->lv, &w->mir->log_name, 1, NULL,
						 &c->next, err));
	for (uint32_t i = 0; i < (with_log ? w->mir->leg_count : mir_sub_count(w->mir)); i++)
		if (subs & 1U << i)
			name[count++] = mir_sub_at(w->mir, i)->lv_name;
	if (r || !count)
		return r;
	return chain_step(c, mir_edit_leave(*c->text, w->vg, w->lv, name, count, NULL, &c->next,
					    err));
}

int commit_repair_edit(const struct work *w, const char *text, char **edited, struct cm_errmsg *err)
{
	const struct mir *mir = w->mir;
	uint32_t leg_count = 0, subs = commit_repair_subs(w);
	bool is_log_lost = mir->has_log && subs >> mir->leg_count == leg_bit(mir->log_count) - 1;
	/* A mirrored log keeps its UUID, and with that the leg states. */
	bool extends_log = mir->log_count > 1 && !is_log_lost && *w->change.adopt;
	struct chain c = { edited, NULL };
	int r;

	*edited = strdup(text);
	r = *edited ? legs_add(w, subs, &c, &leg_count, err) : -ENOMEM;
	if (!r && extends_log)
		r = commit_log_edit(w, edited, err);
	if (!r)
		r = subs_remove(w, subs, is_log_lost, &c, err);
	if (!r && *w->change.log)
		r = chain_step(&c, mir_edit_adopt(*edited, w->vg, w->lv, NULL, 0, w->change.log,
						  &c.next,
						  err));
	if (!r && !extends_log && leg_count > 1 && w->change.wants_log_copies)
		r = commit_log_edit(w, edited, err);
	return r;
}

bool commit_repair_drop_replacements(struct work *w)
{
	if (!w->change.is_repair || w->change.is_replace ||
	    (!*w->change.make && !w->change.wants_log_copies))
		return false;
	w->change.make = w->change.adopt = w->change.log = "";
	w->change.has_new_legs = w->change.wants_log_copies = false;
	return true;
}
