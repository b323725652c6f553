/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_fakes.h - the fakes that tests of whole cmlvm commands share. Include it first, and define
 * vg_lv_mode_here() and the rest of cmlvm_stock.h. In a .c file, these definitions would replace
 * the real ones in every unit test.
 */
#ifndef TEST_CMLVM_FAKES_H
#define TEST_CMLVM_FAKES_H

#include "lib/activate/new_log.h"
#include "lib/lvm/lvm_config.h"
#include "test/unit/cmlvm_no_states.h"
#include "test/unit/vg_text.h"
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

int stock_exec_and_return(char *const *argv)
{
	return stock_exec(argv);
}

int spawn_wait(const char *path, const struct args *words)
{
	(void)path;
	return stock_spawn(words);
}

int stock_run_quietly(const struct args *words)
{
	(void)words;
	return STOCK_FAILED;
}

bool stock_can_ask(const struct args *words)
{
	(void)words;
	return false;
}

void stock_observe(lvm_message_fn *observer)
{
	(void)observer;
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

/* ---- cmlvm_metadata.h ---- */

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wunused-parameter"

char *metadata_cached(const char *vg, const char *lv, const struct opts *opts)
{
	return NULL;
}

static struct vg_model *fake_model;

static void fake_model_free(void)
{
	vg_model_free(fake_model);
}

const struct vg_model *metadata_model_quietly(const char *vg, const struct opts *opts)
{
	if (!fake_model && !atexit(fake_model_free))
		fake_model = vg_model_parse(VG_TEXT("", ""), "v", &(struct cm_errmsg){ "" });
	return fake_model;
}

const struct vg_model *metadata_model(const char *vg, const struct opts *opts)
{
	return metadata_model_quietly(vg, opts);
}

struct vg_model *metadata_model_new(const char *vg, const struct opts *opts)
{
	return vg_model_parse(metadata_model(vg, opts)->text, "v", &(struct cm_errmsg){ "" });
}

static bool fake_is_degraded;

bool vg_is_degraded(const char *vg, const struct opts *opts)
{
	return fake_is_degraded;
}

int metadata_begin(const char *vg, const struct opts *opts, enum extent_use use)
{
	return STOCK_OK;
}

int metadata_run(const char *vg, const struct args *words, const struct opts *opts)
{
	return stock_spawn(words);
}

int metadata_commit(const char *vg, const char *text, const struct opts *opts)
{
	return STOCK_OK;
}

void metadata_end(void)
{
}

int metadata_edit(const char *vg, const struct opts *opts, metadata_edit_fn *edit, const void *ctx)
{
	return STOCK_FAILED;
}

void metadata_back_up(const char *vg, const struct opts *opts)
{
}

int new_log_write(const struct mir *mir, const char *text, enum log_start start,
		  struct cm_errmsg *err)
{
	struct args words = {};
	int code;

	args_addf(&words, "new-log=%d", start);
	args_addf(&words, "v/%s", mir->lv_name);
	code = stock_spawn(&words);
	args_free(&words);
	return code;
}

#pragma GCC diagnostic pop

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
