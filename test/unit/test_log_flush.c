/* SPDX-License-Identifier: GPL-2.0-only */
/* The order of the writes and flushes that create a log. The rig's arrays never reorder writes. */
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "lib/activate/log_init.h"
#include "test/lib/tap.h"

#define LOG_BYTES	(4U << 20)
#define REGIONS		100000U	/* several pages of bitmap */

static char steps[256];

/* Repeated steps count once. */
static void step_add(const char *step)
{
	static const char *last = "";
	size_t len = strlen(steps);

	if (strcmp(step, last) != 0)
		(void)snprintf(steps + len, sizeof(steps) - len, "%s%s", len ? " " : "", step);
	last = step;
}

/* These two take the place of the C library's. */
ssize_t pwrite(int fd, const void *buf, size_t nbytes, off_t offset)
{
	(void)fd;
	step_add(!*(const char *)buf ? "erase" : offset ? "bitmap" : "header");
	return (ssize_t)nbytes;
}

int fdatasync(int fildes)
{
	(void)fildes;
	step_add("flush");
	return 0;
}

int main(void)
{
	struct cm_errmsg err = { .text = "" };

	OK(!log_init_fd(-1, LOG_BYTES, REGIONS, 1024, true, &err), "written %s", err.text);
	IS_STR(steps, "erase flush bitmap flush header flush", "a flush follows each step");
	return tap_done();
}
