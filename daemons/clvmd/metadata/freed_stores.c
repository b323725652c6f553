/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/freed_stores.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "daemons/clvmd/metadata/held_pvs.h"
#include "daemons/clvmd/metadata/work_vg.h"
#include "lib/cluster/group_list.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/metadata/discards.h"
#include "lib/metadata/metadata_search.h"

struct search {
	const char *text;
	struct cm_errmsg *err;
};

static int member_check(void *ctx, const char *group, unsigned int nodeid)
{
	char dm_uuid[CVW_DM_UUID_BYTES], vg_uuid[MIR_UUID_BYTES], lv_uuid[MIR_UUID_BYTES];
	struct search *search = ctx;

	if (strncmp(group, CSNAPD_GROUP_PREFIX, strlen(CSNAPD_GROUP_PREFIX)) != 0)
		return 0;
	(void)snprintf(dm_uuid, sizeof(dm_uuid), "LVM-%s", group + strlen(CSNAPD_GROUP_PREFIX));
	if (!cvw_dm_uuid_is_valid(dm_uuid))
		return 0;
	record_vg_uuid(dm_uuid, vg_uuid);
	record_lv_uuid(dm_uuid, lv_uuid);
	if (!metadata_has_id(search->text, vg_uuid) || metadata_has_id(search->text, lv_uuid))
		return 0;
	cm_err_set(search->err, "node %u still writes to a snapshot that plain LVM has removed: "
		   "retry when clvmd there has stopped it, or deactivate its origin", nodeid);
	return -EBUSY;
}

int freed_stores_check(const char *text, struct cm_errmsg *err)
{
	return group_list(member_check, &(struct search){ .text = text, .err = err }, err);
}

/* Under the VG lock of a command that may allocate. */
static int command_check(struct work *w, enum pv_reuse reuse, struct cm_errmsg *err)
{
	char *text;
	int r = work_vg_read_as_command(w, &text, err);

	if (!r)
		r = freed_stores_check(text, err) ?:
		    held_pvs_check_scanned(w->vg, text, reuse, err);
	if (!r)
		free(discards_issue(text, w->vg, NULL));
	free(text);
	return r == -ENOENT ? 0 : r;	/* the command will not find the VG either */
}

static int before_allocation(struct work *w, struct cm_errmsg *err)
{
	return command_check(w, PV_ALLOCATE, err);
}

static int before_conversion(struct work *w, struct cm_errmsg *err)
{
	return command_check(w, PV_REALLOCATE, err);
}

static int before_removal(struct work *w, struct cm_errmsg *err)
{
	return command_check(w, PV_REMOVE, err);
}

const struct work_ops work_freed_stores_ops = {
	.verb = "freed-stores", .prepare = before_allocation,
};
const struct work_ops work_reused_extents_ops = {
	.verb = "reused-extents", .prepare = before_conversion,
};
const struct work_ops work_freed_pvs_ops = { .verb = "freed-pvs", .prepare = before_removal };
