/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirrord/dmtab.h"

#include <errno.h>
#include <libdevmapper.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "lib/activate/data_device.h"
#include "lib/daemon/lg.h"

static const char *tables_file;		/* NULL: the kernel's */

struct words {
	const char *pos;
};

static bool word_next(struct words *words, char *word, size_t size);
static bool number_next(struct words *words, uint32_t max, uint32_t *number);

/* A leg that is alone appears twice. */
static uint32_t layout_leg_count(const struct leg_layout *layout)
{
	return legs_are_several(layout->legs) ? (uint32_t)__builtin_popcount(layout->legs) : 2;
}

void dmtab_legs_renumber(struct dmtab *tab)
{
	const struct leg_layout *layout = &tab->layout;
	const struct dmtab table = *tab;
	uint32_t next = 1;

	if (!layout->legs)
		return;
	memset(tab->leg, 0, sizeof(tab->leg));
	for_each_leg(nr, layout->legs) {
		memcpy(tab->leg[nr], table.leg[nr == layout->source ? 0 : next++],
		       sizeof(tab->leg[nr]));
		tab->leg_count = nr + 1;
	}
}

int dmtab_parse(const char *params, struct dmtab *tab)
{
	struct words words = {params};
	struct dmtab got = *tab;
	struct kabi_legs legs = {.set.count = 0};
	uint32_t arg_count, i;
	char word[64];

	if (!word_next(&words, word, sizeof(word)) ||
	    (strcmp(word, "userspace") && strcmp(word, "cmirror-disk") &&
	     strcmp(word, "cmirror-core")) ||
	    !number_next(&words, 64, &arg_count) || !arg_count ||
	    !word_next(&words, got.uuid, sizeof(got.uuid)))
		return -EINVAL;
	got.is_stock = !strcmp(word, "userspace");
	for (i = 1; i < arg_count; i++)
		if (kabi_legs_parse_word(words.pos + strspn(words.pos, " "), &legs, NULL) < 0 ||
		    !word_next(&words, NULL, 0))
			return -EINVAL;
	got.layout = legs.layout;
	if (!number_next(&words, 1024, &got.leg_count) || !got.leg_count)
		return -EINVAL;
	if (got.leg_count > DMTAB_LEGS_MAX)
		return -E2BIG;
	for (i = 0; i < got.leg_count; i++)
		if (!word_next(&words, got.leg[i], sizeof(got.leg[i])) ||
		    !word_next(&words, NULL, 0))
			return -EINVAL;
	if (legs.layout.legs && got.leg_count != layout_leg_count(&legs.layout))
		return -EINVAL;
	*tab = got;
	return 0;
}

/* The next word into @word; with size 0 it is skipped. False at the end, or when it does not fit.
 * */
static bool word_next(struct words *words, char *word, size_t size)
{
	size_t len;

	words->pos += strspn(words->pos, " ");
	len = strcspn(words->pos, " ");
	if (!len || (size && len >= size))
		return false;
	if (size) {
		memcpy(word, words->pos, len);
		word[len] = 0;
	}
	words->pos += len;
	return true;
}

static bool number_next(struct words *words, uint32_t max, uint32_t *number)
{
	unsigned long value;
	char word[16], *end;

	if (!word_next(words, word, sizeof(word)) || word[0] < '0' || word[0] > '9')
		return false;
	value = strtoul(word, &end, 10);
	if (*end || value > max)
		return false;
	*number = (uint32_t)value;
	return true;
}

static struct dmtab *tab_of(const struct dmtabs *tabs, const char *uuid)
{
	uint32_t i;

	for (i = 0; i < tabs->count; i++)
		if (!strcmp(tabs->tab[i].uuid, uuid))
			return &tabs->tab[i];
	return NULL;
}

/* Several targets of the first device count once. False: no memory. */
static bool tab_add(struct dmtabs *tabs, const struct dmtab *tab)
{
	struct dmtab *known = tab_of(tabs, tab->uuid), *more;

	if (known) {
		known->device_count += strcmp(known->dev, tab->dev) != 0;
		return true;
	}
	more = reallocarray(tabs->tab, tabs->count + 1, sizeof(*more));
	if (!more)
		return false;
	tabs->tab = more;
	more[tabs->count] = *tab;
	more[tabs->count++].device_count = 1;
	return true;
}

static bool targets_add(struct dmtabs *tabs, struct dm_task *task, struct dmtab *tab)
{
	char *type = NULL, *params = NULL;
	uint64_t start, length;
	void *next = NULL;

	do {
		next = dm_get_next_target(task, next, &start, &length, &type, &params);
		if (type && params && !strcmp(type, "mirror") && !dmtab_parse(params, tab) &&
		    !tab_add(tabs, tab))
			return false;
	} while (next);
	return true;
}

/* By @dev, which a rename does not change; or if that is 0, by @name. */
static bool device_read(struct dmtabs *tabs, const char *name, dev_t dev)
{
	struct dm_task *task = dm_task_create(DM_DEVICE_TABLE);
	struct dmtab tab = {.leg_count = 0};
	struct dm_info info;
	bool is_read;

	if (!task)
		return false;
	if ((dev ? dm_task_set_major_minor(task, (int)major(dev), (int)minor(dev), 0) :
		   dm_task_set_name(task, name)) &&
	    dm_task_no_open_count(task) && dm_task_run(task) && dm_task_get_info(task, &info)) {
		(void)snprintf(tab.name, sizeof(tab.name), "%s", name);
		(void)snprintf(tab.dev, sizeof(tab.dev), "%u:%u", info.major, info.minor);
		tab.is_suspended = info.suspended;
		is_read = targets_add(tabs, task, &tab);
	} else {
		is_read = dm_task_get_errno(task) == ENXIO;	/* gone since the list was made */
	}
	dm_task_destroy(task);
	return is_read;
}

