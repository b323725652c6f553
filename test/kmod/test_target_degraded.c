/* SPDX-License-Identifier: GPL-2.0-only */
/* Legs A and B that fail and return: each with a log copy, and then with a core log. */
#include "test/kmod/kt.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MIRROR		"/dev/mapper/kt"
#define LONG_MS		kt_limit_ms(20000)
#define SHORT_MS	200
#define READ_ERROR	255
/* udev's own reads would find the failures first, and dmsetup would wait for them. */
#define UDEV_FILE	"/run/udev/rules.d/56-kt.rules"
#define UDEV_RULE	"ENV{DM_NAME}==\"kt*\", ENV{DM_UDEV_DISABLE_DISK_RULES_FLAG}=\"1\""

enum { A = 1, B = 2, BOTH = A | B };

static const struct kmod_legs healthy = { .written = BOTH, .current = BOTH };
static const struct kmod_legs a_failing = { .written = BOTH, .current = B, .keep_marks = true };
static const struct kmod_legs a_failed = { .written = B, .current = B, .keep_marks = true };
static const struct kmod_legs a_joining = { .written = BOTH, .current = B, .joining = A,
					    .keep_marks = true };
static const struct kmod_legs a_rebuilding = { .written = BOTH, .current = B };

static bool is_core;

static void states_set(struct kt *kt, struct kmod_legs legs)
{
	if (kt_legs_push(kt, legs))
		kt_die("legs", kmc_why(kt->kmc));
}

static void repair(struct kt *kt, const char *var)
{
	kt_cover_set(kt, var, KT_GOOD, 0);
	IS_INT(kt_legs_retry(kt), 0, "%s works again", var);
}

static void restart(struct kt *kt, uint32_t sticky_ms)
{
	kt->legs = healthy;
	kt->sticky_ms = sticky_ms;
	IS_INT(kt_reload(kt, is_core), 0, "a new table");
}

static bool reports_failed(struct kt *kt, uint32_t legs)
{
	return kt_legs_await(kt, legs, 0)->failed_legs == legs && kt->look.ask & CMIRROR_ASK_LEGS;
}

static bool reports_joined(struct kt *kt)
{
	return kt_legs_await(kt, 0, A)->joined_legs == A;
}

static const struct kmod_look *look_after(struct kt *kt, int ms)
{
	(void)kt_pump(kt, 0, ms);
	return kt_look(kt);
}

static bool shows(struct kt *kt, const char *health, const char *state_of_a)
{
	return !kt_sh(kt, "dmsetup status kt | grep ' 1 %s %s$' && "
		      "grep 'leg=0 .* state=%s ' /proc/cmirror", health,
		      is_core ? "1 clustered-core" : "3 clustered-disk .* A", state_of_a);
}

static void legs_fill(uint32_t region)
{
	kt_fill(kt_dev("LEG0"), region, 'a');
	kt_fill(kt_dev("LEG1"), region, 'b');
}

static bool legs_have(uint32_t region, int a, int b)
{
	return kt_byte(kt_dev("LEG0"), region) == a && kt_byte(kt_dev("LEG1"), region) == b;
}

/* The child's exit status is the region's first byte. */
static pid_t read_start(uint32_t region)
{
	pid_t pid = fork();

	if (!pid)
		_exit(kt_byte(MIRROR, region));
	return pid;
}

static int read_byte(struct kt *kt, uint32_t region)
{
	return kt_wait(kt, read_start(region), LONG_MS);
}

static int used_count(struct kt *kt)
{
	uint8_t bits[KT_REGIONS / 8];
	int count = 0;

	if (kmc_marks_get(kt->kmc, kt->luid, 0, KT_REGIONS, bits))
		return -1;
	for (size_t i = 0; i < sizeof(bits); i++)
		count += __builtin_popcount(bits[i]);
	return count;
}

static bool marks_fall_to(struct kt *kt, uint64_t count)
{
	int64_t end_ms = kt_now_ms() + LONG_MS;

	while (look_after(kt, 20)->mark_count > count && kt_now_ms() < end_ms)
		;
	return kt->look.mark_count == count;
}

static int copy(struct kt *kt, uint32_t region)
{
	kt_claim_start(kt, region, region + 1);
	return kt_claim_finish(kt);
}

static void test_bad_states(struct kt *kt)
{
	static const struct kmod_legs bad[] = {
		{ .written = BOTH }, { .written = A, .current = B }, { .written = 7, .current = A },
		{ .written = A, .current = A, .joining = B },
		{ .written = BOTH, .current = BOTH, .joining = B },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(bad); i++)
		IS_INT(kt_legs_push(kt, bad[i]), -EINVAL, "inconsistent states %zu", i);
	OK(shows(kt, "AA", "current"), "nothing has changed");
}

