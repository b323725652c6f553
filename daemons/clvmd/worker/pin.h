/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * pin.h - the step between loading and resuming a mirror's table: pin the log, wait until
 * cmirrord admits this node, and load the layout that it gives (doc/internals/degraded.md).
 * For worker processes.
 */
#ifndef CM_CLVMD_PIN_H
#define CM_CLVMD_PIN_H

#include "daemons/clvmd/worker/work_witness.h"
#include "lib/activate/leg_devices.h"

struct pin {
	struct mirror_table *table;	/* that a resume would run; it receives the layout */
	bool is_live;			/* it has run before */
	bool must_load;			/* load it again even if the layout stays */
	uint32_t *cookie;		/* for udev */
	uint32_t timeout_ms;
	uint32_t missing;		/* legs whose PV is not visible */
	uint32_t marked;		/* stale in LVM's metadata; for an activation */
	uint32_t unvouched;		/* see leg_compare_needed(); likewise */
	uint32_t suspects;		/* legs to read before a table uses them */
	uint32_t force;			/* the leg that the administrator declares current */
	bool waives_witnesses;		/* or: start unless the legs are known to be stale */
	bool is_log_new;		/* made by the change for which this node is suspended */
	struct testimony testimony;	/* gathered again whenever a start depends on it */
	enum leg_refusal refusal;	/* result */
};

/*
 * The device must be suspended, or have no live table.
 * Returns 0 if the device may be resumed, which ends the pin.
 * Otherwise the log may stay pinned, and @err has a phrase for: -EUCLEAN (pin->refusal), -ENODEV
 * (this node reaches no current leg), -EAGAIN (timeout), -EIO, or an error of legs_ctl.h.
 */
int pin_prepare_resume(struct pin *pin, struct cm_errmsg *err) CM_MUST_CHECK;

/* Turns the error @r of a resume into a full sentence, with the remedy for a refusal. */
void pin_explain_suspension(int r, const char *vg, const char *lv, struct cm_errmsg *err);

/* Pins without a layout and without waiting. Returns as legs_ctl_pin(). */
int pin_hold(const struct mir_live *live, struct cm_errmsg *err);
void pin_release(const struct mir_live *live);

/* Tells cmirrord that I/O to @legs, if any, has failed here. */
void legs_report_failed(const struct mir_live *live, uint32_t legs);

#endif
