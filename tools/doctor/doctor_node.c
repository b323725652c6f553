/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_node.c - our daemons and our module on this node, and what they live on. */
#include <inttypes.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "tools/doctor/doctor_heartbeat.h"
#include "tools/doctor/doctor_judge.h"

#define AVAILABLE_MIN_KIB	(64u << 10)	/* for a repair: some runs of stock lvm */
#define RUN_FULL_KIB		64u		/* below it an activation is refused */
#define RUN_LOW_KIB		4096u
#define UNITS_MAX		16u

/* ---- daemons ---- */

static void daemon_judge(struct judge *j, const struct daemon *daemon)
{
	const struct object *process = judge_process(j, daemon->name);
	const char *version = fact_get(j->facts, daemon->source, "version");
	const struct object *node = fact_next(j->facts, daemon->source, daemon->name, NULL);
	const char *warning = node ? object_get(node, "warning") : "";	/* not a mirror's */

	if (fact_is(j->facts, daemon->source, "provider", "local") && !judge_is_alone(j))
		judge_raise(j, FINDING_DAEMON_LOCAL,
			    "%s runs without the cluster\ndeactivate the mirrors here, and start "
			    "it again, without --cluster local", daemon->name);
	/* Without quorum that is all it says, and is said above. */
	if (*warning && (fact_is(j->facts, daemon->source, "quorate", "1") ||
			 !fact_is(j->facts, SOURCE_QUORUM, "Quorate", "No")))
		judge_raise(j, FINDING_ACTIVATION_BLOCKED,
			    "%s\nno mirror is activated meanwhile; more in journalctl -u %s",
			    warning, daemon->unit);
	if (strcmp(version, CM_VERSION))
		judge_raise(j, FINDING_RESTART_PENDING,
			    "%s runs, and " CM_VERSION " is installed\nsystemctl restart %s; "
			    "mirrors stay active", version, daemon->unit);
	else if (process && object_number(process, "is_replaced"))
		judge_raise(j, FINDING_RESTART_PENDING,
			    "its program was replaced after it had started\nsystemctl restart %s; "
			    "mirrors stay active", daemon->unit);
}

void check_cmirrord(struct judge *j)
{
	static const struct daemon cmirrord = {
		"cmirrord", "cmirrord", SOURCE_CMIRRORD,
		"kill -9 it, but not cm-holder, and start it again; mirrors stay active", false,
	};

	if (!judge_daemon(j, &cmirrord))
		return;
	daemon_judge(j, &cmirrord);
	if (fact_is_got(j->facts, SOURCE_PROCESSES) && !judge_process(j, "cm-holder"))
		judge_raise(j, FINDING_HOLDER_DOWN,
			    "cm-holder does not run: if cmirrord dies now, requests from "
			    "dm-log-userspace fail\nif that lasts: journalctl -u cmirrord");
	judge_ok(j, "runs as node %s (%s)", fact_get(j->facts, SOURCE_CMIRRORD, "nodeid"),
		 fact_get(j->facts, SOURCE_CMIRRORD, "node_name"));
}

void check_clvmd(struct judge *j)
{
	static const struct daemon clvmd = {
		"clvmd", "clvmd", SOURCE_CLVMD,
		"kill -9 it, but none of its workers, and start it again; mirrors stay active",
		false,
	};

	if (!judge_daemon(j, &clvmd))
		return;
	daemon_judge(j, &clvmd);
	judge_ok(j, "runs");
}

/* ---- module ---- */

#define MODULE_INSTALL	"install cmirror-dkms " CM_VERSION " and the kernel's headers"

static void unloaded_judge(struct judge *j)
{
	bool is_required = fact_is(j->facts, SOURCE_CONF, "client", "module");
	bool is_installed = fact_is_got(j->facts, SOURCE_MODULE);

	if (is_installed && !is_required && !judge_process(j, "cmirrord")) {
		judge_skip(j, "installed; it is loaded when cmirrord starts");
		return;
	}
	judge_raise(j, FINDING_MODULE_REQUIRED,
		    "%s%.100s: %s\n%s; or set client = \"connector\" in cmirror.conf",
		    is_installed ? "installed, but not loaded" : "not installed for kernel ",
		    is_installed ? "" : fact_get(j->facts, SOURCE_MACHINE, "kernel"),
		    is_required ? "cmirror.conf requires it for cmirrord to start" :
				  "no mirror can be activated here",
		    is_installed ? "modprobe dm-log-cmirror, and look for a blacklist in "
				   "/etc/modprobe.d" : MODULE_INSTALL);
}

