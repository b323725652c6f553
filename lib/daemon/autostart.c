/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/autostart.h"

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/file_lock.h"
#include "lib/daemon/paths.h"

#define AUTOSTART_DIR	CM_RUN_DIR "/autostart"
#define EXCLUDE_FORMAT	"exclude %s\n"
#define ATTEMPT_WAIT_MS	30000U

struct path {
	char text[sizeof(AUTOSTART_DIR) + NAME_MAX + 1];
};

static struct path path_of(const char *vg)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), AUTOSTART_DIR "/%s", vg);
	return path;
}

bool autostart_is_pending(const char *vg)
{
	return !access(path_of(vg).text, F_OK);
}

void autostart_each(void (*fn)(void *ctx, const char *vg), void *ctx)
{
	DIR_EACH(vg, AUTOSTART_DIR)
		fn(ctx, vg);
}

bool autostart_excludes(const char *vg, const char *dm_uuid)
{
	char line[128], *text = file_text(path_of(vg).text);
	bool is_found;

	(void)snprintf(line, sizeof(line), EXCLUDE_FORMAT, dm_uuid);
	is_found = text && strstr(text, line);
	free(text);
	return is_found;
}

void autostart_exclude(const char *vg, const char *dm_uuid)
{
	int fd = open(path_of(vg).text, O_WRONLY | O_APPEND | O_CLOEXEC);

	if (fd < 0)
		return;
	if (!autostart_excludes(vg, dm_uuid))
		(void)dprintf(fd, EXCLUDE_FORMAT, dm_uuid);
	(void)close(fd);
}

void autostart_cancel_mirrors(const char *vg)
{
	int fd = file_lock_wait(path_of(vg).text, O_RDONLY, ATTEMPT_WAIT_MS);

	(void)!truncate(path_of(vg).text, 0);
	if (fd >= 0)
		(void)close(fd);
}

void autostart_forget(const char *vg)
{
	(void)unlink(path_of(vg).text);
}

void autostart_copy(const char *vg, const char *new_name)
{
	char *text = file_text(path_of(vg).text);

	if (autostart_is_pending(vg) && !autostart_is_pending(new_name))
		(void)file_printf(AUTOSTART_DIR, new_name, FILE_CACHED, "%s", text ?: "");
	free(text);
}
