/* SPDX-License-Identifier: GPL-2.0-only */
/* kt_legs.c - tables and leg states; see kt.h. */
#include "test/kmod/kt.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

void kt_dev_number(const char *name, char out[KT_NUMBER_BYTES])
{
	struct stat st = { .st_rdev = 0 };

	(void)stat(kt_dev(name), &st);	/* the table is then refused */
	snprintf(out, KT_NUMBER_BYTES, "%u:%u", major(st.st_rdev), minor(st.st_rdev));
}

void kt_disk_log(char *out, size_t size)
{
	char first[KT_NUMBER_BYTES], second[KT_NUMBER_BYTES], legs[96];

	kt_dev_number("LOG", first);
	if (getenv("KT_LOG1")) {
		kt_dev_number("LOG1", second);
		snprintf(legs, sizeof(legs), "ids=a,b logs=%s,%s", first, second);
	} else {
		snprintf(legs, sizeof(legs), "ids=a,b,c logs=-,-,%s", first);
	}
	snprintf(out, size, "cmirror-disk 6 %s %s %u images=2 %s", KT_UUID, kt_dev("LOG"),
		 KT_REGION_SECT, legs);
}

int kt_legs_push(struct kt *kt, struct kmod_legs legs)
{
	struct kmod_push push = { .type = KMOD_PUSH_LEGS, .luid = kt->luid, .legs = legs };
	int r = kmc_push(kt->kmc, &push);

	if (!r)
		kt->legs = legs;
	return r;
}

int kt_legs_retry(struct kt *kt)
{
	struct kmod_legs legs = kt->legs;
	int r;

	legs.retry = legs.written;
	r = legs.written ? kt_legs_push(kt, legs) : -EINVAL;
	/* The module refuses legs that the table lacks. No test has more than four. */
	for (uint32_t all = 0xf; r == -EINVAL && all > 1; all >>= 1)
		r = kt_legs_push(kt, (struct kmod_legs){ all, .current = all, .retry = all });
	return r;
}

const struct kmod_look *kt_legs_await(struct kt *kt, uint32_t failed, uint32_t joined)
{
	int64_t end_ms = kt_now_ms() + kt_limit_ms(20000);

	/* Only NEWS refresh the look, so a change that is not announced is not found. */
	kt_look(kt);
	while ((kt->look.failed_legs != failed || kt->look.joined_legs != joined) &&
	       kt_now_ms() < end_ms)
		(void)kt_pump(kt, 0, 10);
	return &kt->look;
}

void kt_claim_start(struct kt *kt, uint32_t lo, uint32_t hi)
{
	const uint8_t none[1] = { 0 };

	for (uint32_t region = lo; region < hi; region++)
		kt_oos(kt, CMIRROR_OP_SET, region);
	kt_asked_reset(kt);
	IS_INT(kmc_claim(kt->kmc, kt->luid, 1, lo, hi, none, 0), 0, "a claim");
}

int kt_claim_finish(struct kt *kt)
{
	int copied;

	if (!kt_pump(kt, CMIRROR_ASK_COPIED, kt_limit_ms(20000)))
		return -1;
	copied = kt_look(kt)->copied[0].bits[0];
	return kmc_claim_end(kt->kmc, kt->luid, 1) ? -1 : copied;
}
