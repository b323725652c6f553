/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * shell.h - `lvm` without arguments.
 *
 * This is LVM's own shell, with its completion, history and lastlog. The preloaded library in
 * preload/ takes cmlvm's commands out of its input.
 */
#ifndef LVM_SHELL_H
#define LVM_SHELL_H

#define SHELL_PROGRAM_VARIABLE "CMIRROR_SHELL_PROGRAM"

/* @argv holds only LVM_NAME or LVM_PLAIN_NAME. Returns only after an error, with the exit code. */
int shell_exec(char **argv);

#endif