/* A window is a sixteenth of the mirror: 8 regions. */
static void test_mark_ahead(struct kt *kt)
{
	OK(kt_put(17, 1) && kt_put(100, 1), "two isolated writes");
	IS_U64(kt_look(kt)->mark_count, 2, "mark two regions");
	OK(kt_disk_mark(17) == 1 && kt_copy_mark("LOG1", 17) == 1, "on both log copies");
	OK(kt_put(26, 1), "one in the next window");
	IS_U64(kt_look(kt)->mark_count, 10, "marks that window");
	OK(kt_disk_mark(24) == 1 && kt_disk_mark(31) == 1 && !kt_disk_mark(32), "on disk");
	OK(kt_put(31, 1), "another write there");
	IS_U64(kt_look(kt)->stats.slot_writes, 3, "needs no log write");
	IS_INT(used_count(kt), 4, "the daemon gets only the marks that were used");
	states_set(kt, a_failing);
	OK(kt_put(33, 1), "while marks are kept, a write");
	IS_U64(kt_look(kt)->mark_count, 11, "marks one region");
	states_set(kt, healthy);
	kt_parameter(kt, "mark_ahead_mib", 0);
	OK(kt_put(34, 1), "with the feature off, a write");
	IS_U64(kt_look(kt)->mark_count, 12, "marks one region");
	kt_parameter(kt, "mark_ahead_mib", 64);
	kt->keeps_marks = true;
	restart(kt, 0);
	kt->keeps_marks = false;
	IS_INT(used_count(kt), 6, "the next table has the used marks");
}

static void test_write_fails(struct kt *kt)
{
	uint64_t hot;
	pid_t pid;

	legs_fill(5);
	kt_cover_set(kt, "LEG0", KT_ERROR_WRITES, 0);
	pid = kt_write_start(5, 5);
	OK(reports_failed(kt, A), "a write reports its leg");
	IS_INT(kt_sync_count(), KT_REGIONS, "and leaves its region to the cluster");
	OK(shows(kt, "DA", "failing"), "status");
	states_set(kt, a_failing);
	IS_INT(kt_wait(kt, pid, SHORT_MS), -1, "it waits while the leg is written");
	states_set(kt, a_failed);
	IS_INT(kt_wait(kt, pid, LONG_MS), 0, "and succeeds when the leg is dropped");
	OK(!(kt_look(kt)->ask & CMIRROR_ASK_LEGS) && shows(kt, "DA", "failed"), "status");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	IS_INT(read_byte(kt, 5), 5, "the stale leg is not read");
	kt_oos(kt, CMIRROR_OP_SET, 5);
	hot = kt_look(kt)->stats.marks_hot;
	OK(kt_write(kt, 5, 6) && legs_have(5, 'a', 6), "nor written");
	OK(kt_look(kt)->stats.marks_hot > hot, "a write to an out-of-sync region is hot");
	IS_INT(kt_sh(kt, "blkdiscard -f -o 320k -l 64k " MIRROR), 0, "a discard");
	OK(legs_have(5, 'a', 6), "is ignored");
	IS_INT(copy(kt, 5), 0, "nothing is copied");
}

static void test_log_copy_returns(struct kt *kt)
{
	OK(kt_write(kt, 60, 1) && !kt_disk_mark(60), "a failed leg's log copy is not written");
	IS_INT(kt_cover_hold(kt, "LOG"), 0, "its log copy stands still");
	states_set(kt, a_joining);
	OK(!look_after(kt, SHORT_MS)->joined_legs, "the leg has not joined");
	IS_INT(kt_cover_release(kt, "LOG"), 0, "the copy goes on");
	OK(reports_joined(kt) && kt_disk_mark(60) == 1, "it has joined, with all dirty bits");
	OK(shows(kt, "AA", "joining"), "status");
	states_set(kt, a_failed);
}

static void test_return(struct kt *kt)
{
	pid_t pid;

	IS_INT(kt_cover_hold(kt, "LEG1"), 0, "the current leg stands still");
	pid = kt_write_start(60, 0x60);
	IS_INT(kt_wait(kt, pid, 3 * SHORT_MS), -1, "with a write in flight");
	states_set(kt, a_joining);
	OK(!look_after(kt, SHORT_MS)->joined_legs, "a join waits for that write");
	IS_INT(kt_cover_release(kt, "LEG1"), 0, "the leg goes on");
	OK(reports_joined(kt) && !kt_wait(kt, pid, LONG_MS), "both end");
	OK(legs_have(60, 0x60, 0x60), "the write has reached the new leg");

	states_set(kt, a_rebuilding);
	IS_INT(read_byte(kt, 5), 6, "a rebuilding leg is not read");
	OK(copy(kt, 5) == 1 && legs_have(5, 6, 6), "the first leg is copied from the second");
	states_set(kt, healthy);
}

