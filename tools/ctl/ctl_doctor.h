/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_doctor.h - `cmirrorctl doctor`: is this node, and the cluster as seen from it, fit for
 * clustered mirrors, and if not, what is to be changed? It shows all of lib/report/rules.
 */
#ifndef CM_TOOLS_DOCTOR_H
#define CM_TOOLS_DOCTOR_H

#include "lib/report/rules/judge.h"
#include "tools/ctl/ctl.h"

#define DOCTOR_PATIENCE_MS 10000U

/*
 * Changes nothing, and ends whatever is dead or stuck. Forks: for a process of one thread.
 *
 * Returns EXIT_OK, also with warnings; EXIT_FAILED when there is a problem; -EACCES for others than
 * root.
 */
verb_fn verb_doctor;
/* Collects and judges all facts of this node. */
struct findings doctor_examine(void);

/* Unless on a terminal, it prints one line for each finding, however long. */
void findings_print(const struct screen *screen, const struct findings *findings);
void findings_print_json(FILE *out, const struct findings *findings);

#endif
