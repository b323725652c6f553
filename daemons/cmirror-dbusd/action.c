/* SPDX-License-Identifier: GPL-2.0-only */
/* action.c - calls that change something or need root: through enum action_stage to their reply. */
#include "daemons/cmirror-dbusd/service.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/cmirror-dbusd/command.h"
#include "lib/daemon/lg.h"

/* Less than the 25 s of most clients: what they have given up is not begun later. */
#define WAIT_MS		15000u
#define PERSON_WAIT_MS	300000u	/* for a password */
#define LOOK_EVERY_MS	500u

/* Only those of authorized callers are kept, so that nobody else can displace them. */
static void result_keep(const struct action *action, DBusMessage *reply)
{
	struct result *result = action->service->result;

	if (!*action->id || action->stage < ACTION_QUEUED)
		return;
	if (result[RESULTS_KEPT - 1].reply)
		dbus_message_unref(result[RESULTS_KEPT - 1].reply);
	memmove(result + 1, result, (RESULTS_KEPT - 1) * sizeof(*result));
	memcpy(result->id, action->id, sizeof(result->id));
	result->reply = dbus_message_ref(reply);
}

DBusMessage *action_result(const struct service *s, const struct caller *caller, const char *id)
{
	for (struct list *link = s->actions.next; *id && link != &s->actions; link = link->next)
		if (!strcmp(action_at(link)->id, id))
			return msg_error(caller, IFACE_ERROR_PENDING, "that call has not ended");
	for (size_t i = 0; i < RESULTS_KEPT && s->result[i].reply; i++)
		if (!strcmp(s->result[i].id, id))
			return msg_return_again(caller, s->result[i].reply);
	return msg_error(caller, IFACE_ERROR_UNKNOWN_ID, "the service does not know that call");
}

void action_results_free(struct service *s)
{
	for (size_t i = 0; i < RESULTS_KEPT && s->result[i].reply; i++)
		dbus_message_unref(s->result[i].reply);
}

static void action_end(struct action *action, DBusMessage *reply)
{
	struct service *s = action->service;

	if (reply) {
		result_keep(action, reply);
		bus_reply(&s->bus, &action->caller, reply);
	}
	if (s->ordered == action)
		s->ordered = NULL;
	if (s->running == action)
		s->running = NULL;
	list_del(&action->call.link);
	free(action);
}

void action_fail(struct action *action, const char *name, const char *fmt, ...)
{
	struct cm_errmsg err;
	va_list args;

	va_start(args, fmt);
	cm_err_setv(&err, fmt, args);
	va_end(args);
	action_end(action, msg_error(&action->caller, name, "%s of %s: %s", action->method,
				     action->name, err.text));
}

void action_enter(struct action *action, enum action_stage stage)
{
	uint64_t now_ms = loop_now_ms(action->service->loop);

	if ((stage == ACTION_POLKIT_QUEUED || stage == ACTION_POLKIT) && action->is_interactive)
		action->until_ms = now_ms + PERSON_WAIT_MS;
	else if (stage == ACTION_DONE)
		action->until_ms = LOOP_NEVER;	/* a scene comes, if only that of silence */
	else if (stage == ACTION_USER || (stage == ACTION_QUEUED && action->is_interactive))
		action->until_ms = now_ms + WAIT_MS;
	else if (stage == ACTION_ORDERED)
		action->until_ms = now_ms + SERVICE_FRESH_MS;
	else if (stage == ACTION_RUNNING)
		action->until_ms = now_ms + COMMAND_TIMEOUT_S * 1000ull + WAIT_MS;
	action->stage = stage;
}

static void on_timer(void *ctx, uint64_t now_ms)
{
	static const char *const why[] = {
		[ACTION_USER] = "the bus did not identify the caller; nothing was done",
		[ACTION_POLKIT_QUEUED] = "polkit is busy with other calls; nothing was done",
		[ACTION_POLKIT] = "polkit does not answer; nothing was done",
		[ACTION_QUEUED] = "the request timed out in the queue; nothing was done",
		[ACTION_ORDERED] = "cmirrord does not answer; the request may still take effect",
		[ACTION_RUNNING] = "cmirrorctl does not finish; the request may still take effect",
	};
	struct service *s = ctx;
	struct list *link, *ahead;
	struct action *action;

	list_for_each_safe(link, ahead, &s->actions) {
		action = action_at(link);
		if (action->until_ms > now_ms)
			continue;
		if (action->stage == ACTION_POLKIT)
			auth_cancel(action);
		action_fail(action, DBUS_ERROR_TIMEOUT, "%s", why[action->stage]);
	}
	auth_continue(s);
	if (!list_empty(&s->actions))
		loop_timer_set(s->loop, &s->action_timer, now_ms + LOOK_EVERY_MS);
}

