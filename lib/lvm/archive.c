/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/archive.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/lvm/lvm_config.h"

/* LVM names the files VG_INDEX-NUMBER.vg. The name of a VG may contain underscores. */
static unsigned long next_index(DIR *dir, const char *vg)
{
	size_t len = strlen(vg);
	const struct dirent *entry;
	unsigned long next = 0;

	while ((entry = readdir(dir)) != NULL) {
		const char *name = entry->d_name;
		unsigned long index;

		if (strncmp(name, vg, len) != 0 || strrchr(name, '_') != name + len)
			continue;
		index = strtoul(name + len + 1, NULL, 10);
		if (index >= next)
			next = index + 1;
	}
	return next;
}

/* vgcfgrestore --list shows the description, so it has to name the change. */
static int text_write(const char *dir, const char *name, const char *text, const char *when,
		      const char *command)
{
	const char *line = strstr(text, "\ndescription = \"");
	const char *rest = line ? strchr(line, '"') + 1 : "";

	while (*rest && *rest != '"')
		rest += *rest == '\\' && rest[1] ? 2 : 1;
	if (!*rest)
		return -EBADMSG;
	return file_printf(dir, name, FILE_DURABLE,
			   "%.*s\ndescription = \"Created *%s* executing '%s'%s",
			   (int)(line - text), text, when, command, rest);
}

int archive_store(const struct dm_config_tree *config, enum archive_kind kind, const char *text,
		  const char *vg, const char *command, struct cm_errmsg *err)
{
	bool is_backup = kind & ARCHIVE_AFTER;
	const char *setting = is_backup ? "backup/backup_dir" : "backup/archive_dir";
	const char *path = dm_config_find_str_allow_empty(config->root, setting, "");
	char name[NAME_MAX + 1];
	DIR *dir;
	int r;

	if (!*path || (!(kind & ARCHIVE_ALWAYS) &&
	    !dm_config_find_bool(config->root, is_backup ? "backup/backup" : "backup/archive", 1)))
		return 0;
	(void)dm_create_dir(path);
	dir = opendir(path);
	(void)snprintf(name, sizeof(name), "%s_%05lu-%d.vg", vg, dir ? next_index(dir, vg) : 0,
		       getpid());
	r = text_write(path, is_backup ? vg : name, text, is_backup ? "after" : "before", command);
	if (dir)
		(void)closedir(dir);
	if (r)
		cm_err_set(err, "cannot %s the metadata of %s in %s (%s): %s",
			   is_backup ? "back up" : "archive", vg, path, setting, cm_strerror(r));
	return r;
}

int archive_write(const char *text, const char *vg, const char *lv, const char *override,
		  struct cm_errmsg *err)
{
	struct dm_config_tree *config;
	char command[2 * NAME_MAX];
	int r = lvm_config_read(override, &config, err);

	if (r)
		return r;
	(void)snprintf(command, sizeof(command), "lvconvert %s/%s", vg, lv);
	r = archive_store(config, ARCHIVE_BEFORE, text, vg, command, err);
	dm_config_destroy(config);
	return r;
}
