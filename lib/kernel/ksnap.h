/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ksnap.h - csnapd's handle on one snapshot store in the kernel module (kmod/uapi/csnap_ioctl.h).
 * It connects the targets to the server, and performs the server's I/O asynchronously.
 *
 * No call waits for a device or the network, and only ksnap_open() allocates. One thread at a time.
 */
#ifndef CM_KERNEL_KSNAP_H
#define CM_KERNEL_KSNAP_H

#include <stdint.h>

#include "base/err.h"
#include "kmod/uapi/csnap_ioctl.h"

struct ksnap;

struct ksnap_config {
	const char *id;		/* as in the tables, which may be loaded before or after */
	uint32_t chunk_sect;
	uint64_t origin_sect;
	/* The kernel takes its own references, so the caller may close these descriptors. */
	int origin_fd;		/* the device below the origin target */
	int store_fd;		/* open for reading and writing */
	int lock_fd;		/* see struct csnap_attach; -1: none */
};

/*
 * Errors, with @err: -ENODEV (the module is not loaded, or has no snapshot targets), -EBUSY (the
 * store has an agent, or a closed one still has a store write in flight), -EINVAL (a table has
 * another geometry), and others.
 */
int ksnap_open(const struct ksnap_config *config, struct ksnap **out,
	       struct cm_errmsg *err) CM_MUST_CHECK;
/* Cancels I/O that has not reached the store. The connection stays while a table uses the store. */
void ksnap_close(struct ksnap *ksnap);

/* Readable while ksnap_events() has something to return. */
int ksnap_fd(const struct ksnap *ksnap);
/* Returns the number of events, which are all that were pending, or a negative errno. */
int ksnap_events(struct ksnap *ksnap, struct csnap_event events[CSNAP_EVENTS_MAX]) CM_MUST_CHECK;

/*
 * Replaces the connection with the authenticated stream socket @fd, or with none if @fd is -1.
 * The caller removes @fd from its epoll set, and then closes it without shutdown().
 */
int ksnap_connect(struct ksnap *ksnap, int fd) CM_MUST_CHECK;
/* Has the effect of CSNAP_INVALID, without a server. Only once the invalidation is durable. */
int ksnap_invalidate(struct ksnap *ksnap) CM_MUST_CHECK;
/* Sets the flags CSNAP_MODE_*. */
int ksnap_mode(struct ksnap *ksnap, uint32_t mode);
int ksnap_state(struct ksnap *ksnap, struct csnap_state *state) CM_MUST_CHECK;

/*
 * Each call that returns 0 ends in one event with @tag; struct csnap_io has the limits. Only the
 * buffer of a read must stay valid until then. A write flushes the store first, and is durable.
 */
int ksnap_copy(struct ksnap *ksnap, uint32_t tag, const struct csnap_extent *extents,
	       uint32_t count) CM_MUST_CHECK;
int ksnap_read(struct ksnap *ksnap, uint32_t tag, uint64_t offset_bytes, void *buf,
	       uint32_t len_bytes) CM_MUST_CHECK;
int ksnap_write(struct ksnap *ksnap, uint32_t tag, uint64_t offset_bytes, const void *buf,
		uint32_t len_bytes) CM_MUST_CHECK;

#endif
