/* SPDX-License-Identifier: GPL-2.0-only */
/* cmn_index.c - see cmn_index.h. */
#include "lib/core/cmn_index.h"

#include <string.h>

#include "base/hash.h"

static uint32_t chain_of(const char *uuid)
{
	return (uint32_t)(cm_digest64(0, uuid, strlen(uuid)) >> 32) % CML_LOGS_MAX;
}

void cmn_index_add(struct cmn_index *index, const char *uuid, uint32_t place)
{
	uint16_t *first = &index->first[chain_of(uuid)];

	CM_STATIC_ASSERT(CML_LOGS_MAX <= UINT16_MAX);
	CM_ASSERT(place < CML_LOGS_MAX);
	index->next[place] = *first;
	*first = (uint16_t)(place + 1);
}

void cmn_index_del(struct cmn_index *index, const char *uuid, uint32_t place)
{
	uint16_t *link = &index->first[chain_of(uuid)];

	while (*link && *link != place + 1)
		link = &index->next[*link - 1];
	CM_ASSERT(*link);
	*link = index->next[place];
}

uint32_t cmn_index_first(const struct cmn_index *index, const char *uuid)
{
	return index->first[chain_of(uuid)] - 1u;
}

uint32_t cmn_index_next(const struct cmn_index *index, uint32_t place)
{
	CM_ASSERT(place < CML_LOGS_MAX);
	return index->next[place] - 1u;
}
