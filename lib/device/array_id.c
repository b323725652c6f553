/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/array_id.h"

#include <ctype.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>

#include "base/block_path.h"
#include "base/file.h"
#include "base/sysfs.h"

/* SPC-4, Device Identification VPD page */
#define VPD_HEAD_BYTES		4U
#define VPD_ASSOCIATION		0x30U
#define VPD_TARGET_DEVICE	0x20U
#define VPD_TYPE		0x0fU
enum { VPD_EUI = 2, VPD_NAA = 3, VPD_NAME = 8 };

typedef void match_fn(struct array_ids *ids, const char *kind, const char *path);

/* Drivers have several ways to show a name that they do not know. */
static void id_add(struct array_ids *ids, const char *kind, const char *value)
{
	size_t used = strlen(ids->text);
	char id[ARRAY_ID_BYTES];

	if (!value[strspn(value, "0x")] || !strcmp(value, "0xffffffffffffffff") ||
	    !strcmp(value, "(null)"))
		return;
	(void)snprintf(id, sizeof(id), "%s:%.240s", kind, value);
	for (char *c = id; *c; c++)
		if (!isalnum((unsigned char)*c) && !strchr(".:-", *c))
			*c = '_';
	if (!array_ids_hold(ids->text, id, strlen(id)) && used + strlen(id) + 1 < sizeof(ids->text))
		(void)snprintf(ids->text + used, sizeof(ids->text) - used, "%s ", id);
}

static void attribute_add(struct array_ids *ids, const char *kind, const char *path)
{
	char value[ARRAY_ID_BYTES];

	if (cm_sysfs_line(value, sizeof(value), "%s", path))
		id_add(ids, kind, value);
}

static void fabric_address_add(struct array_ids *ids, const char *kind, const char *path)
{
	char line[ARRAY_ID_BYTES], address[ARRAY_ID_BYTES];

	if (cm_sysfs_line(line, sizeof(line), "%s", path) &&
	    sscanf(line, "traddr=%255[^,]", address) == 1)
		id_add(ids, kind, address);
}

static void designator_add(struct array_ids *ids, const char *kind, const uint8_t *head)
{
	const uint8_t *bytes = head + VPD_HEAD_BYTES;
	unsigned int type = head[1] & VPD_TYPE;
	char value[2 * UINT8_MAX + 1] = "";

	if ((head[1] & VPD_ASSOCIATION) != VPD_TARGET_DEVICE)
		return;
	if (type == VPD_NAME)
		memcpy(value, bytes, head[3]);
	for (size_t i = 0; (type == VPD_EUI || type == VPD_NAA) && i < head[3]; i++)
		(void)snprintf(value + 2 * i, 3, "%02x", bytes[i]);
	id_add(ids, kind, value);
}

/* The kernel has cached the page, so no command goes to the array. */
static void designators_add(struct array_ids *ids, const char *kind, const char *path)
{
	uint8_t page[4096];
	ssize_t bytes = file_head(path, page, sizeof(page));

	for (ssize_t at = VPD_HEAD_BYTES;
	     at + VPD_HEAD_BYTES <= bytes && at + VPD_HEAD_BYTES + page[at + 3] <= bytes;
	     at += VPD_HEAD_BYTES + page[at + 3])
		designator_add(ids, kind, page + at);
}

static bool matches_add(struct array_ids *ids, const char *dir, const char *pattern,
			const char *kind, match_fn *fn)
{
	PATHS_AUTO found = paths_find("%s/%s", dir, pattern);

	for (size_t i = 0; i < found.gl_pathc; i++)
		fn(ids, kind, found.gl_pathv[i]);
	return found.gl_pathc;
}

/* Its kernel name means nothing on another node. */
static void disk_add(struct array_ids *ids, const char *kind, const char *dir)
{
	char path[PATH_MAX], name[ARRAY_ID_BYTES];
	struct utsname host;

	if (!realpath(dir, path) || uname(&host) || !strncmp(basename(path), "dm-", 3))
		return;
	(void)snprintf(name, sizeof(name), "%s:%.64s", host.nodename, basename(path));
	id_add(ids, kind, name);
}

static void device_add(struct array_ids *ids, const char *kind, const char *dir)
{
	static const struct {
		const char *kind, *pattern;
		match_fn *fn;
	} sources[] = {
		{ "nvme", "device/subsysnqn", attribute_add },
		{ "iscsi", "device/../../iscsi_session/*/targetname", attribute_add },
		{ "fc", "device/../fc_transport/*/node_name", attribute_add },
		{ "scsi", "device/vpd_pg83", designators_add },
		{ "address", "device/../../connection*/iscsi_connection/*/persistent_address",
		  attribute_add },
		{ "address", "device{,/nvme*}/address", fabric_address_add },
	};

	if (matches_add(ids, dir, cm_sysfs_number("%s/partition", dir) ? ".." : "slaves/*", kind,
			device_add))
		return;
	for (size_t i = 0; i < CM_ARRAY_COUNT(sources); i++)
		(void)matches_add(ids, dir, sources[i].pattern, sources[i].kind, sources[i].fn);
	if (!*ids->text)
		disk_add(ids, kind, dir);
}

struct array_ids array_ids_at(const char *dir)
{
	struct array_ids ids = { "" };

	device_add(&ids, "disk", dir);
	return ids;
}

struct array_ids array_ids_of(const char *device)
{
	struct stat st;

	if (stat(device, &st) || !S_ISBLK(st.st_mode))
		return (struct array_ids){ "" };
	return array_ids_at(block_dir(st.st_rdev).text);
}
