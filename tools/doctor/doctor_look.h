/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_look.h - what the files with the doctor's own sources share. */
#ifndef CM_TOOLS_DOCTOR_LOOK_H
#define CM_TOOLS_DOCTOR_LOOK_H

#include <stddef.h>

#include "base/assert.h"

/* The front of the file that @fmt names, without its last newline; "" for none. Returns @text. */
const char *look_text(char *text, size_t size, const char *fmt, ...) CM_PRINTF(3, 4);

#endif
