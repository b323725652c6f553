/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_replace_pvs.h - the old and the new PVs of a replace.
 * Functions that return int return 0, or a negative errno with job->err. Those that change the VG
 * read it again.
 */
#ifndef CM_CTL_REPLACE_PVS_H
#define CM_CTL_REPLACE_PVS_H

#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl.h"
#include "tools/ctl/ctl_inventory.h"

struct replacement {
	const char *vg;
	struct args old, new;
	json_t *old_uuids;		/* a PV that fails loses its device name and array */
	json_t *losses;			/* UUIDs of the PVs and legs known to have failed */
	const struct call *call;
	struct inventory inventory;
	unsigned int failures;		/* that have been printed */
	struct cm_errmsg *err;
};

/* Replaces job->inventory, and sets is_old and is_new of its PVs. A success keeps job->err. */
int replacement_read(struct replacement *job);
/* Do the arguments name PVs or devices, and every PV that is lost? */
int replacement_check(const struct replacement *job);

/* Extends the VG by the new PVs that it lacks. */
int new_pvs_add(struct replacement *job);
int new_domains_check(const struct replacement *job);
/* New PVs without a failure domain join that of the old ones. */
int domain_inherit(struct replacement *job);
/* Makes the old PVs unallocatable, and tags those that were not. A failure is only printed. */
int old_pvs_close(struct replacement *job);
/* Undoes that for the old or else the new PVs, whichever run has done it. The inventory stays. */
void pvs_reopen(const struct replacement *job, bool are_old);
/* Removes the old PVs that are missing, or else the others. Returns -EBUSY if an LV uses one. */
int old_pvs_remove(struct replacement *job, bool are_missing);

/* Runs @command with the new PVs as its last arguments. The result is that of command_run(). */
bool allocation_run(const struct replacement *job, const struct args *command);

#endif
