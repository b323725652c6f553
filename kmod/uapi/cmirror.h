/* SPDX-License-Identifier: GPL-2.0-only WITH Linux-syscall-note */
/*
 * cmirror.h - generic netlink family "cmirror": dm-log-cmirror (the kernel's half of a clustered
 * mirror log) and cmirrord (the cluster's half).
 *
 * The kernel owns what a write needs: the marks of this node's slot, on disk and in memory, and a
 * copy of the out-of-sync bitmap. The daemon owns what the cluster agrees on, and tells it here.
 * In the steady state no write waits for the daemon, and an idle mirror says nothing.
 *
 * An instance is one loaded table of the target "cmirror"; its luid is a number that no other
 * instance since the module was loaded has had.
 *
 * Everything is a level, not an edge. The daemon says what is to hold, and may say it again; the
 * kernel says by CMIRROR_CMD_NEWS *that* an instance has something to tell (CMIRROR_A_ASK), and
 * CMIRROR_CMD_GET tells what. A NEWS that cannot be sent is sent again after 100 ms. So a daemon
 * that restarts asks for INSTANCES, GETs each, and both know all again; no table changes meanwhile.
 *
 * All commands need CAP_SYS_ADMIN in the first user namespace, and all but BIND a socket that is
 * bound. Numbers are in host order; a region number is below the instance's CMIRROR_A_REGIONS, else
 * -ERANGE. Errors come as the netlink error with an extended ack text. Common to all that name an
 * instance: -ENODEV no instance has that luid; -ENOTCONN this socket is not bound; -EINVAL an
 * attribute is missing or out of its range; -EOPNOTSUPP unknown command; -EPERM.
 * None of them waits for I/O.
 */
#ifndef UAPI_LINUX_CMIRROR_H
#define UAPI_LINUX_CMIRROR_H

#include <linux/types.h>

#define CMIRROR_FAMILY		"cmirror"
#define CMIRROR_FAMILY_VERSION	1

/* What this header describes. Both sides name a range, the highest common one is spoken. */
#define CMIRROR_VERSION_MIN	3
#define CMIRROR_VERSION		3

#define CMIRROR_UUID_BYTES	129	/* with the NUL */
#define CMIRROR_ARGS_BYTES	256	/* with the NUL */
#define CMIRROR_REGIONS_MAX	0x1000000ULL
#define CMIRROR_CLAIM_MAX	256	/* regions of one claim */
#define CMIRROR_CLAIMS		2	/* of this node, at a time */
#define CMIRROR_FREEZES		64	/* claims of others, at a time */
#define CMIRROR_BITS_MAX	32768	/* bytes of CMIRROR_A_BITS in one message */
#define CMIRROR_TICK_BATCHES	6	/* that marks in constant use may go without a tick */
#define CMIRROR_LIST_MAX	64	/* regions of VOIDS in the answer to GET */

