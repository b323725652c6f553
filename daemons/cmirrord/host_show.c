/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_show.c - status, report, stats and dump. The keys are an interface: lib/report, clvmd and
 * tests read them.
 */
#include "daemons/cmirrord/host.h"

#include <stdio.h>
#include <string.h>

#include "daemons/cmirrord/node_names.h"
#include "daemons/cmirrord/runs.h"

/* Static: a struct cml_status is some KiB. One thread. */
static struct cml_status show;

/* Each adds to the one before. The module's counters cost a request for each log. */
enum detail { DETAIL_LEVELS, DETAIL_LEGS, DETAIL_MODULE };

static void show_node(struct host *host, struct ctl_conn *conn);
static void show_peers(struct host *host, struct ctl_conn *conn);
static void show_log(struct ctl_conn *conn, const struct mlog *mlog, enum detail detail);
static void show_member(struct host *host, struct ctl_conn *conn, const struct mlog *mlog,
			const struct cml_member *member);
static void show_log_stats(struct ctl_conn *conn, const struct mlog *mlog);
static bool is_wanted(const struct mlog *mlog, const char *uuid);

static void put_u64(struct ctl_conn *conn, const char *key, uint64_t value)
{
	ctl_put(conn, key, "%llu", (unsigned long long)value);
}

static const char *client_name(uint8_t client)
{
	return client == WIRE_CLIENT_CONNECTOR ? "connector" :
	       client == WIRE_CLIENT_KMOD ? "kmod" : "unknown";
}

static const char *fencing_name(const struct host *host)
{
	return clu_fencing_on(host->clu) ? "on" : "OFF";
}

void host_show_status(struct host *host, struct ctl_conn *conn, const char *uuid,
		      bool asks_kernel, uint64_t since_ms)
{
	uint32_t i, m;

	ctl_ok(conn);
	show_node(host, conn);
	if (asks_kernel)
		show_peers(host, conn);
	for (i = 0; i < host->mlog_count; i++) {
		if (!is_wanted(host->mlog[i], uuid) ||
		    !log_has_news(&host->mlog[i]->news, host->mlog[i]->cml, since_ms,
				  loop_now_ms(host->loop)))
			continue;
		cml_status(host->mlog[i]->cml, &show);
		show_log(conn, host->mlog[i], asks_kernel ? DETAIL_MODULE : DETAIL_LEVELS);
		for (m = 0; m < show.member_count; m++)
			show_member(host, conn, host->mlog[i], &show.member[m]);
	}
}

static void show_node(struct host *host, struct ctl_conn *conn)
{
	char members[CLU_NODES_MAX * 12] = "";
	struct cmn_room room = cmn_room(host->cmn);
	struct cm_errmsg err = {.text = ""};
	size_t at = 0;
	uint32_t i;

	for (i = 0; i < host->view.member_count && at < sizeof(members); i++)
		at += (size_t)snprintf(members + at, sizeof(members) - at, "%s%u", i ? "," : "",
				       host->view.member[i]);
	ctl_put(conn, "cmirrord", "1");
	ctl_put(conn, "version", "%s", CM_VERSION);
	ctl_put(conn, "provider", "%s", clu_provider(host->clu));
	put_u64(conn, "nodeid", clu_nodeid(host->clu));
	ctl_put(conn, "node_name", "%s", clu_node_name(host->clu, clu_nodeid(host->clu)));
	put_u64(conn, "quorate", host->view.quorate);
	put_u64(conn, "usable", host->view.usable);
	put_u64(conn, "node_lock", host->has_node_lock);
	put_u64(conn, "protocol", WIRE_VERSION);
	put_u64(conn, "protocol_max", WIRE_VERSION);
	put_u64(conn, "log_format_max", 2);	/* or a clvmd of 0.4.0 objects to format 2 */
	put_u64(conn, "view", host->view.nr);
	ctl_put(conn, "fencing", "%s", fencing_name(host));
	ctl_put(conn, "client", "%s", host->kmc ? "kmod" : host->kch_ops->name);
	ctl_put(conn, "members", "%s", members);
	for (i = 0, at = 0; i < CMN_NODES_MAX && at < sizeof(members); i++)
		if (cmn_proxy_principal(host->cmn, i))
			at += (size_t)snprintf(members + at, sizeof(members) - at, "%s%u",
					       at ? "," : "", cmn_proxy_principal(host->cmn, i));
	if (at)
		ctl_put(conn, "proxy_for", "%s", members);
	put_u64(conn, "proxy_logs", cmn_proxy_count(host->cmn));
	if (cmn_proxy_has_gap(host->cmn))
		ctl_put(conn, "proxy_gap", "1");
	put_u64(conn, "logs", host->mlog_count);
	put_u64(conn, "cluster_logs", room.used);
	put_u64(conn, "cluster_logs_max", room.limit);
	put_u64(conn, "orphans", host->orphan_left);
	if (host->is_fenced)
		ctl_put(conn, "warning", "this node is stopped: reboot it");
	else if (cmn_check(host->cmn, &err))
		ctl_put(conn, "warning", "%s", node_names_expand(host->clu, err.text).text);
}

