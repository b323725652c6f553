/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/freed_stores.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "lib/cluster/group_list.h"
#include "lib/daemon/csnapd_ctl.h"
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
