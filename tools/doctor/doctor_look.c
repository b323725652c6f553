/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_look.c - facts out of /proc, /sys and files of the configuration. Each function
 * is all that its process does.
 */
#include "tools/doctor/doctor_look.h"

#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <sys/vfs.h>
#include <unistd.h>

#include "base/dlm_recovery.h"
#include "base/file.h"
#include "base/startup_fencing.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/pacemaker.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "tools/doctor/doctor_facts.h"

const char *look_text(char *text, size_t size, const char *fmt, ...)
{
	char path[PATH_MAX];
	va_list args;
	size_t len;
	FILE *file;

	va_start(args, fmt);
	(void)vsnprintf(path, sizeof(path), fmt, args);
	va_end(args);
	file = fopen(path, "re");
	len = file ? fread(text, 1, size - 1, file) : 0;
	text[len - (len && text[len - 1] == '\n')] = '\0';
	if (file)
		(void)fclose(file);
	return text;
}

/* The first word behind @label in @text, as @key. */
static void field_print(FILE *out, const char *key, const char *text, const char *label)
{
	const char *at = strstr(text, label);

	if (!at)
		return;
	at += strlen(label);
	at += strspn(at, " \t");
	fprintf(out, "%s=%.*s\n", key, (int)strcspn(at, " \t\n"), at);
}

/* ---- processes ---- */

/* Neither cmdline nor maps: they wait for a lock that a stuck process may hold. */
static void process_print(FILE *out, const char *dir, pid_t clvmd)
{
	static const char *const names[] = {
		"corosync", "dlm_controld", "lvmlockd", "cmirrord", "cm-holder", "clvmd",
		"csnapd", "pacemakerd", "pacemaker-fence", "cmirror-dlmd",
	};
	char name[32], text[4096], exe[PATH_MAX] = "";
	const char *pid = strrchr(dir, '/') + 1;
	size_t i = 0;

	look_text(name, sizeof(name), "%s/comm", dir);
	if (strtol(pid, NULL, 10) == clvmd)	/* it can be given another name */
		(void)snprintf(name, sizeof(name), "clvmd");
	while (i < CM_ARRAY_COUNT(names) && strcmp(names[i], name))
		i++;
	if (i == CM_ARRAY_COUNT(names))
		return;
	fprintf(out, "process=%s\npid=%s\n", name, pid);
	look_text(text, sizeof(text), "%s/status", dir);
	field_print(out, "state", text, "\nState:");
	field_print(out, "size_kib", text, "\nVmSize:");
	field_print(out, "locked_kib", text, "\nVmLck:");
	fprintf(out, "oom=%s\n", look_text(text, sizeof(text), "%s/oom_score_adj", dir));
	(void)snprintf(text, sizeof(text), "%s/exe", dir);
	fprintf(out, "is_replaced=%d\n\n",
		readlink(text, exe, sizeof(exe) - 1) > 0 && strstr(exe, " (deleted)"));
}

int look_processes(FILE *out)
{
	pid_t clvmd = pidfile_holder(CLVMD_PIDFILE);
	glob_t dirs;

	if (glob("/proc/[1-9]*", GLOB_NOSORT, NULL, &dirs)) {
		fprintf(out, "/proc cannot be read\n");
		return 1;
	}
	for (size_t i = 0; i < dirs.gl_pathc; i++)
		process_print(out, dirs.gl_pathv[i], clvmd);
	globfree(&dirs);
	return 0;
}

/* ---- the machine ---- */

static const char *machine_id_word(void)
{
	struct statfs fs;
	char id[64];

	look_text(id, sizeof(id), "/etc/machine-id");
	if (strlen(id) != 32 || strspn(id, "0123456789abcdefABCDEF") != 32)
		return "bad";
	/* systemd mounts one from /run over the empty file of an image. */
	return !statfs("/etc/machine-id", &fs) && fs.f_type == TMPFS_MAGIC ? "volatile" : "good";
}

static void resource_print(void *out, const struct cib_volume *volume)
{
	fprintf(out, "\npacemaker_vg=%s\n", volume->vg);
}

