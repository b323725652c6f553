/* SPDX-License-Identifier: GPL-2.0-only */
/* file_lock.h - an exclusive flock(2) with a time limit, because its holder may hang. */
#ifndef CM_DAEMON_FILE_LOCK_H
#define CM_DAEMON_FILE_LOCK_H

/*
 * Opens a file or directory with the @flags of open(2), and locks it. Returns a descriptor to
 * close, -ETIMEDOUT, or another negative errno. The holder may unlink the file.
 */
int file_lock_wait(const char *path, int flags, unsigned int wait_ms);

#endif
