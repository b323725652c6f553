/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/common/vg_lockspace.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/file.h"

#define DLM_SYSFS	"/sys/kernel/dlm/"
#define DLM_CONFIGFS	"/sys/kernel/config/dlm/cluster/spaces/"
#define PREFIX		"lvm_"

void vg_lockspace_each(void (*fn)(void *ctx, const char *vg), void *ctx)
{
	DIR_EACH(name, DLM_SYSFS)
		if (!strncmp(name, PREFIX, strlen(PREFIX)) && strcmp(name, PREFIX "global") != 0)
			fn(ctx, name + strlen(PREFIX));
}

uint64_t vg_lockspace_instance(const char *vg)
{
	char path[PATH_MAX];
	struct stat st;

	(void)snprintf(path, sizeof(path), DLM_SYSFS PREFIX "%s", vg);
	return stat(path, &st) ? 0 : st.st_ino;	/* sysfs counts them up */
}

int vg_lockspace_members(const char *vg, uint32_t *member, uint32_t max, uint32_t *count,
			 struct cm_errmsg *err)
{
	char path[PATH_MAX];
	DIR *dir;

	(void)snprintf(path, sizeof(path), DLM_CONFIGFS PREFIX "%s/nodes", vg);
	dir = opendir(path);
	if (!dir) {
		cm_err_set(err, "cannot read %s: %s", path, cm_strerror(-errno));
		return -EIO;
	}
	*count = 0;
	for (const struct dirent *entry; *count < max && (entry = readdir(dir));)
		if (entry->d_name[0] != '.')
			member[(*count)++] = (uint32_t)strtoul(entry->d_name, NULL, 10);
	(void)closedir(dir);
	return 0;
}
