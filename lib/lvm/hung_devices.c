/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/hung_devices.h"

#include <fcntl.h>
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

#include "base/block_path.h"
#include "base/clock.h"
#include "base/dev_number.h"
#include "base/file.h"
#include "base/timed_call.h"

/* An entry is a symbolic link from MAJOR:MINOR to "HIDE_MS KNOWN_MS EXPIRY_MS". */
#define HUNG_DIR	CM_RUN_DIR "/hung"
#define COVER_FILE	CM_RUN_DIR "/hung-cover"
#define WATCHED_FILE	"hung-watched"	/* "EXPIRY_MS MAJOR:MINOR ..." */
#define MODE_VARIABLE	"CMIRROR_HUNG_DEVICES"
#define PIN_VARIABLE	"CMIRROR_HUNG_PINNED_BY"
#define LIFE_MS		30000U
#define POLL_MS		100
#define COVERS_MAX	1024U
#define PROBE_BYTES	4096
#define PROBE_GAP_MS	200U
#define RECENT_MAX	61U
#define LISTING_MS	120000U	/* by then, even a starved monitor has listed it */

static bool are_probes_disabled;

struct path {
	char text[sizeof(HUNG_DIR) + BLOCK_PATH_BYTES];
};

static struct path path_of(const char *dir, dev_t dev)
{
	struct path path;

	(void)snprintf(path.text, sizeof(path.text), "%s/%u:%u", dir, major(dev), minor(dev));
	return path;
}

static struct path node_of(dev_t dev)
{
	struct path path;

	block_path(dev, path.text);
	return path;
}

struct hung_entry {
	bool is_valid;
	uint64_t hide_ms, known_ms;
};

static struct hung_entry entry_read(dev_t dev)
{
	char times[72] = "", *rest;
	struct hung_entry entry;

	(void)!readlink(path_of(HUNG_DIR, dev).text, times, sizeof(times) - 1);
	entry.hide_ms = strtoull(times, &rest, 10);
	entry.known_ms = strtoull(rest, &rest, 10);
	entry.is_valid = strtoull(rest, NULL, 10) > cm_clock_ms();
	return entry;
}

void hung_device_set(dev_t dev, uint64_t hide_ms, uint64_t known_ms)
{
	struct hung_entry before = entry_read(dev);
	struct path fresh;
	char times[72];

	if (before.is_valid && before.hide_ms <= cm_clock_ms())
		hide_ms = 1;
	if (!hide_ms)
		return;
	(void)snprintf(fresh.text, sizeof(fresh.text), HUNG_DIR ".%ld", (long)getpid());
	(void)snprintf(times, sizeof(times), "%" PRIu64 " %" PRIu64 " %" PRIu64, hide_ms, known_ms,
		       cm_clock_ms() + LIFE_MS);
	(void)mkdir(HUNG_DIR, 0700);
	(void)mknod(COVER_FILE, S_IFSOCK, 0);	/* which cannot be opened */
	if (symlink(times, fresh.text) || rename(fresh.text, path_of(HUNG_DIR, dev).text))
		(void)unlink(fresh.text);
}

bool hung_device_is_listed(dev_t dev)
{
	return entry_read(dev).is_valid;
}

void hung_device_clear(dev_t dev)
{
	(void)unlink(path_of(HUNG_DIR, dev).text);
	(void)rmdir(HUNG_DIR);
}

static uint32_t entries_list(dev_t dev[COVERS_MAX])
{
	uint32_t count = 0;

	DIR_EACH(name, HUNG_DIR) {
		dev_t listed = cm_dev_parse(name, NULL);

		if (listed && count < COVERS_MAX)
			dev[count++] = listed;
	}
	return count;
}

bool hung_devices_review(void)
{
	bool has_entries = false;
	dev_t dev[COVERS_MAX];

	for (uint32_t i = entries_list(dev); i--;) {
		if (!entry_read(dev[i]).is_valid)
			hung_device_clear(dev[i]);
		else
			has_entries = true;
	}
	return has_entries;
}

void hung_devices_watch(const char *devs)
{
	if (*devs)
		(void)file_printf(CM_RUN_DIR, WATCHED_FILE, FILE_CACHED, "%" PRIu64 "%s\n",
				  cm_clock_ms() + LIFE_MS, devs);
	else
		(void)unlink(CM_RUN_DIR "/" WATCHED_FILE);
}

static bool has_mode(const char *wanted)
{
	const char *mode = getenv(MODE_VARIABLE);

	return mode && !strcmp(mode, wanted);
}

bool hung_devices_are_watched(void)
{
	return !has_mode("read") && !access(CM_RUN_DIR "/" WATCHED_FILE, F_OK);
}

void hung_devices_probes_disable(void)
{
	are_probes_disabled = true;
}

/* Whether @dev has not been probed just now, which it then counts as. */
static bool probe_claim(dev_t dev)
{
	static struct { dev_t dev; uint64_t due_ms; } recent[RECENT_MAX];
	uint32_t slot = (major(dev) + minor(dev)) % RECENT_MAX;

	if (recent[slot].dev == dev && cm_clock_ms() < recent[slot].due_ms)
		return false;
	recent[slot].dev = dev;
	recent[slot].due_ms = cm_clock_ms() + PROBE_GAP_MS;
	return true;
}

