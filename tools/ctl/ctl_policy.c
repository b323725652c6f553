/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_policy.c - policy: shows and sets the settings of a VG. */
#include "tools/ctl/ctl_policy.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#include "lib/activate/pool_task.h"
#include "lib/report/overview/doc.h"
#include "tools/ctl/ctl_command.h"

static const char *activation_name(struct vg_policy policy)
{
	return policy.is_local ? "local" : "cluster";
}

static void json_print(const char *vg, const struct vg_survey *survey)
{
	json_auto_t *json = json_object();
	json_t *list;

	doc_set_text(json, "vg", vg);
	doc_set_number(json, "mirrors", survey->policy.mirrors);
	doc_set_text(json, "activation", activation_name(survey->policy));
	doc_set_number(json, "mirror_free_bytes", survey->mirror_free_bytes);
	doc_set_number(json, "violations", survey->violation_count);
	list = doc_array(json, "domains");
	for (uint32_t i = 0; i < survey->domain_count; i++) {
		const struct survey_domain *domain = &survey->domain[i];
		json_t *item = doc_append(list, json_object());

		doc_set(item, "name", doc_unicode(domain->name));
		doc_set_number(item, "free_bytes", domain->free_extents * survey->extent_bytes);
		doc_set(item, "missing", json_boolean(domain->has_missing_pv));
	}
	list = doc_array(json, "lvs");
	for (uint32_t i = 0; i < survey->lv_count; i++)
		doc_append(list, json_pack("{ss ss}", "name", survey->lv[i].name,
					   "state", policy_state_name(survey->lv[i].state)));
	doc_set(json, "copy_buffers", json_boolean(vg_policy_copies_buffers(survey->tag)));
	doc_set_number(json, "fence_after", survey->policy.fence_after_s);
	doc_set_number(json, "io_deadline", survey->policy.io_deadline_s);
	doc_set(json, "snapshot_mirrors", json_boolean(vg_policy_snapshot_mirrors(survey->policy)));
	doc_set(json, "thin", json_boolean(survey->policy.is_thin));
	doc_write(stdout, json);
}

static void lvs_print(const struct screen *screen, const char *vg, const struct vg_survey *survey)
{
	static const char *const advice[] = {
		[POLICY_UNMIRRORED] = "is not mirrored; use --apply",
		[POLICY_FEW_LEGS] = "has too few legs; use --apply",
		[POLICY_SINGLE_LOG] = "has no mirrored log; use --apply",
		[POLICY_SHARED_DOMAIN] = "has two legs in one failure domain; use --apply",
		[POLICY_SYNCHRONIZING] = "has a leg that is not synchronized yet; use --apply",
		[POLICY_OTHER_TYPE] = "has a type that cannot be a clustered mirror",
	};
	const struct survey_lv *end = survey->lv + survey->lv_count;
	unsigned int count[CM_ARRAY_COUNT(advice)] = { 0 };

	for (const struct survey_lv *lv = survey->lv; lv < end; lv++)
		count[lv->state]++;
	printf("LVs:                %u mirrored, %u exempt, %u in violation\n",
	       count[POLICY_MET], count[POLICY_EXEMPT], survey->violation_count);
	for (const struct survey_lv *lv = survey->lv; lv < end; lv++)
		if (advice[lv->state])
			screen_note(screen, 2, INK_BAD, "%s/%s %s", vg, lv->name,
				    advice[lv->state]);
	if (count[POLICY_SNAPSHOT])
		printf("Snapshots:          %u, not mirrored\n", count[POLICY_SNAPSHOT]);
}

static void text_print(const struct screen *screen, const char *vg, const struct vg_survey *survey)
{
	uint32_t mirrors = survey->policy.mirrors, undeclared = 0;

	if (mirrors)
		printf("Mirrors:            %u (a new LV gets %u legs)\n", mirrors, mirrors + 1);
	else
		puts("Mirrors:            0 (a new LV is mirrored only with -m)");
	if (survey->policy.skips_snapshots)
		puts("Snapshot mirrors:   no");
	if (survey->policy.is_thin)
		puts("Thin:               yes (a new LV gets a thin pool of its own)");
	printf("Activation:         %s\n", activation_name(survey->policy));
	printf("Copy buffers:       %s\n",
	       vg_policy_copies_buffers(survey->tag) ? "yes" : "no");
	if (survey->policy.fence_after_s)
		printf("Fence after:        %u s without storage\n", survey->policy.fence_after_s);
	if (survey->policy.io_deadline_s)
		printf("I/O deadline:       %u s\n", survey->policy.io_deadline_s);
	printf("Space for mirrors:  %s\n", size_text(survey->mirror_free_bytes).text);
	for (uint32_t i = 0; i < survey->domain_count; i++) {
		const struct survey_domain *domain = &survey->domain[i];

		undeclared += domain->device != NULL;
		printf("  %-17s %s free%s\n", domain->device ? domain->device : domain->name,
		       size_text(domain->free_extents * survey->extent_bytes).text,
		       domain->has_missing_pv ? "; a PV is missing" : "");
	}
	if (!mirrors)
		return;
	if (undeclared && survey->domain_count > mirrors + 1)
		screen_note(screen, 2, INK_BUSY, "Each PV named here counts as an array of its "
			    "own; see cmirrorctl domain %s.", vg);
	lvs_print(screen, vg, survey);
}

