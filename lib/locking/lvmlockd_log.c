/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lvmlockd_log.c - a request is three lines, with those of other clients between them:
 *
 *	TIME recv lvremove[1048] cl 29 lock lv "vg" mode ex flags 1
 *	TIME S lvm_vg R LV_UUID action lock ex
 *	TIME send lvremove[1048] cl 29 lock lv rv -11
 *
 * The second names no client; a lockspace takes its requests in the order in which they came.
 * From 2.03.25, and from 2.03.31:
 *
 *	TIME recv lvremove[1048] cl 29 lock_ex lv "vg" flags 1
 *	TIME lvm_vg:LV_UUID action lock ex
 *	TIME send lvremove[1048] cl 29 lock_ex lv rv -11
 *
 *	TIME recv lvremove[1048][29] lock_ex_lv vg=vg lv=data:LV_UUID opts=1
 *	TIME lvm_vg:LV_UUID action lock ex
 *	TIME send lvremove[1048][29] lock_ex_lv result -11
 *
 * The format is recognized by line, since the running lvmlockd may be older than the installed LVM.
 */
#include "lib/locking/lvmlockd_log.h"

#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define OPEN_MAX 32u	/* requests without an answer; the oldest is forgotten */

struct request {
	unsigned int client;
	char op[16], object[4], mode[4];
	struct lvmlockd_event event;
};

struct open {
	unsigned int count;
	struct request at[OPEN_MAX];	/* oldest first */
};

static void open_drop(struct open *open, unsigned int i)
{
	open->count--;
	memmove(&open->at[i], &open->at[i + 1], (open->count - i) * sizeof(*open->at));
}

static unsigned int open_find(const struct open *open, unsigned int client)
{
	unsigned int i = 0;

	while (i < open->count && open->at[i].client != client)
		i++;
	return i;
}

/* Moves the last two letters of "lock_ex_lv" or "lock_ex" to @suffix. */
static void suffix_split(char *op, char suffix[4])
{
	char *at = strrchr(op, '_');

	if (!at || strlen(at) != 3)
		return;
	memcpy(suffix, at + 1, 3);
	*at = '\0';
}

static bool recv_parse(const char *line, struct request *rq)
{
	struct lvmlockd_event *e = &rq->event;

	if (sscanf(line, "recv %31[a-z][%9u][%9u] %15s vg=%127s", e->command, &e->pid, &rq->client,
		   rq->op, e->vg) == 5)
		suffix_split(rq->op, rq->object);
	else if (sscanf(line, "recv %31[a-z][%9u] cl %9u %15s %3s \"%127[^\"]\" mode %3s",
			e->command, &e->pid, &rq->client, rq->op, rq->object, e->vg, rq->mode) < 6)
		return false;
	if (!strcmp(rq->op, "unlock"))
		(void)snprintf(rq->op, sizeof(rq->op), "lock_un");
	if (!strncmp(rq->op, "lock_", 5))
		suffix_split(rq->op, rq->mode);
	return true;
}

static void recv_take(struct open *open, const char *line)
{
	struct request rq = { .client = 0 };
	unsigned int i;

	if (!recv_parse(line, &rq))
		return;
	i = open_find(open, rq.client);
	if (i < open->count)
		open_drop(open, i);
	if (open->count == OPEN_MAX)
		open_drop(open, 0);
	open->at[open->count++] = rq;
}

static void action_take(struct open *open, const char *line)
{
	char vg[128], uuid[39], op[16], mode[4];

	if ((sscanf(line, "S lvm_%127s R %38s action %15s %3s", vg, uuid, op, mode) != 4 &&
	     sscanf(line, "lvm_%127[^: ]:%38s action %15s %3s", vg, uuid, op, mode) != 4) ||
	    strlen(uuid) != sizeof(uuid) - 1)
		return;
	for (struct request *rq = open->at; rq < open->at + open->count; rq++) {
		if (*rq->event.lv_uuid || strcmp(rq->object, "lv") || strcmp(rq->op, op) ||
		    strcmp(rq->mode, mode) || strcmp(rq->event.vg, vg))
			continue;
		memcpy(rq->event.lv_uuid, uuid, sizeof(uuid));
		return;
	}
}

/* False: not worth telling. */
static bool kind_find(struct request *rq, int result)
{
	struct lvmlockd_event *e = &rq->event;
	bool is_lv_lock = *e->lv_uuid && !strcmp(rq->op, "lock");

	if (is_lv_lock && (result == -EAGAIN || result == -EEXIST))
		e->kind = LVMLOCKD_LV_REFUSED;
	else if (is_lv_lock && !result && !strcmp(rq->mode, "un") && strstr(e->command, "change"))
		e->kind = LVMLOCKD_LV_UNLOCKED;
	else if (!strcmp(rq->op, "stop") && result == -EBUSY)
		e->kind = LVMLOCKD_STOP_REFUSED;
	else if (!strcmp(rq->op, "update") && !strcmp(e->command, "vgcfgrestore"))
		e->kind = LVMLOCKD_VG_RESTORED;
	else
		return false;
	return true;
}

static bool send_take(struct open *open, const char *line, struct lvmlockd_event *event)
{
	unsigned int client, i;
	bool is_event;
	int result;

	if (sscanf(line, "send %*s cl %9u %*s %*s rv %9d", &client, &result) != 2 &&
	    sscanf(line, "send %*[a-z][%*u][%9u] %*s result %9d", &client, &result) != 2)
		return false;
	i = open_find(open, client);
	if (i == open->count)
		return false;
	is_event = kind_find(&open->at[i], result);
	*event = open->at[i].event;
	open_drop(open, i);
	return is_event;
}

void lvmlockd_log_read(char *text, void (*fn)(void *ctx, const struct lvmlockd_event *event),
		       void *ctx)
{
	struct open open = { .count = 0 };
	struct lvmlockd_event event;

	for (char *line; (line = strsep(&text, "\n"));) {
		int64_t time_s = strtoll(line, &line, 10);

		line += *line == ' ';
		recv_take(&open, line);
		action_take(&open, line);
		if (!send_take(&open, line, &event))
			continue;
		event.time_s = time_s;
		fn(ctx, &event);
	}
}
