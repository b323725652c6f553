// SPDX-License-Identifier: GPL-2.0-only
/* target_registry.c - tells the snapshot server which devices have a table with this target. */
#include <linux/hashtable.h>

#include "mirror/target.h"

static DEFINE_HASHTABLE(targets, 8);
static DEFINE_SPINLOCK(targets_lock);

void cmk_registry_add(struct target *target, dev_t dev)
{
	target->dev = dev;
	spin_lock(&targets_lock);
	hash_add(targets, &target->by_dev, dev);
	spin_unlock(&targets_lock);
}

void cmk_registry_remove(struct target *target)
{
	spin_lock(&targets_lock);
	hash_del(&target->by_dev);
	spin_unlock(&targets_lock);
}

bool cmk_is_mirror(dev_t dev)
{
	const struct target *target;
	bool is_found = false;

	spin_lock(&targets_lock);
	hash_for_each_possible(targets, target, by_dev, dev)
		is_found |= target->dev == dev;
	spin_unlock(&targets_lock);
	return is_found;
}
