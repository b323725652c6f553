// SPDX-License-Identifier: GPL-2.0-only
/* cmk_main.c - load and unload. */
#include <linux/module.h>

#include "guard/guard.h"
#include "mirror/cmk.h"
#include "mirror/leg_luns.h"
#include "mirror/sparse_devices.h"
#include "pool/standby.h"
#include "snapshot/csnap.h"

static int __init cmk_init(void)
{
	int r;

	cmk_luids_init();
	cmk_wq = alloc_workqueue("cmirror", WQ_MEM_RECLAIM | WQ_HIGHPRI | WQ_UNBOUND, 0);
	if (!cmk_wq)
		return -ENOMEM;
	r = cmk_nl_register();
	if (r)
		goto err_wq;
	r = cmk_target_register();
	if (r)
		goto err_nl;
	r = guard_register();
	if (r)
		goto err_target;
	r = csnap_register();
	if (r)
		goto err_guard;
	r = dm_register_target(&standby_type);
	if (r)
		goto err_csnap;
	return 0;

err_csnap:
	csnap_unregister();
err_guard:
	guard_unregister();
err_target:
	cmk_target_unregister();
err_nl:
	cmk_nl_unregister();
err_wq:
	destroy_workqueue(cmk_wq);
	return r;
}

/* No instance is left: each holds the module by its type; nor legs that one has left behind. */
static void __exit cmk_exit(void)
{
	cmk_sparse_devices_exit();
	cmk_leg_luns_exit();
	dm_unregister_target(&standby_type);
	csnap_unregister();
	guard_unregister();
	cmk_target_unregister();
	cmk_nl_unregister();
	destroy_workqueue(cmk_wq);
}

module_init(cmk_init);
module_exit(cmk_exit);

MODULE_DESCRIPTION("device-mapper target and dirty log of clustered mirrors");
MODULE_AUTHOR("cmirror developers");
MODULE_LICENSE("GPL");
MODULE_VERSION(CMK_VERSION);
MODULE_ALIAS("dm-cmirror");
MODULE_ALIAS("dm-thin-standby");
MODULE_ALIAS_GENL_FAMILY(CMIRROR_FAMILY);
