/* SPDX-License-Identifier: GPL-2.0-only */
/* The doctor and what-if do not rely on a report that began before they were run. */
#include "base/clock.h"
#include "lib/report/overview/doc.h"
#include "lib/report/overview/overview.h"
#include "test/lib/tap.h"

/* No clvmd listens, so an answer that was asked for again has lost its id. */
static bool asks_again(const char *error, int begun_after_ms)
{
	uint64_t asked_ms = cm_clock_ms();
	json_auto_t *doubts = json_array();
	json_auto_t *answers = json_array();
	json_t *answer = doc_append(answers, json_object());
	struct cm_errmsg err;

	doc_set_number(answer, "id", 1);
	doc_set_text(answer, "error", error);
	doc_set_number(answer, "begun_ms", asked_ms + (uint64_t)begun_after_ms);
	CM_ASSERT(!overview_ask_changed_vgs("/nonexistent", asked_ms, asked_ms, &answers, doubts,
					    &err));
	return !doc_number(json_array_get(answers, 0), "id");
}

int main(void)
{
	OK(asks_again("", -1), "a report from before the question");
	OK(!asks_again("", 0), "but not one that began with it");
	OK(!asks_again("slow", -1), "nor that of a node which has been waited for");
	return tap_done();
}
