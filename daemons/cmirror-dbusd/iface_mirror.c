/* SPDX-License-Identifier: GPL-2.0-only */
/* iface_mirror.c - the mirrors (source: struct report_mirror) and their legs (report_leg). */
#include "daemons/cmirror-dbusd/scene.h"
#include "lib/report/advice.h"

static void get_health(const struct item *item, struct values *values)
{
	value_text(values, report_health_word(item->mirror->health));
}

static void get_warnings(const struct item *item, struct values *values)
{
	const struct report_mirror *m = item->mirror;
	size_t i, count = 0;

	for (i = 0; i < CM_ARRAY_COUNT(m->warning); i++)
		count += m->warning[i][0] != '\0';
	REPORT_EACH_ALARM(alarm, item->scene->report, m->name)
		count++;
	value_number(values, count);
	for (i = 0; i < CM_ARRAY_COUNT(m->warning); i++)
		if (m->warning[i][0])
			value_text(values, m->warning[i]);
	REPORT_EACH_ALARM(alarm, item->scene->report, m->name)
		value_text(values, alarm->text);
}

static void get_percent(const struct item *item, struct values *values)
{
	value_double(values, report_sync_percent(item->mirror));
}

static void get_in_sync(const struct item *item, struct values *values)
{
	value_number(values, report_is_in_sync(item->mirror));
}

static void get_left_bytes(const struct item *item, struct values *values)
{
	value_number(values, report_left_bytes(item->mirror));
}

static void get_log_type(const struct item *item, struct values *values)
{
	value_text(values, item->mirror->is_core ? "core" : "disk");
}

static void get_log_disks(const struct item *item, struct values *values)
{
	value_list(values, item->mirror->log_disks);
}

static void get_log_health(const struct item *item, struct values *values)
{
	value_text(values, item->mirror->is_log_failed ? "failed" : "ok");
}

static void get_log_copies(const struct item *item, struct values *values)
{
	value_number(values, item->mirror->log_copy_count);
	for (uint32_t i = 0; i < item->mirror->log_copy_count; i++) {
		const struct report_leg *copy = &item->mirror->log_copy[i];

		value_number(values, copy->nr);
		value_text(values, copy->name);
		value_list(values, copy->disks);
		value_text(values, report_leg_state_word(copy));
		value_number(values, copy->since_s * SCENE_US_PER_S);
		value_number(values, copy->unreached_by);
	}
}

static void get_degraded(const struct item *item, struct values *values)
{
	value_number(values, report_is_degraded(item->mirror));
}

static void get_commit_waiting(const struct item *item, struct values *values)
{
	value_number(values, report_is_commit_waiting(item->mirror));
}

static void get_advice(const struct item *item, struct values *values)
{
	struct advice_list list;

	advice_collect(item->scene->report, item->mirror, &list);
	value_number(values, list.count);
	for (uint32_t i = 0; i < list.count; i++) {
		value_number(values, list.at[i].is_critical);
		value_text(values, list.at[i].text);
		value_text(values, list.at[i].remedy);
	}
}

static void get_legs(const struct item *item, struct values *values)
{
	scene_put_paths(item->scene, &iface_leg, item->mirror, values);
}

static void get_members(const struct item *item, struct values *values)
{
	const struct report_member *m = item->mirror->member, *end = m + item->mirror->member_count;

	value_number(values, item->mirror->member_count);
	for (; m < end; m++) {
		value_number(values, m->nodeid);
		value_text(values, m->name);
		value_text(values, report_member_state_word(m->state));
		value_text(values, report_client_word(m->client));
		value_number(values, m->is_leg_failed);
		value_number(values, m->is_log_failed);
		value_number(values, item->mirror->is_core);	/* it costs a full resync */
	}
}

static void get_claims(const struct item *item, struct values *values)
{
	const struct report_claim *c = item->mirror->claim, *end = c + item->mirror->claim_count;

	value_number(values, item->mirror->claim_count);
	for (; c < end; c++) {
		value_number(values, c->nodeid);
		value_number(values, c->first);
		value_number(values, c->end);
		value_number(values, c->is_granted);
	}
}

static void get_copiers(const struct item *item, struct values *values)
{
	const struct report_member *m, *end = item->mirror->member + item->mirror->member_count;
	size_t count = 0;

	for (m = item->mirror->member; m < end; m++)
		count += m->copied_bytes || m->copy_bytes_s;
	value_number(values, count);
	for (m = item->mirror->member; m < end; m++) {
		if (!m->copied_bytes && !m->copy_bytes_s)
			continue;
		value_number(values, m->nodeid);
		value_number(values, m->copied_bytes);
		value_number(values, m->copy_bytes_s);
	}
}

static void get_job(const struct item *item, struct values *values)
{
	const struct item *job = scene_job_of(item->scene, item->mirror->uuid);

	value_text(values, job ? job->path : "/");
}

#define OPTIONS	{ "a{sv}", "options" }

