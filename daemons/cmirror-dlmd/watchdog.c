/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dlmd/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <stdio.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/cmirror-dlmd/attribute.h"
#include "lib/daemon/lg.h"

#define IPMI_ACTION	"/sys/module/ipmi_watchdog/parameters/action"

int watchdog_check(const struct watchdog *dog, struct cm_errmsg *err)
{
	struct stat st;

	if (!dog->path || (!stat(dog->path, &st) && S_ISCHR(st.st_mode)))
		return 0;
	cm_err_set(err, "there is no watchdog at %s: load its driver, or use --watchdog; "
		   "--no-watchdog accepts that a hung node can corrupt data", dog->path);
	return -ENODEV;
}

/* The other actions are reset, power_cycle and power_off. */
static bool ipmi_has_action(void)
{
	FILE *file = fopen(IPMI_ACTION, "re");
	char action[16];
	bool has_action = file && fscanf(file, "%15s", action) == 1 && strcmp(action, "none");

	if (file)
		fclose(file);
	return has_action;
}

static int check_driver(const struct watchdog *dog, uint32_t options, struct cm_errmsg *err)
{
	/* ipmi_watchdog implements magic close, but announces no options at all. */
	bool is_ipmi = !strcmp(dog->identity, "IPMI");

	if (is_ipmi && !ipmi_has_action())
		cm_err_set(err, "watchdog %s would not reset the node: load ipmi_watchdog with "
			   "action=reset", dog->path);
	else if (!(is_ipmi || options & WDIOF_MAGICCLOSE) || options & WDIOF_ALARMONLY)
		cm_err_set(err, "watchdog %s would not reset the node after the daemon dies: "
			   "choose another with --watchdog", dog->path);
	else
		return 0;
	return -ENOTSUP;
}

static int start_timer(const struct watchdog *dog, int wanted_s, struct cm_errmsg *err)
{
	int timeout_s = wanted_s, pretimeout_s = 0;

	/*
	 * A pretimeout can panic the node that long before the timeout; hpwdt has one of 9 s. It
	 * goes first, because a timeout below it is invalid. Drivers without one fail both calls.
	 */
	ioctl(dog->fd, WDIOC_SETPRETIMEOUT, &pretimeout_s);
	if (ioctl(dog->fd, WDIOC_SETTIMEOUT, &timeout_s) || timeout_s > wanted_s)
		cm_err_set(err, "watchdog %s does not support a timeout of %d s: choose another "
			   "with --watchdog", dog->path, wanted_s);
	else if (!ioctl(dog->fd, WDIOC_GETPRETIMEOUT, &pretimeout_s) &&
		 2 * pretimeout_s > timeout_s)
		cm_err_set(err, "watchdog %s keeps a pretimeout of %d s in a timeout of %d s: turn "
			   "it off in the driver", dog->path, pretimeout_s, timeout_s);
	else if (ioctl(dog->fd, WDIOC_KEEPALIVE, 0))	/* ipmi_watchdog starts only now */
		cm_err_set(err, "cannot start watchdog %s: %s", dog->path, cm_strerror(-errno));
	else
		return 0;
	return -ENOTSUP;
}

int watchdog_arm(struct watchdog *dog, uint32_t timeout_ms, struct cm_errmsg *err)
{
	struct watchdog_info info = { 0 };
	int r;

	if (!dog->path)
		return 0;
	dog->fd = open(dog->path, O_WRONLY | O_CLOEXEC);
	if (dog->fd < 0 || ioctl(dog->fd, WDIOC_GETSUPPORT, &info)) {
		r = -errno;
		cm_err_set(err, "cannot use %s as a watchdog: %s%s", dog->path, cm_strerror(r),
			   r == -EBUSY ? ": check for sbd, wdmd and RuntimeWatchdogSec" : "");
		if (dog->fd >= 0)
			close(dog->fd);
		dog->fd = -1;
		return r;
	}
	memcpy(dog->identity, info.identity, sizeof(info.identity));
	r = check_driver(dog, info.options, err);
	if (!r)
		r = start_timer(dog, (int)(timeout_ms / 1000), err);
	if (r)
		watchdog_disarm(dog);
	return r;
}

void watchdog_feed(const struct watchdog *dog)
{
	if (dog->fd >= 0 && ioctl(dog->fd, WDIOC_KEEPALIVE, 0))
		lg_err("cannot feed watchdog %s: %s", dog->path, cm_strerror(-errno));
}

void watchdog_disarm(struct watchdog *dog)
{
	int disable = WDIOS_DISABLECARD;

	if (dog->fd < 0)
		return;
	if (write(dog->fd, "V", 1) != 1 ||
	    (ioctl(dog->fd, WDIOC_SETOPTIONS, &disable) && errno == EBUSY))
		lg_err("watchdog %s cannot be stopped, and will reset this node: load its driver "
		       "with nowayout=0", dog->path);
	close(dog->fd);
	dog->fd = -1;
}

void watchdog_reset_now(void)
{
	attribute_set(&(struct attribute_dir){ .path = "/proc" }, "sysrq-trigger", "b");
	/* An orderly reboot stops some watchdogs and can hang, so it is the last resort. */
	reboot(RB_AUTOBOOT);
}
