/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_show.c - the verbs that show something and end: status, stats, dump, log, map. */
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/pacemaker.h"
#include "lib/report/pools.h"
#include "lib/report/snapshots.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/ctl/ctl_map.h"
#include "tools/ctl/ctl_region.h"

#define SETTLE_MS 10000

const char *call_error(int r, const struct cm_errmsg *err)
{
	if (r == -ECONNREFUSED && pacemaker_is_standby())
		return STANDBY_TEXT " on this node: " STANDBY_ADVICE;
	if (r == -ECONNREFUSED)
		return "cmirrord is not running on this node: systemctl start cmirrord";
	return (r == -EACCES || r == -EPERM) && geteuid() ? "only root may ask cmirrord" :
	       err->text;
}

static bool is_alarm_named(char **names, const struct alarm *alarm)
{
	for (; *names; names++)
		if (!strcmp(name_as_lv(*names).text, alarm->lv))
			return true;
	return false;
}

/* The alarms about the I/O of a snapshot are raised for its origin. */
static bool is_snapshot_alarm(const struct report *report, const struct alarm *alarm)
{
	REPORT_EACH_SNAPSHOT(snapshot, report) {
		if (!strcmp(snapshot->name, alarm->lv))
			return !strcmp(alarm->kind, ALARM_SNAPSHOT_SUSPECT);
		if (!strcmp(snapshot->origin, alarm->lv))
			return !strcmp(alarm->kind, ALARM_IO_HELD) ||
			       !strcmp(alarm->kind, ALARM_IO_HUNG);
	}
	return false;
}

static void named_alarms_keep(char **names, struct report *report)
{
	uint32_t count = 0;

	REPORT_EACH_ALARM(alarm, report, NULL)
		if (report_alarm_mirror(report, alarm) || is_alarm_named(names, alarm) ||
		    is_snapshot_alarm(report, alarm))
			memmove(&report->alarm[count++], alarm, sizeof(*alarm));
	report->alarm_count = count;
}

static bool is_snapshot_named(const char *name, const struct report_snapshot *snapshot)
{
	const struct name_lv lv = name_as_lv(name);

	return !strcmp(lv.text, snapshot->name) || !strcmp(lv.text, snapshot->origin);
}

static bool names_snapshot(const char *name, const struct report *report)
{
	REPORT_EACH_SNAPSHOT(snapshot, report)
		if (is_snapshot_named(name, snapshot))
			return true;
	return false;
}

static void named_snapshots_keep(char **names, struct report *report)
{
	uint32_t count = 0;

	REPORT_EACH_SNAPSHOT(snapshot, report) {
		char **name = names;

		while (*name && !is_snapshot_named(*name, snapshot))
			name++;
		if (*name)
			memmove(&report->snapshot[count++], snapshot, sizeof(*snapshot));
	}
	report->snapshot_count = count;
}

static void named_pools_keep(char **names, struct report *report)
{
	uint32_t count = 0;

	REPORT_EACH_POOL(pool, report) {
		char **name = names;

		while (*name && strcmp(name_as_lv(*name).text, pool->name) != 0)
			name++;
		if (*name)
			memmove(&report->pool[count++], pool, sizeof(*pool));
	}
	report->pool_count = count;
}

/* The name of a thin pool stands for its two mirrors. Returns whether it is one. */
static bool pool_mirrors_name(const char *name, const struct report *report, bool *is_named)
{
	const struct name_lv lv = name_as_lv(name);
	size_t len = strlen(lv.text);
	bool is_pool = false;

	for (uint32_t i = 0; i < report->mirror_count; i++) {
		const char *mirror = report->mirror[i].name;

		if (!strncmp(mirror, lv.text, len) &&
		    (!strcmp(mirror + len, "_tdata") || !strcmp(mirror + len, "_tmeta")))
			is_pool = is_named[i] = true;
	}
	return is_pool;
}

