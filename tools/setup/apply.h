/* SPDX-License-Identifier: GPL-2.0-only */
/* apply.h - shows or runs steps on their hosts. */
#ifndef CM_SETUP_APPLY_H
#define CM_SETUP_APPLY_H

#include "tools/setup/steps.h"

/* Each step, with the lines that it changes in a file. */
void apply_show(const struct steps *steps);
/* These return NULL, or a line for each failure. This one runs all steps, and prints nothing. */
const char *apply_checks(const struct steps *steps);
/* Prints each step as it begins, and stops at the first that fails. */
const char *apply_changes(const struct steps *steps);
/* Prints the warnings of the doctor on each node. Its problems are the failures. */
const char *apply_doctor(const struct layout *layout);

#endif
