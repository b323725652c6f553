/* SPDX-License-Identifier: GPL-2.0-only */
/* test_liveness.c - questions and answers in the marks of a PV. */
#include "lib/device/liveness.h"

#include <string.h>

#include "test/lib/tap.h"

#define BOOT_ID "01234567-89ab-cdef-0123-456789abcdef\n"

static uint64_t marks[PV_MARK_CELLS];

static enum liveness_state step(struct liveness_query *query)
{
	enum liveness_state state = liveness_step(query, marks);

	if (state == LIVENESS_ASK)
		marks[query->mark % PV_MARK_CELLS] = query->mark;
	return state;
}

static void probe(uint64_t boot)
{
	for (uint32_t cell = 0; cell < PV_MARK_CELLS; cell++)
		marks[cell] = liveness_answer(boot, marks[cell]) ?: marks[cell];
}

static void test_answers(uint64_t boot)
{
	struct liveness_query first = { .boot = boot }, second = first, third = first;

	IS_INT(step(&first), LIVENESS_ASK, "a question is written");
	IS_INT(step(&second), LIVENESS_JOINED, "a second node shares it");
	probe(liveness_boot("ffff"));
	probe(0);
	IS_INT(step(&first), LIVENESS_PENDING, "other machines do not answer");
	probe(boot);
	IS_INT(step(&first), LIVENESS_ANSWERED, "the one that is asked does");
	IS_INT(step(&third), LIVENESS_ASK, "an old answer does not count");
	IS_INT(step(&third), LIVENESS_PENDING, "nor does the new question");
	IS_INT(step(&second), LIVENESS_ANSWERED, "which hides the answer from no slow reader");
	memset(marks, 0, sizeof(marks));
	IS_INT(step(&third), LIVENESS_ASK, "a question that LVM has erased is asked again");
}

static void test_many_rounds(uint64_t boot)
{
	uint32_t answered = 0, rounds = 140000;	/* the serial number wraps */

	for (uint32_t i = 0; i < rounds; i++) {
		struct liveness_query query = { .boot = boot };

		(void)step(&query);
		probe(boot);
		answered += step(&query) == LIVENESS_ANSWERED;
	}
	IS_INT(answered, rounds, "every question is answered");
}

static void test_collisions(void)
{
	struct liveness_query queries[32];
	uint32_t pending = 0;

	for (uint32_t i = 0; i < 32; i++)	/* all begin in the same cell */
		queries[i] = (struct liveness_query){ .boot = (uint64_t)(i + 1) << 40 };
	for (uint32_t round = 0; round < 80; round++) {
		pending = 0;
		for (uint32_t i = 0; i < 32; i++)
			pending += step(&queries[i]) == LIVENESS_PENDING;
	}
	IS_INT(pending, 32, "the questions for a whole cluster find cells of their own");
}

int main(void)
{
	uint64_t boot = liveness_boot(BOOT_ID);

	IS_U64(boot, liveness_boot("0123456789abcdef0123456789abcdef"), "hyphens do not matter");
	IS_U64(boot, 0xf06755e218000000, "all releases name a boot alike");
	test_answers(boot);
	test_many_rounds(boot);
	test_collisions();
	return tap_done();
}
