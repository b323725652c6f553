/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/lvm_plain.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/lvm/guarded_io.h"
#include "lib/lvm/hung_devices.h"
#include "lib/lvm/preload.h"

#define COMMAND_PID "CMIRROR_COMMAND_PID"

static bool is_system_lvm(const char *path)
{
	return !strcmp(path, "/sbin/lvm") || !strcmp(path, "/usr/sbin/lvm");
}

const char *lvm_plain_path(void)
{
	/* lvm2 ships the first in Debian 13, and the second in Debian 12. */
	static const char *const diverted[] = { LVM_DIVERTED_DIR "/usr/sbin/lvm",
						LVM_DIVERTED_DIR "/sbin/lvm", NULL };

	for (const char *const *path = diverted; *path && is_system_lvm(LVM_PATH); path++)
		if (!access(*path, X_OK))
			return *path;
	return LVM_PATH;
}

void lvm_plain_exec(char *const *argv)
{
	hung_devices_hide();
	if (guarded_io_applies() && !preload_add(IO_LIBRARY)) {
		perror("  " IO_LIBRARY);
		errno = ELIBACC;
		return;
	}
	(void)execv(lvm_plain_path(), argv);
}

void lvm_plain_set_inherited(void)
{
	char pid[24];

	(void)snprintf(pid, sizeof(pid), "%ld", (long)getpid());
	(void)setenv(COMMAND_PID, pid, 1);
}

/* Returns 0 if there is none. */
static long parent_of(long pid)
{
	char text[256];
	long parent = 0;
	FILE *status;

	(void)snprintf(text, sizeof(text), "/proc/%ld/status", pid);
	status = fopen(text, "re");
	if (!status)
		return 0;
	while (!parent && fgets(text, sizeof(text), status))
		if (!strncmp(text, "PPid:", 5))
			parent = strtol(text + 5, NULL, 10);
	(void)fclose(status);
	return parent;
}

bool lvm_plain_is_inherited(void)
{
	const char *command = getenv(COMMAND_PID);

	for (long pid = getpid(); command && pid; pid = parent_of(pid))
		if (pid == strtol(command, NULL, 10))
			return true;
	return false;
}

enum extent_use lvm_plain_extent_use(const char *command)
{
	static const struct {
		const char *name;
		enum extent_use use;
	} table[] = {
		{ "lvconvert", EXTENTS_REALLOCATE }, { "lvcreate", EXTENTS_ALLOCATE },
		{ "lvextend", EXTENTS_ALLOCATE }, { "lvresize", EXTENTS_ALLOCATE },
		{ "pvmove", EXTENTS_ALLOCATE }, { "vgreduce", EXTENTS_REMOVE },
		{ "vgsplit", EXTENTS_REMOVE },
	};

	for (size_t i = 0; i < sizeof(table) / sizeof(*table); i++)
		if (!strcmp(table[i].name, command))
			return table[i].use;
	return EXTENTS_UNUSED;
}
