// SPDX-License-Identifier: GPL-2.0-only
/*
 * csnap_trims.c - the ranges of an origin whose discards were held back for a store.
 *
 * A write does not remove its range, because other nodes write too. It leaves an exception in the
 * store, which clvmd subtracts before it issues the discards (doc/internals/origins.md).
 */
#include <linux/slab.h>

#include "snapshot/csnap.h"

#define TRIMS_MAX	262144u
#define REPLY_RANGES	100u

/* The ranges of a store neither overlap nor touch. */
struct trim {
	struct rb_node node;
	sector_t start, end;
};

static struct trim *trim_of(struct rb_node *node)
{
	return rb_entry_safe(node, struct trim, node);
}

static bool trim_less(struct rb_node *a, const struct rb_node *b)
{
	return trim_of(a)->start < rb_entry(b, struct trim, node)->start;
}

/* The first range that ends at @sector or later. */
static struct trim *trim_find(struct csnap_trims *trims, sector_t sector)
{
	struct rb_node *node = trims->tree.rb_node, *found = NULL;

	while (node) {
		if (trim_of(node)->end < sector) {
			node = node->rb_right;
		} else {
			found = node;
			node = node->rb_left;
		}
	}
	return trim_of(found);
}

static void trim_remove(struct csnap_trims *trims, struct trim *trim)
{
	rb_erase(&trim->node, &trims->tree);
	trims->count--;
	kfree(trim);
}

void csnap_trims_add(struct csnap_trims *trims, sector_t start, sector_t end)
{
	struct trim *new = kmalloc(sizeof(*new), GFP_NOIO | __GFP_NORETRY | __GFP_NOWARN), *old;

	if (!new)
		return;
	spin_lock(&trims->lock);
	start = max(start, trims->floor);
	while (start < end && (old = trim_find(trims, start)) && old->start <= end) {
		start = min(start, old->start);
		end = max(end, old->end);
		trim_remove(trims, old);
	}
	if (start < end && trims->count < TRIMS_MAX) {
		new->start = start;
		new->end = end;
		rb_add(&new->node, &trims->tree, trim_less);
		trims->count++;
		new = NULL;
	}
	spin_unlock(&trims->lock);
	kfree(new);
}

void csnap_trims_forget(struct csnap_trims *trims, sector_t end)
{
	struct trim *first;

	spin_lock(&trims->lock);
	trims->floor = max(trims->floor, end);
	while ((first = trim_of(rb_first(&trims->tree))) && first->end <= end) {
		trim_remove(trims, first);
		cond_resched_lock(&trims->lock);
	}
	if (first)
		first->start = max(first->start, end);
	spin_unlock(&trims->lock);
}

static void trims_emit(struct csnap_trims *trims, sector_t from, char *result, unsigned int maxlen)
{
	unsigned int sz = 0, count = 0;
	struct trim *trim;

	if (maxlen)
		*result = '\0';
	spin_lock(&trims->lock);
	for (trim = trim_find(trims, from + 1); trim && count++ < REPLY_RANGES;
	     trim = trim_of(rb_next(&trim->node)))
		DMEMIT("%llu %llu ", max(trim->start, from), trim->end);
	spin_unlock(&trims->lock);
}

int csnap_trims_message(struct csnap_target *target, unsigned int argc, char **argv, char *result,
			unsigned int maxlen)
{
	struct csnap_trims *trims;
	u64 start, end;
	u32 i = 0, at;

	if (argc < 3 || kstrtou64(argv[2], 10, &start) || start > S64_MAX)
		return -EINVAL;
	while (i < target->store_count && strcmp(target->store[i]->id, argv[1]))
		i++;
	if (i == target->store_count)
		return -ENOENT;
	trims = &target->store[i]->trims;
	if (argc == 3 && !strcmp(argv[0], "trims")) {
		trims_emit(trims, start, result, maxlen);
		return 1;
	}
	if (argc == 3 && !strcmp(argv[0], "trims_forget")) {
		csnap_trims_forget(trims, start);
		return 0;
	}
	if (argc % 2 || strcmp(argv[0], "trims_add"))
		return -EINVAL;
	for (at = 2; at < argc; at += 2) {
		if (kstrtou64(argv[at], 10, &start) || kstrtou64(argv[at + 1], 10, &end))
			return -EINVAL;
		/* Writes beyond the end of a snapshot leave no exception. */
		csnap_trims_add(trims, start, min(end, target->size_sect[i]));
	}
	return 0;
}
