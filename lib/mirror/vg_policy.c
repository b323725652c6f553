/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/vg_policy.h"

#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/metadata/mir.h"

uint32_t vg_policy_seconds_parse(const char *text, uint32_t min_s)
{
	unsigned long seconds = text[strspn(text, "0123456789")] ? 0 : strtoul(text, NULL, 10);

	return seconds < min_s || seconds > POLICY_SECONDS_MAX ? 0 : (uint32_t)seconds;
}

static void seconds_add(uint32_t *seconds, const char *tag, const char *prefix, uint32_t min_s)
{
	if (!strncmp(tag, prefix, strlen(prefix)))
		*seconds = MAX(*seconds, vg_policy_seconds_parse(tag + strlen(prefix), min_s));
}

void vg_policy_add_tag(struct vg_policy *policy, const char *tag)
{
	size_t len = strlen(POLICY_TAG_MIRRORS);
	uint32_t mirrors;

	seconds_add(&policy->fence_after_s, tag, POLICY_TAG_FENCE, POLICY_FENCE_MIN_S);
	seconds_add(&policy->io_deadline_s, tag, POLICY_TAG_DEADLINE, POLICY_DEADLINE_MIN_S);
	policy->may_have_holds |= !strncmp(tag, POLICY_TAG_DEADLINE, strlen(POLICY_TAG_DEADLINE));
	policy->skips_snapshots |= !strcmp(tag, POLICY_TAG_SNAPSHOTS "no");
	policy->is_thin |= !strcmp(tag, POLICY_TAG_THIN "yes");
	policy->is_local |= !strcmp(tag, POLICY_TAG_LOCAL);
	if (strncmp(tag, POLICY_TAG_MIRRORS, len) != 0 || strlen(tag) != len + 1)
		return;
	mirrors = (uint32_t)(tag[len] - '0');
	if (mirrors < MIR_LEGS_MAX && mirrors > policy->mirrors)
		policy->mirrors = mirrors;
}

struct vg_policy vg_policy_of(const char *const *tags)
{
	struct vg_policy policy = { 0 };

	for (; *tags; tags++)
		vg_policy_add_tag(&policy, *tags);
	return policy;
}

bool vg_policy_copies_buffers(const char *const *tags)
{
	for (; *tags; tags++) {
		if (!strcmp(*tags, POLICY_TAG_COPY "yes"))
			return true;
		if (!strcmp(*tags, POLICY_TAG_COPY "no"))
			return false;
	}
	return true;
}
