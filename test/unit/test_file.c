/* SPDX-License-Identifier: GPL-2.0-only */
/* test_file.c - the loops over a directory and over the matches of a pattern. */
#include "base/file.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "test/lib/tap.h"

static char dir[] = "/tmp/cmirror-file-XXXXXX";

static const char *names_matching(const char *pattern)
{
	static char names[64];
	char *end = names;

	*end = '\0';
	PATH_EACH(path, "%s/%s", dir, pattern)
		end = stpcpy(end, basename(path));
	return names;
}

static unsigned int entry_count(const char *path)
{
	unsigned int count = 0;

	DIR_EACH(name, "%s", path)
		count++;
	return count;
}

static bool has_entry(const char *wanted)
{
	DIR_EACH(name, "%s", dir)
		if (!strcmp(name, wanted))
			return true;
	return false;
}

static void test_leaving(void)
{
	unsigned int fd_count = entry_count("/proc/self/fd"), turns = 0;

	DIR_EACH(name, "%s", dir) {
		turns++;
		break;
	}
	PATH_EACH(path, "%s/*", dir) {
		turns++;
		break;
	}
	OK(turns == 2, "break ends both loops");
	OK(has_entry(".d"), "a name may begin with a dot");
	OK(entry_count("/proc/self/fd") == fd_count, "break and return close the directory");
}

int main(void)
{
	CM_ASSERT(mkdtemp(dir));
	for (const char *const *name = (const char *[]){ "b", "c", ".d", "a", NULL }; *name; name++)
		CM_ASSERT(!file_replace(dir, *name, FILE_CACHED, "", 0));
	OK(!strcmp(names_matching("*"), "abc"), "paths are sorted");
	OK(!strcmp(names_matching("{c,.d,x}"), "c.d"), "braces give alternatives");
	OK(!*names_matching("x*") && !*names_matching("x/*"), "no match is no turn");
	OK(entry_count(dir) == 4, "a directory has no \".\" and \"..\"");
	OK(!entry_count("/nonexistent"), "a missing one has no entries");
	test_leaving();
	PATH_EACH(path, "%s/{*,.d}", dir)
		(void)unlink(path);
	OK(!rmdir(dir), "the body may remove its file");
	return tap_done();
}