/* A command that shows alarms also accepts other LVs: those with one, snapshots and origins. */
static int named_keep(const struct call *call, struct report *report, struct cm_errmsg *err)
{
	bool is_named[REPORT_MIRRORS_MAX] = {false};
	const struct report_mirror *mirror;
	char uuid[REPORT_UUID_BYTES];
	uint32_t count = 0;
	int r;

	for (char **names = call->names; *names; names++) {
		const struct alarm *alarm = report_alarm_next(report, name_as_lv(*names).text,
							      NULL);

		if (pool_mirrors_name(*names, report, is_named))
			continue;
		if (call->shows_alarms && alarm && !report_alarm_mirror(report, alarm))
			continue;
		r = name_resolve(*names, uuid, sizeof(uuid), err);
		if (r && call->shows_alarms && names_snapshot(*names, report))
			continue;
		if (r)
			return r;
		mirror = report_mirror_find(report, uuid);
		if (!mirror) {
			cm_err_set(err, "%s is not active on this node", *names);
			return -ENOENT;
		}
		is_named[mirror - report->mirror] = true;
	}
	for (uint32_t i = 0; i < report->mirror_count; i++)
		if (is_named[i])
			memmove(&report->mirror[count++], &report->mirror[i], sizeof(*mirror));
	report->mirror_count = count;
	count = 0;
	for (uint32_t i = 0; i < report->event_count; i++)
		if (!*report->event[i].uuid || report_mirror_find(report, report->event[i].uuid))
			memmove(&report->event[count++], &report->event[i], sizeof(*report->event));
	report->event_count = count;
	named_snapshots_keep(call->names, report);
	named_pools_keep(call->names, report);
	named_alarms_keep(call->names, report);
	return 0;
}

int call_report(const struct call *call, const struct report *last, struct report *report,
		struct cm_errmsg *err)
{
	struct report_ask ask = {call->socket, call->timeout_s, last, .wants_all_events = true,
				 .kernel_wait_ms = call->kernel_wait_ms};
	int r = report_get(&ask, report, err);

	if (r || !*call->names)
		return r;
	r = named_keep(call, report, err);
	if (r)
		report_free(report);
	return r;
}

static bool is_settled(const struct report *report)
{
	for (uint32_t i = 0; i < report->mirror_count; i++)
		if (!report->mirror[i].size_bytes || !report->mirror[i].is_sync_known ||
		    report->mirror[i].health == REPORT_HEALTH_STOPPED)
			return false;
	return true;
}

int call_report_settled(const struct call *call, struct report *report, struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + SETTLE_MS;
	struct call patient = *call;

	patient.kernel_wait_ms = SETTLE_MS;
	for (;;) {
		int r = call_report(&patient, NULL, report, err);

		if (r || is_settled(report) || cm_clock_ms() >= end_ms)
			return r;
		report_free(report);
		(void)poll(NULL, 0, 200);
	}
}

/* ---- a file that is read while it is replaced ---- */

struct sink {
	FILE *out;
	const char *path;	/* NULL: stdout */
	char temp[PATH_MAX];	/* "" = none: it is no regular file */
};

static int sink_failed(const struct sink *sink, int r, struct cm_errmsg *err)
{
	if (*sink->temp)
		(void)unlink(sink->temp);
	cm_err_set(err, "%s: %s", sink->path, cm_strerror(r));
	return r;
}

static int sink_open(struct sink *sink, const char *path, struct cm_errmsg *err)
{
	struct stat st;

	*sink = (struct sink){.out = stdout};
	if (!path || !strcmp(path, "-"))
		return 0;
	sink->path = path;
	if (!lstat(path, &st) && !S_ISREG(st.st_mode)) {
		sink->out = fopen(path, "we");
	} else {
		(void)snprintf(sink->temp, sizeof(sink->temp), "%s.%d", path, getpid());
		sink->out = fopen(sink->temp, "wxe");
	}
	if (sink->out)
		return 0;
	*sink->temp = 0;
	return sink_failed(sink, -errno, err);
}

static int sink_close(struct sink *sink, struct cm_errmsg *err)
{
	if (!sink->path)
		return 0;
	if ((ferror(sink->out) | fclose(sink->out)) ||
	    (*sink->temp && rename(sink->temp, sink->path)))
		return sink_failed(sink, errno ? -errno : -EIO, err);
	return 0;
}

/* ---- verbs ---- */

