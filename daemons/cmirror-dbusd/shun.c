/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/shun.h"

#include <linux/sockios.h>
#include <sys/ioctl.h>

void shun_forget(struct shun *shun)
{
	if (shun->probe) {
		dbus_connection_close(shun->probe);
		dbus_connection_unref(shun->probe);
	}
	*shun = (struct shun){ .probe = NULL };
}

void shun_look(struct shun *shun, int fd, uint64_t now_ms)
{
	int bytes;

	if (ioctl(fd, SIOCOUTQ, &bytes))
		bytes = 0;
	if (!shun->unread_bytes || bytes < shun->unread_bytes) {
		shun_forget(shun);
		shun->since_ms = now_ms;
	}
	shun->unread_bytes = bytes;
}

/* To let the probe in takes the bus several rounds, in each of which it could have read from us. */
bool shun_is_proven(struct shun *shun, int fd, const char *address, uint64_t now_ms)
{
	shun_look(shun, fd, now_ms);
	if (now_ms < shun->since_ms + SHUN_AFTER_MS)
		return false;
	if (shun->probe && dbus_connection_get_is_authenticated(shun->probe))
		return true;
	if (!shun->probe)
		shun->probe = dbus_connection_open_private(address, NULL);
	if (!shun->probe || !dbus_connection_read_write(shun->probe, 0) ||
	    !dbus_connection_get_is_connected(shun->probe)) {
		shun_forget(shun);	/* it is tried again later */
		shun_look(shun, fd, now_ms);
	}
	return false;
}
