/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_force_metadata.c - force-metadata: continue with the copy of a VG's metadata on one PV. */
#include <errno.h>
#include <limits.h>
#include <string.h>
#include <unistd.h>

#include "tools/common/cmlvm_ask.h"
#include "tools/common/cmlvm_worker.h"
#include "tools/ctl/ctl.h"

int metadata_force(const char *vg, const char *pv, struct cm_errmsg *said)
{
	char arg[PATH_MAX];

	(void)snprintf(arg, sizeof(arg), "force=%s", pv);
	return worker_client_run("force-metadata", vg, arg, said) ? -EIO : 0;
}

int verb_force_metadata(const struct call *call, struct cm_errmsg *err)
{
	const char *vg = call->names[0], *pv = call->names[1];
	int r;

	if (!*vg || *vg == '-' || strchr(vg, '/') || !*pv) {
		cm_err_set(err, "force-metadata needs a VG, followed by the path or UUID of a PV");
		return -EINVAL;
	}
	if (geteuid()) {
		cm_err_set(err, "only root may change a volume group");
		return -EINVAL;
	}
	if (!call->is_confirmed &&
	    !ask_yes("WARNING: %s will lack any changes that only its other PVs record.\n"
		     "Declare the metadata on %s current", vg, pv)) {
		cm_err_set(err, "%s was not changed", vg);
		return -ECANCELED;
	}
	r = metadata_force(vg, pv, err);
	if (r)
		return r;
	printf("%s uses the metadata on %s.\n", vg, pv);
	if (!strcmp(err->text, "forked"))
		puts("The other side may have written to single legs. Before you use a mirror, "
		     "activate it and run cmirrorctl check --repair.");
	return 0;
}
