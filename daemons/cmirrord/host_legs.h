/* SPDX-License-Identifier: GPL-2.0-only */
/* host_legs.h - serves the control requests of lib/daemon/legs_ctl.h. */
#ifndef CM_CMIRRORD_HOST_LEGS_H
#define CM_CMIRRORD_HOST_LEGS_H

#include "base/list.h"
#include "lib/daemon/legs_ctl.h"

#define LEG_REQUESTS_MAX (CTL_CONNS_MAX - 8)	/* the other connections stay free for status */

struct host;
struct mlog;
struct leg_verb;

/* A request whose reply may have to wait. */
struct leg_request {
	const struct leg_verb *verb;
	struct ctl_conn *conn;
	char uuid[KABI_UUID_BYTES];
	uint32_t legs;
	uint64_t after;		/* legs-watch */
	uint64_t since_ms;	/* legs-watch: also list the logs with other news; 0 = do not */
	uint64_t resend_ms, due_ms;
};

struct leg_requests {
	struct leg_request waiting[LEG_REQUESTS_MAX];
	uint32_t count;
	struct loop_timer timer;
	uint64_t serial;	/* counts the changes that wake a watcher */
	struct list touched;	/* of leg_watch */
	bool are_all_touched;	/* as leg_watch.is_touched, for every log */
};

/* Of one log. */
struct leg_watch {
	bool is_touched;	/* by a step, since the last comparison with @seen */
	struct list link;	/* while it is touched */
	uint64_t write_errors;
	uint64_t serial;	/* of its last change */
	struct leg_watch_values {
		uint64_t gen, is_committed, needs_table, is_cut_off, pin, write_errors, to_compare;
		uint64_t marks_ask;
	} seen;
};

void host_legs_init(struct host *host);
/* False if @req has another verb. Otherwise it is answered, now or later. */
bool host_legs_request(struct host *host, struct ctl_conn *conn, const struct ctl_req *req);
/* Its leg states may have changed. */
void host_legs_touch(struct mlog *mlog);
/* After steps: answers the requests that are done. Makes no step itself. */
void host_legs_settle(struct host *host);

void host_legs_show(struct ctl_conn *conn, const struct mlog *mlog);
bool host_legs_is_pinned(const struct mlog *mlog);

#endif
