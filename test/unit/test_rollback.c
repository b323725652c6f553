/* SPDX-License-Identifier: GPL-2.0-only */
/* Which PVs a checkpoint shows as restored, and what an LV loses with them. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/metadata/checkpoint.h"
#include "lib/mirror/rollback.h"
#include "test/lib/tap.h"

static struct metadata_copy copy_make(unsigned int seqno, unsigned int time_s)
{
	struct metadata_copy copy = { .seqno = seqno };

	if (asprintf(&copy.text, "seqno {\nid = \"seqno\"\nseqno = %u\n}\ncreation_time = %u\n",
		     seqno, time_s) < 0)
		abort();
	return copy;
}

static void commit(struct metadata_copy *copy, bool confirms)
{
	char *text = checkpoint_next_text(copy, confirms);

	CM_ASSERT(text);
	free(copy->text);
	copy->text = text;
	copy->seqno++;
}

static bool shows(struct checkpoint known, uint64_t newest, unsigned int seqno, unsigned int time_s)
{
	struct metadata_copy copy = copy_make(seqno, time_s);
	bool is_old = checkpoint_shows_rollback(known, &(struct metadata_copy){ .seqno = newest },
						&copy);

	free(copy.text);
	return is_old;
}

static void test_checkpoint(void)
{
	struct metadata_copy copy = copy_make(9, 100), old = copy_make(5, 90);
	struct metadata_copy plain = copy_make(12, 100);
	struct checkpoint known = { 0, 0 };

	commit(&copy, false);
	IS_INT(checkpoint_learn(known, &copy, true).seqno, 0, "the first commit proves nothing");
	commit(&copy, true);
	known = checkpoint_learn(known, &copy, false);
	OK(known.seqno == 10 && known.time_s == 100, "the second confirms it, on any PV");
	commit(&copy, false);
	IS_STR(copy.text, plain.text, "only the number changes, and no confirmation is inherited");
	IS_INT(checkpoint_learn(known, &copy, true).seqno, 10, "it outlasts later commits");
	IS_INT(checkpoint_learn(known, &old, false).seqno, 10, "and a restored PV seen alone");
	IS_INT(checkpoint_learn(known, &old, true).seqno, 0, "but not the restore of all PVs");
	IS_INT(checkpoint_adopt((struct checkpoint){ 0, 0 }, known, &copy).seqno, 10,
	       "a node that missed it takes another's");
	IS_INT(checkpoint_adopt((struct checkpoint){ 0, 0 }, known, &old).seqno, 0,
	       "but not one beyond the newest text");
	IS_INT(checkpoint_adopt(checkpoint_learn(known, &old, true), known, &copy).seqno, 0,
	       "nor one that it has seen undone");
	OK(shows(known, 11, 9, 100), "a PV from just before it was restored");
	OK(!shows(known, 30, 10, 100), "one that has only missed commits was not");
	OK(!shows(known, 11, 6, 101), "nor one that an interrupted vgcfgrestore has reached");
	OK(!shows(known, 7, 6, 90), "nor one of a history that has not come so far");
	free(copy.text);
	free(old.text);
	free(plain.text);
}

static void test_skip(void)
{
	struct metadata_copy copy = copy_make(9, 90), wanted = copy_make(140, 2000);
	char *text;

	commit(&copy, true);
	text = checkpoint_skip_text(&copy, (struct checkpoint){ 140, 2000 });
	IS_STR(text, wanted.text, "a skip sets the number and the time, and confirms nothing");
	free(text);
	free(copy.text);
	free(wanted.text);
}

#define UUID(c)		"000000-0000-0000-0000-0000-0000-00000" c
#define TAG(pv)		"'" STALE_TAG_ROLLBACK UUID(pv) "'"
#define PV(c)		"pv" c " { id='" UUID(c) "' device='/d' pe_start=2048 pe_count=9 }\n"
#define LV(name, c, status, segment) name " { id='" UUID(c) "' status=['READ','WRITE'" status \
	"] segment_count=1 segment1 { start_extent=0 extent_count=1 " segment " } }\n"
#define LINEAR(name, c, pv) \
	LV(name, c, "", "type='striped' stripe_count=1 stripes=['pv" pv "'," c "]")
#define MIRROR(name) "type='mirror' mirror_count=2 region_size=1024 " \
	"mirrors=['" name "_mimage_0',0,'" name "_mimage_1',0]"

/* Leg 0 and its log copy are on A, leg 1 and its copy on B, unless @first moves the data. */
static const struct loss {
	const char *name, *first, *store, *tags;
	uint32_t rolled_back, legs, snapshots;
	bool bars_start;
} losses[] = {
	{ "no sign", "A", "A", "", 0, 0, 0, false },
	{ "an old record", "A", "B", "", 1, 1, 0, false },
	{ "an old record beside a store", "A", "A", "", 1, 1, 1, true },
	{ "a new record on a restored PV", "A", "A", TAG("A"), 0, 0, 0, false },
	{ "a leg on a PV without a record", "C", "B", TAG("C"), 0, 1, 0, true },
	{ "a store on a PV without a record", "A", "C", TAG("C"), 0, 0, 1, true },
	{ "origin and store together", "A", "A", TAG("A") "," TAG("B"), 0, 2, 0, true },
	{ "the origin without its store", "A", "C", TAG("A") "," TAG("B"), 0, 2, 1, true },
};

static void test_loss(const struct loss *loss)
{
	struct leg_view view = { .states = { .gen = 5, .current = 3 & ~loss->rolled_back },
				 .rolled_back = loss->rolled_back };
	struct rollback found;
	struct cm_errmsg err;
	char text[4096];
	struct mir *mir;

	(void)snprintf(text, sizeof(text), "vg { id='" UUID("V") "' seqno=1 extent_size=8192 "
		"tags=[%s] physical_volumes {" PV("A") PV("B") PV("C") "} logical_volumes {"
		LV("m", "M", ",'VISIBLE'", MIRROR("m") " mirror_log='m_mlog'")
		LV("m_mlog", "L", "", MIRROR("m_mlog"))
		LINEAR("m_mimage_0", "0", "%s") LINEAR("m_mimage_1", "1", "B")
		LINEAR("m_mlog_mimage_0", "2", "A") LINEAR("m_mlog_mimage_1", "3", "B")
		LINEAR("s", "4", "%s")
		LV("snapshot0", "S", ",'VISIBLE'",
		   "type='snapshot' chunk_size=8 origin='m' cow_store='s'") "} }",
		loss->tags, loss->first, loss->store);
	if (mir_from_text(text, "vg", "m", &mir, &err)) {
		OK(false, "%s", err.text);
		return;
	}
	mir_legs_get(mir, &view.legs);
	rollback_judge(mir, &view, &found);
	IS_INT(found.legs, loss->legs, "%s: legs", loss->name);
	IS_INT(found.snapshot_count, loss->snapshots, "%s: snapshots", loss->name);
	IS_INT(found.bars_start, loss->bars_start, "%s: the start", loss->name);
	mir->merging = mir->snapshot;
	rollback_judge(mir, &view, &found);
	IS_INT(found.snapshot_count, loss->snapshots, "%s: a merging snapshot", loss->name);
	mir_free(mir);
}

int main(void)
{
	test_checkpoint();
	test_skip();
	for (size_t i = 0; i < CM_ARRAY_COUNT(losses); i++)
		test_loss(&losses[i]);
	return tap_done();
}
