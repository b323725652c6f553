/* SPDX-License-Identifier: GPL-2.0-only */
#include <stdlib.h>

#include "lib/edit/new_tag.h"
#include "test/lib/tap.h"

#define NEW		"\"cmirror_new\""
#define TAGS(list)	"tags = [" list "]\n"
#define LV(id, flags, tags) \
	id " {\nid = \"" id "\"\nflags = [" flags "]\n" tags "segment1 {\n" TAGS(NEW) "}\n}\n"
#define VG(seqno, flags, tags) \
	"vg {\nid = \"v\"\nseqno = " #seqno "\nlogical_volumes {\n" LV("a", "", TAGS(NEW)) \
	LV("b", flags, tags) LV("c", "", TAGS(NEW)) "}\n}\n"

static void gives(const char *text, bool skips, const char *wanted, const char *name)
{
	char *got = new_tag_remove(text, "b", skips);

	IS_STR(got ? got : "", wanted, "%s", name);
	free(got);
}

int main(void)
{
	gives(VG(9, "", TAGS(NEW)), false, VG(10, "", ""), "the only tag");
	gives(VG(1, "", TAGS(NEW ", \"x\"")), false, VG(2, "", TAGS("\"x\"")), "the first tag");
	gives(VG(1, "", TAGS("\"x\", " NEW)), false, VG(2, "", TAGS("\"x\"")), "the last tag");
	gives(VG(1, "", TAGS(NEW)), true, VG(2, "\"NOAUTOACTIVATE\"", ""), "the only flag");
	gives(VG(1, "\"X\"", TAGS(NEW)), true, VG(2, "\"NOAUTOACTIVATE\", \"X\"", ""), "two flags");
	gives(VG(1, "", ""), false, "", "only other sections have the tag");
	gives(VG(1, "", TAGS("\"cmirror_newer\"")), false, "", "a similar tag");
	gives(VG(1, "", TAGS("\"x\"," NEW)), false, "", "another separator");
	gives("vg {\nseqno = 1\n}\n", false, "", "no such LV");
	gives("", false, "", "no metadata");
	return tap_done();
}