void actions_open(struct service *s)
{
	list_init(&s->actions);
	s->action_timer = (struct loop_timer){ .fn = on_timer, .ctx = s };
}

void actions_drop(struct service *s)
{
	while (!list_empty(&s->actions))
		action_end(action_at(s->actions.next), NULL);
}

/* ---- the call ---- */

/* @iter is at the options. As in UDisks2, those that are not known are ignored. */
static void options_take(struct action *action, DBusMessageIter *iter)
{
	DBusMessageIter all, entry, value;
	dbus_bool_t is_set;
	const char *key, *id;

	for (dbus_message_iter_recurse(iter, &all); dbus_message_iter_get_arg_type(&all);
	     (void)dbus_message_iter_next(&all)) {
		dbus_message_iter_recurse(&all, &entry);
		dbus_message_iter_get_basic(&entry, &key);
		(void)dbus_message_iter_next(&entry);
		dbus_message_iter_recurse(&entry, &value);
		if (!strcmp(key, "auth.no_user_interaction") &&
		    dbus_message_iter_get_arg_type(&value) == DBUS_TYPE_BOOLEAN) {
			dbus_message_iter_get_basic(&value, &is_set);
			action->is_interactive &= !is_set;
		} else if (!strcmp(key, "id") && order_is_command(&action->order) &&
			   dbus_message_iter_get_arg_type(&value) == DBUS_TYPE_STRING) {
			dbus_message_iter_get_basic(&value, &id);
			if (strlen(id) < sizeof(action->id))
				memcpy(action->id, id, strlen(id) + 1);
		}
	}
}

/* A name that does not fit leaves the target empty, and so invalid. */
static void target_take(struct action *action, DBusMessageIter *iter)
{
	const char *target;

	dbus_message_iter_get_basic(iter, &target);
	(void)dbus_message_iter_next(iter);
	if (snprintf(action->name, sizeof(action->name), "%s", target) < (int)sizeof(action->name))
		memcpy(action->order.target, action->name, sizeof(action->order.target));
}

static void arguments_take(struct action *action, enum method_id id, DBusMessage *call)
{
	static const enum order_kind kinds[METHOD_COUNT] = {
		[METHOD_PAUSE] = ORDER_PAUSE,
		[METHOD_RESUME] = ORDER_RESUME,
		[METHOD_LIMIT] = ORDER_LIMIT,
		[METHOD_DUMP] = ORDER_DUMP,
		[METHOD_OFFLINE] = ORDER_OFFLINE,
		[METHOD_ONLINE] = ORDER_ONLINE,
		[METHOD_SCRUB] = ORDER_SCRUB,
	};
	DBusMessageIter iter;

	action->order.kind = kinds[id];
	CM_ASSERT(action->order.kind != ORDER_REPORT);
	(void)dbus_message_iter_init(call, &iter);
	if (id == METHOD_LIMIT) {
		dbus_message_iter_get_basic(&iter, &action->order.bytes_s);
		(void)dbus_message_iter_next(&iter);
	} else if (order_is_command(&action->order)) {
		target_take(action, &iter);
	}
	action->is_interactive = dbus_message_get_allow_interactive_authorization(call);
	options_take(action, &iter);
}

/* Refuses the last action that has not begun, which may be @new itself. */
static void replace_last(struct action *new)
{
	struct list *link = new->service->actions.prev;

	while (action_at(link)->stage > ACTION_QUEUED)
		link = link->prev;
	if (action_at(link) != new)
		auth_begin(new);
	if (action_at(link)->stage == ACTION_POLKIT)
		auth_cancel(action_at(link));
	action_fail(action_at(link), DBUS_ERROR_LIMITS_EXCEEDED, "too many calls are pending");
}

