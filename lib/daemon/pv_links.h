/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pv_links.h - symbolic links in the run directory, from the number of a shared PV to its device on
 * this node. clvmd makes them, so that cmirrord can test a PV on which it runs no mirror.
 */
#ifndef CM_DAEMON_PV_LINKS_H
#define CM_DAEMON_PV_LINKS_H

#include <limits.h>

#include "lib/format/pv_number.h"

/* A link can be out of date, so check the label behind it. Returns @path. */
const char *pv_link_path(uint32_t pv, char path[PATH_MAX]);
/* After an error, this node counts as unable to read the PV. */
void pv_link_set(uint32_t pv, const char *device);
/* Tells cmirrord, if it runs, that a flush of @device has failed although the device answers. */
void pv_flush_error_report(const char *device);

#endif
