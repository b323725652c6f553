/* SPDX-License-Identifier: GPL-2.0-only */
/* lun_choice.h - gathers the facts about the devices of a VG, and records the verdicts. */
#ifndef CM_CLVMD_LUN_CHOICE_H
#define CM_CLVMD_LUN_CHOICE_H

#include "base/err.h"
#include "lib/device/lun_rules.h"
#include "lib/device/pv_binding.h"

/* A device that has the label of a PV. */
struct lun_candidate {
	char *path;
	uint32_t pv;		/* an index */
	uint64_t key;
	dev_t dev;
	struct lun_id lun;
	bool is_named;		/* by the administrator */
	enum lun_verdict verdict;
};

struct lun_choice {
	const char *vg;
	uint64_t lockspace;
	uint32_t pv_count;
	bool is_search;		/* of the monitor, which asks again about all that is open */
	bool is_command;	/* an activation or a change, which may find the VG moved */
	size_t count;
	struct lun_candidate *candidate;
	bool is_unasked;	/* out: the other nodes were needed, and could not be asked */
};

/* Is its PV bound to it, so that nothing has to be asked or recorded? */
bool lun_is_settled(const struct lun_choice *choice, const struct lun_candidate *candidate);
/* Sets the verdicts. 0, or a negative errno with @err. */
int lun_choice_make(struct lun_choice *choice, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
