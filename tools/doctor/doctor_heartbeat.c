/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/doctor/doctor_heartbeat.h"

#include <inttypes.h>
#include <string.h>

#include "lib/daemon/o2cb_conf.h"

#define EACH(object, kind) FACT_EACH(object, j->facts, SOURCE_HEARTBEAT, kind)

static const char *get(const struct judge *j, const char *key)
{
	return fact_get(j->facts, SOURCE_HEARTBEAT, key);
}

static bool has_state(const struct object *object, const char *state)
{
	return !strcmp(object_get(object, "state"), state);
}

static bool is_enabled(const struct judge *j, const char *id)
{
	const struct object *unit = fact_find(j->facts, SOURCE_UNITS, "Id", id);

	return unit && !strcmp(object_get(unit, "UnitFileState"), "enabled");
}

bool judge_uses_heartbeat(const struct judge *j)
{
	return *get(j, "cluster") || *get(j, "start_error") || judge_process(j, "cmirror-dlmd") ||
	       is_enabled(j, "cmirror-dlmd.service");
}

static bool is_without_corosync(const struct judge *j)
{
	return judge_uses_heartbeat(j) && !judge_process(j, "corosync") &&
	       !judge_process(j, "cmirrord") && !is_enabled(j, "corosync.service");
}

bool judge_skips_without_corosync(struct judge *j)
{
	static const char *const kept[] = {
		"fencing", "dlm", "lvm-version", "lvm.conf", "lvmlockd", "vgs", "run", "boot",
	};

	if (!is_without_corosync(j))
		return false;
	for (size_t i = 0; i < CM_ARRAY_COUNT(kept); i++)
		if (!strcmp(j->check, kept[i]))
			return false;
	judge_skip(j, "this node runs without corosync, which only mirrors and snapshots need");
	return true;
}

bool judge_is_unit_unused(const struct judge *j, const char *id)
{
	if (!strcmp(id, "cmirror-dlmd.service"))
		return !judge_uses_heartbeat(j);
	if (!strcmp(id, "dlm.service"))
		return judge_uses_heartbeat(j);
	return is_without_corosync(j) && strncmp(id, "lvmlock", 7);
}

static void judge_configuration(struct judge *j)
{
	if (*get(j, "conf_error"))
		judge_raise(j, FINDING_HEARTBEAT_CONF,
			    "%s\ncorrect it on all nodes: cmirror-dlmd will not start again",
			    get(j, "conf_error"));
	else if (strcmp(get(j, "conf_threshold"), get(j, "threshold")))
		judge_raise(j, FINDING_HEARTBEAT_CONF,
			    "the heartbeat threshold is %s in " O2CB_DEFAULTS ", but %s in the "
			    "running cluster: this node cannot rejoin\nchange it back, or change "
			    "it on all nodes and restart them together", get(j, "conf_threshold"),
			    get(j, "threshold"));
	if (*get(j, "has_duplicate") == '1')
		judge_raise(j, FINDING_HEARTBEAT_CONF,
			    "another machine is using this node's number\nstop it, and give each "
			    "node its own number in " O2CB_CLUSTER_CONF);
	if (!strcmp(get(j, "watchdog_identity"), "Software Watchdog"))
		judge_raise(j, FINDING_SOFTDOG,
			    "softdog cannot reset a node whose kernel hangs or whose virtual "
			    "machine is paused\nuse a hardware watchdog: see cmirror-dlmd(8)");
}

static void judge_nodes(struct judge *j)
{
	EACH(node, "node") {
		const char *name = object_get(node, "node");

		if (has_state(node, "awaiting-fencing"))
			judge_raise(j, FINDING_NODE_LOST,
				    "%s is not fenced yet: locks and recovery wait\nif this "
				    "outlasts the dead time, its kernel still runs: reset it",
				    name);
		else if (has_state(node, "unreachable"))
			judge_raise(j, FINDING_HEARTBEAT_LOST,
				    "%s is cut off, or has left corosync: one side will be reset\n"
				    "check the network and the firewall", name);
		if (*object_get(node, "has_watchdog") == '0')
			judge_raise_for(j, FINDING_NO_WATCHDOG, name,
					"%s has no watchdog: if it hangs and wakes up again, it "
					"destroys data\nrun its cmirror-dlmd without --no-watchdog",
					name);
	}
}

static void judge_arrays(struct judge *j, uint64_t total)
{
	EACH(region, "region") {
		const char *array = object_get(region, "array");
		uint64_t count = 0;

		EACH(other, "region")
			if (*array && !strcmp(object_get(other, "array"), array))
				count += object_number(other, "is_cluster_region");
		if (2 * count <= total)
			continue;
		judge_raise(j, FINDING_REGIONS_SHARE_ARRAY,
			    "%s holds %" PRIu64 " of %" PRIu64 " cluster regions: if it fails, all "
			    "nodes are reset\nuse three regions on three arrays", array, count,
			    total);
		return;
	}
}

