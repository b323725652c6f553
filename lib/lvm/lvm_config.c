/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/lvm_config.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/args.h"
#include "base/file.h"
#include "base/hash.h"
#include "lib/lvm/hosttags.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/lvm/lvm_plain.h"

#define TIMEOUT_S 30

int lvm_config_read(const char *override, struct dm_config_tree **tree, struct cm_errmsg *err)
{
	ARGS_AUTO command = args_of("lvm", "lvmconfig", "--typeconfig=full");
	struct dm_config_tree *parsed;
	char *text = NULL;
	int r;

	if (override && *override)
		args_addf(&command, "--config=%s", override);
	r = lvm_cmd_run(command.word, TIMEOUT_S, &text, err);
	if (r)
		return r;
	parsed = dm_config_from_string(text);
	free(text);
	if (!parsed) {
		cm_err_set(err, "cannot parse the output of lvmconfig --typeconfig full");
		return -EBADMSG;
	}
	*tree = parsed;
	return 0;
}

static uint64_t file_hash(const char *path)
{
	struct stat st;

	if (stat(path, &st))
		return 0;
	return cm_hash64(st.st_ino + (uint64_t)st.st_size, &st.st_ctim, sizeof(st.st_ctim));
}

uint64_t lvm_config_hash(void)
{
	uint64_t sum = file_hash(lvm_plain_path());

	PATH_EACH(path, "%s/{*.conf,devices/*}", hosttags_dir())
		sum += file_hash(path);
	return sum;
}
