/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_force_activate.c - force-activate: start a mirror on a leg that may be stale. */
#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/paths.h"
#include "lib/mirror/leg_view.h"
#include "tools/common/cmlvm_ask.h"
#include "tools/ctl/ctl.h"
#include "tools/ctl/ctl_inventory.h"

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
	if (!pv)
		pv = FORCE_UNLESS_STALE;
	else if (*pv != '/' && realpath(pv, path))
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
	int r = ctl_client_call(CLVMD_SOCKET, request, TIMEOUT_S, NULL, NULL, err);

	if (r != -ECONNREFUSED)
		return r;
	cm_err_set(err, "clvmd is not running on this node: systemctl start clvmd");
	return -EHOSTDOWN;
}

/* The missing array may also have newer metadata, which would block the repair. */
static void metadata_follow(const char *name)
{
	struct name_lv vg = name_as_vg(name);
	struct cm_errmsg err;

	if (metadata_force(vg.text, "", &err))
		(void)fprintf(stderr, "WARNING: %s cannot be changed yet: %s\n", vg.text, err.text);
}

static bool is_doubtful_core_log(const struct mir *mir)
{
	return !mir->has_log && legs_are_several(mir_real_legs(mir)) && leg_subs_missing(mir);
}

/* A core log starts only after the commit of its stale marks. */
static void marks_permit(const char *name)
{
	INVENTORY_AUTO inventory = {};
	struct name_lv vg = name_as_vg(name);
	struct cm_errmsg ignored;
	bool is_needed = false;

	(void)!inventory_add_vg(&inventory, vg.text, &ignored);
	INVENTORY_EACH(at, inventory.mirrors)
		is_needed |= is_doubtful_core_log(at->mir) &&
			     (!strchr(name, '/') || !strcmp(at->mir->top_name, basename(name)));
	if (is_needed)
		metadata_follow(name);
}

static int mirror_force(const struct call *call, struct cm_errmsg *err)
{
	const char *name = call->names[0], *pv = call->names[1];
	char request[CTL_REQ_MAX];
	int r = request_build(request, name, pv, err);

	if (r)
		return r;
	if (!call->is_confirmed &&
	    !ask_yes("WARNING: %s will lack any writes that only its other legs hold.\n"
		     "Snapshots without a current leg are lost when it is written.\n"
		     "Declare the leg on %s current", name, pv)) {
		cm_err_set(err, "%s was not activated", name);
		return -ECANCELED;
	}
	marks_permit(name);
	r = request_send(request, err);
	if (r)
		return r;
	metadata_follow(name);
	printf("%s is active on this node. To activate it on all nodes: lvchange -asy %s\n", name,
	       name);
	return 0;
}

/* Selects the mirrors that may have continued on a missing array, and returns their number. */
static uint32_t doubtful_select(struct inventory *inventory)
{
	struct leg_view view;
	uint32_t count = 0;

	INVENTORY_EACH(mirror, inventory->mirrors) {
		leg_view_read(mirror->mir, &view);
		mirror->selected = view.unconfirmed || is_doubtful_core_log(mirror->mir);
		count += mirror->selected != 0;
	}
	return count;
}

/* An origin is activated together with its stores, so one request covers them. */
static bool is_first_of_origin(const struct inventory *inventory, const struct mir *mir)
{
	INVENTORY_EACH(mirror, inventory->mirrors)
		if (mirror->selected && !strcmp(mirror->mir->top_name, mir->top_name))
			return mirror->mir == mir;
	return false;
}

static int selected_force(const struct inventory *inventory, const char *vg, struct cm_errmsg *err)
{
	uint32_t forced = 0, refused = 0;
	char request[CTL_REQ_MAX];

	INVENTORY_EACH(mirror, inventory->mirrors) {
		char name[sizeof(struct name_lv)];
		int r;

		if (!is_first_of_origin(inventory, mirror->mir))
			continue;
		(void)snprintf(name, sizeof(name), "%s/%s", mirror->mir->vg_name,
			       mirror->mir->top_name);
		r = request_build(request, name, NULL, err);
		if (!r)
			r = request_send(request, err);
		if (r == -EHOSTDOWN)
			return r;
		if (r)
			(void)fprintf(stderr, "%s\n", err->text);
		else
			printf("%s is active on this node.\n", name);
		(void)fflush(stdout);
		forced += !r;
		refused += r != 0;
	}
	/* A stale leg suggests that the metadata beside it is outdated too. */
	if (!refused) {
		metadata_follow(vg);
		return 0;
	}
	cm_err_set(err, "%u of %u mirrors were not activated", refused, forced + refused);
	return -EUCLEAN;
}

static int vg_force(const struct call *call, struct cm_errmsg *err)
{
	INVENTORY_AUTO inventory = {};
	const char *vg = call->names[0];
	int r = inventory_add_vg(&inventory, vg, err);
	uint32_t count = r ? 0 : doubtful_select(&inventory);

	if (!count) {
		if (!r)
			printf("No mirror of %s is waiting for a missing node.\n", vg);
	} else if (call->is_confirmed ||
		   ask_yes("WARNING: %u mirrors of %s will lack any writes that only their missing "
			   "legs hold.\nActivate those not known to be stale", count, vg)) {
		marks_permit(vg);
		r = selected_force(&inventory, vg, err);
	} else {
		cm_err_set(err, "%s was not activated", vg);
		r = -ECANCELED;
	}
	return r;
}

int verb_force_activate(const struct call *call, struct cm_errmsg *err)
{
	if (!geteuid())
		return call->names[1] ? mirror_force(call, err) : vg_force(call, err);
	cm_err_set(err, "only root may activate a mirror");
	return -EINVAL;
}
