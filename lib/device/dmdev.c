/* SPDX-License-Identifier: GPL-2.0-only */
/* dmdev.c - one dm_task per question or order. */
#include "lib/device/dmdev.h"

#include <errno.h>
#include <poll.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sem.h>
#include <unistd.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <sys/sysmacros.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "lib/device/dm_auto.h"
#include "lib/device/private_name.h"

#define RETRY_STEP_MS	100u
#define LINK_STEP_MS	10u
#define READ_AHEAD	"/sys/dev/block/%u:%u/queue/read_ahead_kb"
#define LVM_UDEV_NOSCAN_FLAG DM_SUBSYSTEM_UDEV_FLAG0
#define UDEV_STAYS_UNPROBED DM_SUBSYSTEM_UDEV_FLAG7	/* see 09-cmirror.rules */
#define UDEV_WAIT_S	15u
#define UDEV_LATE_WAIT_S 1u
#define UDEV_ROOM_BYTES	(64u << 10)	/* a few devices, each with a record of a page */

static unsigned int udev_wait_s = UDEV_WAIT_S;
static bool is_udev_late;
static void (*dm_line_fn)(const char *line);
static char dm_error[160]; /* libdevmapper's first complaint, for the caller's one line */

static CM_PRINTF(5, 6) void on_dm_log(int level, const char *file, int line, int dm_errno,
				      const char *fmt, ...)
{
	char text[256];
	va_list args;

	(void)file;
	(void)line;
	(void)dm_errno;
	if ((level & 7) > 4)	/* above a warning */
		return;
	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	if ((level & 7) <= 3 && !*dm_error)	/* later ones come from its cleanup */
		(void)snprintf(dm_error, sizeof(dm_error), "%.150s", text);
	if (dm_line_fn)
		dm_line_fn(text);
}

void dmdev_log_to(void (*fn)(const char *line))
{
	dm_line_fn = fn;
	dm_log_with_errno_init(on_dm_log);
}

static int failed(struct cm_errmsg *err, const char *what, const char *which)
{
	cm_err_set(err, "cannot %s %s%s%s", what, which, *dm_error ? ": " : "", dm_error);
	return -EIO;
}

static struct dm_task *task_create(int type)
{
	dm_error[0] = '\0';
	return dm_task_create(type);
}

static struct dm_task *task_by_uuid(int type, const char *dm_uuid)
{
	struct dm_task *dmt = task_create(type);

	if (dmt && !dm_task_set_uuid(dmt, dm_uuid)) {
		dm_task_destroy(dmt);
		return NULL;
	}
	return dmt;
}

bool dmdev_uuid_has_suffix(const char *dm_uuid)
{
	return !strncmp(dm_uuid, "LVM-", 4) && strchr(dm_uuid + 4, '-');
}

static void info_fill(struct dm_task *dmt, const struct dm_info *got, struct dmdev_info *info)
{
	const char *name = dm_task_get_name(dmt) ?: "";

	memset(info, 0, sizeof(*info));
	if (!got->exists)
		return;
	info->exists = true;
	info->dev.major = got->major;
	info->dev.minor = got->minor;
	info->open_count = got->open_count > 0 ? (uint32_t)got->open_count : 0;
	info->event_nr = got->event_nr;
	info->is_suspended = got->suspended;
	info->is_read_only = got->read_only;
	info->has_live_table = got->live_table;
	(void)snprintf(info->kernel_name, sizeof(info->kernel_name), "%.127s", name);
	(void)snprintf(info->name, sizeof(info->name), "%.127s", private_name_strip(name));
}

int dmdev_info(const char *dm_uuid, struct dmdev_info *info, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_INFO, dm_uuid);
	struct dm_info got;

	if (!dmt || !dm_task_run(dmt) || !dm_task_get_info(dmt, &got))
		return failed(err, "ask device-mapper for", dm_uuid);
	info_fill(dmt, &got, info);
	return 0;
}

