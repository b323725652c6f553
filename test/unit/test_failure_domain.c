/* SPDX-License-Identifier: GPL-2.0-only */
/* test_failure_domain.c - which PV tags are failure domains, and which legs lie in them. */
#include "lib/mirror/failure_domain.h"
#include "test/lib/tap.h"

#define TAGS(...) ((const char *[]){ __VA_ARGS__, NULL })

static const char *vg_tags[] = { "ssd", DOMAIN_TAG_PREFERRED "west", DOMAIN_TAG "east", NULL };

static void test_pvs(void)
{
	IS_STR(domain_of_pv(vg_tags, TAGS("ssd", "east"), "id"), "east", "a declared tag");
	IS_STR(domain_of_pv(vg_tags, TAGS("west"), "id"), "west", "the preference declares too");
	IS_STR(domain_of_pv(vg_tags, TAGS("ssd", "eas"), "id"), "id", "other tags do not count");
	IS_STR(domain_of_pv(vg_tags, TAGS("west", "east"), "id"), "east", "two declared tags");
	IS_STR(domain_preferred(vg_tags), "west", "the preferred domain");
	OK(!domain_preferred(TAGS(DOMAIN_TAG "east", DOMAIN_TAG_PREFERRED)), "no preference");
}

static void test_legs(void)
{
	struct mir_area area[] = {
		{ .pv_uuid = "a", .pv_tag = TAGS("east", "ssd") },
		{ .pv_uuid = "b", .pv_tag = TAGS("ssd") },
		{ .pv_uuid = "c", .pv_tag = TAGS("east") },
	};
	struct mir_seg seg[] = {
		{ .area_count = 1, .area = &area[0] },
		{ .area_count = 1, .area = &area[1] },
		{ .area_count = 1, .area = &area[2] },
	};
	struct mir_sub one = { .seg_count = 1, .seg = &seg[0] };
	struct mir_sub other = { .seg_count = 1, .seg = &seg[1] };
	struct mir mir = { .tag = vg_tags };

	OK(!domain_shared(&mir, &one, &other), "legs that share only an unrelated tag");
	other.seg_count++;
	IS_STR(domain_shared(&mir, &one, &other), "east", "a leg extended into the other's domain");
	IS_STR(domain_of_leg(&mir, &other), "b", "it keeps the domain of its first extent");
}

int main(void)
{
	test_pvs();
	test_legs();
	return tap_done();
}