/**
 * enum cmirror_cmd - user to kernel, if not said otherwise
 *
 * @CMIRROR_CMD_BIND: this socket is the daemon's from now on, until it is closed.
 *	VERSION_MIN, VERSION_MAX. Answer: VERSION.
 *	-EPROTONOSUPPORT no common version (the text names the module's); -EBUSY another socket is
 *	bound.
 *	When the socket closes, every instance goes to mode CMIRROR_MODE_IN_SYNC, if it was
 *	CMIRROR_MODE_ALL.
 * @CMIRROR_CMD_INSTANCES: dump: per instance LUID, UUID, DEV, TYPE, REGION_SECT, REGIONS, ARGS,
 *	STATE, ASK.
 * @CMIRROR_CMD_GET: LUID. Answer: STATE, ASK, MODE, counters, and for each bit of ASK what it says
 *	there. Telling it takes nothing back: each has its own command for that.
 * @CMIRROR_CMD_NEWS: kernel to user, unicast: LUID, ASK. Of an instance that is gone: ASK_GONE,
 *	once.
 * @CMIRROR_CMD_CTR_DONE: LUID, ERROR (0 or negative errno: the table is refused). Answers ASK_CTR.
 *	-EALREADY when it is not asked.
 * @CMIRROR_CMD_START: LUID, ERROR. Answers ASK_RESUME. With ERROR 0, of a disk log, SLOT,
 *	SLOT_SECT, EPOCH, UUID_HASH say where and how to write the slot's pages; STICKY_MS. With an
 *	error the instance is refused: its writes wait. -EALREADY when it is not asked.
 * @CMIRROR_CMD_STOP_DONE: LUID. Answers ASK_STOP: the suspend ends. -EALREADY.
 * @CMIRROR_CMD_OOS: LUID, OP, FIRST (a multiple of 64), BITS (a multiple of 8 bytes, except at the
 *	end of the map): regions out of sync. OP_SET and OP_CLEAR change those whose bits are set,
 *	OP_LOAD all in the range. A region that OP_SET names and that was in sync has not been
 *	durable on disk: OOS_DURABLE of MODE is 0 from then on.
 * @CMIRROR_CMD_MODE: LUID, MODE, OOS_DURABLE (0 or 1: every out-of-sync bit that was set here is
 *	durable in the log's bitmap). Optionally BALANCE (0 or 1): regions that are in sync may be
 *	read from any leg. It is 0 when left out, after a resume and when the socket closes.
 * @CMIRROR_CMD_MARKS: LUID, FIRST, BITS: bits that this node's slot has on disk, before START.
 *	-EBUSY once it runs.
 * @CMIRROR_CMD_FREEZE: LUID, CLAIM, LO, HI, WAIT_MS, PATIENCE_MS: another node wants to copy these.
 *	Writes wait from now on. When none is under way there any more, or after
 *	WAIT_MS, ASK_FROZEN. Regions that are still written then are out of the claim, and their
 *	writes go on. A write that waits when the freeze is PATIENCE_MS old is told of by ASK_VOID.
 *	The same CLAIM again: its result is told again. -ENOSPC more than CMIRROR_FREEZES.
 * @CMIRROR_CMD_THAW: LUID, CLAIM, and REGION if only that one has left the claim: writes go on, if
 *	no other FREEZE has them too; a region of this node's own claim is not copied any more.
 *	Unknown claims are fine.
 * @CMIRROR_CMD_CLAIM: LUID, CLAIM, LO, HI, BITS (regions that are not to be copied): this node is
 *	to copy. The same again: nothing. -ENOSPC more than CMIRROR_CLAIMS.
 *	SKIPPED_LEGS (optional): these have the data, and need not be written.
 * @CMIRROR_CMD_CLAIM_CUT: LUID, CLAIM, HI: hand out no region at or above HI (LO or less: none).
 * @CMIRROR_CMD_CLAIM_END: LUID, CLAIM: forget it. -EBUSY while a region of it is being copied.
 * @CMIRROR_CMD_MARKS_GET: LUID, FIRST, COUNT: BITS of the used marks: those of MARKS, and those
 *	under which a write has started. A stopped instance leaves these to the daemon.
 * @CMIRROR_CMD_WATCH: FD, a Unix socket of the caller that becomes readable when the cluster's
 *	membership changes; the caller has acted on all that it has read from it. When more arrives,
 *	no instance balances reads until the next WATCH that finds the socket empty. Meanwhile NEWS
 *	with LUID 0 and ASK_MEMBERSHIP come every 100 ms. The watch ends with the binding.
 *	-EBADF, -ENOTSOCK, -EAFNOSUPPORT; -EBUSY another socket is watched.
 * @CMIRROR_CMD_LEGS: LUID, WRITTEN, CURRENT, JOINING, RETRY (masks of legs), KEEP_MARKS; see
 *	doc/internals/degraded.md. The first comes before START. It holds when the call returns.
 *	Writes, flushes and slot pages go to the WRITTEN legs, and count only once they have reached
 *	every leg that is still WRITTEN. Reads go to CURRENT legs; the lowest is the source.
 *	An error puts a leg into FAILED_LEGS (ASK_LEGS), until it leaves WRITTEN or is in RETRY.
 *	LEG_ERRORS has its negative errno, or 0 if that is unknown.
 *	No used mark is cleared while KEEP_MARKS is 1 or there are FAILED_LEGS.
 *	TICK is optional. GET's TICK is 1 after a resume, and grows after writes, and after the
 *	flush for a batch of clears. While it is above the highest TICK given here, no used mark is
 *	cleared. ASK_TICK comes only around such a batch, or when it is over CMIRROR_TICK_BATCHES
 *	above. Without TICK, clears do not wait.
 *	BARRIER is optional; a module whose GET has none rejects it. GET's BARRIER is 0, and repeats
 *	this one (ASK_BARRIER) once all writes, flushes and copies from before it have ended, or
 *	there are FAILED_LEGS.
 *	A JOINING leg is in JOINED_LEGS (one NEWS) once all I/O from before it was JOINING has
 *	ended, and every slot page has been written to it.
 *	A copy is never held, because other nodes wait for it. This node's claims are cut when a leg
 *	fails, when the WRITTEN data legs change and when the socket closes.
 *	-EINVAL without a CURRENT data leg, if a disk log has no WRITTEN copy, or unless CURRENT
 *	and JOINING are disjoint parts of WRITTEN.
 */
