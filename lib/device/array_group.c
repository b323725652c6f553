/* SPDX-License-Identifier: GPL-2.0-only */
/* array_group.c - groups LUNs by their identifiers; see array_id.h. */
#include <stdio.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/array_id.h"

#define for_each_id(id, ids) for (const char *(id) = (ids); *(id); (id) = id_next(id))

static size_t len_of(const char *id)
{
	return strcspn(id, " ");
}

static const char *id_next(const char *id)
{
	id += len_of(id);
	return id + strspn(id, " ");
}

bool array_ids_hold(const char *ids, const char *id, size_t id_len)
{
	for_each_id(at, ids)
		if (len_of(at) == id_len && !memcmp(at, id, id_len))
			return true;
	return false;
}

static bool is_shared(const char *ids, const char *others, bool counts_addresses)
{
	for_each_id(id, ids)
		if ((counts_addresses || strncmp(id, "address:", 8) != 0) &&
		    array_ids_hold(others, id, len_of(id)))
			return true;
	return false;
}

bool array_ids_overlap(const char *ids, const char *others)
{
	return is_shared(ids, others, true);
}

bool array_ids_match(const char *ids, const char *others)
{
	return is_shared(ids, others, false);
}

static void groups_join(struct array_member *member, size_t count, bool by_address)
{
	for (size_t i = 0; i < count; i++) {
		for (size_t j = 0; j < i; j++) {
			size_t kept = MIN(member[i].first, member[j].first);
			size_t gone = MAX(member[i].first, member[j].first);

			if (kept == gone || !is_shared(member[i].ids, member[j].ids, by_address))
				continue;
			for (size_t k = gone; k < count; k++)
				member[k].first = member[k].first == gone ? kept : member[k].first;
			member[kept].count += member[gone].count;
			if (by_address)
				member[kept].basis = ARRAY_PRESUMED;
		}
	}
}

static void name_choose(struct array_member *first, const struct array_member *end)
{
	size_t most = 0;

	for_each_id(id, first->ids) {
		size_t count = 0;

		for (const struct array_member *at = first; at < end; at++)
			count += array_ids_hold(at->ids, id, len_of(id));
		if (count > most)
			(void)snprintf(first->name, sizeof(first->name), "%.*s", (int)len_of(id),
				       id);
		most = MAX(most, count);
	}
}

void arrays_group(struct array_member *member, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const char *ids = member[i].ids;

		member[i] = (struct array_member){ .ids = ids, .first = i, .count = 1 };
		if (*ids && strncmp(ids, "disk:", 5) != 0)
			member[i].basis = ARRAY_REPORTED;
	}
	groups_join(member, count, false);
	groups_join(member, count, true);
	for (size_t i = 0; i < count; i++) {
		const char *ids = member[i].ids;

		if (member[i].first == i)
			name_choose(&member[i], member + count);
		else
			member[i] = member[member[i].first];
		member[i].ids = ids;
	}
}

const char *array_basis_word(enum array_basis basis)
{
	static const char *const words[] = { "unknown", "presumed", "reported" };

	return words[basis];
}
