/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Which leg the target reads. Each leg returns a byte of its own, so the data tells.
 *
 * The legs answer in the submitter. On a busy machine the latency of a disk varies so much that the
 * target would rightly find a leg slow, or sample the other one.
 */
#include "test/kmod/kt.h"

#include <errno.h>
#include <sys/socket.h>
#include <unistd.h>

#define MIRROR "/dev/mapper/kt"

enum { FIRST = 1, SECOND = 2, BOTH = FIRST | SECOND };

static void leg_fill(struct kt *kt, const char *var, int byte)
{
	if (kt_cover_reject(kt, var, 'r', EIO, KT_REGIONS * KT_REGION_SECT) ||
	    kt_sh(kt, "dmsetup message kt-%s 0 fill %d", var, byte))
		kt_die(var, "cannot be filled");
}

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

/* The target lists a range only when a test has shown that the rest of the leg works. */
static bool leg_shows(struct kt *kt, const char *words)
{
	return !kt_sh(kt, "for i in $(seq %d); do grep 'leg=0 .* %s$' /proc/cmirror && exit; "
		      "sleep 0.1; done; false", kt_limit_ms(10000) / 100, words);
}

static void test_errors(struct kt *kt)
{
	const struct kmod_legs second_rebuilding = { .written = 7, .current = 7 & ~SECOND };

	policy(kt, "normal normal");
	kt_cover_spoil(kt, "LEG0", 1152);
	IS_INT(kt_byte(MIRROR, 9), SECOND, "a failed read is served by the other leg");
	OK(leg_shows(kt, "health=R .* read_errors=1 .* bad=1152+8"), "its range is reported");
	OK(kt_sh(kt, "dmsetup message kt 0 bad_range 2 1152 rewritten") > 0, "no such leg");
	OK(kt_sh(kt, "dmsetup message kt 0 bad_range 0 8 rewritten") > 0, "no such range");
	IS_INT(kt_sh(kt, "dmsetup message kt 0 bad_range 0 1152 rewritten && "
		     "grep 'leg=0 .* health=A .* rewrites=1$' /proc/cmirror"), 0,
	       "until it is rewritten");
	IS_INT(kt_legs_push(kt, second_rebuilding), 0, "the other leg may be stale");
	IS_INT(kt_byte(MIRROR, 9), -1, "the read fails");
	IS_INT(kt_legs_push(kt, (struct kmod_legs){ .written = 7, .current = 7 }), 0, "it is not");
	OK(kt_byte(MIRROR, 9) == SECOND && leg_shows(kt, "bad=1152+8"), "the read succeeds");
	leg_fill(kt, "LEG0", FIRST);
	IS_INT(legs_read(), FIRST, "G9: after an error this node still reads what others read");
}

static void test_resync_read_fails(struct kt *kt)
{
	const uint8_t none[1] = { 0 };

	kt_cover_spoil(kt, "LEG0", 1280);
	kt_oos(kt, CMIRROR_OP_SET, 10);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, 1, 10, 11, none, 0), 0, "a copy meets a bad sector");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(10000)), "and ends");
	IS_INT(legs_read(), FIRST, "this node still reads what others read");
}

static void test_preferred_leg_fails(struct kt *kt)
{
	balance(kt);
	policy(kt, "writemostly preferred");
	IS_INT(legs_read(), SECOND, "the preferred leg is read");
	kt_cover_set(kt, "LEG1", KT_ERROR_ALL, 0);
	IS_INT(legs_read(), FIRST, "it fails: the other serves");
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

	kt_bind(&kt);
	IS_INT(kt_sh(&kt, "insmod " KT_REJECT_MODULE), 0, "the test target");
	kt_cover(&kt, "LEG0");
	kt_cover(&kt, "LEG1");
	leg_fill(&kt, "LEG0", FIRST);
	leg_fill(&kt, "LEG1", SECOND);
	IS_INT(kt_create(&kt, false), 0, "create");
	test_policies(&kt);
	test_membership(&kt);
	test_errors(&kt);
	test_resync_read_fails(&kt);
	test_preferred_leg_fails(&kt);
	test_lost_push(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	OK(!kt_uncover(&kt, "LEG0") && !kt_uncover(&kt, "LEG1") && !kt_sh(&kt, "rmmod reject"),
	   "the legs are free");
	kt_unbind(&kt);
	return tap_done();
}
