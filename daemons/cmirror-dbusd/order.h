/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * order.h - all that the process on the bus can have its reader do (reader.h), and the answers.
 *
 * A stream socket between two processes of one program, so structs go as they are. One order at a
 * time. The reader believes nothing of an order; its answers are believed.
 */
#ifndef CM_DBUSD_ORDER_H
#define CM_DBUSD_ORDER_H

#include <stdbool.h>
#include <stdint.h>

#include "lib/report/report.h"

#define ORDER_REPORT_EVERY_MS	1000u	/* the reader waits for so long between two reports */
#define ORDER_OTHER_EVERY_MS	100u	/* and between two other orders */
#define ORDER_TIMEOUT_S		5	/* for cmirrord */
#define ORDER_RATE_MIN_BYTES_S	1024u
#define ORDER_DUMP_MAX_BYTES	(4u << 20)

enum order_kind {
	ORDER_REPORT, ORDER_CLUSTER, ORDER_PAUSE, ORDER_RESUME, ORDER_LIMIT, ORDER_DUMP,
	ORDER_OFFLINE, ORDER_ONLINE, ORDER_SCRUB,	/* only for the runner (command.h) */
};

struct order {
	uint32_t kind;			/* enum order_kind */
	char uuid[REPORT_UUID_BYTES];	/* of a mirror in the last report; not for ORDER_REPORT */
	uint64_t bytes_s;		/* ORDER_LIMIT */
	char target[REPORT_TEXT_BYTES];	/* of a command: an array, or VG/LV */
};

/*
 * Its body follows. ORDER_REPORT: struct report, its mirrors, its events. ORDER_DUMP: text with its
 * NUL; likewise ORDER_CLUSTER, and a command with its output. After an error there is none.
 */
struct answer {
	int result;		/* of report.h; -EFBIG: a dump is too large */
	struct cm_errmsg err;
	uint64_t made_ms;	/* cm_clock_ms() */
	uint64_t body_bytes;
};

static inline bool order_is_rate(uint64_t bytes_s)
{
	return !bytes_s ||
	       (bytes_s >= ORDER_RATE_MIN_BYTES_S && bytes_s <= REPORT_RATE_MAX_BYTES_S);
}

#endif
