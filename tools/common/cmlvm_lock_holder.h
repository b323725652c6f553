/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_lock_holder.h - makes an LVM command that waits for its user give way to an extension.
 *
 * LVM asks its questions under the VG lock, and writes to a full snapshot store wait for that lock.
 * A command is interrupted, as by ^C, only if it has been stopped or at a question for some
 * seconds, and only while a node wants to extend a snapshot in a VG that the command has locked.
 * Its input is never touched.
 */
#ifndef CMLVM_LOCK_HOLDER_H
#define CMLVM_LOCK_HOLDER_H

#include <sys/types.h>

/*
 * Watches the parent process @command, and returns when @fd is readable or closed. @vg names the
 * lock that it has from lvmlockd, or is empty. Its lock files count too.
 */
void lock_holder_watch(pid_t command, const char *vg, int fd);

#endif
