/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_command.h - runs an LVM command through cmlvm, as an administrator would. */
#ifndef CM_TOOLS_CTL_COMMAND_H
#define CM_TOOLS_CTL_COMMAND_H

#include <stddef.h>

#define WORDS_MAX 1024U

struct words {
	size_t count;
	const char *word[WORDS_MAX + 1];
};

/* @word is not copied. */
void word_add(struct words *words, const char *word);

/* Returns whether it succeeded. It prints its own errors, and gets SIGINT if this process dies. */
bool command_run(const struct words *command);

#endif