static bool is_sub_lv(const char *name)
{
	const char *lv = strrchr(name, '-');	/* LVM reserves these words only in LV names */

	return lv && (strstr(lv, "_mimage_") || strstr(lv, "_mlog"));
}

static bool devices_read(struct dmtabs *tabs, const struct dm_names *names)
{
	if (!names->dev)
		return true;	/* there are none */
	while ((tabs->skips_sub_lvs && is_sub_lv(names->name)) ||
	       device_read(tabs, names->name, names->dev)) {
		if (!names->next)
			return true;
		names = (const void *)((const char *)names + names->next);
	}
	return false;
}

static bool kernel_read(struct dmtabs *tabs)
{
	struct dm_task *task = dm_task_create(DM_DEVICE_LIST);
	const struct dm_names *names;
	bool is_read;

	if (!task)
		return false;
	names = dm_task_run(task) ? dm_task_get_names(task) : NULL;
	is_read = names && devices_read(tabs, names);
	dm_task_destroy(task);
	return is_read;
}

static bool file_read(struct dmtabs *tabs)
{
	FILE *file = fopen(tables_file, "re");
	struct dmtab tab = {.leg_count = 0};
	bool is_read = true;
	char line[512];

	if (!file)
		return false;
	while (is_read && fgets(line, sizeof(line), file)) {
		struct words words = {line};

		line[strcspn(line, "\n")] = 0;
		if (word_next(&words, tab.name, sizeof(tab.name)) &&
		    word_next(&words, tab.dev, sizeof(tab.dev)) && !dmtab_parse(words.pos, &tab))
			is_read = tab_add(tabs, &tab);
	}
	fclose(file);
	return is_read;
}

void dmtabs_read(struct dmtabs *tabs, bool skips_sub_lvs)
{
	*tabs = (struct dmtabs){.skips_sub_lvs = skips_sub_lvs};
	tabs->is_whole = tables_file ? file_read(tabs) : kernel_read(tabs);
}

/* The name of the device of the LV; "" if unknown. */
static void lv_name_find(const struct dmtab_hint *hint, char name[DMTAB_NAME_MAX])
{
	struct dm_task *task = dm_task_create(DM_DEVICE_INFO);
	char *suffix = NULL;

	*name = '\0';
	if (!task)
		return;
	if ((hint->log_dev ? dm_task_set_major_minor(task, (int)major(hint->log_dev),
						     (int)minor(hint->log_dev), 0) :
			     dm_task_set_uuid(task, hint->uuid)) && dm_task_run(task))
		(void)snprintf(name, DMTAB_NAME_MAX, "%s", dm_task_get_name(task));
	dm_task_destroy(task);
	for (char *at = name; hint->log_dev && (at = strstr(at, "_mlog")); at++)
		suffix = at;
	if (suffix)
		*suffix = '\0';
}

static bool lv_read(struct dmtabs *tabs, const struct dmtab_hint *hint)
{
	char name[DMTAB_NAME_MAX], layer[DMTAB_NAME_MAX];

	lv_name_find(hint, name);
	return *name &&
	       snprintf(layer, sizeof(layer), "%s" DATA_LAYER_NAME, name) < (int)sizeof(layer) &&
	       device_read(tabs, name, 0) && device_read(tabs, layer, 0) &&
	       (tab_of(tabs, hint->uuid) ||
		(memcpy(layer + strlen(name), DATA_LAYER_STORE_NAME,
			sizeof(DATA_LAYER_STORE_NAME)) &&
		 device_read(tabs, layer, 0) && tab_of(tabs, hint->uuid)));
}

bool dmtabs_read_near(struct dmtabs *tabs, const struct dmtab_hint *hint, uint32_t count)
{
	*tabs = (struct dmtabs){.is_whole = !tables_file};
	for (uint32_t i = 0; tabs->is_whole && i < count; i++)
		tabs->is_whole = lv_read(tabs, &hint[i]);
	if (!tabs->is_whole)
		dmtabs_free(tabs);
	return tabs->is_whole;
}

void dmtabs_free(struct dmtabs *tabs)
{
	free(tabs->tab);
}

int dmtabs_find(const struct dmtabs *tabs, const char *uuid, struct dmtab *tab)
{
	const struct dmtab *found = tab_of(tabs, uuid);

	if (!tabs->is_whole)
		return -EIO;
	if (!found)
		return -ENOENT;
	*tab = *found;
	return 0;
}

void dmtab_from(const char *file)
{
	tables_file = file;
}

static void dm_log(int level, const char *file, int line, int dm_errno, const char *fmt, ...)
{
	char text[256];
	va_list args;

	(void)file;
	(void)line;
	(void)dm_errno;
	if ((level & 7) > 4)
		return;		/* libdevmapper's chatter */
	va_start(args, fmt);
	(void)vsnprintf(text, sizeof(text), fmt, args);
	va_end(args);
	lg_line(LG_DBG, "libdevmapper", "%s", text);
}

void dmtab_init(void)
{
	dm_log_with_errno_init(dm_log);
}
