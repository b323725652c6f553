/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_thin_create.c - the forms of lvcreate for thin pools, volumes, snapshots and clones. */
#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <time.h>
#include <unistd.h>

#include "lib/edit/thin_edit.h"
#include "lib/metadata/snapshot_set.h"
#include "lib/mirror/vg_policy.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_resolve.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_capacity.h"
#include "tools/cmlvm/ops/cmlvm_change.h"
#include "tools/cmlvm/ops/cmlvm_forward.h"
#include "tools/cmlvm/ops/cmlvm_one_lv.h"
#include "tools/cmlvm/types/snapshot/cmlvm_snapshot_set.h"
#include "tools/cmlvm/types/thin/cmlvm_thin.h"

#define OF_ANY "thin type thinpool name activate addtag yes test autobackup quiet verbose debug " \
	       "monitor ignoremonitoring noudevsync reportformat zero wipesignatures " \
	       OPTS_EVERYWHERE
#define OF_POOL " size extents mirrors mirrorlog regionsize stripes stripesize alloc contiguous " \
		"nosync chunksize poolmetadatasize poolmetadataspare discards"
#define OF_VOLUME " virtualsize permission setactivationskip ignoreactivationskip setautoactivation"
/* A thin snapshot needs no size, but programs that know only thick ones give one. */
#define OF_SNAPSHOT " snapshot size extents chunksize"

#define POLICY_POOL_BYTES (UINT64_C(2) << 30)	/* at first */

struct creation {
	const struct vg_lv *vg;
	struct opts *opts;
	struct vg_lv pool;		/* has only its names until it exists */
	struct vg_lv source;		/* of a snapshot or clone; or its name is "" */
	char name[VG_NAME_MAX];		/* of the volume; "" until it is chosen */
	bool makes_pool, makes_volume, is_by_policy;
	uint64_t virtual_bytes;
};

/* ---- what the command means ---- */

static bool asks_for_mirrors(const struct creation *c)
{
	const char *mirrors = opts_value(c->opts, "mirrors");

	if (mirrors)
		return strtol(mirrors, NULL, 10) > 0;
	return c->vg->policy.mirrors && !opts_is(c->opts, "addtag", POLICY_TAG_EXEMPT);
}

static bool name_take(const struct creation *c, const char *word, char name[VG_NAME_MAX])
{
	struct lv_path path;

	if (!word || !resolve_lv(word, c->vg->vg, &path))
		return false;
	memcpy(name, path.lv, VG_NAME_MAX);
	return true;
}

/* Returns the first argument, unless that is the VG. */
static const char *named_lv(const struct creation *c)
{
	const char *word = c->opts->positional_count ? *c->opts->positional : NULL;
	char vg[VG_NAME_MAX];

	return word && resolve_vg(word, vg) && !strcmp(vg, c->vg->vg) ? NULL : word;
}

static bool new_pool_read(struct creation *c, const char *pool)
{
	const struct opts *opts = c->opts;

	if (!asks_for_mirrors(c))
		return false;
	c->makes_pool = true;
	c->makes_volume = opts_has(opts, "virtualsize");
	c->pool = *c->vg;
	*c->pool.lv = '\0';
	if (!pool && !c->makes_volume)
		pool = opts_value(opts, "name");
	return !pool || name_take(c, pool, c->pool.lv);
}

/* The graph tells without a run of LVM that most commands do not concern a pool of ours. */
static bool thin_find(const struct creation *c, const char *word, struct vg_lv *lv)
{
	const struct vg_model *model = metadata_model_quietly(c->vg->vg, c->opts);
	char name[VG_NAME_MAX];

	return model && name_take(c, word, name) &&
	       lv_clustered_pool(model->src.graph, vg_model_lv(model, name)) &&
	       change_find_in(c->opts, c->vg->vg, name, lv) && vg_lv_is_ours(lv);
}

/*
 * Turns the command for an ordinary LV into one for a volume in a new pool. Whatever concerns the
 * legs, or asks for a share of the free space, still gives a mirror.
 */
static bool policy_applies(const struct creation *c)
{
	const struct vg_model *model;
	struct opts *opts = c->opts;
	uint64_t extent_bytes, bytes;
	char size[32];

	if (!c->vg->policy.is_thin || !asks_for_mirrors(c) || opts->positional_count > 1 ||
	    opts_has_any(opts, "thin thinpool virtualsize") ||
	    (opts_has(opts, "type") && !opts_is(opts, "type", "linear")))
		return false;
	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++)
		if (!words_hold(OF_ANY OF_VOLUME " size extents", at->name))
			return false;
	model = metadata_model_quietly(c->vg->vg, opts);
	extent_bytes = model ? model->src.extent_sect * 512 : 0;
	bytes = model ? resolve_extents(opts, extent_bytes) * extent_bytes : 0;
	if (!bytes)
		return false;
	(void)snprintf(size, sizeof(size), "%" PRIu64 "b", bytes);
	opts_set(opts, "virtualsize", size);
	(void)snprintf(size, sizeof(size), "%" PRIu64 "b", MIN(bytes, POLICY_POOL_BYTES));
	opts_set(opts, "size", size);
	opts_set(opts, "extents", NULL);
	opts_set(opts, "zero", NULL);	/* For a pool, "n" would show old data. */
	return true;
}

