/* SPDX-License-Identifier: GPL-2.0-only */
/* test_failure_domain.c - which PV tags are failure domains, and which legs lie in them. */
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/pv_place.h"
#include "lib/metadata/pv_rank.h"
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

static void test_places(void)
{
	enum { EAST, BOTH, WEST, ALONE, OTHER, COUNT };
	struct dm_config_tree *tree = metadata_parse(
		"pv0 { id=\"a\" status=[\"ALLOCATABLE\"] tags=[\"east\", \"cmirror_offline\"] }\n"
		"pv1 { id=\"b\" flags=[\"MISSING\"] tags=[\"west\", \"east\"] }\n"
		"pv2 { id=\"c\" tags=[\"west\", \"ssd\"] }\n"
		"pv3 { id=\"d\" tags=[\"ssd\"] }\n"
		"pv4 { id=\"e\" }\n");
	struct mir_src src = { .mem = tree->mem };
	struct pv_place pv[COUNT] = { 0 }, *next = pv;

	for (const struct dm_config_node *node = tree->root; node; node = node->sib)
		OK(!pv_place_read(&src, node, vg_tags, NULL, next++), "a PV is read");
	OK(pv[EAST].is_allocatable && pv[EAST].is_offline && !pv[EAST].is_missing, "offline");
	OK(!pv[BOTH].is_allocatable && !pv[BOTH].is_offline && pv[BOTH].is_missing, "missing");
	IS_STR(pv[WEST].array, "west", "a declared domain is the array");
	OK(pv[ALONE].domain == pv[ALONE].uuid, "a PV without a domain is its own");
	OK(!pv_places_are_shared(&pv[EAST], &pv[WEST], vg_tags, true), "two domains");
	OK(!pv_places_are_shared(&pv[WEST], &pv[ALONE], vg_tags, true), "an unrelated tag");
	OK(pv_places_are_shared(&pv[BOTH], &pv[EAST], vg_tags, false) &&
	   pv_places_are_shared(&pv[BOTH], &pv[WEST], vg_tags, false), "a PV in two domains");
	pv[ALONE].array = pv[OTHER].array = "reported";
	OK(pv_places_are_shared(&pv[ALONE], &pv[OTHER], vg_tags, true) &&
	   !pv_places_are_shared(&pv[ALONE], &pv[OTHER], vg_tags, false),
	   "a reported array counts only on request");
	dm_config_destroy(tree);
}

#define PV(id, tags) id " { id=\"" id "\" status=[\"ALLOCATABLE\"] tags=[" tags "] }\n"

/* A letter for each PV: own, online, offline array, out of service or closed. */
static void ranks_check(struct pv_rank_request request, const char *expected, const char *name)
{
	struct dm_config_tree *tree = metadata_parse(
		"v { tags=[\"cmirror_domain=east\", \"cmirror_domain=west\"] physical_volumes {\n"
		PV("A", "\"east\"") PV("B", "\"east\"") PV("C", "\"west\", \"cmirror_offline\"")
		PV("D", "\"west\"") PV("E", "") "F { id=\"F\" } } }");
	struct mir_src src = { .mem = tree->mem, .vg = tree->root,
			       .pvs = mir_src_child(tree->root, "physical_volumes") };
	const enum pv_rank *rank = pv_ranks_read(&src, &request);
	char found[7] = "";

	for (size_t i = 0; i < sizeof(found) - 1; i++)
		found[i] = "onasc"[rank[i]];
	IS_STR(found, expected, "%s", name);
	dm_config_destroy(tree);
}

static void test_ranks(void)
{
	struct mir_area area[] = { { .pv_uuid = "A" }, { .pv_uuid = "C" } };
	struct mir_seg seg[] = { { .area = &area[0], .area_count = 1 },
				 { .area = &area[1], .area_count = 1 } };
	const struct mir_sub leg[] = { { .seg = &seg[0], .seg_count = 1 },
				       { .seg = &seg[1], .seg_count = 1 } };

	ranks_check((struct pv_rank_request){ 0 }, "nnsanc", "a new LV");
	ranks_check((struct pv_rank_request){ .offline = "B" }, "assanc", "offline without a tag");
	ranks_check((struct pv_rank_request){ .own = leg, .own_count = 1 }, "oosanc", "one leg");
	ranks_check((struct pv_rank_request){ .own = leg + 1, .own_count = 1 }, "nnsonc",
		    "an unmirrored LV does not keep an offline PV");
	ranks_check((struct pv_rank_request){ .own = leg, .own_count = 2 }, "oooonc", "a mirror");
	OK(pv_rank_keeps_size("1g", NULL) && pv_rank_keeps_size(NULL, "+10%ORIGIN") &&
	   !pv_rank_keeps_size(NULL, "100%FREE") && !pv_rank_keeps_size(NULL, NULL), "sizes");
}

int main(void)
{
	test_pvs();
	test_legs();
	test_places();
	test_ranks();
	return tap_done();
}
