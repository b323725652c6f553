/* SPDX-License-Identifier: GPL-2.0-only */
/* The graph of a VG: types, parents and children, also of damaged metadata. */
#include <stdio.h>
#include <string.h>

#include "lib/metadata/lv_areas.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/vg_graph.h"
#include "test/lib/tap.h"

#define VG(lvs) "v { physical_volumes { pv0 { id=\"0\" } pv1 { id=\"1\" } } " \
	"logical_volumes { " lvs " } }"
#define LV(name, status, segment) name " { id=\"id-" name "\" status=[\"READ\"" status "] " \
	"segment_count=1 segment1 { extent_count=4 " segment " } } "
#define SHOWN(name, segment)	LV(name, ",\"VISIBLE\"", segment)
#define HIDDEN(name, segment)	LV(name, "", segment)
#define ON(below)		"type=\"striped\" stripe_count=1 stripes=[\"" below "\",3]"
#define MIRROR(name)		"type=\"mirror\" mirrors=[\"" name "0\",0,\"" name "1\",0] "
#define TIE(origin, key, store)	"type=\"snapshot\" origin=\"" origin "\" " key "=\"" store "\""

static struct dm_config_tree *tree;

static const struct vg_graph *parse(const char *text)
{
	if (tree)
		dm_config_destroy(tree);
	tree = metadata_parse(text);
	return vg_graph_of(tree, "v");
}

static const char *name_of(const struct lv_node *lv)
{
	return lv ? lv->name : "-";
}

static const char *owner_of(const struct vg_graph *graph, const char *name)
{
	return name_of(lv_owner(vg_graph_find(graph, name)));
}

static const char *stores_of(const struct lv_node *origin)
{
	static char list[64];
	size_t len = 0;

	list[0] = '\0';
	for_each_lv_store(store, origin)
		len += (size_t)snprintf(list + len, sizeof(list) - len, "%s ", store->name);
	return list;
}

static void test_mirror_with_snapshots(void)
{
	const struct vg_graph *graph = parse(VG(
		SHOWN("m", MIRROR("leg") "mirror_log=\"log\"") HIDDEN("leg0", ON("pv0"))
		HIDDEN("leg1", ON("pv1")) HIDDEN("log", MIRROR("copy")) HIDDEN("copy0", ON("pv0"))
		HIDDEN("copy1", ON("pv1")) HIDDEN("z", ON("pv0")) HIDDEN("a", ON("pv0"))
		SHOWN("snapshot0", TIE("m", "cow_store", "z"))
		SHOWN("snapshot1", TIE("m", "merging_store", "a"))));
	const struct lv_node *mirror = vg_graph_find(graph, "m"), *a = vg_graph_find(graph, "a");
	const struct lv_node *leg = lv_child(mirror, LV_ROLE_LEG);
	size_t named = 0;

	OK(mirror->type == &lv_type_mirror && leg->type == &lv_type_linear, "types");
	OK(!strcmp(leg->name, "leg0") && !strcmp(lv_child_next(leg)->name, "leg1") &&
	   !lv_child_next(lv_child_next(leg)), "the legs, in order and without the log");
	IS_STR(name_of(lv_child(mirror, LV_ROLE_LOG)), "log", "the log");
	IS_STR(owner_of(graph, "copy1"), "m", "a log copy belongs to the mirror");
	IS_STR(owner_of(graph, "z"), "z", "a snapshot belongs to itself");
	IS_STR(stores_of(mirror), "z a ", "the snapshots, in the order of the text");
	OK(lv_origin(a) == mirror && !lv_origin(leg), "only a store has an origin");
	OK(lv_is_merging(a) && !lv_is_merging(vg_graph_find(graph, "z")), "one is merging");
	for_each_lv(lv, graph)
		named += lv_is_named(lv);
	IS_U64(named, 3, "users name the mirror and its snapshots");
	OK(vg_graph_find_uuid(graph, "id-a") == a && !vg_graph_find_uuid(graph, "id-"), "UUIDs");
	OK(vg_graph_of(tree, "v") == graph && !vg_graph_of(tree, "w"), "it is built once");
}

