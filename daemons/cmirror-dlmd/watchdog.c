/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dlmd/watchdog.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/watchdog.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/reboot.h>
#include <sys/stat.h>
#include <unistd.h>

#include "daemons/cmirror-dlmd/attribute.h"
#include "lib/daemon/lg.h"

int watchdog_check(const struct watchdog *dog, struct cm_errmsg *err)
{
	struct stat st;

	if (!dog->path || (!stat(dog->path, &st) && S_ISCHR(st.st_mode)))
		return 0;
	cm_err_set(err, "there is no watchdog at %s: load its driver, or use --watchdog; "
		   "--no-watchdog accepts that a hung node can corrupt data", dog->path);
	return -ENODEV;
}

int watchdog_arm(struct watchdog *dog, uint32_t timeout_ms, struct cm_errmsg *err)
{
	int wanted_s = (int)(timeout_ms / 1000), timeout_s = wanted_s, r;
	struct watchdog_info info = { 0 };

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
	if (!(info.options & WDIOF_MAGICCLOSE) || info.options & WDIOF_ALARMONLY)
		cm_err_set(err, "watchdog %s would not reset the node after the daemon dies: "
			   "choose another with --watchdog", dog->path);
	else if (ioctl(dog->fd, WDIOC_SETTIMEOUT, &timeout_s) || timeout_s > wanted_s)
		cm_err_set(err, "watchdog %s does not support a timeout of %d s: choose another "
			   "with --watchdog", dog->path, wanted_s);
	else
		return 0;
	watchdog_disarm(dog);
	return -ENOTSUP;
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
