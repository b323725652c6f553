/* SPDX-License-Identifier: GPL-2.0-only */
/* The target's writes and copies. */
#include "test/kmod/kt.h"

#include <signal.h>

#define LONG_MS	kt_limit_ms(20000)
#define CLAIM	0x500000001ull

static const uint8_t none[1];

static bool legs_have(uint32_t region, int byte)
{
	return kt_byte(kt_dev("LEG0"), region) == byte && kt_byte(kt_dev("LEG1"), region) == byte;
}

/* Starts a write that reaches the first leg, and waits at the second until that is released. */
static pid_t write_in_flight(struct kt *kt, uint32_t region, uint8_t byte)
{
	int64_t end_ms = kt_now_ms() + LONG_MS;
	pid_t pid;

	kt_fill(kt_dev("LEG0"), region, 0);
	IS_INT(kt_cover_hold(kt, "LEG1"), 0, "the second leg stands still");
	pid = kt_write_start(region, byte);
	while (kt_byte(kt_dev("LEG0"), region) != byte) {
		if (kt_now_ms() > end_ms)
			kt_die("LEG0", "no write came");
		(void)kt_pump(kt, 0, 10);
	}
	return pid;
}

static void test_slow_log(struct kt *kt)
{
	pid_t first, second;

	OK(kt_put(17, 1), "a write");
	IS_INT(kt_cover_hold(kt, "LOG"), 0, "the log stands still");
	first = kt_write_start(60, 0x60);
	IS_INT(kt_wait(kt, first, 300), -1, "a cold write waits");
	second = kt_write_start(60, 0x60);
	IS_INT(kt_wait(kt, second, 300), -1, "so does another to its region");
	OK(kt_write(kt, 17, 2), "a hot write passes them");
	IS_INT(kt_cover_release(kt, "LOG"), 0, "the log goes on");
	OK(!kt_wait(kt, first, LONG_MS) && !kt_wait(kt, second, LONG_MS), "they end");
}

static void test_zeroes(struct kt *kt)
{
	OK(kt_put(2, 2) && kt_put(3, 3) && kt_put(90, 9) && kt_put(100, 1), "data");
	IS_INT(kt_sh(kt, "blkdiscard -f -o 128k -l 64k /dev/mapper/kt"), 0, "a discard");
	OK(legs_have(2, 0) && legs_have(3, 3), "reaches both legs");
	IS_INT(kt_disk_mark(120), 0, "a clean region");
	IS_INT(kt_sh(kt, "blkdiscard -f -o 7680k -l 64k /dev/mapper/kt"), 0, "is discarded");
	IS_INT(kt_disk_mark(120), 1, "and marked");
	IS_INT(kt_sh(kt, "fallocate -p -o 192k -l 6m /dev/mapper/kt"), 0, "write-zeroes");
	OK(legs_have(3, 0) && legs_have(90, 0) && legs_have(100, 1), "reach both legs");
	IS_INT(kt_disk_mark(75), 1, "and are marked");
}

/* A loop device on tmpfs advertises write-zeroes, and rejects those that may not unmap. */
static void test_zeroes_rejected(struct kt *kt)
{
	IS_INT(kt_sh(kt, "modprobe loop; truncate -s 8M /dev/shm/kt && "
		     "loop=$(losetup -f --show /dev/shm/kt) && "
		     "dmsetup load kt-LEG1 --table \"0 16384 linear $loop 0\" && "
		     "dmsetup resume kt-LEG1 && losetup -d $loop && rm /dev/shm/kt"), 0,
	       "a loop leg");
	OK(kt_put(4, 4), "data");
	IS_INT(kt_sh(kt, "blkdiscard -f -z -o 256k -l 64k /dev/mapper/kt"), 0, "write-zeroes");
	OK(legs_have(4, 0), "reach the leg that rejects them");
	IS_INT(kt_sh(kt, "dmsetup status kt | grep ' 128/128 1 AA '"), 0, "which has not failed");
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
}

static void test_frozen_hot_write(struct kt *kt)
{
	pid_t pid;

	IS_INT(kmc_freeze(kt->kmc, kt->luid, CLAIM, 17, 18, 0, 60000), 0, "a hot region is frozen");
	pid = kt_write_start(17, 0x17);
	IS_INT(kt_wait(kt, pid, 500), -1, "a write there waits");
	IS_INT(kt_reload(kt, false), 0, "but does not hold up a noflush suspend");
	OK(!kt_wait(kt, pid, LONG_MS) && legs_have(17, 0x17), "the next table writes it");
}

