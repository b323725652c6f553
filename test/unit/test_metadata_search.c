/* SPDX-License-Identifier: GPL-2.0-only */
/* test_metadata_search.c - a search finds settings, and not the same words in a user's text. */
#include "lib/metadata/metadata_search.h"
#include "test/lib/tap.h"

static const char users_words[] =
	"# flags = [\"MISSING\"]\n"
	"description = \"vgs \\\"\nlock_type = \\\"dlm\\\" tags = [\\\"cmirror_x\\\"]\"\n"
	"vg {\nid = \"VG-1\"\nlock_type = \"none\"\ntags = [\"MISSING\", \"dlm\", \"PV-2\"]\n"
	"flags = []\ncmirror_x {\nid = \"LV-1\"\ntags = [\"my_cmirror_x\"]\n}\n}\n";

static const char settings[] =
	"vg {\n\tlock_type = \"dlm\"\n\tpv0 {\n\t\tid = \"PV-2\"\n"
	"\t\tflags = [\"OTHER\", \"MISSING\"]\n\t}\n\ttags = [\"a\", \"cmirror_x=1\"]\n"
	"\tstripes = [\n\t\t\"pv0\", 0,\n\t\t\"pv10\", 7\n\t]\n}\n";

int main(void)
{
	OK(metadata_has_missing_pv(settings) && !metadata_has_missing_pv(users_words), "a flag");
	OK(metadata_is_shared(settings) && !metadata_is_shared(users_words), "the lock type");
	OK(metadata_has_id(settings, "PV-2") && !metadata_has_id(users_words, "PV-2"), "an id");
	OK(metadata_has_id(users_words, "LV-1") && !metadata_has_id(users_words, "LV-"),
	   "only a whole one");
	OK(metadata_has_tag_prefix(settings, "cmirror_x") &&
	   !metadata_has_tag_prefix(users_words, "cmirror_x"), "the start of a tag");
	OK(metadata_has_value(settings, "stripes", "pv10") &&
	   !metadata_has_value(settings, "stripes", "pv1"), "a list over several lines");
	OK(!metadata_has_id("x = \"a\\", "a") && !metadata_has_id("a id", "a"), "a cut text");
	return tap_done();
}
