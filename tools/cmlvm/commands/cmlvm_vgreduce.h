/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_vgreduce.h - --removemissing --force repairs live mirrors first, on all nodes. */
#ifndef CMLVM_VGREDUCE_H
#define CMLVM_VGREDUCE_H

/* Returns the exit status, or does not return (stock lvm took over). */
int cmd_vgreduce(int argc, char **argv);

#endif
