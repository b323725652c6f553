/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * legs_ctl.h - cmirrord's control requests about leg states, and their client.
 *
 *	legs-status uuid=
 *	pin uuid= client=kmod|connector [wants_layout=1] [missing=] [force=]
 *	    [witnesses_complete=1] [stale_gen="GEN ..."] [timeout_ms=]
 *	unpin uuid= [timeout_ms=]
 *	legs-failed uuid= legs=
 *	legs-reachable uuid= legs= [compare=] [drained=EPOCH]
 *	legs-marked uuid= legs= ask=NUMBER [offline=] [missing=]
 *	leg-compared uuid= leg= from= to= [region_size_sect= regions=NUMBER,...]
 *	legs-offline uuid= legs= timeout_ms=
 *	legs-online uuid= legs= timeout_ms=
 *	legs-domains uuid= ids="ID ..." domains="DOMAIN ..." [preferred=DOMAIN]
 *	legs-watch [life= after=] timeout_ms=
 *
 * Numbers and masks are decimal. A reply has log=UUID and the keys of legs_report_put(), which
 * are also part of each log in the replies to status, levels, report and dump. The events of
 * `report` include kind=leg-changed, with leg=NUMBER and condition=NAME.
 *
 * The client functions block, and work in any thread. @path is cmirrord's socket. They return 0, or
 * with @err an error of ctl_client_call(), -ENOENT (no table of the log is loaded),
 * -EINVAL (no such leg) or -ESHUTDOWN (the node has fenced itself).
 */
#ifndef CM_DAEMON_LEGS_CTL_H
#define CM_DAEMON_LEGS_CTL_H

#include "lib/daemon/ctl.h"
#include "lib/format/kabi.h"
#include "lib/format/legs_status.h"

/* For force= of clvmd's "activate", in place of a PV: see cml_pin.waives_witnesses. */
#define FORCE_UNLESS_STALE	"unless-stale"
#define LEGS_TIMEOUT_MAX_MS 3600000u

/* ---- legs_keys.c ---- */

struct legs_report {
	/* refusal_text is not used: see pin_reason. */
	struct cml_legs_status status;
	/* Why the pin was refused, or what it waits for. */
	char pin_reason[200];
	/* Counts the failed writes and copies that dm-log-userspace tables have reported here. */
	uint64_t write_errors;
	/* This node's witness file is behind, because it cannot be written. */
	bool witness_failed;
};

void legs_report_put(struct ctl_conn *conn, const struct legs_report *report);
/* Parses a reply line into @report, which starts zeroed. 1, 0 (another key) or -EINVAL. */
int legs_report_take(struct legs_report *report, const char *key, const char *value);

/* The arguments of `pin`, checked against @set. 0, or -EINVAL with @err. */
int legs_pin_parse(const struct ctl_req *req, const struct leg_set *set, struct cml_pin *pin,
		   struct cm_errmsg *err) CM_MUST_CHECK;

/* The arguments of `legs-domains`. 0, or -EINVAL with @err. */
int legs_placement_parse(const struct ctl_req *req, struct legs_placement *placement,
			 struct cm_errmsg *err) CM_MUST_CHECK;
struct leg_domains legs_placement_map(const struct legs_placement *placement,
				      const struct leg_set *set);

/* ---- legs_client.c ---- */

int legs_ctl_status(const char *path, const char *uuid, struct legs_report *report,
		    struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * Pins the log, and waits up to @timeout_ms (0 = not at all). Returns 0 whatever the outcome, which
 * is report->status.pin. A pin outlasts the timeout and the connection, but not cmirrord.
 */
int legs_ctl_pin(const char *path, const char *uuid, const struct cml_pin *pin,
		 uint32_t timeout_ms, struct legs_report *report,
		 struct cm_errmsg *err) CM_MUST_CHECK;
/* If no table runs, this waits a few seconds for the node to leave the log. */
int legs_ctl_unpin(const char *path, const char *uuid, struct cm_errmsg *err) CM_MUST_CHECK;

/* CMN_EV_LEGS_FAILED and CMN_EV_LEGS_REACHABLE. They do not wait for the cluster. */
int legs_ctl_failed(const char *path, const char *uuid, uint32_t legs,
		    struct cm_errmsg *err) CM_MUST_CHECK;
int legs_ctl_reachable(const char *path, const char *uuid, uint32_t legs, uint32_t compare,
		       uint64_t drained_epoch, struct cm_errmsg *err) CM_MUST_CHECK;
/* CMN_EV_LEGS_MARKED, the answer to status.marks_ask. */
int legs_ctl_marked(const char *path, const char *uuid, uint64_t ask, uint32_t legs,
		    uint32_t offline, uint32_t missing, struct cm_errmsg *err) CM_MUST_CHECK;

#define LEGS_DIFFERENCES_MAX 512u

struct legs_differences {
	uint32_t region_size_sect, count;
	uint32_t region_nr[LEGS_DIFFERENCES_MAX];	/* ascending, within 32768 regions */
};

/* CMN_EV_LEG_COMPARED. @report is the status afterwards. */
int legs_ctl_compared(const char *path, const char *uuid, const struct legs_comparison *part,
		      const struct legs_differences *found, struct legs_report *report,
		      struct cm_errmsg *err) CM_MUST_CHECK;

/* cmirrord keeps the domains across its restarts, for as long as the mirror is active. */
int legs_ctl_domains(const char *path, const char *uuid, const struct legs_placement *placement,
		     struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * These return when the change is committed; a leg that is online may not have returned yet.
 * Further errors: those of cml_may_offline(), and -ETIMEDOUT (the change may still happen).
 */
int legs_ctl_offline(const char *path, const char *uuid, uint32_t legs, uint32_t timeout_ms,
		     struct cm_errmsg *err) CM_MUST_CHECK;
int legs_ctl_online(const char *path, const char *uuid, uint32_t legs, uint32_t timeout_ms,
		    struct cm_errmsg *err) CM_MUST_CHECK;

/* What a watcher has seen; starts zeroed. */
struct legs_cursor {
	uint64_t life, serial;
};

typedef void legs_changed_fn(void *ctx, const char *uuid, const struct legs_report *report);

/*
 * Waits until a log changes its leg states, is_committed, needs_table, is_cut_off, pin,
 * to_compare, marks_ask or write_errors.
 * Calls @changed for each log that has changed since @cursor, and advances @cursor.
 * With a new cursor or a restarted cmirrord, that is every log. Returns 0 on a timeout too.
 * The first function returns a socket to poll(), and the second closes it.
 */
int legs_ctl_watch_send(const char *path, const struct legs_cursor *cursor, uint32_t timeout_ms,
			struct cm_errmsg *err) CM_MUST_CHECK;
int legs_ctl_watch_receive(const char *path, int fd, struct legs_cursor *cursor,
			   legs_changed_fn *changed, void *ctx,
			   struct cm_errmsg *err) CM_MUST_CHECK;

#endif
