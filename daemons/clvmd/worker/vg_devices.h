/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * vg_devices.h - checks the devices that LVM has chosen for the PVs of a shared VG. Every text from
 * which clvmd takes device names passes through here. See doc/internals/identity.md.
 */
#ifndef CM_CLVMD_VG_DEVICES_H
#define CM_CLVMD_VG_DEVICES_H

#include "base/assert.h"
#include "base/err.h"
#include "lib/daemon/alarm.h"

#define VG_DEVICES_REMEDY "unmap a copy from this node, or hide it with LVM's filter; " \
			  "if it is no copy, restore the paths of the other nodes to it; " \
			  "if the PV has moved there: cmirrorctl accept-pv VG DEVICE"

/* Zero is the default for everything. */
struct vg_devices {
	char *const *options;	/* that select LVM's devices; ends with NULL */
	const char *named;	/* a device that the administrator declares to be its PV */
	bool is_search, is_command;	/* see lun_choice.h */
	/* Results */
	bool is_corrected;	/* LVM by itself would use a device that is refused */
	bool is_unasked;	/* see lun_choice.h */
	char refused[ALARM_TEXT_BYTES];	/* which devices are not used, and why; or "" */
};

/*
 * Reads the metadata without a lock. A PV whose devices are all refused is missing in @text.
 * Results as lvm_cmd_vg_scan(), or -ENOTUNIQ if only refused devices are visible.
 */
int vg_devices_scan(const char *vg, struct vg_devices *devices, char **text, char **warnings,
		    struct cm_errmsg *err) CM_MUST_CHECK;
/* For a @text that was read in another way. Takes no I/O and no message. */
bool vg_devices_are_proven(const char *vg, const char *text);
/* Unless they are, @text is replaced as above, or by NULL after an error. */
int vg_devices_check(const char *vg, bool is_command, char **text,
		     struct cm_errmsg *err) CM_MUST_CHECK;

struct work_ops;
extern const struct work_ops work_accept_pv_ops;

#endif