int dmdev_info_by_dev(struct mir_dev dev, struct dmdev_info *info, char uuid[DMDEV_UUID_BYTES],
		      struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_create(DM_DEVICE_INFO);
	struct dm_info got;
	const char *dm_uuid;

	if (!dmt || !dm_task_set_major(dmt, (int)dev.major) ||
	    !dm_task_set_minor(dmt, (int)dev.minor) || !dm_task_run(dmt) ||
	    !dm_task_get_info(dmt, &got))
		return failed(err, "ask device-mapper for", "a sub-LV of the mirror");
	info_fill(dmt, &got, info);
	dm_uuid = info->exists ? dm_task_get_uuid(dmt) : "";
	(void)snprintf(uuid, DMDEV_UUID_BYTES, "%.128s", dm_uuid ? dm_uuid : "");
	return 0;
}

int dmdev_table(const char *dm_uuid, char type[32], char params[DMDEV_PARAMS_BYTES],
		uint64_t *len_sect, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_TABLE, dm_uuid);
	uint64_t start, len;
	char *t, *p;
	struct dm_info got;

	if (!dmt || !dm_task_run(dmt) || !dm_task_get_info(dmt, &got)) {
		int r = failed(err, "read the table of", dm_uuid);

		return dmt && dm_task_get_errno(dmt) == ENXIO ? -ENOENT : r;
	}
	if (!got.exists || !got.live_table) {
		cm_err_set(err, "no active device %s", dm_uuid);
		return -ENOENT;
	}
	(void)dm_get_next_target(dmt, NULL, &start, &len, &t, &p);
	if (!t || !p || strlen(t) >= 32 || strlen(p) >= DMDEV_PARAMS_BYTES)
		return failed(err, "read the table of", dm_uuid);
	memcpy(type, t, strlen(t) + 1);
	memcpy(params, p, strlen(p) + 1);
	*len_sect = len;
	return 0;
}

bool dmdev_is_type(const char *dm_uuid, const char *type)
{
	char found[32], params[DMDEV_PARAMS_BYTES];
	struct cm_errmsg ignored;
	uint64_t len_sect;

	return !dmdev_table(dm_uuid, found, params, &len_sect, &ignored) && !strcmp(found, type);
}

static bool status_read(const char *dm_uuid, bool flushes, char params[DMDEV_PARAMS_BYTES])
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_STATUS, dm_uuid);
	char *type = NULL, *line = NULL;
	uint64_t start, len;

	if (dmt && (flushes || dm_task_no_flush(dmt)) && dm_task_run(dmt))
		(void)dm_get_next_target(dmt, NULL, &start, &len, &type, &line);
	return line && snprintf(params, DMDEV_PARAMS_BYTES, "%s", line) > 0;
}

bool dmdev_status(const char *dm_uuid, char params[DMDEV_PARAMS_BYTES])
{
	return status_read(dm_uuid, false, params);
}

bool dmdev_status_flushing(const char *dm_uuid, char params[DMDEV_PARAMS_BYTES])
{
	return status_read(dm_uuid, true, params);
}

static void errors_parse(const char *params, uint32_t *read_errors, uint32_t *write_errors)
{
	DM_POOL_AUTO *mem = dm_pool_create("status", 512);
	struct dm_status_mirror *status;

	if (mem && dm_get_status_mirror(mem, params, &status))
		for (uint32_t i = 0; i < status->dev_count; i++) {
			if (status->devs[i].health == DM_STATUS_MIRROR_READ_FAILED)
				*read_errors |= 1u << i;
			else if (status->devs[i].health != DM_STATUS_MIRROR_ALIVE)
				*write_errors |= 1u << i;
		}
}

void dmdev_leg_errors(const char *dm_uuid, uint32_t *read_errors, uint32_t *write_errors)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_STATUS, dm_uuid);
	char *type = NULL, *params = NULL;
	uint64_t start, len;

	*read_errors = *write_errors = 0;
	if (dmt && dm_task_no_flush(dmt) && dm_task_run(dmt)) {
		(void)dm_get_next_target(dmt, NULL, &start, &len, &type, &params);
		if (type && params && !strcmp(type, "mirror"))
			errors_parse(params, read_errors, write_errors);
	}
}

