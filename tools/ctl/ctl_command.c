/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_command.h"

#include <signal.h>
#include <stdio.h>

#include "base/process.h"
#include "lib/daemon/paths.h"

void word_add(struct words *words, const char *word)
{
	if (words->count < WORDS_MAX)
		words->word[words->count] = word;
	words->count++;
}

bool command_run(const struct words *command)
{
	if (command->count <= WORDS_MAX)
		return !process_run_program(CMLVM_PATH, (char *const *)command->word, SIGINT);
	(void)fputs("cmirrorctl: too many arguments for " CMLVM_PATH "\n", stderr);
	return false;
}
