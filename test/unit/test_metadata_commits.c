/* SPDX-License-Identifier: GPL-2.0-only */
/* test_metadata_commits.c - which copies of the metadata have forked, and who may commit. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "lib/metadata/commit_rules.h"
#include "lib/metadata/metadata_copies.h"
#include "test/lib/tap.h"

#define UUID	"000000-0000-0000-0000-0000-0000-00000"
#define PVS	3U
#define NODES	3U
#define ALL	7U
#define MARKS	"size=1 flags=['ACTIVATION_SKIP'] tags=['cmirror_skip','cmirror_stale_x']"

enum { A = 1, B = 2, C = 4 };

struct text {
	unsigned int seqno, saw;	/* a seqno of 0: the PV is missing */
	const char *lv;
};

static char *text_make(const struct text *t)
{
	char text[1024];
	int len = snprintf(text, sizeof(text), "vg { id='" UUID "V' seqno=%u physical_volumes {",
			   t->seqno);

	for (unsigned int i = 0; i < PVS; i++)
		len += snprintf(text + len, sizeof(text) - (size_t)len,
				" pv%u { id='" UUID "%u' %s }", i, i,
				t->saw & 1U << i ? "device='/d' device_id='x' flags=[]" :
				"device='[unknown]' flags=['MISSING']");
	(void)snprintf(text + len, sizeof(text) - (size_t)len, " } logical_volumes { lv { %s } } }",
		       t->lv);
	return strdup(text);
}

static bool is_forked(const struct text on[PVS], const char *base_lv)
{
	struct metadata_copies copies = { .vg_name = "vg" };
	char uuid[MIR_UUID_BYTES], *base = text_make(&(struct text){ 1, ALL, base_lv });
	bool result;

	for (unsigned int i = 0; i < PVS; i++) {
		struct metadata_copy *copy;

		(void)snprintf(uuid, sizeof(uuid), UUID "%u", i);
		if (metadata_copies_add(&copies, uuid, "/d"))
			abort();
		copy = &copies.copy[i];
		copy->seqno = on[i].seqno;
		copy->is_missing = !copy->seqno;
		copy->text = copy->seqno ? text_make(&on[i]) : NULL;
		copy->stamp = copy->text ? cm_hash64(0, copy->text, strlen(copy->text)) : 0;
	}
	result = metadata_copies_fork(&copies, metadata_content_hash(base, "vg"));
	metadata_copies_free(&copies);
	free(base);
	return result;
}

static const struct {
	const char *name;
	bool is_forked;
	struct text on[PVS];
	const char *base;
} forks[] = {
	{ "an array was away", false, { { 7, A, "size=2" }, { 5, A | B, "size=1" } }, "" },
	{ "both sides changed", true, { { 7, A, "size=2" }, { 6, B, "size=1" } }, "" },
	{ "one number", true, { { 6, A | B, "size=2" }, { 6, B, "size=1" } }, "" },
	{ "order of a list", true, { { 7, A, "m=['a','b']" }, { 6, B, "m=['b','a']" } }, "" },
	{ "only marks differ", false, { { 7, A, "size=1" }, { 6, B, MARKS } }, "" },
	{ "the user's flag", true, { { 7, A, "" }, { 6, B, "flags=['ACTIVATION_SKIP']" } }, "" },
	{ "superseded marks", false, { { 7, A, "size=2" }, { 6, B, MARKS } }, "size=1" },
	{ "a PV refused the write", false, { { 7, A | B, "size=2" }, { 6, B, "size=1" } }, "" },
	{ "linked by a third PV", false,
	  { { 7, A | C, "size=2" }, { 6, B | C, "size=1" }, { 7, A | C, "size=2" } }, "" },
	{ "that PV is missing", false, { { 7, A, "size=2" }, { 6, B | C, "size=1" } }, "" },
	{ "two PVs on a side", true,
	  { { 7, A, "size=2" }, { 6, B | C, "size=1" }, { 6, B | C, "size=1" } }, "" },
};

#define MEMBER .is_member = true

