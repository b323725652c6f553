/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/metadata_witness.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "base/file.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "lib/daemon/file_lock.h"
#include "lib/daemon/paths.h"

#define RUN_DIR		CM_RUN_DIR "/metadata"
#define RECORD		"metadata-%s"
#define LOCK_WAIT_MS	2000

const char *metadata_witness_parse(const char *text, struct metadata_witness *witness)
{
	uint64_t number[3];

	for (size_t i = 0; i < CM_ARRAY_COUNT(number); i++) {
		char *end;

		number[i] = strtoull(text, &end, 16);
		if (end == text || *end != ',')
			return NULL;
		text = end + 1;
	}
	*witness = (struct metadata_witness){ number[0], number[1], number[2] };
	return text;
}

static struct metadata_witness file_read(const char *dir, const char *vg_uuid, char **text)
{
	struct metadata_witness witness = { 0, 0, 0 };
	char path[PATH_MAX], line[64];
	size_t size = 0;
	FILE *file;

	(void)snprintf(path, sizeof(path), "%s/" RECORD, dir, vg_uuid);
	file = fopen(path, "re");
	if (!file)
		return witness;
	if (fgets(line, sizeof(line), file))
		(void)metadata_witness_parse(line, &witness);
	if (text && witness.seqno && getdelim(text, &size, '\0', file) <= 0) {
		free(*text);
		*text = NULL;
	}
	(void)fclose(file);
	return witness;
}

/* @text may be NULL. */
static int file_write(const char *dir, const char *vg_uuid, struct metadata_witness witness,
		      const char *text)
{
	char name[NAME_MAX];
	int r;

	(void)snprintf(name, sizeof(name), RECORD, vg_uuid);
	r = file_printf(dir, name, FILE_DURABLE, METADATA_WITNESS_FORMAT "\n%s",
			METADATA_WITNESS_VALUES(witness), text ? text : "");
	if (!r || !text)
		return r;
	/* On a full disk, the version matters more. */
	return file_printf(dir, name, FILE_DURABLE, METADATA_WITNESS_FORMAT "\n",
			   METADATA_WITNESS_VALUES(witness));
}

/* Returns a descriptor or a negative errno. */
static int dir_lock(const char *dir)
{
	(void)mkdir(dir, 0700);
	return file_lock_wait(dir, O_RDONLY | O_DIRECTORY, LOCK_WAIT_MS);
}

struct metadata_witness metadata_witness_read_text(const char *vg_uuid, char **text)
{
	struct metadata_witness witness = file_read(RUN_DIR, vg_uuid, text);

	return witness.seqno ? witness : file_read(CM_STATE_DIR, vg_uuid, text);
}

struct metadata_witness metadata_witness_read(const char *vg_uuid)
{
	return metadata_witness_read_text(vg_uuid, NULL);
}

int metadata_witness_update(const char *vg_uuid, struct metadata_witness seen, uint64_t replaces,
			    const char *text)
{
	struct metadata_witness old;
	int r = 0, fd = dir_lock(RUN_DIR);
	char *old_text = NULL;

	if (fd < 0)
		return fd;
	old = metadata_witness_read_text(vg_uuid, &old_text);
	if (seen.seqno <= old.seqno && old.seqno != replaces) {
		if (seen.content != old.content)
			text = NULL;
		seen.seqno = old.seqno;
		seen.content = old.content;
	}
	if (!text && seen.content == old.content)
		text = old_text;
	if (!seen.base)
		seen.base = old.base;
	if (memcmp(&seen, &old, sizeof(seen)) != 0 || (text && !old_text))
		r = file_write(RUN_DIR, vg_uuid, seen, text);
	free(old_text);
	(void)close(fd);
	return r;
}

static off_t file_bytes(const char *dir, const char *vg_uuid)
{
	char path[PATH_MAX];
	struct stat st;

	(void)snprintf(path, sizeof(path), "%s/" RECORD, dir, vg_uuid);
	return stat(path, &st) ? 0 : st.st_size;
}

int metadata_witness_store(const char *vg_uuid)
{
	struct metadata_witness cached = file_read(RUN_DIR, vg_uuid, NULL), stored;
	char *text = NULL;
	int r, fd;

	if (!cached.seqno)
		return 0;
	stored = file_read(CM_STATE_DIR, vg_uuid, NULL);
	if (!memcmp(&cached, &stored, sizeof(cached)) &&
	    file_bytes(RUN_DIR, vg_uuid) == file_bytes(CM_STATE_DIR, vg_uuid))
		return 0;
	fd = dir_lock(CM_STATE_DIR);
	if (fd < 0)
		return fd;
	cached = metadata_witness_read_text(vg_uuid, &text);
	r = file_write(CM_STATE_DIR, vg_uuid, cached, text);
	free(text);
	(void)close(fd);
	return r;
}

bool metadata_witness_can_store(void)
{
	(void)mkdir(CM_STATE_DIR, 0700);
	return !access(CM_STATE_DIR, W_OK) && !file_system_is_full(CM_STATE_DIR);
}

uint64_t metadata_witness_generation(void)
{
	struct stat dir;

	if (stat(RUN_DIR, &dir))
		return 0;
	return (uint64_t)dir.st_mtim.tv_sec * 1000000000 + (uint64_t)dir.st_mtim.tv_nsec;
}

/* The name changes when the lockspace or clvmd restarts. False while either is stopped. */
static bool informed_path(const char *vg, char path[PATH_MAX])
{
	uint64_t lockspace = vg_lockspace_instance(vg);
	struct stat daemon;

	if (!lockspace || stat(CLVMD_SOCKET, &daemon))
		return false;
	(void)snprintf(path, PATH_MAX, RUN_DIR "/informed-%" PRIu64 "-%" PRIu64, lockspace,
		       (uint64_t)daemon.st_ino);
	return true;
}

void metadata_witness_set_informed(const char *vg)
{
	char path[PATH_MAX];

	(void)mkdir(RUN_DIR, 0700);
	if (informed_path(vg, path))
		(void)mknod(path, S_IFREG | 0600, 0);
}

bool metadata_witness_is_informed(const char *vg)
{
	char path[PATH_MAX];

	return informed_path(vg, path) && !access(path, F_OK);
}