static void show_peer(struct host *host, struct ctl_conn *conn, uint32_t nodeid, const char *state)
{
	const struct wire_hello *hello = cmn_hello_of(host->cmn, nodeid);

	ctl_next_object(conn);
	put_u64(conn, "peer", nodeid);
	ctl_put(conn, "name", "%s", clu_node_name(host->clu, nodeid));
	ctl_put(conn, "state", "%s", state);
	if (!hello)
		return;
	put_u64(conn, "protocol_min", hello->proto_min);
	put_u64(conn, "protocol_max", hello->proto_max);
	ctl_put(conn, "client", "%s", client_name(hello->client));
	ctl_put(conn, "fencing", "%s", hello->fencing == WIRE_FENCING_ON ? "on" : "OFF");
}

static void show_peers(struct host *host, struct ctl_conn *conn)
{
	for (uint32_t i = 0; i < host->view.member_count; i++)
		show_peer(host, conn, host->view.member[i], "up");
}

static void show_log(struct ctl_conn *conn, const struct mlog *mlog, enum detail detail)
{
	struct cmirror_stats module = {.slot_writes = 0};
	uint64_t marks = show.mark_count;
	uint32_t i;

	ctl_next_object(conn);
	ctl_put(conn, "log", "%s", mlog->uuid);
	ctl_put(conn, "name", "%s", outside_name(mlog->outside));
	ctl_put(conn, "type", "%s", mlog->ctr.type_word);
	ctl_put(conn, "device", "%s", mlog->ctr.dev);
	ctl_put(conn, "state", "%s", cml_state_name(show.state));
	ctl_put(conn, "why", "%s", node_names_expand(mlog->host->clu, show.why).text);
	put_u64(conn, "region_count", show.region_count);
	put_u64(conn, "region_size_sect", show.region_size_sect);
	put_u64(conn, "in_sync_count", show.in_sync_count);
	put_u64(conn, "coordinator", show.coordinator);
	put_u64(conn, "owns_oos", show.owns_oos);
	put_u64(conn, "gen", show.gen);
	put_u64(conn, "epoch", show.epoch);
	put_u64(conn, "log_failed", show.log_failed);
	put_u64(conn, "log_io", mlog_io_count(mlog));
	put_u64(conn, "claims", show.claim_count);
	put_u64(conn, "own_claims", show.own_claim_count);
	put_u64(conn, "unproven", show.unproven_count);
	if (detail == DETAIL_MODULE)
		marks += host_kmod_stats(mlog->host, mlog, &module);
	put_u64(conn, "marks", marks);
	put_u64(conn, "instances", mlog->inst_count);
	put_u64(conn, "requests", show.stats.requests);
	put_u64(conn, "log_writes", show.stats.slot_writes + module.slot_writes +
		show.stats.oos_writes + show.stats.sb_writes);
	put_u64(conn, "paused", cml_throttle(mlog->cml, WIRE_THROTTLE_PAUSE));
	put_u64(conn, "limit_kib_s", cml_throttle(mlog->cml, WIRE_THROTTLE_RATE));
	put_u64(conn, "suspect_sent", show.is_suspect_sent);
	if (detail >= DETAIL_LEGS)	/* levels is polled, and these keys would double its size */
		host_legs_show(conn, mlog);
	host_show_wait(conn, mlog);
	if (mlog->host->conf.allow_no_fencing && !clu_fencing_on(mlog->host->clu))
		ctl_put(conn, "warning", "fencing is off: data is at risk when a node hangs");
	else if (show.holds_writes)
		ctl_put(conn, "warning",
			"writes are held here until the table is reloaded: lvchange --refresh");
	for (i = 0; i < show.member_count; i++)
		if (show.member[i].needs_resume) {
			ctl_put(conn, "warning", "recovery waits for clvmd on %s",
				clu_node_name(mlog->host->clu, show.member[i].nodeid));
			break;
		}
}