/* A copy reads the first leg before it waits for the second, so it keeps the data of that time. */
static void test_copies(struct kt *kt)
{
	pid_t before, during;

	OK(kt_put(41, 0x41) && kt_put(42, 0x42) && kt_put(43, 0x43), "data");
	for (uint32_t region = 40; region < 44; region++)
		kt_oos(kt, CMIRROR_OP_SET, region);
	before = write_in_flight(kt, 40, 0x40);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 40, 44, none, 0), 0, "a claim of four regions");
	(void)kt_pump(kt, 0, 700);
	during = kt_write_start(42, 0xaa);
	(void)kt_pump(kt, 0, 700);
	IS_INT(kt_byte(kt_dev("LEG0"), 42), 0x42, "a hot write waits for its region's copy");
	kt_fill(kt_dev("LEG0"), 40, 0xee);
	kt_fill(kt_dev("LEG0"), 43, 0xee);
	IS_INT(kt_cover_release(kt, "LEG1"), 0, "the leg goes on");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, LONG_MS), "the claim is done");
	IS_INT(kt_look(kt)->copied[0].bits[0], 0x0f, "with all four");
	IS_INT(kt_byte(kt_dev("LEG1"), 43), 0x43, "the last copy began before the first ended");
	IS_INT(kt_byte(kt_dev("LEG1"), 40), 0xee, "the first waited for the write in flight");
	OK(!kt_wait(kt, before, LONG_MS) && !kt_wait(kt, during, LONG_MS), "the writes end");
	OK(legs_have(42, 0xaa), "on both legs");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM), 0, "the claim ends");
}

static void test_interrupted_suspend(struct kt *kt)
{
	const char *const argv[] = { "dmsetup", "suspend", "--noflush", "kt", NULL };
	pid_t writer = write_in_flight(kt, 50, 0x50), suspend;

	kt_asked_reset(kt);
	suspend = kt_run(argv);
	OK(kt_pump(kt, CMIRROR_ASK_PRESUSPEND, LONG_MS), "a suspend waits for a write");
	kill(suspend, SIGKILL);
	IS_INT(kt_wait(kt, suspend, LONG_MS), 128, "and is killed");
	IS_INT(kt_cover_release(kt, "LEG1"), 0, "the leg goes on");
	OK(!kt_wait(kt, writer, LONG_MS) && kt_write(kt, 110, 1), "writes go on");
	IS_INT(kt_reload(kt, false), 0, "the next suspend works");
}

static void test_write_fails(struct kt *kt)
{
	pid_t pid;

	kt_cover_set(kt, "LEG1", KT_ERROR_WRITES, 0);
	pid = kt_write_start(5, 0x55);
	IS_U64(kt_legs_await(kt, 2, 0)->failed_legs, 2, "a failed write is reported");
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
	IS_INT(kt_wait(kt, pid, 300), -1, "and is not acknowledged");
	IS_INT(kt_disk_mark(5), 1, "its region is marked");
	IS_INT(kt_sh(kt, "dmsetup status kt | grep ' 1 AD '"), 0, "status shows the leg");
	kt_oos(kt, CMIRROR_OP_SET, 6);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 6, 7, none, 0), 0, "a claim of another region");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_bound_ms(1000)), "ends at once");
	IS_INT(kt_look(kt)->copied[0].bits[0], 0, "a node with a failed leg copies nothing");
	IS_INT(kt_reload(kt, false), 0, "a new table");
	OK(!kt_wait(kt, pid, LONG_MS) && legs_have(5, 0x55), "does the write on both legs");
}

/* G10: dm-mirror forgets a copy that waits for a write when a flush fails, and never suspends. */
static void test_flush_fails_before_copy(struct kt *kt)
{
	pid_t writer, flush;

	kt_oos(kt, CMIRROR_OP_SET, 70);
	writer = write_in_flight(kt, 70, 0x70);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 70, 71, none, 0), 0, "a copy waits for a write");
	kt_cover_set(kt, "LEG0", KT_ERROR_WRITES, 0);
	flush = kt_fsync_start();
	(void)kt_pump(kt, 0, 300);
	IS_INT(kt_cover_release(kt, "LEG1"), 0, "the leg goes on");
	IS_U64(kt_legs_await(kt, 1, 0)->failed_legs, 1, "a failed flush is reported");
	IS_INT(kt_wait(kt, flush, 300), -1, "and is not acknowledged");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, LONG_MS), "the claim comes to an end");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	IS_INT(kt_reload(kt, false), 0, "and so does a suspend");
	OK(!kt_wait(kt, writer, LONG_MS) && !kt_wait(kt, flush, LONG_MS), "all I/O succeeds");
}

int main(void)
{
	static const char *const devices[] = { "LOG", "LEG0", "LEG1" };
	struct kt kt = { .sticky_ms = 600000, .holds_legs = true };

	kt_bind(&kt);
	for (size_t i = 0; i < CM_ARRAY_COUNT(devices); i++)
		kt_cover(&kt, devices[i]);
	IS_INT(kt_create(&kt, false), 0, "create");
	test_slow_log(&kt);
	test_zeroes(&kt);
	test_zeroes_rejected(&kt);
	test_frozen_hot_write(&kt);
	test_copies(&kt);
	test_interrupted_suspend(&kt);
	test_write_fails(&kt);
	test_flush_fails_before_copy(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	for (size_t i = 0; i < CM_ARRAY_COUNT(devices); i++)
		IS_INT(kt_uncover(&kt, devices[i]), 0, "%s is free", devices[i]);
	kt_unbind(&kt);
	return tap_done();
}
