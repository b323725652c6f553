/* SPDX-License-Identifier: GPL-2.0-only */
/* conf_record.c - tells which changes of cmirror.conf need the restart of a daemon. */
#include <inttypes.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/conf.h"

#define KEY_COUNT	10U
#define LINE_BYTES	64U
#define RECORD_SUFFIX	".conf"

struct start_keys {
	struct start_key {
		const char *name, *readers;
		uint64_t value;
	} key[KEY_COUNT];
};

static struct start_keys keys_of(const struct conf *conf)
{
	return (struct start_keys){ {
		{ "allow_no_fencing", "cmirrord csnapd clvmd", conf->allow_no_fencing },
		{ "client", "cmirrord", conf->client },
		{ "daemon_return_timeout", "cmirrord",
		  (uint64_t)conf->daemon_return_timeout_s << 32 |
		  conf->daemon_return_timeout_module_s },
		{ "no_path_timeout", "csnapd clvmd", conf->no_path_timeout_s },
		{ "proxy_witness", "cmirrord", conf->proxy_witness },
		{ "repair_delay", "clvmd",
		  2ULL * conf->repair_delay_s + conf->is_repair_delay_set },
		{ "resync_min_rate", "cmirrord", conf->resync_min_kib_s },
		{ "self_fence", "cmirrord", conf->self_fence },
		{ "snapshot_extend_wait", "csnapd", conf->snapshot_extend_wait_s },
		{ "snapshot_store_wait", "csnapd", conf->snapshot_store_wait_s },
	} };
}

static void line_print(char line[LINE_BYTES], const struct start_key *key)
{
	(void)snprintf(line, LINE_BYTES, "%s=%" PRIu64 "\n", key->name, key->value);
}

void conf_record(const char *run_dir, const char *daemon, const struct conf *conf)
{
	struct start_keys keys = keys_of(conf);
	char name[64], text[KEY_COUNT * LINE_BYTES] = "";

	for (size_t i = 0; i < KEY_COUNT; i++)
		line_print(text + strlen(text), &keys.key[i]);
	(void)snprintf(name, sizeof(name), "%s" RECORD_SUFFIX, daemon);
	/* A full /run has a finding of its own. */
	(void)file_replace(run_dir, name, FILE_CACHED, text, strlen(text));
}

void conf_record_remove(const char *run_dir, const char *daemon)
{
	char path[PATH_MAX];

	(void)snprintf(path, sizeof(path), "%s/%s" RECORD_SUFFIX, run_dir, daemon);
	(void)unlink(path);
}

const char *conf_changed_key(const char *run_dir, const char *daemon, const struct conf *conf)
{
	struct start_keys keys = keys_of(conf);
	char path[PATH_MAX], line[LINE_BYTES], *record;
	const char *changed = NULL;

	(void)snprintf(path, sizeof(path), "%s/%s" RECORD_SUFFIX, run_dir, daemon);
	record = file_text(path);
	for (size_t i = 0; record && !changed && i < KEY_COUNT; i++) {
		line_print(line, &keys.key[i]);
		if (strstr(keys.key[i].readers, daemon) && !strstr(record, line))
			changed = keys.key[i].name;
	}
	free(record);
	return changed;
}