/* "striped N CHUNK ...": N areas, a chunk apart; else one. */
static uint32_t areas_add(const char *type, const char *params, struct dmdev_area segment,
			  struct dmdev_area *area, uint32_t room)
{
	unsigned long long chunk_sect = 0;
	unsigned int stripes = 1;
	uint32_t n = 0;

	if (strcmp(type, "striped") || sscanf(params, "%u %llu", &stripes, &chunk_sect) != 2)
		stripes = 1;
	while (n < stripes && n < room) {
		area[n].start_sect = segment.start_sect + n * chunk_sect;
		area[n].end_sect = segment.end_sect - (stripes - 1 - n) * chunk_sect;
		n++;
	}
	return n;
}

uint32_t dmdev_areas(struct mir_dev dev, struct dmdev_area *area, uint32_t count)
{
	DM_TASK_AUTO *dmt = task_create(DM_DEVICE_TABLE);
	char *type = NULL, *params = NULL;
	uint64_t start, len;
	void *next = NULL;
	uint32_t n = 0;

	if (dmt && dm_task_set_major(dmt, (int)dev.major) &&
	    dm_task_set_minor(dmt, (int)dev.minor) && dm_task_run(dmt)) {
		do {
			next = dm_get_next_target(dmt, next, &start, &len, &type, &params);
			if (type && params)
				n += areas_add(type, params,
					       (struct dmdev_area){ start, start + len }, area + n,
					       count - n);
		} while (next && n < count);
	}
	if (!n)
		area[n++] = (struct dmdev_area){ 0, 0 };
	return n;
}

/* LVM's choice (lib/activate/dev_manager.c): parts of an LV get their /dev/mapper node and nothing
 * else. */
static uint16_t udev_flags(bool is_hidden)
{
	uint16_t flags = 0;

	if (is_hidden)
		flags |= DM_UDEV_DISABLE_SUBSYSTEM_RULES_FLAG | DM_UDEV_DISABLE_DISK_RULES_FLAG |
			 DM_UDEV_DISABLE_OTHER_RULES_FLAG;
	if (dm_udev_get_sync_support())
		flags |= DM_UDEV_DISABLE_LIBRARY_FALLBACK;
	return flags;
}

static bool targets_add(struct dm_task *dmt, const struct dmdev_target *target, uint32_t count)
{
	for (uint32_t i = 0; i < count; i++)
		if (!dm_task_add_target(dmt, target[i].start_sect, target[i].len_sect,
					target[i].type, target[i].params))
			return false;
	return true;
}

static uint16_t create_flags(const struct dmdev_create *c)
{
	const uint16_t unprobed = LVM_UDEV_NOSCAN_FLAG | UDEV_STAYS_UNPROBED |
				  DM_UDEV_DISABLE_OTHER_RULES_FLAG;

	return udev_flags(c->is_hidden) | (c->is_snapshot ? DM_UDEV_LOW_PRIORITY_FLAG : 0) |
	       (c->is_unprobed ? unprobed : 0);
}

/* The library replaces the major number with that of device-mapper. */
static bool identity_set(struct dm_task *dmt, const struct dmdev_create *c)
{
	return dm_task_set_name(dmt, private_name_apply(c->dm_name).text) &&
	       (!c->has_minor || dm_task_set_major_minor(dmt, 1, (int)c->minor, 1));
}

/* Without synchronization, the library sends the flags alone. */
static bool cookie_set(struct dm_task *dmt, uint32_t *cookie, uint16_t flags)
{
	bool pauses_sync = !cookie && dm_udev_get_sync_support(), is_set;
	uint32_t none = 0;

	if (pauses_sync)
		dm_udev_set_sync_support(0);
	is_set = dm_task_set_cookie(dmt, cookie ? cookie : &none, flags);
	if (pauses_sync)
		dm_udev_set_sync_support(1);
	return is_set;
}

