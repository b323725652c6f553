/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * lv_witness.h - asks all nodes whether metadata on a missing PV has replaced an LV. The request is
 * "lv-witness LV VERSION VG_UUID VG", without the last two blanks. The reply is the node's VERSION
 * (metadata_witness.h), with the LV's layout (admission.h) in place of the base.
 */
#ifndef CM_CLVMD_LV_WITNESS_H
#define CM_CLVMD_LV_WITNESS_H

#include "daemons/clvmd/metadata/metadata_view.h"
#include "daemons/clvmd/worker/work.h"

extern const struct work_ops work_lv_witness_ops;

/* @mir is from view->newest. Returns 0; or with @err -ESTALE, or an error of ctl_client_call(). */
int lv_witness_check(const struct metadata_view *view, const struct mir *mir,
		     struct cm_errmsg *err) CM_MUST_CHECK;

#endif
