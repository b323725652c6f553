/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/ctl/ctl_source.h"

#include <errno.h>
#include <string.h>

#include "lib/daemon/scrub_cluster.h"
#include "lib/metadata/pv_match.h"
#include "tools/ctl/ctl_command.h"
#include "tools/ctl/ctl_inventory.h"

static int mirror_take(struct inventory *inventory, const char *name, const char *from,
		       struct mir **mir, struct cm_errmsg *err)
{
	INVENTORY_EACH(mirror, inventory->mirrors) {
		if (strcmp(mirror->name, name) != 0)
			continue;
		if (from && !pv_matches_sub(from, mirror->mir->leg)) {
			cm_err_set(err, "the legs changed during the command: try again");
			return -ESTALE;
		}
		*mir = mirror->mir;
		mirror->mir = NULL;
		return 0;
	}
	cm_err_set(err, "%s is not a mirror", name);
	return -EINVAL;
}

static int mirror_read(const char *name, const char *from, struct mir **mir, struct cm_errmsg *err)
{
	INVENTORY_AUTO inventory = {};

	return inventory_add_vg(&inventory, name_as_vg(name).text, err) ?:
	       mirror_take(&inventory, name_as_lv(name).text, from, mir, err);
}

int source_prepare(const struct call *call, const char *name, struct mir **mir,
		   struct cm_errmsg *err)
{
	struct name_lv lv = name_as_lv(name);
	ARGS_AUTO command = args_of("firstleg", lv.text, call->from);

	if (call->from && !command_run(&command)) {
		cm_err_set(err, "nothing was copied");
		return -ECANCELED;
	}
	return mirror_read(name, call->from, mir, err);
}

int source_identify(const char *name, struct scrub_mirror *mirror, struct cm_errmsg *err)
{
	MIR_AUTO *mir = NULL;

	return mirror_read(name, NULL, &mir, err) ?:
	       scrub_mirror_await(name_as_lv(name).text, mir->dm_uuid, mirror, err);
}
