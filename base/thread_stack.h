/* SPDX-License-Identifier: GPL-2.0-only */
/* thread_stack.h - small thread stacks, for daemons whose memory is locked. */
#ifndef CM_BASE_THREAD_STACK_H
#define CM_BASE_THREAD_STACK_H

#include <stddef.h>
#include <unistd.h>

/*
 * The size to pass to pthread_attr_setstacksize() for a thread that needs @need_bytes. The system's
 * minimum depends on the architecture and the processor: 16 KiB on x86-64, 128 KiB on arm64.
 */
static inline size_t cm_thread_stack_bytes(size_t need_bytes)
{
	long min_bytes = sysconf(_SC_THREAD_STACK_MIN);

	return min_bytes > (long)need_bytes ? (size_t)min_bytes : need_bytes;
}

#endif