static void test_log_copy_fails(struct kt *kt)
{
	pid_t pid;

	legs_fill(80);
	kt_cover_set(kt, "LOG", KT_ERROR_ALL, 0);
	pid = kt_write_start(80, 8);
	OK(reports_failed(kt, A), "a failed log copy reports its leg");
	OK(kt_wait(kt, pid, SHORT_MS) == -1 && legs_have(80, 'a', 'b'), "the data is not written");
	restart(kt, 0);
	OK(reports_failed(kt, A), "the next table has the write");
	states_set(kt, a_failed);
	IS_INT(kt_wait(kt, pid, LONG_MS), 0, "one copy is enough once the leg is dropped");
	kt_cover_set(kt, "LOG1", KT_ERROR_ALL, 0);
	kt_asked_reset(kt);
	pid = kt_write_start(120, 1);
	OK(kt_pump(kt, CMIRROR_ASK_LOG_FAILED, LONG_MS), "without any copy the log fails");
	kt_cover_set(kt, "LOG", KT_GOOD, 0);
	kt_cover_set(kt, "LOG1", KT_GOOD, 0);
	restart(kt, 0);
	IS_INT(kt_wait(kt, pid, LONG_MS), 0, "until there is a new table");
}

static void test_flush_fails(struct kt *kt)
{
	pid_t pid;

	kt_cover_set(kt, "LEG0", KT_ERROR_WRITES, 0);
	pid = kt_fsync_start();
	OK(reports_failed(kt, A) && kt_wait(kt, pid, SHORT_MS) == -1, "a failed flush waits");
	states_set(kt, a_failed);
	IS_INT(kt_wait(kt, pid, LONG_MS), 0, "and succeeds without the leg");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	states_set(kt, healthy);
}

static void test_discard_fails(struct kt *kt)
{
	const char *const discard[] = { "blkdiscard", "-f", "-o448k", "-l64k", MIRROR, NULL };
	pid_t pid;

	legs_fill(7);
	kt_cover_set(kt, "LEG0", KT_ERROR_WRITES, 0);
	pid = kt_run(discard);
	OK(reports_failed(kt, A), "a discard reports a dead leg");
	IS_INT(kt_wait(kt, pid, SHORT_MS), -1, "and waits");
	repair(kt, "LEG0");
	OK(!kt_wait(kt, pid, LONG_MS) && legs_have(7, 0, 0), "it is repeated");
}

/* In a new table, the first discard is followed by the write and the discards of a test. */
static void test_discard_fails_once(struct kt *kt, char direction, int nr, const char *what)
{
	const char *const discard[] = { "blkdiscard", "-f", "-o448k", "-l64k", MIRROR, NULL };
	pid_t pid;

	legs_fill(7);
	restart(kt, 600000);
	OK(!kt_cover_reject(kt, "LEG0", direction, EIO, 0) &&
	   !kt_sh(kt, "dmsetup message kt-LEG0 0 only %d", nr), "a leg fails only %s", what);
	pid = kt_run(discard);
	OK(reports_failed(kt, A), "it may have lost its cache, and is reported");
	repair(kt, "LEG0");
	OK(!kt_wait(kt, pid, LONG_MS) && legs_have(7, 0, 0), "the discard is repeated");
}

static void test_no_leg(struct kt *kt)
{
	pid_t writer, reader;

	legs_fill(9);
	kt_cover_set(kt, "LEG0", KT_ERROR_ALL, 0);
	kt_oos(kt, CMIRROR_OP_SET, 9);
	IS_INT(read_byte(kt, 9), 'b', "another current leg serves an out-of-sync region");
	OK(reports_failed(kt, A), "a read reports a dead leg");
	kt_cover_set(kt, "LEG1", KT_ERROR_ALL, 0);
	restart(kt, 0);
	reader = read_start(9);
	OK(reports_failed(kt, BOTH), "and two");
	writer = kt_write_start(10, 1);
	OK(kt_wait(kt, writer, SHORT_MS) == -1 && kt_wait(kt, reader, 0) == -1, "all I/O waits");
	restart(kt, 0);
	repair(kt, "LEG0");
	IS_INT(kt_wait(kt, reader, LONG_MS), 'a', "the read needs one leg");
	OK(reports_failed(kt, B), "the write needs both");
	repair(kt, "LEG1");
	OK(!kt_wait(kt, writer, LONG_MS) && legs_have(10, 1, 1), "it is repeated");

	states_set(kt, a_rebuilding);
	kt_cover_set(kt, "LEG1", KT_ERROR_WRITES, 0);
	writer = kt_write_start(10, 2);
	OK(reports_failed(kt, B), "the last current leg refuses writes");
	reader = read_start(9);
	IS_INT(kt_wait(kt, reader, 3 * SHORT_MS), -1, "a rebuilding leg is no substitute");
	IS_INT(kt_dmsetup(kt, "suspend", "--nolockfs", "kt"), 0, "a flushing suspend");
	OK(kt_wait(kt, writer, LONG_MS) == 1 && kt_wait(kt, reader, LONG_MS) == READ_ERROR,
	   "fails the I/O");
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
	restart(kt, 0);
}