enum cmirror_cmd {
	CMIRROR_CMD_UNSPEC,
	CMIRROR_CMD_BIND,
	CMIRROR_CMD_INSTANCES,
	CMIRROR_CMD_GET,
	CMIRROR_CMD_NEWS,
	CMIRROR_CMD_CTR_DONE,
	CMIRROR_CMD_START,
	CMIRROR_CMD_STOP_DONE,
	CMIRROR_CMD_OOS,
	CMIRROR_CMD_MODE,
	CMIRROR_CMD_MARKS,
	CMIRROR_CMD_FREEZE,
	CMIRROR_CMD_THAW,
	CMIRROR_CMD_CLAIM,
	CMIRROR_CMD_CLAIM_CUT,
	CMIRROR_CMD_CLAIM_END,
	CMIRROR_CMD_MARKS_GET = 18,	/* 16 and 17 are retired */
	CMIRROR_CMD_WATCH,
	CMIRROR_CMD_LEGS,
	__CMIRROR_CMD_END
};

#define CMIRROR_CMD_MAX (__CMIRROR_CMD_END - 1)

enum cmirror_attr {	/* 32 and 37 are retired */
	CMIRROR_A_UNSPEC,
	CMIRROR_A_PAD,
	CMIRROR_A_VERSION_MIN,	/* u16 */
	CMIRROR_A_VERSION_MAX,	/* u16 */
	CMIRROR_A_VERSION,	/* u16 */
	CMIRROR_A_LUID,		/* u64 */
	CMIRROR_A_UUID,		/* string: first word of the log's arguments */
	CMIRROR_A_DEV,		/* string: major:minor of the mirror */
	CMIRROR_A_TYPE,		/* u8: enum cmirror_type */
	CMIRROR_A_REGION_SECT,	/* u32: region size, a power of two */
	CMIRROR_A_REGIONS,	/* u64 */
	CMIRROR_A_ARGS,		/* string: the log's arguments after the uuid, as loaded */
	CMIRROR_A_STATE,	/* u8: enum cmirror_state */
	CMIRROR_A_ASK,		/* u32: CMIRROR_ASK_* */
	CMIRROR_A_ERROR,	/* s32: 0 or negative errno */
	CMIRROR_A_SLOT,		/* u32 */
	CMIRROR_A_SLOT_SECT,	/* u64: first sector of the slot's pages on the log device */
	CMIRROR_A_EPOCH,	/* u64 */
	CMIRROR_A_UUID_HASH,	/* u64 */
	CMIRROR_A_STICKY_MS,	/* u32: an idle mark stays this long, 100..600000 */
	CMIRROR_A_MODE,		/* u8: enum cmirror_mode */
	CMIRROR_A_OOS_DURABLE,	/* u8 */
	CMIRROR_A_OP,		/* u8: enum cmirror_op */
	CMIRROR_A_FIRST,	/* u64: region of bit 0 of BITS */
	CMIRROR_A_COUNT,	/* u64 */
	CMIRROR_A_BITS,		/* binary: bit i % 8 of byte i / 8 is region FIRST + i */
	CMIRROR_A_CLAIM,	/* u64: its number, not 0 */
	CMIRROR_A_LO,		/* u64 */
	CMIRROR_A_HI,		/* u64: regions LO <= r < HI */
	CMIRROR_A_WAIT_MS,	/* u32: 0..10000 */
	CMIRROR_A_PATIENCE_MS,	/* u32: 0..60000 */
	CMIRROR_A_REGION,	/* u64 */
	CMIRROR_A_FROZEN = 33,	/* nested, several: CLAIM, BITS (i: LO + i is written) */
	CMIRROR_A_COPIED,	/* nested, several: CLAIM, IS_DONE, BITS (i: LO + i is copied) */
	CMIRROR_A_IS_DONE,	/* u8: nothing of the claim is left to copy, or being copied */
	CMIRROR_A_VOIDS,	/* binary: u64 each */
	CMIRROR_A_STATS = 38,	/* binary: struct cmirror_stats, maybe longer in later versions */
	CMIRROR_A_BALANCE,	/* u8 */
	CMIRROR_A_FD,		/* s32 */
	CMIRROR_A_WRITTEN,	/* u32: bit i is leg i, as in the next five */
	CMIRROR_A_CURRENT,
	CMIRROR_A_JOINING,
	CMIRROR_A_RETRY,
	CMIRROR_A_FAILED_LEGS,
	CMIRROR_A_JOINED_LEGS,
	CMIRROR_A_KEEP_MARKS,	/* u8 */
	CMIRROR_A_SKIPPED_LEGS,	/* u32: bit i is leg i */
	CMIRROR_A_LEG_ERRORS,	/* binary: s32 for each leg */
	CMIRROR_A_TICK,		/* u64 */
	CMIRROR_A_BARRIER,	/* u64 */
	__CMIRROR_A_END
};

