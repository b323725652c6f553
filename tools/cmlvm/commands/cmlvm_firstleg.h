/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_firstleg.h - cmlvm firstleg VG/LV PV, the step behind cmirrorctl's option --from. */
#ifndef CMLVM_FIRSTLEG_H
#define CMLVM_FIRSTLEG_H

/* Returns an exit code. */
int cmd_firstleg(int argc, char **argv);

#endif
