/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/archive.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/lvm/lvm_config.h"

#define DAY_S 86400

/* LVM names the files VG_INDEX-NUMBER.vg. The name of a VG may contain underscores. */
static bool index_parse(const char *name, const char *vg, unsigned long *index)
{
	size_t len = strlen(vg);
	int end = 0;

	if (strncmp(name, vg, len) != 0 || sscanf(name + len, "_%*[0-9]-%*[0-9].vg%n", &end) ||
	    !end || name[len + (size_t)end])
		return false;
	*index = strtoul(name + len + 1, NULL, 10);
	return true;
}

static unsigned long next_index(const char *dir, const char *vg)
{
	unsigned long next = 0, index;

	DIR_EACH(name, "%s", dir)
		if (index_parse(name, vg, &index) && index >= next)
			next = index + 1;
	return next;
}

/* LVM does the same, but only when it archives itself, which it may never do on this node. */
static void old_files_remove(const char *dir, const struct dm_config_tree *config, const char *vg,
			     unsigned long newest)
{
	int64_t count = dm_config_find_int64(config->root, "backup/retain_min", 10);
	int64_t days = dm_config_find_int64(config->root, "backup/retain_days", 30);
	unsigned long index;
	struct stat st;

	DIR_EACH(name, "%s", dir)
		if (index_parse(name, vg, &index) && index < newest &&
		    (int64_t)(newest - index) >= count && !fstatat(dirfd(name_dir), name, &st, 0) &&
		    (time(NULL) - st.st_mtime) / DAY_S >= days)
			(void)unlinkat(dirfd(name_dir), name, 0);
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
	unsigned long index;
	int r;

	if (!*path || (!(kind & ARCHIVE_ALWAYS) &&
	    !dm_config_find_bool(config->root, is_backup ? "backup/backup" : "backup/archive", 1)))
		return 0;
	(void)dm_create_dir(path);
	index = next_index(path, vg);
	(void)snprintf(name, sizeof(name), "%s_%05lu-%d.vg", vg, index, getpid());
	r = text_write(path, is_backup ? vg : name, text, is_backup ? "after" : "before", command);
	if (!r && !is_backup)
		old_files_remove(path, config, vg, index);
	if (r)
		cm_err_set(err, "cannot %s the metadata of %s in %s (%s): %s",
			   is_backup ? "back up" : "archive", vg, path, setting, cm_strerror(r));
	return r;
}

int archive_write(const char *text, const char *vg, const char *lv, const char *override,
		  struct cm_errmsg *err)
{
	CONFIG_AUTO *config = NULL;
	char command[2 * NAME_MAX];
	int r = lvm_config_read(override, &config, err);

	if (r)
		return r;
	(void)snprintf(command, sizeof(command), "lvconvert %s/%s", vg, lv);
	return archive_store(config, ARCHIVE_BEFORE, text, vg, command, err);
}
