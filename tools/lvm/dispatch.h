/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * dispatch.h - runs one LVM command in cmlvm or in plain LVM.
 *
 * An @argv begins with LVM_NAME or LVM_PLAIN_NAME, and continues with the command.
 */
#ifndef LVM_DISPATCH_H
#define LVM_DISPATCH_H

#include "lib/lvm/lvm_plain.h"

/* Exit codes of lvm(8). */
enum { LVM_NO_SUCH_COMMAND = 2, LVM_INVALID = 3, LVM_FAILED = 5, LVM_CANNOT_RUN = 127 };

/* False in an initramfs, and until its file system is mounted. Our daemons do not run then. */
bool dispatch_has_cmlvm(void);
bool dispatch_is_this_program(const char *path);
bool dispatch_is_for_cmlvm(char *const *argv);

/* These replace the process, or exit with LVM_CANNOT_RUN after a message. */
[[noreturn]] void dispatch_exec(char **argv);
[[noreturn]] void dispatch_exec_plain(char **argv); /* argv[0] may also be the command */

/* Runs the command in a child, which first calls @prepare unless NULL. Returns its exit code. */
int dispatch_wait(char **argv, void (*prepare)(void));

#endif