/* Returns false if the command is not for this file. */
static bool form_read(struct creation *c)
{
	const struct opts *opts = c->opts;
	const char *pool = opts_value(opts, "thinpool"), *named = named_lv(c);
	bool is_thin = pool || opts_has(opts, "thin") || opts_is(opts, "type", "thin thin-pool");
	bool is_snapshot = opts_has(opts, "snapshot") || opts_is(opts, "type", "snapshot");
	struct vg_lv found;

	c->is_by_policy = policy_applies(c);
	if (c->is_by_policy)
		return new_pool_read(c, NULL);
	if (is_thin && !is_snapshot && opts_has_any(opts, "size extents"))
		return new_pool_read(c, pool ?: named);
	if ((!is_thin && !is_snapshot && !opts_has(opts, "virtualsize")) ||
	    !thin_find(c, pool ?: named, &found))
		return false;
	c->makes_volume = true;
	c->pool = found;
	if (!named || (!pool && found.thin == VG_THIN_POOL))
		return true;
	if (pool)
		return change_find_name(opts, named, &c->source);
	c->source = found;
	return true;
}

static int refusal(const char *message)
{
	(void)fprintf(stderr, "  %s\n", message);
	return STOCK_INVALID;
}

static int options_check(struct creation *c)
{
	const struct opts *opts = c->opts;
	const char *size = opts_value(opts, "virtualsize"), *name = opts_value(opts, "name");
	char known[sizeof(OF_ANY OF_POOL OF_VOLUME OF_SNAPSHOT)];

	(void)snprintf(known, sizeof(known), OF_ANY "%s%s%s", c->makes_pool ? OF_POOL : "",
		       c->makes_volume ? OF_VOLUME : "", *c->source.lv ? OF_SNAPSHOT : "");
	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++) {
		if (words_hold(known, at->name))
			continue;
		(void)fprintf(stderr, "  --%s: not supported in this lvcreate of a thin %s on "
			      "clustered mirrors.\n", at->name,
			      c->makes_volume ? "volume" : "pool");
		return STOCK_INVALID;
	}
	if (*opts->unknown ||
	    (opts_has(opts, "permission") && !opts_is(opts, "permission", "r rw")) ||
	    (opts_has(opts, "activate") &&
	     opts_activation(opts_value(opts, "activate"), &(enum opt_activation){})))
		return refusal("An option or its value is not known: see lvcreate --help.");
	if (size &&
	    (!resolve_size(size, 'm', &c->virtual_bytes) || *size == '-' || !c->virtual_bytes))
		return refusal("--virtualsize needs a size above 0.");
	if (c->makes_volume && !size && !*c->source.lv)
		return refusal("A thin volume needs a size: add --virtualsize.");
	if (!c->makes_pool && opts->positional_count > 1 && c->source.thin != VG_THIN_VOLUME)
		return refusal("A thin volume takes no PVs, and only one template.");
	if (c->makes_volume && name && !name_take(c, name, c->name))
		return refusal("--name must be the name of an LV in the VG of the pool.");
	return STOCK_OK;
}

/* ---- creating ---- */

static void name_choose(const struct vg_model *model, const char *stem, char name[VG_NAME_MAX])
{
	for (unsigned int nr = 0; !*name; nr++) {
		(void)snprintf(name, VG_NAME_MAX, "%s%u", stem, nr);
		if (vg_model_lv(model, name))
			*name = '\0';
	}
}

static bool skips_activation(const struct creation *c)
{
	if (opts_has(c->opts, "setactivationskip"))
		return opts_is(c->opts, "setactivationskip", "y");
	/* A clone is there to be used. So is a snapshot for a program that expects a thick one. */
	return c->source.thin == VG_THIN_VOLUME && !opts_has_any(c->opts, "size extents") &&
	       settings_bool("activation/auto_set_activation_skip", true);
}

/* Returns the request for the volume @name, whose tags are those in @tags and of the options. */
static struct thin_volume_request request_of(const struct creation *c, const char *name,
					     const struct vg_lv *source, struct args *tags)
{
	const struct opts *opts = c->opts;
	static char host[128];

	(void)gethostname(host, sizeof(host) - 1);
	for (const struct opt_given *at = opts->given; at < opts->given + opts->given_count; at++)
		if (!strcmp(at->name, "addtag"))
			args_add_once(tags, at->value + (*at->value == '@'));
	return (struct thin_volume_request){
		.name = name, .source = *source->lv ? source->lv : NULL,
		.is_read_only = opts_is(opts, "permission", "r"),
		.skips_activation = skips_activation(c), .tags = (const char *const *)tags->word,
		.skips_autoactivation = opts_is(opts, "setautoactivation", "n"),
		.host = host, .time_s = (uint64_t)time(NULL),
	};
}

