/* SPDX-License-Identifier: GPL-2.0-only */
/* interview.h - asks on the terminal for what a plan file would say. */
#ifndef CM_SETUP_INTERVIEW_H
#define CM_SETUP_INTERVIEW_H

/* Returns the text of a plan, or NULL with lines in *@problems. */
const char *interview_plan(const char **problems);

#endif
