/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/device/private_name.h"

#include <limits.h>
#include <linux/dm-ioctl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"

#define PRIVATE_DIR CM_RUN_DIR "/private"

static bool starts_with(const char *text, const char *start)
{
	return !strncmp(text, start, strlen(start));
}

/* LVM doubles the dashes in names, and reserves these words. */
static bool is_part_suffix(const char *rest)
{
	return (*rest == '-' && rest[1] != '-') || starts_with(rest, "_mimage") ||
	       starts_with(rest, "_mlog");
}

enum private_match private_names_match(const char *dm_names, const char *dm_name)
{
	for (const char *end; dm_names && (end = strchr(dm_names, '\n')); dm_names = end + 1) {
		size_t len = (size_t)(end - dm_names);

		if (strncmp(dm_name, dm_names, len) != 0)
			continue;
		if (!dm_name[len])
			return PRIVATE_LV;
		if (is_part_suffix(dm_name + len))
			return PRIVATE_PART;
	}
	return PRIVATE_NO;
}

static bool is_private(const char *dm_name)
{
	char path[PATH_MAX], *dm_names;
	bool is_found = false;

	DIR_EACH(dm_uuid, PRIVATE_DIR) {
		(void)snprintf(path, sizeof(path), PRIVATE_DIR "/%s", dm_uuid);
		dm_names = file_text(path);
		is_found |= private_names_match(dm_names, dm_name) != PRIVATE_NO;
		free(dm_names);
	}
	return is_found;
}

struct kernel_name private_name_apply(const char *dm_name)
{
	bool has_room = strlen(PRIVATE_PREFIX) + strlen(dm_name) < DM_NAME_LEN;
	struct kernel_name name;

	(void)snprintf(name.text, sizeof(name.text), "%s%.128s",
		       has_room && is_private(dm_name) ? PRIVATE_PREFIX : "", dm_name);
	return name;
}

const char *private_name_strip(const char *kernel_name)
{
	return starts_with(kernel_name, PRIVATE_PREFIX) ? kernel_name + strlen(PRIVATE_PREFIX) :
							  kernel_name;
}

int private_names_set(const char *dm_uuid, const char *dm_names)
{
	(void)mkdir(PRIVATE_DIR, 0700);
	return file_replace(PRIVATE_DIR, dm_uuid, FILE_CACHED, dm_names, strlen(dm_names));
}

void private_names_forget(const char *dm_uuid)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), PRIVATE_DIR "/%s", dm_uuid);
	(void)unlink(path);
}