int dmdev_create(const struct dmdev_create *create, struct mir_dev *dev, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_CREATE, create->dm_uuid);
	struct dm_info got;

	if (!dmt || !identity_set(dmt, create) ||
	    !cookie_set(dmt, create->cookie, create_flags(create)) ||
	    (create->is_read_only && !dm_task_set_ro(dmt)) ||
	    !targets_add(dmt, create->target, create->target_count))
		return failed(err, "prepare device", create->dm_name);
	if (!dm_task_run(dmt)) {
		(void)failed(err, "activate device", create->dm_name);
		return dm_task_get_errno(dmt) == EEXIST ? -EEXIST : -EIO;
	}
	if (!dm_task_get_info(dmt, &got) || !got.exists)
		return failed(err, "activate device", create->dm_name);
	*dev = (struct mir_dev){ got.major, got.minor };
	return 0;
}

int dmdev_create_empty(const struct dmdev_create *create, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_CREATE, create->dm_uuid);
	bool is_done = dmt && identity_set(dmt, create) && dm_task_run(dmt);

	return is_done ? 0 : failed(err, "activate device", create->dm_name);
}

/* By name: without udev, the library creates the node of that name. */
int dmdev_start(const struct dmdev_create *create, struct mir_dev *dev, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_create(DM_DEVICE_RESUME);
	struct dm_info got;
	bool is_done = dmt && dm_task_set_name(dmt, private_name_apply(create->dm_name).text) &&
		       dm_task_set_cookie(dmt, create->cookie, create_flags(create)) &&
		       dm_task_run(dmt) && dm_task_get_info(dmt, &got);

	if (!is_done)
		return failed(err, "activate device", create->dm_name);
	*dev = (struct mir_dev){ got.major, got.minor };
	return 0;
}

static int uuid_of(const char *name, char uuid[DMDEV_UUID_BYTES]);

static bool rename_to(const char *name, const char *to, bool is_hidden, uint32_t *cookie)
{
	DM_TASK_AUTO *dmt = task_create(DM_DEVICE_RENAME);

	return dmt && dm_task_set_name(dmt, name) && dm_task_set_newname(dmt, to) &&
	       dm_task_set_cookie(dmt, cookie, udev_flags(is_hidden)) && dm_task_run(dmt);
}

int dmdev_name_free(const char *dm_name, const char *dm_uuid, uint32_t *cookie,
		    struct cm_errmsg *err)
{
	const struct kernel_name name = private_name_apply(dm_name);
	char uuid[DMDEV_UUID_BYTES], to[DMDEV_NAME_BYTES];

	if (uuid_of(name.text, uuid) || !strcmp(uuid, dm_uuid))
		return 0;
	for (unsigned int i = 1; i < 10; i++) {
		if (i == 1)
			(void)snprintf(to, sizeof(to), "%.120s-old", name.text);
		else
			(void)snprintf(to, sizeof(to), "%.120s-old%u", name.text, i);
		if (uuid_of(to, uuid) && rename_to(name.text, to, true, cookie))
			return 0;
	}
	return failed(err, "rename device", dm_name);
}

int dmdev_rename(const struct dmdev_info *info, const char *dm_name, const char *dm_uuid,
		 bool is_hidden, uint32_t *cookie, struct cm_errmsg *err)
{
	const struct kernel_name name = private_name_apply(dm_name);
	int r;

	if (!strcmp(info->kernel_name, name.text))
		return 0;
	r = dmdev_name_free(dm_name, dm_uuid, cookie, err);
	if (!r && !rename_to(info->kernel_name, name.text, is_hidden, cookie))
		r = failed(err, "rename device", info->name);
	return r;
}

void dmdev_read_ahead(struct mir_dev dev, uint32_t read_ahead_sect)
{
	char path[64];
	FILE *file;

	(void)snprintf(path, sizeof(path), READ_AHEAD, dev.major, dev.minor);
	file = fopen(path, "we");
	if (!file)
		return;
	(void)fprintf(file, "%u", read_ahead_sect / 2);
	(void)fclose(file);
}

/* False: unknown. */
static bool read_ahead_get(const char *dm_uuid, struct mir_dev *dev, uint32_t *read_ahead_sect)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	char kib[16];

	if (dmdev_info(dm_uuid, &info, &ignored) || !info.exists ||
	    !cm_sysfs_line(kib, sizeof(kib), READ_AHEAD, info.dev.major, info.dev.minor))
		return false;
	*dev = info.dev;
	*read_ahead_sect = (uint32_t)strtoul(kib, NULL, 10) * 2;
	return true;
}

