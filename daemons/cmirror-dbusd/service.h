/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * service.h - the process on the bus: without privileges, one thread.
 *
 *	service.c	a report every second, and a scene of it
 *	announce.c	signals: what has changed and happened
 *	call.c		calls, and the answers to those that only read
 *	objects.c	of these, the two that are large
 *	action.c	the others, on their way through the reader or the runner
 *	action_auth.c	may the caller? Root, or whom polkit allows
 */
#ifndef CM_DBUSD_SERVICE_H
#define CM_DBUSD_SERVICE_H

#include "base/list.h"
#include "daemons/cmirror-dbusd/bus.h"
#include "daemons/cmirror-dbusd/call_queue.h"
#include "daemons/cmirror-dbusd/feed.h"

#define SERVICE_FRESH_MS	10000u	/* an older report is not shown */
#define ACTION_ID_BYTES		65U
#define RESULTS_KEPT		32U

struct service {
	struct loop *loop;
	struct feed feed;
	struct bus bus;		/* opened with the first scene: no call comes before */
	struct scene *scene;
	DBusMessage *objects;	/* the answer to GetManagedObjects of this scene, or NULL */
	struct list waiters;	/* for it; these three lists are of call_queue.h */
	struct {
		struct feed feed;	/* a reader of its own: other nodes may be slow */
		struct list waiters;
		char *json;		/* or NULL, because of @err */
		struct cm_errmsg err;
		uint64_t expiry_ms;
	} cluster;

	struct loop_timer tick;		/* from now on the next scene may be shown */
	struct loop_timer stale;
	bool is_due;			/* the tick has come */
	struct {
		bool is_there;
		struct answer answer;
		struct report *report;
	} next;				/* an answer that waits for the tick */

	bool is_watching;		/* since a moment ago: what is in a report is news */
	uint64_t life, event_last;	/* of the last report */

	struct list actions;
	struct action *ordered;	/* with the reader; NULL also when its caller has gone */
	struct feed runner;
	struct action *running;	/* likewise, with the runner */
	struct loop_timer action_timer;
	struct result {
		char id[ACTION_ID_BYTES];
		DBusMessage *reply;
	} result[RESULTS_KEPT];	/* of the last actions with an id, the newest first */

	bool was_ready;
	struct cm_errmsg why;	/* the loop was stopped with 1 */
};

/* @fd: of reader_start(). Returns 0 or negative errno. */
int service_open(struct service *s, struct loop *loop, int fd) CM_MUST_CHECK;
void service_close(struct service *s);
/* Give the reader its next order, if it has none. */
void service_pump(struct service *s);

/* ---- announce.c ---- */

/* @before may be NULL. Signals for @report, which need not be that of s->scene, or NULL. */
void announce(struct service *s, const struct scene *before, const struct report *report);

/* ---- call.c ---- */

void call_take(void *service, DBusMessage *call);

/* ---- objects.c ---- */

void objects_ask(struct service *s, struct list *waiters, const struct caller *caller);
/* To those who wait, as long as the bus is idle. */
void objects_send(void *service);
void objects_forget(struct service *s);	/* the scene is another */
void objects_drop(struct service *s);	/* the callers have gone */

/* ---- action.c ---- */

enum action_stage {
	ACTION_USER,	/* the bus is asked who the caller is */
	ACTION_POLKIT_QUEUED,
	ACTION_POLKIT,	/* and polkit whether that one may */
	ACTION_QUEUED,
	ACTION_ORDERED,
	ACTION_RUNNING,	/* a command, in place of ACTION_ORDERED and ACTION_DONE */
	ACTION_DONE,	/* its reply waits for a scene that shows what it did */
};

struct action {
	struct queued_call call;
	struct service *service;
	struct caller caller;
	const char *method;		/* its name */
	char name[REPORT_TEXT_BYTES];	/* of the mirror or array */
	char id[ACTION_ID_BYTES];	/* by which the caller can ask again, or "" */
	struct order order;
	bool is_interactive;
	uint32_t uid;			/* after ACTION_USER */
	enum action_stage stage;
	uint32_t serial;		/* of our question, in ACTION_USER and ACTION_POLKIT */
	uint64_t until_ms;		/* of this stage */
};

static inline struct action *action_at(struct list *link)
{
	return list_entry(link, struct action, call.link);
}

void actions_open(struct service *s);
/* Forget all, without a reply. */
void actions_drop(struct service *s);
/* @call is one of @method, with the right signature. A command has no @mirror. */
void action_begin(struct service *s, const struct caller *caller, const struct method *method,
		  const struct report_mirror *mirror, DBusMessage *call);
/* The reply to GetResult: that of the action @id, or an error that says why there is none. */
DBusMessage *action_result(const struct service *s, const struct caller *caller, const char *id);
void action_results_free(struct service *s);
/* The reader is idle. */
void actions_order(struct service *s);
/* Give the runner its next command, if it has none. */
void actions_run(struct service *s);
/* There is a new scene. */
void actions_shown(struct service *s);

void action_enter(struct action *action, enum action_stage stage);
/* Reply with the error @name, and end it. */
void action_fail(struct action *action, const char *name, const char *fmt, ...) CM_PRINTF(3, 4);

/* ---- action_auth.c ---- */

/* Ends in ACTION_QUEUED or action_fail(), later. */
void auth_begin(struct action *action);
/* Asks polkit about the actions that wait for that, as far as there is room. */
void auth_continue(struct service *s);
void auth_reply(void *service, DBusMessage *reply);
/* Nobody waits for polkit's answer any more. */
void auth_cancel(const struct action *action);

#endif
