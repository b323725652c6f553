/* SPDX-License-Identifier: GPL-2.0-only */
/* Which leg the target reads. Each leg holds a byte of its own, so the data tells. */
#include "test/kmod/kt.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#define MIRROR "/dev/mapper/kt"

enum { FIRST = 1, SECOND = 2, BOTH = FIRST | SECOND };

static int legs_read(void)
{
	int legs = 0;

	for (uint32_t region = 1; region < KT_REGIONS; region += 4)
		legs |= kt_byte(MIRROR, region);
	return legs;
}

static void balance(struct kt *kt)
{
	struct kmod_push push = { .type = KMOD_PUSH_MODE, .luid = kt->luid,
				  .mode = CMIRROR_MODE_ALL, .may_balance = true };

	IS_INT(kmc_push(kt->kmc, &push), 0, "the daemon allows balancing");
}

static void policy(struct kt *kt, const char *words)
{
	IS_INT(kt_sh(kt, "dmsetup message kt 0 read_policy %s", words), 0, "policy %s", words);
}

static void test_policies(struct kt *kt)
{
	balance(kt);
	IS_INT(legs_read(), BOTH, "both legs by default");
	kt_parameter(kt, "balance_reads", 0);
	IS_INT(legs_read(), FIRST, "the first leg with the parameter off");
	IS_INT(kmc_mode(kt->kmc, kt->luid, CMIRROR_MODE_ALL, true), 0, "the daemon forbids it");
	kt_parameter(kt, "balance_reads", 1);
	IS_INT(legs_read(), FIRST, "the first leg, until the daemon allows more");
	balance(kt);
	IS_INT(legs_read(), BOTH, "random reads use both legs");
	IS_INT(kt_sh(kt, "[ $(dd if=" MIRROR " bs=64k iflag=direct | "
		     "tr -s '\\1\\2' | wc -c) = 1 ]"), 0, "a sequential run stays on one");
	policy(kt, "preferred normal");
	IS_INT(legs_read(), FIRST, "only the preferred leg");
	policy(kt, "writemostly writemostly");
	IS_INT(legs_read(), BOTH, "equal policies cancel out");
	policy(kt, "writemostly normal");
	IS_INT(legs_read(), SECOND, "not the write-mostly leg");
	kt_oos(kt, CMIRROR_OP_SET, 6);
	IS_INT(kt_sh(kt, "[ $(dd if=" MIRROR " bs=256k skip=1 count=1 iflag=direct | "
		     "tr -s '\\1\\2' 12) = 212 ]"), 0, "except the part that is out of sync");
	kt_oos(kt, CMIRROR_OP_CLEAR, 6);
}

static void test_membership(struct kt *kt)
{
	int end[2];
	char byte;

	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, end))
		kt_die("socketpair", "failed");
	IS_INT(kmc_watch(kt->kmc, -1), -EBADF, "no descriptor");
	IS_INT(kmc_watch(kt->kmc, kmc_fd(kt->kmc)), -EAFNOSUPPORT, "not a Unix socket");
	balance(kt);
	IS_INT(legs_read(), FIRST, "no balancing after the watch has failed");
	IS_INT(kmc_watch(kt->kmc, end[0]), 0, "watch");
	balance(kt);
	IS_INT(legs_read(), SECOND, "balancing");
	kt_asked_reset(kt);
	OK(write(end[1], "", 1) == 1, "the membership changes");
	IS_INT(legs_read(), FIRST, "balancing stops without the daemon");
	OK(kt_pump(kt, CMIRROR_ASK_MEMBERSHIP, kt_limit_ms(10000)), "the daemon is reminded");
	IS_INT(kmc_watch(kt->kmc, end[0]), 0, "it answers before it has read the change");
	IS_INT(legs_read(), FIRST, "no balancing");
	OK(read(end[0], &byte, 1) == 1, "it reads the change");
	IS_INT(legs_read(), FIRST, "still none");
	IS_INT(kmc_watch(kt->kmc, end[0]), 0, "it answers again");
	IS_INT(legs_read(), SECOND, "balancing");
	kt_unbind(kt);
	IS_INT(legs_read(), FIRST, "none without a daemon");
	close(end[0]);
	OK(recv(end[1], &byte, 1, MSG_DONTWAIT) == 0, "the module has released the socket");
	close(end[1]);
	kt_bind(kt);
}

