/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_json.c - status --json. An interface: cmirrorctl(8) names each key, and while "format"
 * is 1 none goes or changes its meaning. What is not known, or does not apply, is null.
 */
#include "lib/activate/real_layer.h"
#include "lib/daemon/scrub_summary.h"
#include "lib/report/advice.h"
#include "lib/report/overview/doc.h"
#include "lib/report/pools.h"
#include "lib/report/snapshots.h"
#include "tools/ctl/ctl.h"
#include "tools/ctl/ctl_scrub.h"

#define FORMAT	1

static void flag(json_t *json, const char *key, bool value)
{
	doc_set(json, key, json_boolean(value));
}

static void number_if(json_t *json, const char *key, uint64_t value, bool is_known)
{
	doc_set(json, key, is_known ? json_integer((json_int_t)value) : NULL);
}

/* Rounds to two decimals. */
static void percent_if(json_t *json, const char *key, double value, bool is_known)
{
	doc_set(json, key, is_known ? json_real((double)(int64_t)(value * 100 + 0.5) / 100) : NULL);
}

static void nonzero(json_t *json, const char *key, uint64_t value)
{
	number_if(json, key, value, value);
}

static void text(json_t *json, const char *key, const char *value)
{
	doc_set(json, key, *value ? doc_unicode(value) : NULL);
}

static json_t *object_append(json_t *array)
{
	return doc_append(array, json_object());
}

static void node_put(json_t *json, const struct report_node *node)
{
	doc_set_number(json, "id", node->nodeid);
	text(json, "name", node->name);
	text(json, "state", report_node_state_word(node->state));
	text(json, "client", report_client_word(node->client));
	nonzero(json, "protocol_max", node->protocol_max);
}

/* The keys that legs and log copies share. */
static void device_put(json_t *json, const struct report_leg *leg)
{
	char device[24];

	(void)snprintf(device, sizeof(device), "%u:%u", leg->major, leg->minor);
	doc_set_number(json, "index", leg->nr);
	text(json, "name", leg->name);
	text(json, "device", leg->major ? device : "");
	text(json, "disks", leg->disks);
	text(json, "failure_cause", leg->cause ? leg_cause_name(leg->cause) : "");
	text(json, "state", report_leg_state_word(leg));
	nonzero(json, "since", leg->since_s);
	nonzero(json, "unreachable_from", leg->unreached_by);
}

static void leg_put(json_t *json, const struct report_leg *leg)
{
	device_put(json, leg);
	number_if(json, "missed_bytes", leg->missed_bytes, leg->has_state);
	flag(json, "full_copy", leg->needs_full_copy);
	text(json, "health", report_leg_health_word(leg->health));
	text(json, "read_policy", leg->read_policy);
	number_if(json, "reads", leg->reads, *leg->read_policy);
	number_if(json, "read_latency_us",
		  leg->timed_reads ? leg->timed_read_us / leg->timed_reads : 0, leg->timed_reads);
	nonzero(json, "recent_read_latency_us", leg->recent_read_us);
	flag(json, "slow", leg->is_slow);
	nonzero(json, "slow_write_latency_us", leg->slow_write_us);
	number_if(json, "read_errors", leg->read_errors, *leg->read_policy);
	number_if(json, "write_errors", leg->write_errors, *leg->read_policy);
	number_if(json, "rewrites", leg->rewrites, *leg->read_policy);
}

static void member_put(json_t *json, const struct report_member *member)
{
	doc_set_number(json, "node", member->nodeid);
	text(json, "name", member->name);
	text(json, "state", report_member_state_word(member->state));
	text(json, "client", report_client_word(member->client));
	flag(json, "leg_failed", member->is_leg_failed);
	flag(json, "log_failed", member->is_log_failed);
	doc_set_number(json, "copied_bytes", member->copied_bytes);
	doc_set_number(json, "bytes_per_second", member->copy_bytes_s);
}

static void resync_put(json_t *json, const struct report_mirror *mirror)
{
	text(json, "wait_cause", mirror->wait_cause);
	text(json, "wait_reason", mirror->wait_reason);
	text(json, "wait_remedy", mirror->wait_remedy);
	flag(json, "paused", mirror->is_paused);
	nonzero(json, "limit_bytes_per_second", mirror->limit_bytes_s);
	nonzero(json, "started", mirror->resync_since_s);
	number_if(json, "left_bytes", report_left_bytes(mirror), mirror->is_sync_known);
	doc_set_number(json, "bytes_per_second", mirror->copy_bytes_s);
	nonzero(json, "left_seconds", mirror->left_s);
	doc_array(json, "claims");
	for (uint32_t i = 0; i < mirror->claim_count; i++) {
		json_t *claim = object_append(doc_get(json, "claims"));

		doc_set_number(claim, "node", mirror->claim[i].nodeid);
		doc_set_number(claim, "first_region", mirror->claim[i].first);
		doc_set_number(claim, "regions", mirror->claim[i].end - mirror->claim[i].first);
		flag(claim, "granted", mirror->claim[i].is_granted);
	}
}

