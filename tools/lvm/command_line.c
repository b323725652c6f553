/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/lvm/command_line.h"

#include <string.h>

#define BLANKS " \t\n\v\f\r"

static char *word_take(char **rest)
{
	if (!*rest)
		return NULL;
	*rest += strspn(*rest, BLANKS);
	if (**rest == '\'' || **rest == '"') {
		const char quote[] = { *(*rest)++, '\0' };

		return strsep(rest, quote);
	}
	return **rest && **rest != '#' ? strsep(rest, BLANKS) : NULL;
}

bool command_line_split(char *line, char *word[COMMAND_LINE_WORDS])
{
	for (int i = 0; i < COMMAND_LINE_WORDS; i++) {
		word[i] = word_take(&line);
		if (!word[i])
			return true;
	}
	return false;
}
