// SPDX-License-Identifier: GPL-2.0-only
/* csnap_main.c - registration of the snapshot targets and of the agents' device. */
#include <linux/miscdevice.h>
#include <linux/module.h>

#include "snapshot/csnap.h"

struct workqueue_struct *csnap_wq;

/* lvs needs dm-snapshot's type names. target.c explains how a target can report another name. */
static int type_register(struct target_type *type, struct target_type *reported, const char *name)
{
	*reported = *type;
	reported->name = name;
	return dm_register_target(type);
}

int csnap_register(void)
{
	int r;

	csnap_wq = alloc_workqueue("csnap", WQ_MEM_RECLAIM | WQ_PERCPU, 0);
	if (!csnap_wq)
		return -ENOMEM;
	r = type_register(&csnap_origin_type, &csnap_origin_reported, "snapshot-origin");
	if (r)
		goto err_wq;
	r = type_register(&csnap_snapshot_type, &csnap_snapshot_reported, "snapshot");
	if (r)
		goto err_origin;
	r = dm_register_target(&csnap_queue_type);
	if (r)
		goto err_snapshot;
	r = misc_register(&csnap_agent_device);
	if (r)
		goto err_queue;
	return 0;

err_queue:
	dm_unregister_target(&csnap_queue_type);
err_snapshot:
	dm_unregister_target(&csnap_snapshot_type);
err_origin:
	dm_unregister_target(&csnap_origin_type);
err_wq:
	destroy_workqueue(csnap_wq);
	return r;
}

void csnap_unregister(void)
{
	misc_deregister(&csnap_agent_device);
	dm_unregister_target(&csnap_queue_type);
	dm_unregister_target(&csnap_snapshot_type);
	dm_unregister_target(&csnap_origin_type);
	destroy_workqueue(csnap_wq);
}

MODULE_ALIAS("dm-csnap");
MODULE_ALIAS("dm-csnap-origin");
