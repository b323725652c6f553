/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/lvm/preload.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define VARIABLE "LD_PRELOAD"

/* Each of ours is followed by a colon, so removing it leaves the user's value as it was. */
bool preload_add(const char *library)
{
	char *list;
	bool is_set;

	/* The dynamic linker would carry on without a missing library. */
	if (access(library, R_OK) || asprintf(&list, "%s:%s", library, getenv(VARIABLE) ?: "") < 0)
		return false;
	is_set = !setenv(VARIABLE, list, 1);
	free(list);
	return is_set;
}

void preload_remove(const char *library)
{
	const char *list = getenv(VARIABLE), *at = list ? strstr(list, library) : NULL;
	size_t len = strlen(library);
	char *rest;

	if (!at || at[len] != ':' ||
	    asprintf(&rest, "%.*s%s", (int)(at - list), list, at + len + 1) < 0)
		return;
	if (*rest)
		(void)setenv(VARIABLE, rest, 1);
	else
		(void)unsetenv(VARIABLE);
	free(rest);
}
