/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_scrub.h - scrub start, cancel and status. clvmd does the scrubbing. */
#ifndef CM_TOOLS_CTL_SCRUB_H
#define CM_TOOLS_CTL_SCRUB_H

#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl.h"

verb_fn verb_scrub_start, verb_scrub_cancel, verb_scrub_status;

/* ctl_json.c: appends an object with the name VG/LV and its "scrub". */
void scrub_json_add(json_t *mirrors, const char *name);

#endif
