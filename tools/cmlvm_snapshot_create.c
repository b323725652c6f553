/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_snapshot_create.c - lvcreate -s of an LV in shared mode.
 *
 * LVM checks the command in a test run. clvmd then has it allocate an ordinary LV, and makes that
 * the store by editing the metadata.
 */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/format/snap_size.h"
#include "lib/mirror/mir.h"
#include "tools/cmlvm_change.h"
#include "tools/cmlvm_edit.h"
#include "tools/cmlvm_precheck.h"
#include "tools/cmlvm_resolve.h"
#include "tools/cmlvm_snapshot.h"
#include "tools/cmlvm_stock.h"

#define DEFAULT_CHUNK_BYTES 4096u
#define STORE_OPTIONS "addtag alloc contiguous permission readahead setactivationskip " \
		      "setautoactivation stripes metadataprofile profile " OPTS_BUT_CONFIG

struct creation {
	const struct opts *opts;
	struct origin origin;
	struct vg_lv lv;
	uint32_t chunk_sect;
	bool is_capped;		/* to the largest useful size */
};

static bool asks_for_snapshot(const struct opts *opts)
{
	const char *type = opts_value(opts, "type");

	return (type ? !strcmp(type, "snapshot") : opts_has(opts, "snapshot")) &&
	       opts->positional_count && opts_has_any(opts, "size extents") &&
	       !opts_has_any(opts, "help longhelp version thin thinpool virtualsize");
}

static bool is_shared(const struct vg_lv *lv, const struct opts *opts)
{
	return change_is_live(lv) || (lv->lock == VG_LOCK_DLM && lv->is_linear &&
				      lv->is_active_here && vg_lv_is_locked_shared(lv, opts));
}

static bool options_are_refused(const struct opts *opts, const char *unknown)
{
	const char *persistent = opts_value(opts, "persistent");
	enum opt_activation activation = OPT_ACT_SHARED;

	if (opts_has(opts, "activate"))
		(void)opts_activation(opts_value(opts, "activate"), &activation);
	if (*unknown)
		(void)fprintf(stderr, "  %s: not known to cmirror; leave the option out to create "
			      "a cluster snapshot.\n", unknown);
	else if (opts_has_any(opts, "major minor") || (persistent && *persistent == 'y'))
		(void)fputs("  --persistent, --major, --minor: a cluster snapshot has no fixed "
			    "device number.\n", stderr);
	else if (activation == OPT_ACT_EXCLUSIVE || opt_activation_is_off(activation))
		(void)fputs("  --activate: a snapshot is active wherever its origin is. Leave the "
			    "option out.\n", stderr);
	else
		return false;
	return true;
}

static void size_note_print(void *ctx, const char *line)
{
	(void)ctx;
	if (strstr(line, "Rounding ") || strstr(line, "Reducing ") || strstr(line, "Using default"))
		(void)printf("  %s\n", line + strspn(line, " "));
}

static int test_run(struct creation *c)
{
	struct args words = ARGS_EMPTY;
	int code;

	args_add(&words, "lvcreate");
	args_add(&words, "--test");
	args_add(&words, "--yes");
	args_add(&words, STOCK_NOT_SILENT);
	args_add(&words, "--lockopt=skiplv");
	opts_emit_without(c->opts, "test yes quiet verbose debug activate reportformat", &words);
	for (size_t i = 0; i < c->opts->positional_count; i++)
		args_add(&words, c->opts->positional[i]);
	code = stock_run(&words, size_note_print, NULL);
	if (code != STOCK_OK)
		stock_messages_print(STOCK_SHOW_ERRORS);
	c->is_capped = stock_messages_hold("Reducing COW size");
	args_free(&words);
	return code;
}

static bool name_choose(struct creation *c)
{
	const char *name = opts_value(c->opts, "name");
	struct lv_path path;

	c->lv = c->origin.lv;
	if (!name)
		(void)snprintf(path.lv, sizeof(path.lv), "lvol%lu", c->origin.next_lvol);
	else if (!resolve_lv(name, c->lv.vg, &path))
		return false;
	memcpy(c->lv.lv, path.lv, sizeof(c->lv.lv));
	vg_dm_name(&c->lv);
	return strlen(c->lv.dm_name) + strlen("-cow") < MIR_DM_NAME_BYTES &&
	       strlen(c->origin.lv.dm_name) + strlen(MIR_NEW_COW "0") < MIR_DM_NAME_BYTES;
}

