/* SPDX-License-Identifier: GPL-2.0-only */
/* move_io.h - the I/O that completes the destination of a move. */
#ifndef CM_ACTIVATE_MOVE_IO_H
#define CM_ACTIVATE_MOVE_IO_H

#include "lib/metadata/move.h"

/* Copies the moving extents of the stopped log, and flushes the new PVs. Blocks. */
int move_complete_destination(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
