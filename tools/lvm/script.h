/* SPDX-License-Identifier: GPL-2.0-only */
/* script.h - `lvm FILE`: runs the lines of an LVM script up to the first failure. */
#ifndef LVM_SCRIPT_H
#define LVM_SCRIPT_H

/* Would LVM take @word for the name of a script? */
bool script_exists(char *word);
/* @program is LVM_NAME or LVM_PLAIN_NAME. Returns the exit code. */
int script_run(char *program, const char *path);

#endif
