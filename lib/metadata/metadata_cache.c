/* SPDX-License-Identifier: GPL-2.0-only */
/* A cache file has a struct header, followed by the text and its NUL. */
#include "lib/metadata/metadata_cache.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "base/hash.h"
#include "lib/device/dm_events.h"
#include "lib/lvm/lvm_config.h"
#include "lib/metadata/metadata_excerpt.h"
#include "lib/metadata/pvlist.h"
#include "lib/metadata/shadow_text.h"

#define CACHE_DIR CM_RUN_DIR "/vg-cache"

struct header {
	uint64_t setup;
	uint64_t stamp, seqno;	/* of the text on the PVs; 0 while the text is still LVM's */
};

struct entry {
	struct header *header;	/* the mapped file */
	size_t bytes;
	const char *text;
	struct vgtext_pvs *pvs;
};

/* ---- the node's setup: a sum, because no listing has a fixed order ---- */

/* For example, a multipath map that takes the place of its paths. */
static void map_add(void *sum, const struct dm_events_device *device)
{
	if (strncmp(device->uuid, "LVM-", 4) != 0)
		*(uint64_t *)sum += cm_hash64(device->dev, device->name, strlen(device->name));
}

uint64_t metadata_cache_setup(void)
{
	uint64_t sum = lvm_config_hash();
	DIR *disks = opendir("/sys/class/block");
	int fd = dm_events_arm(-1);

	for (const struct dirent *disk; disks && (disk = readdir(disks));)
		if (strncmp(disk->d_name, "dm-", 3) != 0)
			sum += cm_hash64(disk->d_ino, disk->d_name, strlen(disk->d_name));
	if (disks)
		(void)closedir(disks);
	if (fd >= 0) {
		dm_events_each(fd, map_add, &sum);
		(void)close(fd);
	}
	return sum;
}

/* ---- the file ---- */

static void entry_close(struct entry *entry)
{
	vgtext_pvs_free(entry->pvs);
	(void)munmap(entry->header, entry->bytes);
}

static bool entry_open(const char *vg, struct entry *entry)
{
	struct cm_errmsg ignored;
	char path[PATH_MAX], *map = MAP_FAILED;
	struct stat st;
	int fd;

	(void)snprintf(path, sizeof(path), CACHE_DIR "/%s", basename(vg));
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	if (!fstat(fd, &st) && (size_t)st.st_size > sizeof(struct header))
		map = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
	(void)close(fd);
	if (map == MAP_FAILED)
		return false;
	*entry = (struct entry){ (void *)map, (size_t)st.st_size, map + sizeof(struct header),
				 NULL };
	if (!map[entry->bytes - 1] && !vgtext_pvs_from_text(entry->text, vg, &entry->pvs, &ignored))
		return true;
	entry_close(entry);
	return false;
}

static void entry_store(const char *vg, const struct header *header, const char *text)
{
	size_t bytes = sizeof(*header) + strlen(text) + 1;
	struct header *entry = malloc(bytes);

	if (!entry)
		return;
	*entry = *header;
	memcpy(entry + 1, text, bytes - sizeof(*header));
	(void)mkdir(CACHE_DIR, 0700);
	(void)file_replace(CACHE_DIR, basename(vg), FILE_CACHED, entry, bytes);
	free(entry);
}

static bool is_shared(const char *text)
{
	return strstr(text, "lock_type = \"dlm\"") && !strstr(text, "\"EXPORTED\"");
}

void metadata_cache_put(const char *vg, const char *text, uint64_t setup)
{
	if (is_shared(text))
		entry_store(vg, &(struct header){ .setup = setup }, text);
}

/* ---- the PVs ---- */

/* 0 unless every PV is in its place, and all that have a text have the same. */
static uint64_t common_stamp(const struct vgtext_pvs *pvs)
{
	uint64_t stamp, common = 0;

	for (const struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++) {
		if (vgtext_pv_is_absent(pv) || pvlist_is_suspended(pv->path) ||
		    vgtext_stamp(pv, &stamp) || (stamp && common && stamp != common))
			return 0;
		common = stamp ? stamp : common;
	}
	return common;
}

/* The committed text has the device names and the LVM version of another node. */
static char *text_localize(const char *vg, const struct entry *entry, const char *committed)
{
	char *moved = NULL, *text = NULL;
	struct cm_errmsg ignored;
	struct vgtext_pvs *pvs;
	bool is_same;

	if (!is_shared(committed) || vgtext_pvs_from_text(committed, vg, &pvs, &ignored))
		return NULL;
	is_same = vgtext_pvs_hash(pvs) == vgtext_pvs_hash(entry->pvs);
	for (struct vgtext_pv *pv = pvs->pv; is_same && pv < pvs->pv + pvs->count; pv++) {
		pv->path = vgtext_pvs_path(entry->pvs, pv->uuid);
		is_same = pv->path && !pv->is_flagged;
	}
	if (is_same && !shadow_text_move(committed, pvs, pvs, &moved, &ignored) &&
	    asprintf(&text, "#%.*s\n%s", (int)strcspn(entry->text + 1, "\n"), entry->text + 1,
		     moved) < 0)
		text = NULL;
	free(moved);
	vgtext_pvs_free(pvs);
	return text;
}

static char *entry_renew(const char *vg, const struct entry *entry, uint64_t stamp)
{
	struct header header = { .setup = entry->header->setup, .stamp = stamp };
	struct cm_errmsg ignored;
	char *committed, *text;

	if (vgtext_read(entry->pvs, vg, entry->pvs->vg_uuid, &committed, &header.seqno, &ignored))
		return NULL;
	text = text_localize(vg, entry, committed);
	free(committed);
	if (text)
		entry_store(vg, &header, text);
	return text;
}

char *metadata_cache_get(const char *vg, const char *lv)
{
	struct entry entry;
	char *text = NULL;
	uint64_t stamp;

	if (!entry_open(vg, &entry))
		return NULL;
	stamp = entry.header->setup == metadata_cache_setup() ? common_stamp(entry.pvs) : 0;
	if (stamp && stamp != entry.header->stamp)
		text = entry_renew(vg, &entry, stamp);
	else if (stamp)
		text = lv ? metadata_excerpt(entry.text, lv) : strdup(entry.text);
	entry_close(&entry);
	return text;
}

bool metadata_cache_is_current(const char *vg, uint64_t seqno)
{
	struct entry entry;
	bool is_current;

	if (!entry_open(vg, &entry))
		return false;
	is_current = entry.header->seqno == seqno && entry.header->stamp == common_stamp(entry.pvs);
	entry_close(&entry);
	return is_current;
}
