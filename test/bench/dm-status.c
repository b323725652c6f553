/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dm-status DEVICE - answers each line of its input with the status of the device's first target,
 * or with an empty line if there is none.
 *
 * A node needs tens of milliseconds to start dmsetup. Doing that for each look at a copy would
 * slow down the copy.
 */
#include <err.h>
#include <fcntl.h>
#include <linux/dm-ioctl.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <sys/stat.h>

struct status_request {
	struct dm_ioctl head;
	struct dm_target_spec target;
	char text[4096];
};

static void status_print(int control, const char *path)
{
	struct status_request request = {
		.head = {
			.version = { DM_VERSION_MAJOR },
			.data_size = sizeof(request),
			.data_start = sizeof(request.head),
			.flags = DM_NOFLUSH_FLAG,
		},
	};
	struct stat device;

	if (!stat(path, &device)) {
		request.head.dev = device.st_rdev;
		(void)ioctl(control, DM_TABLE_STATUS, &request);
	}
	if (puts(request.text) == EOF || fflush(stdout))
		err(1, "output");
}

int main(int argc, char **argv)
{
	int control = open("/dev/mapper/control", O_RDWR | O_CLOEXEC);

	if (argc != 2)
		errx(2, "usage: dm-status DEVICE");
	if (control < 0)
		err(1, "/dev/mapper/control");
	while (getchar() != EOF)
		status_print(control, argv[1]);
	return 0;
}
