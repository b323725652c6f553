/* SPDX-License-Identifier: GPL-2.0-only */
/* dm_auto.h - pointers to libdevmapper's objects, or NULL, that are destroyed with their block. */
#ifndef CM_DEVICE_DM_AUTO_H
#define CM_DEVICE_DM_AUTO_H

#include <libdevmapper.h>

#define DM_TASK_AUTO [[gnu::cleanup(task_destroy)]] struct dm_task
#define DM_POOL_AUTO [[gnu::cleanup(pool_destroy)]] struct dm_pool

static inline void task_destroy(struct dm_task **task)
{
	if (*task)
		dm_task_destroy(*task);
}

static inline void pool_destroy(struct dm_pool **mem)
{
	if (*mem)
		dm_pool_destroy(*mem);
}

#endif
