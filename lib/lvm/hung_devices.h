/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * hung_devices.h - the disks that hang on this node, and keeping LVM and our own reads off them.
 *
 * A process that reads such a disk cannot even be killed. clvmd's monitor therefore lists them in
 * /run, each with the time from which it counts as missing; readers wait until then. An entry
 * expires unless it is renewed. Without entries or a deadline, a reader makes two system calls.
 * guarded_io.h ends the I/O that was started before its disk was listed.
 */
#ifndef CM_LVM_HUNG_DEVICES_H
#define CM_LVM_HUNG_DEVICES_H

#include <stdint.h>
#include <sys/types.h>

#define HUNG_NEVER_HIDDEN (UINT64_MAX / 4)	/* or later, as the planner's NEVER is */

/* ---- the monitor; times are those of cm_clock_ms() ---- */
/*
 * @known_ms: of the leg states from which @hide_ms follows. A hidden disk stays hidden, and with a
 * @hide_ms of 0 that is all.
 */
void hung_device_set(dev_t dev, uint64_t hide_ms, uint64_t known_ms);
bool hung_device_is_listed(dev_t dev);
void hung_device_clear(dev_t dev);
/* Removes the expired entries. Returns whether any others are left. */
bool hung_devices_review(void);
/* The PVs that it would list soon after they stall, each as " MAJOR:MINOR". This expires too. */
void hung_devices_watch(const char *devs);

/* ---- readers ---- */
enum hung_mode {
	HUNG_READ_ALL,	/* to find out whether they still hang */
	HUNG_HIDE_ALL,	/* at once, for a command that must not wait */
};

/* For this process and its children. */
void hung_devices_mode_set(enum hung_mode mode);
/*
 * The list lags behind a stall by some seconds. So this has a child read @path if it is a watched
 * PV, or with NULL all of them. It waits until they answer or one of them is listed.
 */
void hung_devices_probe(const char *path);
/* For a process with threads. */
void hung_devices_probes_disable(void);
/* Whether this node has a deadline, and this process may give up a disk. */
bool hung_devices_are_watched(void);
bool hung_device_is_missing(dev_t dev);
/* For a listed disk, waits until it answers or counts as missing. */
bool hung_device_is_hidden(dev_t dev);
/*
 * Before LVM runs in this process; probes, and waits likewise. LVM has no option that excludes a
 * device beside the administrator's filters or devices file, so this covers their nodes in a mount
 * namespace.
 */
void hung_devices_hide(void);

/*
 * A disk can answer again at any moment, so the list does not say what LVM will see; its covers do.
 * @lvm is a command that waits for this process, or this process, whose covers then stay.
 */
void hung_devices_pin(pid_t lvm);
void hung_devices_unpin(void);
/* Here or in a child: is @dev covered for that LVM? */
bool hung_device_is_pinned(dev_t dev);

#endif
