/* SPDX-License-Identifier: GPL-2.0-only */
/* A cache file has a struct header, followed by LVM's output. */
#include "daemons/clvmd/worker/metadata_cache.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/hash.h"
#include "lib/daemon/paths.h"
#include "lib/device/pvdev.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "lib/metadata/vgtext.h"

#define CACHE_DIR	CM_RUN_DIR "/metadata"
#define MAX_IDLE_S	5	/* since the last use, which is the file's time */
#define MAX_AGE_S	60	/* until a change of LVM's device filters takes effect */
#define MIN_BYTES	(32U << 10)

struct version {		/* of the text on the PVs */
	uint64_t seqno;
	uint64_t hash;		/* vgcfgrestore can reuse a seqno */
};

struct header {
	struct version version;
	int64_t created_s;
	char lock_args[128];
};

static bool all_present(const struct vgtext_pvs *pvs)
{
	uint8_t label[PVDEV_LABEL_BYTES];
	struct cm_errmsg ignored;
	int fd;

	for (const struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++) {
		if (pv->is_flagged || *pv->path != '/' ||
		    pvdev_open(pv->path, pv->uuid, label, &fd, &ignored))
			return false;
		(void)close(fd);
	}
	return true;
}

/* Reads the PVs that @text names. */
static bool version_read(const char *vg, const char *text, struct version *version)
{
	struct cm_errmsg ignored;
	struct vgtext_pvs *pvs;
	char *on_disk = NULL;
	bool is_read;

	if (vgtext_pvs_from_text(text, vg, &pvs, &ignored))
		return false;
	is_read = all_present(pvs) &&
		  !vgtext_read(pvs, vg, pvs->vg_uuid, &on_disk, &version->seqno, &ignored);
	if (is_read)
		version->hash = cm_hash64(0, on_disk, strlen(on_disk));
	free(on_disk);
	vgtext_pvs_free(pvs);
	return is_read;
}

/* Returns NULL for a file that is too old. */
static char *recent_read(FILE *file, struct header *header)
{
	struct stat st;
	size_t len;
	char *text;

	if (fstat(fileno(file), &st) || llabs(time(NULL) - st.st_mtime) >= MAX_IDLE_S ||
	    fread(header, sizeof(*header), 1, file) != 1 ||
	    llabs(time(NULL) - header->created_s) >= MAX_AGE_S)
		return NULL;
	(void)futimens(fileno(file), NULL);
	len = (size_t)st.st_size - sizeof(*header);
	text = calloc(1, len + 1);
	if (text && fread(text, len, 1, file) == 1)
		return text;
	free(text);
	return NULL;
}

/*
 * A command that holds the VG lock may be about to commit. Then LVM has to wait for it. The PVs are
 * read without the lock, because they may hang.
 */
static bool is_current(const char *vg, const struct header *header, const char *text)
{
	struct cm_errmsg ignored;
	struct version version;
	int fd;

	if (lvmlockd_vg_hold(vg, header->lock_args, LVMLOCKD_SH, 0, &fd, &ignored))
		return false;
	lvmlockd_vg_release(vg, header->lock_args, fd);
	return version_read(vg, text, &version) && version.hash == header->version.hash;
}

char *metadata_cache_get(const char *vg)
{
	char path[PATH_MAX], *text;
	struct header header;
	FILE *file;

	(void)snprintf(path, sizeof(path), CACHE_DIR "/%s", vg);
	file = fopen(path, "re");
	if (!file)
		return NULL;
	text = recent_read(file, &header);
	(void)fclose(file);
	if (text && is_current(vg, &header, text))
		return text;
	free(text);
	return NULL;
}

/* Returns false unless the VG is shared and its PVs still have the version of @text. */
static bool header_fill(const char *vg, const char *text, struct header *header)
{
	struct dm_config_tree *tree = metadata_parse_head(text);
	const struct dm_config_node *node = tree ? mir_src_vg(tree, vg) : NULL;
	const struct dm_config_node *keys = node ? node->child : NULL;
	bool is_valid = keys && !strcmp(dm_config_find_str(keys, "lock_type", ""), "dlm") &&
			version_read(vg, text, &header->version) &&
			header->version.seqno == (uint64_t)dm_config_find_int64(keys, "seqno", 0);

	if (is_valid)
		(void)snprintf(header->lock_args, sizeof(header->lock_args), "%s",
			       dm_config_find_str(keys, "lock_args", ""));
	if (tree)
		dm_config_destroy(tree);
	return is_valid;
}

void metadata_cache_put(const char *vg, const char *text)
{
	char path[PATH_MAX], temporary[PATH_MAX];
	struct header header = { .created_s = time(NULL) };
	bool is_written;
	FILE *file;

	if (strlen(text) < MIN_BYTES || !header_fill(vg, text, &header))
		return;
	(void)snprintf(path, sizeof(path), CACHE_DIR "/%s", vg);
	(void)snprintf(temporary, sizeof(temporary), CACHE_DIR "/%s:%d", vg, (int)getpid());
	(void)mkdir(CACHE_DIR, 0700);
	file = fopen(temporary, "we");
	if (!file)
		return;
	is_written = fwrite(&header, sizeof(header), 1, file) == 1 && fputs(text, file) != EOF;
	if (fclose(file) || !is_written || rename(temporary, path))
		(void)unlink(temporary);
}
