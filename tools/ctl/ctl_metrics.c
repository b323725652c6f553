/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_metrics.c - stats --openmetrics (OpenMetrics 1.0, text format). Only gauges and
 * counters: node_exporter's textfile collector reads the older format, which has no other types.
 */
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "lib/daemon/scrub_store.h"
#include "lib/daemon/scrub_summary.h"
#include "lib/report/pools.h"
#include "lib/report/snapshots.h"
#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl_cluster.h"

#define each_mirror(mirror, report) \
	for (const struct report_mirror *mirror = (report)->mirror; \
	     mirror < (report)->mirror + (report)->mirror_count; mirror++)

/* A key of cmirrord's stats, and what it counts. */
struct counter {
	const char *key, *help;
};

static const struct counter of_daemon[] = {
	{"kernel_requests", "Requests from dm-log-userspace."},
	{"kernel_bad", "Invalid requests from the kernel."},
	{"kernel_overruns", "Times that requests of the kernel were lost."},
	{"cluster_sent_msgs", "Messages sent to the cluster."},
	{"cluster_sent_bytes", "Their size."},
	{"cluster_received_msgs", "Messages delivered by the cluster."},
	{"cluster_received_bytes", "Their size."},
	{"cluster_send_retries", "Times that corosync had no room for a message."},
	{"cluster_views", "Changes of the cluster's members."},
};

static const struct counter of_mirror[] = {
	{"requests", "Requests of the kernel to cmirrord."},
	{"marks", "Dirty bits requested for writes."},
	{"marks_hot", "Requested dirty bits that were already set."},
	{"slot_writes", "Pages written to this node's slot of the log."},
	{"oos_writes", "Pages of out-of-sync bits written."},
	{"sent_msgs", "Messages sent to the cluster."},
	{"claims", "Resync ranges that this node has finished."},
	{"claims_failed", "Resync ranges in which no region was synchronized."},
	{"regions_resynced", "Regions that this node has brought in sync."},
	{"leg_flushes", "Flushes of the legs."},
	{"device_errors", "Reads and writes of the log device by cmirrord that failed."},
};

static void family(FILE *out, const char *name, const char *type, const char *help)
{
	fprintf(out, "# TYPE cmirror_%s %s\n# HELP cmirror_%s %s\n", name, type, name, help);
}

/* @labels has a key and a value for each, and ends with a NULL key. */
static void sample_print(FILE *out, const char *name, uint64_t value, const char *const *labels)
{
	fprintf(out, "cmirror_%s", name);
	for (const char *const *at = labels; *at; at += 2) {
		/* A report has only printable ASCII, which JSON escapes as OpenMetrics does. */
		json_auto_t *quoted = doc_unicode(at[1]);

		fprintf(out, "%c%s=", at == labels ? '{' : ',', *at);
		(void)json_dumpf(quoted, out, JSON_ENCODE_ANY);
	}
	fprintf(out, "} %" PRIu64 "\n", value);
}

#define SAMPLE(name, value, ...) \
	sample_print(out, name, value, (const char *const[]){ __VA_ARGS__, NULL })

/* @key NULL: no second label. */
static void sample(FILE *out, const char *name, const struct report_mirror *mirror, const char *key,
		   const char *word, uint64_t value)
{
	SAMPLE(name, value, "mirror", mirror->name, key, word);
}

static void gauge(FILE *out, const char *name, const char *help, uint64_t value)
{
	family(out, name, "gauge", help);
	fprintf(out, "cmirror_%s %" PRIu64 "\n", name, value);
}

static void node_print(FILE *out, const struct report *report)
{
	family(out, "build", "gauge", "The release of cmirrord.");
	SAMPLE("build", 1, "version", report->version);
	gauge(out, "quorate", "1 if this node has quorum.", report->is_quorate);
	gauge(out, "fencing", "1 if dead nodes are fenced.", report->has_fencing);
	gauge(out, "module", "1 if new tables use dm-log-cmirror.", report->has_module);
	family(out, "node_up", "gauge", "1 if that node's cmirrord is a member, 0 if it has left.");
	for (uint32_t i = 0; i < report->node_count; i++)
		SAMPLE("node_up", report->node[i].state == REPORT_NODE_UP, "node",
		       report->node[i].name);
}

