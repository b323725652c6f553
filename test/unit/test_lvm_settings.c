/* SPDX-License-Identifier: GPL-2.0-only */
/* Our settings join the user's --config without naming anything twice. */
#include <stdlib.h>

#include "lib/lvm/lvm_settings.h"
#include "test/lib/tap.h"

static void expect(const char *given, const char *ours, const char *merged, const char *what)
{
	char *got = lvm_settings_merge(given, ours);

	IS_STR(got, merged, "%s", what);
	free(got);
}

int main(void)
{
	expect(NULL, "a/b=1", "a/b=1", "no settings of the user");
	expect("", "a/b=1", "a/b=1", "empty ones");
	expect("a { b=0 c=2 }", "a/b=1", "a { c=2 } a/b=1", "ours replaces the user's");
	expect("a/b=0", "a { b=1 }", "a { } a { b=1 }", "in either notation");
	expect("a/b=[1,2] x/b=3", "a/b=1", "a { } x { b=3 } a/b=1", "only in its own section");
	expect("a {\n\tb = 'x#y' # why\n}", "c=\"\"", "a { b=\"x#y\" } c=\"\"",
	       "one line, and one kind of quotes");
	expect("a/f=[\"a|x|\",\"r|.*|\"]", "", "a { f=[\"a|x|\",\"r|.*|\"] } ", "nothing of ours");
	expect("a { # b", "c=1", "a { # b\nc=1", "LVM gets what cannot be parsed");
	return tap_done();
}