static void test_suspends(struct kt *kt)
{
	const char *const flushing[] = { "dmsetup", "suspend", "--nolockfs", "kt", NULL };
	const char *const noflush[] = { "dmsetup", "suspend", "--noflush", "kt", NULL };
	pid_t writer, reader, suspend;

	kt_cover_set(kt, "LEG0", KT_ERROR_WRITES, 0);
	writer = kt_write_start(11, 1);
	OK(reports_failed(kt, A), "a write waits");
	IS_INT(kt_cover_hold(kt, "LEG1"), 0, "the other leg stands still");
	reader = read_start(9);
	IS_INT(kt_wait(kt, reader, 3 * SHORT_MS), -1, "with a read in flight");
	kt_asked_reset(kt);
	suspend = kt_run(noflush);
	OK(kt_pump(kt, CMIRROR_ASK_PRESUSPEND, LONG_MS), "a noflush suspend requeues the write");
	(void)kt_pump(kt, 0, SHORT_MS);
	OK(!kt_legs_retry(kt) && !kt_cover_release(kt, "LEG1"), "a retry comes too late for it");
	OK(!kt_wait(kt, suspend, LONG_MS) && kt_wait(kt, reader, LONG_MS) == 'b', "suspended");
	IS_U64(kt_look(kt)->failed_legs, A, "the stopped table reports the leg");

	IS_INT(kt_dmsetup(kt, "resume", "kt", NULL), 0, "resume");
	OK(reports_failed(kt, A), "the write waits again");
	kt_asked_reset(kt);
	suspend = kt_run(flushing);
	OK(kt_pump(kt, CMIRROR_ASK_PRESUSPEND, LONG_MS), "a flushing suspend");
	IS_INT(kt_wait(kt, suspend, SHORT_MS), -1, "waits for the cluster");
	states_set(kt, a_failed);
	OK(!kt_wait(kt, suspend, LONG_MS) && !kt_wait(kt, writer, LONG_MS), "without an error");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	restart(kt, 0);
}

static void test_abandoned_flush(struct kt *kt)
{
	const char *const noflush[] = { "dmsetup", "suspend", "--noflush", "kt", NULL };

	restart(kt, 100);
	kt_cover_set(kt, "LEG0", KT_SLOW_FLUSHES, 600000);
	OK(kt_write(kt, 17, 1), "a write, whose mark is to go after a flush");
	kt_cover_await_write(kt, "LEG0");
	IS_INT(kt_wait(kt, kt_run(noflush), LONG_MS), 0, "a suspend leaves that flush behind");
	IS_U64(kt_look(kt)->failed_legs, A, "and reports its leg, whose answer nobody will hear");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	restart(kt, 0);
}

static void test_late_read(struct kt *kt)
{
	pid_t pid;

	IS_INT(kt_cover_hold(kt, "LEG0"), 0, "a leg stands still");
	pid = read_start(9);
	IS_INT(kt_wait(kt, pid, SHORT_MS), -1, "with a read in flight");
	states_set(kt, a_failed);
	IS_INT(kt_cover_release(kt, "LEG0"), 0, "it answers after it was dropped");
	IS_INT(kt_wait(kt, pid, LONG_MS), 'b', "the answer is not used");
	states_set(kt, healthy);
}

