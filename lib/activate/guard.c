/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/guard.h"

#include <errno.h>
#include <fcntl.h>
#include <libdevmapper.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/dev_number.h"
#include "base/file.h"
#include "base/sysfs.h"

#define DEVICES_FILE	"/proc/cmirror-guard/devices"
#define TABLES_FILE	"/proc/cmirror-guard/tables"
#define WRITES_FILE	"/proc/cmirror-guard/writes"
#define UUIDS_DIR	CM_RUN_DIR "/guarded"	/* a file is named DEV_T, and has "PV_UUID" */

static uint64_t value_of(const char *line, const char *key)
{
	const char *at = strstr(line, key);

	return at ? strtoull(at + strlen(key), NULL, 10) : 0;
}

bool guard_is_available(void)
{
	return !access(DEVICES_FILE, F_OK);
}

void guard_status_each(void (*fn)(void *ctx, const struct guard_status *status), void *ctx)
{
	FILE *file = fopen(DEVICES_FILE, "re");
	char line[256];

	if (!file)
		return;
	while (fgets(line, sizeof(line), file))
		fn(ctx, &(struct guard_status){
			.dev = cm_dev_parse(line, NULL), .age_s = value_of(line, " age="),
			.prompt_s = value_of(line, " prompt="),
			.abandoned = value_of(line, " abandoned="),
			.is_draining = value_of(line, " draining="),
			.wants_hold = value_of(line, " wants_hold=") });
	(void)fclose(file);
}

struct search {
	dev_t dev;
	struct guard_status found;
};

static void status_match(void *ctx, const struct guard_status *status)
{
	struct search *search = ctx;

	if (status->dev == search->dev)
		search->found = *status;
}

struct guard_status guard_status_of(dev_t dev)
{
	struct search search = { .dev = dev };

	guard_status_each(status_match, &search);
	return search.found;
}

static int setting_write(const char *path, dev_t dev, const char *key, bool value)
{
	int r, fd = open(path, O_WRONLY | O_CLOEXEC);

	if (fd < 0)
		return errno == ENOENT ? -ENODEV : -errno;
	r = dprintf(fd, "%u:%u %s=%d", major(dev), minor(dev), key, value) < 0 ? -errno : 0;
	(void)close(fd);
	return r;
}

int guard_hold_set(dev_t dev, bool is_held)
{
	return setting_write(DEVICES_FILE, dev, "held", is_held);
}

int guard_late_writes_each(void (*fn)(void *ctx, const struct late_write *write), void *ctx)
{
	FILE *file = fopen(WRITES_FILE, "re");
	char line[256];
	int r;

	if (!file)
		return guard_is_available() ? -EIO : 0;
	while (fgets(line, sizeof(line), file))
		fn(ctx, &(struct late_write){ cm_dev_parse(line, NULL), value_of(line, " start="),
					      value_of(line, " end=") });
	r = ferror(file) ? -EIO : 0;
	(void)fclose(file);
	return r;
}

uint32_t guard_deadline_of(dev_t sub, dev_t pv)
{
	FILE *file = fopen(TABLES_FILE, "re");
	uint32_t deadline_s = 0;
	char line[256], start[64];
	int len = snprintf(start, sizeof(start), "%u:%u device=%u:%u ", major(sub), minor(sub),
			   major(pv), minor(pv));

	if (!file)
		return 0;
	if (!pv)
		len = (int)strcspn(start, "=");
	while (!deadline_s && fgets(line, sizeof(line), file))
		if (!strncmp(line, start, (size_t)len))
			deadline_s = (uint32_t)value_of(line, " deadline=");
	(void)fclose(file);
	return deadline_s;
}

bool guard_pv_uuid_get(dev_t dev, char *pv_uuid, size_t size)
{
	return cm_sysfs_line(pv_uuid, size, UUIDS_DIR "/%llu", (unsigned long long)dev);
}

void guard_pv_uuid_set(dev_t dev, const char *pv_uuid)
{
	char name[24], known[64];

	if (guard_pv_uuid_get(dev, known, sizeof(known)) && !strcmp(known, pv_uuid))
		return;
	(void)mkdir(UUIDS_DIR, 0700);
	(void)snprintf(name, sizeof(name), "%llu", (unsigned long long)dev);
	(void)file_printf(UUIDS_DIR, name, FILE_CACHED, "%s\n", pv_uuid);
}

void guard_target_wrap(struct dmdev_target *target, uint32_t deadline_s, char *params, size_t size)
{
	(void)snprintf(params, size, "%u %s %s", deadline_s, target->type, target->params);
	target->type = "cmirror-guard";
	target->params = params;
}

static bool devices_substitute(const struct guard_wish *wish, struct dm_pool *mem,
			       struct dmdev_target *target)
{
	bool is_done = dm_pool_begin_object(mem, strlen(target->params) + 1);

	for (const char *word = target->params; is_done && *word;) {
		char *rest, number[24];
		dev_t dev = cm_dev_parse(word, &rest);
		size_t len;

		dev = dev ? wish->substitute(wish->ctx, dev) : 0;
		if (dev) {
			(void)snprintf(number, sizeof(number), "%u:%u", major(dev), minor(dev));
			is_done = dm_pool_grow_object(mem, number, 0);
			word = rest;
		}
		len = strcspn(word, " ");
		len += word[len] == ' ';
		is_done = is_done && dm_pool_grow_object(mem, word, len);
		word += len;
	}
	if (!is_done || !dm_pool_grow_object(mem, "", 1))
		return false;
	target->params = dm_pool_end_object(mem);
	return true;
}

static bool target_guard(const void *ctx, struct dm_pool *mem, struct dmdev_target *target)
{
	const struct guard_wish *wish = ctx;
	bool has_pv = false;
	char *params;
	size_t size;

	if (strcmp(target->type, "linear") != 0 && strcmp(target->type, "striped") != 0)
		return true;
	if (wish->substitute && !devices_substitute(wish, mem, target))
		return false;
	for (const char *word = target->params; word; word = strchr(word + 1, ' ')) {
		dev_t dev = cm_dev_parse(word, NULL);

		has_pv |= dev && wish->is_pv(wish->ctx, dev);
	}
	if (!has_pv || !wish->deadline_s)
		return true;
	size = strlen(target->params) + GUARD_PREFIX_BYTES;
	params = dm_pool_alloc(mem, size);
	if (params)
		guard_target_wrap(target, wish->deadline_s, params, size);
	return params;
}

int guard_table_set(dev_t sub, const struct guard_wish *wish, uint32_t *cookie,
		    struct cm_errmsg *err)
{
	char dm_uuid[DMDEV_UUID_BYTES];
	struct dmdev_info info;
	int r = dmdev_info_by_dev((struct mir_dev){ major(sub), minor(sub) }, &info, dm_uuid, err);

	/* A guard prints the line of the target that it has replaced. */
	return r ?: dmdev_swap_same(dm_uuid, target_guard, wish, cookie, err);
}

static bool is_guarded_pv(const void *sub, dev_t pv)
{
	return guard_deadline_of(*(const dev_t *)sub, pv);
}

int guard_table_reload(dev_t dev, uint32_t *cookie, struct cm_errmsg *err)
{
	struct guard_wish wish = { guard_deadline_of(dev, 0), is_guarded_pv, &dev, NULL };

	return guard_table_set(dev, &wish, cookie, err);
}
