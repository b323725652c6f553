/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmirrorctl.h - the parts of cmirrorctl: what cmirrord answered, as objects, and the ways to print
 * it.
 */
#ifndef CM_TOOLS_CMIRRORCTL_H
#define CM_TOOLS_CMIRRORCTL_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

#include "lib/report/reply.h"

/* ---- cmirrorctl_name.c ---- */

/*
 * The log's uuid from what a person types: VG/LV, /dev/VG/LV, the name of a device-mapper device,
 * or the uuid itself (taken as it is when no device has that name). Returns 0, or -ENOENT, -EINVAL
 * with @err.
 */
int name_resolve(const char *name, char *uuid, size_t size, struct cm_errmsg *err) CM_MUST_CHECK;
/* What to show for a log: VG/LV when the device's name is LVM's. Static buffer. */
const char *name_show(const char *dm_name, const char *uuid);

/* ---- cmirrorctl_events.c ---- */

/* Below status: what clvmd and lvmlockd know, of the mirrors in cmirrord's reply @only, or with
 * NULL of all. Blocks for 4 s at most; prints nothing when there is nothing, or nobody answers. */
void print_events(FILE *out, const struct reply *only);

/* ---- cmirrorctl_print.c, cmirrorctl_json.c ---- */
void print_status(FILE *out, const struct reply *reply);
void print_raw(FILE *out, const struct reply *reply);
void print_json(FILE *out, const struct reply *reply);

#endif