static void test_bad_ranges(struct kt *kt)
{
	legs_fill(0);
	kt_cover_set(kt, "LEG0", KT_BAD_SECTOR, 0);
	IS_INT(read_byte(kt, 0), 'b', "a bad sector is read from the other leg");
	OK(shows(kt, "RA", "current"), "without failing the leg");
	IS_INT(kt_sh(kt, "grep 'leg=0 .* bad=0+8$' /proc/cmirror"), 0, "it is listed");
	OK(copy(kt, 0) == 1 && legs_have(0, 'b', 'b'), "a copy uses the other leg, and repairs it");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);

	states_set(kt, a_failed);
	kt_cover_set(kt, "LEG1", KT_BAD_RANGE, 0);
	IS_INT(read_byte(kt, 0), READ_ERROR, "on the last current leg a read fails");
	IS_INT(kt_wait(kt, kt_write_start(0, 1), LONG_MS), 1, "a write too");
	states_set(kt, a_rebuilding);
	kt_claim_start(kt, 0, 2);
	IS_INT(kt_claim_finish(kt), 2, "a copy leaves that region out");
	IS_U64(kt_look(kt)->failed_legs, 0, "the leg has not failed");
	IS_INT(kt_wait(kt, kt_write_start(0, 1), LONG_MS), 1, "a write that one leg takes");
	OK(reports_failed(kt, B) && !kt_legs_retry(kt), "is reported, because the legs differ");
	kt_cover_set(kt, "LEG1", KT_ERROR_ALL, 0);
	OK(!copy(kt, 1) && reports_failed(kt, B), "a copy reports a dead source");
	repair(kt, "LEG1");
	legs_fill(1);
	kt_cover_set(kt, "LEG0", KT_ERROR_WRITES, 0);
	OK(!copy(kt, 1) && reports_failed(kt, A), "and a failed destination");
	repair(kt, "LEG0");
	IS_INT(kt_cover_reject(kt, "LEG0", 'w', ENOSPC, 0), 0, "its array is full");
	OK(!copy(kt, 1) && reports_failed(kt, A), "that fails a copy too");
	IS_INT(kt->look.leg_error[0], -ENOSPC, "and is not mistaken for a lost cache");
	repair(kt, "LEG0");
}

static void test_bad_on_both(struct kt *kt)
{
	restart(kt, 0);
	legs_fill(3);
	kt_cover_set(kt, "LEG0", KT_BAD_SECTOR, 0);
	kt_cover_set(kt, "LEG1", KT_BAD_SECTOR, 0);
	kt_cover_spoil(kt, "LEG0", 400);
	kt_cover_spoil(kt, "LEG1", 401);
	states_set(kt, a_rebuilding);
	IS_INT(copy(kt, 3), 0, "a rebuilding leg does not fill the gap");
	IS_INT(kt_sh(kt, "grep 'leg=1 .* resync_unreadable=401$' /proc/cmirror"), 0, "it is named");
	states_set(kt, healthy);
	IS_INT(copy(kt, 3), 1, "a copy combines two current legs");
	IS_INT(kt_sh(kt, "grep resync_unreadable /proc/cmirror"), 1, "which ends the report");
	IS_INT(kt_sh(kt, "dd if=$KT_LEG1 bs=64k skip=3 count=1 iflag=direct | tr -s a | "
		     "grep -qxE 'ab{512}a'"), 0, "which supply only what the source lacks");
	IS_INT(kt_sh(kt, "grep 'leg=0 .* bad=384+128$' /proc/cmirror"), 0, "the source is listed");
	repair(kt, "LEG0");
	repair(kt, "LEG1");
}

static int parameter_of_b_set(struct kt *kt, const char *name, const char *value)
{
	return kt_sh(kt, "dev=$(stat -Lc %%Hr:%%Lr %s) && seq=$(cat /sys/dev/block/$dev/diskseq) &&"
		     " echo $dev %s > /sys/module/dm_log_cmirror/parameters/%s",
		     kt_dev("LEG1"), value, name);
}

static int luns_set(struct kt *kt, const char *value)
{
	return parameter_of_b_set(kt, "leg_luns", value);
}

static void test_absent_lun(struct kt *kt)
{
	pid_t pid;

	states_set(kt, a_failed);
	kt_cover_set(kt, "LEG1", KT_BAD_RANGE, 0);
	OK(luns_set(kt, "") && luns_set(kt, "1 2") && luns_set(kt, "1 3,2") &&
	   luns_set(kt, "1 2,3x"), "bad lists of LUNs are refused");
	OK(!luns_set(kt, "$seq 0,15 16,99 99998,99999") && read_byte(kt, 0) == READ_ERROR,
	   "a part of a LUN is a bad range");
	OK(!luns_set(kt, "$((seq - 1)) 8,99 0,7") && read_byte(kt, 0) == READ_ERROR,
	   "the list of an earlier device is ignored");
	IS_INT(luns_set(kt, "$seq 8,99 0,7"), 0, "a whole LUN of the last current leg is away");
	pid = kt_write_start(0, 'w');
	OK(reports_failed(kt, B) && kt_wait(kt, pid, SHORT_MS) == -1, "a write waits");
	repair(kt, "LEG1");
	IS_INT(kt_wait(kt, pid, LONG_MS), 0, "and succeeds");
	kt_cover_set(kt, "LEG1", KT_BAD_RANGE, 0);
	pid = read_start(0);
	OK(reports_failed(kt, B) && kt_wait(kt, pid, SHORT_MS) == -1, "a read waits");
	repair(kt, "LEG1");
	IS_INT(kt_wait(kt, pid, LONG_MS), 'w', "and succeeds");
	IS_INT(luns_set(kt, "$seq"), 0, "the list is withdrawn");
}

