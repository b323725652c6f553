/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_guard.h - refuse stock commands that would damage a mirror that is in use.
 *
 * These commands take no lock of the mirror, and check at most whether it is active on the node
 * where they run.
 */
#ifndef CMLVM_GUARD_H
#define CMLVM_GUARD_H

#include "tools/cmlvm/cli/cmlvm_opts.h"
#include "tools/cmlvm/plan/route.h"

/*
 * Must the command be refused? Prints the reason. If it may run, the inactive mirrors that
 * it affects stay locked until this process ends, also across exec, unless lvm needs those locks.
 */
bool guard_refuses(const struct opts *opts);

/* Plans such a command for one of the LVs that it affects. */
plan_fn guard_plan;

#endif
