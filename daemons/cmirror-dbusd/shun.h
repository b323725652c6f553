/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * shun.h - does the bus serve others, and not us?
 *
 * What dbus-daemon holds for a client that does not read counts against the sender. At
 * max_incoming_bytes it stops reading from us, without a word, for as long as that client lives;
 * only a new connection helps. A bus that stands still as a whole is waited for: it loses nothing.
 */
#ifndef CM_DBUSD_SHUN_H
#define CM_DBUSD_SHUN_H

#include <dbus/dbus.h>
#include <stdbool.h>
#include <stdint.h>

#define SHUN_AFTER_MS	5000u

/* Zero at first. */
struct shun {
	int unread_bytes;	/* in our socket, at the last look */
	uint64_t since_ms;	/* the bus has taken nothing since then */
	DBusConnection *probe;	/* asks whether it is there; or NULL */
};

/* Before and after each write to @fd, the socket of the bus. */
void shun_look(struct shun *shun, int fd, uint64_t now_ms);
/* Several times a second, while unread_bytes is not 0. */
bool shun_is_proven(struct shun *shun, int fd, const char *address, uint64_t now_ms);
/* It is as at first. */
void shun_forget(struct shun *shun);

#endif
