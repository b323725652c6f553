/* SPDX-License-Identifier: GPL-2.0-only */
/* worker_lines.h - the codes and words that pass between the main loop and its workers (work.h). */
#ifndef CM_CLVMD_WORKER_LINES_H
#define CM_CLVMD_WORKER_LINES_H

#define WORK_LINE_BYTES		1024
#define WORK_ORDER_BYTES	128
#define WORK_ARG_NEXT		"next"	/* the arguments for a further LV follow */

/* READY codes that clvmd acts on; everything else is only shown. */
#define WORK_E_NOT_YET		(-11)	/* -EAGAIN: automatic activation: try again later */
#define WORK_E_LOST	(-121)	/* -EREMOTEIO: the log does not answer here */
#define WORK_E_EXCLUSIVE (-26)	/* -ETXTBSY: activate: stock lvm has it active here */
#define WORK_E_FOREIGN	(-77)	/* -EBADFD: the metadata are not those of the table that runs */
#define WORK_E_ABSENT (-112) /* -EHOSTDOWN: text "node N": N has a cmirrord but no clvmd */

/* A node's note behind "done 0": what a core log said before may not hold any more. */
#define WORK_NOTE_DOUBT	"a leg has failed there"
/* The same of a log on disk: a write to it is under way, or yet to come. */
#define WORK_NOTE_HANGING "the disk with the log does not answer there"
/* Behind "ready 0" of a change: */
#define WORK_NOTE_ABSENT "not active there"
#define WORK_NOTE_FROZEN "frozen on all nodes"		/* after "freeze" */
#define WORK_NOTE_FROZEN_PART "partly frozen on all nodes"	/* the others have to freeze too */
/* Behind "ready 0" of a commit: the file system is to be frozen before the suspend. */
#define WORK_NOTE_FREEZE "freeze"

/* With a node, a VG and an LV (older_format.h). */
#define OLDER_CORE_LOG "%s runs release 0.4.0, which cannot share a core log with this node, so " \
	"%s/%s cannot have one or move as a linear LV: upgrade that node first"

/* A line at any time: the mirror needs a sweep. A scan adds " VG LV". */
#define WORK_LINE_STRAYS "strays"
/* Of a scan, with " DM_UUID": that mirror stays suspended for want of a disk. */
#define WORK_LINE_PARKED "parked"
#define WORK_LINE_REPORT "report "	/* followed by a piece of this node's packed report */
/* Of a thin pool's workers (work_pool.h): */
#define WORK_LINE_STEP "step"		/* CODE HAS_POOL HAS_WAITING_IO TEXT */
#define WORK_LINE_POOL_CARE "care"	/* the pool has to grow, or its alarms are outdated */
#define WORK_LINE_POOL_GROWN "grown"	/* so dm-thin will raise its event again */
#define WORK_LINE_POOL_FULL "full"	/* whether writes wait for space */
#define WORK_LINE_DEVICE "device "	/* followed by an entry of device_limits.h */

/*
 * The monitor's lines and orders are "WORD NUMBER [DM_UUID]". A job for the main loop is a line
 * with the job's name and option, and its end is an order with that name and the result.
 */
#define MONITOR_LINE_ALIVE	"alive"		/* every second */
#define MONITOR_LINE_NEWS	"news"		/* a PV or a VG has changed its state */
#define MONITOR_LINE_CMIRRORD	"cmirrord"	/* whether it answers */
#define MONITOR_LINE_RECORD	"record"	/* it has been rewritten */
#define MONITOR_ORDER_CHANGED	"changed"	/* the membership, or the metadata of a mirror */
#define MONITOR_ORDER_PARKED	"parked"	/* whether that is new */
#define JOB_DEFERRED		1		/* a result: it has neither succeeded nor failed */

#endif
