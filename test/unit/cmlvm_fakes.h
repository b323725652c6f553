/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_fakes.h - the fakes that tests of whole cmlvm commands share. Include it first, and define
 * vg_lv_mode_here() and the rest of cmlvm_stock.h. In a .c file, these definitions would replace
 * the real ones in every unit test.
 */
#ifndef TEST_CMLVM_FAKES_H
#define TEST_CMLVM_FAKES_H

#include "lib/lvm/lvm_config.h"
#include "test/unit/cmlvm_no_states.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

enum vg_lv_mode kernel_mode_here(const struct vg_lv *lv);
#define vg_lv_mode_here kernel_mode_here
/* NOLINTNEXTLINE(bugprone-suspicious-include): replaces one function */
#include "tools/cmlvm/cli/cmlvm_vg.c"
#undef vg_lv_mode_here

int stock_spawn(const struct args *words)
{
	return stock_run(words, NULL, NULL);
}

int stock_run_quietly(const struct args *words)
{
	(void)words;
	return STOCK_FAILED;
}

int stock_run_by(lvm_exec_fn *exec, const struct args *words)
{
	(void)exec;
	return stock_run(words, NULL, NULL);
}

void stock_observe(lvm_message_fn *observer)
{
	(void)observer;
}

const char *stock_message_find(const char *start)
{
	(void)start;
	return NULL;
}

void stock_rows(void (*row)(void *ctx, const char *line), void *ctx)
{
	(void)row;
	(void)ctx;
}

void stock_messages_print(enum stock_show show)
{
	(void)show;
}

void stock_messages_print_except(const char *const *skip, size_t skip_count)
{
	(void)skip;
	(void)skip_count;
}

/* Never the same, so that no settings of an earlier run are used. */
uint64_t lvm_config_hash(void)
{
	return arc4random();
}

int lvm_config_read(const char *override, struct dm_config_tree **tree, struct cm_errmsg *err)
{
	(void)err;
	*tree = dm_config_from_string(override ? override : "global/test=0");
	return 0;
}

#endif