static void log_put(json_t *json, const struct report_mirror *mirror)
{
	text(json, "type", mirror->is_core ? "core" : "disk");
	text(json, "device", mirror->log_device);
	text(json, "disks", mirror->log_disks);
	flag(json, "failed", mirror->is_log_failed);
	doc_array(json, "copies");
	for (uint32_t i = 0; i < mirror->log_copy_count; i++)
		device_put(object_append(doc_get(json, "copies")), &mirror->log_copy[i]);
}

static void advice_put(json_t *array, const struct report *report,
		       const struct report_mirror *mirror)
{
	struct advice_list list;

	advice_collect(report, mirror, &list);
	for (uint32_t i = 0; i < list.count; i++) {
		json_t *json = object_append(array);

		flag(json, "critical", list.at[i].is_critical);
		text(json, "text", list.at[i].text);
		text(json, "remedy", list.at[i].remedy);
	}
}

static void scrub_put(json_t *json, const char *name)
{
	struct scrub_summary scrub;

	scrub_summary_get(name, &scrub);
	text(json, "state", scrub.state);
	text(json, "action", scrub.action);
	number_if(json, "percent", scrub.percent, *scrub.action);
	nonzero(json, "node", scrub.nodeid);
	text(json, "result", scrub.result);
	nonzero(json, "finished", scrub.finished_s);
	doc_set_number(json, "differing_bytes", scrub.differing_bytes);
	doc_set_number(json, "unreadable_bytes", scrub.unreadable_bytes);
	doc_set_number(json, "repaired_bytes", scrub.repaired_bytes);
	doc_set_number(json, "unused_bytes", scrub.unused_bytes);
	doc_set_number(json, "skipped_bytes", scrub.skipped_bytes);
}

void scrub_json_add(json_t *mirrors, const char *name)
{
	json_t *json = object_append(mirrors);

	text(json, "name", name);
	scrub_put(doc_child(json, "scrub"), name);
}

static void mirror_put(json_t *json, const struct report *report,
		       const struct report_mirror *mirror)
{
	json_t *list;

	text(json, "name", mirror->name);
	text(json, "uuid", mirror->uuid);
	text(json, "health", report_health_word(mirror->health));
	text(json, "state", mirror->state);
	text(json, "waits_for", mirror->why);
	nonzero(json, "size_bytes", mirror->size_bytes);
	doc_set_number(json, "region_bytes", mirror->region_bytes);
	doc_set_number(json, "regions", mirror->region_count);
	number_if(json, "in_sync_regions", mirror->in_sync_count, mirror->is_sync_known);
	percent_if(json, "sync_percent", report_sync_percent(mirror), mirror->is_sync_known);
	nonzero(json, "coordinator", mirror->coordinator);
	nonzero(json, "log_format", mirror->log_format);
	flag(json, "degraded", report_is_degraded(mirror));
	number_if(json, "current_legs", report_current_legs(mirror), mirror->has_leg_states);
	flag(json, "commit_waiting", report_is_commit_waiting(mirror));
	nonzero(json, "commit_waits_for", mirror->commit_waits_for);
	nonzero(json, "cut_off_node", mirror->cut_off_node);
	log_put(doc_child(json, "log"), mirror);
	resync_put(doc_child(json, "resync"), mirror);
	scrub_put(doc_child(json, "scrub"), mirror->name);
	flag(json, "snapshot_store", real_layer_is_store(mirror->dm_name));
	flag(json, "read_balancing", mirror->is_balancing);
	list = doc_array(json, "legs");
	for (uint32_t i = 0; i < mirror->leg_count; i++)
		leg_put(object_append(list), &mirror->leg[i]);
	list = doc_array(json, "members");
	for (uint32_t i = 0; i < mirror->member_count; i++)
		member_put(object_append(list), &mirror->member[i]);
	advice_put(doc_array(json, "advice"), report, mirror);
	list = doc_array(json, "warnings");
	for (size_t i = 0; i < CM_ARRAY_COUNT(mirror->warning) && *mirror->warning[i]; i++)
		doc_append(list, doc_unicode(mirror->warning[i]));
	REPORT_EACH_ALARM(alarm, report, mirror->name)
		doc_append(list, doc_unicode(alarm->text));
}

