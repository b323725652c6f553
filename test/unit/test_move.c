/* SPDX-License-Identifier: GPL-2.0-only */
/* The metadata of a pvmove: the temporary leg, and the extents that result. */
#include "lib/edit/mir_edit.h"
#include "lib/metadata/move.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/edit/move_edit.h"
#include "test/lib/tap.h"

#define ID(c) c "00000-0000-0000-0000-0000-0000-000000"
#define PV(c) "pv" c " { id=\"" ID(c) "\" device=\"/" c "\" pe_start=2048 pe_count=100 }\n"
#define LV(c) "id=\"" ID(c) "\" status=[\"READ\", \"WRITE\", \"VISIBLE\"] flags=[] "
#define EXTENT_SECT 8192U

/* Two stripes of ten extents; the destination has three extents on c and one on d. */
static const char *vg_text(const char *ranges)
{
	static char text[4096];

	(void)snprintf(text, sizeof(text), "vg { id=\"" ID("v") "\" seqno=1 extent_size=8192\n"
		"physical_volumes { " PV("a") PV("b") PV("c") PV("d") "}\n"
		"logical_volumes { data { " LV("x") "tags=[\"mine\"] segment_count=1\n"
		"segment1 { start_extent=0 extent_count=20 type=\"striped\" stripe_count=2 "
		"stripe_size=128 stripes=[\"pva\", 10, \"pvb\", 20] } }\n"
		"data_newleg_0 { " LV("y") "segment_count=2 lock_args=\"dlm\"\n"
		"tags=[\"cmirror_new\", \"cmirror_from:" ID("a") "%s\"]\n"
		"segment1 { start_extent=0 extent_count=3 type=\"striped\" stripe_count=1 "
		"stripes=[\"pvc\", 50] }\n"
		"segment2 { start_extent=3 extent_count=1 type=\"striped\" stripe_count=1 "
		"stripes=[\"pvd\", 7] } } } }\n", ranges);
	return text;
}

/* Per segment its length and areas; "=" marks an area whose writes are dropped. */
static const char *map_text(const struct mir_sub *sub)
{
	static char text[512];
	FILE *out = fmemopen(text, sizeof(text), "w");

	CM_ASSERT(out);
	for (const struct mir_seg *seg = sub->seg; seg < sub->seg + sub->seg_count; seg++) {
		(void)fprintf(out, " %u:", (unsigned int)(seg->len_sect / EXTENT_SECT));
		for (uint32_t i = 0; i < seg->area_count; i++)
			(void)fprintf(out, "%s%c%u", seg->area[i].is_staying ? "=" : "",
				      *seg->area[i].pv_uuid,
				      (unsigned int)(seg->area[i].off_sect / EXTENT_SECT));
	}
	(void)fclose(out);
	return text + 1;
}

static struct mir *parse(const char *text)
{
	struct cm_errmsg err;
	struct mir *mir = NULL;

	CM_ASSERT(!mir_any_from_text(text, "vg", "data", &mir, &err));
	return mir;
}

static void finish_check(const char *text, const char *map)
{
	char *finished = NULL;
	struct cm_errmsg err;
	struct mir *mir;

	CM_ASSERT(!move_edit_finish(text, "vg", "data", &finished, &err));
	mir = parse(finished);
	IS_STR(map_text(&mir->self), map, "the final extents");
	OK(mir->is_plain && mir->tag_count == 1 && !strstr(finished, "mimage"), "nothing is left");
	mir_free(mir);
	free(finished);
}

static void failure_check(const char *text, const char *tagged_lv)
{
	const struct lv_word words[] = { { "tags", MOVE_TAG_FAILED, true }, { 0 } };
	char *failed = NULL, *unused = NULL;
	struct cm_errmsg err;
	struct mir *mir;

	CM_ASSERT(!mir_edit_lv_words(text, "vg", tagged_lv, words, &failed, &err));
	mir = parse(failed);
	OK(mir->move->has_failed && mir->move->range_count, "a failed move keeps its tables");
	IS_INT(move_edit_finish(failed, "vg", "data", &unused, &err), -EIO, "and cannot finish");
	mir_free(mir);
	free(failed);
}

static void test_stripe(void)
{
	char *text = NULL, *unused = NULL;
	struct cm_errmsg err;
	struct bits regions;
	struct mir *mir;

	CM_ASSERT(!move_edit_start(vg_text(":12+2:18+2"), "vg", "data", &text, &err));
	mir = parse(text);
	IS_STR(map_text(&mir->leg[0]), "20:a10b20", "the real leg keeps its extents");
	IS_STR(map_text(&mir->leg[1]), "4:=a10=b20 4:c50=b22 8:=a14=b24 2:c52=b28 2:d7=b29",
	       "the temporary leg writes only to new extents");
	CM_ASSERT(!bits_alloc(&regions, mir_region_count(mir)));
	move_regions(mir, &regions);
	OK(bits_weight(&regions) == 16 && bits_weight_range(&regions, 8, 16) == 8 &&
	   bits_weight_range(&regions, 32, 40) == 8, "the regions to copy");
	bits_free(&regions);
	mir_free(mir);
	IS_INT(move_edit_start(text, "vg", "data", &unused, &err), -EBUSY, "one move at a time");
	failure_check(text, "data");
	failure_check(text, "data" MOVE_SUFFIX);	/* where release 0.4.0 has put it */
	finish_check(text, "4:a10b20 4:c50b22 8:a14b24 2:c52b28 2:d7b29");

	strstr(text, ":18+2")[1] = '7';
	mir = parse(text);
	IS_STR(map_text(&mir->leg[1]), "20:=a10=b20", "extents that no longer fit do not move");
	mir_free(mir);
	finish_check(text, "20:a10b20");
	free(text);
}

static void test_bad_ranges(void)
{
	static const char *const bad[] = {
		"", ":", ":12+3", ":12+5", ":8+4", ":18+4", ":12+2:13+2", ":x", ":12+99999999999",
	};
	struct cm_errmsg err;
	char *text = NULL;

	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		IS_INT(move_edit_start(vg_text(bad[i]), "vg", "data", &text, &err), -EINVAL,
		       "\"%s\" is refused", bad[i]);
}

int main(void)
{
	test_stripe();
	test_bad_ranges();
	return tap_done();
}
