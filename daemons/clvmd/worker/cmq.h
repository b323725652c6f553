/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmq.h - questions to this node's cmirrord over its control socket.
 *
 * Blocks up to CMQ_TIMEOUT_S: for worker processes. Errors of all: those of
 * ctl_client_call(), with a line in @err that names the cure; "cmirrord is not running" for
 * -ECONNREFUSED.
 */
#ifndef CM_CLVMD_CMQ_H
#define CM_CLVMD_CMQ_H

#include <stdbool.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/capacity.h"
#include "base/err.h"
#include "lib/format/disk.h"
#include "lib/metadata/mir.h"
#include "lib/mirror/mir_line.h"

#define CMQ_TIMEOUT_S	20
#define CMQ_NODES_MAX	128u
#define CMQ_LOGS_MAX	CM_LOGS_MAX	/* of one node, as cmirrord has it */

struct cmq_status {
	uint32_t nodeid;
	bool is_quorate, is_usable;
	char fencing[64];		/* as cmirrord words it; "" = it does not say */
	uint32_t member_count;		/* nodes with a cmirrord */
	uint32_t member[CMQ_NODES_MAX];
	enum mir_client client;		/* that new tables are loaded with */
	/* of the log asked for */
	bool has_log;
	uint64_t region_count, in_sync_count;
	uint64_t unproven_count;	/* dead nodes whose marks are not among these yet */
	char state[32], why[256];
	uint32_t log_io_count;		/* reads and writes of the log device under way here */
	bool has_failed_log;		/* for our node: the device, or a table that was told so */
	uint32_t log_member_count;	/* nodes where it runs */
	uint32_t log_member[CMQ_NODES_MAX];
	/* of our own node */
	bool needs_resume;		/* before recovery can go on (hazard L1) */
	bool has_failed_leg;		/* its kernel told of a leg that failed */
	bool needs_reload;		/* writes of its present table pass legs by: never resume it
					 * unchanged; false from a cmirrord that does not say */
};

/* @uuid of the log, or NULL for the node alone. */
int cmq_status(const char *uuid, struct cmq_status *status, struct cm_errmsg *err) CM_MUST_CHECK;

/* The machines that had the log open, and that cmirrord has not seen in this cluster. */
struct cmq_outsiders {
	uint32_t count;
	struct {
		uint32_t nodeid;
		char boot_id[33];	/* in hexadecimal */
	} at[DISK_SLOTS_MAX];
};

/* Would a table with this log be served? @outsiders may be NULL. Waits up to 5 s for a
 * membership that is settling. */
int cmq_preflight(const struct mir *mir, const struct mir_devs *devs,
		  struct cmq_outsiders *outsiders, struct cm_errmsg *err) CM_MUST_CHECK;
/* May @count more mirrors be activated in the cluster? -ENOSPC if not. */
int cmq_room(uint32_t count, struct cm_errmsg *err) CM_MUST_CHECK;

/* The legs to flush before marks are cleared. */
int cmq_legs(const char *uuid, const struct mir_dev *leg, uint32_t leg_count,
	     struct cm_errmsg *err) CM_MUST_CHECK;
/* @is_on: no wake-up reads of the mirror from now on. */
int cmq_quiesce(const char *uuid, bool is_on, struct cm_errmsg *err) CM_MUST_CHECK;
/* @is_on: the suspended table of the stock client will not be resumed, whatever the kernel says
 * (cmirrord/rest.c). -EBUSY: too late, its log runs again. */
int cmq_rest(const char *uuid, bool is_on, struct cm_errmsg *err) CM_MUST_CHECK;
/* -EACCES if cmirrord says that it could not open the log for a new table; otherwise 0. */
int cmq_check_access(const char *uuid, struct cm_errmsg *err) CM_MUST_CHECK;

struct cmq_watch {
	/* A mirror wants a refresh on this node: it needs a resume, was refused one, or has lost a
	 * leg or the log here, and holds writes until it has a new table. @uuid: of its log. */
	void (*on_wish)(void *ctx, const char *uuid);
	/* Each log, with its members. May be NULL. */
	void (*on_log)(void *ctx, const char *uuid, const struct cmq_status *status);
	void *ctx;
};
/* Look at all logs once: the first returns a socket to poll(), and the second closes it. */
int cmq_look_send(uint64_t since_ms, int timeout_s) CM_MUST_CHECK; /* leaves out older news */
int cmq_look_receive(int fd, const struct cmq_watch *watch, struct cmq_status *node) CM_MUST_CHECK;

/* Lines of a status reply, one by one, for cmq_status() and tests. @key "" between objects; a log's
 * members follow it. */
struct cmq_reader {
	struct cmq_status *status;
	const char *uuid;		/* NULL = any */
	struct cmq_watch watch;
	char level_uuid[129];		/* the log whose members come now */
	enum { CMQ_AT_START, CMQ_IN_OTHER, CMQ_IN_NODE, CMQ_IN_LOG, CMQ_IN_MEMBER } in;
	char member_log[129];
	bool is_told;			/* the wish of this member line */
	uint32_t member;
};
void cmq_reader_line(void *reader, const char *key, const char *value);
/* Behind the last line. */
void cmq_reader_end(struct cmq_reader *reader);

#endif