int look_machine(FILE *out)
{
	struct utsname uts;
	struct statfs run;
	char text[4096];

	if (!uname(&uts))
		fprintf(out, "kernel=%s\n", uts.release);
	fprintf(out, "has_corosync_conf=%d\n", !access(COROSYNC_CONF_FILE, F_OK));
	fprintf(out, "has_systemd=%d\n", !access("/run/systemd/system", F_OK));
	fprintf(out, "pacemaker_owns_locks=%d\n", pacemaker_owns_locks());
	fprintf(out, "pacemaker_has_fenced=%d\n", startup_fencing_was_pacemakers());
	fprintf(out, "is_standby=%d\n", pacemaker_is_standby());
	field_print(out, "available_kib", look_text(text, sizeof(text), "/proc/meminfo"),
		    "MemAvailable:");
	if (!statfs("/run", &run) && run.f_blocks)
		fprintf(out, "run_free_kib=%llu\nrun_has_inodes=%d\n",
			(unsigned long long)run.f_bfree * (unsigned long long)run.f_bsize >> 10,
			run.f_ffree || !run.f_files);
	fprintf(out, "machine_id=%s\n", machine_id_word());
	fprintf(out, "module=%s\n",
		look_text(text, sizeof(text), "/sys/module/dm_log_cmirror/version"));
	fprintf(out, "has_stock=%d\n", !access("/sys/module/dm_log_userspace", F_OK));
	pacemaker_volume_each(resource_print, out);
	return 0;
}

int look_lockspaces(FILE *out)
{
	PATH_EACH(dir, "/sys/kernel/dlm/*")
		fprintf(out, "lockspace=%s\nis_running=%d\n\n", basename(dir),
			dlm_recovery_read(dir) == DLM_RECOVERY_DONE);
	return 0;
}

/* ---- cmirror.conf ---- */

/* A daemon writes its pidfile when it starts, and never again. */
static void newer_print(FILE *out, const char *daemon, const char *pidfile)
{
	struct stat conf;

	if (!stat(CM_CONF_FILE, &conf) && pidfile_predates(pidfile, conf.st_mtime))
		fprintf(out, "\nis_newer=%s\n", daemon);
}

int look_conf(FILE *out)
{
	static const char *const clients[] = { "auto", "module", "connector" };
	char words[CONF_WORDS_BYTES];
	struct cm_errmsg err;
	struct conf conf;

	conf_defaults(&conf);
	if (conf_read(CM_CONF_FILE, &conf, &err)) {
		fprintf(out, "%s\n", err.text);
		return 1;
	}
	conf_words(&conf, words);
	fprintf(out, "client=%s\nwords=%s\nno_path_timeout=%u\n", clients[conf.client], words,
		conf.no_path_timeout_s);
	newer_print(out, "cmirrord", CMIRRORD_PIDFILE);
	newer_print(out, "clvmd", CLVMD_PIDFILE);
	return 0;
}

/* ---- programs ---- */

int look_commands(FILE *out)
{
	static const char *const names[] = {
		"lvcreate", "lvchange", "vgchange", "lvremove", "lvextend", "lvreduce", "lvresize",
		"lvconvert", "lvrename", "vgreduce", "vgcfgrestore", "pvchange", "pvck",
		"pvcreate", "pvmove", "pvremove", "vgcreate", "vgimportclone", "vgremove",
		"vgsplit", "vgck", "vgextend", "vgimport",
	};
	const char *search = getenv("PATH");
	char path[PATH_MAX], real[PATH_MAX];

	for (size_t i = 0; i < CM_ARRAY_COUNT(names); i++) {
		fprintf(out, "command=%s\n", names[i]);
		if (program_find(names[i], search ? search : "", path) && realpath(path, real))
			fprintf(out, "path=%s\nis_ours=%d\n", path,
				!strcmp(strrchr(real, '/'), "/cmlvm"));
		fputc('\n', out);
	}
	return 0;
}

/* ---- the DLM ---- */

static void reply_print(FILE *out, struct reply *reply)
{
	for (size_t i = 0; i < reply->count; i++) {
		const struct object *object = &reply->object[i];

		for (size_t p = 0; p < object->count; p++)
			fprintf(out, "%s=%s\n", object->pair[p].key, object->pair[p].value);
		fputc('\n', out);
	}
	reply_free(reply);
}

int look_dlm_conf(FILE *out)
{
	struct reply devices = { .count = 0 };
	int r = fence_devices_look(false, &devices);

	reply_print(out, &devices);
	if (r)
		fprintf(out, DLM_CONF_FILE ": %s\n", cm_strerror(r));
	return r != 0;
}

int look_dlm_ports(FILE *out)
{
	struct reply blocked = { .count = 0 };

	dlm_ports_look(&blocked);
	reply_print(out, &blocked);
	return 0;
}
