/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_ask.h - a yes-or-no question, asked and answered like lvm's own.
 */
#ifndef CMLVM_ASK_H
#define CMLVM_ASK_H

#include <stdbool.h>

/*
 * Print the question, "? [y/n]: " and read answers from stdin until one starts with y or n. The end
 * of input is a no, and so is everything after ask_set_quiet(). Returns true for yes.
 */
bool ask_yes(const char *fmt, ...) __attribute__((format(printf, 1, 2)));

/* -q was given @quiet_count times: from two on nothing is asked, lvm(8). */
void ask_set_quiet(unsigned int quiet_count);
/* Ask on @fd instead of standard error. */
void ask_set_output(int fd);

#endif
