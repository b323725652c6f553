/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * csnap_wire.h - the protocol between the snapshot targets and the active snapshot server.
 *
 * One stream socket per node and store carries fixed-size records in both directions. csnapd
 * connects and authenticates it before the kernel gets it. Requests are idempotent: after a new
 * connection, the kernel repeats those that have no complete answer. Either side closes the
 * connection on a malformed record. Shared by the module and user space.
 *
 * A record, little endian. Unused fields are zero.
 *
 *	 0  u16 type	 4  u32 count	16  u64 chunk
 *	 2  u16 zero	 8  u64 tag	24  u64 store_chunk
 */
#ifndef CMIRROR_CSNAP_WIRE_H
#define CMIRROR_CSNAP_WIRE_H

#define CSNAP_RECORD_BYTES	32u
#define CSNAP_WINDOW		64u	/* unanswered requests per connection */
#define CSNAP_RANGE_MAX		256u	/* chunks per request */

#define CSNAP_STORES_PER_ORIGIN	16u
#define CSNAP_CHUNK_SECT_MIN	8u	/* chunk sizes are powers of two, as in LVM */
#define CSNAP_CHUNK_SECT_MAX	1024u
#define CSNAP_ORIGIN_CHUNKS_MAX	0x400000000ull	/* 2^34 */
#define CSNAP_STORE_CHUNKS_MAX	0x40000000ull	/* 2^30 */

enum csnap_record_type {
	/*
	 * Requests, for @count origin chunks from @chunk. Answers repeat @tag, and requests are
	 * answered in any order.
	 */
	CSNAP_PRESERVE = 1,	/* before an origin write: copy them; answered by PRESERVED */
	CSNAP_ALLOCATE = 2,	/* before a snapshot write: copy them; answered by EXTENTs */
	CSNAP_LOOKUP = 3,	/* for a snapshot read: copy nothing; answered by EXTENTs */

	/* The request's whole range has durable exceptions. */
	CSNAP_PRESERVED = 16,
	/*
	 * @count chunks from @chunk are in the store from @store_chunk, and stay there. With
	 * @store_chunk 0 they had no exception at some time after the request arrived. The EXTENTs
	 * of a request cover its range in ascending order; other records can come between them.
	 */
	CSNAP_EXTENT = 17,
	/* Unsolicited: the store holds @chunk exceptions and is in use below @store_chunk. */
	CSNAP_USAGE = 18,
	/*
	 * The snapshot is durably invalid. This answers all past and future requests: origin
	 * writes proceed, and snapshot I/O fails.
	 */
	CSNAP_INVALID = 19,
};

#endif
