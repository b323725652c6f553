/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_clvmd.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"

/* An activation may wait for a joiner's transfer or for fencing on each node in turn. */
#define CALL_TIMEOUT_S 180
#define PING_TIMEOUT_S 10

struct node_result {
	int nodeid;
	int result;
	char name[64];
	char text[512];
};

/*
 * The reply while it arrives: only the object being read is kept, failed ones are printed at its
 * end. The daemon's first line tells of the first one, and names all that say the same.
 */
struct reply {
	struct node_result now, first;
	unsigned int other_count;
	char other[16][512];
	struct args line; /* of the stock command that a change ran */
	struct clvmd_room room;
};

/* What is wrong with the cluster as a whole each node says in words of its own. */
static bool is_of_cluster(int code)
{
	return code == CM_E_CLU_VERSION || code == CM_E_CLU_NO_QUORUM ||
	       code == CM_E_CLU_NO_FENCING;
}

static bool is_told(const struct reply *reply, const struct node_result *now)
{
	return !strcmp(now->text, reply->first.text) ||
	       (now->result == reply->first.result && is_of_cluster(now->result));
}

static void node_report(struct reply *reply)
{
	struct node_result *now = &reply->now;

	if (now->nodeid && now->result) {
		if (!reply->first.nodeid)
			reply->first = *now;
		else if (!is_told(reply, now) && reply->other_count < CM_ARRAY_COUNT(reply->other))
			snprintf(reply->other[reply->other_count++], sizeof(reply->other[0]),
				 "%s: %.440s", now->name[0] ? now->name : "?", now->text);
	}
	memset(now, 0, sizeof(*now));
}

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct reply *reply = ctx;
	struct node_result *now = &reply->now;

	if (!*key || !strcmp(key, "node"))
		node_report(reply);
	if (!strcmp(key, "node"))
		now->nodeid = (int)strtol(value, NULL, 10);
	else if (!strcmp(key, "name"))
		snprintf(now->name, sizeof(now->name), "%s", value);
	else if (!strcmp(key, "result"))
		now->result = (int)strtol(value, NULL, 10);
	else if (!strcmp(key, "text"))
		snprintf(now->text, sizeof(now->text), "%s", value);
	else if (!strcmp(key, "line"))
		args_add(&reply->line, value);
	else if (!strcmp(key, "room") &&
		 sscanf(value, "%" SCNu64 " %" SCNu32, &reply->room.len_sect,
			&reply->room.region_sect) != 2)
		reply->room.len_sect = 0;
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

static void others_print(const struct reply *reply)
{
	for (unsigned int i = 0; i < reply->other_count; i++)
		fprintf(stderr, "  %s\n", reply->other[i]);
}

/* The verb and the mirror it is for, in @request of CTL_REQ_MAX bytes. */
static int request_begin(char *request, const char *verb, const char *vg, const char *lv)
{
	int rc;

	snprintf(request, CTL_REQ_MAX, "%s", verb);
	rc = ctl_req_add(request, CTL_REQ_MAX, "vg", vg);
	return rc ? rc : ctl_req_add(request, CTL_REQ_MAX, "lv", lv);
}

static int request_send(const char *request, struct reply *reply, struct cm_errmsg *err)
{
	int rc = ctl_client_call(CLVMD_SOCKET, request, CALL_TIMEOUT_S, reply_line, reply, err);

	node_report(reply);
	return rc;
}

int clvmd_request(const char *verb, const char *vg, const char *lv, const char *more)
{
	struct reply reply = { 0 };
	struct cm_errmsg err = { "" };
	char request[CTL_REQ_MAX];
	int rc = request_begin(request, verb, vg, lv);

	if (!rc) {
		size_t used = strlen(request);

		snprintf(request + used, sizeof(request) - used, "%s", more);
		rc = request_send(request, &reply, &err);
	}
	if (rc)
		error_print(rc, &err);
	if (rc && rc != -ETXTBSY)	/* a node has it exclusively, and so all others fail */
		others_print(&reply);
	args_free(&reply.line);
	return rc;
}

static const char *scope_arg(enum clvmd_scope scope)
{
	return scope == CLVMD_ALL ? " scope=all" : " scope=local";
}

struct ping {
	bool is_inquorate;
	char node_name[128];
	char warning[512];	/* of the node */
};

static void ping_line(void *ctx, const char *key, const char *value)
{
	struct ping *ping = ctx;

	if (!strcmp(key, "quorate"))
		ping->is_inquorate = !strcmp(value, "0");
	else if (!strcmp(key, "node_name"))
		snprintf(ping->node_name, sizeof(ping->node_name), "%s", value);
	else if (!strcmp(key, "warning"))
		snprintf(ping->warning, sizeof(ping->warning), "%s", value);
}

