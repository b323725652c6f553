/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_queueing.c - devices that hold I/O too long while their array is down, or too briefly. */
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/queueing.h"
#include "lib/mirror/vg_policy.h"
#include "lib/report/rules/rules.h"

static void maps_judge(struct judge *j)
{
	struct names unlimited = {};

	EACH_OF(map, &j->facts->queueing, unlimited_map)
		names_add(&unlimited, map->text);
	if (unlimited.count && !j->facts->files.conf.no_path_timeout_s)
		judge_raise(j, FINDING_MULTIPATH_QUEUES, "multipath queues I/O without a limit on "
			    "%s: a failed array would hang mirrors and LVM commands\nset "
			    "no_path_timeout in cmirror.conf and restart clvmd, or run multipathd "
			    "with a number for no_path_retry", unlimited.text);
}

static void controllers_judge(struct judge *j)
{
	struct names slow = {}, mortal = {};

	EACH_OF(controller, &j->facts->queueing, controller) {
		if (controller->queues)
			names_add(&slow, controller->name);
		if (controller->gives_up)
			names_add(&mortal, controller->name);
	}
	if (slow.count)
		judge_raise(j, FINDING_NVME_QUEUES, "fast_io_fail_tmo is off on %s: a failed array "
			    "would hang mirrors and LVM commands until ctrl_loss_tmo, despite "
			    "no_path_timeout\nwrite the seconds to "
			    "/sys/class/nvme/NAME/fast_io_fail_tmo, and add a udev rule for later "
			    "connections", slow.text);
	if (mortal.count)
		judge_raise(j, FINDING_NVME_GIVES_UP, "ctrl_loss_tmo is set on %s: after a longer "
			    "outage, the kernel would delete the controllers, and with them the "
			    "devices\nwrite -1 to /sys/class/nvme/NAME/ctrl_loss_tmo, and add a "
			    "udev rule for later connections; keep fast_io_fail_tmo set",
			    mortal.text);
}

static void deadline_judge(struct judge *j, const struct vg_facts *vg, uint32_t timeout_s)
{
	uint32_t wanted_s = timeout_s + DEADLINE_MARGIN_S;
	char tags[sizeof(vg->tags)], fence_option[32] = "";
	struct vg_policy policy = {};

	memcpy(tags, vg->tags, sizeof(tags));
	for (char *rest = tags; rest;)
		vg_policy_add_tag(&policy, strsep(&rest, ","));
	if (!policy.io_deadline_s || policy.io_deadline_s >= wanted_s)
		return;
	/* As in setup, a node is given up only after both of its legs could have been. */
	if (policy.fence_after_s && policy.fence_after_s < 2 * wanted_s)
		(void)snprintf(fence_option, sizeof(fence_option), " --fence-after %u",
			       2 * wanted_s);
	judge_raise_for(j, FINDING_DEADLINE_SHORT, vg->name, "the deadline of %s is %u s, but the "
			"kernel repeats a lost command only after %u s: one lost frame can fail a "
			"leg\ncmirrorctl policy %s --io-deadline %u%s", vg->name,
			policy.io_deadline_s, timeout_s, vg->name, wanted_s, fence_option);
}

/* Warns of each limit that fails a leg for a fault which the storage would have survived. */
static void patience_judge(struct judge *j, const struct vg_facts *vg)
{
	struct names hasty = {};
	uint32_t timeout_s = 0;

	EACH_OF(disk, &j->facts->queueing, disk) {
		const struct pv_facts *pv = facts_pv(j->facts, disk->dev);

		if (!pv || strcmp(pv->vg, vg->name) != 0)
			continue;
		timeout_s = MAX(timeout_s, disk->command_timeout_s);
		if (disk->fails_at_once)
			names_add(&hasty, pv->name);
	}
	if (hasty.count)
		judge_raise_for(j, FINDING_MULTIPATH_FAILS, vg->name, "multipath does not queue "
				"I/O on %s: a controller failover can fail its legs\nset "
				"no_path_retry to queue in multipath.conf, and no_path_timeout in "
				"cmirror.conf", hasty.text);
	if (timeout_s)
		deadline_judge(j, vg, timeout_s);
}

void check_queueing(struct judge *j)
{
	if (!judge_wants(j, SECTION_QUEUEING, "the multipath devices"))
		return;
	maps_judge(j);
	controllers_judge(j);
	EACH_OF(vg, &j->facts->pvs, vg)
		if (vg->lock_type == LOCK_TYPE_DLM)
			patience_judge(j, vg);
	judge_ok(j, "no multipath or NVMe device lacks a time limit");
}
