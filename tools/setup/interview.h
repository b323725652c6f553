/* SPDX-License-Identifier: GPL-2.0-only */
/* interview.h - asks for a plan on the terminal. An answer that cannot work is asked for again. */
#ifndef CM_SETUP_INTERVIEW_H
#define CM_SETUP_INTERVIEW_H

/* Returns the problems of the complete plan @text as lines, or NULL. */
typedef const char *interview_try_fn(const char *text);

/* Returns the text of a plan file, or NULL if the input has ended. */
const char *interview_plan(interview_try_fn *try_plan);

#endif
