/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * scene.h - all objects with the values of their properties, made of one report. A scene never
 * changes: calls are answered from the last, and signals are what two of them differ in. Pure.
 */
#ifndef CM_DBUSD_SCENE_H
#define CM_DBUSD_SCENE_H

#include "daemons/cmirror-dbusd/iface.h"
#include "lib/report/report.h"

#define SCENE_US_PER_S	1000000u

/* Of cmirrord. In any but the first there is no object besides the manager. */
enum scene_state { SCENE_RUNNING, SCENE_NOT_RUNNING, SCENE_SILENT, SCENE_ERROR };

struct scene_path {
	char text[sizeof(IFACE_ROOT "/Mirror//Leg/4294967295") + 3 * REPORT_UUID_BYTES];
};

/* An object. */
struct item {
	char *path;
	const struct iface *iface;
	const struct scene *scene;
	const struct report_mirror *mirror;	/* that it is, or belongs to; else NULL */
	const void *source;			/* iface_*.c say what */
	struct values values;
	uint32_t offset[IFACE_PROPS_MAX + 1];	/* in these, of each property and of the end */
};

struct scene {
	enum scene_state state;
	struct cm_errmsg why;		/* it is not SCENE_RUNNING */
	uint64_t time_s;		/* time(2) */
	struct report *report;		/* zero unless it is SCENE_RUNNING */
	uint64_t job_count;		/* ever: no number is given twice */
	size_t item_count;
	struct item *item;		/* by path */
};

/*
 * @report: from malloc(), with its mirrors and events in the same allocation; it is the scene's
 * from now on. Jobs of @before (may be NULL) that go on keep their paths.
 */
struct scene *scene_make(struct report *report, uint64_t time_s, const struct scene *before);
/* Without a report. @result: what report_get() has said; @why counts for SCENE_ERROR. */
struct scene *scene_make_empty(int result, const char *why, const struct scene *before);
void scene_free(struct scene *scene);	/* or NULL */

/* NULL when there is none. */
const struct item *scene_find(const struct scene *scene, const char *path);
const struct item *scene_job_of(const struct scene *scene, const char *uuid);
/* The first whose path does not sort before @path; at most the end of scene->item. */
const struct item *scene_from(const struct scene *scene, const char *path);

/* Has property number @i the same value in both? They are of one interface. */
bool item_is_same(const struct item *a, const struct item *b, size_t i);

/* Why @job, of the scene before, is not in @scene: "" when it is done. Valid as long as @scene. */
const char *scene_job_end(const struct scene *scene, const struct item *job);

/* Append an array: the paths of all that have @iface; unless @mirror is NULL, only of its own. */
void scene_put_paths(const struct scene *scene, const struct iface *iface,
		     const struct report_mirror *mirror, struct values *values);

/* The same on all nodes and at all times. */
struct scene_path scene_mirror_path(const char *uuid);
const char *scene_state_word(enum scene_state state);

#endif
