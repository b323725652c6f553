/* SPDX-License-Identifier: GPL-2.0-only */
/* Without leg states, the module keeps the regions of failed writes until cmirrord has them. */
#include "test/kmod/kt.h"

#include <stdlib.h>

#define CLAIM 0x200000001ull

static void test_write_fails(struct kt *kt)
{
	const uint8_t out[1] = { 0 };
	pid_t pid;

	OK(kt_write(kt, 5, 1), "a write");
	kt_cover_set(kt, "LEG1", KT_ERROR_WRITES, 0);
	kt_asked_reset(kt);
	pid = kt_write_start(5, 0x55);
	OK(kt_pump(kt, CMIRROR_ASK_FAILED, kt_limit_ms(5000)),
	   "a leg fails a write: the daemon hears of it");
	OK(kt_look(kt)->failed_count == 1 && kt->look.failed[0] == 5, "of which region");
	IS_INT(kt_wait(kt, pid, 500), -1, "the write is held");
	IS_INT(kt_sync_count(), KT_REGIONS - 1, "and the region out of sync");
	IS_INT(kt_disk_mark(5), 1, "and marked");
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);

	kt_oos(kt, CMIRROR_OP_CLEAR, 5);
	IS_INT(kmc_mode(kt->kmc, kt->luid, CMIRROR_MODE_ALL, true), 0, "all is durable");
	IS_INT(kt_sync_count(), KT_REGIONS - 1, "what has failed stays out of sync");
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 5, 6, out, 0), 0, "a claim of it");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_bound_ms(1000)), "ends at once");
	IS_INT(kt_look(kt)->copied[0].bits[0], 0, "who has a bad leg copies nothing");
	(void)kt_pump(kt, 0, 500);
	IS_INT(kt_disk_mark(5), 1, "L27: the mark stays, whatever is said to be durable");
	IS_INT(kt_reload(kt, false), 0, "a new table");
	IS_INT(kt_wait(kt, pid, kt_limit_ms(5000)), 0, "does the held write");
	IS_INT(kt_byte(kt_dev("LEG1"), 5), 0x55, "on both legs");
}

/* The second leg fails this write and is well again. Returns the writer, who is held. */
static pid_t write_fails_once(struct kt *kt, uint32_t region, uint8_t byte)
{
	pid_t pid;

	kt_cover_set(kt, "LEG1", KT_ERROR_WRITES, 0);
	kt_asked_reset(kt);
	pid = kt_write_start(region, byte);
	OK(kt_pump(kt, CMIRROR_ASK_FAILED, kt_limit_ms(5000)), "a leg fails a write");
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
	return pid;
}

/* The daemon may have had no room for all, or the list none. */
static void test_rest_is_told(struct kt *kt)
{
	pid_t pid[2];

	pid[0] = write_fails_once(kt, 30, 0x30);
	pid[1] = write_fails_once(kt, 31, 0x31);
	(void)kt_pump(kt, 0, 500);
	OK(kt_look(kt)->failed_count >= 2, "in two regions");
	kt_asked_reset(kt);
	IS_INT(kmc_failed_done(kt->kmc, kt->luid, 30), 0, "one is known");
	OK(kt_pump(kt, CMIRROR_ASK_FAILED, kt_bound_ms(2000)), "the other is told anew");
	IS_INT(kt_reload(kt, false), 0, "a new table");
	OK(!kt_wait(kt, pid[0], kt_limit_ms(5000)) && !kt_wait(kt, pid[1], kt_limit_ms(5000)),
	   "does the held writes");
}

/* A suspend with a flush ends the held write, so that none is left to fail again and tell. */
static void test_failure_outlasts_suspend(struct kt *kt)
{
	pid_t pid;

	pid = write_fails_once(kt, 11, 0xb0);
	IS_INT(kt_dmsetup(kt, "suspend", "--nolockfs", "kt"), 0, "suspend");
	OK(kt_wait(kt, pid, kt_limit_ms(5000)) > 0, "the write ends with an error");
	IS_INT(kt_dmsetup(kt, "resume", "kt", NULL), 0, "resume");
	OK(kt_look(kt)->ask & CMIRROR_ASK_FAILED, "and the daemon hears of it again");
	IS_INT(kt_reload(kt, false), 0, "a new table");
}

int main(void)
{
	struct kt kt = { .sticky_ms = 100 };

	setenv("KT_FORMAT", "1", 1);
	kt_bind(&kt);
	kt_cover(&kt, "LEG1");
	IS_INT(kt_create(&kt, false), 0, "create");
	test_write_fails(&kt);
	test_rest_is_told(&kt);
	test_failure_outlasts_suspend(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	IS_INT(kt_uncover(&kt, "LEG1"), 0, "the leg is free at once");
	kt_unbind(&kt);
	return tap_done();
}