int clvmd_ping(void)
{
	struct cm_errmsg err = { "" };
	struct ping ping = { .is_inquorate = false };
	int rc = ctl_client_call(CLVMD_SOCKET, "status", PING_TIMEOUT_S, ping_line, &ping, &err);

	if (rc) {
		error_print(rc, &err);
	} else if (ping.is_inquorate) {
		fprintf(stderr,
			"  %s: no quorum: bring back the other nodes or their network.\n",
			ping.node_name);
		rc = CM_E_CLU_NO_QUORUM;
	} else if (ping.warning[0]) {
		fprintf(stderr, "  %s\n", ping.warning);
		rc = CM_E_CLU_VERSION;
	}
	return rc;
}

/* The objects `mirror=` of a status, while they arrive. */
struct find {
	const char *vg, *lv;
	bool wants_exclusive;
	bool is_vg, is_lv, is_active, is_found;
};

static void find_line(void *ctx, const char *key, const char *value)
{
	struct find *find = ctx;

	if (!*key || !strcmp(key, "mirror"))
		find->is_vg = find->is_lv = find->is_active = false;
	else if (!strcmp(key, "vg"))
		find->is_vg = !find->vg || !strcmp(value, find->vg);
	else if (!strcmp(key, "lv"))
		find->is_lv = !find->lv || !strcmp(value, find->lv);
	else if (find->wants_exclusive)
		find->is_active |= !strcmp(key, "exclusive") && !strcmp(value, "1");
	else if (!strcmp(key, "active"))
		find->is_active |= !strcmp(value, "1");
	else if (!strcmp(key, "nodes"))
		find->is_active |= *value != '\0';
	find->is_found |= find->is_vg && find->is_lv && find->is_active;
}

static bool status_holds(struct find find)
{
	struct cm_errmsg err = { "" };

	if (ctl_client_call(CLVMD_SOCKET, "status", PING_TIMEOUT_S, find_line, &find, &err))
		return false;
	return find.is_found;
}

bool clvmd_is_active(const char *vg, const char *lv)
{
	return status_holds((struct find){ .vg = vg, .lv = lv });
}

bool clvmd_is_exclusive(const char *vg, const char *lv)
{
	return status_holds((struct find){ .vg = vg, .lv = lv, .wants_exclusive = true });
}

bool clvmd_is_running(void)
{
	return status_holds((struct find){ .is_found = true });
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
	};
	static const char *const access_arg[] = {
		[CLVMD_BY_LISTS] = "", [CLVMD_READ_WRITE] = " access=rw",
		[CLVMD_READ_ONLY] = " access=ro",
	};
	const char *dm_uuid = lv->is_mirror ? lv->dm_uuid : "";
	char args[192];

	snprintf(args, sizeof(args), "%s%s%s%s%s%s", more[scope], access_arg[access],
		 *dm_uuid ? " dm_uuid=" : "", dm_uuid, mode ? " activation_mode=" : "",
		 mode ? mode : "");
	return clvmd_request("activate", lv->vg, lv->lv, args);
}

int clvmd_deactivate(const char *vg, const char *lv, enum clvmd_scope scope)
{
	return clvmd_request("deactivate", vg, lv, scope_arg(scope));
}

int clvmd_monitor(const char *vg, const char *lv, bool is_on)
{
	return clvmd_request("monitor", vg, lv, is_on ? " on=1" : " on=0");
}

int clvmd_refresh(const char *vg, const char *lv)
{
	return clvmd_request("refresh", vg, lv, "");
}

static int initlog_request(const struct vg_lv *lv, const char *state)
{
	char args[128];

	snprintf(args, sizeof(args), " %s%s%s", state, *lv->dm_uuid ? " dm_uuid=" : "",
		 lv->dm_uuid);
	return clvmd_request("initlog", lv->vg, lv->lv, args);
}

int clvmd_initlog(const struct vg_lv *lv, bool is_synced)
{
	return initlog_request(lv, is_synced ? "sync=1" : "sync=0");
}

int clvmd_initlog_empty(const struct vg_lv *lv)
{
	return initlog_request(lv, "sync=0 empty=1");
}

/* The words with a tab between each two; the caller frees it. NULL after one line when a word has a
 * tab or newline of its own. */
static char *words_join(const struct args *words)
{
	size_t size_bytes = 1;
	char *joined, *end;

	for (size_t i = 0; i < words->count; i++) {
		if (strpbrk(words->word[i], "\t\n")) {
			fprintf(stderr,
				"  An argument with a tab or a newline cannot be passed on: %s\n",
				words->word[i]);
			return NULL;
		}
		size_bytes += strlen(words->word[i]) + 1;
	}
	joined = end = cmlvm_alloc(size_bytes, 1);
	for (size_t i = 0; i < words->count; i++) {
		if (i)
			*end++ = '\t';
		end = stpcpy(end, words->word[i]);
	}
	return joined;
}

static int words_add(char *request, const char *key, const struct args *words)
{
	char *joined = words_join(words);
	int rc = joined ? ctl_req_add(request, CTL_REQ_MAX, key, joined) : -EINVAL;

	if (joined && rc)
		fprintf(stderr, "  The command is too long for a mirror that is active: at most "
				"%u characters.\n", CTL_REQ_MAX / 2);
	free(joined);
	return rc;
}

