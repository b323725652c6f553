/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * creations.h - the mirrors that commands of this node are creating at this moment.
 *
 * The metadata cannot tell such a mirror from one whose command has died. Each has a file, which is
 * named by its dm UUID, and counts only while its command holds a lock on it.
 */
#ifndef CM_DAEMON_CREATIONS_H
#define CM_DAEMON_CREATIONS_H

#include "lib/daemon/paths.h"

#define CREATIONS_DIR CM_RUN_DIR "/creations"

/* It lasts until creation_end(), the next call or the end of the process. Failures are ignored. */
void creation_begin(const char *dir, const char *dm_uuid);
void creation_end(void);
/* Calls @fn for each, and removes the files that dead commands have left. */
void creations_each(const char *dir, void (*fn)(void *ctx, const char *dm_uuid), void *ctx);

#endif
