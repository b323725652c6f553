/* SPDX-License-Identifier: GPL-2.0-only */
/* cmirrorctl region status, join and leave. */
#include "tools/ctl/ctl_region.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl_doctor.h"

#define CHANGE_TIMEOUT_S	120
#define STATUS_TIMEOUT_S	5

static int ask(const char *request, int timeout_s, struct reply *reply, struct cm_errmsg *err)
{
	int r = reply_ask(reply, DLMD_SOCKET, request, timeout_s, err);

	if (r == -ECONNREFUSED)
		cm_err_set(err, "cmirror-dlmd is not running on this node: systemctl start "
			   "cmirror-dlmd");
	return r ? -EIO : 0;
}

static int change(const struct call *call, const char *verb, const char *key, struct cm_errmsg *err)
{
	REPLY_AUTO reply = {};
	char request[1024];

	snprintf(request, sizeof(request), "%s", verb);
	if (!call->names[0] || call->names[1] ||
	    ctl_req_add(request, sizeof(request), key, call->names[0])) {
		fprintf(stderr, "cmirrorctl: region %s takes one %s\n", verb, key);
		return EXIT_USAGE;
	}
	return ask(request, CHANGE_TIMEOUT_S, &reply, err);
}

int verb_region_join(const struct call *call, struct cm_errmsg *err)
{
	return change(call, "join", "device", err);
}

int verb_region_leave(const struct call *call, struct cm_errmsg *err)
{
	return change(call, "leave", "name", err);
}

struct column {
	const char *key, *title;
};

static const struct object *first_of(const struct reply *status, const char *kind)
{
	REPLY_EACH(object, status, kind)
		return object;
	return NULL;
}

/* The key of the first column is the kind of the objects. */
static void print_table(const struct screen *screen, const struct reply *status,
			const struct column *columns, size_t count)
{
	int width[4] = { 0 };

	if (!first_of(status, columns[0].key))
		return;
	fputc('\n', screen->out);
	for (size_t i = 0; i < count; i++) {
		size_t len = strlen(columns[i].title);

		REPLY_EACH(row, status, columns[0].key)
			if (strlen(object_get(row, columns[i].key)) > len)
				len = strlen(object_get(row, columns[i].key));
		width[i] = i + 1 < count ? (int)len + 2 : 0;
		screen_ink(screen, INK_HEAD, "%-*s", width[i], columns[i].title);
	}
	fputc('\n', screen->out);
	REPLY_EACH(row, status, columns[0].key) {
		for (size_t i = 0; i < count; i++) {
			const char *value = object_get(row, columns[i].key);

			fprintf(screen->out, "%-*s", width[i], *value ? value : "-");
		}
		fputc('\n', screen->out);
	}
}

static void print_tables(const struct screen *screen, const struct reply *status)
{
	static const struct column nodes[] = {
		{ "node", "NODE" }, { "number", "NUMBER" }, { "state", "STATE" },
	}, regions[] = {
		{ "region", "REGION" }, { "device", "DEVICE" }, { "state", "STATE" },
		{ "members", "MEMBERS" },
	}, lockspaces[] = {
		{ "lockspace", "LOCKSPACE" }, { "state", "STATE" }, { "recoveries", "RECOVERIES" },
		{ "members", "MEMBERS" },
	};
	const struct object *cluster = first_of(status, "cluster");

	if (!cluster)
		return;
	fprintf(screen->out, "Heartbeat of cluster %s: dead time %" PRIu64 " s, watchdog %s\n",
		object_get(cluster, "cluster"), object_number(cluster, "dead_ms") / 1000,
		*object_get(cluster, "watchdog") ? object_get(cluster, "watchdog") : "none");
	print_table(screen, status, nodes, CM_ARRAY_COUNT(nodes));
	print_table(screen, status, regions, CM_ARRAY_COUNT(regions));
	print_table(screen, status, lockspaces, CM_ARRAY_COUNT(lockspaces));
}

static void print_warnings(const struct screen *screen)
{
	NODE_FACTS_AUTO *facts = node_facts_ask(SECTION_BIT(KERNEL) | SECTION_BIT(HEARTBEAT),
						DOCTOR_PATIENCE_MS);
	FINDINGS_AUTO findings = node_judge(facts, CHECK_BIT(FENCING) | CHECK_BIT(DLM));

	if (findings_worst(&findings) >= VERDICT_WARNING)
		fputc('\n', screen->out);
	EACH_OF(finding, &findings, finding) {
		if (finding->verdict < VERDICT_WARNING)
			continue;
		screen_note(screen, 0, INK_BAD, "WARNING: %s", finding->text);
		screen_note(screen, 2, INK_PLAIN, "-> %s", finding->advice);
	}
}

bool print_heartbeat(const struct screen *screen, bool with_gap)
{
	REPLY_AUTO status = {};
	struct cm_errmsg ignored;

	if (access(DLMD_SOCKET, F_OK) && access(DLMD_ERROR_FILE, F_OK))
		return false;
	fputs(with_gap ? "\n" : "", screen->out);
	if (!ask("status", STATUS_TIMEOUT_S, &status, &ignored))
		print_tables(screen, &status);
	print_warnings(screen);
	return true;
}

static json_t *value_new(const char *key, char *value)
{
	if (!strcmp(key, "members") || !strcmp(key, "waiting_for")) {
		json_t *names = json_array();

		while (value && *value)
			doc_append(names, doc_unicode(strsep(&value, " ")));
		return names;
	}
	if (!strncmp(key, "is_", 3) || !strncmp(key, "has_", 4))
		return json_boolean(*value == '1');
	if (strstr(key, "_ms") || !strcmp(key, "number") || !strcmp(key, "threshold") ||
	    !strcmp(key, "recoveries") || !strcmp(key, "cluster_regions"))
		return json_loads(value, JSON_DECODE_ANY, NULL);
	return doc_unicode(value);
}

static json_t *object_new(struct object *object)
{
	json_t *json = json_object();

	for (size_t i = 0; i < object->count; i++)
		doc_set(json, object->pair[i].key,
			value_new(object->pair[i].key, object->pair[i].value));
	return json;
}

static void print_reply_json(struct reply *reply)
{
	static const struct {
		const char *kind, *key;
	} lists[] = { { "node", "nodes" }, { "region", "regions" }, { "lockspace", "lockspaces" } };
	json_auto_t *json = object_new(&reply->object[0]);

	for (size_t k = 0; k < CM_ARRAY_COUNT(lists); k++) {
		json_t *list = doc_set(json, lists[k].key, json_array());

		for (size_t i = 0; i < reply->count; i++)
			if (object_is(&reply->object[i], lists[k].kind))
				doc_append(list, object_new(&reply->object[i]));
	}
	doc_write(stdout, json);
}

int verb_region_status(const struct call *call, struct cm_errmsg *err)
{
	REPLY_AUTO reply = {};
	int r = ask("status", call->timeout_s, &reply, err);

	if (!call->as_json)
		print_heartbeat(&call->screen, false);
	else if (!r && reply.count)
		print_reply_json(&reply);
	return r;
}
