/* SPDX-License-Identifier: GPL-2.0-only */
/* Copying: claims of this node, and the freezes for those of others. */
#include "test/kmod/kt.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#define CLAIM 0x100000001ull

static void test_reads(struct kt *kt)
{
	kt_oos(kt, CMIRROR_OP_SET, 20);
	kt_fill(kt_dev("LEG0"), 20, 0xaa);
	kt_fill(kt_dev("LEG1"), 20, 0xbb);
	IS_INT(kt_byte("/dev/mapper/kt", 20), 0xaa, "read out of sync: from the first leg");
}

static void test_copy(struct kt *kt)
{
	const uint8_t out[1] = { 0 };

	kt_oos(kt, CMIRROR_OP_SET, 21);
	kt_fill(kt_dev("LEG0"), 21, 0xcc);
	kt_fill(kt_dev("LEG1"), 21, 0xdd);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 18, 22, out, 0), 0, "a claim");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(5000)), "an idle mirror copies it");
	IS_U64(kt_look(kt)->copied_count, 1, "one claim is told of");
	OK(kt->look.copied[0].is_done && kt->look.copied[0].claim_id == CLAIM, "it is done");
	IS_INT(kt->look.copied[0].bits[0], 0x0c, "what was out of sync was copied");
	IS_INT(kt_byte(kt_dev("LEG1"), 20), 0xaa, "20 is copied");
	IS_INT(kt_byte(kt_dev("LEG1"), 21), 0xcc, "21 is copied");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM), 0, "the claim ends");
	OK(!(kt_look(kt)->ask & CMIRROR_ASK_COPIED), "nothing to tell any more");
	kt_oos(kt, CMIRROR_OP_CLEAR, 20);
	kt_oos(kt, CMIRROR_OP_CLEAR, 21);
}

/* The regions from @lo to before @hi are out of sync, and the copy of each takes @delay_ms. */
static void slow_copy_begin(struct kt *kt, uint32_t lo, uint32_t hi, uint32_t delay_ms)
{
	for (; lo < hi; lo++) {
		kt_fill(kt_dev("LEG1"), lo, (uint8_t)~kt_byte(kt_dev("LEG0"), lo));
		kt_oos(kt, CMIRROR_OP_SET, lo);
	}
	kt_cover_set(kt, "LEG1", KT_SLOW_WRITES, delay_ms);
}

static void slow_copy_end(struct kt *kt, uint32_t lo, uint32_t hi)
{
	kt_cover_set(kt, "LEG1", KT_GOOD, 0);
	while (lo < hi)
		kt_oos(kt, CMIRROR_OP_CLEAR, lo++);
}

/* A slow copy of one region: the claim cannot end, and loses what is not begun. */
static void test_cut(struct kt *kt)
{
	const uint8_t out[1] = { 0x02 };

	slow_copy_begin(kt, 90, 94, 1500);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 90, 94, out, 0), 0, "a claim without 91");
	kt_cover_await_write(kt, "LEG1");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM), -EBUSY, "does not end while 90 is copied");
	OK(!(kt->asked & CMIRROR_ASK_COPIED), "nor is it done");
	IS_INT(kmc_claim_cut(kt->kmc, kt->luid, CLAIM, 93), 0, "93 is cut off");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(8000)), "now it is done");
	IS_INT(kt_look(kt)->copied[0].bits[0], 0x05, "90 and 92 are copied");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM), 0, "it ends");
	slow_copy_end(kt, 90, 94);
}

/* Other nodes wait for its end. It has the second place, for a former one had the first. */
static void test_older_first(struct kt *kt)
{
	const uint8_t out[1] = { 0 };

	slow_copy_begin(kt, 90, 94, 1000);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 88, 90, out, 0), 0, "a claim of nothing");
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM + 1, 90, 92, out, 0), 0, "a second one");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM), 0, "the first ends");
	kt_cover_await_write(kt, "LEG1");
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM + 2, 92, 94, out, 0), 0, "a third");
	kt_asked_reset(kt);
	while (kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(8000)) &&
	       !(kt_look(kt)->ask & CMIRROR_ASK_COPIED))
		kt_asked_reset(kt);	/* of the first */
	OK(kt->look.copied[1].claim_id == CLAIM + 1 && kt->look.copied[1].is_done &&
	   !kt->look.copied[0].is_done, "the older one is done first");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM + 1), 0, "it ends");
	kt_asked_reset(kt);
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(8000)), "then the other");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM + 2), 0, "it ends");
	slow_copy_end(kt, 90, 94);
}