#define GAUGE(name, help, is_known, value) do { \
	family(out, name, "gauge", help); \
	each_mirror(mirror, report) \
		if (is_known) \
			sample(out, name, mirror, NULL, NULL, value); \
} while (0)

static void gauges_print(FILE *out, const struct report *report)
{
	GAUGE("mirror_size_bytes", "Size of the mirror.", mirror->size_bytes, mirror->size_bytes);
	GAUGE("mirror_out_of_sync_bytes", "Data still to be synchronized.", mirror->is_sync_known,
	      report_left_bytes(mirror));
	GAUGE("mirror_members", "Nodes on which it is active.", true, mirror->member_count);
	GAUGE("mirror_log_failed", "1 if its log device has failed on any node.", true,
	      mirror->is_log_failed);
	GAUGE("mirror_resync_paused", "1 if its resync is paused.", true, mirror->is_paused);
	GAUGE("mirror_resync_limit_bytes_per_second", "Limit of its resync; 0 is none.", true,
	      mirror->limit_bytes_s);
	GAUGE("mirror_resync_left_seconds", "Estimated time until it is in sync.",
	      mirror->left_s, mirror->left_s);
	GAUGE("mirror_recovery_waiting", "1 if its recovery is waiting.", true,
	      *mirror->wait_cause != 0);
	family(out, "mirror_recovery_wait_cause", "gauge", "1 for what its recovery waits for.");
	each_mirror(mirror, report)
		if (*mirror->wait_cause)
			sample(out, "mirror_recovery_wait_cause", mirror, "cause",
			       mirror->wait_cause, 1);
	family(out, "mirror_health", "gauge", "1 for its health, 0 for the others.");
	each_mirror(mirror, report)
		for (enum report_health health = 0; health <= REPORT_HEALTH_NO_QUORUM; health++)
			sample(out, "mirror_health", mirror, "health", report_health_word(health),
			       mirror->health == health);
	family(out, "mirror_leg_failed", "gauge", "1 if that leg has failed on this node.");
	each_mirror(mirror, report)
		for (uint32_t i = 0; i < mirror->leg_count; i++)
			if (mirror->leg[i].health != REPORT_LEG_UNKNOWN)
				sample(out, "mirror_leg_failed", mirror, "leg", mirror->leg[i].name,
				       mirror->leg[i].health != REPORT_LEG_OK);
}

#define LEG_COUNTER(what, help, field) do { \
	family(out, "mirror_leg_" what, "counter", help); \
	each_mirror(mirror, report) \
		for (uint32_t i = 0; i < mirror->leg_count; i++) \
			if (*mirror->leg[i].read_policy) \
				sample(out, "mirror_leg_" what "_total", mirror, "leg", \
				       mirror->leg[i].name, mirror->leg[i].field); \
} while (0)

static void reads_print(FILE *out, const struct report *report)
{
	GAUGE("mirror_read_balancing", "1 if this node spreads reads over the legs.", true,
	      mirror->is_balancing);
	LEG_COUNTER("reads", "Reads that this node sent to the leg.", reads);
	LEG_COUNTER("timed_reads", "Reads of the leg that were timed.", timed_reads);
	LEG_COUNTER("timed_read_microseconds", "Total time of the timed reads.", timed_read_us);
	LEG_COUNTER("read_errors", "Reads of the leg that failed.", read_errors);
	LEG_COUNTER("write_errors", "Writes and flushes of the leg that failed.", write_errors);
	LEG_COUNTER("rewrites", "Unreadable ranges rewritten from another leg.", rewrites);
}

static void state_samples(FILE *out, const char *name, const struct report_mirror *mirror,
			  const char *key, const struct report_leg *leg)
{
	for (enum leg_condition state = 0; leg->has_state && state < LEG_CONDITION_END; state++)
		SAMPLE(name, leg->condition == state, "mirror", mirror->name, key, leg->name,
		       "state", leg_condition_name(state));
}

