/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/vg_policy.h"

#include <string.h>

#include "lib/metadata/mir.h"

void vg_policy_add_tag(struct vg_policy *policy, const char *tag)
{
	size_t len = strlen(POLICY_TAG_MIRRORS);
	uint32_t mirrors;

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

bool vg_policy_copies_buffers(struct vg_policy policy, const char *const *tags)
{
	for (; *tags; tags++) {
		if (!strcmp(*tags, POLICY_TAG_COPY "yes"))
			return true;
		if (!strcmp(*tags, POLICY_TAG_COPY "no"))
			return false;
	}
	return policy.mirrors;
}
