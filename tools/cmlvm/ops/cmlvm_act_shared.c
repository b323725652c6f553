/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_act_shared.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#include "lib/activate/autoact.h"
#include "lib/activate/resource_agent.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_precheck.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/lv_check.h"

#define READ_ONLY_LIST "activation/" AUTOACT_READ_ONLY_LIST

static int host_tags_read(const struct opts *opts, struct hosttags *tags)
{
	struct utsname host = { 0 };
	struct cm_errmsg err;
	int r;

	(void)uname(&host);
	r = hosttags_read(hosttags_dir(), host.nodename, tags, &err);
	if (!r && settings_is_overridden("tags"))
		r = hosttags_add(opts_value(opts, "config"), host.nodename, tags, &err);
	if (r)
		(void)fprintf(stderr, "  %s\n", err.text);
	return r;
}

static int lists_apply(const struct vg_lv *lv, const struct opts *opts,
		       struct shared_activation *plan)
{
	struct autoact_lists lists = { .text = settings_section_text("activation") };
	struct mir mir = { .vg_name = lv->vg, .lv_name = lv->lv };
	const struct vg_model *model = metadata_model(lv->vg, opts);
	ARGS_AUTO tags = {};
	struct cm_errmsg why;
	int r = model ? host_tags_read(opts, &lists.host) : -EIO;

	if (!r) {
		args_split(&tags, vg_model_lv_tags(model, vg_model_lv(model, lv->lv)), ",");
		args_split(&tags, model->tags, ",");
	}
	mir.tag = (const char **)tags.word;
	mir.tag_count = (uint32_t)tags.count;
	plan->is_excluded = !autoact_allows(&lists, AUTOACT_LIST, &mir, &why) ||
			    (plan->scope == CLVMD_LOCAL_AUTO &&
			     !autoact_allows(&lists, AUTOACT_AUTO_LIST, &mir, &why));
	plan->is_read_only = !plan->is_excluded && autoact_is_read_only(&lists, &mir);
	autoact_free(&lists);
	return r;
}

int act_lists_apply(const struct vg_lv *lv, const struct opts *opts, struct shared_activation *plan)
{
	*plan = (struct shared_activation){ .scope = CLVMD_LOCAL };
	return lists_apply(lv, opts, plan);
}

static bool is_overridden(const char *list)
{
	return settings_is_overridden(list) || settings_is_overridden("tags") ||
	       getenv("LVM_SYSTEM_DIR");
}

int act_shared_plan(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts,
		    struct shared_activation *plan)
{
	bool has_own_lists =
		is_overridden("activation/" AUTOACT_LIST) || is_overridden(READ_ONLY_LIST) ||
		(scope == CLVMD_LOCAL_AUTO && is_overridden("activation/" AUTOACT_AUTO_LIST));
	int r = 0;

	if (scope == CLVMD_ALL && resource_agent_holds(lv->vg))
		scope = CLVMD_LOCAL;
	*plan = (struct shared_activation){ .scope = scope, .access = CLVMD_BY_LISTS };
	if (precheck_devices_are_refused(lv, opts, DEVICES_OF_LV))
		return -EINVAL;
	if (has_own_lists || settings_string(READ_ONLY_LIST, NULL))
		r = lists_apply(lv, opts, plan);
	plan->is_excluded &= has_own_lists; /* lvm.conf speaks for this node only */
	if (r || !has_own_lists)
		return r;
	plan->access = plan->is_read_only ? CLVMD_READ_ONLY : CLVMD_READ_WRITE;
	if (scope == CLVMD_ALL && plan->is_read_only && is_overridden(READ_ONLY_LIST)) {
		plan->scope = CLVMD_LOCAL;
		(void)printf("  Activating %s/%s read-only, on this node only.\n", lv->vg, lv->lv);
	}
	return 0;
}

/* Stock LVM reloads an active LV whose access differs from the list. clvmd does not. */
static int access_check(const struct vg_lv *lv, bool wants_read_only, const struct opts *opts)
{
	const struct vg_model *model;

	if (wants_read_only)
		return lv_refuses(lv, opts, DO_ACTIVATE_READ_ONLY) ? -EBUSY : 0;
	if (!vg_lv_is_read_only_here(lv))
		return 0;
	model = metadata_model(lv->vg, opts);
	if (vg_model_lv(model, lv->lv) && mir_src_is_writable(vg_model_lv(model, lv->lv)->section))
		(void)fprintf(stderr, "  WARNING: %s/%s stays read-only on this node until it is "
			      "deactivated (lvchange -aln).\n", lv->vg, lv->lv);
	return 0;
}

static bool starts_unmonitored(const struct opts *opts)
{
	return !opts_has(opts, "monitor") && settings_is_overridden("activation/monitoring") &&
	       !settings_bool("activation/monitoring", true);
}

/* Cluster agents pass "partial" routinely, so it allows no more than "degraded". */
const char *act_mode(const struct opts *opts)
{
	const char *mode = opts_value(opts, "activationmode");

	if (!mode && opts_has(opts, "partial"))
		mode = "partial";
	if (!mode && settings_is_overridden("activation/activation_mode"))
		mode = settings_string("activation/activation_mode", NULL);
	return mode && !strcmp(mode, "partial") ? "degraded" : mode;
}

int act_shared_run(const struct vg_lv *lv, const struct shared_activation *plan,
		   const struct opts *opts)
{
	bool was_active = vg_lv_mode_here(lv) == VG_LV_CLUSTERED;
	int r;

	if (plan->is_excluded)
		return 0;
	if (plan->is_active && was_active)
		return access_check(lv, plan->is_read_only, opts);
	r = clvmd_activate(lv, plan->scope, plan->access, act_mode(opts));
	if (r || vg_lv_mode_here(lv) != VG_LV_CLUSTERED)
		return r;
	r = access_check(lv, plan->is_read_only, opts);
	if (r || was_active || !starts_unmonitored(opts))
		return r;
	(void)fprintf(stderr, "  WARNING: %s/%s is not monitored. It is not repaired automatically "
		      "until you run lvchange --monitor y on this node.\n", lv->vg, lv->lv);
	return clvmd_monitor(lv->vg, lv->lv, false);
}

int act_shared(const struct vg_lv *lv, enum clvmd_scope scope, const struct opts *opts)
{
	struct shared_activation plan;
	int r = act_shared_plan(lv, scope, opts, &plan);

	return r ? r : act_shared_run(lv, &plan, opts);
}
