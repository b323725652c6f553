/* SPDX-License-Identifier: GPL-2.0-only */
/* logdump_print.h - the output of cmirror-logdump. */
#ifndef CM_LOGDUMP_LOGDUMP_PRINT_H
#define CM_LOGDUMP_LOGDUMP_PRINT_H

#include <stdio.h>

#include "tools/common/logdump_read.h"

/*
 * For people; errors of @out are the caller's to ask. Of each set of regions the first @runs_max
 * runs are named. Each returns whether all is well: no fault; for logdump_compare(), that both
 * mean the same (not: have the same bytes) and neither has a fault.
 */
bool logdump_show(FILE *out, const struct logdump *dump, uint64_t runs_max);
bool logdump_verify(FILE *out, const char *name, const struct logdump *dump);
bool logdump_compare(FILE *out, const char *const name[2], const struct logdump dump[2],
		     uint64_t runs_max);

#endif
