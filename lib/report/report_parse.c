/* SPDX-License-Identifier: GPL-2.0-only */
/* report_parse.c - from the answer to "report" (cmirrord's host_show.c) to a struct report. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "lib/activate/real_layer.h"
#include "lib/device/private_name.h"
#include "lib/report/report_int.h"

#define REGIONS_MAX	(1ull << 24)
#define SIZE_SECT_MAX	(1ull << 54)
#define RATE_MAX	(1ull << 50)	/* sums of them do not overflow */

#define TEXT(to, object, key) report_text(to, sizeof(to), object_get(object, key))

void report_text(char *to, size_t size, const char *from)
{
	size_t i;

	for (i = 0; i + 1 < size && from[i]; i++)
		to[i] = from[i] >= ' ' && from[i] <= '~' ? from[i] : '?';
	to[i] = 0;
}

static uint32_t u32_of(const struct object *object, const char *key)
{
	uint64_t value = object_number(object, key);

	return value <= UINT32_MAX ? (uint32_t)value : 0;
}

static bool is(const struct object *object, const char *key, const char *value)
{
	return !strcmp(object_get(object, key), value);
}

static enum report_client client_of(const struct object *object)
{
	return is(object, "client", "kmod") ? REPORT_CLIENT_MODULE :
	       is(object, "client", "connector") ? REPORT_CLIENT_STOCK : REPORT_CLIENT_UNKNOWN;
}

static bool head_read(const struct object *object, struct report *report)
{
	report->life = object_number(object, "life");
	TEXT(report->version, object, "version");
	TEXT(report->provider, object, "provider");
	TEXT(report->warning, object, "warning");
	TEXT(report->proxy_for, object, "proxy_for");
	report->has_proxy_gap = is(object, "proxy_gap", "1");
	report->cluster_logs = u32_of(object, "cluster_logs");
	report->cluster_logs_max = u32_of(object, "cluster_logs_max");
	report->nodeid = u32_of(object, "nodeid");
	TEXT(report->node_name, object, "node_name");
	report->is_quorate = is(object, "quorate", "1");
	report->is_usable = is(object, "usable", "1");
	report->has_fencing = is(object, "fencing", "on");
	report->has_module = client_of(object) == REPORT_CLIENT_MODULE;
	report->protocol = u32_of(object, "protocol");
	report->protocol_max = u32_of(object, "protocol_max");
	report->orphan_count = u32_of(object, "orphans");
	report->event_last = object_number(object, "event_last");
	return object_is(object, "cmirrord") && report->life;
}

static bool node_read(const struct object *object, struct report *report)
{
	struct report_node *node = &report->node[report->node_count];
	uint32_t nodeid = u32_of(object, "peer");

	if (report->node_count == REPORT_NODES_MAX || !nodeid || report_node_find(report, nodeid))
		return false;
	report->node_count++;
	node->nodeid = nodeid;
	TEXT(node->name, object, "name");
	node->state = is(object, "state", "fenced") ? REPORT_NODE_FENCED :
		      is(object, "state", "lost") ? REPORT_NODE_LOST : REPORT_NODE_UP;
	node->client = client_of(object);
	node->protocol_min = u32_of(object, "protocol_min");
	node->protocol_max = u32_of(object, "protocol_max");
	return true;
}

static void name_make(struct report_mirror *mirror)
{
	const char *lvm_name = private_name_strip(mirror->dm_name);

	/* cmirrord does not notice when a private device gets LVM's name. */
	memmove(mirror->dm_name, lvm_name, strlen(lvm_name) + 1);
	memcpy(mirror->top_name, mirror->dm_name, sizeof(mirror->top_name));
	if (!strncmp(mirror->uuid, "LVM-", 4))
		mirror->top_name[real_layer_top_len(mirror->dm_name)] = '\0';
	if (*mirror->dm_name && !strncmp(mirror->uuid, "LVM-", 4))
		report_lv_name(mirror->dm_name, mirror->name);
	else
		report_text(mirror->name, sizeof(mirror->name),
			    *mirror->dm_name ? mirror->dm_name : mirror->uuid);
}

static bool claim_read(const char *text, struct report_mirror *mirror)
{
	struct report_claim *claim = &mirror->claim[mirror->claim_count];
	int is_granted;

	if (mirror->claim_count == REPORT_CLAIMS_MAX ||
	    sscanf(text, "%10" SCNu32 " %1d %18" SCNu64 " %18" SCNu64, &claim->nodeid, &is_granted,
		   &claim->first, &claim->end) != 4)
		return false;
	claim->is_granted = is_granted;
	mirror->claim_count++;
	return claim->first < claim->end && claim->end <= mirror->region_count;
}

/* The keys that come more than once. */
static bool lists_read(const struct object *object, struct report_mirror *mirror)
{
	uint32_t warnings = 0;

	for (const struct pair *pair = object->pair; pair < object->pair + object->count; pair++) {
		if (!strcmp(pair->key, "warning") && warnings < CM_ARRAY_COUNT(mirror->warning))
			report_text(mirror->warning[warnings++], REPORT_TEXT_BYTES, pair->value);
		if (!strcmp(pair->key, "claim") && !claim_read(pair->value, mirror))
			return false;
	}
	return true;
}

