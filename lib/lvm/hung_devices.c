/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/hung_devices.h"

#include <dirent.h>
#include <inttypes.h>
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/dev_number.h"

/* An entry is a symbolic link from MAJOR:MINOR to "HIDE_MS EXPIRY_MS". */
#define HUNG_DIR	CM_RUN_DIR "/hung"
#define COVER_FILE	CM_RUN_DIR "/hung-cover"
#define MODE_VARIABLE	"CMIRROR_HUNG_DEVICES"
#define LIFE_MS		30000U
#define POLL_MS		100
#define COVERS_MAX	1024U

struct path {
	char text[sizeof(HUNG_DIR) + 32];
};

static struct path path_of(const char *dir, dev_t dev)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), "%s/%u:%u", dir, major(dev), minor(dev));
	return path;
}

void hung_device_set(dev_t dev, uint64_t hide_ms)
{
	struct path fresh;
	char times[48];

	(void)snprintf(fresh.text, sizeof(fresh.text), HUNG_DIR ".%ld", (long)getpid());
	(void)snprintf(times, sizeof(times), "%" PRIu64 " %" PRIu64, hide_ms,
		       cm_clock_ms() + LIFE_MS);
	(void)mkdir(HUNG_DIR, 0700);
	(void)mknod(COVER_FILE, S_IFSOCK, 0);	/* which cannot be opened */
	if (symlink(times, fresh.text) || rename(fresh.text, path_of(HUNG_DIR, dev).text))
		(void)unlink(fresh.text);
}

void hung_device_clear(dev_t dev)
{
	(void)unlink(path_of(HUNG_DIR, dev).text);
	(void)rmdir(HUNG_DIR);
}

/* UINT64_MAX if there is no valid entry. */
static uint64_t hide_ms_of(dev_t dev)
{
	char times[48] = "", *rest;
	uint64_t hide_ms;

	(void)!readlink(path_of(HUNG_DIR, dev).text, times, sizeof(times) - 1);
	hide_ms = strtoull(times, &rest, 10);
	return strtoull(rest, NULL, 10) > cm_clock_ms() ? hide_ms : UINT64_MAX;
}

static uint32_t entries_list(dev_t dev[COVERS_MAX])
{
	DIR *dir = opendir(HUNG_DIR);
	const struct dirent *entry;
	uint32_t count = 0;

	if (!dir)
		return 0;
	while (count < COVERS_MAX && (entry = readdir(dir))) {
		dev_t listed = cm_dev_parse(entry->d_name, NULL);

		if (listed)
			dev[count++] = listed;
	}
	(void)closedir(dir);
	return count;
}

bool hung_devices_review(void)
{
	bool has_entries = false;
	dev_t dev[COVERS_MAX];

	for (uint32_t i = entries_list(dev); i--;) {
		if (hide_ms_of(dev[i]) == UINT64_MAX)
			hung_device_clear(dev[i]);
		else
			has_entries = true;
	}
	return has_entries;
}

void hung_devices_mode_set(enum hung_mode mode)
{
	(void)setenv(MODE_VARIABLE, mode == HUNG_READ_ALL ? "read" : "hide", 1);
}

bool hung_device_is_hidden(dev_t dev)
{
	const char *mode = getenv(MODE_VARIABLE);
	uint64_t hide_ms;

	if (mode)
		return !strcmp(mode, "hide") && hide_ms_of(dev) != UINT64_MAX;
	while ((hide_ms = hide_ms_of(dev)) < HUNG_NEVER_HIDDEN && hide_ms > cm_clock_ms())
		(void)poll(NULL, 0, POLL_MS);
	return hide_ms < HUNG_NEVER_HIDDEN;
}

/* Other mounts stay shared, because LVM may unmount a file system to resize it. */
static bool namespace_enter(void)
{
	return !unshare(CLONE_NEWNS) && !mount(NULL, "/dev", NULL, MS_SLAVE, NULL);
}

void hung_devices_hide(void)
{
	static dev_t covered[COVERS_MAX];
	static uint32_t covered_count;
	dev_t dev[COVERS_MAX];
	uint32_t count;

	/* More devices may have been listed during the wait. */
	for (uint32_t i = count = entries_list(dev); i--;)
		(void)hung_device_is_hidden(dev[i]);
	count = count ? entries_list(dev) : 0;
	for (uint32_t i = count; i--;)
		if (!hung_device_is_hidden(dev[i]))
			dev[i] = dev[--count];
	if (!(count + covered_count) || !namespace_enter())
		return;
	while (covered_count)
		(void)umount2(path_of("/dev/block", covered[--covered_count]).text, MNT_DETACH);
	for (uint32_t i = 0; i < count; i++)
		if (!mount(COVER_FILE, path_of("/dev/block", dev[i]).text, NULL, MS_BIND, NULL))
			covered[covered_count++] = dev[i];
}
