/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_queueing.h - the check "queueing": devices that hold I/O while their array is down. */
#ifndef CM_TOOLS_DOCTOR_QUEUEING_H
#define CM_TOOLS_DOCTOR_QUEUEING_H

#include "tools/doctor/doctor_judge.h"

/*
 * SOURCE_QUEUEING, for the devices that LVM scans, except those that hold the operating system:
 *
 *	map=NAME retry			a multipath map that queues, with multipathd's %Q if known
 *	controller=NAME fast_io_fail_tmo ctrl_loss_tmo	NVMe over Fabrics, for each namespace
 *	kernel_timeout			queue_if_no_path_timeout_secs of dm-multipath
 *
 * and for every block device:
 *
 *	disk=MAJOR:MINOR command_timeout fails_at_once	the last: on multipath that does not queue
 */
int look_queueing(FILE *out);
/* The controllers of the namespace with the sysfs directory @dir. */
void look_nvme_controllers(const char *dir, FILE *out);

void check_queueing(struct judge *j);

#endif