static void test_mirrored_stores(void)
{
	const struct vg_graph *graph = parse(VG(
		SHOWN("o", ON("pv0")) HIDDEN("a", ON("pv0")) HIDDEN("b", MIRROR("leg"))
		HIDDEN("leg0", ON("pv0")) HIDDEN("leg1", ON("pv1")) HIDDEN("c", ON("pv0"))
		SHOWN("snapshot0", TIE("o", "cow_store", "a"))
		SHOWN("snapshot1", TIE("o", "cow_store", "b"))
		SHOWN("snapshot2", TIE("o", "cow_store", "c"))));
	const struct lv_node *origin = vg_graph_find(graph, "o");
	const struct lv_node *first = lv_mirrored_store_next(origin, NULL);

	IS_STR(name_of(first), "b", "the mirrored store of an origin");
	OK(!lv_mirrored_store_next(origin, first), "linear stores are left out");
	OK(!lv_mirrored_store_next(NULL, NULL), "a missing origin has none");
}

static void test_other_types(void)
{
	const struct vg_graph *graph = parse(VG(
		SHOWN("c", "type=\"cache+CACHE_USES_CACHEVOL\" origin=\"r\" cache_pool=\"fast\"")
		HIDDEN("r", "type=\"raid6_zr\" raids=[\"meta\",\"image\"]")
		HIDDEN("meta", ON("pv0")) HIDDEN("image", ON("pv0")) HIDDEN("fast", ON("pv1"))
		SHOWN("pool", "type=\"thin-pool\" pool=\"data\"") HIDDEN("data", ON("pv0"))
		SHOWN("t", "type=\"thin\" thin_pool=\"pool\"")
		SHOWN("n", "type=\"new\" pool=\"t\"")));
	const struct lv_node *raid = vg_graph_find(graph, "r");

	IS_STR(owner_of(graph, "image"), "c", "an image below a cache");
	OK(raid->role == LV_ROLE_LAYERED && raid->type->redundancy->spare == 2, "RAID 6");
	IS_STR(owner_of(graph, "data"), "pool", "a pool owns its data");
	OK(!vg_graph_find(graph, "pool")->parent, "but no thin LV owns the pool");
	OK(!vg_graph_find(graph, "t")->parent, "an unknown type refers to nothing");
	OK(!lv_type_find("raid0_meta")->redundancy, "RAID 0 has no redundancy");
	IS_INT(lv_type_find("raid10_near")->redundancy->set_size, 2, "RAID 10 has pairs");
}

static void test_damage(void)
{
	const struct vg_graph *graph = parse(VG(HIDDEN("a", ON("b")) HIDDEN("b", ON("a"))
						HIDDEN("self", ON("self"))));

	IS_STR(owner_of(graph, "b"), "a", "a cycle is cut");
	IS_STR(owner_of(graph, "self"), "self", "also the shortest");
	graph = parse(VG(SHOWN("a", ON("x")) SHOWN("b", ON("x")) HIDDEN("x", ON("pv0"))));
	IS_STR(owner_of(graph, "x"), "a", "the first of two claims counts");
	graph = parse(VG(SHOWN("a", ON("pv0")) HIDDEN("pv0", ON("pv1"))));
	IS_STR(owner_of(graph, "pv0"), "pv0", "an area names the PV, not the LV of that name");
	graph = parse(VG(SHOWN("pv0", ON("pv1")) HIDDEN("s", ON("pv1"))
			 SHOWN("snapshot0", TIE("pv0", "cow_store", "gone"))
			 SHOWN("snapshot1", TIE("pv0", "cow_store", "s"))));
	IS_STR(stores_of(vg_graph_find(graph, "pv0")), "s ", "but an origin is always an LV");
	IS_U64(parse("v { seqno=1 }")->count, 0, "a VG without LVs");
}

static void test_areas(void)
{
	const struct vg_graph *graph = parse(VG(
		"a { tags=[\"t\"] segment1 { extent_count=6 stripe_count=2 "
		"stripes=[\"pv0\",1,\"pv1\",2] } segment2 { extent_count=9 type=\"error\" } "
		"segment3 { extent_count=5 mirrors=[\"bad\",-1,7,7,\"pv1\",8,\"odd\"] } }"));
	char list[64] = "";
	size_t len = 0;

	for_each_area(area, graph->lv->section)
		len += (size_t)snprintf(list + len, sizeof(list) - len, "%s:%d+%d ", area.below,
					(int)area.start, (int)area.count);
	IS_STR(list, "pv0:1+3 pv1:2+3 pv1:8+5 ", "stripes share a segment, and legs do not");
	IS_U64(lv_extent_count(graph->lv), 20, "all segments count");
}

int main(void)
{
	test_mirror_with_snapshots();
	test_mirrored_stores();
	test_other_types();
	test_damage();
	test_areas();
	dm_config_destroy(tree);
	return tap_done();
}
