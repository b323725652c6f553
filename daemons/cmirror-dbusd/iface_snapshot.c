/* SPDX-License-Identifier: GPL-2.0-only */
/* iface_snapshot.c - a cluster snapshot (source: struct report_snapshot). */
#include "daemons/cmirror-dbusd/scene.h"
#include "lib/report/snapshots.h"

static void get_health(const struct item *item, struct values *values)
{
	const struct report_snapshot *snapshot = item->source;

	value_text(values, report_snapshot_health_word(snapshot->health));
}

static void get_cause(const struct item *item, struct values *values)
{
	value_text(values, report_snapshot_cause_word(item->source));
}

static void get_warning(const struct item *item, struct values *values)
{
	struct advice advice;

	(void)report_snapshot_advice(item->source, &advice);
	value_text(values, advice.text);
}

static void get_remedy(const struct item *item, struct values *values)
{
	struct advice advice;

	(void)report_snapshot_advice(item->source, &advice);
	value_text(values, advice.remedy);
}

static void get_percent(const struct item *item, struct values *values)
{
	value_double(values, report_snapshot_percent(item->source));
}

static void get_node_ids(const struct item *item, struct values *values)
{
	const struct report_snapshot *snapshot = item->source;

	value_number(values, snapshot->member_count);
	for (uint32_t i = 0; i < snapshot->member_count; i++)
		value_number(values, snapshot->member[i]);
}

const struct iface iface_snapshot = {
	.name = IFACE_NAME ".Snapshot",
	.prop = (const struct prop[]){
		PROP_MEMBER("Uuid", struct report_snapshot, uuid),
		PROP_MEMBER("Name", struct report_snapshot, name),
		PROP_MEMBER("Origin", struct report_snapshot, origin),
		{ "Health", "s", .get = get_health },
		{ "Cause", "s", .get = get_cause },
		{ "Warning", "s", .get = get_warning },
		{ "Remedy", "s", .get = get_remedy },
		PROP_MEMBER("SizeBytes", struct report_snapshot, size_bytes),
		PROP_MEMBER("ChunkBytes", struct report_snapshot, chunk_bytes),
		PROP_MEMBER("StoreBytes", struct report_snapshot, store_bytes),
		PROP_MEMBER("UsedBytes", struct report_snapshot, used_bytes),
		{ "UsedPercent", "d", .get = get_percent },
		PROP_MEMBER("ServerId", struct report_snapshot, server),
		PROP_MEMBER("ServerName", struct report_snapshot, server_name),
		{ "NodeIds", "au", .get = get_node_ids },
		{},
	},
};
