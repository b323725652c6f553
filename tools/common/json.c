/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/common/json.h"

void json_quote(FILE *out, const char *text)
{
	const unsigned char *c;

	fprintf(out, "\"");
	for (c = (const unsigned char *)text; *c; c++) {
		if (*c == '"' || *c == '\\')
			fprintf(out, "\\%c", *c);
		else if (*c < ' ')
			fprintf(out, "\\u%04x", *c);
		else
			fprintf(out, "%c", *c);
	}
	fprintf(out, "\"");
}
