/* SPDX-License-Identifier: GPL-2.0-only */
/* dispatch.h - runs one LVM command in cmlvm or in plain LVM. */
#ifndef LVM_DISPATCH_H
#define LVM_DISPATCH_H

#include <stdbool.h>

/* @command: its name and arguments, up to NULL. */
bool dispatch_is_for_cmlvm(char *const *command);

/* These replace the process, or exit with 127 after a message. */
_Noreturn void dispatch_cmlvm(char *const *command);
_Noreturn void dispatch_plain(char *const *argv);

#endif