static int volume_edit(struct open_pool *, const void *ctx, const char *text, char **edited,
		       struct cm_errmsg *err)
{
	struct creation *c = *(struct creation *const *)ctx;
	const struct vg_model *model = metadata_model_quietly(c->pool.vg, c->opts);
	ARGS_AUTO tags = {};
	struct thin_volume_request request = request_of(c, c->name, &c->source, &tags);

	cm_err_set(err, "its metadata is unreadable");
	if (!model)
		return -EIO;
	name_choose(model, "lvol", c->name);
	request.extents = howmany(c->virtual_bytes, model->src.extent_sect * 512);
	return thin_edit_add_volumes(text, c->pool.vg, c->pool.pool, &request, 1, edited, err);
}

static bool is_to_be_active(const struct creation *c)
{
	return !opts_deactivate(c->opts) && !opts_is(c->opts, "activate", "ay") &&
	       (!c->makes_volume || !skips_activation(c) ||
		opts_has(c->opts, "ignoreactivationskip"));
}

static const char *activation_of(const struct creation *c)
{
	return opts_value(c->opts, "activate") ?: "y";
}

/* Tells of the new volume @name, and activates it here if that is asked for. */
static int volume_announce(struct open_pool *p, const struct creation *c, const char *name)
{
	const struct thin_volume *volume = thin_volume_find(p->pool, name);

	if (!volume)
		return STOCK_FAILED;
	(void)printf("  Logical volume \"%s\" created.\n", name);
	if (!is_to_be_active(c))
		return STOCK_OK;
	return pool_volume_activate(p, strdupa(volume->dm_uuid),
				    volume_is_asked_exclusive(c->vg->policy, activation_of(c)),
				    false);
}

static int volume_add(struct open_pool *p, const void *ctx)
{
	const struct creation *c = *(struct creation *const *)ctx;

	return pool_change(p, volume_edit, ctx) ?: volume_announce(p, c, c->name);
}

static int volume_create_here(struct creation *c)
{
	struct vg_lv volume;

	if (capacity_lacks_metadata(&c->pool, 1, c->opts) ||
	    pool_work(&c->pool, c->opts, volume_add, (const void *)&c))
		return STOCK_FAILED;
	if (!is_to_be_active(c) || volume_is_asked_exclusive(c->vg->policy, activation_of(c)))
		return STOCK_OK;
	return change_find_in(c->opts, c->pool.vg, c->name, &volume) ?
	       volume_share(&volume, activation_of(c)) : STOCK_FAILED;
}

static int volume_try(struct creation *c)
{
	const struct vg_model *model = metadata_model(c->pool.vg, c->opts);
	struct cm_errmsg err;
	char *edited = NULL;

	if (!model)
		return STOCK_FAILED;
	if (volume_edit(NULL, (const void *)&c, model->text, &edited, &err)) {
		(void)fprintf(stderr, "  %s.\n", err.text);
		return STOCK_FAILED;
	}
	free(edited);
	return STOCK_OK;
}

static int volume_create(struct creation *c)
{
	struct lv_user owner;

	if (opts_has(c->opts, "test"))
		return c->makes_pool ? STOCK_OK : volume_try(c);
	if (c->makes_pool || !forward_pool_target(&c->pool, c->opts, &owner))
		return volume_create_here(c);
	if (opts_has(c->opts, "thinpool") && !*c->source.lv)
		opts_set(c->opts, "thinpool", NULL);
	opts_add_flag(c->opts, "thin");
	c->opts->positional_count = 0;
	return forward_run_on(&owner, "lvcreate", *c->source.lv ? &c->source : &c->pool, 1,
			      c->opts);
}

/* A pool that was made only for a volume that then fails would be a surprise. */
static int new_pool_create(struct creation *c)
{
	const struct vg_model *model = metadata_model(c->vg->vg, c->opts);
	const struct vg_lv named = *c->vg;
	int code = model ? STOCK_OK : STOCK_FAILED;

	if (model)
		name_choose(model, "pool", c->pool.lv);
	code = code ?: pool_create(&c->pool, c->opts, c->is_by_policy);
	if (code != STOCK_OK || opts_has(c->opts, "test"))
		return code;
	if (!change_find_in(c->opts, named.vg, strdupa(c->pool.lv), &c->pool))
		return STOCK_FAILED;
	if (c->makes_volume)
		code = volume_create(c);
	else if (is_to_be_active(c))
		code = pool_ops.activate(&c->pool, OPT_ACT_SHARED, c->opts);
	if (code != STOCK_OK)
		(void)act_self(named.vg, c->pool.lv, c->opts, "lvremove", "-qq", "--yes");
	else if (!c->makes_volume)
		(void)printf("  Logical volume \"%s\" created.\n", c->pool.lv);
	return code;
}

