/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_one_lv.h"

#include <stdio.h>
#include <string.h>

#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/common/cmlvm_ask.h"

int act_run(const struct vg_lv *lv, const struct args *words, const struct opts *opts)
{
	int code;

	if (!lv->is_pool_mirror)
		return stock_run(words, NULL, NULL);
	code = metadata_begin(lv->vg, opts, EXTENTS_UNUSED) ?: metadata_run(lv->vg, words, opts);
	metadata_end();
	return code;
}

int act_stock(const char *command, const char *option, const struct vg_lv *lv,
	      const struct opts *opts)
{
	ARGS_AUTO words = args_of(command, option, "--yes");
	int code;

	opts_emit_only(opts, "autobackup noudevsync debug " OPTS_EVERYWHERE, &words);
	if (!strcmp(command, "lvchange"))
		opts_emit_only(opts, "ignoremonitoring", &words);
	if (!strncmp(option, "-a", 2) || !strcmp(option, "--refresh"))
		opts_emit_only(opts, "partial activationmode poll verbose", &words);
	if (!strncmp(option, "-a", 2))
		opts_emit_only(opts, "ignoreactivationskip sysinit ignorelockingfailure", &words);
	args_addf(&words, "%s/%s", lv->vg, lv->lv);
	/* Active by stock lvm, it is dmeventd's to watch, and not by liblvm2cmd. */
	if (!strncmp(option, "-a", 2) || !strncmp(option, "-Ka", 3) ||
	    !strcmp(option, "--refresh") || !strcmp(option, "--resync"))
		return stock_spawn(&words);
	code = act_run(lv, &words, opts);
	if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ALL);
	return code;
}

int act_self_list(const char *vg, const char *lv, const struct opts *opts,
		  const char *const *command)
{
	ARGS_AUTO words = args_of_list(command);

	opts_emit_only(opts, "test autobackup " OPTS_EVERYWHERE, &words);
	args_addf(&words, "%s/%s", vg, lv);
	return spawn_wait("/proc/self/exe", &words);
}

bool act_is_named(const struct opts *opts, const struct vg_lv *lv)
{
	struct lv_path path;

	for (size_t i = 0; i < opts->positional_count; i++)
		if (resolve_lv(opts->positional[i], lv->vg, &path) && !strcmp(path.lv, lv->lv))
			return true;
	return false;
}

bool act_is_skipped(const struct vg_lv *lv, enum opt_activation activation, const struct opts *opts)
{
	if (opt_activation_is_off(activation))
		return false;
	if (activation == OPT_ACT_AUTO && !lv->autoactivates)
		return true;
	return lv->skips_activation && !opts_has(opts, "ignoreactivationskip");
}

bool act_is_dry_run(const struct vg_lv *lv, const struct opts *opts)
{
	const char *cause = precheck_dm_disabled_by(opts);

	if (cause)
		fprintf(stderr, "  WARNING: %s: activation is disabled; %s/%s stays as it is.\n",
			cause, lv->vg, lv->lv);
	return cause || opts_has(opts, "test");
}

bool removal_is_confirmed(const struct vg_lv *lv, const struct opts *opts, const char *adjective,
			  const char *others)
{
	if (opts_has_any(opts, "yes force") ||
	    ask_yes("Do you really want to remove active %slogical volume %s/%s%s", adjective,
		    lv->vg, lv->lv, others))
		return true;
	(void)fprintf(stderr, "  Logical volume %s/%s not removed.\n", lv->vg, lv->lv);
	return false;
}
