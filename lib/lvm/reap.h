/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reap.h - collects child processes. Not even SIGKILL ends a process while its I/O hangs, so a
 * plain waitpid() would pass the hang on to the parent and its locks. One thread.
 */
#ifndef CM_MIRROR_REAP_H
#define CM_MIRROR_REAP_H

#include <stdint.h>
#include <sys/types.h>

/* Returns whether @pid has ended by @deadline_ms (cm_clock_ms()). @status may be NULL. */
bool reap_until(pid_t pid, uint64_t deadline_ms, int *status);

#endif
