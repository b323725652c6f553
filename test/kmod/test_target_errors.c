/* SPDX-License-Identifier: GPL-2.0-only */
/* Errors that are no fault of a leg: rejected buffers, and full arrays. */
#include "test/kmod/kt.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <sys/utsname.h>
#include <unistd.h>

#define MIRROR		"/dev/mapper/kt"
#define LONG_MS		kt_limit_ms(20000)
#define PAGE_BYTES	4096
#define PAGE_SECT	8
#define IO_BYTES	(3 * PAGE_BYTES + 512)

static _Alignas(PAGE_BYTES) uint8_t buffer[5 * PAGE_BYTES];

/* Returns 0 or the errno. The data begins @skew bytes into a page, and is split after @head. */
static int transfer(struct kt *kt, bool is_write, size_t skew, size_t head)
{
	const struct iovec vec[] = { { buffer, head }, { buffer + head + skew, IO_BYTES - head } };
	pid_t pid;

	for (size_t i = 0; i < sizeof(buffer); i++)
		buffer[i] = (uint8_t)random();
	pid = fork();
	if (!pid) {
		int fd = open(MIRROR, O_RDWR | O_DIRECT);

		_exit((is_write ? pwritev : preadv)(fd, vec, 2, KT_REGION_BYTES) < 0 ? errno : 0);
	}
	return kt_wait(kt, pid, LONG_MS);
}

static bool leg_read(const char *leg, uint8_t *to)
{
	int fd = open(kt_dev(leg), O_RDONLY | O_DIRECT);
	bool is_read = pread(fd, to, IO_BYTES, KT_REGION_BYTES) == IO_BYTES;

	(void)close(fd);
	return is_read;
}

/* With NULL, any contents will do. */
static bool both_legs_have(const uint8_t *data)
{
	static _Alignas(PAGE_BYTES) uint8_t leg[2][sizeof(buffer)];

	return leg_read("LEG0", leg[0]) && leg_read("LEG1", leg[1]) &&
	       !memcmp(leg[0], leg[1], IO_BYTES) && (!data || !memcmp(leg[0], data, IO_BYTES));
}

static bool is_healthy(struct kt *kt)
{
	return !kt_look(kt)->failed_legs && !kt_sh(kt, "dmsetup status kt | grep ' 1 AA '");
}

static void legs_restore(struct kt *kt)
{
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
}

static void test_rejected_write(struct kt *kt, int error)
{
	for (int nr = 0; nr < 2; nr++) {
		IS_INT(kt_cover_reject(kt, nr ? "LEG1" : "LEG0", 'm', error, 0), 0,
		       "leg %d rejects the buffer: %s", nr, strerror(error));
		IS_INT(transfer(kt, true, 512, 0), 0, "the write succeeds");
		OK(both_legs_have(buffer + 512) && is_healthy(kt), "on both legs");
	}
	legs_restore(kt);
}

static void test_invalid(struct kt *kt)
{
	/* Some kernels refuse this buffer at once, and others only at each leg's disk. */
	int error = transfer(kt, true, 1, PAGE_BYTES);

	OK(!error || error == EINVAL, "a misaligned write: %s", strerror(error));
	error = transfer(kt, false, 1, PAGE_BYTES);
	OK(!error || error == EINVAL, "a misaligned read: %s", strerror(error));
	OK(both_legs_have(NULL) && is_healthy(kt), "the legs stay equal and in use");
	if (kt_cover_reject(kt, "LEG0", 'r', EINVAL, PAGE_SECT))
		return;		/* this kernel has no BLK_STS_INVAL */
	IS_INT(transfer(kt, false, 0, 0), 0, "a read that is invalid for one leg uses the other");
	IS_INT(kt_cover_reject(kt, "LEG1", 'r', EINVAL, PAGE_SECT), 0, "invalid for both");
	IS_INT(transfer(kt, false, 0, 0), EINVAL, "the reader gets that error");
	OK(is_healthy(kt), "it counts against no leg");
	legs_restore(kt);
	test_rejected_write(kt, EINVAL);
}

static void test_rejected_copy(struct kt *kt)
{
	pid_t writer;

	IS_INT(kt_cover_reject(kt, "LEG1", 'w', EILSEQ, 0), 0, "a leg rejects every write");
	writer = kt_write_start(2, 1);
	IS_U64(kt_legs_await(kt, 2, 0)->failed_legs, 2, "it is reported");
	IS_INT(kt->look.leg_error[1], -EILSEQ, "with its error");
	IS_INT(kt_wait(kt, writer, 100), -1, "and the write waits");
	legs_restore(kt);
	OK(!kt_legs_retry(kt) && !kt_wait(kt, writer, LONG_MS), "until the leg works again");
}