/* By the name that was just seen for the uuid: without udev the library removes the node of that
 * name. */
static bool remove_once(const char *name, bool is_deferred, uint32_t *cookie)
{
	DM_TASK_AUTO *dmt = task_create(DM_DEVICE_REMOVE);

	return dmt && dm_task_set_name(dmt, name) &&
	       (!is_deferred || dm_task_deferred_remove(dmt)) &&
	       dm_task_set_cookie(dmt, cookie, udev_flags(false)) && dm_task_run(dmt);
}

int dmdev_remove(const char *dm_uuid, uint32_t retry_ms, uint32_t *cookie, struct cm_errmsg *err)
{
	struct dmdev_info info;

	for (uint32_t waited_ms = 0;; waited_ms += RETRY_STEP_MS) {
		int r = dmdev_info(dm_uuid, &info, err);

		if (r || !info.exists)
			return r;
		if (!info.open_count && remove_once(info.kernel_name, false, cookie))
			return 0;
		if (waited_ms >= retry_ms)
			break;
		(void)poll(NULL, 0, RETRY_STEP_MS);
	}
	if (info.open_count) {
		cm_err_set(err, "device %s is in use (open count %u)", info.name, info.open_count);
		return -EBUSY;
	}
	return failed(err, "remove device", info.name);
}

int dmdev_remove_forced(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err)
{
	struct dmdev_target error = { .type = "error", .params = "" };
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct dmdev_info info;
	int r = dmdev_remove(dm_uuid, 0, cookie, err);

	if (r != -EBUSY)
		return r;
	r = dmdev_info(dm_uuid, &info, err);
	if (!r)
		r = dmdev_table(dm_uuid, type, params, &error.len_sect, err);
	if (!r)
		r = dmdev_renew(dm_uuid, &error, 1, info.is_read_only, cookie, err);
	if (!r && !remove_once(info.kernel_name, true, cookie))
		r = failed(err, "remove device", info.name);
	return r;
}

bool dmdev_has_target_version(const char *type, uint32_t major, uint32_t minor)
{
	DM_TASK_AUTO *dmt = task_create(DM_DEVICE_GET_TARGET_VERSION);
	bool is_known = dmt && dm_task_set_name(dmt, type) && dm_task_run(dmt);
	const uint32_t *version = is_known ? dm_task_get_versions(dmt)->version : NULL;

	return version && (version[0] == major ? version[1] >= minor : version[0] > major);
}

bool dmdev_has_target(const char *type)
{
	return dmdev_has_target_version(type, 0, 0);
}

int dmdev_udev_has_room(struct cm_errmsg *err)
{
	struct statvfs run;

	if (statvfs("/run", &run))
		return 0;	/* no udev, then */
	if ((uint64_t)run.f_bfree * run.f_frsize >= UDEV_ROOM_BYTES &&
	    (run.f_ffree || !run.f_files))
		return 0;
	cm_err_set(err, "No space left on /run: udev cannot create devices until you free some");
	return -ENOSPC;
}

void dmdev_udev_limit(unsigned int wait_s)
{
	udev_wait_s = wait_s;
}

bool dmdev_udev_is_late(void)
{
	return is_udev_late;
}

/* The link of a removed device would lead to the next device that gets its number. */
static void dangling_links_remove(void)
{
	static const char prefix[] = "../dm-";
	char target[sizeof(prefix)] = "";

	PATH_EACH(path, "/dev/*/*")
		if (readlink(path, target, strlen(prefix)) == (ssize_t)strlen(prefix) &&
		    !strcmp(target, prefix) && access(path, F_OK) && errno == ENOENT)
			(void)unlink(path);
}

