/* SPDX-License-Identifier: GPL-2.0-only */
/* The entries of mountinfo, fstab and /proc/swaps, and the devices that they name. */
#include "lib/device/mount_table.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "test/lib/tap.h"

#define SWAPS "Filename\t\t\t\tType\t\tSize\t\tUsed\t\tPriority\n"

static const char *entries(const char *text, int direction)
{
	static char said[1024];

	*said = '\0';
	MOUNT_EACH_IN(entry, text ? strdup(text) : NULL, direction) {
		size_t len = strlen(said);
		dev_t dev = mount_device(&entry);

		(void)snprintf(said + len, sizeof(said) - len, "%s|%s|%s|%s|%u:%u;", entry.source,
			       entry.point, entry.type, entry.options, major(dev), minor(dev));
	}
	return said;
}

static void test_tables(void)
{
	static const char *const cases[][3] = {
		{ "no file", NULL, "" },
		{ "an escaped mount point, and a device number",
		  "30 1 253:7 / /srv/a\\040b rw,noatime shared:1 - gfs2 /dev/gone rw\n",
		  "/dev/gone|/srv/a b|gfs2|rw,noatime|253:7;" },
		{ "a read-only mount of a writable file system",
		  "30 1 253:7 / /srv ro - ext4 /dev/gone rw\n", "/dev/gone|/srv|ext4|ro|253:7;" },
		{ "an anonymous number is no device, nor is a character device",
		  "30 1 0:40 / /srv rw - btrfs /dev/null rw\n", "/dev/null|/srv|btrfs|rw|0:0;" },
		{ "libmount does not search for the root device",
		  "20 1 0:30 / / rw - btrfs /dev/root rw\n", "_dev/root|/|btrfs|rw|0:0;" },
		{ "fstab with a comment, a bad line and no options",
		  "# /dev/a /a xfs\nbad\nUUID=none /b xfs", "UUID=none|/b|xfs||0:0;" },
		{ "a swap file of fstab is not looked at", "/ none swap sw 0 0\n",
		  "/|none|swap|sw|0:0;" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		IS_STR(entries(cases[i][1], MNT_ITER_FORWARD), cases[i][2], "%s", cases[i][0]);
	IS_STR(entries("a /a x\nb /b x\n", MNT_ITER_BACKWARD), "b|/b|x||0:0;a|/a|x||0:0;",
	       "the newest entry first");
}

static void test_this_machine(void)
{
	bool has_proc = false;
	char want[64];
	struct stat st;

	CM_ASSERT(!stat("/", &st));
	(void)snprintf(want, sizeof(want), "/|/|swap||%u:%u;", major(st.st_dev), minor(st.st_dev));
	IS_STR(entries(SWAPS "/ file 1024 0 -2\n", MNT_ITER_FORWARD), want,
	       "an active swap file is on the device of its file system");
	MOUNT_EACH(entry, MOUNT_TABLE)
		has_proc |= !strcmp(entry.point, "/proc") && !strcmp(entry.type, "proc");
	OK(has_proc, "the kernel's table is read");
}

int main(void)
{
	test_tables();
	test_this_machine();
	return tap_done();
}