const struct iface iface_mirror = {
	.name = IFACE_NAME ".Mirror",
	.prop = (const struct prop[]){
		PROP_MEMBER("Uuid", struct report_mirror, uuid),
		PROP_MEMBER("Name", struct report_mirror, name),
		PROP_MEMBER("DmName", struct report_mirror, top_name),
		PROP_MEMBER("Major", struct report_mirror, major),
		PROP_MEMBER("Minor", struct report_mirror, minor),
		{ "Health", "s", .get = get_health },
		PROP_MEMBER("State", struct report_mirror, state),
		PROP_MEMBER("StateReason", struct report_mirror, why),
		{ "Warnings", "as", .get = get_warnings },
		PROP_MEMBER("SizeBytes", struct report_mirror, size_bytes),
		PROP_MEMBER("RegionSizeBytes", struct report_mirror, region_bytes),
		PROP_MEMBER("RegionCount", struct report_mirror, region_count),
		PROP_MEMBER("SyncKnown", struct report_mirror, is_sync_known),
		{ "InSync", "b", .get = get_in_sync },
		{ "SyncPercent", "d", .get = get_percent },
		PROP_MEMBER("InSyncRegions", struct report_mirror, in_sync_count),
		{ "OutOfSyncBytes", "t", .get = get_left_bytes },
		{ "Legs", "ao", .get = get_legs },
		{ "LogType", "s", .get = get_log_type },
		PROP_MEMBER("LogDevice", struct report_mirror, log_device),
		{ "LogDisks", "as", .get = get_log_disks },
		{ "LogHealth", "s", .get = get_log_health },
		PROP_MEMBER("LogFormat", struct report_mirror, log_format),
		{ "LogCopies", "a(usasstu)", .get = get_log_copies },
		{ "Degraded", "b", .get = get_degraded },
		{ "CommitWaiting", "b", .get = get_commit_waiting },
		PROP_MEMBER("CommitWaitsFor", struct report_mirror, commit_waits_for),
		PROP_MEMBER("CutOffNode", struct report_mirror, cut_off_node),
		{ "Advice", "a(bss)", .get = get_advice },
		PROP_MEMBER("Coordinator", struct report_mirror, coordinator),
		{ "Members", "a(usssbbb)", .get = get_members },
		{ "Claims", "a(uttb)", .get = get_claims },
		{ "Copiers", "a(utt)", .get = get_copiers },
		PROP_MEMBER("RecoveryWaitCause", struct report_mirror, wait_cause),
		PROP_MEMBER("RecoveryWaitReason", struct report_mirror, wait_reason),
		PROP_MEMBER("RecoveryWaitRemedy", struct report_mirror, wait_remedy),
		PROP_MEMBER("ResyncPaused", struct report_mirror, is_paused),
		PROP_MEMBER("ResyncRateLimit", struct report_mirror, limit_bytes_s),
		PROP_MEMBER("ResyncRate", struct report_mirror, copy_bytes_s),
		PROP_MEMBER("ResyncSecondsLeft", struct report_mirror, left_s),
		{ "Job", "o", .get = get_job },
		{},
	},
	.method = (const struct method[]){
		{ "GetStats", METHOD_GET_STATS, .out = { "a{st}", "counters" } },
		{ "PauseResync", METHOD_PAUSE, .in = { OPTIONS } },
		{ "ResumeResync", METHOD_RESUME, .in = { OPTIONS } },
		{ "SetResyncRate", METHOD_LIMIT, .in = { { "t", "bytes_per_second" }, OPTIONS } },
		{ "Dump", METHOD_DUMP, { OPTIONS }, { "s", "text" } },
		{},
	},
};

static void get_leg_mirror(const struct item *item, struct values *values)
{
	value_text(values, scene_mirror_path(item->mirror->uuid).text);
}

static void get_leg_index(const struct item *item, struct values *values)
{
	const struct report_leg *leg = item->source;

	value_number(values, (uint64_t)(leg - item->mirror->leg));
}

static void get_leg_disks(const struct item *item, struct values *values)
{
	const struct report_leg *leg = item->source;

	value_list(values, leg->disks);
}

static void get_leg_health(const struct item *item, struct values *values)
{
	const struct report_leg *leg = item->source;

	value_text(values, report_leg_health_word(leg->health));
}

static void get_leg_state(const struct item *item, struct values *values)
{
	value_text(values, report_leg_state_word(item->source));
}

static void get_leg_since(const struct item *item, struct values *values)
{
	const struct report_leg *leg = item->source;

	value_number(values, leg->since_s * SCENE_US_PER_S);
}

const struct iface iface_leg = {
	.name = IFACE_NAME ".Leg",
	.prop = (const struct prop[]){
		{ "Mirror", "o", .get = get_leg_mirror },
		{ "Index", "u", .get = get_leg_index },
		PROP_MEMBER("Name", struct report_leg, name),
		PROP_MEMBER("Major", struct report_leg, major),
		PROP_MEMBER("Minor", struct report_leg, minor),
		{ "Disks", "as", .get = get_leg_disks },
		{ "Health", "s", .get = get_leg_health },
		{ "State", "s", .get = get_leg_state },
		{ "StateSince", "t", .get = get_leg_since },
		PROP_MEMBER("MissedBytes", struct report_leg, missed_bytes),
		PROP_MEMBER("NeedsFullCopy", struct report_leg, needs_full_copy),
		PROP_MEMBER("UnreachableFrom", struct report_leg, unreached_by),
		{},
	},
};
