/* SPDX-License-Identifier: GPL-2.0-only */
/* dir_cache.c - reads one file in place of one for each mirror. */
#include <stdlib.h>
#include <sys/stat.h>
#include <time.h>

#include "base/file.h"
#include "daemons/clvmd/survey/survey.h"

#define SETTLE_S 2	/* a second change within the clock's resolution keeps the time stamp */

static json_t *dir_load(const char *path, json_t *(*load)(const char *dm_uuid))
{
	json_t *files = json_object();

	DIR_EACH(name, "%s", path)
		if (cvw_dm_uuid_is_valid(name))
			(void)json_object_set_new(files, name, load(name));
	return files;
}

json_t *dir_cache_load(const char *dir, uint64_t stamp, const char *cache,
		       json_t *(*load)(const char *dm_uuid))
{
	json_auto_t *kept = json_load_file(cache, 0, NULL) ?: json_object();
	time_t now_s = time(NULL);
	uint64_t changed_ns;
	struct stat st;

	if (stat(dir, &st))
		return json_object();
	changed_ns = (uint64_t)st.st_ctim.tv_sec * 1000000000 + (uint64_t)st.st_ctim.tv_nsec;
	if (doc_number(kept, "changed_ns") != changed_ns || doc_number(kept, "stamp") != stamp ||
	    !doc_is(kept, "version", CM_VERSION)) {
		doc_set_number(kept, "changed_ns", changed_ns);
		doc_set_number(kept, "stamp", stamp);
		doc_set_text(kept, "version", CM_VERSION);
		doc_set(kept, "files", dir_load(dir, load));
		if (llabs(now_s - st.st_ctime) >= SETTLE_S)
			(void)doc_save(kept, cache, FILE_CACHED);
	}
	return json_incref(doc_get(kept, "files"));
}