static void snapshot_put(json_t *json, const struct report_snapshot *snapshot)
{
	struct advice advice;

	(void)report_snapshot_advice(snapshot, &advice);
	text(json, "name", snapshot->name);
	text(json, "uuid", snapshot->uuid);
	text(json, "origin", snapshot->origin);
	text(json, "health", report_snapshot_health_word(snapshot->health));
	text(json, "cause", report_snapshot_cause_word(snapshot));
	text(json, "warning", advice.text);
	text(json, "remedy", advice.remedy);
	doc_set_number(json, "size_bytes", snapshot->size_bytes);
	doc_set_number(json, "chunk_bytes", snapshot->chunk_bytes);
	nonzero(json, "store_bytes", snapshot->store_bytes);
	number_if(json, "used_bytes", snapshot->used_bytes, snapshot->store_bytes);
	percent_if(json, "used_percent", report_snapshot_percent(snapshot), snapshot->store_bytes);
	number_if(json, "exceptions", snapshot->exceptions, snapshot->store_bytes);
	nonzero(json, "server", snapshot->server);
	text(json, "server_name", snapshot->server_name);
	nonzero(json, "port", snapshot->port);
	nonzero(json, "memory_bytes", snapshot->memory_bytes);
	doc_array(json, "nodes");
	for (uint32_t i = 0; i < snapshot->member_count; i++)
		doc_append(doc_get(json, "nodes"), json_integer(snapshot->member[i]));
}

static void pool_put(json_t *json, const struct report_pool *pool)
{
	text(json, "name", pool->name);
	text(json, "uuid", pool->uuid);
	text(json, "state", report_pool_state_word(pool->state));
	doc_set_number(json, "chunk_bytes", pool->chunk_bytes);
	doc_set_number(json, "active_volumes", pool->active_volumes);
	doc_set_number(json, "virtual_bytes", pool->virtual_bytes);
	nonzero(json, "data_bytes", pool->data_bytes);
	number_if(json, "data_used_bytes", pool->data_used_bytes, pool->data_bytes);
	nonzero(json, "metadata_bytes", pool->metadata_bytes);
	number_if(json, "metadata_used_bytes", pool->metadata_used_bytes, pool->data_bytes);
}

static void event_put(json_t *json, const struct report_event *event)
{
	doc_set_number(json, "time", event->time_s);
	text(json, "kind", report_event_word(event->kind));
	nonzero(json, "node", event->nodeid);
	text(json, "uuid", event->uuid);
	number_if(json, "leg", event->leg, *event->leg_state);
	text(json, "state", event->leg_state);
}

static void alarm_put(json_t *json, const struct alarm *alarm)
{
	text(json, "lv", alarm->lv);
	text(json, "kind", alarm->kind);
	doc_set_number(json, "since", alarm->since_s);
	text(json, "text", alarm->text);
	text(json, "remedy", alarm->remedy);
}

void print_json(FILE *out, const struct report *report)
{
	json_auto_t *json = json_object();
	json_t *list;

	doc_set_number(json, "format", FORMAT);
	text(json, "version", report->version);
	doc_set_number(json, "node", report->nodeid);
	flag(json, "quorate", report->is_quorate);
	flag(json, "fencing", report->has_fencing);
	nonzero(json, "protocol", report->protocol);
	text(json, "warning", report->warning);
	list = doc_array(json, "snapshots");
	REPORT_EACH_SNAPSHOT(snapshot, report)
		snapshot_put(object_append(list), snapshot);
	list = doc_array(json, "pools");
	REPORT_EACH_POOL(pool, report)
		pool_put(object_append(list), pool);
	list = doc_array(json, "nodes");
	for (uint32_t i = 0; i < report->node_count; i++)
		node_put(object_append(list), &report->node[i]);
	list = doc_array(json, "mirrors");
	for (uint32_t i = 0; i < report->mirror_count; i++)
		mirror_put(object_append(list), report, &report->mirror[i]);
	list = doc_array(json, "alarms");
	REPORT_EACH_ALARM(alarm, report, NULL)
		alarm_put(object_append(list), alarm);
	list = doc_array(json, "events");
	for (uint32_t i = 0; i < report->event_count; i++)
		event_put(object_append(list), &report->event[i]);
	doc_write(out, json);
}
