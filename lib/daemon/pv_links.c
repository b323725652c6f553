/* SPDX-License-Identifier: GPL-2.0-only */
/* pv_links.c - see pv_links.h. */
#include "lib/daemon/pv_links.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"

#define LINK_DIR CM_RUN_DIR "/pv-links"
#define REPORT_TIMEOUT_S 2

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

static void report_if_same(const struct stat *device, const char *name)
{
	uint32_t pv = (uint32_t)strtoul(name, NULL, 16);
	char path[PATH_MAX], request[CTL_REQ_MAX];
	struct cm_errmsg ignored;
	struct stat linked;

	if (stat(pv_link_path(pv, path), &linked) || linked.st_rdev != device->st_rdev)
		return;
	(void)snprintf(request, sizeof(request), "pv-error pv=%u", pv);
	(void)!ctl_client_call(CMIRRORD_SOCKET, request, REPORT_TIMEOUT_S, NULL, NULL, &ignored);
}

void pv_flush_error_report(const char *device)
{
	struct stat st;

	if (!stat(device, &st) && S_ISBLK(st.st_mode))
		DIR_EACH(name, LINK_DIR)
			report_if_same(&st, name);
}
