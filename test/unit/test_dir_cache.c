/* SPDX-License-Identifier: GPL-2.0-only */
/* test_dir_cache.c - when the survey reads the files of a directory again. */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/clvmd/survey/survey.h"
#include "test/lib/tap.h"

#define UUID "LVM-0123456789012345678901234567890101234567890123456789012345678901"

static json_t *load(const char *dm_uuid)
{
	static int count;

	(void)dm_uuid;
	return json_integer(++count);
}

static uint64_t loads_after(uint64_t stamp)
{
	json_auto_t *files = dir_cache_load("files", stamp, "./cache", load);

	return doc_number(files, UUID);
}

int main(void)
{
	char dir[] = "/tmp/dir_cache.XXXXXX";

	if (!mkdtemp(dir) || chdir(dir) || mkdir("files", 0700) || mkdir("files/" UUID, 0700))
		return 1;
	(void)poll(NULL, 0, 2100);	/* a recent change is not cached */
	IS_U64(loads_after(1), 1, "the first call loads");
	IS_U64(loads_after(1), 1, "the next uses the cache");
	IS_U64(loads_after(2), 2, "a new stamp shows a change that the directory's time hides");
	OK(!rmdir("files/" UUID) && !loads_after(2), "a change of the directory needs no stamp");
	OK(!rmdir("files") && !unlink("cache") && !rmdir(dir), "nothing else is left");
	return tap_done();
}
