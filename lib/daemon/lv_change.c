/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/lv_change.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#define KEY(type, name, member) { name, offsetof(struct lv_change, member), type }

static const struct key {
	const char *name;
	size_t offset;
	enum { TEXT, NUMBER, FLAG } type;
} keys[] = {
	KEY(TEXT, "vg", vg), KEY(TEXT, "lv", lv), KEY(TEXT, "kind", kind),
	KEY(TEXT, "action", action), KEY(TEXT, "words", words), KEY(TEXT, "adopt", adopt),
	KEY(TEXT, "log", log), KEY(TEXT, "leave", leave), KEY(TEXT, "source", source),
	KEY(TEXT, "make", make), KEY(TEXT, "split", split), KEY(TEXT, "config", config),
	KEY(TEXT, "vote", vote), KEY(TEXT, "logpvs", log_pvs), KEY(TEXT, "set", set),
	KEY(NUMBER, "regions", region_sect), KEY(NUMBER, "wrap", wrap_region_sect),
	KEY(NUMBER, "logextents", log_extents), KEY(NUMBER, "storelegs", store_legs),
	KEY(FLAG, "empty", is_empty), KEY(FLAG, "mirrorlog", needs_log_copies),
	KEY(FLAG, "trymirrorlog", wants_log_copies), KEY(FLAG, "repair", is_repair),
	KEY(FLAG, "replace", is_replace), KEY(FLAG, "failed", drops_failed),
	KEY(FLAG, "newlegs", has_new_legs), KEY(FLAG, "insync", wants_sync),
	KEY(FLAG, "unasked", is_unasked),
	KEY(FLAG, "test", is_test),
};

int lv_change_encode(const struct lv_change *change, char request[CTL_REQ_MAX])
{
	int r = 0;

	(void)snprintf(request, CTL_REQ_MAX, "change");
	for (const struct key *key = keys; !r && key < keys + CM_ARRAY_COUNT(keys); key++) {
		const void *at = (const char *)change + key->offset;
		char number[16] = "";
		const char *value = key->type == TEXT ? *(const char *const *)at : number;

		if (key->type != TEXT)	/* this format prints nothing for 0 */
			(void)snprintf(number, sizeof(number), "%.0u", key->type == NUMBER ?
				       *(const uint32_t *)at : *(const bool *)at);
		if (value && *value)
			r = ctl_req_add(request, CTL_REQ_MAX, key->name, value);
	}
	return r;
}

int lv_change_encode_set(const struct lv_change *changes, size_t count, char request[CTL_REQ_MAX])
{
	char key[24], member[CTL_REQ_MAX];
	int r = 0;

	(void)snprintf(request, CTL_REQ_MAX, "change-set");
	for (size_t i = 0; !r && i < count; i++) {
		(void)snprintf(key, sizeof(key), "%zu", i);
		r = lv_change_encode(&changes[i], member) ?:
		    ctl_req_add(request, CTL_REQ_MAX, key, member);
	}
	return r;
}

static bool is_one_change(const struct lv_change *c)
{
	if (c->is_repair)
		return *c->leave && !*c->source && !*c->words && !*c->split && !c->region_sect &&
		       !c->wrap_region_sect && !c->is_empty;
	if ((*c->split && !*c->leave) || (c->wrap_region_sect && !*c->adopt) ||
	    ((*c->make || c->wants_log_copies) && !*c->adopt && !*c->log))
		return false;
	return (*c->words || c->is_empty) + (*c->adopt || *c->log || c->needs_log_copies) +
	       !!*c->leave + !!*c->source + !!c->region_sect == 1;
}

/* The request has no key for it, because released clients send none. */
static enum change_op op_of(const struct lv_change *change)
{
	static const char *const command[] = {
		[CHANGE_EXTEND] = "lvextend\t", [CHANGE_RESIZE] = "lvresize\t",
		[CHANGE_REDUCE] = "lvreduce\t", [CHANGE_RENAME] = "lvrename\t",
		[CHANGE_PROPERTIES] = "lvchange\t", [CHANGE_CONVERT] = "lvconvert\t",
		[CHANGE_REMOVE] = "lvremove\t",
	};

	if (*change->words ? !strncmp(change->words, "vgck\t", 5) : change->is_empty)
		return change->has_new_legs ? CHANGE_RESYNC : CHANGE_EMPTY;
	for (enum change_op op = CHANGE_EXTEND; op <= CHANGE_REMOVE; op++)
		if (!strncmp(change->words, command[op], strlen(command[op])))
			return op;
	return strcmp(change->action, "merged") != 0 ? CHANGE_OTHER : CHANGE_REMOVE;
}

int lv_change_decode(const struct ctl_req *req, struct lv_change *change, struct cm_errmsg *err)
{
	for (const struct key *key = keys; key < keys + CM_ARRAY_COUNT(keys); key++) {
		const char *value = ctl_req_get(req, key->name);
		void *at = (char *)change + key->offset;
		uint64_t number = 0;

		if (key->type == TEXT)
			*(const char **)at = value ?: "";
		else if (key->type == FLAG)
			*(bool *)at = value && !strcmp(value, "1");
		else if (value && ctl_req_get_u64(req, key->name, UINT32_MAX, &number, err))
			return -EINVAL;
		else
			*(uint32_t *)at = (uint32_t)number;
	}
	change->has_new_legs |= *change->adopt != '\0';
	change->wants_sync |= *change->split || change->region_sect;
	change->op = op_of(change);
	if (*change->action || is_one_change(change))
		return 0;
	cm_err_set(err, "change needs words=; or adopt= or log=, or both; or leave=, with split= "
		   "or not; or source=; or regions=; or mirrorlog=1; or empty=1");
	return -EINVAL;
}

bool lv_change_allocates(const struct lv_change *change)
{
	return change->op == CHANGE_EXTEND || change->op == CHANGE_RESIZE ||
	       (change->op == CHANGE_CONVERT && change->has_new_legs) || change->needs_log_copies ||
	       (change->make && *change->make);
}

bool lv_change_frees(const struct lv_change *change)
{
	return change->op == CHANGE_RESIZE || change->op == CHANGE_REDUCE ||
	       change->op == CHANGE_REMOVE || *change->leave ||
	       (change->needs_log_copies && !change->store_legs) ||
	       (*change->log && !change->wrap_region_sect) ||
	       (!strcmp(change->kind, "move") && !*change->make);
}
