/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

#include <errno.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/autostart.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/temporary.h"
#include "lib/report/reply.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/ops/cmlvm_agent.h"
#include "tools/cmlvm/ops/cmlvm_users.h"

/* An activation may wait for a joiner's transfer or for fencing on each node in turn. */
#define CALL_TIMEOUT_S 180
#define CHANGE_REPEATS 16
#define FULL_PAUSES 150
#define FULL_PAUSE_MS 2000
#define STATUS_TIMEOUT_S 10
#define OTHERS_MAX 16

static int result_of(const struct object *node)
{
	return (int)strtol(object_get(node, "result"), NULL, 10);
}

/* What is wrong with the cluster as a whole each node says in words of its own. */
static bool is_of_cluster(int code)
{
	return code == CM_E_CLU_VERSION || code == CM_E_CLU_NO_QUORUM ||
	       code == CM_E_CLU_NO_FENCING;
}

static bool is_told(const struct object *first, const struct object *node)
{
	return !strcmp(object_get(node, "text"), object_get(first, "text")) ||
	       (result_of(node) == result_of(first) && is_of_cluster(result_of(node)));
}

static void error_print(int rc, const struct cm_errmsg *err)
{
	char here[128] = "";

	(void)gethostname(here, sizeof(here) - 1);
	if (rc == -ECONNREFUSED)
		fprintf(stderr,
			"  clvmd does not run on this node, %s: start it: systemctl start clvmd\n",
			here);
	else
		fprintf(stderr, "  %s\n", err->text[0] ? err->text : cm_strerror(rc));
}

/* The daemon's first line tells of the first node that has failed, and of all that say the same. */
static void others_print(const struct reply *answer)
{
	const struct object *first = NULL;
	unsigned int count = 0;

	REPLY_EACH(node, answer, "node") {
		const char *name = object_get(node, "name");

		if (!object_number(node, "node") || !result_of(node))
			continue;
		first = first ?: node;
		if (!is_told(first, node) && count++ < OTHERS_MAX)
			fprintf(stderr, "  %.63s: %.440s\n", *name ? name : "?",
				object_get(node, "text"));
	}
}

/* The verb and the mirror it is for, in @request of CTL_REQ_MAX bytes. */
static int request_begin(char *request, const char *verb, const char *vg, const char *lv)
{
	int rc;

	snprintf(request, CTL_REQ_MAX, "%s", verb);
	rc = ctl_req_add(request, CTL_REQ_MAX, "vg", vg);
	return rc ? rc : ctl_req_add(request, CTL_REQ_MAX, "lv", lv);
}

static int request_send(const char *request, struct reply *answer, struct cm_errmsg *err)
{
	int rc;

	do {
		reply_free(answer);
		rc = ctl_client_call(CLVMD_SOCKET, request, CALL_TIMEOUT_S, reply_add, answer, err);
	} while (agent_may_repeat(rc));
	return rc;
}

static bool is_lock_conflict(int rc)
{
	return rc == -EAGAIN || rc == -ETXTBSY;
}

/* With @awaited, the request outlasts temporary activations of that LV on other nodes. */
static int request_run(const char *verb, const char *vg, const char *lv, const char *more,
		       const struct vg_lv *awaited, bool is_for_user)
{
	REPLY_AUTO answer = {};
	struct cm_errmsg err = { "" };
	char request[CTL_REQ_MAX];
	int rc = request_begin(request, verb, vg, lv);

	if (!rc) {
		size_t used = strlen(request);

		snprintf(request + used, sizeof(request) - used, "%s", more);
		rc = request_send(request, &answer, &err);
	}
	/* One may also have ended just now. */
	for (enum users_wait wait = USERS_LEFT; awaited && is_lock_conflict(rc);) {
		enum users_wait before = wait;

		wait = users_await_temporary(awaited, UINT32_MAX, is_for_user);
		if (wait > USERS_LEFT || (wait == USERS_NONE && before == USERS_NONE))
			break;
		rc = request_send(request, &answer, &err);
	}
	if (rc)
		error_print(rc, &err);
	if (rc && rc != -ETXTBSY)	/* a node has it exclusively, and so all others fail */
		others_print(&answer);
	return rc;
}

int clvmd_request(const char *verb, const char *vg, const char *lv, const char *more)
{
	return request_run(verb, vg, lv, more, NULL, false);
}

int clvmd_status(struct reply *status, struct cm_errmsg *err)
{
	int r = reply_ask(status, CLVMD_SOCKET, "status", STATUS_TIMEOUT_S, err);

	return !r && !status->count ? -EPROTO : r;
}

