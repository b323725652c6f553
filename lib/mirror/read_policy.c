/* SPDX-License-Identifier: GPL-2.0-only */
/* read_policy.c - see read_policy.h. */
#include "lib/mirror/read_policy.h"

#include <stdio.h>
#include <string.h>

static const char *const names[] = {
	[READ_NORMAL] = "normal", [READ_PREFERRED] = "preferred",
	[READ_WRITEMOSTLY] = "writemostly",
};

const char *read_policy_name(enum read_policy policy)
{
	return names[policy];
}

enum read_policy read_policy_from_name(const char *name)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(names); i++)
		if (!strcmp(name, names[i]))
			return (enum read_policy)i;
	return READ_NORMAL;
}

enum read_policy read_policy_of(const struct mir *mir, uint32_t leg, const char *pv_tag)
{
	const struct mir_sub *sub = &mir->leg[leg];
	char tag[sizeof(READ_POLICY_TAG) + MIR_UUID_BYTES];

	(void)snprintf(tag, sizeof(tag), READ_POLICY_TAG "%s", sub->uuid);
	if (mir_tags_have(mir->tag, tag))
		return READ_WRITEMOSTLY;
	for_each_sub_area(area, sub)
		if (!mir_tags_have(area->pv_tag, pv_tag))
			return READ_NORMAL;
	return READ_PREFERRED;
}
