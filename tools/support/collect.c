/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/support/collect.h"

#include <ctype.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/process.h"
#include "lib/daemon/paths.h"
#include "tools/support/archive.h"
#include "tools/support/redact.h"

#define FILE_BYTES_MAX	(2U << 20)
#define POLL_MS		100
#define VIEW_MS		5000U
#define NICE		10

#define CTL		CMIRRORCTL_PATH " --color never "
#define FILES		"tail -v -n +1 "
#define JOURNAL		"journalctl --no-pager -o short-iso-precise "
#define UNITS		"-u 'cmirror*' -u clvmd -u csnapd -u corosync -u corosync-qdevice -u dlm " \
			"-u lvmlockd -u lvmlocks -u multipathd -u iscsid "
#define LVM_REPORT(command, fields) \
	"lvm " command " --nolocking --shared --foreign --all -o +" fields

/*
 * A list of what is wanted, never a whole directory of /etc. The arguments of processes are taken
 * only from LVM and cmirror.
 */
static const struct item {
	const char *name;	/* NULL: only its secrets are learned, to remove them elsewhere */
	const char *script;
} items[] = {
	{ "cluster", CTL "cluster --all" },
	{ NULL, "cat /etc/dlm/dlm.conf* /etc/corosync/corosync.conf" },
	{ NULL, "grep -rhi password /etc/iscsi /var/lib/iscsi; "
		"grep -H . /sys/class/iscsi_session/*/password* | grep -v '(null)'" },
	{ "system", "date -u; uname -a; uptime; cat /etc/os-release; free -m; df " CM_RUN_DIR },
	{ "versions", CTL "--version; grep . " MODULE_DIR "/*version " MODULE_DIR "/parameters/*; "
	  "dpkg-query -W 'cmirror*' 'lvm2*' 'corosync*' 'dlm*' multipath-tools pacemaker" },
	{ "processes", "ps -eo pid,ppid,stat,etime,time,rss,wchan:24,comm" },
	{ "lvm-processes", "ps -eo pid,comm | awk '$2 ~ /^((lv|vg|pv)[a-z.]*|cmlvm|cm-.*)$/ "
	  "{ print $1 }' | xargs -r ps -ww -o pid,stat,etime,args -p" },
	{ "blocked-tasks", "ps -eLo tid,stat,comm | awk '$2 ~ /^D/' | while read -r tid rest; do "
	  "echo \"$tid $rest\"; cat /proc/$tid/stack; done" },
	{ "units", "systemctl --no-pager --all list-units 'cmirror*' 'clvmd*' 'csnapd*' "
	  "'corosync*' 'dlm*' 'lvm*' 'multipath*' 'iscsi*' 'pacemaker*'; systemctl list-jobs" },
	{ "network", "ip -brief address" },
	{ "mounts", "cut -d ' ' -f 1-3 /proc/mounts" },
	{ "cmirror.conf", "cat " CM_CONF_FILE },
	{ "status", CTL "status" },
	{ "doctor", CTL "doctor" },
	{ "stats", CTL "stats" },
	{ "dump", CTL "dump" },
	{ "cmirrord-log", CTL "log" },
	{ "scrubs", CTL "scrub status" },
	{ "heartbeat", CTL "region status" },
	{ "module", "cat /proc/cmirror" },
	{ "state-files", "ls -lR " CM_RUN_DIR " " CM_STATE_DIR },
	{ "corosync.conf", "cat /etc/corosync/corosync.conf" },
	{ "quorum", "corosync-quorumtool -s; corosync-cfgtool -s; corosync-cpgtool" },
	{ "dlm.conf", "cat /etc/dlm/dlm.conf" },
	/* Out of the timeout's reach: dlm_controld can die of SIGPIPE if its client is killed. */
	{ "dlm", "setsid -w sh -c 'dlm_tool status; dlm_tool ls -n; dlm_tool dump_config'" },
	{ "dlm-log", "setsid -w dlm_tool dump | tail -n 2000" },
	/* Only one lvmlockctl can run at a time, and the doctor runs one too. */
	{ "lvmlockd", "while lvmlockctl --info; [ $? = 158 ]; do sleep 1; done" },
	{ "pacemaker", "crm_mon -1" },
	{ "lvm.conf", "lvm lvmconfig --type diff" },
	{ "lvm-devices", "cat /etc/lvm/devices/system.devices" },
	{ "lvm-backups", FILES "/etc/lvm/backup/*" },
	{ "pvs", LVM_REPORT("pvs", "pv_uuid,pv_tags,pv_mda_count") },
	{ "lvs", LVM_REPORT("lvs", "devices,lv_tags,vg_seqno,vg_tags") },
	/* The tables of other targets can hold keys. */
	{ "dm-tables", "dmsetup table | awk '$4 ~ /^(crypt|integrity|verity)$/ "
	  "{ print $1, $2, $3, $4; next } { print }'" },
	{ "dm-devices", "dmsetup info -c" },
	{ "dm-status", "dmsetup status --noflush" },
	{ "disks", "lsblk -o NAME,MAJ:MIN,SIZE,TYPE,STATE,WWN,VENDOR,MODEL; cat /proc/diskstats" },
	{ "multipath.conf", FILES "/etc/multipath.conf /etc/multipath/conf.d/*.conf" },
	{ "multipath", "multipathd show topology" },
	{ "iscsi", "iscsiadm -m session -P 1" },
	{ "nvme", "cd /sys/class/nvme && grep . */subsysnqn */address */state */*_tmo "
	  "*/reconnect_delay */*/ana_state" },
	{ "kernel-log", "(dmesg -T || " JOURNAL "-k -n 3000) | tail -n 3000" },
	{ "kernel-log-last-boot", JOURNAL "-k -b -1 -n 500" },
	{ "journal", JOURNAL UNITS "-n 5000" },
};

