/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/devices_file.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/assert.h"

#define VALUE_BYTES 512
#define ID_PADDING " _\"\n"	/* versions of LVM replace or drop these in different ways */

static const struct {
	const char *type, *attr;
} id_sources[] = {
	{ "sys_wwid", "device/wwid" },	{ "sys_wwid", "wwid" },
	{ "sys_serial", "device/serial" }, { "sys_serial", "serial" },
	{ "mpath_uuid", "dm/uuid" },	{ "crypt_uuid", "dm/uuid" },
	{ "lvmlv_uuid", "dm/uuid" },	{ "md_uuid", "md/uuid" },
	{ "loop_file", "loop/backing_file" },
};

static void field_read(const char *line, const char *key, char value[VALUE_BYTES])
{
	const char *at = strstr(line, key);

	at = at ? at + strlen(key) : "";
	(void)snprintf(value, VALUE_BYTES, "%.*s", (int)strcspn(at, " \t\n"), at);
}

static bool attr_read(const char *dir, bool of_parent, const char *attr, char value[VALUE_BYTES])
{
	char path[PATH_MAX];
	bool is_read;
	FILE *file;

	(void)snprintf(path, sizeof(path), "%s/%s%s", dir, of_parent ? "../" : "", attr);
	file = fopen(path, "re");
	if (!file)
		return false;
	is_read = fgets(value, VALUE_BYTES, file) != NULL;
	(void)fclose(file);
	return is_read;
}

static bool ids_equal(const char *a, const char *b)
{
	for (;; a++, b++) {
		a += strspn(a, ID_PADDING);
		b += strspn(b, ID_PADDING);
		if (!*a || *a != *b)
			return *a == *b;
	}
}

static bool entry_matches(const char *line, dev_t dev, const char *dir)
{
	char type[VALUE_BYTES], want[VALUE_BYTES], have[VALUE_BYTES];
	bool is_partition = attr_read(dir, false, "partition", have);
	struct stat st;

	field_read(line, " PART=", want);
	if (is_partition && *want && !ids_equal(want, have))
		return false;
	field_read(line, "IDTYPE=", type);
	for (size_t i = 0; is_partition == (*want != '\0') && i < CM_ARRAY_COUNT(id_sources); i++) {
		if (strcmp(type, id_sources[i].type) != 0 ||
		    !attr_read(dir, is_partition, id_sources[i].attr, have))
			continue;
		field_read(line, "IDNAME=", want);
		return ids_equal(want, have);
	}
	field_read(line, "DEVNAME=", want);
	return !stat(want, &st) && S_ISBLK(st.st_mode) && st.st_rdev == dev;
}

bool devices_file_lists(FILE *file, dev_t dev, const char *sysfs_dir)
{
	bool is_listed = false;
	char *line = NULL;
	size_t size = 0;

	if (fseek(file, 0, SEEK_SET))
		return false;
	while (!is_listed && getline(&line, &size, file) > 0)
		is_listed = *line != '#' && entry_matches(line, dev, sysfs_dir);
	free(line);
	return is_listed;
}
