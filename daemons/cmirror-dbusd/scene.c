/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirror-dbusd/scene.h"

#include <errno.h>
#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/report/snapshots.h"

static void member_put(const struct prop *prop, const void *source, struct values *values)
{
	const void *at = (const char *)source + prop->offset;

	if (prop->signature[0] == 's')
		value_text(values, at);
	else if (prop->signature[0] == 'b')
		value_number(values, *(const bool *)at);
	else if (prop->signature[0] == 'u')
		value_number(values, *(const uint32_t *)at);
	else
		value_number(values, *(const uint64_t *)at);
}

static void item_fill(struct item *item)
{
	const struct prop *prop = item->iface->prop;
	size_t i;

	for (i = 0; prop[i].name; i++) {
		CM_ASSERT(i < IFACE_PROPS_MAX);
		if (prop[i].get)
			prop[i].get(item, &item->values);
		else
			member_put(&prop[i], item->source, &item->values);
		item->offset[i + 1] = (uint32_t)item->values.len_bytes;
	}
}

static CM_PRINTF(5, 6) void item_add(struct scene *scene, const struct iface *iface,
				     const struct report_mirror *mirror, const void *source,
				     const char *fmt, ...)
{
	struct item *item = &scene->item[scene->item_count++];
	va_list args;

	*item = (struct item){ .iface = iface, .scene = scene, .mirror = mirror, .source = source };
	va_start(args, fmt);
	must(vasprintf(&item->path, fmt, args) >= 0);
	va_end(args);
}

static bool has_finished(const struct report *report, const char *uuid)
{
	uint32_t i;

	for (i = 0; i < report->event_count; i++)
		if (report->event[i].kind == REPORT_EVENT_RESYNC_FINISHED &&
		    !strcmp(report->event[i].uuid, uuid))
			return true;
	return false;
}

static void job_add(struct scene *scene, const struct report_mirror *m, const struct scene *before)
{
	const struct item *job = before ? scene_job_of(before, m->uuid) : NULL;

	/* One may end and the next begin within a second. */
	if (job && before->report->life == scene->report->life &&
	    job->mirror->resync_since_s == m->resync_since_s &&
	    !has_finished(scene->report, m->uuid))
		item_add(scene, &iface_job, m, m, "%s", job->path);
	else
		item_add(scene, &iface_job, m, m, IFACE_ROOT "/Job/%" PRIu64, ++scene->job_count);
}

static void mirror_add(struct scene *scene, const struct report_mirror *m,
		       const struct scene *before)
{
	struct scene_path path = scene_mirror_path(m->uuid);
	uint32_t i;

	item_add(scene, &iface_mirror, m, m, "%s", path.text);
	for (i = 0; i < m->leg_count; i++)
		item_add(scene, &iface_leg, m, &m->leg[i], "%s/Leg/%u", path.text, i);
	if (m->resync_since_s)
		job_add(scene, m, before);
}

static int by_path(const void *a, const void *b)
{
	return strcmp(((const struct item *)a)->path, ((const struct item *)b)->path);
}

static struct scene *populate(struct scene *scene, const struct scene *before)
{
	const struct report *report = scene->report;
	size_t i, count = 1 + report->node_count + report->snapshot_count;

	for (i = 0; i < report->mirror_count; i++)
		count += 2 + report->mirror[i].leg_count;
	scene->item = calloc(count, sizeof(*scene->item));
	must(scene->item);
	scene->job_count = before ? before->job_count : 0;

	item_add(scene, &iface_manager, NULL, report, IFACE_MANAGER);
	/* Of two that would have one path the first has it: uuids may differ only in their '?'. */
	for (i = 0; i < report->node_count; i++)
		if (report_node_find(report, report->node[i].nodeid) == &report->node[i])
			item_add(scene, &iface_node, NULL, &report->node[i], IFACE_ROOT "/Node/%u",
				 report->node[i].nodeid);
	for (i = 0; i < report->mirror_count; i++)
		if (report_mirror_find(report, report->mirror[i].uuid) == &report->mirror[i])
			mirror_add(scene, &report->mirror[i], before);
	REPORT_EACH_SNAPSHOT(snapshot, report)
		item_add(scene, &iface_snapshot, NULL, snapshot, IFACE_ROOT "/Snapshot/%s",
			 basename(scene_mirror_path(snapshot->uuid).text));
	qsort(scene->item, scene->item_count, sizeof(*scene->item), by_path);
	for (i = 0; i < scene->item_count; i++)
		item_fill(&scene->item[i]);
	return scene;
}

