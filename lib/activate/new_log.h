/* SPDX-License-Identifier: GPL-2.0-only */
/* new_log.h - gives an inactive mirror a fresh log. */
#ifndef CM_NEW_LOG_H
#define CM_NEW_LOG_H

#include "lib/activate/log_init.h"

/*
 * log_init() under the LV's lock, which alone shows that plain LVM runs it on no node. Also updates
 * the scrub record. @text is the VG's metadata; it is used only if a PV of @mir is missing.
 */
int new_log_write(const struct mir *mir, const char *text, enum log_start start,
		  struct cm_errmsg *err) CM_MUST_CHECK;

#endif