/* What has left the claim before it is handed out is not copied. */
static void test_thawed_alone(struct kt *kt)
{
	const uint8_t out[1] = { 0 };
	const uint64_t region = 96;

	slow_copy_begin(kt, 95, 97, 1000);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, CLAIM, 95, 97, out, 0), 0, "a claim of two");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, &region), 0, "one leaves it");
	OK(kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(8000)), "it is done");
	IS_INT(kt_look(kt)->copied[0].bits[0], 0x01, "with the other");
	IS_INT(kmc_claim_end(kt->kmc, kt->luid, CLAIM), 0, "it ends");
	slow_copy_end(kt, 95, 97);
}

static void test_void(struct kt *kt)
{
	const uint64_t region = 30;
	pid_t pid;

	kt_asked_reset(kt);
	IS_INT(kmc_freeze(kt->kmc, kt->luid, CLAIM, 30, 34, 0, 0), 0, "a freeze");
	OK(kt_pump(kt, CMIRROR_ASK_FROZEN, kt_limit_ms(5000)), "has a result");
	IS_U64(kt_look(kt)->frozen_count, 1, "one");
	IS_INT(kt->look.frozen[0].bits[0], 0, "nothing is written there");
	OK(kt_write(kt, 40, 1), "a write elsewhere goes on");
	pid = kt_write_start(30, 7);
	OK(kt_pump(kt, CMIRROR_ASK_VOID, kt_limit_ms(5000)), "a write there asks");
	IS_INT(kt_wait(kt, pid, 600), -1, "and waits");
	IS_U64(kt_look(kt)->void_count, 1, "for one region");
	IS_U64(kt->look.voids[0], 30, "for that one");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, &region), 0, "thaw it");
	IS_INT(kt_wait(kt, pid, kt_limit_ms(5000)), 0, "the write goes on");
	OK(kt_look(kt)->stats.wakes > 0, "because the target was woken");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, NULL), 0, "thaw all");
	OK(!(kt_look(kt)->ask & (CMIRROR_ASK_FROZEN | CMIRROR_ASK_VOID)), "nothing to tell");
}

/* The daemon may have had no room for all, or the list none. */
static void test_rest_is_told(struct kt *kt)
{
	const uint64_t region = 35;
	pid_t pid[2];

	IS_INT(kmc_freeze(kt->kmc, kt->luid, CLAIM, 35, 37, 0, 0), 0, "a freeze");
	for (uint32_t i = 0; i < 2; i++) {
		kt_asked_reset(kt);
		pid[i] = kt_write_start(35 + i, 7);
		while (kt_pump(kt, CMIRROR_ASK_VOID, kt_limit_ms(5000)) && kt->look.void_count <= i)
			kt_asked_reset(kt);
	}
	(void)kt_pump(kt, 0, 300);
	IS_U64(kt_look(kt)->void_count, 2, "writes wait in two regions");
	kt_asked_reset(kt);
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, &region), 0, "one is thawed");
	OK(kt_pump(kt, CMIRROR_ASK_VOID, kt_bound_ms(2000)), "the other is told anew");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, NULL), 0, "thaw all");
	OK(!kt_wait(kt, pid[0], kt_limit_ms(5000)) && !kt_wait(kt, pid[1], kt_limit_ms(5000)),
	   "the writes go on");
}

static void test_patience(struct kt *kt)
{
	const uint32_t patience_ms = 1000;
	int64_t since_ms;
	pid_t pid;

	kt_asked_reset(kt);
	since_ms = kt_now_ms();
	IS_INT(kmc_freeze(kt->kmc, kt->luid, CLAIM, 50, 51, 1000, patience_ms), 0, "a freeze");
	OK(kt_pump(kt, CMIRROR_ASK_FROZEN, kt_limit_ms(5000)), "has a result");
	pid = kt_write_start(50, 7);
	OK(kt_pump(kt, CMIRROR_ASK_VOID, kt_limit_ms(5000)), "a write waits, and asks");
	OK(kt_now_ms() - since_ms >= patience_ms, "when the freeze is old enough");
	IS_INT(kt_wait(kt, pid, 300), -1, "and waits on");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, CLAIM, NULL), 0, "thaw");
	IS_INT(kt_wait(kt, pid, kt_limit_ms(5000)), 0, "it goes on");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, 4711, NULL), 0, "thaw what is not there");
}