static void show_member(struct host *host, struct ctl_conn *conn, const struct mlog *mlog,
			const struct cml_member *member)
{
	ctl_next_object(conn);
	put_u64(conn, "member", member->nodeid);
	ctl_put(conn, "log", "%s", mlog->uuid);
	ctl_put(conn, "name", "%s", clu_node_name(host->clu, member->nodeid));
	put_u64(conn, "whole", member->is_whole);
	put_u64(conn, "gone", member->is_gone);
	put_u64(conn, "needs_resume", member->needs_resume);
	put_u64(conn, "leg_failed", member->leg_failed);
	put_u64(conn, "log_failed", member->log_failed);
	if (member->nodeid == clu_nodeid(host->clu)) {
		put_u64(conn, "needs_reload", show.needs_reload);
		put_u64(conn, "passed_by", show.has_passed_by);
	}
	if (member->slot == 0xffffffffu)
		ctl_put(conn, "slot", "none");
	else
		put_u64(conn, "slot", member->slot);
	ctl_put(conn, "client", "%s", client_name(member->client));
}

/* ---- report ---- */

static void report_lost(struct host *host, struct ctl_conn *conn, const struct notice_fate *fate)
{
	for (uint32_t i = 0; i < host->view.member_count; i++)
		if (host->view.member[i] == fate->nodeid)
			return;
	if (fate->nodeid && !fate->is_back)
		show_peer(host, conn, fate->nodeid, fate->is_fenced ? "fenced" : "lost");
}

static void report_log(struct host *host, struct ctl_conn *conn, const struct mlog *mlog,
		       enum detail detail)
{
	const struct notice_copier *copier;
	uint64_t region_bytes;

	cml_status(mlog->cml, &show);
	region_bytes = show.region_size_sect * 512ull;
	show_log(conn, mlog, detail);
	put_u64(conn, "whole", show.is_whole);
	put_u64(conn, "sent_msgs", show.stats.sent_msgs);
	put_u64(conn, "resync_since_s", mlog->resync.since_s);
	for (uint32_t i = 0; i < show.claim_count; i++)
		ctl_put(conn, "claim", "%u %d %llu %llu", show.claim[i].nodeid,
			show.claim[i].is_granted, (unsigned long long)show.claim[i].lo,
			(unsigned long long)show.claim[i].hi);
	for (uint32_t i = 0; i < show.member_count; i++) {
		copier = notice_copier_find(&mlog->resync, show.member[i].nodeid);
		show_member(host, conn, mlog, &show.member[i]);
		put_u64(conn, "copied_bytes", copier ? copier->count * region_bytes : 0);
		put_u64(conn, "copy_bytes_s", notice_bytes_s(&mlog->resync, copier, region_bytes,
							     loop_now_ms(host->loop)));
	}
}

static void report_events(const struct notices *notices, struct ctl_conn *conn, uint64_t after)
{
	if (notices->last > NOTICE_EVENTS && after < notices->last - NOTICE_EVENTS)
		after = notices->last - NOTICE_EVENTS;
	while (after < notices->last) {
		const struct notice_event *event = &notices->event[++after % NOTICE_EVENTS];

		ctl_next_object(conn);
		put_u64(conn, "event", after);
		put_u64(conn, "time_s", event->time_s);
		ctl_put(conn, "kind", "%s", event->kind);
		put_u64(conn, "nodeid", event->nodeid);
		ctl_put(conn, "uuid", "%s", event->uuid);
		if (event->condition) {
			put_u64(conn, "leg", event->leg);
			ctl_put(conn, "condition", "%s", event->condition);
		}
	}
}

void host_show_report(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct cm_errmsg ignored;
	uint64_t life, after;

	if (ctl_req_get_u64(req, "life", UINT64_MAX, &life, &ignored) || life != host->life ||
	    ctl_req_get_u64(req, "after", UINT64_MAX, &after, &ignored))
		after = 0;
	ctl_ok(conn);
	show_node(host, conn);
	put_u64(conn, "life", host->life);
	put_u64(conn, "event_last", host->notices.last);
	show_peers(host, conn);
	for (uint32_t i = 0; i < CMN_NODES_MAX; i++)
		report_lost(host, conn, &host->notices.fate[i]);
	for (uint32_t i = 0; i < host->mlog_count; i++)
		report_log(host, conn, host->mlog[i],
			   ctl_req_get(req, "brief") ? DETAIL_LEGS : DETAIL_MODULE);
	report_events(&host->notices, conn, after);
}

/* ---- stats, dump ---- */

