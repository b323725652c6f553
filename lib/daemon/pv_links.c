/* SPDX-License-Identifier: GPL-2.0-only */
/* pv_links.c - see pv_links.h. */
#include "lib/daemon/pv_links.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/paths.h"

#define LINK_DIR CM_RUN_DIR "/pv-links"

const char *pv_link_path(uint32_t pv, char path[PATH_MAX])
{
	(void)snprintf(path, PATH_MAX, LINK_DIR "/%08x", pv);
	return path;
}

void pv_link_set(uint32_t pv, const char *device)
{
	char path[PATH_MAX], old[PATH_MAX] = "";

	if (readlink(pv_link_path(pv, path), old, sizeof(old) - 1) > 0 && !strcmp(old, device))
		return;
	(void)mkdir(LINK_DIR, 0700);
	(void)unlink(path);
	(void)!symlink(device, path);
}
