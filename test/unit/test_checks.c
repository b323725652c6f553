/* SPDX-License-Identifier: GPL-2.0-only */
/* test_checks.c - when a check of the cluster view gets more time. */
#include "daemons/clvmd/survey/checks.h"
#include "test/lib/tap.h"

int main(void)
{
	static const struct {
		struct checks_load before, after;
		bool waits;
		const char *name;
	} cases[] = {
		{ { 5, 0, 0 }, { 5, 0, 0 }, true, "a daemon on a busy node" },
		{ { 5, 0, 0 }, { 6, 0, 0 }, false, "a daemon on an idle node" },
		{ { 5, 9, 0 }, { 5, 9, 0 }, true, "a busy node has not asked the PV yet" },
		{ { 5, 9, 0 }, { 5, 9, 1 }, true, "or only just" },
		{ { 5, 9, 1 }, { 5, 9, 1 }, false, "a PV that hangs on a busy node" },
		{ { 5, 9, 0 }, { 6, 9, 0 }, false, "a suspended PV on an idle node" },
		{ { 5, 9, 8 }, { 6, 10, 8 }, true, "a PV that serves others" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		IS_INT(checks_are_crowded_out(cases[i].before, cases[i].after), cases[i].waits,
		       "%s", cases[i].name);
	return tap_done();
}
