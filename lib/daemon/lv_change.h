/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_change.h - one change of an LV, as it passes from a command through clvmd to the worker that
 * commits it. clvmd(8) describes the keys of the request. Lists have a tab between two words.
 */
#ifndef CM_LV_CHANGE_H
#define CM_LV_CHANGE_H

#include "lib/daemon/ctl.h"

#define LV_SET_MAX 16U	/* changes with one commit */
/* -ERESTART: another command got in between. Nothing has changed, so send the request again. */
#define LV_CHANGE_E_REPEAT (-85)
/* -EDQUOT: it has given way to the extension of a full snapshot. Send the request again later. */
#define LV_CHANGE_E_FULL (-122)

enum change_op {
	CHANGE_OTHER,	/* an edit of the metadata, or a step of the LV's kind */
	CHANGE_EMPTY,	/* only removes strays, and makes the tables follow the metadata */
	CHANGE_RESYNC,
	CHANGE_EXTEND, CHANGE_RESIZE, CHANGE_REDUCE, CHANGE_RENAME, CHANGE_PROPERTIES,
	CHANGE_CONVERT, CHANGE_REMOVE,
};

struct lv_change {
	enum change_op op;		/* set by lv_change_decode() */
	const char *vg, *lv;
	const char *kind, *action;	/* a step of that kind of LV */
	const char *set;		/* the name of the snapshot set, in each of its changes */
	const char *words;		/* the LVM command that makes the change */
	const char *config;		/* the user's --config */
	const char *adopt, *log;	/* inactive LVs that become legs, and the log */
	const char *make;		/* the commands that make these, with ";" between two */
	const char *leave;		/* legs (the first: with @wants_sync) or the log */
	const char *split;		/* the LV that these become */
	const char *source;		/* current legs that go before the others */
	const char *vote;		/* ranges that an empty change repairs (vote.h) */
	const char *log_pvs;		/* that the user has named for log copies */
	uint32_t log_extents;		/* the least size of a copy */
	uint32_t region_sect;		/* from now on; 0: as it is */
	uint32_t wrap_region_sect;	/* of the mirror that a linear LV becomes */
	uint32_t store_legs;		/* of a new snapshot, or 0 */
	bool needs_log_copies, wants_log_copies;	/* a mirrored log; or one if it fits */
	bool is_empty;
	bool is_repair;		/* @leave names lost sub-LVs; @adopt and @log may replace them */
	bool is_replace;	/* a step of lvconvert --replace */
	bool is_unasked;	/* by policy: only about what every node has lost */
	bool drops_failed;	/* a repair that may remove only legs in the failed state */
	bool has_new_legs;	/* without data: every region goes out of sync */
	bool wants_sync;	/* refuse unless all is in sync at that moment */
	bool is_test;
};

/* Writes the request. NULL texts are left out. Errors as ctl_req_add(). */
int lv_change_encode(const struct lv_change *change, char request[CTL_REQ_MAX]) CM_MUST_CHECK;
/* The same for changes that share one commit. Each is the value of a key that is its index. */
int lv_change_encode_set(const struct lv_change *changes, size_t count,
			 char request[CTL_REQ_MAX]) CM_MUST_CHECK;
/* The texts point into @req, or are "". Fails with @err unless it is exactly one change. */
int lv_change_decode(const struct ctl_req *req, struct lv_change *change,
		     struct cm_errmsg *err) CM_MUST_CHECK;

static inline bool lv_change_resizes(const struct lv_change *change)
{
	return change->op >= CHANGE_EXTEND && change->op <= CHANGE_REDUCE;
}

static inline bool lv_change_keeps_metadata(const struct lv_change *change)
{
	return change->op == CHANGE_EMPTY || change->op == CHANGE_RESYNC;
}

/* May it take free extents? May it free some? */
bool lv_change_allocates(const struct lv_change *change);
bool lv_change_frees(const struct lv_change *change);

#endif