int clvmd_ping(void)
{
	struct cm_errmsg err = { "" };
	REPLY_AUTO status = {};
	int rc = clvmd_status(&status, &err);

	if (rc) {
		error_print(rc, &err);
	} else if (!object_number(status.object, "quorate")) {
		fprintf(stderr, "  %s: no quorum: bring back the other nodes or their network.\n",
			object_get(status.object, "node_name"));
		rc = CM_E_CLU_NO_QUORUM;
	} else if (*object_get(status.object, "warning")) {
		fprintf(stderr, "  %s\n", object_get(status.object, "warning"));
		rc = CM_E_CLU_VERSION;
	}
	return rc;
}

/* A resource agent waits for a clvmd that is being restarted. */
static bool status_await(struct reply *status)
{
	struct cm_errmsg ignored;
	int rc;

	do {
		reply_free(status);
		rc = clvmd_status(status, &ignored);
	} while (agent_may_repeat(rc));
	return !rc;
}

/* Tells whether the value of @key for that LV, or with a NULL @vg for any, matches @pattern. */
static bool lv_matches(const char *vg, const char *lv, const char *key, const char *pattern)
{
	REPLY_AUTO status = {};

	if (!status_await(&status))
		return false;
	REPLY_EACH(mirror, &status, "mirror")
		if ((!vg || (!strcmp(object_get(mirror, "vg"), vg) &&
			     !strcmp(object_get(mirror, "lv"), lv))) &&
		    !fnmatch(pattern, object_get(mirror, key), 0))
			return true;
	return false;
}

bool clvmd_is_active(const char *vg, const char *lv)
{
	return lv_matches(vg, lv, "nodes", "?*");
}

bool clvmd_is_exclusive(const char *vg, const char *lv)
{
	return lv_matches(vg, lv, "exclusive", "1");
}

bool clvmd_has_several_nodes(const char *vg, const char *lv)
{
	return lv_matches(vg, lv, "nodes", "*,*");
}

bool clvmd_is_for_all_nodes(const char *vg, const char *lv)
{
	return lv_matches(vg, lv, "scope", "all");
}

bool clvmd_is_running(void)
{
	REPLY_AUTO status = {};

	return status_await(&status);
}

int clvmd_activate(const struct vg_lv *lv, enum clvmd_scope scope, enum clvmd_access access,
		   const char *mode)
{
	static const char *const more[] = {
		[CLVMD_LOCAL] = " mode=shared scope=local",
		[CLVMD_ALL] = " mode=shared scope=all",
		[CLVMD_LOCAL_AUTO] = " mode=shared scope=local auto=1",
		[CLVMD_EXCLUSIVE] = " scope=local own=exclusive",
		[CLVMD_EXCLUSIVE_AUTO] = " scope=local own=exclusive auto=1",
		[CLVMD_EXCLUSIVE_NOSYNC] = " scope=local own=exclusive sync=1",
		[CLVMD_PRIVATE] = " scope=local own=" TEMPORARY_OWN_COMMAND,
		[CLVMD_PRIVATE_EXCLUSIVE] = " scope=local own=" TEMPORARY_OWN_COMMAND_EXCLUSIVE,
	};
	static const char *const access_arg[] = {
		[CLVMD_BY_LISTS] = "", [CLVMD_READ_WRITE] = " access=rw",
		[CLVMD_READ_ONLY] = " access=ro",
	};
	char args[224];

	snprintf(args, sizeof(args), "%s%s%s%s%s%s%s", more[scope], access_arg[access],
		 *lv->dm_uuid ? " dm_uuid=" : "", lv->dm_uuid, mode ? " activation_mode=" : "",
		 mode ? mode : "", getenv(AUTOSTART_VARIABLE) ? " autostart=1" : "");
	return request_run("activate", lv->vg, lv->lv, args, lv, scope < CLVMD_PRIVATE);
}

int clvmd_deactivate(const char *vg, const char *lv, enum clvmd_scope scope)
{
	return clvmd_request("deactivate", vg, lv,
			     scope == CLVMD_ALL ? " scope=all" : " scope=local");
}

int clvmd_monitor(const char *vg, const char *lv, bool is_on)
{
	return clvmd_request("monitor", vg, lv, is_on ? " on=1" : " on=0");
}

int clvmd_refresh(const char *vg, const char *lv)
{
	return clvmd_request("refresh", vg, lv, "");
}

int clvmd_initlog(const struct vg_lv *lv)
{
	char args[128];

	snprintf(args, sizeof(args), " sync=0%s%s", *lv->dm_uuid ? " dm_uuid=" : "", lv->dm_uuid);
	return clvmd_request("initlog", lv->vg, lv->lv, args);
}

