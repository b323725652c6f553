/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_host.c - what the daemons live on: their settings, the module, memory, /run and units. */
#include <inttypes.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/report/rules/rules.h"

#define AVAILABLE_MIN_KIB	(64U << 10)	/* for the runs of LVM in a repair */
#define RUN_FULL_KIB		64U		/* below it, an activation is refused */
#define RUN_LOW_KIB		4096U
#define MODULE_INSTALL		"install cmirror-dkms " CM_VERSION " and the kernel's headers"

/* ---- cmirror.conf ---- */

static void values_judge(struct judge *j, const struct conf *conf)
{
	if (conf->allow_no_fencing)
		judge_raise_for(j, FINDING_RISKY_SETTING, "allow_no_fencing", "allow_no_fencing is "
				"1: nothing keeps mirrors from running without fencing\nremove it, "
				"on all nodes, once fencing works");
	if (conf->self_fence == CONF_FENCE_LOG)
		judge_raise_for(j, FINDING_RISKY_SETTING, "self_fence", "self_fence is \"log\": a "
				"node that was cut off stays up and hangs\nremove it, unless an "
				"operator is always on call");
	if (!conf->daemon_return_timeout_s)
		judge_raise_for(j, FINDING_RISKY_SETTING, "daemon_return_timeout",
				"daemon_return_timeout is 0: a node without cmirrord holds up "
				"recovery indefinitely\nremove it");
	if (!conf->repair_delay_s)
		judge_raise_for(j, FINDING_RISKY_SETTING, "repair_delay", "repair_delay is 0: "
				"after a disk failure, a mirror that cannot run degraded waits for "
				"a manual repair\nremove the setting, unless that is intended");
}

static const char *if_compared(const struct node_facts *facts, const char *text)
{
	return facts->clvmd.daemon.is_clustered ? text : "";
}

void check_conf(struct judge *j)
{
	const struct node_facts *facts = j->facts;

	if (!judge_wants(j, SECTION_FILES, CM_CONF_FILE))
		return;
	if (*facts->files.conf_error) {
		judge_raise(j, FINDING_CONF_INVALID, "%s", facts->files.conf_error);
		return;
	}
	values_judge(j, &facts->files.conf);
	for (enum daemon_id daemon = 0; daemon < DAEMON_COUNT; daemon++)
		if (*facts->host.outdated_key[daemon] && daemon_runs(facts, daemon))
			judge_raise(j, FINDING_RESTART_HERE, "%s has changed since %s read it\n"
				    "systemctl restart %s; LVs stay active",
				    facts->host.outdated_key[daemon], daemon_name(daemon),
				    daemon_name(daemon));
	judge_view(j);
	judge_ok(j, "good%s", if_compared(facts, "; no node is known to differ"));
}

void check_machine_id(struct judge *j)
{
	const struct daemon_facts *clvmd = &j->facts->clvmd.daemon;

	if (j->facts->host.machine_id == MACHINE_ID_MISSING)
		judge_raise(j, FINDING_MACHINE_ID_MISSING, "/etc/machine-id holds no id, and "
			    "cmirrord does not start without one\nsystemd-machine-id-setup");
	if (j->facts->host.machine_id == MACHINE_ID_VOLATILE)
		judge_raise(j, FINDING_MACHINE_ID_VOLATILE, "/etc/machine-id is in memory: after a "
			    "crash this node may not be recognized\nmake it persistent: "
			    "systemd-machine-id-setup --commit");
	EACH_OF(peer, clvmd, peer) {
		const struct peer_facts *twin = clvmd->peer;

		while (strcmp(twin->machine, peer->machine) != 0)
			twin++;
		if (twin != peer && *peer->machine)
			judge_raise(j, FINDING_MACHINE_ID_SHARED, "%s and %s have the same machine "
				    "id: a clone can be mistaken for the other's next boot\non "
				    "one, while no mirror is active there: remove it; "
				    "systemd-machine-id-setup; reboot", twin->name, peer->name);
	}
	if (judge_needs(j, SECTION_HOST, "/etc"))
		judge_ok(j, "on disk%s", if_compared(j->facts, "; no node is known to share it"));
}

/* ---- the module ---- */

static void unloaded_judge(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	bool is_required = facts->files.conf.client == CONF_CLIENT_MODULE;

	if (*facts->module_files.version && !is_required && !daemon_runs(facts, DAEMON_CMIRRORD))
		judge_skip(j, "installed; it is loaded when cmirrord starts");
	else
		judge_raise(j, FINDING_MODULE_REQUIRED, "Linux %s has not loaded the kernel "
			    "module: %s", facts->kernel.release, is_required ?
			    "cmirror.conf requires it for cmirrord to start" :
			    "no mirror can be activated on the node");
}

