/* SPDX-License-Identifier: GPL-2.0-only */
/* preload.h - the libraries that we load into LVM, but not into the programs that it starts. */
#ifndef CM_LVM_PRELOAD_H
#define CM_LVM_PRELOAD_H

#define SHELL_LIBRARY	CM_SBIN_DIR "/../lib/cmirror/lvm-shell.so"
#define IO_LIBRARY	CM_SBIN_DIR "/../lib/cmirror/lvm-io.so"

/* Adds @library to LD_PRELOAD. False, with errno, if it cannot be read. */
bool preload_add(const char *library);
/* For that library's constructor. */
void preload_remove(const char *library);

#endif
