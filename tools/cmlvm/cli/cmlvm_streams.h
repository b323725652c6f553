/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_streams.h - LVM_OUT_FD, LVM_ERR_FD and LVM_REPORT_FD of lvm(8). */
#ifndef CMLVM_STREAMS_H
#define CMLVM_STREAMS_H

/* Redirects our output, and hides the variables from the LVM commands whose output we read. */
void streams_adopt(void);
/* Before the process becomes LVM. */
void streams_pass_on(void);
/* Standard output is the report from now on. */
void streams_begin_report(void);

#endif
