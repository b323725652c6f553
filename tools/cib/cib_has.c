/* SPDX-License-Identifier: GPL-2.0-only */
/* cib-has FILE FACT: lib/daemon/cib.h for scripts/units/pacemaker.in. Exits with 0 for yes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/file.h"
#include "lib/daemon/cib.h"

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		unsigned int facts;
		bool is_set;
	} questions[] = {
		{ "locks", CIB_OWNS_LOCKS, true },
		{ "lvmlockd", CIB_LVMLOCKD, true },
		{ "startup-fencing", CIB_NO_STARTUP_FENCING, false },
	};

	for (size_t i = 0; argc == 3 && i < CM_ARRAY_COUNT(questions); i++) {
		char *xml;
		bool has;

		if (strcmp(argv[2], questions[i].name) != 0)
			continue;
		xml = file_text(argv[1]);
		has = xml && !!(cib_parse(xml, NULL, NULL) & questions[i].facts) ==
			     questions[i].is_set;
		free(xml);
		return !has;
	}
	(void)fputs("usage: cib-has FILE locks|lvmlockd|startup-fencing\n", stderr);
	return 2;
}