static void judge_regions(struct judge *j)
{
	uint64_t total = fact_number(j->facts, SOURCE_HEARTBEAT, "cluster_regions"), named = 0;

	EACH(region, "region") {
		const char *reason = object_get(region, "reason");

		named += object_number(region, "is_cluster_region") ||
			 *object_get(region, "region") == '-';
		if (has_state(region, "failed"))
			judge_raise(j, FINDING_HEARTBEAT,
				    "the heartbeat on %s has failed: %s\nrestore the device: a "
				    "node is reset without a majority of the cluster regions",
				    object_get(region, "device"), *reason ? reason : "I/O hangs");
	}
	if (named < total)
		judge_raise(j, FINDING_HEARTBEAT,
			    "this node uses only %" PRIu64 " of %" PRIu64 " cluster regions\nadd "
			    "the others to /etc/default/cmirror-dlmd, and with cmirrorctl region "
			    "join", named, total);
	judge_arrays(j, total);
}

/* The heartbeat follows corosync's choice of side only if corosync chooses first. */
static void judge_corosync(struct judge *j)
{
	uint64_t ms = fact_number(j->facts, SOURCE_CMAP, "runtime.config.totem.token") +
		      fact_number(j->facts, SOURCE_CMAP, "runtime.config.totem.consensus");
	uint64_t sync_ms = fact_number(j->facts, SOURCE_CMAP, "quorum.device.sync_timeout");

	if (*fact_get(j->facts, SOURCE_CMAP, "quorum.device.model"))
		ms += sync_ms ? sync_ms : 30000;
	if (ms > fact_number(j->facts, SOURCE_HEARTBEAT, "network_ms"))
		judge_raise(j, FINDING_HEARTBEAT_THRESHOLD,
			    "corosync can need %" PRIu64 " ms to resolve a partition, so the side "
			    "with quorum may be reset\nset O2CB_HEARTBEAT_THRESHOLD to at least %"
			    PRIu64 " on all nodes", ms, 3 * ms / HB_BEAT_MS + 1);
}

void check_heartbeat_fencing(struct judge *j)
{
	struct names regions = { 0 };
	char text[sizeof(regions.text) - 8];

	if (!*get(j, "cluster")) {
		judge_skip(j, "cannot be checked without cmirror-dlmd");
		return;
	}
	EACH(region, "region") {
		snprintf(text, sizeof(text), "%s (%s)", object_get(region, "region"),
			 object_get(region, "members"));
		names_add(&regions, text);
	}
	judge_ok(j, "by heartbeat, in the regions %s", regions.text);
	judge_configuration(j);
	judge_nodes(j);
	judge_regions(j);
	judge_corosync(j);
}

void check_heartbeat_dlm(struct judge *j)
{
	static const struct daemon dlmd = {
		"cmirror-dlmd", "cmirror-dlmd", SOURCE_HEARTBEAT,
		"if this lasts, the node resets itself", true,
	};
	struct names all = { 0 };

	if (judge_process(j, "dlm_controld") || is_enabled(j, "dlm.service"))
		judge_raise(j, FINDING_DLM_CONFLICT,
			    "dlm_controld is running or enabled, and conflicts with cmirror-dlmd\n"
			    "systemctl mask --now dlm");
	if (!judge_daemon(j, &dlmd))
		return;
	if (*get(j, "start_error"))
		judge_raise(j, FINDING_DAEMON_DOWN,
			    "cmirror-dlmd did not start: %s\ncorrect that and start it again; if "
			    "it is not wanted, remove " DLMD_ERROR_FILE, get(j, "start_error"));
	else if (!*get(j, "cluster"))
		judge_raise(j, FINDING_DAEMON_DOWN,
			    "cmirror-dlmd does not run\nsystemctl start cmirror-dlmd");
	else if (!strcmp(get(j, "state"), "stopping"))
		judge_raise(j, FINDING_HEARTBEAT,
			    "cmirror-dlmd will stop when its lockspaces are released\nunmount the "
			    "cluster file systems, and stop the LVM locks");
	else if (strcmp(get(j, "state"), "member"))
		judge_raise(j, FINDING_HEARTBEAT,
			    "this node is %s: %s\nsee journalctl -u cmirror-dlmd", get(j, "state"),
			    get(j, "reason"));
	judge_dlm_ports(j);
	EACH(lockspace, "lockspace") {
		names_add(&all, object_get(lockspace, "lockspace"));
		if (*object_get(lockspace, "waiting_for"))
			judge_raise(j, FINDING_LOCKS_BLOCKED,
				    "lockspace %s waits for %s\nif this lasts, run cmirrorctl "
				    "doctor there", object_get(lockspace, "lockspace"),
				    object_get(lockspace, "waiting_for"));
	}
	judge_ok(j, "lockspaces: %s", all.count ? all.text : "none");
}
