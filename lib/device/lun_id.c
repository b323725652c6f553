/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/lun_id.h"

#include <fcntl.h>
#include <limits.h>
#include <linux/dm-ioctl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/block_path.h"
#include "base/dev_number.h"
#include "base/file.h"
#include "base/hash.h"
#include "base/sysfs.h"
#include "lib/device/multipath.h"

#define LEVELS_MAX	16U

enum layer { LAYER_DISK, LAYER_MULTIPATH, LAYER_ABOVE, LAYER_EMPTY };

static enum layer descend(struct lun_id *id, dev_t below, uint64_t offset_sect)
{
	id->disk = below;
	id->offset_sect += offset_sect;
	return LAYER_ABOVE;
}

/* The targets that begin with a device and a number are identified by those two. */
static enum layer target_follow(const char *type, const char *params, struct lun_id *id)
{
	char *end;
	dev_t below = cm_dev_parse(params, &end);
	uint64_t offset_sect = strtoull(end, &end, 10);

	if (!*params)
		return LAYER_EMPTY;
	if (below && (!*end || *end == ' '))
		return descend(id, below, offset_sect);
	return strcmp(type, "multipath") ? LAYER_DISK : LAYER_MULTIPATH;
}

/* The first target has the PV's label. libdevmapper would keep a descriptor across forks. */
static enum layer map_follow(struct lun_id *id)
{
	struct {
		struct dm_ioctl head;
		struct dm_target_spec target;
		char params[4096];
	} table = { .head = {
		.version = { DM_VERSION_MAJOR }, .data_size = sizeof(table) - 1,
		.data_start = sizeof(table.head), .dev = id->disk,
		.flags = DM_STATUS_TABLE_FLAG | DM_SECURE_DATA_FLAG } };
	int fd = open("/dev/mapper/control", O_RDWR | O_CLOEXEC);
	enum layer layer = LAYER_EMPTY;

	if (fd < 0)
		return layer;
	if (!ioctl(fd, DM_TABLE_STATUS, &table))
		layer = target_follow(table.target.target_type, table.params, id);
	(void)close(fd);
	explicit_bzero(&table, sizeof(table));	/* dm-crypt's key */
	return layer;
}

static enum layer layer_follow(const char *dir, struct lun_id *id)
{
	char text[PATH_MAX], *end;
	struct stat st;

	(void)snprintf(text, sizeof(text), "%s/dm", dir);
	if (!access(text, F_OK))
		return map_follow(id);
	if (cm_sysfs_number("%s/partition", dir) &&
	    cm_sysfs_line(text, sizeof(text), "%s/../dev", dir))
		return descend(id, cm_dev_parse(text, &end), cm_sysfs_number("%s/start", dir));
	if (cm_sysfs_line(text, sizeof(text), "%s/loop/backing_file", dir) &&
	    !strncmp(text, "/dev/", 5) && !stat(text, &st) && S_ISBLK(st.st_mode))
		return descend(id, st.st_rdev, cm_sysfs_number("%s/loop/offset", dir) / 512);
	return LAYER_DISK;
}

/* Of a SCSI or NVMe disk. The other forms are made of serial numbers, which emulators repeat. */
static uint64_t wwid_read(const char *dir, uint64_t offset_sect)
{
	char text[256];

	if (!cm_sysfs_line(text, sizeof(text), "%s/device/wwid", dir))
		(void)cm_sysfs_line(text, sizeof(text), "%s/wwid", dir);
	if (!strncmp(text, "naa.", 4) || !strncmp(text, "eui.", 4) || !strncmp(text, "uuid.", 5))
		return cm_hash64(offset_sect, text, strlen(text)) | 1U;
	return 0;
}

/* Not from the map's UUID, whose form depends on multipath.conf. */
static uint64_t paths_wwid_read(const char *dir, uint64_t offset_sect)
{
	char path[PATH_MAX];

	DIR_EACH(slave, "%s/slaves", dir) {
		uint64_t wwid;

		(void)snprintf(path, sizeof(path), "%s/slaves/%s", dir, slave);
		wwid = wwid_read(path, offset_sect);
		if (wwid)
			return wwid;
	}
	return 0;
}

static uint64_t instance_read(const char *dir)
{
	uint64_t sequence = cm_sysfs_number("%s/diskseq", dir);	/* since Linux 5.15 */
	struct stat st;

	return sequence || stat(dir, &st) ? sequence : st.st_ino;
}

bool lun_id_read(dev_t dev, struct lun_id *id)
{
	struct lun_id found = { .disk = dev };
	enum layer layer = LAYER_ABOVE;
	struct block_dir dir;

	for (unsigned int level = 0; layer == LAYER_ABOVE && level < LEVELS_MAX; level++) {
		dir = block_dir(found.disk);
		layer = layer_follow(dir.text, &found);
	}
	found.instance = layer == LAYER_EMPTY ? 0 : instance_read(dir.text);
	if (!found.instance)
		return false;
	found.wwid = layer == LAYER_MULTIPATH ? paths_wwid_read(dir.text, found.offset_sect) :
						wwid_read(dir.text, found.offset_sect);
	*id = found;
	return true;
}

bool lun_id_equal(const struct lun_id *a, const struct lun_id *b)
{
	if (a->wwid && b->wwid)
		return a->wwid == b->wwid;
	return a->instance && a->instance == b->instance && a->disk == b->disk &&
	       a->offset_sect == b->offset_sect;
}

bool lun_id_is_path_of(dev_t path, dev_t dev)
{
	struct block_dir dir = block_dir(path);
	char text[PATH_MAX];
	struct lun_id single, map;

	if (cm_sysfs_line(text, sizeof(text), "%s/dm/name", dir.text) ||
	    !lun_id_read(path, &single) || !lun_id_read(dev, &map) ||
	    single.offset_sect != map.offset_sect)
		return false;
	return realpath(block_dir(map.disk).text, text) &&
	       multipath_is_path_of(dir.text, basename(text));
}

bool lun_id_is_attached(const struct lun_id *id)
{
	return id->instance && instance_read(block_dir(id->disk).text) == id->instance;
}