#define CMIRROR_A_MAX (__CMIRROR_A_END - 1)

enum cmirror_type {
	CMIRROR_TYPE_DISK = 1,
	CMIRROR_TYPE_CORE = 2,
};

enum cmirror_state {
	CMIRROR_NEW = 1,	/* the table is loaded, or being loaded */
	CMIRROR_RESUMING,	/* waits for START */
	CMIRROR_RUNNING,
	CMIRROR_PRESUSPENDED,	/* copies nothing new; its writes go on */
	CMIRROR_STOPPING,	/* no I/O is under way; waits for STOP_DONE */
	CMIRROR_STOPPED,
	CMIRROR_REFUSED,	/* START said so, or nobody said it in time */
};

/* Which writes go on. The others wait in the target. */
enum cmirror_mode {
	CMIRROR_MODE_NONE,	/* those to regions that are in sync and durably marked */
	CMIRROR_MODE_IN_SYNC,	/* those to regions that are in sync; what nobody is there for */
	CMIRROR_MODE_ALL,
};

enum cmirror_op {
	CMIRROR_OP_SET = 1,
	CMIRROR_OP_CLEAR,
	CMIRROR_OP_LOAD,
};

#define CMIRROR_ASK_CTR		0x001U	/* may this table be loaded? */
#define CMIRROR_ASK_RESUME	0x002U	/* START, please, and before it MARKS, OOS, MODE */
#define CMIRROR_ASK_STOP	0x004U	/* MARKS_GET, and then STOP_DONE */
#define CMIRROR_ASK_GONE	0x008U	/* the table was destroyed */
#define CMIRROR_ASK_PRESUSPEND	0x010U	/* state PRESUSPENDED; nothing waits for an answer */
#define CMIRROR_ASK_FROZEN	0x020U	/* FROZEN: results; over with THAW */
#define CMIRROR_ASK_COPIED	0x040U	/* COPIED: a claim is done; over with CLAIM_END */
#define CMIRROR_ASK_VOID	0x080U	/* VOIDS: writes wait there; over with THAW */
#define CMIRROR_ASK_LOG_FAILED	0x400U	/* a slot page could not be written */
#define CMIRROR_ASK_MEMBERSHIP	0x800U	/* of no instance; over with WATCH */
#define CMIRROR_ASK_LEGS	0x1000U	/* FAILED_LEGS, JOINED_LEGS; over with LEGS */
#define CMIRROR_ASK_TICK	0x2000U	/* TICK: advance the generation; over with LEGS */
#define CMIRROR_ASK_TICK_NOW	0x4000U	/* with ASK_TICK: do not wait for another node's */
#define CMIRROR_ASK_REGION	0x8000U	/* REGION: a read waits for its copy */
#define CMIRROR_ASK_BARRIER	0x10000U	/* BARRIER is passed; over when that changes */

/* Since the table was loaded. */
struct cmirror_stats {
	__u64 marks;		/* regions that a write made dirty */
	__u64 marks_hot;	/* of these: durable already */
	__u64 mark_batches;	/* times that pages with new marks were submitted */
	__u64 slot_writes;	/* pages */
	__u64 clear_batches;	/* flushes of the legs before clears */
	__u64 cleared;		/* marks that went */
	__u64 held;		/* times a write was told to wait */
	__u64 copied;		/* regions copied by this node */
	__u64 news;		/* messages sent to the daemon */
	__u64 told;		/* commands of the daemon */
	__u64 wakes;		/* of the target, for held writes or a claim */
	__u64 writes;		/* told to go on; those held are asked about again */
	__u64 write_ms;		/* 1 + the time that the device's writes took; 0 = unknown */
};

#endif