struct scene *scene_make(struct report *report, uint64_t time_s, const struct scene *before)
{
	struct scene *scene = malloc(sizeof(*scene));

	must(scene);
	*scene = (struct scene){ .state = SCENE_RUNNING, .time_s = time_s, .report = report };
	return populate(scene, before);
}

struct scene *scene_make_empty(int result, const char *why, const struct scene *before)
{
	struct scene *scene = calloc(1, sizeof(*scene));

	must(scene);
	scene->report = calloc(1, sizeof(*scene->report));
	must(scene->report);
	if (result == -ECONNREFUSED)
		scene->state = SCENE_NOT_RUNNING;
	else
		scene->state = result == -ETIMEDOUT ? SCENE_SILENT : SCENE_ERROR;
	cm_err_set(&scene->why, "%s", scene->state == SCENE_ERROR ? why :
		   scene->state == SCENE_SILENT ? "cmirrord does not answer" :
						  "cmirrord is not running");
	text_mend(scene->why.text);
	return populate(scene, before);
}

void scene_free(struct scene *scene)
{
	size_t i;

	if (!scene)
		return;
	for (i = 0; i < scene->item_count; i++) {
		free(scene->item[i].path);
		free(scene->item[i].values.data);
	}
	free(scene->item);
	free(scene->report);
	free(scene);
}

const struct item *scene_from(const struct scene *scene, const char *path)
{
	size_t low = 0, high = scene->item_count, middle;

	while (low < high) {
		middle = (low + high) / 2;
		if (strcmp(scene->item[middle].path, path) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return &scene->item[low];
}

const struct item *scene_find(const struct scene *scene, const char *path)
{
	const struct item *item = scene_from(scene, path);

	return item < scene->item + scene->item_count && !strcmp(item->path, path) ? item : NULL;
}

const struct item *scene_job_of(const struct scene *scene, const char *uuid)
{
	const struct item *item = scene_from(scene, IFACE_ROOT "/Job/");

	for (; item->iface == &iface_job; item++)	/* the manager sorts behind them */
		if (!strcmp(item->mirror->uuid, uuid))
			return item;
	return NULL;
}

bool item_is_same(const struct item *a, const struct item *b, size_t i)
{
	size_t len_bytes = a->offset[i + 1] - a->offset[i];

	return len_bytes == b->offset[i + 1] - b->offset[i] &&
	       !memcmp(a->values.data + a->offset[i], b->values.data + b->offset[i], len_bytes);
}

const char *scene_job_end(const struct scene *scene, const struct item *job)
{
	const struct report_mirror *m = report_mirror_find(scene->report, job->mirror->uuid);

	if (scene->state != SCENE_RUNNING)
		return scene->why.text;
	if (has_finished(scene->report, job->mirror->uuid) || (m && report_is_in_sync(m)))
		return "";
	if (scene->report->life != job->scene->report->life)
		return "cmirrord was restarted";
	return m ? "the mirror was reactivated" : "the mirror is not active here any more";
}

void scene_put_paths(const struct scene *scene, const struct iface *iface,
		     const struct report_mirror *mirror, struct values *values)
{
	const struct item *item, *end = scene->item + scene->item_count;
	size_t count_at = values->len_bytes;
	uint64_t count = 0;

	value_number(values, 0);
	for (item = scene->item; item < end; item++) {
		if (item->iface != iface || (mirror && item->mirror != mirror))
			continue;
		value_text(values, item->path);
		count++;
	}
	memcpy(values->data + count_at, &count, sizeof(count));
}

/* Escaped as sd_bus_path_encode(3) does it, so that a client can make and read them. */
struct scene_path scene_mirror_path(const char *uuid)
{
	struct scene_path path = { IFACE_ROOT "/Mirror/" };
	char *at = path.text + strlen(path.text);
	const char *in;

	CM_ASSERT(strlen(uuid) < REPORT_UUID_BYTES);
	if (!*uuid)
		*at = '_';
	for (in = uuid; *in; in++) {
		if ((*in >= 'a' && *in <= 'z') || (*in >= 'A' && *in <= 'Z') ||
		    (*in >= '0' && *in <= '9' && in > uuid))
			*at++ = *in;
		else
			at += snprintf(at, 4, "_%02x", (unsigned char)*in);
	}
	return path;
}

const char *scene_state_word(enum scene_state state)
{
	static const char *const words[] = {
		[SCENE_RUNNING] = "running",
		[SCENE_NOT_RUNNING] = "not-running",
		[SCENE_SILENT] = "silent",
		[SCENE_ERROR] = "error",
	};

	return words[state];
}
