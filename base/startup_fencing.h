/* SPDX-License-Identifier: GPL-2.0-only */
/* startup_fencing.h - startup fencing by Pacemaker, whose agent turns off that of dlm_controld. */
#ifndef CM_STARTUP_FENCING_H
#define CM_STARTUP_FENCING_H

/*
 * Did Pacemaker fence all unseen nodes before it started the running dlm_controld? See
 * doc/internals/pacemaker.md. Touches only /run, and allocates nothing.
 */
bool startup_fencing_was_pacemakers(void);

#endif