static void connector_judge(struct judge *j)
{
	if (!fact_number(j->facts, SOURCE_MACHINE, "has_stock") &&
	    j->facts->of[SOURCE_STOCK_MODULE].state == FACT_FAILED)
		judge_raise(j, FINDING_MODULE_REQUIRED, "cmirror.conf chooses dm-log-userspace, "
			    "which this kernel lacks: no mirror can be activated here\n"
			    "remove client from cmirror.conf, and " MODULE_INSTALL);
	judge_ok(j, "not used, as cmirror.conf says");
}

static void users_judge(struct judge *j)
{
	const char *nodeid = fact_get(j->facts, SOURCE_CMIRRORD, "nodeid");
	struct names without = { .count = 0 };
	const struct object *log;

	FACT_EACH(member, j->facts, SOURCE_CMIRRORD, "member") {
		log = fact_find(j->facts, SOURCE_CMIRRORD, "log", object_get(member, "log"));
		if (log && !strcmp(object_get(member, "member"), nodeid) &&
		    !strcmp(object_get(member, "client"), "connector"))
			names_add(&without, lv_name_of(log).text);
	}
	if (without.count)
		finding_say(JUDGE_SINK(j), FINDING_MODULE_MISSING,
			    "when convenient: lvchange -aln, then lvchange -aly",
			    "loaded, but not used by %s", without.text);
}

void check_module(struct judge *j)
{
	const char *loaded = fact_get(j->facts, SOURCE_MACHINE, "module");

	if (!judge_wants(j, SOURCE_MACHINE, "/sys"))
		return;
	if (fact_is(j->facts, SOURCE_CONF, "client", "connector")) {
		connector_judge(j);
		return;
	}
	if (!*loaded) {
		unloaded_judge(j);
		return;
	}
	if (j->facts->of[SOURCE_MODULE].state == FACT_FAILED)
		judge_raise(j, FINDING_MODULE_MISSING,
			    "loaded, but not installed: the next boot is without it\n"
			    MODULE_INSTALL);
	else if (strcmp(loaded, CM_VERSION))
		judge_raise(j, FINDING_RESTART_PENDING,
			    "%s is loaded, but the programs are version " CM_VERSION "\n%sreboot, "
			    "or reload it while no mirror is active here", loaded,
			    fact_is(j->facts, SOURCE_MODULE, "version", CM_VERSION) ? "" :
			    MODULE_INSTALL "; ");
	users_judge(j);
	judge_ok(j, "dm-log-cmirror %s is loaded", loaded);
}

/* ---- memory ---- */

/* Some pages of the kernel's own are never locked. */
static bool is_locked(const struct object *process)
{
	return object_number(process, "locked_kib") >= object_number(process, "size_kib") / 10 * 9;
}

void check_memory(struct judge *j)
{
	/* One that does not listen yet may not have locked anything yet. */
	const struct object *cmirrord = j->facts->of[SOURCE_CMIRRORD].state == FACT_ABSENT ?
					NULL : judge_process(j, "cmirrord");
	const struct object *corosync = judge_process(j, "corosync");
	uint64_t available_kib = fact_number(j->facts, SOURCE_MACHINE, "available_kib");

	if (!judge_wants(j, SOURCE_PROCESSES, "/proc"))
		return;
	if (cmirrord && !is_locked(cmirrord))
		judge_raise(j, FINDING_CMIRRORD_UNLOCKED,
			    "cmirrord is not locked in memory: it may wait for a write that waits "
			    "for it\nstart it with CAP_IPC_LOCK and LimitMEMLOCK=infinity");
	if (cmirrord && strcmp(object_get(cmirrord, "oom"), "-1000"))
		judge_raise(j, FINDING_OOM_UNPROTECTED,
			    "cmirrord may be killed when memory is low\nstart it with "
			    "OOMScoreAdjust=-1000");
	if (corosync && object_number(corosync, "size_kib") &&
	    !object_number(corosync, "locked_kib"))
		judge_raise(j, FINDING_COROSYNC_UNLOCKED,
			    "corosync is not locked in memory: paging can have this node fenced\n"
			    "start it with CAP_IPC_LOCK and LimitMEMLOCK=infinity");
	if (*fact_get(j->facts, SOURCE_MACHINE, "available_kib") &&
	    available_kib < AVAILABLE_MIN_KIB)
		judge_raise(j, FINDING_MEMORY_LOW,
			    "%" PRIu64 " MiB are available: a repair may run out of memory\nfree "
			    "some memory", available_kib >> 10);
	if (cmirrord)
		judge_ok(j, "cmirrord has locked its %" PRIu64 " MiB",
			 object_number(cmirrord, "locked_kib") >> 10);
	judge_skip(j, "cannot be checked without cmirrord");
}