void action_begin(struct service *s, const struct caller *caller, const struct method *method,
		  const struct report_mirror *mirror, DBusMessage *call)
{
	struct action *action = calloc(1, sizeof(*action));
	size_t count;

	must(action);
	action->service = s;
	action->caller = *caller;
	action->method = method->name;
	if (mirror) {
		memcpy(action->name, mirror->name, sizeof(mirror->name));
		memcpy(action->order.uuid, mirror->uuid, sizeof(action->order.uuid));
	}
	arguments_take(action, method->id, call);
	count = call_queue_add(&s->actions, &action->call, action->caller.name);
	if (count == 1)
		loop_timer_set(s->loop, &s->action_timer, loop_now_ms(s->loop) + LOOK_EVERY_MS);

	if (!order_is_rate(action->order.bytes_s))
		action_fail(action, DBUS_ERROR_INVALID_ARGS, "the rate must be 0 (no limit), or %u "
			    "to %llu bytes a second", ORDER_RATE_MIN_BYTES_S,
			    REPORT_RATE_MAX_BYTES_S);
	else if (order_is_command(&action->order) && !command_is_valid(&action->order))
		action_fail(action, DBUS_ERROR_INVALID_ARGS, "expected %s",
			    method->id == METHOD_SCRUB ? "VG/LV" : "one @tag, PV path or PV UUID");
	else if (count > CALL_QUEUE_MAX)
		replace_last(action);
	else
		auth_begin(action);
}

/* ---- the reader and the runner ---- */

static const char *error_name(int result)
{
	switch (result) {
	case -ENOENT:
		return DBUS_ERROR_UNKNOWN_OBJECT;
	case -EINVAL:
		return DBUS_ERROR_INVALID_ARGS;
	case -EFBIG:
		return DBUS_ERROR_LIMITS_EXCEEDED;
	case -ETIMEDOUT:
		return DBUS_ERROR_TIMEOUT;
	case CM_E_CLU_VERSION:
	case -EOPNOTSUPP:
		return DBUS_ERROR_NOT_SUPPORTED;
	case -EAGAIN:
		return IFACE_ERROR_TRY_AGAIN;
	case -ECONNREFUSED:
		return IFACE_ERROR_UNAVAILABLE;
	default:
		return DBUS_ERROR_FAILED;
	}
}

static void action_answered(struct action *action, const struct answer *answer, char *text)
{
	DBusMessageIter iter;
	DBusMessage *reply;

	if (answer->result) {
		action_fail(action, error_name(answer->result), "%s", answer->err.text);
	} else if (action->order.kind == ORDER_DUMP || order_is_command(&action->order)) {
		reply = msg_return(&action->caller, &iter);
		text_mend(text);
		msg_put_text(&iter, text);
		action_end(action, reply);
	} else {
		action_enter(action, ACTION_DONE);
	}
}

static void on_answer(void *ctx, const struct answer *answer, void *body)
{
	struct service *s = ctx;
	struct action *action = s->ordered;

	s->ordered = NULL;
	if (action)
		action_answered(action, answer, body);
	free(body);
	service_pump(s);
}

/* The first that waits for the runner, or for the reader; or NULL. It is logged as begun. */
static struct action *queued_take(struct service *s, bool is_command)
{
	struct action *action;
	struct list *link;

	list_for_each(link, &s->actions) {
		action = action_at(link);
		if (action->stage != ACTION_QUEUED ||
		    order_is_command(&action->order) != is_command)
			continue;
		if (action->order.kind == ORDER_LIMIT)
			lg_info("user %u: %s of %s to %" PRIu64, action->uid, action->method,
				action->name, action->order.bytes_s);
		else
			lg_info("user %u: %s of %s", action->uid, action->method, action->name);
		action_enter(action, is_command ? ACTION_RUNNING : ACTION_ORDERED);
		return action;
	}
	return NULL;
}

void actions_order(struct service *s)
{
	s->ordered = queued_take(s, false);
	if (s->ordered)
		feed_order(&s->feed, &s->ordered->order, on_answer, s);
}

static void on_command_end(void *ctx, const struct answer *answer, void *body)
{
	struct service *s = ctx;

	if (answer->result)
		lg_warn("cmirrorctl: %s", answer->err.text);
	if (s->running)
		action_answered(s->running, answer, body);
	free(body);
	actions_run(s);
}

void actions_run(struct service *s)
{
	if (feed_is_busy(&s->runner))
		return;
	s->running = queued_take(s, true);
	if (s->running)
		feed_order(&s->runner, &s->running->order, on_command_end, s);
}

void actions_shown(struct service *s)
{
	struct list *link, *ahead;
	struct action *action;

	list_for_each_safe(link, ahead, &s->actions) {
		action = action_at(link);
		if (action->stage == ACTION_DONE)
			action_end(action, msg_return(&action->caller, NULL));
		else if (action->stage == ACTION_QUEUED && s->scene->state != SCENE_RUNNING)
			action_fail(action, IFACE_ERROR_UNAVAILABLE, "%s", s->scene->why.text);
	}
}
