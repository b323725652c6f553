/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/archive.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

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
static int text_write(int fd, const char *text, const char *vg, const char *lv)
{
	const char *line = strstr(text, "\ndescription = ");
	const char *rest = line ? strchr(line + 1, '\n') : NULL;

	if (!rest)
		return -EBADMSG;
	if (dprintf(fd, "%.*s\ndescription = \"Created *before* executing 'lvconvert %s/%s'\"%s",
		    (int)(line - text), text, vg, lv, rest) < 0 || fsync(fd))
		return -errno;
	return 0;
}

static int file_add(DIR *dir, const char *text, const char *vg, const char *lv)
{
	char name[NAME_MAX + 1], temporary[NAME_MAX + 1];
	int r, fd, dir_fd = dirfd(dir);

	if (dir_fd < 0)
		return -errno;
	(void)snprintf(name, sizeof(name), "%s_%05lu-%d.vg", vg, next_index(dir, vg), getpid());
	(void)snprintf(temporary, sizeof(temporary), ".%s.tmp", vg);
	fd = openat(dir_fd, temporary, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);
	if (fd < 0)
		return -errno;
	r = text_write(fd, text, vg, lv);
	(void)close(fd);
	if (!r && renameat(dir_fd, temporary, dir_fd, name))
		r = -errno;
	if (r)
		(void)unlinkat(dir_fd, temporary, 0);
	else
		(void)fsync(dir_fd);
	return r;
}

int archive_write(const char *text, const char *vg, const char *lv, const char *override,
		  struct cm_errmsg *err)
{
	struct dm_config_tree *config;
	const char *path;
	DIR *dir;
	int r = lvm_config_read(override, &config, err);

	if (r)
		return r;
	path = dm_config_find_str_allow_empty(config->root, "backup/archive_dir", "");
	if (*path && dm_config_find_bool(config->root, "backup/archive", 1)) {
		(void)dm_create_dir(path); /* opendir() reports a failure */
		dir = opendir(path);
		r = dir ? file_add(dir, text, vg, lv) : -errno;
		if (dir)
			(void)closedir(dir);
	}
	if (r)
		cm_err_set(err, "cannot archive the metadata of %s in %s (backup/archive_dir): %s",
			   vg, path, cm_strerror(r));
	dm_config_destroy(config);
	return r;
}
