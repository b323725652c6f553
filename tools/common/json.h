/* SPDX-License-Identifier: GPL-2.0-only */
/* json.h - JSON output. */
#ifndef CM_COMMON_JSON_H
#define CM_COMMON_JSON_H

#include <stdio.h>

/* Prints @text quoted and escaped. */
void json_quote(FILE *out, const char *text);

#endif
