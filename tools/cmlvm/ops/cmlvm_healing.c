/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_healing.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/alarm.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/scrub_store.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"

#define TIMEOUT_S 60

static const struct command {
	const char *name;
	const struct opt_def *defs;	/* its own, or similar ones */
	bool takes_many;		/* by a VG, by a tag or without an argument */
} commands[] = {
	{ "lvchange", opt_defs_lvchange, true }, { "lvconvert", opt_defs_lvconvert, false },
	{ "lvcreate", opt_defs_lvcreate, false }, { "lvextend", opt_defs_lvextend, false },
	{ "lvreduce", opt_defs_lvreduce, false }, { "lvremove", opt_defs_lvremove, true },
	{ "lvrename", opt_defs_lvrename, true }, { "lvresize", opt_defs_lvresize, false },
	{ "vgcfgrestore", opt_defs_vgcfgrestore, true }, { "vgchange", opt_defs_vgchange, true },
	{ "vgexport", opt_defs_vgremove, true }, { "vgmerge", opt_defs_vgremove, true },
	{ "vgreduce", opt_defs_vgreduce, true }, { "vgremove", opt_defs_vgremove, true },
	{ "vgrename", opt_defs_vgremove, true }, { "vgsplit", opt_defs_vgsplit, true },
};

struct yield {
	const struct command *command;
	struct opts opts;
	struct args done;	/* VGs */
	struct args *origins;	/* pairs: an argument, and its origin or "" */
};

/* In a snapshot's segment, the line before the store names the origin. */
static void origin_read(const struct lv_path *lv, const struct opts *opts, struct args *names)
{
	char store[VG_NAME_MAX + 16], *text;
	const char *at, *origin = "";
	struct opts usable;

	opts_for_query(opts, &usable);
	(void)snprintf(store, sizeof(store), "_store = \"%s\"\n", lv->lv);
	at = metadata_read(lv->vg, &usable, &text) ? NULL : strstr(text, store);
	at = at ? memrchr(text, '=', (size_t)(at - text)) : NULL;
	if (at)
		origin = at + strspn(at, "= \"");
	args_addf(names, "%.*s", (int)strcspn(origin, "\""), origin);
	free(usable.given);
	free(text);
}

static const char *origin_of(const struct yield *yield, const char *word)
{
	struct args *known = yield->origins;
	struct lv_path lv;

	for (size_t i = 0; i < known->count; i += 2)
		if (!strcmp(known->word[i], word))
			return known->word[i + 1];
	if (!resolve_lv(word, NULL, &lv))
		return "";
	args_add(known, word);
	origin_read(&lv, &yield->opts, known);
	return known->word[known->count - 1];
}

static bool may_concern(const struct yield *yield, const struct lv_path *lv)
{
	for (size_t i = 0; i < yield->opts.positional_count; i++) {
		const char *word = yield->opts.positional[i];
		struct lv_path named;

		if (resolve_lv(word, lv->vg, &named) &&
		    (!strcmp(named.lv, lv->lv) || !strcmp(origin_of(yield, word), lv->lv)))
			return true;
		if (yield->command->takes_many &&
		    (*word == '@' || (resolve_vg(word, named.vg) && !strcmp(named.vg, lv->vg))))
			return true;
	}
	return yield->command->takes_many && !yield->opts.positional_count;
}

static void mirror_yield(struct yield *yield, const char *name)
{
	char request[CTL_REQ_MAX];
	struct cm_errmsg ignored;
	struct lv_path lv;

	if (!resolve_lv(name, NULL, &lv) || args_hold(&yield->done, lv.vg) ||
	    !may_concern(yield, &lv))
		return;
	args_add(&yield->done, lv.vg);
	(void)snprintf(request, sizeof(request), "request text=\"heal-yield %s\"", lv.vg);
	(void)!ctl_client_call(CLVMD_SOCKET, request, TIMEOUT_S, NULL, NULL, &ignored);
}

static void stale_yield(void *yield, const struct alarm *alarm)
{
	mirror_yield(yield, alarm->lv);
}

static void scrubbed_yield(void *yield, const struct scrub_mirror *mirror)
{
	struct lv_path lv;

	if (resolve_lv(mirror->name, NULL, &lv) && may_concern(yield, &lv) &&
	    scrub_store_read(mirror->dm_uuid).state.has_activated)
		mirror_yield(yield, mirror->name);
}

void healing_yield(int argc, char **argv)
{
	struct args origins = ARGS_EMPTY;
	struct yield yield = { .origins = &origins };
	char unknown[64], **copy;

	for (size_t i = 0; i < CM_ARRAY_COUNT(commands); i++)
		if (!strcmp(argv[0], commands[i].name))
			yield.command = &commands[i];
	if (!yield.command)
		return;
	copy = cmlvm_alloc((size_t)argc + 1, sizeof(*copy));
	memcpy(copy, argv, (size_t)argc * sizeof(*copy));
	opts_parse_known(yield.command->defs, argc, copy, &yield.opts, unknown, sizeof(unknown));
	if (!opts_has_any(&yield.opts, "help longhelp version test")) {
		alarm_each(ALARM_INACTIVE_STALE, stale_yield, &yield);
		if (scrub_stamp(SCRUB_STAMP_ACTIVATIONS))
			scrub_mirror_each(scrubbed_yield, &yield);
	}
	opts_free(&yield.opts);
	args_free(&yield.done);
	args_free(&origins);
	free(copy);
}