static void connector_judge(struct judge *j)
{
	const struct node_facts *facts = j->facts;

	if (fact_is_known(facts, SECTION_MODULE_FILES) && !facts->module_files.has_stock &&
	    !facts->kernel.has_stock_module)
		judge_raise(j, FINDING_MODULE_REQUIRED, "cmirror.conf chooses dm-log-userspace, "
			    "which this kernel lacks: no mirror can be activated on the node\n"
			    "remove client from cmirror.conf, and " MODULE_INSTALL);
	judge_ok(j, "not used, as cmirror.conf says");
}

static void module_files_judge(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	const char *loaded = facts->kernel.module_version, *installed = facts->module_files.version;

	if (*facts->files.unbuilt_kernel)
		judge_raise(j, FINDING_MODULE_MISSING, "DKMS has not built the kernel module for "
			    "Linux %s\ninstall that kernel's headers, and see dkms status; to do "
			    "without the module, set client = \"connector\" in cmirror.conf",
			    facts->files.unbuilt_kernel);
	else if (fact_is_known(facts, SECTION_MODULE_FILES) && !*installed)
		judge_raise(j, FINDING_MODULE_MISSING, "loaded, but not installed: the next boot "
			    "is without it");
	else if (strcmp(loaded, CM_VERSION) != 0)
		judge_raise(j, FINDING_RESTART_HERE, "%s is loaded, but the programs are version "
			    CM_VERSION "\n%sreboot, or reload it while no mirror is active here",
			    loaded, strcmp(installed, CM_VERSION) ? MODULE_INSTALL "; " : "");
}

static void module_users_judge(struct judge *j, const struct cmirrord_facts *cmirrord)
{
	struct names stock = {};

	EACH_OF(mirror, cmirrord, stock)
		names_add(&stock, mirror->text);
	if (!cmirrord->has_module)
		judge_raise(j, FINDING_MODULE_MISSING, "cmirrord runs without the kernel module, "
			    "which mirrors need");
	else if (stock.count)
		judge_raise(j, FINDING_MODULE_MISSING, "mirrors such as %s still run without the "
			    "kernel module\nreactivate them on the node, with lvchange -aln and "
			    "-aly", stock.text);
}

void check_module(struct judge *j)
{
	const struct node_facts *facts = j->facts;

	if (!judge_wants(j, SECTION_KERNEL, "/sys") || !judge_needs(j, SECTION_FILES, "/etc"))
		return;
	if (*facts->files.conf_error) {
		judge_skip(j, "cannot be checked without cmirror.conf");
	} else if (facts->files.conf.client == CONF_CLIENT_CONNECTOR) {
		connector_judge(j);
	} else if (!*facts->kernel.module_version) {
		unloaded_judge(j);
	} else {
		module_files_judge(j);
		if (fact_is_known(facts, SECTION_CMIRRORD))
			module_users_judge(j, &facts->cmirrord);
		judge_ok(j, "dm-log-cmirror %s is loaded", facts->kernel.module_version);
	}
}

/* ---- memory and space ---- */

void check_memory(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	const struct process_facts *cmirrord = &facts->kernel.process[DAEMON_CMIRRORD];
	const struct process_facts *corosync = &facts->kernel.process[DAEMON_COROSYNC];
	/* One that does not listen yet may not have locked anything yet. */
	bool has_cmirrord = cmirrord->pid && facts->status[SECTION_CMIRRORD].state != FACT_ABSENT;

	if (!judge_wants(j, SECTION_KERNEL, "/proc"))
		return;
	/* Some pages of the kernel's own are never locked. */
	if (has_cmirrord && cmirrord->locked_kib < cmirrord->size_kib / 10 * 9)
		judge_raise(j, FINDING_CMIRRORD_UNLOCKED, "cmirrord is not locked in memory: it "
			    "may wait for a write that waits for it\nstart it with CAP_IPC_LOCK "
			    "and LimitMEMLOCK=infinity");
	if (has_cmirrord && !cmirrord->is_oom_protected)
		judge_raise(j, FINDING_OOM_UNPROTECTED, "cmirrord may be killed when memory is "
			    "low\nstart it with OOMScoreAdjust=-1000");
	if (corosync->size_kib && !corosync->locked_kib)
		judge_raise(j, FINDING_COROSYNC_UNLOCKED, "corosync is not locked in memory: "
			    "paging can have this node fenced\nstart it with CAP_IPC_LOCK and "
			    "LimitMEMLOCK=infinity");
	if (facts->host.is_memory_known && facts->host.available_kib < AVAILABLE_MIN_KIB)
		judge_raise(j, FINDING_MEMORY_LOW, "%" PRIu64 " MiB are available: a repair may "
			    "run out of memory\nfree some memory", facts->host.available_kib >> 10);
	if (has_cmirrord)
		judge_ok(j, "cmirrord has locked its %" PRIu64 " MiB", cmirrord->locked_kib >> 10);
	judge_skip(j, "cannot be checked without cmirrord");
}