static int plan(struct creation *c)
{
	const char *chunk = opts_value(c->opts, "chunksize");
	uint64_t chunk_bytes = DEFAULT_CHUNK_BYTES;

	if (chunk && !resolve_size(chunk, 'k', &chunk_bytes)) {
		(void)fprintf(stderr, "  Invalid argument for --chunksize: %s\n", chunk);
		return STOCK_INVALID;
	}
	c->chunk_sect = (uint32_t)(chunk_bytes / 512);
	if (!name_choose(c)) {
		(void)fprintf(stderr, "  The name of the snapshot or of %s is too long for their "
			      "devices.\n", c->origin.name);
		return STOCK_FAILED;
	}
	if (c->origin.snapshot_count < MIR_SNAPSHOTS_MAX)
		return STOCK_OK;
	(void)fprintf(stderr, "  %s has %u snapshots, which is the maximum in shared mode.\n",
		      c->origin.name, c->origin.snapshot_count);
	return STOCK_FAILED;
}

static void size_option_emit(const struct opts *opts, const char *name, struct args *words)
{
	if (!opts_has(opts, name))
		return;
	args_addf(words, "--%s", name);
	resolve_size_forward(opts_value(opts, name), words);
}

/* As in LVM, a percentage of the origin comes on top of the metadata of a full store. */
static void size_emit(const struct creation *c, struct args *words)
{
	const char *extents = opts_value(c->opts, "extents");
	uint64_t extent_sect = c->origin.extent_sect, origin = c->origin.size_sect / extent_sect;
	uint64_t full = (snap_full_store_sect(c->chunk_sect, c->origin.size_sect) + extent_sect -
			 1) / extent_sect;

	if (c->is_capped) {
		args_addf(words, "--extents=%" PRIu64, full);
	} else if (extents && strcasestr(extents, "%O")) {
		uint64_t percent = strtoull(extents, NULL, 10);

		args_addf(words, "--extents=%" PRIu64,
			  full - origin + (origin * percent + 99) / 100);
	} else {
		opts_emit_only(c->opts, "extents", words);
		size_option_emit(c->opts, "size", words);
	}
}

static int commit(const struct creation *c)
{
	struct args make = ARGS_EMPTY;
	char action[VG_NAME_MAX + 32];
	int r;

	args_add(&make, "lvcreate");
	args_add(&make, "--activate=n");
	args_add(&make, "--zero=n");
	args_add(&make, "--wipesignatures=n");
	args_add(&make, "--addtag=" MIR_TAG_NEW);
	args_addf(&make, "--name=%s" MIR_NEW_COW "0", c->origin.lv.lv);
	size_emit(c, &make);
	size_option_emit(c->opts, "stripesize", &make);
	opts_emit_only(c->opts, STORE_OPTIONS, &make);
	args_add(&make, c->lv.vg);
	for (size_t i = 1; i < c->opts->positional_count; i++)
		resolve_pv_forward(c->opts->positional[i], &make);
	(void)snprintf(action, sizeof(action), "create %s %u", c->lv.lv, c->chunk_sect);
	r = edit_commit(&c->origin.lv, c->opts, (struct clvmd_change){
		.vg = c->lv.vg, .lv = c->origin.lv.lv, .kind = "snapshot", .action = action,
		.make = &make,
	});
	args_free(&make);
	return r ? STOCK_FAILED : STOCK_OK;
}

int snapshot_create(struct opts *opts, const char *unknown)
{
	struct creation c = { .opts = opts };
	struct vg_lv lv;
	int code;

	if (!asks_for_snapshot(opts) || !change_find(opts, 0, &lv) || lv.is_snapshot ||
	    !is_shared(&lv, opts))
		return SNAPSHOT_PASS;
	if (options_are_refused(opts, unknown))
		return STOCK_INVALID;
	code = precheck_command("lvcreate", opts);
	if (code == STOCK_OK && (change_is_refused(&lv, opts) || clvmd_ping()))
		code = STOCK_FAILED;
	if (code == STOCK_OK)
		code = test_run(&c);
	if (code == STOCK_OK)
		code = origin_read(&lv, opts, &c.origin);
	if (code == STOCK_OK)
		code = plan(&c);
	if (code == STOCK_OK && !opts_has(opts, "test"))
		code = commit(&c);
	if (code == STOCK_OK)
		(void)printf("  Logical volume \"%s\" created.\n", c.lv.lv);
	return code;
}