static int status_show(const struct call *call, struct cm_errmsg *err)
{
	REPORT_AUTO report = {};
	int r = call_report(call, NULL, &report, err);

	if (r)
		return r;
	if (call->as_json) {
		print_json(stdout, &report);
	} else {
		print_status(&call->screen, &report);
		print_stock(&call->screen, &report);
		print_lately(&call->screen, &report, !*call->names);
	}
	return EXIT_OK;
}

/* The heartbeat is shown even without cmirrord, which a cluster without mirrors does not run. */
int verb_status(const struct call *call, struct cm_errmsg *err)
{
	int r = status_show(call, err);

	if (!call->as_json && !*call->names && print_heartbeat(&call->screen, !r))
		(void)fflush(stdout);
	return r;
}

static int raw_ask(const struct call *call, const char *name, struct reply *reply,
		   struct cm_errmsg *err)
{
	char request[1024], uuid[REPORT_UUID_BYTES];
	int r = name ? name_resolve(name, uuid, sizeof(uuid), err) : 0;

	if (r)
		return r;
	(void)snprintf(request, sizeof(request), "%s", call->verb);
	if (name && ctl_req_add(request, sizeof(request), "uuid", uuid)) {
		cm_err_set(err, "invalid mirror name");
		return -EINVAL;
	}
	return reply_ask(reply, call->socket, request, call->timeout_s, err);
}

int verb_raw(const struct call *call, struct cm_errmsg *err)
{
	REPLY_AUTO reply = {};
	int r = raw_ask(call, *call->names, &reply, err);

	for (char **name = call->names; !r && *name && name[1]; name++)
		r = raw_ask(call, name[1], &reply, err);
	if (!r)
		(call->as_json ? print_raw_json : print_raw)(stdout, &reply);
	return r;
}

/* That cmirrord is dead is the metric that matters most, and no reason to leave old ones lying. */
int verb_stats(const struct call *call, struct cm_errmsg *err)
{
	REPLY_AUTO stats = {};
	json_auto_t *view = NULL;
	REPORT_AUTO report = {};
	struct sink sink;
	int r, asked;

	if (!call->as_metrics)
		return verb_raw(call, err);
	if (!*call->names)
		(void)!cluster_view_get(&view, err);
	asked = call_report(call, NULL, &report, err);
	if (asked && asked != -ECONNREFUSED && asked != -ETIMEDOUT && asked != -EPROTO)
		return asked;
	if (!asked && raw_ask(call, NULL, &stats, err))
		reply_free(&stats);
	r = sink_open(&sink, call->output, err);
	if (r)
		return r;
	if (view)
		print_cluster_metrics(sink.out, view);
	print_metrics(sink.out, asked ? NULL : &report, &stats);
	return sink_close(&sink, err);
}

static int map_show(const struct call *call, const struct report *report,
		    const struct report_mirror *mirror, struct cm_errmsg *err)
{
	static struct map map;
	struct sink sink;
	int r;

	map_init(&map, mirror, call->svg ? MAP_SVG_COLUMNS : map_columns(&call->screen),
		 call->svg ? 2 * MAP_ROWS : MAP_ROWS);
	r = map_get(&map, call, report, mirror, true, err);
	if (!r)
		r = sink_open(&sink, call->svg, err);
	if (r)
		return r;
	if (call->svg)
		map_print_svg(sink.out, &map, mirror);
	else
		map_print(&call->screen, &map, mirror);
	return sink_close(&sink, err);
}

int verb_map(const struct call *call, struct cm_errmsg *err)
{
	REPORT_AUTO report = {};
	int r = call_report(call, NULL, &report, err);

	if (r)
		return r;
	if (!report.mirror_count || (call->svg && report.mirror_count > 1)) {
		cm_err_set(err, report.mirror_count ? "--svg draws one mirror: name it" :
			   "no clustered mirror is active on this node");
		r = -ENOENT;
	}
	for (uint32_t i = 0; !r && i < report.mirror_count; i++) {
		fputs(i ? "\n" : "", stdout);
		r = map_show(call, &report, &report.mirror[i], err);
	}
	return r;
}