void host_show_stats(struct host *host, struct ctl_conn *conn, const char *uuid)
{
	struct clu_stats clu;
	struct kch_stats kch;
	uint32_t i;

	clu_stats(host->clu, &clu);
	host->kch_ops->stats(host->kch, &kch);
	ctl_ok(conn);
	ctl_put(conn, "cmirrord", "1");
	put_u64(conn, "kernel_requests", kch.requests);
	put_u64(conn, "kernel_bad", kch.bad);
	put_u64(conn, "kernel_replies", kch.replies);
	put_u64(conn, "kernel_overruns", kch.overruns);
	put_u64(conn, "cluster_sent_msgs", clu.sent_msgs);
	put_u64(conn, "cluster_sent_bytes", clu.sent_bytes);
	put_u64(conn, "cluster_received_msgs", clu.received_msgs);
	put_u64(conn, "cluster_received_bytes", clu.received_bytes);
	put_u64(conn, "cluster_send_retries", clu.send_retries);
	put_u64(conn, "cluster_views", clu.views);
	for (i = 0; i < host->mlog_count; i++)
		if (is_wanted(host->mlog[i], uuid))
			show_log_stats(conn, host->mlog[i]);
}

static void show_log_stats(struct ctl_conn *conn, const struct mlog *mlog)
{
	struct store_stats store = log_copies_stats(&mlog->copies);
	const struct cml_stats *stats = &show.stats;
	struct cmirror_stats module;

	cml_status(mlog->cml, &show);
	(void)host_kmod_stats(mlog->host, mlog, &module);
	ctl_next_object(conn);
	ctl_put(conn, "log", "%s", mlog->uuid);
	ctl_put(conn, "name", "%s", outside_name(mlog->outside));
	put_u64(conn, "requests", stats->requests);
	put_u64(conn, "replies", stats->replies);
	put_u64(conn, "retries", stats->retries);
	put_u64(conn, "marks", stats->marks + module.marks);
	put_u64(conn, "marks_hot", stats->marks_hot + module.marks_hot);
	put_u64(conn, "slot_writes", stats->slot_writes + module.slot_writes);
	put_u64(conn, "mark_batches", module.mark_batches);
	put_u64(conn, "oos_writes", stats->oos_writes);
	put_u64(conn, "sb_writes", stats->sb_writes);
	put_u64(conn, "page_reads", stats->reads);
	put_u64(conn, "sent_msgs", stats->sent_msgs);
	put_u64(conn, "received_msgs", stats->received_msgs);
	put_u64(conn, "claims", stats->claims);
	put_u64(conn, "claims_failed", stats->claims_failed);
	put_u64(conn, "regions_resynced", stats->regions_resynced);
	put_u64(conn, "voids", stats->voids);
	put_u64(conn, "leg_flushes", stats->leg_flushes + module.clear_batches);
	put_u64(conn, "module_news", module.news);
	put_u64(conn, "module_commands", module.told);
	put_u64(conn, "module_held", module.held);
	put_u64(conn, "device_reads", store.reads);
	put_u64(conn, "device_read_bytes", store.read_bytes);
	put_u64(conn, "device_writes", store.writes);
	put_u64(conn, "device_write_bytes", store.write_bytes);
	put_u64(conn, "device_errors", store.errors);
}

/* Runs of regions with the same three bits; whole bitmaps would be megabytes. */
static void show_regions(struct ctl_conn *conn, const struct cml *cml)
{
	struct region_run run = {.to = 0};

	for (unsigned int lines = 0; run.to < show.region_count && lines < 10000; lines++) {
		run = runs_at(cml, &show, run.to);
		ctl_put(conn, "regions", "%llu-%llu %s%s%s", (unsigned long long)run.from,
			(unsigned long long)run.to - 1, run.is_oos ? "out-of-sync" : "in-sync",
			run.is_marked ? " marked" : "", run.is_claimed ? " claimed" : "");
	}
}

void host_show_dump(struct host *host, struct ctl_conn *conn, const char *uuid)
{
	const struct mlog *mlog;
	uint32_t i, n;

	ctl_ok(conn);
	show_node(host, conn);
	for (i = 0; i < host->mlog_count; i++) {
		mlog = host->mlog[i];
		if (!is_wanted(mlog, uuid))
			continue;
		cml_status(mlog->cml, &show);
		show_log(conn, mlog, DETAIL_MODULE);
		ctl_put(conn, "hash", "%016llx", (unsigned long long)cml_hash(mlog->cml));
		ctl_put(conn, "args", "%s", mlog->persist.head->args);
		for (n = 0; n < CML_LUIDS_MAX; n++)
			if (mlog->persist.head->luid[n])
				ctl_put(conn, "luid", "%llx%s",
					(unsigned long long)mlog->persist.head->luid[n],
					mlog->persist.head->is_running[n] ? " running" : "");
		show_regions(conn, mlog->cml);
		for (n = 0; n < show.member_count; n++)
			show_member(host, conn, mlog, &show.member[n]);
	}
}

static bool is_wanted(const struct mlog *mlog, const char *uuid)
{
	return !uuid || !strcmp(mlog->uuid, uuid);
}
