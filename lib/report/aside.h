/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * aside.h - a look that may hang beyond any signal, at a device or through the kernel at cmirrord,
 * is done by a child process. Who asks how things are must get an answer when they are worst.
 *
 * For programs of one thread.
 */
#ifndef CM_REPORT_ASIDE_H
#define CM_REPORT_ASIDE_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Zero at first. */
struct aside {
	pid_t hanging;	/* no other child is made before this one has ended */
};

/* @bytes of zeros that a child can write to, or NULL; aside_free() ends them. */
void *aside_alloc(size_t bytes);
void aside_free(void *shared, size_t bytes);

/*
 * Call @fn(@ctx) in a child, which has none of our descriptors. Returns whether it has returned
 * within @wait_ms, or up to 4 s more while it is runnable; if not, it may not have been called, or
 * write to what is shared yet.
 */
bool aside_run(struct aside *aside, void (*fn)(void *ctx), void *ctx, int wait_ms);

#endif