/* A cookie is the key of a semaphore that counts its owner and the unfinished events. */
static bool udev_events_wait(int semaphore)
{
	struct timespec limit = { .tv_sec = is_udev_late ? UDEV_LATE_WAIT_S : udev_wait_s };
	struct sembuf only_owner[] = { { .sem_op = -1 }, { .sem_op = 0 } };

	while (semtimedop(semaphore, only_owner, CM_ARRAY_COUNT(only_owner), &limit))
		if (errno != EINTR)
			return errno != EAGAIN;
	return true;
}

static void udev_set_late(void)
{
	if (!is_udev_late && dm_line_fn)
		dm_line_fn("udev has not answered in time: its links in /dev may be late");
	is_udev_late = true;
}

void dmdev_link_wait(const char *dm_name, struct mir_dev dev)
{
	uint64_t deadline_ms = cm_clock_ms() + udev_wait_s * 1000ULL;
	char path[sizeof(struct kernel_name) + 16];
	struct stat st;

	(void)snprintf(path, sizeof(path), "/dev/mapper/%s", private_name_apply(dm_name).text);
	while (dm_udev_get_sync_support() && !is_udev_late &&
	       (stat(path, &st) || st.st_rdev != makedev(dev.major, dev.minor))) {
		if (cm_clock_ms() >= deadline_ms)
			udev_set_late();
		(void)poll(NULL, 0, LINK_STEP_MS);
	}
}

void dmdev_udev_wait(uint32_t *cookie)
{
	int semaphore;

	if (!*cookie)
		return;
	semaphore = semget((key_t)*cookie, 1, 0);
	*cookie = 0;
	if (!udev_events_wait(semaphore))
		udev_set_late();
	(void)semctl(semaphore, 0, IPC_RMID);
	if (is_udev_late)
		dangling_links_remove();
	dm_task_update_nodes();
}

/* *is_new: there is an inactive table now; without @may_be_same there always is. */
static int load(const char *dm_uuid, const struct dmdev_target *target, uint32_t target_count,
		bool is_read_only, bool may_be_same, bool *is_new, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_RELOAD, dm_uuid);
	struct dm_info got = { .inactive_table = 0 };
	bool is_done = dmt && (!is_read_only || dm_task_set_ro(dmt)) &&
		       (!may_be_same || dm_task_suppress_identical_reload(dmt)) &&
		       targets_add(dmt, target, target_count) && dm_task_run(dmt) &&
		       dm_task_get_info(dmt, &got);

	*is_new = got.inactive_table;
	return is_done ? 0 : failed(err, "load a table for", dm_uuid);
}

int dmdev_load(const char *dm_uuid, const struct dmdev_target *target, uint32_t target_count,
	       bool is_read_only, struct cm_errmsg *err)
{
	bool is_new;

	return load(dm_uuid, target, target_count, is_read_only, false, &is_new, err);
}

int dmdev_query(const char *dm_uuid, const char *text, char reply[DMDEV_PARAMS_BYTES],
		struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_TARGET_MSG, dm_uuid);
	bool is_done = dmt && dm_task_set_sector(dmt, 0) && dm_task_set_message(dmt, text) &&
		       dm_task_run(dmt);
	const char *said = is_done ? dm_task_get_message_response(dmt) : NULL;

	(void)snprintf(reply, DMDEV_PARAMS_BYTES, "%s", said ? said : "");
	if (is_done)
		return 0;
	(void)failed(err, "send a message to", dm_uuid);
	return dmt && dm_task_get_errno(dmt) ? -dm_task_get_errno(dmt) : -EIO;
}

int dmdev_message(const char *dm_uuid, const char *text, struct cm_errmsg *err)
{
	char ignored[DMDEV_PARAMS_BYTES];

	return dmdev_query(dm_uuid, text, ignored, err);
}

