/* SPDX-License-Identifier: GPL-2.0-only */
/* client_obstacle.c - see client_obstacle.h. */
#include "daemons/clvmd/common/client_obstacle.h"

#include <errno.h>

int client_obstacle_explain(uint64_t obstacle, struct cm_errmsg *err)
{
	const char *cause = "it cannot be loaded: install cmirror-dkms and the kernel's headers";

	if (obstacle == CLIENT_USABLE)
		return 0;
	if (obstacle == CLIENT_OLD_MODULE) {
		cm_err_set(err, "the loaded kernel module is that of release 0.4.0, which can "
			   "neither run a core log nor move a linear LV: reboot the node");
		return -ENOTSUP;
	}
	if (obstacle == CLIENT_NOT_BOUND)
		cause = "cmirrord does not use it: restart cmirrord";
	if (obstacle == CLIENT_BAD_CONF)
		cause = "cmirror.conf is invalid: correct it (see cmirrorctl doctor). Then install "
			"cmirror-dkms";
	cm_err_set(err, "mirrors need the kernel module dm-log-cmirror, and %s, or set client = "
		   "\"connector\" in cmirror.conf, which can lose writes in rare failures", cause);
	return -ENOTSUP;
}
