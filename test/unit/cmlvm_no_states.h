/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_no_states.h - replaces cmlvm_states.c: no mirror has leg records. See cmlvm_fakes.h. */
#ifndef TEST_CMLVM_NO_STATES_H
#define TEST_CMLVM_NO_STATES_H

#include "tools/cmlvm/ops/cmlvm_states.h"

int states_read_any(const struct vg_lv *lv, const struct opts *opts, struct mirror_states *states)
{
	(void)lv;
	(void)opts;
	*states = (struct mirror_states){ 0 };
	return 0;
}

bool states_allow_stock(const struct mirror_states *states, struct cm_errmsg *err)
{
	(void)err;
	return !states->mir;
}

bool states_allow_stock_repair(const struct mirror_states *states)
{
	return !states->mir;
}

void states_fail_unreadable(const struct mirror_states *states)
{
	(void)states;
}

#endif
