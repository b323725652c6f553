/* SPDX-License-Identifier: GPL-2.0-only */
/* test_redundancy.c - the tag that records lost legs, as lvs prints it. */
#include <stdio.h>

#include "lib/mirror/redundancy.h"
#include "test/lib/tap.h"

#define UUID	"8uPrff-qdQz-QTUm-14hr-fAUG-Wxdk-E5oCov"
#define PLAIN	"8uPrffqdQzQTUm14hrfAUGWxdkE5oCov"
#define NAMES	"  vg m " UUID " " UUID
#define ROW	NAMES " mirror "

static void keep(void *found, const struct redundancy *lv)
{
	*(struct redundancy *)found = *lv;
}

static struct redundancy parse(const char *rows)
{
	struct redundancy found = { .legs = 0 };
	char text[512];

	(void)snprintf(text, sizeof(text), "%s", rows);
	redundancy_parse(text, keep, &found);
	return found;
}

int main(void)
{
	static const char *const ignored[] = {
		"", (ROW "1"), (ROW "1 other"), (ROW "1 cmirror_legs_wanted_"),
		(ROW "1 cmirror_legs_wanted_9"), (ROW "1 cmirror_legs_wanted_22"),
		(ROW "1 my_cmirror_legs_wanted_2"), "vg m a b mirror 1 cmirror_legs_wanted_2",
	};
	struct redundancy lv = parse("\n" ROW "2 a,cmirror_legs_wanted_3,cmirror_legs_wanted_2\n");

	OK(lv.legs == 2 && lv.legs_wanted == 3, "the highest tag counts");
	IS_STR(lv.dm_uuid, "LVM-" PLAIN PLAIN, "the device-mapper uuid");
	IS_U64(parse(NAMES " striped 2 cmirror_legs_wanted_2").legs, 1, "stripes are not legs");
	IS_U64(parse(NAMES " raid1 3 cmirror_legs_wanted_3").legs, 3, "RAID 1 images are");
	for (size_t i = 0; i < CM_ARRAY_COUNT(ignored); i++)
		IS_U64(parse(ignored[i]).legs, 0, "row %zu is ignored", i);
	return tap_done();
}
