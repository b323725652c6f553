/* SPDX-License-Identifier: GPL-2.0-only */
/* L30: what the daemon says takes effect between two passes, and not in the middle of one. */
#include "test/kmod/kt.h"

#include <stdlib.h>

#define CLAIM 0x400000001ull

/*
 * A write whose mark does not get to the log before pass_end(): its pass goes on until then. A log
 * that is only slow would race with us, and on a busy machine end the pass before we have looked.
 */
static pid_t pass_start(struct kt *kt, uint32_t region)
{
	uint64_t before = kt_look(kt)->stats.mark_batches;
	int64_t end_ms;
	pid_t pid;

	IS_INT(kt_cover_hold(kt, "LOG"), 0, "the log stands still");
	pid = kt_write_start(region, 1);
	end_ms = kt_now_ms() + kt_limit_ms(20000);
	while (kt_look(kt)->stats.mark_batches <= before) {
		if (kt_now_ms() > end_ms)
			kt_die("LOG", "no pass waits for it");
		(void)kt_pump(kt, 0, 10);
	}
	kt_asked_reset(kt);
	return pid;
}

static void pass_end(struct kt *kt, pid_t pid, uint32_t region)
{
	IS_INT(kt_byte(kt_dev("LEG1"), region), 0, "and the pass runs still");
	IS_INT(kt_cover_release(kt, "LOG"), 0, "the log goes on");
	IS_INT(kt_wait(kt, pid, kt_limit_ms(5000)), 0, "the pass ends");
}

static void test_freeze(struct kt *kt)
{
	pid_t pid = pass_start(kt, 12);

	IS_INT(kmc_freeze(kt->kmc, kt->luid, CLAIM, 20, 22, 0, 0), 0, "a freeze in a pass");
	OK(!kt_pump(kt, CMIRROR_ASK_FROZEN, 2000), "has no result");
	pass_end(kt, pid, 12);
	OK(kt_pump(kt, CMIRROR_ASK_FROZEN, kt_bound_ms(1000)), "now it has");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, NULL), 0, "thaw");
}

static void test_oos(struct kt *kt)
{
	pid_t pid = pass_start(kt, 13);

	kt_oos(kt, CMIRROR_OP_SET, 30);
	IS_INT(kt_sync_count(), KT_REGIONS, "a push in a pass changes nothing");
	pass_end(kt, pid, 13);
	IS_INT(kt_sync_count(), KT_REGIONS - 1, "now it holds");

	pid = pass_start(kt, 14);
	kt_oos(kt, CMIRROR_OP_CLEAR, 30);
	IS_INT(kt_sync_count(), KT_REGIONS - 1, "nor does one that takes it back");
	pass_end(kt, pid, 14);
	IS_INT(kt_sync_count(), KT_REGIONS, "now it does");
}

/* Without a pass there is nothing to wait for. */
static void test_idle(struct kt *kt)
{
	kt_asked_reset(kt);
	IS_INT(kmc_freeze(kt->kmc, kt->luid, CLAIM, 20, 22, 0, 0), 0, "a freeze, no write");
	OK(kt_pump(kt, CMIRROR_ASK_FROZEN, kt_bound_ms(500)), "has its result at once");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, NULL), 0, "thaw");
	kt_oos(kt, CMIRROR_OP_SET, 31);
	IS_INT(kt_sync_count(), KT_REGIONS - 1, "a push holds at once");
}

int main(void)
{
	struct kt kt = { .sticky_ms = 60000 };
	uint32_t i;

	kt_bind(&kt);
	kt_cover(&kt, "LOG");
	for (i = 12; i < 15; i++)
		kt_fill(kt_dev("LEG1"), i, 0);
	IS_INT(kt_create(&kt, false), 0, "create");
	test_freeze(&kt);
	test_oos(&kt);
	test_idle(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	IS_INT(kt_uncover(&kt, "LOG"), 0, "the log is free");
	kt_unbind(&kt);
	return tap_done();
}
