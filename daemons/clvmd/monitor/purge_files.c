/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * purge_files.c - the files whose names say to what they belong. See purge.h.
 *
 * A new kind of file that is named after an LV, PV, VG or process needs a row here, unless its
 * writer removes it even after being killed.
 */
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "daemons/clvmd/monitor/purge.h"
#include "lib/activate/former_mirror.h"
#include "lib/activate/pv_sectors.h"
#include "lib/daemon/file_lock.h"
#include "lib/daemon/scrub_store.h"
#include "lib/device/pv_binding.h"
#include "lib/locking/lvmlockd.h"

#define YOUNG_S		30
#define TEMPORARY_S	3600		/* its process may be in another pid namespace */

struct found {
	const char *path;
	const char *key;	/* what the asterisk has matched */
	time_t written_s;
};

typedef bool has_ended_fn(const struct purge *purge, const struct found *file);

/* ---- owners ---- */

static bool lv_has_ended(const struct purge *purge, const struct found *file)
{
	struct retention_evidence evidence;
	char dm_uuid[CVW_DM_UUID_BYTES];

	(void)snprintf(dm_uuid, sizeof(dm_uuid), "LVM-%.64s", file->key);
	evidence = purge_lv_evidence(purge, disk_uuid_hash(dm_uuid), dm_uuid);
	return retention_has_ended(&evidence);
}

static bool vg_has_ended(const struct purge *purge, const struct found *file)
{
	return purge_vg_standing(purge, file->key) == VG_REMOVED;
}

static bool name_has_ended(const struct purge *purge, const struct found *file)
{
	return purge->knows_all_vgs && !doc_get(purge->vg_names, file->key);
}

static bool pv_has_ended(const struct purge *purge, const struct found *file)
{
	return purge->knows_all_vgs &&
	       !doc_get(purge->pvs, strndupa(file->key, strcspn(file->key, ".")));
}

static bool pv_uuid_has_ended(const struct purge *purge, const struct found *file)
{
	return strlen(file->key) == MIR_UUID_BYTES - 1 && pv_has_ended(purge, file);
}

/* The key is VG:UUID, of an LV or a PV. An origin's second lock has an underscore for a dash. */
static bool lock_has_ended(const struct purge *purge, const struct found *file)
{
	char *uuid = strdupa(file->key), *name = strsep(&uuid, ":");
	const struct model_vg *vg;

	if (uuid && strchr(uuid, '_'))
		*strchr(uuid, '_') = '-';
	dm_list_iterate_items(vg, &purge->model->vgs)
		if (uuid && !strcmp(vg->name, name))
			return purge_vg_standing(purge, vg->uuid) == VG_COMPLETE &&
			       !doc_get(purge->lv_uuids, uuid) && !doc_get(purge->pvs, uuid);
	return purge->knows_all_vgs && !doc_get(purge->vg_names, name);
}

/* The key is LOCKSPACE-INODE, with the inode of clvmd's socket. */
static bool session_has_ended(const struct purge *purge, const struct found *file)
{
	char *rest;
	uint64_t lockspace = strtoull(file->key, &rest, 10);
	const struct model_vg *vg;
	struct stat daemon;

	if (stat(CLVMD_SOCKET, &daemon) || *rest != '-')
		return false;
	dm_list_iterate_items(vg, &purge->model->vgs)
		if (vg->lockspace == lockspace)
			return strtoull(rest + 1, NULL, 10) != daemon.st_ino;
	return true;
}

static bool write_has_ended(const struct purge *purge, const struct found *file)
{
	return labs(purge->started_s - file->written_s) > TEMPORARY_S;
}

static bool process_has_ended(const struct purge *purge, const struct found *file)
{
	pid_t pid = (pid_t)strtol(file->key, NULL, 10);

	return pid > 0 && write_has_ended(purge, file) && kill(pid, 0) && errno == ESRCH;
}

/* A dmeventd that the command has started goes on using its path to lvmlockd. */
static bool lock_proxy_has_ended(const struct purge *purge, const struct found *file)
{
	struct stat dmeventd;

	return process_has_ended(purge, file) &&
	       (stat(DMEVENTD_PIDFILE, &dmeventd) ||
		labs(dmeventd.st_mtime - file->written_s) > TEMPORARY_S);
}

/* ---- removal; these return false if the file is in use ---- */

static bool file_remove(const struct found *file)
{
	int fd = file_lock_wait(file->path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK, 0);

	if (fd != -ETIMEDOUT)
		(void)remove(file->path);	/* or an empty directory */
	if (fd >= 0)
		(void)close(fd);
	return fd != -ETIMEDOUT;
}

/* All files of the LV at once, and only if the other jobs have nothing left to take down. */
static bool record_files_remove(const struct found *file)
{
	char dm_uuid[CVW_DM_UUID_BYTES];
	struct record record;
	int fd;

	(void)snprintf(dm_uuid, sizeof(dm_uuid), "LVM-%.64s", file->key);
	fd = record_lock(dm_uuid, 0);
	if (fd < 0)
		return false;
	if (record_read(dm_uuid, &record) || record.phase == RECORD_DOWN) {
		PATH_EACH(path, "%s", record_path(dm_uuid, "*").text)
			if (strcmp(path, record_path(dm_uuid, ".lock").text) != 0)
				(void)unlink(path);
		(void)unlink(record_path(dm_uuid, ".lock").text);
	}
	(void)close(fd);
	return true;
}