/* The node that asks has version 5 with content 1. */
static const struct {
	const char *name;
	int expected;	/* an error, or the highest sequence number */
	unsigned int flags;
	struct commit_voter other;
} votes[] = {
	{ "a broken path", 5, 0, { MEMBER, .sees_ours = true, .sees_more = true } },
	{ "a better node", -EXDEV, COMMIT_ANY_NODE, { MEMBER, .sees_ours = 1, .sees_more = 1 } },
	{ "a split", -EXDEV, COMMIT_FORCED, { MEMBER, .sees_more = true } },
	{ "a node without storage", 5, 0, { MEMBER } },
	{ "a node outside the lockspace", 5, 0, { .sees_more = true } },
	{ "a silent member", -EHOSTDOWN, COMMIT_FORCED, { MEMBER, .error = "hung" } },
	{ "no node can record it", -EHOSTDOWN, 0, { MEMBER, .cannot_store = true } },
	{ "but marks are written", 5, COMMIT_ANY_NODE, { MEMBER, .cannot_store = true } },
	{ "a node is down", -EHOSTDOWN, 0, { .error = "down" } },
	{ "newer content", -ESTALE, COMMIT_ANY_NODE, { .seqno = 6, .content = 3 } },
	{ "newer marks", 8, 0, { .seqno = 8, .content = 1 } },
	{ "forced over the same number", 6, COMMIT_FORCED, { .seqno = 5, .content = 3 } },
};

/* A content is the number of changes that it includes, so a commit on an old one shows. */
struct model {
	struct commit_voter pv[PVS], node[NODES];
	uint64_t content, commits, forks;
};

static void model_step(struct model *m, uint64_t dice)
{
	struct commit_request request = { "vg", "pv", .lacks_written_pv = true };
	unsigned int me = dice % NODES, own = dice >> (8 + 8 * me) & ALL;
	struct commit_voter voter[NODES];
	struct cm_errmsg err;
	uint64_t highest;

	for (unsigned int i = 0; i < PVS; i++) {
		if (own & 1U << i && m->pv[i].seqno > request.seqno) {
			request.seqno = m->pv[i].seqno;
			request.content = m->pv[i].content;
		}
	}
	for (unsigned int n = 0; n < NODES; n++) {
		unsigned int sees = dice >> (8 + 8 * n) & ALL, state = dice >> (11 + 8 * n) & 7;

		voter[n] = m->node[n];
		voter[n].sees_ours = sees & own;
		voter[n].sees_more = sees & ~own;
		if (n != me && state < 4)
			voter[n] = (struct commit_voter){ .error = "silent" };
		voter[n].is_member = n == me || state > 1;
		voter[n].has_clvmd = n == me || state > 2;
		m->node[n].is_informed &= voter[n].has_clvmd;
	}
	request.flags = dice >> 40 & COMMIT_ANY_NODE;
	highest = request.seqno;
	if (!own || (own != ALL && commit_rules_apply(&request, voter, NODES, &highest, &err)))
		return;
	m->commits += own != ALL;
	m->forks += request.content != m->content;
	m->content += dice >> 41 & 1;
	for (unsigned int i = 0; i < PVS; i++) {
		const struct commit_voter now = {
			.seqno = highest + 1, .content = m->content, .is_informed = true };

		if (own & 1U << i)
			m->pv[i] = now;
		if (!*voter[i].error)
			m->node[i] = now;
	}
}

int main(void)
{
	struct model model = { .pv = { { .seqno = 1 }, { .seqno = 1 }, { .seqno = 1 } } };

	for (size_t i = 0; i < CM_ARRAY_COUNT(forks); i++)
		IS_INT(is_forked(forks[i].on, forks[i].base), forks[i].is_forked, "%s",
		       forks[i].name);
	for (size_t i = 0; i < CM_ARRAY_COUNT(votes); i++) {
		const struct commit_request request = { "vg", "pv", votes[i].flags, 5, 1, true };
		struct cm_errmsg err;
		uint64_t highest = 0;
		int r = commit_rules_apply(&request, &votes[i].other, 1, &highest, &err);

		IS_INT(r ? r : (int)highest, votes[i].expected, "%s", votes[i].name);
	}
	for (uint64_t step = 0; step < 200000; step++)
		model_step(&model, cm_hash64(0, &step, sizeof(step)));
	IS_INT(model.forks, 0, "random failures of paths and nodes lose no change");
	OK(model.commits > 20000, "and commits with a PV missing do succeed");
	return tap_done();
}
