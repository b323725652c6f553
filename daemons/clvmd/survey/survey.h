/* SPDX-License-Identifier: GPL-2.0-only */
/* survey.h - the worker that makes this node's report (doc/internals/cluster-view.md). */
#ifndef CM_CLVMD_SURVEY_H
#define CM_CLVMD_SURVEY_H

#include "daemons/clvmd/survey/checks.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/daemon/notify_conf.h"
#include "lib/report/facts/node_facts.h"
#include "lib/report/overview/node_report.h"
#include "lib/report/overview/overview.h"
#include "lib/report/report.h"

extern const struct work_ops work_survey_ops;

/* What the rules below know of the storage. */
struct storage_facts {
	struct dm_pool *mem;
	struct probes probes;		/* from INVENTORY_PROBES */
	struct node_report listed;	/* the VGs and snapshots, after survey_volumes() */
};

/* These add the checks that the functions below wait for. */
void survey_pvs_ask(struct checks *checks, const struct storage_facts *storage);
void survey_settings_ask(struct checks *checks, const json_t *probes);
void survey_node_ask(struct checks *checks, bool is_clustered);
/* @own has no other check, because libdevmapper is for one thread. */
void survey_raid_start(struct checks *own);

/* Each adds its part to the report @doc, in this order. */
void survey_storage(json_t *doc, struct probes *probes, bool is_recent);
/* @report has no life if cmirrord has not answered. Region maps are left out after @end_ms. */
void survey_volumes(json_t *doc, struct report *report, uint64_t end_ms);
void survey_capacity(json_t *doc, const struct report *report, const struct storage_facts *storage);
void survey_load(json_t *doc);
void survey_sharing(json_t *doc, const struct report *report, const struct node_report *listed);
void survey_shared_vgs(json_t *doc, const json_t *probes);
void survey_raid(json_t *doc, struct checks *own);
void survey_pvs(json_t *doc, struct checks *checks, const struct storage_facts *storage);
void survey_settings(json_t *doc, struct checks *checks);
/* @facts has the section of cmirrord, and gets the others that health depends on. */
void survey_node(json_t *doc, struct checks *checks, struct node_facts *facts);
void survey_notify(json_t *doc, const struct notify_conf *conf);

/* When clvmd starts: notes which fence devices dlm_controld has loaded. */
void survey_node_start(void);

/*
 * Returns a new object with @load's value for each file in @dir that is named by a dm UUID. It is
 * kept in @cache until the directory or @stamp changes, so the files must be written by renaming.
 * Outside /run, writers must change @stamp: the file system may have a coarse clock of its own.
 */
json_t *dir_cache_load(const char *dir, uint64_t stamp, const char *cache,
		       json_t *(*load)(const char *dm_uuid));

/* With NULL for @advice, that of the table. */
json_t *survey_finding(json_t *doc, enum finding_id id, const char *advice, const char *fmt,
		       ...) CM_PRINTF(4, 5);
/* Returns the entry of @vg in @doc, to add a result to it. */
json_t *survey_vg(json_t *doc, const struct reported_vg *vg);
void survey_silence(json_t *doc, const char *source);
json_t *survey_peer(json_t *doc, uint32_t nodeid, const char *name);

#endif
