/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * collect.h - this node's part of a support archive. Every file is the output of a command, so the
 * collector itself touches nothing that can hang. No command takes a lock or changes anything.
 */
#ifndef CM_TOOLS_SUPPORT_COLLECT_H
#define CM_TOOLS_SUPPORT_COLLECT_H

#include <stdio.h>

#define REPORT_TOP "cmirror-report"

/*
 * Adds the files to the archive @out, in a directory with the host's name. Commands that have not
 * ended after @timeout_s are killed, and the file INDEX says so. Returns whether there are files.
 */
bool collect_node(FILE *out, unsigned int timeout_s);

#endif