/* ---- snapshot sets ---- */

struct set {
	const struct creation *c;
	struct vg_lvs origins;
	char name[VG_NAME_MAX];
	struct snapshot_set_tags tags;
	struct args members;	/* the names of the snapshots */
};

static int set_read(struct set *set)
{
	const struct creation *c = set->c;
	const struct vg_model *model;

	if (c->opts->positional_count > POOL_TASKS_MAX || opts_has(c->opts, "virtualsize"))
		return refusal("A snapshot set has at most 16 LVs, and no --virtualsize.");
	for (size_t i = 0; i < c->opts->positional_count; i++) {
		const char *word = c->opts->positional[i];
		struct vg_lv lv;

		if (!thin_find(c, word, &lv) || lv.thin != VG_THIN_VOLUME ||
		    vg_lvs_get(&set->origins, lv.vg, lv.lv)) {
			(void)fprintf(stderr, "  %s cannot be in this snapshot set, which needs "
				      "different thin volumes of one VG.\n", word);
			return STOCK_FAILED;
		}
		(void)vg_lvs_add(&set->origins, &lv);
	}
	model = metadata_model(c->vg->vg, c->opts);
	memcpy(set->name, c->name, sizeof(set->name));
	if (!model || !set_name_choose(model, set->name))
		return STOCK_FAILED;
	set->tags = snapshot_set_tags(c->vg->vg, set->name, (uint32_t)set->origins.count);
	for (size_t i = 0; i < set->origins.count; i++)
		args_addf(&set->members, "%s_%s", set->origins.lv[i].lv, set->name);
	return STOCK_OK;
}

static int set_edit(struct open_pool *p, const void *ctx, const char *text, char **edited,
		    struct cm_errmsg *err)
{
	struct thin_volume_request request[POOL_TASKS_MAX];
	const struct set *set = ctx;
	ARGS_AUTO tags = args_of(set->tags.name);
	size_t count = 0;

	for (size_t i = 0; i < set->origins.count; i++)
		if (!strcmp(set->origins.lv[i].pool_dm_uuid, p->lv->pool_dm_uuid))
			request[count++] = request_of(set->c, set->members.word[i],
						      &set->origins.lv[i], &tags);
	return thin_edit_add_volumes(text, p->lv->vg, p->pool->name, request, count, edited, err);
}

/* A set gets its size last. If another command has to finish it, it counts as incomplete. */
static int set_take(const struct set *set)
{
	const struct creation *c = set->c;
	struct open_pools *pools = cmlvm_alloc(1, sizeof(*pools));
	int code = pools_open(pools, set->origins.lv, set->origins.count, c->opts) ?:
		   pools_change(pools, set_edit, set, set->tags.size);

	for (size_t i = 0; code == STOCK_OK && i < set->origins.count; i++)
		code = volume_announce(pools_find(pools, &set->origins.lv[i]), c,
				       set->members.word[i]);
	code = pools_close(pools, code);
	free(pools);
	if (code == STOCK_OK)
		(void)printf("  Snapshot set \"%s\" created, with the tag %s.\n", set->name,
			     set->tags.name);
	return code;
}

static int set_create(const struct creation *c)
{
	struct set set = { .c = c };
	struct lv_user owner;
	int code = set_read(&set);

	if (code == STOCK_OK && forward_pool_target(&c->pool, c->opts, &owner)) {
		c->opts->positional_count = 0;
		code = forward_run_on(&owner, "lvcreate", set.origins.lv, set.origins.count,
				      c->opts);
	} else if (code == STOCK_OK && !opts_has(c->opts, "test")) {
		code = capacity_lacks_metadata(&c->pool, set.origins.count, c->opts) ?
		       STOCK_FAILED : set_take(&set);
	}
	vg_lvs_free(&set.origins);
	args_free(&set.members);
	return code;
}

int thin_create(const struct vg_lv *vg, struct opts *opts)
{
	struct creation c = { .vg = vg, .opts = opts };
	int code;

	if (vg->lock != VG_LOCK_DLM || !form_read(&c))
		return THIN_PASS;
	code = options_check(&c) ?: precheck_command("lvcreate", opts);
	if (code != STOCK_OK)
		return code;
	if (precheck_dm_is_refused(&c.pool, opts))
		return STOCK_FAILED;
	if (c.makes_pool)
		return new_pool_create(&c);
	return opts->positional_count > 1 ? set_create(&c) : volume_create(&c);
}
