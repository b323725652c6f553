/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_accept_pv.c - accept-pv: declares that a PV has moved to another LUN. */
#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "tools/common/cmlvm_ask.h"
#include "tools/common/cmlvm_worker.h"
#include "tools/ctl/ctl.h"

int verb_accept_pv(const struct call *call, struct cm_errmsg *err)
{
	const char *vg = call->names[0], *device = call->names[1];
	char arg[PATH_MAX];

	if (!*vg || *vg == '-' || strchr(vg, '/') || *device != '/') {
		cm_err_set(err, "accept-pv needs a VG, followed by the full path of a device");
		return -EINVAL;
	}
	if (geteuid()) {
		cm_err_set(err, "only root may accept a device");
		return -EINVAL;
	}
	if (!call->is_confirmed &&
	    !ask_yes("WARNING: %s will write to this LUN, and no longer use the former one.\n"
		     "Accept %s", vg, device)) {
		cm_err_set(err, "%s was not accepted", device);
		return -ECANCELED;
	}
	(void)snprintf(arg, sizeof(arg), "force=%s", device);
	if (worker_client_run("accept-pv", vg, arg, err))
		return -EIO;
	printf("%s uses %s.\n", vg, device);
	return 0;
}
