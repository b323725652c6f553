/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_facts.h - what the sources of cmirrorctl doctor answer on a node where all is well. */
#ifndef CM_TEST_UNIT_DOCTOR_FACTS_H
#define CM_TEST_UNIT_DOCTOR_FACTS_H

#include "tools/doctor/doctor_facts.h"

/* Node 1 of three, with the mirror vg/data. The form is that of Debian 12's programs. */
extern const char *const doctor_well[SOURCE_COUNT];

#endif
