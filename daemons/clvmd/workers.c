/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/workers.h"

#include <string.h>

#include "daemons/clvmd/kinds/snapshot_kind.h"
#include "daemons/clvmd/kinds/snapshot_trim.h"
#include "daemons/clvmd/metadata/checkpoint_peers.h"
#include "daemons/clvmd/metadata/commit_check.h"
#include "daemons/clvmd/metadata/late_writes.h"
#include "daemons/clvmd/metadata/suspect_snapshots.h"
#include "daemons/clvmd/metadata/vg_commit.h"
#include "daemons/clvmd/metadata/work_redundancy.h"
#include "daemons/clvmd/monitor/monitor.h"
#include "daemons/clvmd/scrub/pace.h"
#include "daemons/clvmd/scrub/replicas.h"
#include "daemons/clvmd/survey/shared_vgs.h"
#include "daemons/clvmd/survey/survey.h"
#include "daemons/clvmd/transaction/lv_witness.h"
#include "daemons/clvmd/transaction/plain_lvm.h"
#include "daemons/clvmd/transaction/transaction.h"
#include "daemons/clvmd/worker/heal_pause.h"
#include "daemons/clvmd/worker/lun_peers.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/vg_devices.h"
#include "daemons/clvmd/worker/work_command.h"
#include "daemons/clvmd/worker/work_pool.h"
#include "daemons/clvmd/worker/work_witness.h"

static const struct work_ops *const workers[] = {
	/* This node's part in an operation */
	&work_up_ops, &work_down_ops, &work_refresh_ops, &work_initlog_ops, &work_change_ops,
	&work_take_over_ops, &work_hand_over_ops,
	/* The leader's part */
	&work_resolve_ops, &work_commit_ops,
	/* Recovery */
	&work_monitor_ops, &work_scan_ops, &work_sweep_ops, &work_repair_ops, &work_rewrite_ops,
	&work_marks_ops, &work_checkpoint_ops, &work_checkpoint_seen_ops,
	/* Thin pools */
	&work_pool_ops, &work_pool_growth_ops, &work_pool_support_ops,
	/* The cluster view */
	&work_survey_ops, &work_vg_forget_ops, &work_known_vgs_ops, &work_vg_starting_ops,
	&work_vg_fate_ops,
	/* Requests of other nodes, and of commands */
	&work_confirm_ops, &work_redundancy_ops, &work_witness_ops, &work_visible_pvs_ops,
	&work_metadata_seen_ops, &work_snapshot_mark_ops, &work_snapshot_invalidate_ops,
	&work_scrub_record_ops, &work_scrub_digest_ops, &work_scrub_load_ops,
	&work_scrub_suspects_ops, &work_origin_trim_ops,
	&work_commit_check_ops, &work_force_metadata_ops, &work_heal_yield_ops,
	&work_lv_devices_ops, &work_rollback_ops, &work_unlocked_rollback_ops,
	&work_leg_change_ops, &work_lv_witness_ops, &work_copy_query_ops,
	&work_late_writes_ops, &work_lv_use_ops, &work_command_ops, &work_lv_open_ops,
	&work_pv_identity_ops, &work_accept_pv_ops, &work_vg_commit_ops, &work_finish_ops,
	&work_report_ops,
};

const struct work_ops *worker_find(const char *verb)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(workers); i++)
		if (!strcmp(workers[i]->verb, verb))
			return workers[i];
	return NULL;
}
