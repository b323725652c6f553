/* SPDX-License-Identifier: GPL-2.0-only */
/* iface_manager.c - the manager (source: struct report) and the nodes (struct report_node). */
#include "daemons/cmirror-dbusd/scene.h"
#include "lib/daemon/paths.h"

static void get_version(const struct item *item, struct values *values)
{
	(void)item;
	value_text(values, CM_VERSION);
}

static void get_state(const struct item *item, struct values *values)
{
	value_text(values, scene_state_word(item->scene->state));
}

static void get_reason(const struct item *item, struct values *values)
{
	value_text(values, item->scene->why.text);
}

static void get_mirrors(const struct item *item, struct values *values)
{
	scene_put_paths(item->scene, &iface_mirror, NULL, values);
}

static void get_nodes(const struct item *item, struct values *values)
{
	scene_put_paths(item->scene, &iface_node, NULL, values);
}

static void get_jobs(const struct item *item, struct values *values)
{
	scene_put_paths(item->scene, &iface_job, NULL, values);
}

static void get_snapshots(const struct item *item, struct values *values)
{
	scene_put_paths(item->scene, &iface_snapshot, NULL, values);
}

static void get_alarms(const struct item *item, struct values *values)
{
	value_number(values, item->scene->report->alarm_count);
	REPORT_EACH_ALARM(alarm, item->scene->report, NULL) {
		value_text(values, alarm->lv);
		value_text(values, alarm->kind);
		value_text(values, alarm->text);
		value_text(values, alarm->remedy);
		value_number(values, alarm->since_s * SCENE_US_PER_S);
	}
}

#define OF_MIRROR	{ "o", "mirror" }, { "s", "name" }
#define OF_SNAPSHOT	{ "o", "snapshot" }, { "s", "name" }
#define OF_NODE		{ "u", "node_id" }, { "s", "node_name" }
#define WHEN		{ "t", "time" }
#define COMMAND(target)	{ { "s", target }, { "a{sv}", "options" } }, { "s", "output" }

const struct iface iface_manager = {
	.name = IFACE_NAME ".Manager",
	.prop = (const struct prop[]){
		{ "Version", "s", .get = get_version },
		{ "State", "s", .get = get_state },
		{ "StateReason", "s", .get = get_reason },
		PROP_MEMBER("DaemonVersion", struct report, version),
		PROP_MEMBER("Provider", struct report, provider),
		PROP_MEMBER("Warning", struct report, warning),
		PROP_MEMBER("NodeId", struct report, nodeid),
		PROP_MEMBER("NodeName", struct report, node_name),
		PROP_MEMBER("Quorate", struct report, is_quorate),
		PROP_MEMBER("Usable", struct report, is_usable),
		PROP_MEMBER("HasFencing", struct report, has_fencing),
		PROP_MEMBER("HasModule", struct report, has_module),
		PROP_MEMBER("Protocol", struct report, protocol),
		PROP_MEMBER("ProtocolMax", struct report, protocol_max),
		PROP_MEMBER("OrphanCount", struct report, orphan_count),
		{ "Alarms", "a(sssst)", .get = get_alarms },
		{ "Mirrors", "ao", .get = get_mirrors },
		{ "Nodes", "ao", .get = get_nodes },
		{ "Jobs", "ao", .get = get_jobs },
		{ "Snapshots", "ao", .get = get_snapshots },
		{},
	},
	.method = (const struct method[]){
		{ "GetClusterView", METHOD_GET_CLUSTER, .out = { "s", "json" } },
		{ "LookUpByLvmId", METHOD_LOOK_UP, { { "s", "key" } }, { "o", "mirror" } },
		{ "SetArrayOffline", METHOD_OFFLINE, COMMAND("array") },
		{ "SetArrayOnline", METHOD_ONLINE, COMMAND("array") },
		{ "StartScrub", METHOD_SCRUB, COMMAND("mirror") },
		{ "GetResult", METHOD_GET_RESULT, { { "s", "id" } }, { "s", "output" } },
		{},
	},
	.signal = (const struct signal[]){
		[REPORT_EVENT_LEG_FAILED] = { "LegFailed", { OF_MIRROR, OF_NODE, WHEN } },
		[REPORT_EVENT_LOG_FAILED] = { "LogFailed", { OF_MIRROR, OF_NODE, WHEN } },
		[REPORT_EVENT_NODE_LOST] = { "NodeLost", { OF_NODE, WHEN } },
		[REPORT_EVENT_NODE_FENCED] = { "NodeFenced", { OF_NODE, WHEN } },
		[REPORT_EVENT_RESYNC_STARTED] = { "ResyncStarted", { OF_MIRROR, WHEN } },
		[REPORT_EVENT_RESYNC_FINISHED] = { "ResyncFinished", { OF_MIRROR, WHEN } },
		[REPORT_EVENT_LEG_CHANGED] = { "LegStateChanged",
			{ OF_MIRROR, { "u", "index" }, { "s", "state" }, WHEN } },
		{ "SnapshotFilling", { OF_SNAPSHOT, { "u", "percent" }, WHEN } },
		{ "SnapshotInvalid", { OF_SNAPSHOT, { "s", "cause" }, WHEN } },
		{},
	},
};

static void get_node_state(const struct item *item, struct values *values)
{
	const struct report_node *node = item->source;

	value_text(values, report_node_state_word(node->state));
}

static void get_node_client(const struct item *item, struct values *values)
{
	const struct report_node *node = item->source;

	value_text(values, report_client_word(node->client));
}

static void get_node_local(const struct item *item, struct values *values)
{
	const struct report_node *node = item->source;

	value_number(values, node->nodeid == item->scene->report->nodeid);
}

const struct iface iface_node = {
	.name = IFACE_NAME ".Node",
	.prop = (const struct prop[]){
		PROP_MEMBER("Id", struct report_node, nodeid),
		PROP_MEMBER("Name", struct report_node, name),
		{ "Local", "b", .get = get_node_local },
		{ "State", "s", .get = get_node_state },
		{ "Client", "s", .get = get_node_client },
		PROP_MEMBER("ProtocolMin", struct report_node, protocol_min),
		PROP_MEMBER("ProtocolMax", struct report_node, protocol_max),
		{},
	},
};