void check_run(struct judge *j)
{
	uint64_t free_kib = fact_number(j->facts, SOURCE_MACHINE, "run_free_kib");

	if (!*fact_get(j->facts, SOURCE_MACHINE, "run_free_kib"))
		judge_skip(j, "the size of /run is unknown");
	else if (free_kib < RUN_FULL_KIB ||
		 !fact_number(j->facts, SOURCE_MACHINE, "run_has_inodes"))
		judge_raise(j, FINDING_RUN_FULL,
			    "/run is full: nothing is activated\nfree some of it, but leave "
			    CM_RUN_DIR " alone");
	else if (free_kib < RUN_LOW_KIB)
		judge_raise(j, FINDING_RUN_LOW,
			    "/run has %" PRIu64 " KiB free, and each activation needs some\nfree "
			    "some of it, but leave " CM_RUN_DIR " alone", free_kib);
	judge_ok(j, "/run has %" PRIu64 " MiB free", free_kib >> 10);
}

/* ---- boot ---- */

static bool is_ours(const char *unit)
{
	return !strcmp(unit, "cmirrord.service") || !strcmp(unit, "clvmd.service");
}

void check_boot(struct judge *j)
{
	const struct object *unit = fact_find(j->facts, SOURCE_UNITS, "Id", "cmirrord.service");
	const struct reply *units = &j->facts->of[SOURCE_UNITS].said;
	struct boot_unit used[UNITS_MAX];
	const char *id, *state;
	size_t count = 0;

	if (!fact_number(j->facts, SOURCE_MACHINE, "has_systemd")) {
		judge_skip(j, "no systemd");
		return;
	}
	if (!judge_wants(j, SOURCE_UNITS, "the units"))
		return;
	if (unit && fact_is_got(j->facts, SOURCE_CMIRRORD) &&
	    !strcmp(object_get(unit, "ActiveState"), "inactive"))
		judge_raise(j, FINDING_UNIT_BYPASSED,
			    "cmirrord was started by hand: it will not be restarted after a crash\n"
			    "kill it, then systemctl start cmirrord");
	unit = fact_find(j->facts, SOURCE_UNITS, "Id", "dlm.service");
	if (unit && judge_process(j, "dlm_controld") &&
	    !strcmp(object_get(unit, "ActiveState"), "failed"))
		judge_raise(j, FINDING_UNIT_FAILED,
			    "dlm.service has failed, so systemd no longer manages dlm_controld\n"
			    "reboot this node when you can");
	if (judge_pacemaker_owns_locks(j)) {
		judge_ok(j, "the daemons start with Pacemaker's lvmlockd");
		return;
	}
	if (judge_process(j, "pacemakerd")) {
		judge_skip(j, "Pacemaker runs, and may be what starts the daemons");
		return;
	}
	for (size_t i = 0; i < units->count && count < UNITS_MAX; i++) {
		id = object_get(&units->object[i], "Id");
		state = object_get(&units->object[i], "UnitFileState");
		if (judge_is_unit_unused(j, id))
			continue;
		if (*id && (is_ours(id) || !judge_is_alone(j)))
			used[count++] = (struct boot_unit){ id, !strcmp(state, "enabled") };
	}
	boot_judge(JUDGE_SINK(j), used, count);
	judge_ok(j, "the daemons are enabled");
}
