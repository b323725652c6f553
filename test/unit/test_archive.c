/* SPDX-License-Identifier: GPL-2.0-only */
/* test_archive.c - the archives that cmirror writes for LVM expire by LVM's settings. */
#include <fcntl.h>
#include <glob.h>
#include <libdevmapper.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "lib/lvm/archive.h"
#include "test/lib/tap.h"

#define DAY_S 86400L

static struct dm_config_tree *config;

static void archive(const char *vg, int count)
{
	struct cm_errmsg err;

	while (count--)
		if (archive_store(config, ARCHIVE_BEFORE, "\ndescription = \"\"\n", vg, "x", &err))
			abort();
}

/* Returns their number. With @days, they get that age; a negative one removes them. */
static size_t files(const char *pattern, long days)
{
	struct timespec at = { .tv_sec = time(NULL) - days * DAY_S };
	size_t count;
	glob_t found;

	if (glob(pattern, 0, NULL, &found))
		return 0;
	for (char **path = found.gl_pathv; days && *path; path++)
		(void)(days < 0 ? unlink(*path) :
				  utimensat(AT_FDCWD, *path, (struct timespec[]){ at, at }, 0));
	count = found.gl_pathc;
	globfree(&found);
	return count;
}

int main(void)
{
	char dir[] = "/tmp/cmarchive.XXXXXX";

	config = dm_config_from_string("backup { archive_dir=\".\" retain_min=3 retain_days=7 }");
	if (!OK(config && mkdtemp(dir) && !chdir(dir), "a directory"))
		return tap_done();
	archive("vg", 5);
	archive("vg_1", 5);
	(void)files("*", 6);
	archive("vg", 1);
	IS_U64(files("vg_0*", 0), 6, "recent files stay");
	(void)files("*", 8);
	archive("vg", 1);
	OK(files("vg_0*", 0) == 3 && files("vg_0000[456]-*", 0) == 3, "of old ones, the newest");
	IS_U64(files("vg_1_*", 0), 5, "another VG keeps its files");
	(void)files("*", -1);
	OK(!rmdir(dir), "nothing else was written");
	dm_config_destroy(config);
	return tap_done();
}