void check_run(struct judge *j)
{
	const struct host_facts *host = &j->facts->host;

	if (!host->is_run_known)
		judge_skip(j, "the size of /run is unknown");
	else if (host->run_free_kib < RUN_FULL_KIB || !host->run_has_inodes)
		judge_raise(j, FINDING_RUN_FULL, "/run is full: nothing is activated\nfree some of "
			    "it, but leave " CM_RUN_DIR " alone");
	else if (host->run_free_kib < RUN_LOW_KIB)
		judge_raise(j, FINDING_RUN_LOW, "/run has %" PRIu64 " KiB free, and each "
			    "activation needs some\nfree some of it, but leave " CM_RUN_DIR
			    " alone", host->run_free_kib);
	judge_ok(j, "/run has %" PRIu64 " MiB free", host->run_free_kib >> 10);
}

void check_witness(struct judge *j)
{
	if (!j->facts->witness.is_usable)
		judge_raise(j, FINDING_WITNESS, "this node cannot record in " CM_STATE_DIR " which "
			    "legs are current, so activation with an array missing may be refused: "
			    "%s", j->facts->status[SECTION_WITNESS].why);
	judge_ok(j, CM_STATE_DIR " is writable and persistent");
}

/* ---- boot ---- */

static bool is_used(const struct node_facts *facts, enum unit_id unit)
{
	bool has_mirrors = !runs_without_corosync(facts);

	switch (unit) {
	case UNIT_CMIRRORD:
	case UNIT_CLVMD:
		return has_mirrors;
	case UNIT_COROSYNC:
		return has_mirrors && !is_alone(facts);
	case UNIT_DLM:
		return !uses_heartbeat(facts) && !is_alone(facts);
	case UNIT_DLMD:
		return uses_heartbeat(facts);
	case UNIT_LVMLOCKD:
	case UNIT_LVMLOCKS:
		return !is_alone(facts);
	case UNIT_QDEVICE:	/* it matters only where it runs now, and would then be missed */
		return facts->kernel.has_qdevice && facts->files.unit[unit] != UNIT_ENABLED;
	default:
		return false;
	}
}

/* Keeping a node out after a boot is a common choice. Starting half of its daemons is not. */
static void units_judge(struct judge *j)
{
	bool joins = false, has_some = false, lacks_some = false;
	char off[256] = "";
	enum finding_id id;

	for (enum unit_id unit = 0; unit < UNIT_COUNT; unit++) {
		bool is_enabled = j->facts->files.unit[unit] == UNIT_ENABLED;
		/* dlm.service starts corosync, and clvmd.service cmirrord. */
		bool is_needed = unit != UNIT_COROSYNC && unit != UNIT_CMIRRORD;

		if (!is_used(j->facts, unit))
			continue;
		joins |= is_enabled &&
			 (unit == UNIT_COROSYNC || unit == UNIT_DLM || unit == UNIT_DLMD);
		has_some |= is_needed && is_enabled;
		lacks_some |= is_needed && !is_enabled;
		if (!is_enabled)
			(void)snprintf(off + strlen(off), sizeof(off) - strlen(off), "%s%s.service",
				       *off ? " " : "", unit_name(unit));
	}
	id = joins && has_some && lacks_some ? FINDING_BOOT_INCOMPLETE : FINDING_BOOT_MANUAL;
	if (*off)
		judge_raise(j, id, "not enabled: %s\n%s", off, finding_advice(id, NULL, off).text);
}

void check_boot(struct judge *j)
{
	const struct node_facts *facts = j->facts;

	if (!facts->kernel.has_systemd) {
		judge_skip(j, "no systemd");
		return;
	}
	if (!judge_wants(j, SECTION_FILES, "the units"))
		return;
	if (facts->units.is_inactive[UNIT_CMIRRORD] && fact_is_known(facts, SECTION_CMIRRORD))
		judge_raise(j, FINDING_UNIT_BYPASSED, "cmirrord was started by hand: it will not "
			    "be restarted after a crash\nkill it, then systemctl start cmirrord");
	if (facts->files.pacemaker_owns_locks)
		judge_ok(j, "the daemons start with Pacemaker's lvmlockd");
	else if (facts->kernel.has_pacemaker)
		judge_skip(j, "Pacemaker runs, and may be what starts the daemons");
	else
		units_judge(j);
	judge_ok(j, "the daemons are enabled");
}