static bool mirror_read(const struct object *object, uint32_t nodeid, struct report_mirror *mirror)
{
	uint64_t region_sect = u32_of(object, "region_size_sect");

	TEXT(mirror->uuid, object, "log");
	TEXT(mirror->dm_name, object, "name");
	name_make(mirror);
	TEXT(mirror->state, object, "state");
	TEXT(mirror->why, object, "why");
	mirror->region_bytes = region_sect * 512;
	mirror->region_count = object_number(object, "region_count");
	mirror->is_sync_known = is(object, "whole", "1");
	mirror->in_sync_count = object_number(object, "in_sync_count");
	mirror->coordinator = u32_of(object, "coordinator");
	mirror->is_core = strstr(object_get(object, "type"), "core");
	if (!mirror->is_core)
		TEXT(mirror->log_device, object, "device");
	mirror->is_log_failed = is(object, "log_failed", "1");
	mirror->has_unmerged = object_number(object, "unproven");
	TEXT(mirror->wait_cause, object, "wait_cause");
	TEXT(mirror->wait_reason, object, "wait_reason");
	TEXT(mirror->wait_remedy, object, "wait_remedy");
	mirror->is_paused = is(object, "paused", "1");
	mirror->limit_bytes_s = u32_of(object, "limit_kib_s") * 1024ull;
	mirror->resync_since_s = object_number(object, "resync_since_s");
	mirror->counts.requests = object_number(object, "requests");
	mirror->counts.log_writes = object_number(object, "log_writes");
	mirror->counts.sent_msgs = object_number(object, "sent_msgs");
	return *mirror->uuid && region_sect && mirror->region_count &&
	       mirror->region_count <= REGIONS_MAX &&
	       mirror->region_count * region_sect <= SIZE_SECT_MAX &&
	       mirror->in_sync_count <= mirror->region_count && lists_read(object, mirror) &&
	       report_leg_states_read(object, nodeid, mirror);
}

static enum report_member_state member_state(const struct object *object)
{
	if (is(object, "gone", "1"))
		return REPORT_MEMBER_LOST;
	if (is(object, "leg_failed", "1"))
		return REPORT_MEMBER_LEG_FAILED;
	if (is(object, "log_failed", "1"))
		return REPORT_MEMBER_LOG_FAILED;
	if (is(object, "needs_resume", "1"))
		return REPORT_MEMBER_NEEDS_RESUME;
	return is(object, "whole", "1") ? REPORT_MEMBER_ACTIVE : REPORT_MEMBER_JOINING;
}

static bool member_read(const struct object *object, struct report_mirror *mirror)
{
	struct report_member *member = &mirror->member[mirror->member_count];

	if (mirror->member_count == REPORT_MEMBERS_MAX)
		return false;
	mirror->member_count++;
	member->nodeid = u32_of(object, "member");
	TEXT(member->name, object, "name");
	member->state = member_state(object);
	member->client = client_of(object);
	member->is_leg_failed = is(object, "leg_failed", "1");
	member->is_log_failed = is(object, "log_failed", "1");
	member->copied_bytes = object_number(object, "copied_bytes");
	member->copy_bytes_s = object_number(object, "copy_bytes_s");
	return member->copy_bytes_s <= RATE_MAX;
}

/* One of a kind that came with a later release is left out. */
static void event_read(const struct object *object, struct report *report)
{
	struct report_event *event = &report->event[report->event_count];

	for (event->kind = 0; event->kind <= REPORT_EVENT_LEG_CHANGED; event->kind++) {
		if (!is(object, "kind", report_event_word(event->kind)))
			continue;
		event->nr = object_number(object, "event");
		event->time_s = object_number(object, "time_s");
		event->nodeid = u32_of(object, "nodeid");
		TEXT(event->uuid, object, "uuid");
		event->leg = u32_of(object, "leg");
		TEXT(event->leg_state, object, "condition");
		report->event_count++;
		return;
	}
}

static bool object_read(const struct object *object, struct report *report)
{
	if (object_is(object, "peer"))
		return node_read(object, report);
	if (object_is(object, "log"))
		return mirror_read(object, report->nodeid, &report->mirror[report->mirror_count++]);
	if (object_is(object, "member"))
		return report->mirror_count &&
		       member_read(object, &report->mirror[report->mirror_count - 1]);
	if (object_is(object, "event"))
		event_read(object, report);
	return true;
}

static uint32_t count_of(const struct reply *reply, const char *kind)
{
	uint32_t count = 0;

	for (size_t i = 0; i < reply->count; i++)
		count += object_is(&reply->object[i], kind);
	return count;
}

/* One call in place of four page faults for each mirror. */
static void prefault(void *memory, size_t bytes)
{
	size_t offset = (uintptr_t)memory % (size_t)getpagesize();

	(void)madvise((char *)memory - offset, offset + bytes, MADV_POPULATE_WRITE);
}

int report_parse(const struct reply *reply, struct report *report, struct cm_errmsg *err)
{
	uint32_t mirrors = count_of(reply, "log"), events = count_of(reply, "event");
	bool is_good = reply->count && mirrors <= REPORT_MIRRORS_MAX && events <= REPORT_EVENTS_MAX;

	memset(report, 0, sizeof(*report));
	if (is_good) {
		report->mirror = calloc(mirrors + 1, sizeof(*report->mirror));
		report->event = calloc(events + 1, sizeof(*report->event));
		if (!report->mirror || !report->event) {
			report_free(report);
			cm_err_set(err, "no memory for the report of cmirrord");
			return -ENOMEM;
		}
		prefault(report->mirror, mirrors * sizeof(*report->mirror));
	}
	is_good = is_good && head_read(reply->object, report);
	for (size_t i = 1; is_good && i < reply->count; i++)
		is_good = object_read(&reply->object[i], report);
	if (!is_good) {
		report_free(report);
		cm_err_set(err, "the report of cmirrord is invalid; if it runs another release, "
			   "restart it");
		return -EPROTO;
	}
	report_conclude(report);
	return 0;
}
