/* SPDX-License-Identifier: GPL-2.0-only */
/* commit_plan.h - what must happen under the VG lock before a command may commit. */
#ifndef CM_LVM_COMMIT_PLAN_H
#define CM_LVM_COMMIT_PLAN_H

/* A command that uses free extents has to wait while some node can still write to them. */
enum extent_use {
	EXTENTS_UNUSED,
	EXTENTS_ALLOCATE,	/* only from the PVs that LVM sees; needs hung_devices_pin() */
	EXTENTS_REALLOCATE,	/* likewise, but also the extents that the command itself frees */
	EXTENTS_REMOVE,		/* it takes PVs out of the VG */
};

/* Why its commit cannot fork the metadata (doc/internals/metadata-commits.md). */
enum fork_proof {
	PROOF_BY_CHECK,
	PROOF_BY_AGREEMENT,	/* the caller has seen all PVs agree since it took the lock */
	PROOF_BY_LVM,		/* LVM refuses the command while a PV is missing */
};

struct commit_plan {
	enum extent_use use;
	enum fork_proof proof;
};

/* For the worker "vg-commit". */
#define COMMIT_PLAN_WORD(plan) { (char)('0' + (plan).use), (char)('0' + (plan).proof), '\0' }

#endif
