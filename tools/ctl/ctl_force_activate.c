/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_force_activate.c - force-activate: start a mirror on a leg that may be stale. */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "tools/common/cmlvm_ask.h"
#include "tools/ctl/ctl.h"

#define TIMEOUT_S 200

static int request_build(char request[CTL_REQ_MAX], const char *name, const char *pv,
			 struct cm_errmsg *err)
{
	struct name_lv vg = name_as_lv(name);
	char *lv = strchr(vg.text, '/');
	char path[PATH_MAX];

	if (lv)
		*lv++ = '\0';
	/* clvmd has another working directory. */
	if (*pv != '/' && realpath(pv, path))
		pv = path;
	(void)snprintf(request, CTL_REQ_MAX, "activate scope=local");
	if (lv && *pv && !ctl_req_add(request, CTL_REQ_MAX, "vg", vg.text) &&
	    !ctl_req_add(request, CTL_REQ_MAX, "lv", lv) &&
	    !ctl_req_add(request, CTL_REQ_MAX, "force", pv))
		return 0;
	cm_err_set(err, "force-activate needs VG/LV, followed by the path or UUID of a PV");
	return -EINVAL;
}

static int request_send(const char *request, struct cm_errmsg *err)
{
	struct reply reply = { .count = 0 };
	int r = reply_ask(&reply, CLVMD_SOCKET, request, TIMEOUT_S, err);

	reply_free(&reply);
	if (r != -ECONNREFUSED)
		return r;
	cm_err_set(err, "clvmd is not running on this node: systemctl start clvmd");
	return -EHOSTDOWN;
}

/* The missing array may also have newer metadata, which would block the repair. */
static void metadata_follow(const char *name)
{
	struct name_lv vg = name_as_lv(name);
	struct cm_errmsg err;

	vg.text[strcspn(vg.text, "/")] = '\0';
	if (metadata_force(vg.text, "", &err))
		(void)fprintf(stderr, "WARNING: %s cannot be changed yet: %s\n", vg.text, err.text);
}

int verb_force_activate(const struct call *call, struct cm_errmsg *err)
{
	const char *name = call->names[0], *pv = call->names[1];
	char request[CTL_REQ_MAX];
	int r = request_build(request, name, pv, err);

	if (r)
		return r;
	if (geteuid()) {
		cm_err_set(err, "only root may activate a mirror");
		return -EINVAL;
	}
	if (!call->is_confirmed &&
	    !ask_yes("WARNING: %s will lack any writes that only its other legs hold.\n"
		     "Declare the leg on %s current", name, pv)) {
		cm_err_set(err, "%s was not activated", name);
		return -ECANCELED;
	}
	r = request_send(request, err);
	if (r)
		return r;
	metadata_follow(name);
	printf("%s is active on this node. To activate it on all nodes: lvchange -asy %s\n", name,
	       name);
	return 0;
}