static void test_errors(struct kt *kt)
{
	kt_cover_set(kt, "LEG0", KT_ERROR_ALL, 0);
	IS_INT(kt_byte(MIRROR, 9), SECOND, "a failed read is served by the other leg");
	IS_INT(kt_sh(kt, "grep 'leg=0 .* health=R .* read_errors=1 .* bad=1152+8$' "
		     "/proc/cmirror"), 0, "the error and its range are reported");
	OK(kt_sh(kt, "dmsetup message kt 0 bad_range 2 1152 rewritten") > 0, "no such leg");
	OK(kt_sh(kt, "dmsetup message kt 0 bad_range 0 8 rewritten") > 0, "no such range");
	IS_INT(kt_sh(kt, "dmsetup message kt 0 bad_range 0 1152 rewritten && "
		     "grep 'leg=0 .* health=A .* rewrites=1$' /proc/cmirror"), 0,
	       "until it is rewritten");
	kt_oos(kt, CMIRROR_OP_SET, 10);
	IS_INT(kt_byte(MIRROR, 10), -1, "but never where that leg may be stale");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	IS_INT(legs_read(), FIRST, "G9: after an error this node still reads what others read");
	balance(kt);
	policy(kt, "normal preferred");
	kt_cover_set(kt, "LEG1", KT_ERROR_ALL, 0);
	IS_INT(legs_read(), FIRST, "the preferred leg fails: the other serves");
	kt_cover_set(kt, "LEG0", KT_ERROR_ALL, 0);
	IS_INT(kt_byte(MIRROR, 9), -1, "an error when both fail");
}

static void test_resync_read_fails(struct kt *kt)
{
	const uint8_t none[1] = { 0 };

	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
	IS_INT(kmc_mode(kt->kmc, kt->luid, CMIRROR_MODE_ALL, true), 0, "no balancing");
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, 1, 10, 11, none, 0), 0, "a copy from the failing leg");
	OK(kt_pump(kt, CMIRROR_ASK_FAILED, kt_limit_ms(10000)), "fails");
	kt_cover_set(kt, "LEG0", KT_GOOD, 0);
	IS_INT(legs_read(), FIRST, "this node still reads what others read");
}

static void test_lost_push(struct kt *kt)
{
	struct kmod_push push = { .type = KMOD_PUSH_MODE, .luid = kt->luid, .mode = UINT8_MAX };

	OK(kmc_push(kt->kmc, &push) < 0, "a push fails");
	balance(kt);
	IS_INT(kt_sh(kt, "grep balanced=0 /proc/cmirror"), 0, "balancing stays off");
}

int main(void)
{
	struct kt kt = { .kmc = NULL };

	for (uint32_t region = 0; region < KT_REGIONS; region++) {
		kt_fill(kt_dev("LEG0"), region, FIRST);
		kt_fill(kt_dev("LEG1"), region, SECOND);
	}
	kt_bind(&kt);
	kt_cover(&kt, "LEG0");
	kt_cover(&kt, "LEG1");
	IS_INT(kt_create(&kt, false), 0, "create");
	test_policies(&kt);
	test_membership(&kt);
	setenv("KT_FORMAT", "1", 1);	/* test_target_degraded has the errors with leg states */
	IS_INT(kt_reload(&kt, false), 0, "a table without leg states");
	policy(&kt, "normal normal");
	test_errors(&kt);
	test_resync_read_fails(&kt);
	test_lost_push(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	OK(!kt_uncover(&kt, "LEG0") && !kt_uncover(&kt, "LEG1"), "the legs are free");
	kt_unbind(&kt);
	return tap_done();
}
