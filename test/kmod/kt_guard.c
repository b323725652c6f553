/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/kmod/kt_guard.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define DEVICES_FILE "/proc/cmirror-guard/devices"
#define QUIETLY "--noflush --nolockfs --noudevsync"

static void each_cover(struct kt *kt, int nr, const char *commands)
{
	if (kt_sh(kt, "for c in %s; do %s || exit; done",
		  nr ? "kt-LEG1 kt-LOG1" : "kt-LEG0 kt-LOG", commands))
		kt_die(commands, "has failed");
}

void kt_guards_add(struct kt *kt, int nr)
{
	each_cover(kt, nr, "t=$(dmsetup table $c) && dmsetup create $c-lun --table \"$t\" && "
		   "dmsetup load $c --table \"${t%%linear*} cmirror-guard 5 linear "
		   "/dev/mapper/$c-lun 0\" && dmsetup resume --noflush --nolockfs $c");
}

void kt_guards_remove(struct kt *kt, int nr)
{
	each_cover(kt, nr, "dmsetup table $c-lun | dmsetup load $c && "
		   "dmsetup resume --noflush --nolockfs $c && dmsetup remove --retry $c-lun");
}

static void luns_set(struct kt *kt, int nr, const char *verb)
{
	if (kt_sh(kt, "dmsetup %s " QUIETLY " kt-LEG%d-lun kt-LOG%s-lun", verb, nr, nr ? "1" : ""))
		kt_die(verb, "has failed");
}

void kt_array_hang(struct kt *kt, int nr)
{
	luns_set(kt, nr, "suspend");
}

void kt_array_continue(struct kt *kt, int nr)
{
	luns_set(kt, nr, "resume");
}

static char *devices_read(void)
{
	int fd = open(DEVICES_FILE, O_RDONLY | O_CLOEXEC);
	static char text[1024];
	ssize_t len = read(fd, text, sizeof(text) - 1);

	if (len < 0)
		kt_die(DEVICES_FILE, "cannot be read");
	text[len] = '\0';
	(void)close(fd);
	return text;
}

bool kt_holds_set(bool is_held)
{
	int fd = open(DEVICES_FILE, O_WRONLY | O_CLOEXEC);
	char *rest = devices_read(), *line;
	bool is_accepted = true;

	while ((line = strsep(&rest, "\n")) && *line)
		is_accepted &= dprintf(fd, "%s held=%d", strsep(&line, " "), is_held) > 0;
	(void)close(fd);
	return is_accepted;
}

unsigned long kt_guards_sum(const char *field)
{
	unsigned long sum = 0;

	for (char *at = devices_read(); (at = strstr(at, field));)
		sum += strtoul(at + strlen(field) + 1, &at, 10);
	return sum;
}

bool kt_guards_await(struct kt *kt, const char *field, bool is_set)
{
	int64_t end_ms = kt_now_ms() + kt_limit_ms(20000);

	while ((kt_guards_sum(field) != 0) != is_set) {
		if (kt_now_ms() > end_ms)
			return false;
		(void)kt_pump(kt, 0, 50);
	}
	return true;
}