static uint32_t due_list(const char *path, dev_t dev[COVERS_MAX])
{
	char *text = file_text(CM_RUN_DIR "/" WATCHED_FILE), *rest;
	uint32_t count = 0;
	struct stat st;

	if (text && strtoull(text, &rest, 10) > cm_clock_ms() && !(path && stat(path, &st)))
		while (count < COVERS_MAX && (dev[count] = cm_dev_parse(rest, &rest)))
			count += (!path || dev[count] == st.st_rdev) &&
				 !hung_device_is_listed(dev[count]) && probe_claim(dev[count]);
	free(text);
	return count;
}

static int probes_run(const dev_t *dev, uint32_t count)
{
	_Alignas(PROBE_BYTES) char block[PROBE_BYTES];

	for (uint32_t i = 0; i < count; i++) {
		int fd = open(node_of(dev[i]).text, O_RDONLY | O_DIRECT);

		if (fd < 0)
			continue;
		(void)!read(fd, block, sizeof(block));
		(void)close(fd);
	}
	return 0;
}

static bool is_any_listed(const dev_t *dev, uint32_t count)
{
	while (count && !hung_device_is_listed(dev[count - 1]))
		count--;
	return count;
}

void hung_devices_probe(const char *path)
{
	struct timed_call call = { .how.name = "cm-pv-probe", .if_late = LATE_CHILD_GOES_ON };
	uint64_t end_ms = cm_clock_ms() + LISTING_MS;
	dev_t dev[COVERS_MAX];
	uint32_t count;

	if (are_probes_disabled || has_mode("read"))
		return;
	count = due_list(path, dev);
	if (count && timed_call_fork(&call))
		timed_call_return(&call, probes_run(dev, count));
	while (call.is_pending && !timed_calls_await(&call, 1, cm_clock_ms() + POLL_MS) &&
	       !is_any_listed(dev, count) && cm_clock_ms() < end_ms)
		;
	timed_call_end(&call);
}

void hung_devices_mode_set(enum hung_mode mode)
{
	(void)setenv(MODE_VARIABLE, mode == HUNG_READ_ALL ? "read" : "hide", 1);
}

bool hung_device_is_missing(dev_t dev)
{
	struct hung_entry entry = entry_read(dev);

	return entry.is_valid && (entry.hide_ms <= cm_clock_ms() || has_mode("hide"));
}

bool hung_device_is_hidden(dev_t dev)
{
	static uint64_t asked_ms;
	struct hung_entry entry;

	if (getenv(MODE_VARIABLE))
		return has_mode("hide") && entry_read(dev).is_valid;
	while ((entry = entry_read(dev)).is_valid && entry.hide_ms > cm_clock_ms()) {
		asked_ms = asked_ms ?: cm_clock_ms();
		/* Its legs may have been taken offline just before this process started. */
		if (entry.hide_ms >= HUNG_NEVER_HIDDEN && entry.known_ms >= asked_ms)
			return false;
		(void)poll(NULL, 0, POLL_MS);
	}
	return entry.is_valid;
}

static bool is_covered(const char *pid, dev_t dev)
{
	char path[sizeof(struct path) + 32];
	struct stat st;

	(void)snprintf(path, sizeof(path), "/proc/%.16s/root%s", pid, node_of(dev).text);
	return !stat(path, &st) && S_ISSOCK(st.st_mode);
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

	hung_devices_probe(NULL);
	/* More devices may have been listed during the wait. */
	for (uint32_t i = count = entries_list(dev); i--;)
		(void)hung_device_is_hidden(dev[i]);
	count = count ? entries_list(dev) : 0;
	for (uint32_t i = count; i--;)
		if (!hung_device_is_hidden(dev[i]))
			dev[i] = dev[--count];
	if (!(count + covered_count) || !namespace_enter())
		return;
	while (covered_count && !getenv(PIN_VARIABLE))
		(void)umount2(node_of(covered[--covered_count]).text, MNT_DETACH);
	for (uint32_t i = 0; i < count && covered_count < COVERS_MAX; i++)
		if (!is_covered("self", dev[i]) &&
		    !mount(COVER_FILE, node_of(dev[i]).text, NULL, MS_BIND, NULL))
			covered[covered_count++] = dev[i];
}

void hung_devices_pin(pid_t lvm)
{
	char pid[16];

	if (lvm == getpid())
		hung_devices_hide();
	(void)snprintf(pid, sizeof(pid), "%d", (int)lvm);
	(void)setenv(PIN_VARIABLE, pid, 1);
}

void hung_devices_unpin(void)
{
	(void)unsetenv(PIN_VARIABLE);
}

bool hung_device_is_pinned(dev_t dev)
{
	const char *pid = getenv(PIN_VARIABLE);

	return pid && is_covered(pid, dev);
}