struct run {
	pid_t pid;
	int fd, status;		/* fd is -1 once the output has ended */
	char *text;
	size_t bytes;
	bool has_ended, is_cut;
};

static void run_start(struct run *run, const char *script)
{
	int ends[2];

	*run = (struct run){ .fd = -1, .pid = -1, .text = calloc(1, FILE_BYTES_MAX + 1) };
	CM_ASSERT(run->text);
	if (pipe2(ends, O_CLOEXEC))
		return;
	run->pid = process_fork((struct process){ PROCESS_FDS(PROCESS_NULL, ends[1], ends[1]) });
	if (!run->pid) {
		(void)setsid();
		if (strncmp(script, CTL, strlen(CTL)) != 0)
			(void)setpriority(PRIO_PROCESS, 0, NICE);
		(void)signal(SIGPIPE, SIG_DFL);
		(void)setenv("LC_ALL", "C", 1);
		(void)execl("/bin/sh", "sh", "-c", script, NULL);
		_exit(127);
	}
	(void)close(ends[1]);
	run->fd = ends[0];
}

static void run_read(struct run *run)
{
	ssize_t got = read(run->fd, run->text + run->bytes, FILE_BYTES_MAX - run->bytes);

	for (ssize_t i = 0; i < got; i++, run->bytes++)
		if (!run->text[run->bytes])
			run->text[run->bytes] = ' ';
	run->is_cut = run->bytes == FILE_BYTES_MAX;
	if (got <= 0 || run->is_cut) {
		(void)close(run->fd);
		run->fd = -1;
	}
}

/* Returns whether any is still running. */
static bool runs_poll(struct run *runs)
{
	struct pollfd fds[CM_ARRAY_COUNT(items)];
	bool is_any = false;

	for (size_t i = 0; i < CM_ARRAY_COUNT(items); i++)
		fds[i] = (struct pollfd){ .fd = runs[i].fd, .events = POLLIN };
	(void)poll(fds, CM_ARRAY_COUNT(items), POLL_MS);
	for (size_t i = 0; i < CM_ARRAY_COUNT(items); i++) {
		struct run *run = &runs[i];

		if (fds[i].revents)
			run_read(run);
		if (run->pid > 0 && run->fd < 0 && !run->has_ended)
			run->has_ended = waitpid(run->pid, &run->status, WNOHANG);
		is_any |= run->pid > 0 && !run->has_ended;
	}
	return is_any;
}

