/* SPDX-License-Identifier: GPL-2.0-only */
/* packing.h - a node's report as it travels: JSON, compressed with zlib, in base64. */
#ifndef CM_OVERVIEW_PACKING_H
#define CM_OVERVIEW_PACKING_H

#include "lib/report/overview/doc.h"

/* To be freed. NULL: no memory. */
char *doc_pack(const json_t *doc);
/* NULL if @text is damaged, incomplete or too large. */
json_t *doc_unpack(const char *text);

/*
 * Most mirrors differ only in their names. This moves the legs and the state of each into the
 * table "shared", and leaves their indexes, which doc_unpack() resolves.
 */
void doc_share(json_t *report);

#endif