/* Does the copy of a region with these bytes try to write to leg B? */
static bool copy_writes(struct kt *kt, uint8_t a, uint8_t b)
{
	int copied;

	kt_fill(kt_dev("LEG0"), 2, a);
	kt_fill(kt_dev("LEG1"), 2, b);
	kt_cover_set(kt, "LEG1", KT_ERROR_WRITES, 0);
	copied = copy(kt, 2);
	repair(kt, "LEG1");
	return copied != 1;
}

static int sparse_set(struct kt *kt, const char *value)
{
	return parameter_of_b_set(kt, "sparse_device", value);
}

static void test_needless_writes(struct kt *kt)
{
	restart(kt, 0);
	OK(!copy_writes(kt, 'a', 'a'), "a current leg does not get data that it has");
	OK(copy_writes(kt, 'a', 'b'), "but data that differs");
	states_set(kt, (struct kmod_legs){ .written = BOTH, .current = A });
	OK(copy_writes(kt, 0, 0), "a new leg gets zeros");
	OK(sparse_set(kt, "-1") && sparse_set(kt, "1 1") && sparse_set(kt, ""), "bad values fail");
	OK(!sparse_set(kt, "$((seq - 1))") && copy_writes(kt, 0, 0), "also with a reused number");
	OK(!sparse_set(kt, "$seq") && !copy_writes(kt, 0, 0), "a sparse one not over zeros");
	OK(copy_writes(kt, 0, 'b'), "but over old data");
	kt_parameter(kt, "resync_compare", 0);
	OK(copy_writes(kt, 0, 0), "and with resync_compare=0");
	kt_parameter(kt, "resync_compare", 1);
	kt_fill(kt_dev("LEG0"), 0, 0);
	kt_fill(kt_dev("LEG1"), 0, 0);
	kt_cover_set(kt, "LEG1", KT_BAD_SECTOR, 0);
	OK(copy(kt, 2) == 1 && copy(kt, 0) == 1 && legs_have(0, 0, 0), "and over a bad sector");
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
	OK(!sparse_set(kt, "0") && copy_writes(kt, 0, 0), "and once it is no longer sparse");
}

static void test_copies_stop(struct kt *kt)
{
	kt_parameter(kt, "max_copies", 1);
	restart(kt, 0);
	kt_parameter(kt, "max_copies", 16);
	IS_INT(kt_cover_hold(kt, "LEG1"), 0, "the destination stands still");
	kt_claim_start(kt, 40, 44);
	(void)kt_pump(kt, 0, SHORT_MS);
	kt_unbind(kt);
	kt_bind(kt);
	IS_INT(kt_cover_release(kt, "LEG1"), 0, "it goes on after a restart of the daemon");
	IS_INT(kt_claim_finish(kt), 1, "no further copy has started");

	states_set(kt, a_rebuilding);
	IS_INT(kt_cover_hold(kt, "LEG0"), 0, "the destination stands still");
	kt_claim_start(kt, 40, 44);
	(void)kt_pump(kt, 0, SHORT_MS);
	states_set(kt, a_failed);
	states_set(kt, a_joining);
	OK(!look_after(kt, SHORT_MS)->joined_legs, "it cannot join under an old copy");
	IS_INT(kt_cover_release(kt, "LEG0"), 0, "it goes on");
	IS_INT(kt_claim_finish(kt), 0, "that copy does not count");
	OK(reports_joined(kt), "the leg joins");
}

static void test_clears(struct kt *kt)
{
	pid_t first, second;

	restart(kt, 300);
	IS_INT(kt_cover_hold(kt, "LOG"), 0, "the log stands still");
	first = kt_write_start(17, 1);
	second = kt_write_start(18, 1);
	for (int i = 0; i < 1000 && look_after(kt, 10)->mark_count < 8; i++)
		;
	states_set(kt, a_failing);
	IS_INT(kt_cover_release(kt, "LOG"), 0, "it goes on, with a window marked");
	OK(!kt_wait(kt, first, LONG_MS) && !kt_wait(kt, second, LONG_MS), "two writes");
	OK(marks_fall_to(kt, 2), "unused marks go while marks are kept");
	IS_U64(look_after(kt, 1200)->mark_count, 2, "used ones stay");
	kt_cover_set(kt, "LEG0", KT_ERROR_WRITES, 0);
	states_set(kt, healthy);
	OK(reports_failed(kt, A), "the flush before a clear reports a leg");
	IS_U64(look_after(kt, 1200)->mark_count, 2, "the marks stay");
	repair(kt, "LEG0");
	OK(marks_fall_to(kt, 0) && !used_count(kt), "until all legs work");
}