int dmdev_swap_same(const char *dm_uuid, dmdev_edit_fn *edit, const void *ctx, uint32_t *cookie,
		    struct cm_errmsg *err)
{
	DM_POOL_AUTO *mem = dm_pool_create("table", 4096);
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_TABLE, dm_uuid);
	struct dmdev_target *target = NULL;
	void *next = NULL;
	struct dm_info got;

	if (mem && dmt && dm_task_run(dmt) && dm_task_get_info(dmt, &got) && got.target_count > 0)
		target = dm_pool_zalloc(mem, (size_t)got.target_count * sizeof(*target));
	for (struct dmdev_target *at = target; target && at < target + got.target_count; at++) {
		char *type, *params;

		next = dm_get_next_target(dmt, next, &at->start_sect, &at->len_sect, &type,
					  &params);
		at->type = type;
		at->params = params;
		if (edit && !edit(ctx, mem, at))
			target = NULL;
	}
	if (!target)
		return failed(err, "read the table of", dm_uuid);
	return dmdev_swap(&(struct dmdev_create){
		.dm_name = dm_task_get_name(dmt), .dm_uuid = dm_uuid, .is_hidden = true,
		.is_read_only = got.read_only, .target_count = (uint32_t)got.target_count,
		.target = target, .cookie = cookie }, err);
}

int dmdev_clear(const char *dm_uuid, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_CLEAR, dm_uuid);

	return dmt && dm_task_run(dmt) ? 0 : failed(err, "clear the inactive table of", dm_uuid);
}

enum suspension { REQUEUES, FLUSHES, FREEZES };

static int suspend(const char *dm_uuid, enum suspension how, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_SUSPEND, dm_uuid);
	bool is_done = dmt && (how != REQUEUES || dm_task_no_flush(dmt)) &&
		       (how == FREEZES || dm_task_skip_lockfs(dmt)) && dm_task_run(dmt);

	return is_done ? 0 : failed(err, "suspend", dm_uuid);
}

int dmdev_suspend(const char *dm_uuid, struct cm_errmsg *err)
{
	return suspend(dm_uuid, REQUEUES, err);
}

int dmdev_drain(const char *dm_uuid, struct cm_errmsg *err)
{
	return suspend(dm_uuid, FLUSHES, err);
}

int dmdev_freeze(const char *dm_uuid, struct cm_errmsg *err)
{
	return suspend(dm_uuid, FREEZES, err);
}

void dmdev_cookie_create(uint32_t *cookie)
{
	*cookie = 0;
	if (!dm_udev_create_cookie(cookie))
		*cookie = 0;
}

static int resume(const char *dm_uuid, bool is_hidden, uint32_t *cookie, struct cm_errmsg *err)
{
	DM_TASK_AUTO *dmt = task_by_uuid(DM_DEVICE_RESUME, dm_uuid);
	bool is_done =
		dmt && dm_task_set_cookie(dmt, cookie, udev_flags(is_hidden)) && dm_task_run(dmt);

	return is_done ? 0 : failed(err, "resume", dm_uuid);
}

int dmdev_resume(const char *dm_uuid, uint32_t *cookie, struct cm_errmsg *err)
{
	struct mir_dev dev;
	uint32_t ahead_sect;
	bool is_known = read_ahead_get(dm_uuid, &dev, &ahead_sect);
	int r = resume(dm_uuid, dmdev_uuid_has_suffix(dm_uuid), cookie, err);

	if (!r && is_known)
		dmdev_read_ahead(dev, ahead_sect);
	return r;
}

int dmdev_swap(const struct dmdev_create *device, struct cm_errmsg *err)
{
	struct cm_errmsg ignored;
	DM_TASK_AUTO *dmt = NULL;
	struct mir_dev dev;
	uint32_t ahead_sect;
	bool is_known = read_ahead_get(device->dm_uuid, &dev, &ahead_sect);
	int r = dmdev_clear(device->dm_uuid, err);

	if (!r)
		r = dmdev_load(device->dm_uuid, device->target, device->target_count,
			       device->is_read_only, err);
	if (r)
		return r;
	dmt = task_by_uuid(DM_DEVICE_RESUME, device->dm_uuid);
	if (!dmt || !dm_task_no_flush(dmt) || !dm_task_skip_lockfs(dmt) ||
	    !dm_task_set_cookie(dmt, device->cookie, create_flags(device)) || !dm_task_run(dmt)) {
		r = failed(err, "replace the table of", device->dm_name);
		(void)!dmdev_clear(device->dm_uuid, &ignored);
	} else if (is_known) {
		dmdev_read_ahead(dev, ahead_sect);
	}
	return r;
}

