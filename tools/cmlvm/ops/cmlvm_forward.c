/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_forward.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/pool_devices.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_join.h"
#include "tools/cmlvm/ops/cmlvm_remote.h"

#define COMMANDS	"lvchange lvconvert lvcreate lvextend lvremove pvmove"
#define PV_PREFIX	"uuid:"		/* then the UUID, and any extent ranges */
#define NOT_PASSED	"devices devicesfile select replace"

static bool is_forwarded;

/* The other node would not know our test mode, and a filter could mean other disks there. */
static bool is_allowed(const struct opts *given)
{
	struct opts opts;
	bool allows;

	opts_without(given, "test", &opts);
	allows = join_is_allowed(&opts) && !settings_is_overridden("devices");
	free(opts.given);
	return allows;
}

bool forward_target(const struct vg_lv *lv, const struct opts *opts, struct lv_user *node)
{
	return !is_forwarded && !opts->is_malformed && users_find_owner(lv, opts, node) &&
	       is_allowed(opts);
}

bool forward_pool_target(const struct vg_lv *lv, const struct opts *opts, struct lv_user *node)
{
	return !is_forwarded && !pool_device_exists(lv->pool_dm_uuid) &&
	       users_find_any(lv->pool_dm_uuid, node) && is_allowed(opts);
}

/* A path that names no PV here could name one there. */
static bool pv_add(const struct vg_model *model, const char *prefix, const char *word,
		   struct args *words)
{
	for_each_pv(pv, model) {
		if (*word == '@' || !strcmp(word, pv->uuid))
			args_add(words, word);
		else if (resolve_pv_matches(word, pv->path, ""))
			args_addf(words, "%s%s%s", prefix, pv->uuid, resolve_pv_ranges(word));
		else
			continue;
		return true;
	}
	(void)fprintf(stderr, "  Physical Volume \"%s\" not found in Volume Group \"%s\".\n", word,
		      model->src.vg_name);
	return false;
}

static bool words_build(const char *command, const struct vg_lv *lv, size_t count,
			const struct opts *opts, struct args *words)
{
	const struct vg_model *model = metadata_model(lv->vg, opts);
	bool is_move = !strcmp(command, "pvmove"), is_valid = model;

	args_add_all(words, lv->vg, command);
	opts_emit_without(opts, is_move ? NOT_PASSED " ignoreactivationskip" : NOT_PASSED, words);
	for (size_t i = 0; is_valid && i < opts->given_count; i++) {
		if (strcmp(opts->given[i].name, "replace") != 0)
			continue;
		args_add(words, "--replace");
		is_valid = pv_add(model, "", opts->given[i].value, words);
	}
	for (size_t i = 0; i < count && (!is_move || !opts_has(opts, "name")); i++)
		args_addf(words, "%s%s/%s", is_move ? "--name=" : "", lv->vg, lv[i].lv);
	for (size_t i = !is_move; is_valid && i < opts->positional_count; i++)
		is_valid = pv_add(model, PV_PREFIX, opts->positional[i], words);
	return is_valid;
}

static bool is_exclusive_here(const struct vg_lv *lv, const struct opts *opts)
{
	return clvmd_is_exclusive(lv->vg, vg_lv_top(lv)) ||
	       (lv->is_active_here && !change_is_live(lv) && !vg_lv_is_locked_shared(lv, opts));
}

int forward_run_on(const struct lv_user *node, const char *command, const struct vg_lv *lvs,
		   size_t count, const struct opts *opts)
{
	ARGS_AUTO words = {};

	return words_build(command, lvs, count, opts, &words) ? remote_run(node, &words) :
								STOCK_FAILED;
}

int forward_run_set(const char *command, const struct vg_lv *lvs, size_t count,
		    const struct opts *opts)
{
	bool is_found = false;
	struct lv_user node;

	for (size_t i = 0; count > 1 && i < count; i++)
		if (is_exclusive_here(&lvs[i], opts))
			return NOT_FORWARDED;
	for (size_t i = 0; !is_found && i < count; i++)
		is_found = forward_target(&lvs[i], opts, &node);
	return is_found ? forward_run_on(&node, command, lvs, count, opts) : NOT_FORWARDED;
}

int forward_run(const char *command, const struct vg_lv *lv, const struct opts *opts)
{
	return forward_run_set(command, lv, 1, opts);
}

int forward_thin_snapshot(const struct opts *opts)
{
	struct vg_lv origin;

	if (!(opts_has_any(opts, "snapshot thin") || opts_is(opts, "type", "thin")) ||
	    opts_has_any(opts, "size extents virtualsize thinpool") ||
	    opts->positional_count != 1 || !clvmd_is_running() || !change_find(opts, 0, &origin))
		return NOT_FORWARDED;
	return forward_run("lvcreate", &origin, opts);
}

static bool pv_receive(const char *vg, const char *uuid, struct args *words)
{
	const struct vg_model *model = metadata_model(vg, &(struct opts){ .given = NULL });

	if (!model)
		return false;
	for_each_pv(pv, model) {
		if (*pv->path != '/' || strncmp(uuid, pv->uuid, strlen(pv->uuid)) != 0)
			continue;
		resolve_pv_emit(pv->path, uuid + strlen(pv->uuid), words);
		return true;
	}
	(void)fprintf(stderr, "  The node that has the LV active does not see PV %.38s.\n", uuid);
	return false;
}

bool forward_receive(char **argv, struct args *words)
{
	if (!argv[0] || !argv[1] || !*argv[1] || !words_hold(COMMANDS, argv[1])) {
		(void)fputs("cmlvm forwarded is internal\n", stderr);
		return false;
	}
	is_forwarded = true;
	for (char **word = argv + 1; *word; word++) {
		if (strncmp(*word, PV_PREFIX, strlen(PV_PREFIX)) != 0)
			args_add(words, *word);
		else if (!pv_receive(argv[0], *word + strlen(PV_PREFIX), words))
			return false;
	}
	return true;
}

bool forward_is_received(void)
{
	return is_forwarded;
}
