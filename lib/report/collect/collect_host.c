/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_host.c - what the daemons live on: memory, /run, programs, units and module files. */
#include <errno.h>
#include <limits.h>
#include <linux/magic.h>
#include <stdlib.h>
#include <string.h>
#include <sys/vfs.h>

#include "base/file.h"
#include "base/sysfs.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/witness.h"
#include "lib/report/collect/collect.h"

#define MACHINE_ID_FILE	"/etc/machine-id"
#define MACHINE_ID_LEN	32U

static enum machine_id_state machine_id_read(void)
{
	struct statfs fs;
	char id[64];

	(void)cm_sysfs_line(id, sizeof(id), MACHINE_ID_FILE);
	if (strlen(id) != MACHINE_ID_LEN || strspn(id, "0123456789abcdefABCDEF") != MACHINE_ID_LEN)
		return MACHINE_ID_MISSING;
	/* systemd mounts one from /run over the empty file of an image. */
	if (!statfs(MACHINE_ID_FILE, &fs) && fs.f_type == TMPFS_MAGIC)
		return MACHINE_ID_VOLATILE;
	return MACHINE_ID_GOOD;
}

static bool holder_runs(void)
{
	char name[32];

	PATH_EACH(dir, "/proc/[1-9]*")
		if (cm_sysfs_line(name, sizeof(name), "%s/comm", dir) && !strcmp(name, "cm-holder"))
			return true;
	return false;
}

static void space_read(struct host_facts *host)
{
	TEXT_AUTO *memory = file_text("/proc/meminfo");
	const char *available = text_after(memory, "MemAvailable:");
	struct statfs run;

	host->is_memory_known = *available;
	host->available_kib = strtoull(available, NULL, 10);
	host->is_run_known = !statfs("/run", &run) && run.f_blocks;
	if (!host->is_run_known)
		return;
	host->run_free_kib = (uint64_t)run.f_bfree * (uint64_t)run.f_bsize >> 10;
	host->run_has_inodes = run.f_ffree || !run.f_files;
}

static void commands_read(struct host_facts *host)
{
	static const char *const names[] = {
		"lvcreate", "lvchange", "vgchange", "lvremove", "lvextend", "lvreduce", "lvresize",
		"lvconvert", "lvrename", "vgreduce", "vgcfgrestore", "pvchange", "pvck",
		"pvcreate", "pvmove", "pvremove", "vgcreate", "vgimportclone", "vgremove",
		"vgsplit", "vgck", "vgextend", "vgimport",
	};
	char path[PATH_MAX], real[PATH_MAX];

	for (size_t i = 0; i < CM_ARRAY_COUNT(names); i++) {
		struct command_facts *command = APPEND_TO(host, command);

		FACT_SET(command->name, names[i]);
		if (!program_find(names[i], getenv("PATH") ?: "", path) || !realpath(path, real))
			continue;
		FACT_SET(command->path, path);
		command->is_ours = !strcmp(basename(real), "cmlvm");
	}
}

static void outdated_keys_read(struct host_facts *host)
{
	struct cm_errmsg ignored;
	struct conf conf;

	conf_defaults(&conf);
	if (conf_read(CM_CONF_FILE, &conf, &ignored))
		return;
	for (enum daemon_id daemon = 0; daemon < DAEMON_COUNT; daemon++)
		FACT_SET(host->outdated_key[daemon],
			 conf_changed_key(CM_RUN_DIR, daemon_name(daemon), &conf) ?: "");
}

int host_facts_read(struct node_facts *facts, struct cm_errmsg *)
{
	facts->host.machine_id = machine_id_read();
	facts->host.has_holder = holder_runs();
	space_read(&facts->host);
	commands_read(&facts->host);
	outdated_keys_read(&facts->host);
	return 0;
}

/* systemctl prints the states in the order of the units. */
int units_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	const char *argv[UNIT_COUNT + 5] = { "systemctl", "show", "-P", "ActiveState" };
	TEXT_AUTO *text = NULL;
	char *rest;
	int r;

	for (enum unit_id unit = 0; unit < UNIT_COUNT; unit++)
		argv[4 + unit] = unit_name(unit);
	r = program_read(argv, &text, err);
	for (enum unit_id unit = 0; !r && unit < UNIT_COUNT; unit++) {
		const char *state = text ? strtok_r(unit ? NULL : text, "\n", &rest) : NULL;

		if (!state)
			return -EPROTO;
		facts->units.is_active[unit] = !strcmp(state, "active");
		facts->units.is_inactive[unit] = !strcmp(state, "inactive");
	}
	return r;
}

int module_files_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	TEXT_AUTO *ours = NULL, *stock = NULL;
	int r = program_read(ARGV("modinfo", "-F", "version", "dm-log-cmirror"), &ours, err);

	if (r == -ECONNREFUSED)
		return r;
	if (!r && ours)
		FACT_SET(facts->module_files.version, ours);
	facts->module_files.has_stock = !program_read(ARGV("modinfo", "-n", "dm-log-userspace"),
						      &stock, err);
	return 0;
}

int witness_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	int r = witness_dir_check(CM_STATE_DIR, err);

	facts->witness.is_usable = !r;
	return r ? -EIO : 0;
}
