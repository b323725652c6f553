/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_progress.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/clock.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/types/mirror/cmlvm_stall.h"

/* Less is no measure of speed. */
#define ESTIMATE_AFTER_MS 2000
#define POLLING_INTERVAL_S 15 /* lvm.conf(5) */

unsigned int progress_interval_s(const struct opts *opts)
{
	const char *given = opts_value(opts, "interval");
	int64_t interval = given ? strtol(given, NULL, 10) :
				   settings_int("activation/polling_interval", POLLING_INTERVAL_S);

	return interval < 1 ? 1 : interval > 86400 ? 86400 : (unsigned int)interval;
}

void progress_text(uint64_t done, uint64_t all, uint64_t done_before, uint64_t elapsed_ms,
		   char *text, size_t size)
{
	/* Rounded down: 100% is said when nothing is left. */
	uint64_t hundredths = all ? (uint64_t)((double)done * 10000 / (double)all) : 0, left_s;
	int len = snprintf(text, size, "Converted: %" PRIu64 ".%02" PRIu64 "%%", hundredths / 100,
			   hundredths % 100);

	if (done >= all || done <= done_before || elapsed_ms < ESTIMATE_AFTER_MS || len < 0 ||
	    (size_t)len >= size)
		return;
	left_s = (uint64_t)((double)(all - done) * (double)elapsed_ms / 1000 /
			    (double)(done - done_before)) + 1;
	text += len;
	size -= (size_t)len;
	if (left_s < 100)
		snprintf(text, size, ", %" PRIu64 " s left", left_s);
	else if (left_s < 6000)
		snprintf(text, size, ", %" PRIu64 " min left", (left_s + 30) / 60);
	else
		snprintf(text, size, ", %" PRIu64 " h %" PRIu64 " min left", left_s / 3600,
			 left_s % 3600 / 60);
}

int progress_wait(const struct vg_lv *lv, unsigned int interval_s)
{
	uint64_t done, all, first = 0, begin_ms = 0, next_ms = 0, now;
	struct stall stall = { 0 };
	char text[96];

	for (;; (void)poll(NULL, 0, 1000)) {
		bool is_due;

		if (!vg_lv_sync(lv, &done, &all)) {
			printf("  %s/%s is not active on this node: run lvs on a node where it is "
			       "active to see the progress.\n",
			       lv->vg, lv->lv);
			return STOCK_OK;
		}
		now = cm_clock_ms();
		if (!begin_ms) {
			begin_ms = next_ms = now;
			first = done;
		}
		is_due = now >= next_ms;
		if (is_due || done == all) {
			progress_text(done, all, first, now - begin_ms, text, sizeof(text));
			printf("  %s/%s: %s\n", lv->vg, lv->lv, text);
			fflush(stdout);
			next_ms += (uint64_t)interval_s * 1000;
		}
		if (done == all)
			return STOCK_OK;
		stall_watch(&stall, lv, done, is_due);
		if (interrupts_seen()) {
			fprintf(stderr, "  Interrupted: %s/%s continues to synchronize; lvs shows "
					"the progress.\n", lv->vg, lv->lv);
			return STOCK_FAILED;
		}
	}
}
