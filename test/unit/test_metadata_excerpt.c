/* SPDX-License-Identifier: GPL-2.0-only */
/* test_metadata_excerpt.c - each LV of LVM's own texts reads the same from its excerpt. */
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/metadata_excerpt.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/metadata/mir_sub.h"
#include "lib/mirror/extent_map.h"
#include "test/lib/tap.h"
#include "test/unit/metadata.h"

#define LV(name, nr, status, segment) name " {\nid = \"AAAAAA-AAAA-AAAA-AAAA-AAAA-AAAA-00000" nr \
	"\"\nstatus = [" status "]\nsegment_count = 1\nsegment1 {\nstart_extent = 0\n" \
	"extent_count = 1\n" segment "}\n}\n"
#define LINEAR "type = \"striped\"\nstripe_count = 1\nstripes = [\"pv0\", 0]\n"

static const char snapshot[] = "logical_volumes {\n"
	LV("disk", "1", "\"VISIBLE\"", LINEAR) LV("monday", "2", "", LINEAR)
	LV("disk_mimage_3", "3", "\"VISIBLE\"", LINEAR)
	LV("snapshot0", "4", "", "type = \"snapshot\"\nchunk_size = 8\norigin = \"disk\"\n"
	   "cow_store = \"monday\"\n");
static unsigned int reduced_count, origin_count;

/* As in a metadata area. */
static char *unindented(char *text)
{
	char *end = text;

	for (const char *at = text; *at; at++)
		if (*at != '\t')
			*end++ = *at;
	*end = '\0';
	return text;
}

static bool is_same(const char *text, const char *vg, const char *lv)
{
	struct mir *whole = NULL, *part = NULL;
	char *excerpt = metadata_excerpt(text, lv);
	struct cm_errmsg err;
	bool is_equal = mir_any_from_text(text, vg, lv, &whole, &err) ==
			mir_any_from_text(excerpt, vg, lv, &part, &err);

	if (is_equal && whole) {
		is_equal = extent_map_hash(whole) == extent_map_hash(part) &&
			   whole->snapshot_count == part->snapshot_count &&
			   whole->stray_count == part->stray_count && !whole->move == !part->move;
		origin_count += whole->snapshot_count > 0;
	}
	reduced_count += strlen(excerpt) < strlen(text);
	mir_free(whole);
	mir_free(part);
	free(excerpt);
	return is_equal;
}

static void test_text(char *text)
{
	struct dm_config_tree *tree = metadata_parse(unindented(text));
	const struct dm_config_node *vg = tree->root;

	while (vg->v)
		vg = vg->sib;
	for (const struct dm_config_node *lv = mir_src_child(vg, "logical_volumes")->child; lv;
	     lv = lv->sib)
		if (mir_src_has_word(lv, "status", "VISIBLE"))
			OK(is_same(text, vg->key, lv->key), "%s", lv->key);
	dm_config_destroy(tree);
	free(text);
}

int main(void)
{
	char *mirrors = metadata_load("vg-three-mirrors.txt");

	test_text(metadata_replaced(mirrors, "logical_volumes {\n", snapshot));
	test_text(mirrors);
	test_text(metadata_load("vg-legs.txt"));
	test_text(metadata_load("vg-legs-adopted.txt"));
	OK(reduced_count && origin_count, "LVs were left out, and snapshots kept");
	return tap_done();
}
