/* SPDX-License-Identifier: GPL-2.0-only */
/* report_sense.c - what follows from a report, and the words for it. Pure. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/real_layer.h"
#include "lib/report/report_int.h"

#define ORDER(a, b) (((a) > (b)) - ((a) < (b)))
#define WORD(words, value) ((size_t)(value) < CM_ARRAY_COUNT(words) ? (words)[value] : "?")

const struct report_mirror *report_mirror_find(const struct report *report, const char *uuid)
{
	for (uint32_t i = 0; i < report->mirror_count; i++)
		if (!strcmp(report->mirror[i].uuid, uuid))
			return &report->mirror[i];
	return NULL;
}

const struct report_node *report_node_find(const struct report *report, uint32_t nodeid)
{
	for (uint32_t i = 0; i < report->node_count; i++)
		if (report->node[i].nodeid == nodeid)
			return &report->node[i];
	return NULL;
}

struct report_label report_node_label(const struct report *report, uint32_t nodeid)
{
	const struct report_node *node = report_node_find(report, nodeid);
	struct report_label label;

	if (node)
		(void)snprintf(label.text, sizeof(label.text), "%s", node->name);
	else
		(void)snprintf(label.text, sizeof(label.text), "node %u", nodeid);
	return label;
}

/* The legs may differ in regions that are not counted as out of sync yet. */
static bool has_uncounted(const struct report_mirror *mirror)
{
	return mirror->has_unmerged ||
	       (mirror->has_leg_states && report_current_legs(mirror) < mirror->leg_count);
}

bool report_is_in_sync(const struct report_mirror *mirror)
{
	return mirror->is_sync_known && !has_uncounted(mirror) &&
	       mirror->in_sync_count == mirror->region_count;
}

double report_sync_percent(const struct report_mirror *mirror)
{
	if (has_uncounted(mirror) && mirror->in_sync_count == mirror->region_count)
		return 99.99;
	return (double)(mirror->in_sync_count * 10000 / mirror->region_count) / 100;
}

uint64_t report_left_bytes(const struct report_mirror *mirror)
{
	uint64_t bytes = (mirror->region_count - mirror->in_sync_count) * mirror->region_bytes;

	if (!mirror->is_sync_known)
		return 0;
	return mirror->size_bytes && mirror->size_bytes < bytes ? mirror->size_bytes : bytes;
}

/* ---- conclusions ---- */

static int by_node_id(const void *a, const void *b)
{
	const struct report_node *x = a, *y = b;

	return ORDER(x->nodeid, y->nodeid);
}

/* A node that has booted again may be there twice: lost first. */
static int by_member_id(const void *a, const void *b)
{
	const struct report_member *x = a, *y = b;

	return x->nodeid != y->nodeid ? ORDER(x->nodeid, y->nodeid) : ORDER(x->state, y->state);
}

static int by_first(const void *a, const void *b)
{
	const struct report_claim *x = a, *y = b;

	return ORDER(x->first, y->first);
}

static int by_name(const void *a, const void *b)
{
	const struct report_mirror *x = a, *y = b;

	return strverscmp(x->name, y->name);
}

static enum report_health health_of(const struct report *report, const struct report_mirror *mirror)
{
	bool is_leg_failed = false, is_lost = mirror->has_unmerged;
	bool is_behind = mirror->in_sync_count < mirror->region_count;

	for (uint32_t i = 0; i < mirror->member_count; i++) {
		is_leg_failed |= mirror->member[i].is_leg_failed;
		is_lost |= mirror->member[i].state == REPORT_MEMBER_LOST;
	}
	for (uint32_t i = 0; i < mirror->leg_count; i++)
		is_leg_failed |= mirror->leg[i].health > REPORT_LEG_OK;
	if (!report->is_quorate)
		return REPORT_HEALTH_NO_QUORUM;
	if (mirror->cut_off_node)
		return REPORT_HEALTH_CUT_OFF;
	if (mirror->is_log_failed)
		return REPORT_HEALTH_LOG_FAILED;
	if (is_leg_failed)
		return REPORT_HEALTH_LEG_FAILED;
	if (is_lost)
		return REPORT_HEALTH_NODE_LOST;
	if (!mirror->is_sync_known || strcmp(mirror->state, "active"))
		return REPORT_HEALTH_STOPPED;
	REPORT_EACH_LEG(leg, mirror) {
		if (report_leg_is_out(leg))
			return REPORT_HEALTH_DEGRADED;
		is_behind |= leg->condition != LEG_CURRENT;
	}
	if (!is_behind)
		return REPORT_HEALTH_IN_SYNC;
	return mirror->is_paused ? REPORT_HEALTH_PAUSED : REPORT_HEALTH_RESYNCING;
}