/* 0 is not said. */
static int number_add(char *request, const char *key, uint32_t value)
{
	char text[16];

	snprintf(text, sizeof(text), "%u", value);
	return value ? ctl_req_add(request, CTL_REQ_MAX, key, text) : 0;
}

static int change_request(const struct clvmd_change *change, char *request)
{
	int rc = request_begin(request, "change", change->vg, change->lv);

	if (!rc && change->kind)
		rc = ctl_req_add(request, CTL_REQ_MAX, "kind", change->kind);
	if (!rc && change->action)
		rc = ctl_req_add(request, CTL_REQ_MAX, "action", change->action);
	if (!rc && change->words)
		rc = words_add(request, "words", change->words);
	if (!rc && change->adopt)
		rc = words_add(request, "adopt", change->adopt);
	if (!rc && change->log)
		rc = ctl_req_add(request, CTL_REQ_MAX, "log", change->log);
	if (!rc && change->leave)
		rc = words_add(request, "leave", change->leave);
	if (!rc && change->source)
		rc = words_add(request, "source", change->source);
	if (!rc && change->make)
		rc = words_add(request, "make", change->make);
	if (!rc)
		rc = number_add(request, "regions", change->region_sect);
	if (!rc)
		rc = number_add(request, "wrap", change->wrap_region_sect);
	if (!rc && change->split)
		rc = ctl_req_add(request, CTL_REQ_MAX, "split", change->split);
	if (!rc && change->config) {
		struct args config = { (char **)&change->config, 1 };

		rc = words_add(request, "config", &config);
	}
	if (!rc)
		rc = number_add(request, "empty", change->is_empty);
	if (!rc && change->log_pvs)
		rc = words_add(request, "logpvs", change->log_pvs);
	if (!rc)
		rc = number_add(request, "mirrorlog", change->needs_log_copies);
	if (!rc)
		rc = number_add(request, "trymirrorlog", change->wants_log_copies);
	if (!rc)
		rc = number_add(request, "logextents", change->log_extents);
	if (!rc)
		rc = number_add(request, "repair", change->is_repair);
	if (!rc)
		rc = number_add(request, "replace", change->is_replace);
	if (!rc)
		rc = number_add(request, "failed", change->drops_failed);
	if (!rc)
		rc = number_add(request, "newlegs", change->brings_new_legs);
	if (!rc)
		rc = number_add(request, "insync", change->needs_sync);
	if (!rc)
		rc = number_add(request, "unasked", change->is_unasked);
	if (!rc)
		rc = number_add(request, "firstlost", change->drops_first_leg);
	return rc ? rc : number_add(request, "test", change->is_test);
}

/* What the stock command says only because clvmd keeps it from the devices and locks, and because
 * settings of ours go after the user's. */
static bool is_noise(const char *line)
{
	static const char *const noise[] = {
		"Activation disabled", " lock in lvmlockd",
		" LV may require refresh", "Conversion starts after activation",
		"Unable to read sync percent",
		"Ignoring duplicate config value", "Unable to determine mirror sync status",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(noise); i++)
		if (strstr(line, noise[i]))
			return true;
	return false;
}

/* Stock lvm warns of a missing PV each time it looks at it. */
static bool is_repeated(const struct args *lines, size_t index)
{
	for (size_t i = 0; i < index; i++)
		if (!strcmp(lines->word[i], lines->word[index]))
			return true;
	return false;
}

/* Stock lvm's answers go to stdout, its warnings, and all it says of a failure, to stderr. */
static void lines_print(const struct clvmd_change *change, const struct args *lines, int rc,
			const char *said)
{
	for (size_t i = 0; i < lines->count; i++) {
		const char *line = lines->word[i] + strspn(lines->word[i], " ");

		if (is_noise(line) || is_repeated(lines, i) || (rc && strstr(said, line)))
			continue;
		if (!rc && change->line)
			change->line(change->ctx, line);
		else
			fprintf(rc || !strncmp(line, "WARNING: ", 9) ? stderr : stdout, "  %s\n",
				line);
	}
}

/*
 * A change may wait for a path or for fencing longer than anybody here. clvmd's own words say when
 * it is over; without an answer, which is when the socket is named, it is not.
 */
static void change_error_print(const struct clvmd_change *change, int rc,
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

int clvmd_change(const struct clvmd_change *change)
{
	struct reply reply = { 0 };
	struct cm_errmsg err = { "" };
	char request[CTL_REQ_MAX];
	int rc = change_request(change, request);

	if (rc)
		return rc;
	if (!change->is_test)	/* it would go on without us, and nobody would hear its end */
		interrupts_defer();
	rc = request_send(request, &reply, &err);
	if (rc == -EALREADY && change->may_be_done)
		rc = 0;
	if (rc && change->room && reply.room.len_sect) {
		*change->room = reply.room;
		goto out;
	}
	lines_print(change, &reply.line, rc, err.text);
	if (rc) {
		change_error_print(change, rc, &err);
		others_print(&reply);
	}
out:
	args_free(&reply.line);
	return rc;
}
