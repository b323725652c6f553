/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/scrub_reason.h"

#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/paths.h"

#define REASON_DIR CM_RUN_DIR "/scrub-reasons"	/* links, which are never read half written */

struct cm_errmsg scrub_reason_get(const char *dm_uuid)
{
	struct cm_errmsg reason = { .text = "" };
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), REASON_DIR "/%s", dm_uuid);
	(void)!readlink(path, reason.text, sizeof(reason.text) - 1);
	return reason;
}

bool scrub_reason_set(const char *dm_uuid, const char *text)
{
	char path[PATH_MAX];

	if (!strcmp(scrub_reason_get(dm_uuid).text, text))
		return false;
	(void)snprintf(path, sizeof(path), REASON_DIR "/%s", dm_uuid);
	(void)mkdir(REASON_DIR, 0700);
	(void)unlink(path);
	return *text && !symlink(text, path);
}
