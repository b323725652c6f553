/* SPDX-License-Identifier: GPL-2.0-only */
/* alarm.c - the file DM_UUID.KIND has one line for each member of struct alarm, in that order. */
#include "lib/daemon/alarm.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/paths.h"

static const char *alarm_dir = CM_RUN_DIR "/alarms";

void alarm_dir_set(const char *dir)
{
	alarm_dir = dir;
}

static void printable_copy(char *to, size_t size, const char *from)
{
	size_t i;

	for (i = 0; i + 1 < size && from[i]; i++)
		to[i] = (char)(from[i] >= ' ' && from[i] <= '~' ? from[i] : '?');
	to[i] = '\0';
}

static bool line_read(FILE *file, char *to, size_t size)
{
	char line[ALARM_TEXT_BYTES + 1];
	char *end = fgets(line, sizeof(line), file) ? strchr(line, '\n') : NULL;

	if (!end)
		return false;
	*end = '\0';
	printable_copy(to, size, line);
	return true;
}

static bool file_read(const char *path, struct alarm *alarm)
{
	FILE *file = fopen(path, "re");
	char since[24] = "";
	bool is_complete;

	if (!file)
		return false;
	memset(alarm, 0, sizeof(*alarm));
	is_complete = line_read(file, alarm->kind, sizeof(alarm->kind)) &&
		      line_read(file, alarm->dm_uuid, sizeof(alarm->dm_uuid)) &&
		      line_read(file, alarm->lv, sizeof(alarm->lv)) &&
		      line_read(file, alarm->text, sizeof(alarm->text)) &&
		      line_read(file, alarm->remedy, sizeof(alarm->remedy)) &&
		      line_read(file, since, sizeof(since));
	alarm->since_s = strtoull(since, NULL, 10);
	(void)fclose(file);
	return is_complete;
}

static int file_write(const char *path, const struct alarm *alarm)
{
	(void)mkdir(alarm_dir, 0700);
	return file_printf(alarm_dir, basename(path), FILE_CACHED,
			   "%s\n%s\n%s\n%s\n%s\n%" PRIu64 "\n", alarm->kind, alarm->dm_uuid,
			   alarm->lv, alarm->text, alarm->remedy, alarm->since_s);
}

static bool path_make(char path[PATH_MAX], const char *kind, const char *dm_uuid)
{
	return *dm_uuid && *dm_uuid != '.' && !strchr(dm_uuid, '/') &&
	       snprintf(path, PATH_MAX, "%s/%s.%s", alarm_dir, dm_uuid, kind) < PATH_MAX;
}

int alarm_raise(const char *kind, const char *dm_uuid, const char *vg, const char *lv,
		const char *text, const char *remedy)
{
	struct alarm old, alarm = { .since_s = (uint64_t)time(NULL) };
	char path[PATH_MAX], name[sizeof(alarm.lv)];
	int r;

	if (!path_make(path, kind, dm_uuid))
		return -EINVAL;
	(void)snprintf(name, sizeof(name), "%s%s%s", vg, lv ? "/" : "", lv ?: "");
	printable_copy(alarm.kind, sizeof(alarm.kind), kind);
	printable_copy(alarm.dm_uuid, sizeof(alarm.dm_uuid), dm_uuid);
	printable_copy(alarm.lv, sizeof(alarm.lv), name);
	printable_copy(alarm.text, sizeof(alarm.text), text);
	printable_copy(alarm.remedy, sizeof(alarm.remedy), remedy);
	if (file_read(path, &old)) {
		alarm.since_s = old.since_s;
		if (!memcmp(&alarm, &old, sizeof(alarm)))
			return 0;
	}
	r = file_write(path, &alarm);
	return r ? r : 1;
}

bool alarm_is_raised(const char *kind, const char *dm_uuid)
{
	char path[PATH_MAX];

	return path_make(path, kind, dm_uuid) && file_read(path, &(struct alarm){});
}

bool alarm_clear(const char *kind, const char *dm_uuid)
{
	char path[PATH_MAX];

	return path_make(path, kind, dm_uuid) && !unlink(path);
}

void alarm_each(const char *kind, void (*fn)(void *ctx, const struct alarm *alarm), void *ctx)
{
	struct alarm alarm;

	PATH_EACH(path, "%s/*", alarm_dir)
		if (file_read(path, &alarm) && (!kind || !strcmp(kind, alarm.kind)))
			fn(ctx, &alarm);
}

bool alarm_is_in_vg(const struct alarm *alarm, const char *vg)
{
	return !strncmp(alarm->lv, vg, strlen(vg)) && strcspn(alarm->lv, "/") == strlen(vg);
}

struct search {
	const char *vg;
	struct alarm *alarm;
	bool is_found;
};

static void search_visit(void *ctx, const struct alarm *alarm)
{
	struct search *search = ctx;

	if (search->vg && !alarm_is_in_vg(alarm, search->vg))
		return;
	*search->alarm = *alarm;
	search->is_found = true;
}

bool alarm_find_in_vg(const char *kind, const char *vg, struct alarm *alarm)
{
	struct search search = { vg, alarm, false };

	alarm_each(kind, search_visit, &search);
	return search.is_found;
}
