/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/commands/cmlvm_wipe.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/lvm/lvm_cmd.h"
#include "tools/common/cmlvm_ask.h"

#ifndef WIPEFS_PATH
#define WIPEFS_PATH "/sbin/wipefs" /* of util-linux, which is essential in Debian */
#endif
#define WIPEFS_TIMEOUT_S 86400
#define START_BYTES 4096u

static int wipefs_run(const char *option, const char *path, const char *shown, char **out)
{
	const char *const argv[] = { "wipefs", option, "--noheadings", path, NULL };
	struct cm_errmsg err;
	int r = lvm_cmd_run_at(WIPEFS_PATH, (char *const *)argv, WIPEFS_TIMEOUT_S, out, &err);

	if (r)
		fprintf(stderr, "  Looking for old signatures on %s failed (%s); lvcreate -Wn "
			"leaves them alone.\n", shown, err.text);
	return r;
}

int wipe_signatures(const char *path, const char *shown, bool is_yes)
{
	char type[64], offset[32], *list = NULL, *line;
	int count = 0, r = wipefs_run("--output=TYPE,OFFSET", path, shown, &list);

	for (char *rest = list; !r && (line = strsep(&rest, "\n")) &&
	     sscanf(line, "%63s %31s", type, offset) == 2; count++) {
		if (!strcmp(type, "DM_snapshot_cow"))	/* LVM does not ask about its own */
			continue;
		if (is_yes || ask_yes("WARNING: %s signature detected on %s at offset %s. Wipe it",
				      type, shown, offset))
			continue;
		fprintf(stderr, "  Signature left alone: %s is not created. (lvcreate -Wn keeps "
			"signatures.)\n", shown);
		r = -ECANCELED;
	}
	free(list);
	if (!r && count)
		r = wipefs_run("--all", path, shown, NULL);
	if (!r && count)
		printf("  Wiped %d signature(s) on %s.\n", count, shown);
	return r;
}

int wipe_start(const char *path, const char *shown)
{
	_Alignas(START_BYTES) char zeroes[START_BYTES] = {};
	int rc = 0, fd = open(path, O_RDWR | O_DIRECT | O_EXCL | O_CLOEXEC);

	if (fd < 0 || pwrite(fd, zeroes, START_BYTES, 0) != START_BYTES || fdatasync(fd) < 0)
		rc = errno ? -errno : -EIO;
	if (fd >= 0)
		close(fd);
	if (rc)
		fprintf(stderr, "  Zeroing the start of %s (%s) failed: %s.\n", shown, path,
			strerror(-rc));
	return rc;
}