/* A lockspace that is not started has no records. After an error, the hourly run tries again. */
static bool lock_record_remove(const struct found *file)
{
	char *uuid = strdupa(file->key), *name = strsep(&uuid, ":");
	struct cm_errmsg ignored;
	static int r;

	if (r != -ETIMEDOUT)	/* or each file would take as long */
		r = lvmlockd_lv_forget(&(struct lvmlockd_lv){ .vg_name = name, .lv_uuid = uuid },
				       &ignored);
	if (!r || r == -ENOLCK)
		(void)unlink(file->path);
	return true;
}

/* ---- the kinds of files ---- */

struct kind {
	const char *pattern;	/* with one asterisk, in the last component */
	has_ended_fn *has_ended;
	bool (*remove)(const struct found *file);
};

#define KIND(pattern, owner) { pattern, owner##_has_ended, file_remove }

static const struct kind kinds[] = {
	{ RECORD_DIR "/LVM-*", lv_has_ended, record_files_remove },
	KIND(FORMER_MIRROR_DIR "/LVM-*", lv),
	KIND(CM_RUN_DIR "/discards/LVM-*", lv),
	KIND(CM_RUN_DIR "/scrub-reasons/LVM-*", lv),
	KIND(SCRUB_RECORD_DIR "/LVM-*", lv),
	KIND(SCRUB_RECORD_DIR "/baseline-LVM-*", lv),
	KIND(CM_STATE_DIR "/invalid-snapshot.*", lv),

	KIND(CM_RUN_DIR "/metadata/metadata-*", vg),
	KIND(CM_STATE_DIR "/metadata-*", vg),
	KIND(CHECKPOINT_FILE_PREFIX "*", vg),
	KIND(UNDONE_FILE_PREFIX "*", vg),
	KIND(CM_STATE_DIR "/flagged-*", vg),
	KIND(CM_STATE_DIR "/deadline-*", vg),

	KIND(RECORD_DIR "/*.pvs", name),
	KIND(RECORD_DIR "/*.checkpoint", name),
	KIND(INVENTORY_DIR "/*.vg", name),
	KIND(PV_BINDING_DIR "/claim-*", name),
	KIND(CM_RUN_DIR "/vg-cache/*", name),
	KIND(CM_RUN_DIR "/lvm/*", name),
	KIND(CM_RUN_DIR "/snapshots-*.lock", name),
	KIND(CM_RUN_DIR "/hung-reads.*.?", name),
	KIND(CM_RUN_DIR "/metadata/informed-*", session),

	KIND(CM_STATE_DIR "/pv-*", pv),
	KIND(PV_BINDING_DIR "/pv-*", pv),
	KIND(CM_RUN_DIR "/pv-links/*", pv),
	KIND(PV_SECTORS_FILE_PREFIX "*", pv_uuid),
	KIND(CM_RUN_DIR "/flushes.*", pv_uuid),
	KIND(INVENTORY_DIR "/*.check", pv_uuid),

	KIND(CM_RUN_DIR "/text.*", process),
	KIND(RECORD_DIR "/text.*", process),
	KIND(CM_RUN_DIR "/metadata.*", process),
	KIND(CM_RUN_DIR "/restore.*", process),
	KIND(CM_RUN_DIR "/test-locks.*", process),
	KIND(CM_RUN_DIR "/lock-proxy.*", lock_proxy),
	KIND(CM_RUN_DIR "/.new:*", process),
	KIND(RECORD_DIR "/.new:*", process),
	KIND(INVENTORY_DIR "/.new:*", process),
	KIND(CM_RUN_DIR "/vg-cache/.new:*", process),
	KIND(CM_RUN_DIR "/metadata/.new:*", process),
	KIND(CM_STATE_DIR "/.new:*", process),
	KIND(SCRUB_RECORD_DIR "/.new:*", process),
	KIND(CM_RUN_DIR "/silent-*", write),
	KIND(CM_RUN_DIR "/witness-*.new", write),
	KIND(CM_RUN_DIR "/foreign-*.new", write),
	KIND(CM_STATE_DIR "/witness-*.new", write),
	KIND(CM_STATE_DIR "/foreign-*.new", write),

	{ LVMLOCKD_NAMES_DIR "/*", lock_has_ended, lock_record_remove },
};

/* A time far in the future is from before the clock was set back. */
bool purge_is_young(struct purge *purge, time_t written_s)
{
	bool is_young = written_s > purge->started_s - YOUNG_S && written_s < time(NULL) + YOUNG_S;

	purge->is_deferred |= is_young;
	return is_young;
}

static void kind_purge(struct purge *purge, const struct kind *kind)
{
	size_t head = strcspn(kind->pattern, "*"), tail = strlen(kind->pattern + head + 1);
	char key[NAME_MAX + 1];
	struct stat st;

	PATH_EACH(path, "%s", kind->pattern) {
		struct found file = { path, key, 0 };

		if (lstat(path, &st))
			continue;
		file.written_s = st.st_mtime;
		(void)snprintf(key, sizeof(key), "%.*s", (int)(strlen(path) - head - tail),
			       path + head);
		if (kind->has_ended(purge, &file) && !purge_is_young(purge, file.written_s))
			purge->is_deferred |= !kind->remove(&file);
	}
}

void purge_files(struct purge *purge)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(kinds); i++)
		kind_purge(purge, &kinds[i]);
}

void purge_removal_notes(struct purge *purge)
{
	kind_purge(purge, &(struct kind)KIND(REMOVED_FILE_PREFIX "*", vg));
}
