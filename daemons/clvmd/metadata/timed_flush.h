/* SPDX-License-Identifier: GPL-2.0-only */
/* timed_flush.h - flushes a commit that another process has made, even while a PV hangs. */
#ifndef CM_CLVMD_TIMED_FLUSH_H
#define CM_CLVMD_TIMED_FLUSH_H

#include "lib/metadata/vgtext.h"

/*
 * Flushes the @pvs in service (may be NULL) in parallel, waits up to 2 s, and logs a failure. A
 * late flush goes on in a child that holds no lock of the caller; its PV is skipped until it ends.
 */
void timed_flush(const struct vgtext_pvs *pvs);

#endif
