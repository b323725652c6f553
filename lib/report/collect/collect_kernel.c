/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_kernel.c - the processes, lockspaces and modules, from /proc, /sys and /run. */
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "base/dlm_recovery.h"
#include "base/file.h"
#include "base/startup_fencing.h"
#include "base/sysfs.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/daemon/pacemaker.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/report/collect/collect.h"

#define DLM_UNIT_CGROUP		"/sys/fs/cgroup/system.slice/dlm.service"
#define UNIT_LINK_PREFIX	"/run/systemd/units/invocation:"

static const struct {
	const char *pidfile, *dir;
} daemons[DAEMON_COUNT] = {
	[DAEMON_COROSYNC] = { COROSYNC_PIDFILE, "/usr/sbin" },
	[DAEMON_DLM_CONTROLD] = { DLM_CONTROLD_PIDFILE, "/usr/sbin" },
	[DAEMON_DLMD] = { DLMD_PIDFILE, CM_SBIN_DIR },
	[DAEMON_LVMLOCKD] = { LVMLOCKD_PIDFILE, "/usr/sbin" },
	[DAEMON_CMIRRORD] = { CMIRRORD_PIDFILE, CM_SBIN_DIR },
	[DAEMON_CSNAPD] = { CSNAPD_PIDFILE, CM_SBIN_DIR },
	[DAEMON_CLVMD] = { CLVMD_PIDFILE, CM_SBIN_DIR },
};

/* It reads neither cmdline nor maps, which wait for a lock that a stuck process may hold. */
static void process_read(enum daemon_id daemon, struct process_facts *process)
{
	char path[PATH_MAX], score[8];
	TEXT_AUTO *status = NULL;
	struct stat program;

	process->pid = pidfile_holder(daemons[daemon].pidfile);
	if (!process->pid)
		return;
	(void)snprintf(path, sizeof(path), "/proc/%d/status", process->pid);
	status = file_text(path);
	process->state = *text_after(status, "\nState:");
	process->size_kib = strtoull(text_after(status, "\nVmSize:"), NULL, 10);
	process->locked_kib = strtoull(text_after(status, "\nVmLck:"), NULL, 10);
	(void)cm_sysfs_line(score, sizeof(score), "/proc/%d/oom_score_adj", process->pid);
	process->is_oom_protected = !strcmp(score, "-1000");
	/* See scripts/hooks/defer-restarts. clvmd may not read another daemon's /proc/PID/exe. */
	(void)snprintf(path, sizeof(path), "%s/%s", daemons[daemon].dir, daemon_name(daemon));
	process->is_replaced = !stat(path, &program) &&
			       pidfile_predates(daemons[daemon].pidfile, program.st_ctime);
}

static void lockspaces_read(struct node_facts *facts)
{
	PATH_EACH(dir, "/sys/kernel/dlm/*") {
		struct lockspace_facts *lockspace = APPEND_TO(&facts->kernel, lockspace);

		FACT_SET(lockspace->name, basename(dir));
		lockspace->is_recovering = dlm_is_recovering(dir);
	}
	PATH_EACH(path, DLM_CLUSTER_DIR "/spaces/*/nodes/*") {
		uint32_t nodeid = (uint32_t)strtoul(basename(path), NULL, 10);

		if (!facts_have_lock_holder(facts, nodeid))
			*APPEND_TO(&facts->kernel, lock_holder) = nodeid;
	}
}

/*
 * dlm_controld ignores a stop while it has lockspaces, and then outlives its unit. systemd keeps a
 * link for each active unit; that of the journal shows that this version does so.
 */
static bool has_unmanaged_dlm(void)
{
	struct stat st;

	return !lstat(UNIT_LINK_PREFIX "systemd-journald.service", &st) &&
	       lstat(UNIT_LINK_PREFIX "dlm.service", &st) && !access(DLM_UNIT_CGROUP, F_OK);
}

static void fence_error_read(struct kernel_facts *kernel)
{
	TEXT_AUTO *record = file_text(FENCE_ERROR_FILE);

	if (record)
		record[strcspn(record, "\n")] = '\0';
	kernel->fence_error_nodeid = (uint32_t)strtoul(text_after(record, "node="), NULL, 10);
	FACT_SET(kernel->fence_error, text_after(record, " error="));
}

int kernel_facts_read(struct node_facts *facts, struct cm_errmsg *)
{
	struct kernel_facts *kernel = &facts->kernel;
	struct utsname system;

	if (!uname(&system))
		FACT_SET(kernel->release, system.release);
	(void)cm_sysfs_line(kernel->module_version, sizeof(kernel->module_version),
			    MODULE_DIR "/version");
	kernel->has_stock_module = !access("/sys/module/dm_log_userspace", F_OK);
	kernel->has_systemd = !access(SYSTEMD_DIR, F_OK);
	kernel->has_qdevice = !access("/run/corosync-qdevice", F_OK);
	kernel->has_pacemaker = pacemaker_fencer_runs();
	kernel->has_pacemaker_fenced = startup_fencing_was_pacemakers();
	kernel->is_standby = pacemaker_is_standby();
	kernel->has_dlmd_socket = !access(DLMD_SOCKET, F_OK);
	(void)cm_sysfs_line(kernel->dlmd_start_error, sizeof(kernel->dlmd_start_error),
			    DLMD_ERROR_FILE);
	for (enum daemon_id daemon = 0; daemon < DAEMON_COUNT; daemon++)
		process_read(daemon, &kernel->process[daemon]);
	kernel->has_unmanaged_dlm = daemon_runs(facts, DAEMON_DLM_CONTROLD) && has_unmanaged_dlm();
	lockspaces_read(facts);
	dlm_ports_read(kernel);
	fence_error_read(kernel);
	return 0;
}