/* @kind is leg or log_copy. */
#define each_of(kind, item) \
	each_mirror(mirror, report) \
		for (const struct report_leg *item = mirror->kind; \
		     item < mirror->kind + mirror->kind##_count; item++)

#define STATE_GAUGE(kind, what, help, field) do { \
	family(out, "mirror_" #kind "_" what, "gauge", help); \
	each_of(kind, item) \
		if (item->has_state) \
			sample(out, "mirror_" #kind "_" what, mirror, #kind, item->name, \
			       item->field); \
} while (0)

/* The disks are a series of their own, so that the others continue when a PV goes or is renamed. */
#define STATES(kind) do { \
	family(out, "mirror_" #kind "_state", "gauge", "1 for its state, 0 for the others."); \
	each_of(kind, item) \
		state_samples(out, "mirror_" #kind "_state", mirror, #kind, item); \
	family(out, "mirror_" #kind "_disks", "gauge", "1, with its PVs as a label."); \
	each_of(kind, item) \
		SAMPLE("mirror_" #kind "_disks", 1, "mirror", mirror->name, #kind, item->name, \
		       "disks", item->disks); \
	STATE_GAUGE(kind, "since_timestamp_seconds", "Its last change of state, or 0.", since_s); \
	STATE_GAUGE(kind, "unreachable_from", "A node id that lacks it, or 0.", unreached_by); \
} while (0)

static void leg_states_print(FILE *out, const struct report *report)
{
	GAUGE("mirror_log_format", "Format of its log; 0 is a core log.", true, mirror->log_format);
	GAUGE("mirror_degraded", "1 if a leg or log copy is out of use or rebuilding.",
	      mirror->has_leg_states, report_is_degraded(mirror));
	GAUGE("mirror_current_legs", "Legs that hold every write.", mirror->has_leg_states,
	      report_current_legs(mirror));
	GAUGE("mirror_commit_waiting", "1 while a change of leg states is not committed.",
	      mirror->has_leg_states, report_is_commit_waiting(mirror));
	GAUGE("mirror_commit_waits_for", "A node id that the commit waits for, or 0.",
	      mirror->has_leg_states, mirror->commit_waits_for);
	GAUGE("mirror_cut_off_node", "A node id that reaches no current leg, or 0.",
	      mirror->has_leg_states, mirror->cut_off_node);
	STATES(leg);
	STATE_GAUGE(leg, "slow", "1 if this node avoids reading it because it is slow.", is_slow);
	STATE_GAUGE(leg, "slow_writes", "1 if its writes are slow.", slow_write_us != 0);
	STATE_GAUGE(leg, "missed_bytes", "Data still to be copied to the leg.", missed_bytes);
	STATES(log_copy);
}

#define POOL_METRIC(field, help) do { \
	family(out, "pool_" #field, "gauge", help); \
	REPORT_EACH_POOL(pool, report) \
		if (pool->data_bytes) \
			SAMPLE("pool_" #field, pool->field, "pool", pool->name); \
} while (0)

/* Only the node that runs a pool gives its sizes, so sums over the cluster count it once. */
static void pools_print(FILE *out, const struct report *report)
{
	family(out, "pool_state", "gauge", "1 for its state on this node, 0 for the others.");
	REPORT_EACH_POOL(pool, report)
		for (enum report_pool_state state = 0; state < REPORT_POOL_STATE_COUNT; state++)
			SAMPLE("pool_state", pool->state == state, "pool", pool->name, "state",
			       report_pool_state_word(state));
	POOL_METRIC(virtual_bytes, "Size of the thin pool's volumes, without their snapshots.");
	POOL_METRIC(data_bytes, "Size of the thin pool.");
	POOL_METRIC(data_used_bytes, "Space used in the thin pool.");
	POOL_METRIC(metadata_bytes, "Size of the thin pool's metadata.");
	POOL_METRIC(metadata_used_bytes, "Space used in the thin pool's metadata.");
}

#define SNAPSHOT_METRIC(field, type, suffix, help) do { \
	family(out, "snapshot_" #field, type, help); \
	REPORT_EACH_SNAPSHOT(snapshot, report) \
		if (snapshot->health != SNAPSHOT_HEALTH_UNKNOWN) \
			SAMPLE("snapshot_" #field suffix, snapshot->field, "snapshot", \
			       snapshot->name, "origin", snapshot->origin); \
} while (0)

static void snapshots_print(FILE *out, const struct report *report)
{
	family(out, "snapshot_health", "gauge", "1 for its health, 0 for the others.");
	REPORT_EACH_SNAPSHOT(snapshot, report)
		for (enum snapshot_health health = 0; health < SNAPSHOT_HEALTH_COUNT; health++)
			SAMPLE("snapshot_health", snapshot->health == health, "snapshot",
			       snapshot->name, "origin", snapshot->origin, "health",
			       report_snapshot_health_word(health));
	SNAPSHOT_METRIC(store_bytes, "gauge", "", "Size of the snapshot's store.");
	SNAPSHOT_METRIC(used_bytes, "gauge", "", "Space used in the store, including metadata.");
	SNAPSHOT_METRIC(server, "gauge", "", "Node id of the active server, or 0.");
	SNAPSHOT_METRIC(memory_bytes, "gauge", "", "Memory that csnapd uses for it on this node.");
	SNAPSHOT_METRIC(requests, "counter", "_total", "Requests served by this node.");
	SNAPSHOT_METRIC(copies, "counter", "_total", "Copies to the store made by this node.");
	SNAPSHOT_METRIC(commits, "counter", "_total", "Metadata commits made by this node.");
}

struct scrubs {
	size_t count;
	struct named_scrub {
		struct scrub_mirror mirror;
		struct scrub_summary summary;
	} *at;
};

static void scrub_add(void *ctx, const struct scrub_mirror *mirror)
{
	struct scrubs *scrubs = ctx;
	struct named_scrub *all = reallocarray(scrubs->at, scrubs->count + 1, sizeof(*all));

	if (!all)
		return;
	scrubs->at = all;
	all[scrubs->count].mirror = *mirror;
	scrub_summary_get(mirror->name, &all[scrubs->count++].summary);
}

#define SCRUB_METRIC(metric, field, help) do { \
	family(out, "scrub_" metric, "gauge", help); \
	for (size_t i = 0; i < scrubs.count; i++) \
		SAMPLE("scrub_" metric, (uint64_t)scrubs.at[i].summary.field, "mirror", \
		       scrubs.at[i].mirror.name); \
} while (0)

/* Also of the mirrors that are not active on this node. */
static void scrubs_print(FILE *out)
{
	struct scrubs scrubs = {.count = 0};

	scrub_mirror_each(scrub_add, &scrubs);
	SCRUB_METRIC("finished_timestamp_seconds", finished_s, "End of the last scrub, or 0.");
	SCRUB_METRIC("queued_timestamp_seconds", requested_s, "Of the unfinished scrub, or 0.");
	SCRUB_METRIC("progress_percent", percent, "Of the unfinished scrub.");
	SCRUB_METRIC("differing_bytes", differing_bytes, "Data that differs between the legs.");
	SCRUB_METRIC("unreadable_bytes", unreadable_bytes, "Bad sectors that were not repaired.");
	SCRUB_METRIC("repaired_bytes", repaired_bytes, "Rewritten by the last scrub.");
	SCRUB_METRIC("unused_bytes", unused_bytes, "Differences in blocks that may be unused.");
	SCRUB_METRIC("skipped_bytes", skipped_bytes, "Not compared by the last scrub.");
	free(scrubs.at);
}

static void alarms_print(FILE *out, const struct report *report)
{
	gauge(out, "alarms", "Number of alarms on this node.", report->alarm_count);
	family(out, "alarm", "gauge", "1 while the LV has an alarm of that kind.");
	REPORT_EACH_ALARM(alarm, report, NULL)
		SAMPLE("alarm", 1, "lv", alarm->lv, "kind", alarm->kind);
}

static void counter_print(FILE *out, const struct report *report, const struct reply *stats,
			  const struct counter *counter)
{
	const struct report_mirror *mirror;
	char name[64];

	(void)snprintf(name, sizeof(name), "mirror_%s", counter->key);
	family(out, name, "counter", counter->help);
	(void)snprintf(name, sizeof(name), "mirror_%s_total", counter->key);
	for (const struct object *log = stats->object; log < stats->object + stats->count; log++) {
		mirror = report_mirror_find(report, object_get(log, "log"));
		if (mirror)
			sample(out, name, mirror, NULL, NULL, object_number(log, counter->key));
	}
}

static void arrays_print(FILE *out, const json_t *view, const char *key, const char *help)
{
	char name[32];

	(void)snprintf(name, sizeof(name), "array_%s", key);
	family(out, name, "gauge", help);
	DOC_EACH(array, doc_get(view, "arrays")) {
		json_auto_t *by_vg = json_object();

		/* A report of the previous release has no sizes. */
		DOC_EACH(pv, doc_get(array, "pvs"))
			if (doc_get(pv, key))
				doc_set_number(by_vg, doc_text(pv, "vg"), doc_number(pv, key) +
					       doc_number(by_vg, doc_text(pv, "vg")));
		DOC_EACH_MEMBER(bytes, by_vg)
			SAMPLE(name, doc_number(by_vg, DOC_KEY(bytes)), "array",
			       doc_text(array, "name"), "vg", DOC_KEY(bytes));
	}
}

static void space_print(FILE *out, const json_t *view)
{
	arrays_print(out, view, "size_bytes", "Space that the VG has on the array.");
	arrays_print(out, view, "free_bytes", "The part of it that LVM can still allocate.");
	family(out, "vg_mirror_free_bytes", "gauge",
	       "Total size of the mirrors that still fit, also on arrays that are away.");
	DOC_EACH(vg, doc_get(view, "vgs"))
		SAMPLE("vg_mirror_free_bytes", doc_number(vg, "mirror_free_bytes"), "vg",
		       doc_text(vg, "name"));
}

void print_cluster_metrics(FILE *out, const json_t *view)
{
	json_auto_t *counts = json_object();

	DOC_EACH(problem, doc_get(view, "problems"))
		doc_count(doc_child(counts, doc_text(problem, "kind")),
			  doc_text(problem, "severity"));
	gauge(out, "cluster_ok", "1 if the cluster has no problem.", doc_is(view, "health", "ok"));
	family(out, "problems", "gauge", "Problems of the whole cluster, as this node sees them.");
	DOC_EACH_MEMBER(kind, counts)
		DOC_EACH_MEMBER(severity, kind)
			SAMPLE("problems", doc_number(kind, DOC_KEY(severity)), "kind",
			       DOC_KEY(kind), "severity", DOC_KEY(severity), "class",
			       finding_class_word(finding_class(finding_of(DOC_KEY(kind)))));
	space_print(out, view);
}

void print_metrics(FILE *out, const struct report *report, const struct reply *stats)
{
	gauge(out, "up", "1 if cmirrord has answered.", report != NULL);
	gauge(out, "collected_timestamp_seconds", "When these metrics were collected.",
	      (uint64_t)time(NULL));
	if (report) {
		node_print(out, report);
		gauges_print(out, report);
		leg_states_print(out, report);
		reads_print(out, report);
		snapshots_print(out, report);
		pools_print(out, report);
		scrubs_print(out);
		alarms_print(out, report);
	}
	for (size_t i = 0; report && stats->count && i < CM_ARRAY_COUNT(of_daemon); i++) {
		family(out, of_daemon[i].key, "counter", of_daemon[i].help);
		fprintf(out, "cmirror_%s_total %" PRIu64 "\n", of_daemon[i].key,
			object_number(stats->object, of_daemon[i].key));
	}
	for (size_t i = 0; report && stats->count && i < CM_ARRAY_COUNT(of_mirror); i++)
		counter_print(out, report, stats, &of_mirror[i]);
	fputs("# EOF\n", out);
}