static void test_bad_ranges(struct kt *kt)
{
	const uint8_t out[33] = { 0 };
	const uint64_t beyond = KT_REGIONS;

	IS_INT(kmc_freeze(kt->kmc, kt->luid, 0, 1, 2, 0, 0), -EINVAL, "claim 0");
	IS_INT(kmc_freeze(kt->kmc, kt->luid, 1, 2, 2, 0, 0), -EINVAL, "empty");
	IS_INT(kmc_freeze(kt->kmc, kt->luid, 1, KT_REGIONS - 1, KT_REGIONS + 1, 0, 0), -ERANGE,
	       "beyond the end");
	IS_INT(kmc_claim(kt->kmc, kt->luid, 1, 0, 257, out, 0), -EINVAL, "too long");
	IS_INT(kmc_oos(kt->kmc, kt->luid, CMIRROR_OP_SET, 64, out, 9), -ERANGE, "too many bits");
	IS_INT(kmc_thaw(kt->kmc, kt->luid, 1, &beyond), -ERANGE, "no such region");
}

/* L31 and a restart: what is in sync goes on, what is not waits for a daemon, nothing is lost. */
static void test_daemon_dies(struct kt *kt)
{
	uint64_t luid = kt->luid;
	pid_t pid;

	kt_oos(kt, CMIRROR_OP_SET, 70);
	kt_unbind(kt);
	OK(kt_write(kt, 80, 1), "no daemon: a new mark in sync");
	pid = kt_write_start(70, 9);
	IS_INT(kt_wait(kt, pid, 600), -1, "no daemon: out of sync waits");
	kt_bind(kt);
	kt_asked_reset(kt);
	IS_INT(kmc_mode(kt->kmc, luid, CMIRROR_MODE_ALL, false), 0, "another one");
	IS_INT(kt_wait(kt, pid, kt_limit_ms(5000)), 0, "it goes on");
	IS_INT(kt_byte(kt_dev("LEG1"), 70), 9, "on all legs");
	IS_INT(kt_look(kt)->state, CMIRROR_RUNNING, "and never stopped");
	kt_oos(kt, CMIRROR_OP_CLEAR, 70);
}

static void found(void *ctx, const struct kmc_instance *inst)
{
	uint32_t *count = ctx;

	(*count)++;
	IS_STR(inst->uuid, KT_UUID, "its uuid");
	IS_U64(inst->region_count, KT_REGIONS, "its regions");
	IS_U64(inst->region_size_sect, KT_REGION_SECT, "of that size");
	OK(strchr(inst->dev, ':') && strstr(inst->args, " 128"), "its device %s, arguments %s",
	   inst->dev, inst->args);
}

static void test_instances(struct kt *kt)
{
	uint32_t count = 0;

	IS_INT(kmc_instances(kt->kmc, found, &count), 0, "instances");
	IS_U64(count, 1, "one");
}

int main(void)
{
	struct kt kt = { .kmc = NULL };

	kt_bind(&kt);
	kt_cover(&kt, "LEG1");
	kt_parameter(&kt, "max_copies", 1);	/* the order of single copies is under test */
	IS_INT(kt_create(&kt, false), 0, "create");
	kt_parameter(&kt, "max_copies", 16);
	test_reads(&kt);
	test_copy(&kt);
	test_cut(&kt);
	test_older_first(&kt);
	test_thawed_alone(&kt);
	test_void(&kt);
	test_rest_is_told(&kt);
	test_patience(&kt);
	test_bad_ranges(&kt);
	test_daemon_dies(&kt);
	test_instances(&kt);
	IS_INT(kt_remove(&kt), 0, "remove");
	IS_INT(kt_uncover(&kt, "LEG1"), 0, "the leg is free");
	kt_unbind(&kt);
	return tap_done();
}
