/* SPDX-License-Identifier: GPL-2.0-only */
/* work_read_policy.c - telling a running mirror the settings that are not in its table. */
#include "daemons/clvmd/worker/cmq.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/activate/target.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/paths.h"
#include "lib/mirror/leg_placement.h"
#include "lib/mirror/vg_policy.h"

static void domains_send(const struct mir *mir)
{
	struct legs_placement placement = leg_placement_of(mir);
	struct cm_errmsg ignored;	/* the monitor repeats it */

	if (placement.id[0])
		(void)!legs_ctl_domains(CMIRRORD_SOCKET, mir->log_uuid, &placement, &ignored);
}

void work_read_policy_apply(const struct mir *mir)
{
	bool copies = vg_policy_copies_buffers(mir->tag);
	struct target_status status;
	struct cm_errmsg err;
	struct conf conf;

	domains_send(mir);
	target_status_by_uuid(mir->dm_uuid, &status);
	if (!status.leg_count || status.leg_count != mir->leg_count)
		return;
	if (target_set_copying(mir->dm_uuid, &status, copies, &err))
		work_say("log %s/%s: %s", mir->vg_name, mir->lv_name, err.text);
	conf_defaults(&conf);
	if (conf_read(CM_CONF_FILE, &conf, &err))
		work_say("log %s/%s has no preferred leg: %s", mir->vg_name, mir->lv_name,
			 err.text);
	for (uint32_t i = 0; i < mir->leg_count; i++)
		status.leg[i].policy = read_policy_of(mir, i, conf.preferred_pv_tag);
	if (target_set_policies(mir->dm_uuid, &status, &err))
		work_say("log %s/%s keeps its read policy: %s", mir->vg_name, mir->lv_name,
			 err.text);
}