/* Adds the options that leave one tag with @prefix, which ends in @value, or with NULL none. */
static void tag_replace(const char *const *tags, const char *prefix, const char *value,
			struct args *command)
{
	for (; *tags; tags++) {
		if (strncmp(*tags, prefix, strlen(prefix)) != 0)
			continue;
		if (value && !strcmp(*tags + strlen(prefix), value))
			value = NULL;
		else
			args_add_all(command, "--deltag", *tags);
	}
	if (value) {
		args_add(command, "--addtag");
		args_addf(command, "%s%s", prefix, value);
	}
}

static void number_replace(const struct vg_survey *survey, const char *prefix, uint32_t number,
			   bool keeps_zero, struct args *command)
{
	char value[16];

	(void)snprintf(value, sizeof(value), "%u", number);
	tag_replace(survey->tag, prefix, number || keeps_zero ? value : NULL, command);
}

static void choice_replace(const struct vg_survey *survey, const char *prefix, const char *choice,
			   struct args *command)
{
	if (choice)
		tag_replace(survey->tag, prefix, strcmp(choice, "default") ? choice : NULL,
			    command);
}

int policy_read(struct inventory *inventory, const char *vg, struct cm_errmsg *err)
{
	if (geteuid()) {
		cm_err_set(err, "only root may read or change a volume group");
		return -EINVAL;
	}
	inventory_free(inventory);
	return inventory_add_vg(inventory, vg, err);
}

static int settings_change(const struct call *call, struct inventory *inventory,
			   struct cm_errmsg *err)
{
	const struct vg_survey *survey = &inventory->survey;
	const char *vg = call->names[0];
	ARGS_AUTO command = args_of("vgchange", "-qq", vg);
	bool is_thin = call->thin ? *call->thin == 'y' : survey->policy.is_thin;
	size_t before = command.count;

	if (call->mirrors >= survey->domain_count) {
		cm_err_set(err, "--mirrors %u needs %u failure domains, and %s has %u",
			   call->mirrors, call->mirrors + 1, vg, survey->domain_count);
		return -EINVAL;
	}
	if (is_thin && !(call->sets_mirrors ? call->mirrors : survey->policy.mirrors)) {
		cm_err_set(err, "thin pools lie on mirrors: use --mirrors 1 or more, or --thin no");
		return -EINVAL;
	}
	if (is_thin && !survey->policy.is_thin && pool_support_check(err))
		return -EINVAL;
	if (call->thin)
		tag_replace(survey->tag, POLICY_TAG_THIN, is_thin ? "yes" : NULL, &command);
	if (call->sets_mirrors)
		number_replace(survey, POLICY_TAG_MIRRORS, call->mirrors, false, &command);
	if (call->activation)
		tag_replace(survey->tag, POLICY_TAG_ACTIVATION,
			    strcmp(call->activation, "local") ? NULL : "local", &command);
	choice_replace(survey, POLICY_TAG_COPY, call->copy_buffers, &command);
	choice_replace(survey, POLICY_TAG_SNAPSHOTS, call->snapshot_mirrors, &command);
	if (call->sets_fence)
		number_replace(survey, POLICY_TAG_FENCE, call->fence_after_s, false, &command);
	/* The tag stays with 0, because nodes look for holds only in a VG that has it. */
	if (call->sets_deadline && (call->io_deadline_s || survey->policy.may_have_holds))
		number_replace(survey, POLICY_TAG_DEADLINE, call->io_deadline_s, true, &command);
	if (command.count == before)
		return 0;
	if (command_run(&command))
		return policy_read(inventory, vg, err);
	cm_err_set(err, "the policy of %s was not changed", vg);
	return -EIO;
}

int verb_policy(const struct call *call, struct cm_errmsg *err)
{
	INVENTORY_AUTO inventory = {};
	const char *vg = call->names[0];
	int r;

	r = policy_read(&inventory, vg, err);
	if (!r)
		r = settings_change(call, &inventory, err);
	if (!r && call->applies)
		r = policy_apply(&inventory, vg, err);
	if (r >= 0)
		policy_check_copies(&inventory);
	if (r >= 0 && call->as_json)
		json_print(vg, &inventory.survey);
	else if (r >= 0)
		text_print(&call->screen, vg, &inventory.survey);
	return r;
}