/* A process that hangs in the kernel ends later, so this does not wait for it. */
static void run_stop(struct run *run)
{
	char *newline = strrchr(run->text, '\n');

	if (run->pid > 0 && !run->has_ended)
		(void)kill(-run->pid, SIGKILL);
	if (run->fd >= 0)
		(void)close(run->fd);
	/* Half of a secret would not be recognized. */
	if (run->is_cut || !run->has_ended)
		*(newline ? newline + 1 : run->text) = '\0';
}

static void index_put(FILE *index, const struct item *item, const struct run *run)
{
	fprintf(index, "%-22s ", item->name);
	if (run->pid < 0)
		fputs("could not start\n", index);
	else if (run->is_cut)
		fputs("cut at 2 MiB\n", index);
	else if (!run->has_ended)
		fputs("timed out\n", index);
	else if (WIFEXITED(run->status))
		fprintf(index, "exit status %d\n", WEXITSTATUS(run->status));
	else
		fprintf(index, "signal %d\n", WTERMSIG(run->status));
}

static void file_add(FILE *out, const char *dir, const struct item *item, char *text,
		     json_t *secrets)
{
	char *clean = NULL;
	size_t bytes = 0;
	FILE *file = open_memstream(&clean, &bytes);

	CM_ASSERT(file);
	redact_write(file, text, secrets);
	CM_ASSERT(!fclose(file));
	archive_add(out, dir, item->name, clean, bytes);
	free(clean);
}

static void files_add(FILE *out, struct run *runs, json_t *secrets, bool knows_secrets)
{
	char dir[sizeof(REPORT_TOP) + 72] = REPORT_TOP "/", *text = NULL;
	size_t bytes = 0;
	FILE *index = open_memstream(&text, &bytes);

	CM_ASSERT(index);
	(void)gethostname(dir + sizeof(REPORT_TOP), 71);
	for (char *at = dir + sizeof(REPORT_TOP); *at; at++)
		if (!isalnum((unsigned char)*at) && *at != '-' && !(*at == '.' && isalnum(at[-1])))
			*at = '_';
	if (!knows_secrets)
		fputs("No file is included: the secrets to remove could not be read.\n", index);
	for (size_t i = 0; i < CM_ARRAY_COUNT(items); i++) {
		if (!items[i].name)
			continue;
		index_put(index, &items[i], &runs[i]);
		if (knows_secrets)
			file_add(out, dir, &items[i], runs[i].text, secrets);
	}
	CM_ASSERT(!fclose(index));
	archive_add(out, dir, "INDEX", text, bytes);
	free(text);
}

bool collect_node(FILE *out, unsigned int timeout_s)
{
	uint64_t end_ms = cm_clock_ms() + 1000ULL * timeout_s;
	uint64_t alone_ms;
	struct run runs[CM_ARRAY_COUNT(items)];
	json_auto_t *secrets = json_object();
	bool knows_secrets = true;

	for (size_t i = 0; i < CM_ARRAY_COUNT(items); i++)
		runs[i] = (struct run){ .fd = -1 };
	/* No file is included without the secrets, so no other command may delay them. */
	for (size_t i = 0; i < CM_ARRAY_COUNT(items); i++)
		if (!items[i].name)
			run_start(&runs[i], items[i].script);
	while (runs_poll(runs) && cm_clock_ms() < end_ms)
		continue;
	/* The view runs alone, or it would show the load of the other commands. */
	alone_ms = MIN(end_ms, cm_clock_ms() + MIN(VIEW_MS, 250ULL * timeout_s));
	run_start(runs, items->script);
	while (runs_poll(runs) && cm_clock_ms() < alone_ms)
		continue;
	for (size_t i = 1; i < CM_ARRAY_COUNT(items); i++)
		if (items[i].name)
			run_start(&runs[i], items[i].script);
	while (runs_poll(runs) && cm_clock_ms() < end_ms)
		continue;
	for (size_t i = 0; i < CM_ARRAY_COUNT(items); i++) {
		run_stop(&runs[i]);
		if (items[i].name)
			continue;
		redact_learn(secrets, runs[i].text);
		knows_secrets &= runs[i].has_ended && !runs[i].is_cut;
	}
	files_add(out, runs, secrets, knows_secrets);
	for (size_t i = 0; i < CM_ARRAY_COUNT(items); i++)
		free(runs[i].text);
	return knows_secrets;
}
