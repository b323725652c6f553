/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * reload.h - suspends and resumes a mirror on this node, with the layout that
 * cmirrord gives. It runs no LVM command and takes no cluster lock.
 *
 * A marker (record.h) exists from before the pin until after the resume. The monitor repeats
 * any reload whose marker it finds, so a process may give up or be killed at any step.
 */
#ifndef CM_CLVMD_RELOAD_H
#define CM_CLVMD_RELOAD_H

#include "daemons/clvmd/common/record.h"
#include "lib/activate/leg_devices.h"

struct reload {
	const char *dm_uuid;
	uint32_t timeout_ms;		/* for cmirrord's layout */
	/* Asked while suspended: is a new table needed even with the same layout? NULL = yes. */
	bool (*needs_table)(void);
	uint32_t *cookie;		/* for udev; wait for it after an error too */
};

/*
 * In a process that is fit to hold a suspended mirror (work_protect()). Returns 0; or with @err
 * -EBUSY (it is being changed or deactivated), -EIO, or an error of pin_prepare_resume().
 */
int reload_run(const struct reload *reload, struct cm_errmsg *err) CM_MUST_CHECK;

/* Sets the marker with the reason, which status shows. Logs the reason if it is new. */
void reload_defer(const char *dm_uuid, const struct cm_errmsg *reason);

/* Reports the legs that have failed in the live table. Returns whether it must be replaced. */
bool reload_check_errors(const struct mirror_table *table);

#endif
