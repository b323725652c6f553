/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_output.h - give a command's messages the form that LVM's options and settings ask for:
 * none (-qq, log/silent), JSON (--reportformat), or a command log (log/report_command_log).
 *
 * Commands and their children print plain lines. For a command log, standard output and standard
 * error are collected, and libdevmapper formats them at the end, as it does for LVM.
 */
#ifndef CMLVM_OUTPUT_H
#define CMLVM_OUTPUT_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/*
 * Call this after settings_load(). It changes @opts so that the LVM commands run with them print
 * plain lines. Returns STOCK_OK, or STOCK_FAILED after a message.
 */
int output_begin(const char *command, struct opts *opts);
/* Print what was collected, for a command that exits with @code. Does nothing in a child. */
void output_end(int code);

#endif