static void mirror_conclude(const struct report *report, struct report_mirror *mirror)
{
	qsort(mirror->member, mirror->member_count, sizeof(*mirror->member), by_member_id);
	qsort(mirror->claim, mirror->claim_count, sizeof(*mirror->claim), by_first);
	for (uint32_t i = 0; i < mirror->member_count; i++)
		mirror->is_log_failed |= mirror->member[i].is_log_failed;
	report_leg_states_conclude(mirror);
	mirror->health = health_of(report, mirror);
	mirror->copy_bytes_s = mirror->left_s = 0;
	for (uint32_t i = 0; i < mirror->member_count; i++)
		mirror->copy_bytes_s += mirror->member[i].copy_bytes_s;
	if (mirror->copy_bytes_s && report_left_bytes(mirror))
		mirror->left_s = (report_left_bytes(mirror) - 1) / mirror->copy_bytes_s + 1;
}

/* A node says what it has when a view begins; the module may have been loaded since. */
static void node_conclude(const struct report *report, struct report_node *node)
{
	bool has_module = node->nodeid == report->nodeid && report->has_module;

	for (uint32_t m = 0; m < report->mirror_count; m++)
		for (uint32_t i = 0; i < report->mirror[m].member_count; i++)
			has_module |= report->mirror[m].member[i].nodeid == node->nodeid &&
				      report->mirror[m].member[i].client == REPORT_CLIENT_MODULE;
	if (has_module)
		node->client = REPORT_CLIENT_MODULE;
}

void report_conclude(struct report *report)
{
	for (uint32_t i = 0; i < report->node_count; i++)
		node_conclude(report, &report->node[i]);
	qsort(report->node, report->node_count, sizeof(*report->node), by_node_id);
	qsort(report->mirror, report->mirror_count, sizeof(*report->mirror), by_name);
	for (uint32_t i = 0; i < report->mirror_count; i++)
		mirror_conclude(report, &report->mirror[i]);
}

/* ---- words ---- */

void report_lv_name(const char *dm_name, char *name)
{
	const char *end = dm_name + real_layer_top_len(dm_name);
	bool has_slash = false;

	for (; (*name = dm_name < end ? *dm_name : '\0'); name++, dm_name++) {
		if (*name == '-' && dm_name[1] == '-') {
			dm_name++;
		} else if (*name == '-' && !has_slash) {
			*name = '/';
			has_slash = true;
		}
	}
}

const char *report_client_word(enum report_client client)
{
	static const char *const words[] = {"unknown", "stock", "module"};

	return WORD(words, client);
}

const char *report_node_state_word(enum report_node_state state)
{
	static const char *const words[] = {"up", "lost", "fenced"};

	return WORD(words, state);
}

const char *report_health_word(enum report_health health)
{
	static const char *const words[] = {"in-sync", "resyncing", "paused", "degraded", "stopped",
					    "node-lost", "leg-failed", "log-failed", "cut-off",
					    "no-quorum"};

	return WORD(words, health);
}

const char *report_member_state_word(enum report_member_state state)
{
	static const char *const words[] = {"lost", "leg-failed", "log-failed", "needs-resume",
					    "joining", "active"};

	return WORD(words, state);
}

const char *report_leg_health_word(enum report_leg_health health)
{
	static const char *const words[] = {"unknown", "ok", "read-failed", "sync-failed",
					    "write-failed", "flush-failed"};

	return WORD(words, health);
}

const char *report_event_word(enum report_event_kind kind)
{
	static const char *const words[] = {"leg-failed", "log-failed", "node-lost", "node-fenced",
					    "resync-started", "resync-finished", "leg-changed"};

	return WORD(words, kind);
}