static void test_ticks(struct kt *kt)
{
	struct kmod_legs legs = healthy;

	restart(kt, 300);
	kt_asked_reset(kt);
	legs.tick = kt_look(kt)->tick;
	states_set(kt, legs);
	OK(kt_put(17, 1), "a write while the daemon gives ticks");
	OK(kt_pump(kt, CMIRROR_ASK_TICK_NOW, LONG_MS), "its clear asks for one");
	IS_U64(look_after(kt, 1200)->mark_count, 1, "and waits");
	legs.tick = kt->look.tick;
	OK(kt_put(100, 1), "another write does not wait");
	states_set(kt, legs);
	OK(marks_fall_to(kt, 1), "the tick clears the first mark");
	IS_U64(look_after(kt, 1200)->mark_count, 1, "but not that of the later write");
	states_set(kt, healthy);
	OK(marks_fall_to(kt, 0), "which goes under a daemon that gives none");
}

static void test_barrier(struct kt *kt)
{
	struct kmod_legs legs = healthy;
	pid_t pid;

	restart(kt, 600000);
	kt_asked_reset(kt);
	legs.barrier = 7;
	states_set(kt, legs);
	OK(kt_pump(kt, CMIRROR_ASK_BARRIER, LONG_MS) && kt->look.barrier == 7,
	   "an idle mirror passes a barrier");
	kt_cover_set(kt, "LEG0", KT_SLOW_FLUSHES, 600000);
	pid = kt_fsync_start();
	kt_cover_await_write(kt, "LEG0");
	legs.barrier = 8;
	states_set(kt, legs);
	IS_U64(look_after(kt, SHORT_MS)->barrier, 0, "the next waits for a flush in flight");
	kt_asked_reset(kt);
	IS_INT(kt_cover_hold(kt, "LEG0"), 0, "which ends");
	OK(kt_pump(kt, CMIRROR_ASK_BARRIER, LONG_MS) && kt->look.barrier == 8, "it is passed");
	IS_INT(kt_wait(kt, pid, LONG_MS), 0, "and the flush has succeeded");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	states_set(kt, healthy);
	OK(!(kt_look(kt)->ask & CMIRROR_ASK_BARRIER), "it is over with the next states");
}

/* dm-delay shows when the flush is in flight, and passes it on when it is suspended. */
static void test_clear_is_delayed(struct kt *kt)
{
	int64_t start_ms;

	restart(kt, 1000);
	kt_cover_set(kt, "LEG0", KT_SLOW_FLUSHES, 600000);
	OK(kt_write(kt, 17, 1), "a write");
	kt_cover_await_write(kt, "LEG0");
	start_ms = kt_now_ms();
	IS_INT(kt_cover_hold(kt, "LEG0"), 0, "the flush ends");
	OK(marks_fall_to(kt, 0) && kt_now_ms() - start_ms >= 950, "the mark goes a second later");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
}

static void test_refused_start(struct kt *kt)
{
	pid_t pid;
	int fd;

	kt->start_error = -ESTALE;
	restart(kt, 0);
	IS_INT(read_byte(kt, 9), READ_ERROR, "a table that has not started reads no leg");
	fd = open(MIRROR, O_RDONLY | O_CLOEXEC);
	restart(kt, 0);
	pid = read_start(9);
	IS_INT(kt_wait(kt, pid, 3 * SHORT_MS), -1, "if the mirror was in use, reads wait");
	kt->start_error = 0;
	restart(kt, 0);
	IS_INT(kt_wait(kt, pid, LONG_MS), 'a', "for the next table");
	if (fd >= 0)
		close(fd);
}

/* One region in each of 12 windows, until the log has had @batches batches of clears. */
static void scatter(struct kt *kt, uint32_t offset, uint64_t batches)
{
	int64_t end_ms = kt_now_ms() + LONG_MS;

	/* A whole pass after the last batch would leave no idle bit for the next one. */
	for (uint32_t i = 0; i < 12 || (kt_look(kt)->stats.clear_batches < batches &&
					kt_now_ms() < end_ms); i++)
		if (!kt_put(8 * (i % 12) + offset, 1))
			kt_die(MIRROR, "a write has failed");
}

