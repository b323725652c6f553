/* SPDX-License-Identifier: GPL-2.0-only */
/* The target on arrays that hang: when a leg is reported, and when its requests are abandoned. */
#include "test/kmod/kt_guard.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define MIRROR		"/dev/mapper/kt"
#define LONG_MS		kt_limit_ms(10000)
#define REVIEWS_MS	1000
#define BLOCK_BYTES	4096

enum { A = 1, B = 2, BOTH = A | B };
enum { READ_REGION = 40, WRITE_REGION = 50, COPY_REGION = 60 };
enum { ON_A = 0xa, ON_B = 0xb, REUSED = 0xc };

static const struct kmod_legs healthy = { .written = BOTH, .current = BOTH };
static const struct kmod_legs a_failing = { .written = BOTH, .current = B, .keep_marks = true };
static const struct kmod_legs a_failed = { .written = B, .current = B, .keep_marks = true };
static const struct kmod_legs b_rebuilding = { .written = BOTH, .current = A };
static const struct kmod_legs b_failed = { .written = A, .current = A, .keep_marks = true };

static uint8_t *block, *written;	/* shared with the reader, and with the writer */

/* The legs differ there, which shows the one that has served it. */
static pid_t read_start(struct kt *kt, int flags)
{
	pid_t pid = fork();

	if (!pid)
		_exit(pread(open(MIRROR, O_RDONLY | flags), block, BLOCK_BYTES,
			    (off_t)READ_REGION * KT_REGION_BYTES) != BLOCK_BYTES);
	IS_INT(kt_wait(kt, pid, kt_limit_ms(300)), -1, "a read waits for leg A");
	return pid;
}

static pid_t write_start(uint8_t byte)
{
	pid_t pid;

	memset(written, byte, BLOCK_BYTES);
	pid = fork();
	if (!pid)
		_exit(pwrite(open(MIRROR, O_WRONLY | O_DIRECT), written, BLOCK_BYTES,
			     (off_t)WRITE_REGION * KT_REGION_BYTES) != BLOCK_BYTES);
	return pid;
}

static void test_cached_read(struct kt *kt)
{
	pid_t reader;

	IS_INT(kt_cover_hold(kt, "LEG0"), 0, "leg A hangs without a guard");
	reader = read_start(kt, 0);
	IS_INT(kt_legs_push(kt, a_failed), 0, "it is dropped");
	IS_INT(kt_wait(kt, reader, LONG_MS), 0, "a read through the page cache ends");
	IS_INT(block[BLOCK_BYTES - 1], ON_B, "with the data of leg B");
	IS_INT(kt_cover_release(kt, "LEG0"), 0, "leg A answers");
	kt->legs = healthy;
	IS_INT(kt_reload(kt, false), 0, "a new table");
}

/* Guards cut it into pieces, which share the mirror's copy; a worker copies those that are read. */
static void test_large_io(struct kt *kt)
{
	IS_INT(kt_sh(kt, "head -c 1500k /dev/urandom > /tmp/kt && "
		     "dd if=/tmp/kt of=" MIRROR " bs=$((777 * 512)) oflag=direct && "
		     "for dev in " MIRROR " $KT_LEG0 $KT_LEG1; do "
		     "dd if=$dev bs=1500k count=1 iflag=direct | cmp - /tmp/kt || exit; done"), 0,
	       "large writes and reads pass the guards");
}

static void test_common_stall(struct kt *kt)
{
	IS_INT(kt_sh(kt, "dmsetup suspend --noflush --nolockfs /dev/mapper/kt-*-lun"), 0,
	       "both arrays hang");
	OK(!kt_pump(kt, CMIRROR_ASK_LEGS, 3 * KT_DEADLINE_MS), "no leg is reported");
	kt_array_continue(kt, 1);
	OK(!kt_pump(kt, CMIRROR_ASK_LEGS, REVIEWS_MS), "nor at once when one of them returns");
	kt_array_continue(kt, 0);
}