static int change_request(const struct lv_change *change, size_t count, char *request)
{
	int rc = count > 1 ? lv_change_encode_set(change, count, request) :
			     lv_change_encode(change, request);

	if (rc == -EINVAL)
		fputs("  An argument with a tab or a newline cannot be passed on.\n", stderr);
	else if (rc && count > 1)
		fputs("  The command is too long for a set: name the PVs by a tag.\n", stderr);
	else if (rc)
		fprintf(stderr, "  The command is too long for a mirror: at most %u characters.\n",
			CTL_REQ_MAX / 2);
	return rc;
}

/* What the stock command says only because clvmd keeps it from the devices and locks, and because
 * settings of ours go after the user's. */
static bool is_noise(const char *line)
{
	static const char *const noise[] = {
		"Activation disabled", " lock in lvmlockd",
		" LV may require refresh", "Conversion starts after activation",
		"Unable to read sync percent",
		"Unable to determine mirror sync status",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(noise); i++)
		if (strstr(line, noise[i]))
			return true;
	return false;
}

/* Stock lvm's answers go to stdout, its warnings, and all it says of a failure, to stderr. */
static void lines_print(const struct change_listener *listener, const struct reply *answer, int rc,
			const char *said)
{
	ARGS_AUTO lines = {};

	/* Stock lvm warns of a missing PV each time it looks at it. */
	REPLY_EACH(object, answer, "line")
		for (size_t i = 0; i < object->count; i++)
			if (!strcmp(object->pair[i].key, "line"))
				args_add_once(&lines, object->pair[i].value);
	for (size_t i = 0; i < lines.count; i++) {
		const char *line = lines.word[i] + strspn(lines.word[i], " ");

		if (is_noise(line) || (rc && strstr(said, line)))
			continue;
		if (!rc && listener && listener->line)
			listener->line(listener->ctx, line);
		else
			fprintf(rc || !strncmp(line, "WARNING: ", 9) ? stderr : stdout, "  %s\n",
				line);
	}
}

/*
 * A change may wait for a path or for fencing longer than anybody here. clvmd's own words say when
 * it is over; without an answer, which is when the socket is named, it is not.
 */
static void change_error_print(const struct lv_change *change, int rc,
			       const struct cm_errmsg *err)
{
	if (rc != -ETIMEDOUT || change->is_test || !strstr(err->text, CLVMD_SOCKET)) {
		error_print(rc, err);
		return;
	}
	fprintf(stderr,
		"  The change of %s/%s is still in progress: do not repeat it; `cmirrorctl status` "
		"and clvmd's journal say what it waits for.\n",
		change->vg, change->lv);
}

/* After giving way to an extension, the change's first freeze may still be ending: -EAGAIN. */
static int change_repeat(const char *request, struct reply *answer, struct cm_errmsg *err)
{
	int repeats = 0, pauses = 0;

	for (;;) {
		int rc = request_send(request, answer, err);

		if (interrupts_seen())
			return rc;
		if ((rc == LV_CHANGE_E_FULL || (pauses && rc == -EAGAIN)) && pauses++ < FULL_PAUSES)
			(void)poll(NULL, 0, FULL_PAUSE_MS);
		else if (rc != LV_CHANGE_E_REPEAT || repeats++ == CHANGE_REPEATS)
			return rc;
	}
}

static bool room_read(const struct reply *answer, struct clvmd_room *room)
{
	struct clvmd_room read;

	if (!answer->count || sscanf(object_get(answer->object, "room"), "%" SCNu64 " %" SCNu32,
				     &read.len_sect, &read.region_sect) != 2 || !read.len_sect)
		return false;
	*room = read;
	return true;
}

int clvmd_change(const struct lv_change *change, size_t count,
		 const struct change_listener *listener)
{
	REPLY_AUTO answer = {};
	struct cm_errmsg err = { "" };
	char request[CTL_REQ_MAX];
	int rc = change_request(change, count, request);

	if (rc)
		return rc;
	if (!change->is_test)	/* it would go on without us, and nobody would hear its end */
		interrupts_defer();
	rc = change_repeat(request, &answer, &err);
	/* Another node may have taken the same step. */
	if (rc == -EALREADY && change->kind && !strcmp(change->kind, "move"))
		rc = 0;
	if (rc && listener && listener->room && room_read(&answer, listener->room))
		return rc;
	lines_print(listener, &answer, rc, err.text);
	if (rc) {
		change_error_print(change, rc, &err);
		others_print(&answer);
	}
	return rc;
}
