/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_convert_route.h - plans who performs an lvconvert, and in which steps.
 *
 * This is pure: it learns the state of the LV only through the probe. A refusal has no steps, and
 * any other route ends with the step that performs the conversion. Merges of classic snapshots do
 * not come here.
 */
#ifndef CM_CMLVM_CONVERT_ROUTE_H
#define CM_CMLVM_CONVERT_ROUTE_H

#include "tools/cmlvm/cli/cmlvm_vg.h"
#include "tools/cmlvm/ops/lv_rules.h"

#define CONVERT_STEPS_MAX 3

enum convert_step {
	STEP_END,
	/* These prepare the next step. clvmd may decline the first three, which changes nothing. */
	STEP_TAKE_OVER,		/* clvmd takes the LV, or its origin, from plain LVM. */
	STEP_OPEN_STORE,	/* The conversion is that of the snapshot's store. */
	STEP_JOIN,		/* clvmd activates the inactive mirror. */
	STEP_DROP_LOST,		/* Plain LVM removes the lost log that keeps clvmd from that. */
	/* A route has one of these. */
	STEP_RUN_HERE,		/* This node's clvmd leads the change, and activates if need be. */
	STEP_RUN_ON_OWNER,	/* The command runs on the node that has the LV exclusively. */
	STEP_PASS,		/* Plain LVM runs the command. */
	STEP_PASS_AND_TAKE,	/* Likewise, and clvmd then takes over the new mirror. */
	STEP_HAND_OVER,		/* Plain LVM runs it while clvmd gives up the exclusive LV. */
};

struct convert_request {
	const struct vg_lv *lv;
	const struct opts *opts;	/* after convert_type_complete() */
	bool is_declined;		/* clvmd has declined a step of an earlier route */
	lv_probe_fn *probe;
	void *ctx;
};

struct convert_route {
	const char *refusal;		/* as from lv_rules_refusal() */
	enum convert_step step[CONVERT_STEPS_MAX + 1];
	bool was_inactive;		/* clvmd runs the LV on no node */
};

/* Does every argument name an LV? Otherwise the first does, and the others are PVs. */
bool convert_takes_lvs(const struct opts *opts);
/* Does it ask for a mirror, with --type or with a positive --mirrors? */
bool convert_asks_for_redundancy(const struct opts *opts);

/*
 * Adds --type mirror where -m means that: under a mirror policy, and if @default_type says so,
 * which is LVM's setting global/mirror_segtype_default.
 */
void convert_type_complete(const struct vg_lv *lv, const char *default_type, struct opts *opts);

struct convert_route convert_route_plan(const struct convert_request *request);

#endif