int dmdev_renew_as(const struct dmdev_create *device, const struct dmdev_target *printed,
		   struct cm_errmsg *err)
{
	bool is_new = false;
	int r = load(device->dm_uuid, printed, device->target_count, device->is_read_only, true,
		     &is_new, err);

	if (!r && is_new && printed != device->target)
		r = dmdev_load(device->dm_uuid, device->target, device->target_count,
			       device->is_read_only, err);
	if (!r && is_new)
		r = dmdev_suspend(device->dm_uuid, err);
	/* Also when it was found suspended. */
	return r ? r : resume(device->dm_uuid, true, device->cookie, err);
}

int dmdev_renew(const char *dm_uuid, const struct dmdev_target *target, uint32_t target_count,
		bool is_read_only, uint32_t *cookie, struct cm_errmsg *err)
{
	return dmdev_renew_as(&(struct dmdev_create){
		.dm_uuid = dm_uuid, .is_read_only = is_read_only, .target_count = target_count,
		.target = target, .cookie = cookie }, target, err);
}

static int uuid_of(const char *name, char uuid[DMDEV_UUID_BYTES])
{
	DM_TASK_AUTO *dmt = task_create(DM_DEVICE_INFO);
	const char *found = NULL;

	if (dmt && dm_task_set_name(dmt, name) && dm_task_run(dmt))
		found = dm_task_get_uuid(dmt);
	(void)snprintf(uuid, DMDEV_UUID_BYTES, "%.128s", found ? found : "");
	return *uuid ? 0 : -ENOENT;
}

static struct dm_task *held_list;
static unsigned int hold_count;

void dmdev_list_hold(void)
{
	hold_count++;
}

void dmdev_list_release(void)
{
	if (--hold_count || !held_list)
		return;
	dm_task_destroy(held_list);
	held_list = NULL;
}

static struct dm_names *list_get(void)
{
	if (!held_list && (held_list = task_create(DM_DEVICE_LIST)) && !dm_task_run(held_list)) {
		dm_task_destroy(held_list);
		held_list = NULL;
	}
	return held_list ? dm_task_get_names(held_list) : NULL;
}

int dmdev_each(const char *uuid_prefix, void (*fn)(void *ctx, const char *name, const char *uuid),
	       void *ctx, struct cm_errmsg *err)
{
	struct dm_task *list = held_list;
	unsigned int count = hold_count;
	int r;

	held_list = NULL;
	hold_count = 0;
	r = dmdev_each_named("", uuid_prefix, fn, ctx, err);
	held_list = list;
	hold_count = count;
	return r;
}

static int each_matching(const char *text, bool is_prefix, const char *uuid_prefix,
			 void (*fn)(void *ctx, const char *name, const char *uuid), void *ctx,
			 struct cm_errmsg *err)
{
	struct dm_names *names = list_get();
	char uuid[DMDEV_UUID_BYTES];
	uint32_t next = 0;

	if (!names)
		return failed(err, "list", "the device-mapper devices");
	dmdev_list_hold();
	for (; names->dev; names = (struct dm_names *)(void *)((char *)names + next)) {
		const char *name = private_name_strip(names->name);

		if ((is_prefix ? !strncmp(name, text, strlen(text)) : strstr(name, text) != NULL) &&
		    !uuid_of(names->name, uuid) && !strncmp(uuid, uuid_prefix, strlen(uuid_prefix)))
			fn(ctx, name, uuid);
		next = names->next;
		if (!next)
			break;
	}
	dmdev_list_release();
	return 0;
}

int dmdev_each_named(const char *name_prefix, const char *uuid_prefix,
		     void (*fn)(void *ctx, const char *name, const char *uuid), void *ctx,
		     struct cm_errmsg *err)
{
	return each_matching(name_prefix, true, uuid_prefix, fn, ctx, err);
}

int dmdev_each_containing(const char *name_part, const char *uuid_prefix,
			  void (*fn)(void *ctx, const char *name, const char *uuid), void *ctx,
			  struct cm_errmsg *err)
{
	return each_matching(name_part, false, uuid_prefix, fn, ctx, err);
}
