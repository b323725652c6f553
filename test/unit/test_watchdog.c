/* SPDX-License-Identifier: GPL-2.0-only */
/* Arming a watchdog, against models of Linux drivers. They replace ioctl() and fopen(). */
#include <errno.h>
#include <linux/watchdog.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>

#include "daemons/cmirror-dlmd/watchdog.h"
#include "test/lib/tap.h"

static struct driver {
	struct watchdog_info info;
	char action[16];
	int timeout_s, pretimeout_s;
	bool keeps_pretimeout, cannot_start, is_running;
} driver;

/* NOLINTNEXTLINE(readability-inconsistent-declaration-parameter-name): libc's are reserved */
FILE *fopen(const char *path, const char *mode)
{
	if (strcmp(path, "/sys/module/ipmi_watchdog/parameters/action") || !driver.action[0])
		return NULL;
	return fmemopen(driver.action, strlen(driver.action), mode);
}

static bool serve(unsigned long request, int *value)
{
	if (request == WDIOC_GETSUPPORT)
		memcpy(value, &driver.info, sizeof(driver.info));
	else if (request == WDIOC_SETTIMEOUT && *value > driver.pretimeout_s)
		driver.timeout_s = *value;
	else if (request == WDIOC_SETPRETIMEOUT && !driver.keeps_pretimeout)
		driver.pretimeout_s = *value;
	else if (request == WDIOC_GETPRETIMEOUT)
		*value = driver.pretimeout_s;
	else if (request == WDIOC_KEEPALIVE && !driver.cannot_start)
		driver.is_running = true;
	else if (request == WDIOC_SETOPTIONS)
		driver.is_running = *value != WDIOS_DISABLECARD;
	else
		return false;
	return true;
}

int ioctl(int fd, unsigned long request, ...)
{
	va_list args;
	int *value;

	(void)fd;
	va_start(args, request);
	value = va_arg(args, int *);
	va_end(args);
	errno = EINVAL;
	return serve(request, value) ? 0 : -1;
}

/* @refusal: part of the message, or NULL if the driver must give the whole timeout. */
static void check(const char *name, struct driver model, const char *refusal)
{
	struct watchdog dog = { .path = "/dev/null", .fd = -1 };
	struct cm_errmsg err = { "" };
	int r;

	driver = model;
	r = watchdog_arm(&dog, 10000, &err);
	if (refusal)
		OK(r && strstr(err.text, refusal) && dog.fd < 0 && !driver.is_running,
		   "%s is refused", name);
	else
		OK(!r && driver.is_running && driver.timeout_s == 10 && !driver.pretimeout_s,
		   "%s fires after 10 s", name);
	watchdog_disarm(&dog);
}

#define MAGIC_CLOSE(...) \
	((struct driver){ .info.options = WDIOF_MAGICCLOSE, .is_running = true, __VA_ARGS__ })
#define IPMI(...) ((struct driver){ .info.identity = "IPMI", __VA_ARGS__ })

int main(void)
{
	check("a driver without pretimeout", MAGIC_CLOSE(.keeps_pretimeout = true), NULL);
	check("hpwdt", MAGIC_CLOSE(.pretimeout_s = 9), NULL);
	check("a fixed pretimeout", MAGIC_CLOSE(.pretimeout_s = 9, .keeps_pretimeout = true),
	      "pretimeout of 9 s");
	check("a driver without magic close", (struct driver){ .is_running = true }, "daemon dies");
	check("an alarm", (struct driver){ .info.options = WDIOF_MAGICCLOSE | WDIOF_ALARMONLY },
	      "would not reset");
	check("IPMI", IPMI(.action = "reset\n"), NULL);
	check("IPMI with a pretimeout", IPMI(.action = "power_cycle\n", .pretimeout_s = 30), NULL);
	check("IPMI without an action", IPMI(.action = "none\n"), "action=reset");
	check("IPMI with an unknown action", IPMI(), "action=reset");
	check("a failed BMC", IPMI(.action = "reset\n", .cannot_start = true), "cannot start");
	return tap_done();
}
