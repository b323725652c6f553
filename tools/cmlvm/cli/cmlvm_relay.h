/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_relay.h - runs stock LVM in a child that shares this process's signals. */
#ifndef CMLVM_RELAY_H
#define CMLVM_RELAY_H

/* As stock_exec(), but returns the exit code. If a signal ends one process, it ends both. */
int relay_run(char *const *argv);

#endif