static void test_abandon(struct kt *kt)
{
	pid_t reader, writer;

	OK(kt_write(kt, WRITE_REGION, 1), "a region is dirty");
	kt_array_hang(kt, 0);
	writer = write_start(2);
	reader = read_start(kt, O_DIRECT);
	IS_U64(kt_legs_await(kt, A, 0)->failed_legs, A, "the overdue leg is reported");
	OK(!kt_legs_push(kt, a_failing) && kt_holds_set(true), "a hold before the commit");
	IS_U64(kt_guards_sum("abandoned"), 0, "abandons nothing");
	OK(kt_holds_set(false) && !kt_legs_push(kt, a_failed), "the commit without a hold");
	OK(kt_guards_await(kt, "wants_hold", true), "makes the guard ask for one");
	OK(kt_guards_sum("draining"), "keeps the leg from returning");
	IS_INT(kt_wait(kt, writer, REVIEWS_MS), -1, "and the write still waits");

	OK(kt_holds_set(true), "with both");
	IS_INT(kt_wait(kt, writer, LONG_MS), 0, "the write ends");
	IS_INT(kt_wait(kt, reader, LONG_MS), 0, "and the read");
	IS_INT(block[0], ON_B, "with the data of leg B");
	OK(!kt_holds_set(false), "the hold cannot be released");

	memset(block, REUSED, BLOCK_BYTES);
	IS_INT(kt_wait(kt, write_start(REUSED), LONG_MS), 0, "the writer's buffer is used again");
	kt_array_continue(kt, 0);
	OK(kt_guards_await(kt, "abandoned", false) && kt_holds_set(false), "until they have ended");
	IS_INT(block[0], REUSED, "the late read leaves the caller's memory alone");
	IS_INT(kt_byte(kt_dev("LEG0"), WRITE_REGION), 2, "the late write has its own data");
}

/* The throttle leaves the copy one buffer, which the second region would use again. */
static void test_abandoned_copy(struct kt *kt)
{
	kt_fill(kt_dev("LEG0"), COPY_REGION, ON_A);
	kt_fill(kt_dev("LEG0"), COPY_REGION + 1, REUSED);
	kt_fill(kt_dev("LEG1"), COPY_REGION, ON_B);
	kt_parameter(kt, "resync_throttle", 6);
	IS_INT(kt_legs_push(kt, b_rebuilding), 0, "leg B is being rebuilt");
	kt_array_hang(kt, 1);
	kt_claim_start(kt, COPY_REGION, COPY_REGION + 2);
	IS_U64(kt_legs_await(kt, B, 0)->failed_legs, B, "a copy hangs on it");
	OK(!kt_legs_push(kt, b_failed) && kt_holds_set(true), "it is dropped, with a hold");
	IS_INT(kt_claim_finish(kt), 0, "the copy ends");
	kt_array_continue(kt, 1);
	OK(kt_guards_await(kt, "abandoned", false) && kt_holds_set(false), "and later its write");
	IS_INT(kt_sh(kt, "for dev in $KT_LEG0 $KT_LEG1; do "
		     "dd if=$dev bs=%u skip=%d count=1 iflag=direct | cksum; "
		     "done | uniq -d | grep .",
		     KT_REGION_BYTES, COPY_REGION), 0, "which has the data of its own region");
	kt_parameter(kt, "resync_throttle", 100);
}

int main(void)
{
	static const char *const devices[] = { "LOG", "LOG1", "LEG0", "LEG1" };
	struct kt kt = { .holds_legs = true, .sticky_ms = 60000 };

	block = mmap(NULL, 2 * (size_t)BLOCK_BYTES, PROT_READ | PROT_WRITE,
		     MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	written = block + BLOCK_BYTES;
	kt_bind(&kt);
	kt_parameter(&kt, "balance_reads", 0);
	for (size_t i = 0; i < CM_ARRAY_COUNT(devices); i++)
		kt_cover(&kt, devices[i]);
	kt_fill(kt_dev("LEG0"), READ_REGION, ON_A);
	kt_fill(kt_dev("LEG1"), READ_REGION, ON_B);
	IS_INT(kt_create(&kt, false), 0, "create");
	test_cached_read(&kt);
	kt_guards_add(&kt, 0);
	kt_guards_add(&kt, 1);
	kt_asked_reset(&kt);
	test_common_stall(&kt);
	test_large_io(&kt);
	IS_INT(kt_sh(&kt, "dmsetup message kt 0 copy_buffers 0"), 0, "only guards need a copy");
	test_abandon(&kt);
	kt.legs = healthy;
	IS_INT(kt_reload(&kt, true), 0, "a core log");
	test_abandon(&kt);
	kt.legs = healthy;
	IS_INT(kt_reload(&kt, false), 0, "a disk log again");
	test_abandoned_copy(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	kt_guards_remove(&kt, 0);
	kt_guards_remove(&kt, 1);
	for (size_t i = 0; i < CM_ARRAY_COUNT(devices); i++)
		IS_INT(kt_uncover(&kt, devices[i]), 0, "%s is free", devices[i]);
	kt_parameter(&kt, "balance_reads", 1);
	kt_unbind(&kt);
	return tap_done();
}
