/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_heartbeat.h - the checks "fencing" and "dlm" on a node that uses cmirror-dlmd. */
#ifndef CM_TOOLS_DOCTOR_HEARTBEAT_H
#define CM_TOOLS_DOCTOR_HEARTBEAT_H

#include "tools/doctor/doctor_judge.h"

#define ARRAY_NAME_BYTES 256u

/*
 * SOURCE_HEARTBEAT: the daemon's status, with array=NAME for each region, or start_error. Then
 * conf_threshold or conf_error. Nothing if the daemon neither runs nor has failed to start.
 */
int look_heartbeat(FILE *out);
/*
 * What the block device with the sysfs directory @dir lies on: an NVMe subsystem, an iSCSI target,
 * a Fibre Channel node, or else a whole disk.
 */
void look_array(const char *dir, char name[ARRAY_NAME_BYTES]);

bool judge_uses_heartbeat(const struct judge *j);
/* If the check concerns mirrors, and the node uses the heartbeat without corosync, skips it. */
bool judge_skips_without_corosync(struct judge *j);
/* Is the systemd unit @id unnecessary for the way in which this node runs the DLM? */
bool judge_is_unit_unused(const struct judge *j, const char *id);
void check_heartbeat_fencing(struct judge *j);
void check_heartbeat_dlm(struct judge *j);

#endif
