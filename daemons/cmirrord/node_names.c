/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/cmirrord/node_names.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define PREFIX "node "

struct cm_errmsg node_names_expand(const struct clu *clu, const char *text)
{
	struct cm_errmsg named = { "" };
	size_t len = 0;

	while (*text && len < sizeof(named.text) - 1) {
		uint32_t nodeid;
		char *end;

		if (strncmp(text, PREFIX, strlen(PREFIX)) != 0 ||
		    !isdigit((unsigned char)text[strlen(PREFIX)])) {
			named.text[len++] = *text++;
			continue;
		}
		nodeid = (uint32_t)strtoul(text + strlen(PREFIX), &end, 10);
		len += (size_t)snprintf(named.text + len, sizeof(named.text) - len, "%s",
					clu_node_name(clu, nodeid));
		text = end;
	}
	return named;
}
