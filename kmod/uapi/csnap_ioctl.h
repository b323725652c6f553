/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * csnap_ioctl.h - the interface between csnapd and the module. Shared by both.
 *
 * An open file of CSNAP_DEVICE becomes the agent of one store with CSNAP_IOC_ATTACH. read() needs
 * room for CSNAP_EVENTS_MAX events, and fails with EAGAIN instead of waiting; poll() waits.
 */
#ifndef CMIRROR_CSNAP_IOCTL_H
#define CMIRROR_CSNAP_IOCTL_H

#include <linux/ioctl.h>
#include <linux/types.h>

#define CSNAP_DEVICE		"/dev/csnap"
#define CSNAP_IOCTL_VERSION	1u
#define CSNAP_ID_BYTES		128u	/* with the NUL */
#define CSNAP_COPIES_MAX	4u	/* in flight, in addition to one read or write */
#define CSNAP_EXTENTS_MAX	64u
#define CSNAP_IO_BYTES_MAX	0x100000u
#define CSNAP_EVENTS_MAX	(CSNAP_COPIES_MAX + 2)

struct csnap_attach {
	__u32 version;
	__u32 chunk_sect;
	__u64 origin_sect;
	__s32 origin_fd;
	__s32 store_fd;
	/*
	 * The file whose last close releases the store's lock, or -1. The kernel keeps it open
	 * until the agent is closed and its last store write has ended.
	 */
	__s32 lock_fd;
	__u32 zero;
	char id[CSNAP_ID_BYTES];
};

struct csnap_extent {
	__u64 origin_sect;
	__u64 store_sect;
	__u32 len_sect;
	__u32 zero;
};

enum csnap_op { CSNAP_OP_COPY = 1, CSNAP_OP_READ, CSNAP_OP_WRITE };

/* At most CSNAP_IO_BYTES_MAX. Reads and writes are aligned to 4096 bytes on the store. */
struct csnap_io {
	__u32 op;
	__u32 tag;
	__u64 offset_bytes;	/* 0 for a copy */
	__u64 address;		/* of the data, or of a copy's extents */
	__u64 len_bytes;	/* at @address */
};

enum csnap_event_type {
	CSNAP_EVENT_IO_DONE = 1,
	CSNAP_EVENT_STORE_ERROR,
	CSNAP_EVENT_ORIGIN_ERROR,
	/* The latest socket has failed, with EPROTO after a malformed record. Connect again. */
	CSNAP_EVENT_DISCONNECTED,
};

struct csnap_event {
	__u32 type;
	__u32 tag;
	__s32 error;		/* 0, or a negative errno */
};

struct csnap_state {
	__u32 connected;
	__u32 invalid;
	__u32 waiting;		/* bios that wait for the server */
	__u32 store_wait_ms;	/* age of the agent's oldest I/O on the store, not the origin */
	__u64 requests;		/* records sent */
	__u64 answers;		/* records received */
	__u64 sends;		/* batches of requests */
	__u64 connections;
};

/* The flags of CSNAP_IOC_MODE. Closing the agent clears them. */
#define CSNAP_MODE_FAIL_FAST	1u	/* the agent's I/O gets EAGAIN from a cut-off mirror */
#define CSNAP_MODE_STORE_AWAY	2u	/* snapshot reads that need the server fail */

#define CSNAP_IOC_ATTACH	_IOW(0xfd, 0xc0, struct csnap_attach)
#define CSNAP_IOC_CONNECT	_IOW(0xfd, 0xc1, __s32)
#define CSNAP_IOC_INVALIDATE	_IO(0xfd, 0xc2)
#define CSNAP_IOC_STATE		_IOR(0xfd, 0xc3, struct csnap_state)
#define CSNAP_IOC_SUBMIT	_IOW(0xfd, 0xc4, struct csnap_io)
#define CSNAP_IOC_MODE		_IOW(0xfd, 0xc5, __u32)

#endif
