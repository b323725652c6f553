/* SPDX-License-Identifier: GPL-2.0-only */
/* work_degraded.h - the activation of a mirror, which may lack PVs. */
#ifndef CM_CLVMD_WORK_DEGRADED_H
#define CM_CLVMD_WORK_DEGRADED_H

#include "daemons/clvmd/worker/pin.h"
#include "lib/activate/activate.h"

/*
 * Once the sub-LVs of @act exist: may this node activate the mirror without those that are missing?
 * Fills in @pin. Returns 0; or with @err -ENODEV, -EINVAL (w->force names no usable leg) or -EBUSY.
 */
int degraded_prepare(const struct work *w, struct act *act, struct pin *pin,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* pin_prepare_resume(), with an error that tells the administrator what to do. */
int degraded_admit(const struct act *act, struct pin *pin, struct cm_errmsg *err) CM_MUST_CHECK;

/*
 * For w->force on a mirror that stays suspended: lets the process that retries its resume use that
 * leg, and waits for it. Holds no lock. 0; or with @err -EINVAL, -EAGAIN or as work_read_any().
 */
int degraded_force_resume(struct work *w, struct cm_errmsg *err) CM_MUST_CHECK;

/* -ENODEV if the activation mode does not allow for a missing PV. */
int degraded_check_mode(const struct work *w, const char *missing_lv,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* The PV of @store in the failure domain to which @w forces its origin, or else w->force. */
const char *degraded_store_pv(const struct work *w, const struct mir *store);

#endif