static void test_scattered(struct kt *kt)
{
	uint64_t before;

	restart(kt, 1000);
	for (uint32_t region = 0; region < 16; region++)
		(void)kt_put(region, 1);
	OK(kt_put(100, 1) && !kt_disk_mark(101), "beside a sequential run, a write is isolated");
	scatter(kt, 1, 1);
	IS_U64(kt->look.mark_count, 12, "a fixed set of regions keeps only its own bits");
	scatter(kt, 3, 2);
	IS_U64(kt->look.mark_count, 96, "under scattered writes, their windows stay marked");
	before = kt->look.stats.mark_batches;
	scatter(kt, 6, 3);
	IS_U64(kt->look.stats.mark_batches, before, "other regions there need no log write");
	IS_U64(kt->look.mark_count, 96, "idle ones keep their bits");
	OK(used_count(kt) <= 24, "but no longer count for a leg that fails");
	OK(kt_put(120, 1) && kt_disk_mark(127) == 1, "a further write marks its whole window");
	OK(marks_fall_to(kt, 0), "all is cleared when the load ends");
	states_set(kt, a_failed);
	scatter(kt, 1, 0);
	IS_INT(kt_copy_mark("LOG1", 95), 1, "a degraded mirror marks windows too");
	OK(marks_fall_to(kt, 12) && used_count(kt) == 12, "and keeps only the written regions");
	restart(kt, 0);
}

/* With a core log, these bits are the only record of what a leg has missed. */
static void test_missed_regions(struct kt *kt)
{
	static const uint8_t missed[KT_REGIONS / 8] = { [2] = 0x06, [12] = 0x10 };

	restart(kt, 100);
	states_set(kt, a_failed);
	OK(kt_put(17, 1) && kt_put(18, 1) && kt_put(100, 1), "writes while a leg is away");
	IS_U64(look_after(kt, 1200)->mark_count, 3, "keep their marks");
	kt->keeps_marks = true;
	IS_INT(kt_reload(kt, is_core), 0, "a new table");
	kt->keeps_marks = false;
	OK(!memcmp(kt->left, missed, sizeof(missed)), "the daemon gets them at the suspend");
	OK(look_after(kt, 1200)->mark_count == 3 && used_count(kt) == 3, "the table keeps them");
	states_set(kt, healthy);
	OK(marks_fall_to(kt, 0), "until the leg is current");
}

static void test_core_log(struct kt *kt)
{
	is_core = true;
	restart(kt, 0);
	test_bad_states(kt);
	test_write_fails(kt);
	test_return(kt);
	test_flush_fails(kt);
	test_no_leg(kt);
	test_suspends(kt);
	test_missed_regions(kt);
	test_ticks(kt);
	test_barrier(kt);
}

int main(void)
{
	static const char *const devices[] = { "LOG", "LOG1", "LEG0", "LEG1" };
	struct kt kt = { .holds_legs = true };

	kt_bind(&kt);
	IS_INT(kt_sh(&kt, "mkdir -p /run/udev/rules.d && echo '" UDEV_RULE "' > " UDEV_FILE
		     " && udevadm control --reload"), 0, "udev ignores the devices");
	IS_INT(kt_sh(&kt, "insmod " KT_REJECT_MODULE), 0, "the test target");
	for (size_t i = 0; i < CM_ARRAY_COUNT(devices); i++)
		kt_cover(&kt, devices[i]);
	IS_INT(kt_create(&kt, false), 0, "create");
	test_bad_states(&kt);
	test_mark_ahead(&kt);
	test_write_fails(&kt);
	test_log_copy_returns(&kt);
	test_return(&kt);
	test_log_copy_fails(&kt);
	test_flush_fails(&kt);
	test_discard_fails(&kt);
	test_discard_fails_once(&kt, 'd', 1, "a discard");
	test_discard_fails_once(&kt, 'w', 2, "the write that tests its discards");
	test_discard_fails_once(&kt, 'd', 2, "a discard of that test");
	restart(&kt, 0);
	test_no_leg(&kt);
	test_suspends(&kt);
	test_abandoned_flush(&kt);
	test_late_read(&kt);
	test_refused_start(&kt);
	test_bad_ranges(&kt);
	test_bad_on_both(&kt);
	test_absent_lun(&kt);
	test_needless_writes(&kt);
	test_copies_stop(&kt);
	test_clears(&kt);
	test_scattered(&kt);
	test_ticks(&kt);
	test_barrier(&kt);
	test_clear_is_delayed(&kt);
	test_core_log(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	for (size_t i = 0; i < CM_ARRAY_COUNT(devices); i++)
		IS_INT(kt_uncover(&kt, devices[i]), 0, "%s is free", devices[i]);
	IS_INT(kt_sh(&kt, "rmmod reject"), 0, "the test target is unused");
	IS_INT(kt_sh(&kt, "rm " UDEV_FILE " && udevadm control --reload"), 0, "udev as before");
	kt_unbind(&kt);
	return tap_done();
}
