/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_lvrename.h - lvrename of a mirror, also of one that is active in shared mode. */
#ifndef CMLVM_LVRENAME_H
#define CMLVM_LVRENAME_H

/* @argv[0] is "lvrename". Returns the exit status, or does not return (stock lvm took over). */
int cmd_lvrename(int argc, char **argv);

#endif