/* The buffer changes after the first leg has read it, and before the second has. */
static bool survives_changing_buffer(struct kt *kt)
{
	uint8_t *shared = mmap(NULL, sizeof(buffer), PROT_READ | PROT_WRITE,
			       MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	pid_t pid;

	kt_fill(kt_dev("LEG0"), 1, 0);
	if (shared == MAP_FAILED || kt_cover_hold(kt, "LEG1"))
		kt_die("LEG1", "cannot hold a write");
	memset(shared, 'x', IO_BYTES);
	pid = fork();
	if (!pid)
		_exit(pwrite(open(MIRROR, O_RDWR | O_DIRECT), shared, IO_BYTES,
			     KT_REGION_BYTES) != IO_BYTES);
	for (int ms = 0; ms < LONG_MS && kt_byte(kt_dev("LEG0"), 1) != 'x'; ms += 10)
		(void)kt_pump(kt, 0, 10);
	memset(shared, 'y', IO_BYTES);
	OK(!kt_cover_release(kt, "LEG1") && !kt_wait(kt, pid, LONG_MS), "a buffer changes");
	(void)munmap(shared, sizeof(buffer));
	return both_legs_have(NULL);
}

static void test_copied_buffers(struct kt *kt)
{
	OK(survives_changing_buffer(kt), "the legs are equal after the first write of a mirror");
	OK(!transfer(kt, true, 512, 0) && both_legs_have(buffer + 512), "across page boundaries");
	IS_INT(kt_sh(kt, "head -c 3000k /dev/urandom > /tmp/kt && "
		     "dd if=/tmp/kt of=" MIRROR " bs=3000k oflag=direct && "
		     "dd if=$KT_LEG1 bs=3000k count=1 iflag=direct | cmp - /tmp/kt"), 0,
	       "and for a large write");
	IS_INT(kt_sh(kt, "head -c 4M /dev/urandom > /tmp/kt && dmsetup suspend kt-LEG1 || exit; "
		     "for i in $(seq $(awk '{ print int($2 / 32 / 4096) + 3; exit }' /proc/meminfo"
		     ")); do dd if=/tmp/kt of=" MIRROR " bs=4M oflag=direct & done; "
		     "sleep 2; dmsetup resume kt-LEG1; wait; "
		     "dd if=$KT_LEG1 bs=4M count=1 iflag=direct | cmp - /tmp/kt"), 0,
	       "writes beyond the mirror's share of the memory go through its reserve");
	OK(kt_sh(kt, "dmsetup message kt 0 copy_buffers 2") > 0, "a wrong value is refused");
	IS_INT(kt_sh(kt, "dmsetup message kt 0 copy_buffers 0"), 0, "copying ends");
	IS_INT(kt_reload(kt, false), 0, "also for the next table");
	OK(!survives_changing_buffer(kt), "without a copy, the legs differ");
}

/* The kernels on which the target must not offer it; see kmod/compat/block.h. */
static bool is_nowait_unsafe(void)
{
	struct utsname kernel;

	return !uname(&kernel) && strverscmp(kernel.release, "6.12") >= 0 &&
	       strverscmp(kernel.release, "6.18") < 0 &&
	       (strverscmp(kernel.release, "6.12.122") < 0 ||
		strverscmp(kernel.release, "6.13") >= 0);
}

/* A suspended leg declines REQ_NOWAIT, as one with a full queue does. */
static void test_nowait(struct kt *kt, bool is_write)
{
	const struct iovec vec = { buffer, IO_BYTES };
	pid_t pid;

	memset(buffer, 'n', sizeof(buffer));
	IS_INT(kt_cover_hold(kt, "LEG0"), 0, "a leg is busy");
	pid = fork();
	if (!pid)
		_exit((is_write ? pwritev2 : preadv2)(open(MIRROR, O_RDWR | O_DIRECT), &vec, 1,
						      KT_REGION_BYTES, RWF_NOWAIT) < 0 ? errno : 0);
	if (is_nowait_unsafe()) {
		IS_INT(kt_wait(kt, pid, LONG_MS), EOPNOTSUPP, "RWF_NOWAIT is refused");
		OK(!kt_cover_release(kt, "LEG0") && is_healthy(kt), "and costs no leg");
		return;
	}
	IS_INT(kt_wait(kt, pid, 300), -1, "a %s with RWF_NOWAIT is accepted",
	       is_write ? "write" : "read");
	OK(!kt_cover_release(kt, "LEG0") && !kt_wait(kt, pid, LONG_MS), "and succeeds");
	OK(both_legs_have(buffer) && is_healthy(kt), "with both legs in use");
}

static void test_nowait_stays(struct kt *kt)
{
	kt_cover_set(kt, "LEG0", KT_SLOW_WRITES, 1);
	IS_INT(kt_reload(kt, false), 0, "a table with a leg that lacks REQ_NOWAIT");
	test_nowait(kt, true);
	legs_restore(kt);
	IS_INT(kt_reload(kt, false), 0, "the usual table");
}

static void test_rejected_discard(struct kt *kt, int error)
{
	const char *const discard[] = { "blkdiscard", "-f", "-o448k", "-l64k", MIRROR, NULL };

	OK(kt_write(kt, 7, 'd'), "some data");
	IS_INT(kt_cover_reject(kt, "LEG1", 'd', error, 0), 0, "a leg rejects discards: %s",
	       strerror(error));
	OK(!kt_wait(kt, kt_run(discard), LONG_MS) && is_healthy(kt), "it stays in use");
	IS_INT(kt_byte(kt_dev("LEG1"), 7), 0, "and has got zeros instead");
	legs_restore(kt);
}

/* Within the range of transfer(). */
static void sector_spoil(struct kt *kt, const char *leg, unsigned int sector)
{
	kt_cover_spoil(kt, leg, KT_REGION_SECT + sector);
}

static void test_bad_on_both(struct kt *kt)
{
	IS_INT(kt_sh(kt, "head -c 64k /dev/urandom > /tmp/kt && "
		     "dd if=/tmp/kt of=" MIRROR " bs=64k seek=1 oflag=direct"), 0, "some data");
	kt_cover_set(kt, "LEG0", KT_BAD_SECTOR, 0);
	kt_cover_set(kt, "LEG1", KT_BAD_SECTOR, 0);
	sector_spoil(kt, "LEG0", 2);
	sector_spoil(kt, "LEG1", 9);
	sector_spoil(kt, "LEG0", 10);
	IS_INT(kt_sh(kt, "dd if=" MIRROR " bs=64k skip=1 count=1 iflag=direct | cmp - /tmp/kt"), 0,
	       "a read covers different bad sectors of both legs");
	IS_INT(kt_sh(kt, "grep -c ' bad=128+128' /proc/cmirror | grep -x 2"), 0, "both are listed");
	IS_INT(transfer(kt, false, 512, 1024), 0, "also with a scattered buffer");
	sector_spoil(kt, "LEG1", 10);
	IS_INT(transfer(kt, false, 0, 0), EIO, "the same sector on both fails the read");
	legs_restore(kt);
	IS_INT(kt_reload(kt, false), 0, "a table without errors");
}

static void test_full(struct kt *kt)
{
	OK(!kt_cover_reject(kt, "LEG0", 'w', ENOSPC, 0) &&
	   !kt_cover_reject(kt, "LEG1", 'w', ENOSPC, 0), "both arrays are full");
	IS_INT(transfer(kt, true, 0, 0), ENOSPC, "the writer gets that error");
	OK(kt_pump(kt, CMIRROR_ASK_LEGS, LONG_MS), "cmirrord is told: the legs may differ");
	legs_restore(kt);
}

int main(void)
{
	struct kt kt = { .holds_legs = true };

	kt_bind(&kt);
	IS_INT(kt_sh(&kt, "insmod " KT_REJECT_MODULE), 0, "the test target");
	kt_cover(&kt, "LEG0");
	kt_cover(&kt, "LEG1");
	IS_INT(kt_create(&kt, false), 0, "create");
	IS_INT(kt_sh(&kt, "grep -x 1 /sys/dev/block/$(dmsetup info -c --noheadings "
		     "-o major,minor kt)/queue/stable_writes"), 0, "it has stable writes");
	test_copied_buffers(&kt);
	test_rejected_write(&kt, EILSEQ);
	test_invalid(&kt);
	test_nowait(&kt, true);
	test_nowait(&kt, false);
	test_nowait_stays(&kt);
	test_rejected_discard(&kt, EREMOTEIO);
	test_rejected_discard(&kt, EIO);
	test_bad_on_both(&kt);
	test_rejected_copy(&kt);
	kt_asked_reset(&kt);
	test_full(&kt);
	IS_INT(kt_legs_retry(&kt), 0, "the arrays have room again");
	IS_INT(kt_remove(&kt), 0, "remove");
	OK(!kt_uncover(&kt, "LEG0") && !kt_uncover(&kt, "LEG1") && !kt_sh(&kt, "rmmod reject"),
	   "the legs are free");
	kt_unbind(&kt);
	return tap_done();
}
