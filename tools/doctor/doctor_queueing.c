/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/doctor/doctor_queueing.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/queueing.h"
#include "lib/mirror/vg_policy.h"

static bool is_number(const struct object *object, const char *key)
{
	return isdigit((unsigned char)*object_get(object, key));
}

static void maps_judge(struct judge *j)
{
	struct names unlimited = { .count = 0 };

	if (fact_number(j->facts, SOURCE_CONF, "no_path_timeout") ||
	    fact_number(j->facts, SOURCE_QUEUEING, "kernel_timeout"))
		return;
	FACT_EACH(map, j->facts, SOURCE_QUEUEING, "map")
		if (!is_number(map, "retry"))
			names_add(&unlimited, object_get(map, "map"));
	if (unlimited.count)
		judge_raise(j, FINDING_MULTIPATH_QUEUES,
			    "multipath queues I/O without a limit on %s: a failed array would hang "
			    "mirrors and LVM commands\nset no_path_timeout in cmirror.conf and "
			    "restart clvmd, or run multipathd with a number for no_path_retry",
			    unlimited.text);
}

/* One reconnecting controller is enough to make a namespace queue: nvme_available_path(). */
static bool queues(const struct object *controller)
{
	return !nvme_fails_fast(object_get(controller, "fast_io_fail_tmo"),
				object_get(controller, "ctrl_loss_tmo"));
}

static bool gives_up(const struct object *controller)
{
	return is_number(controller, "ctrl_loss_tmo");
}

static struct names controllers_that(struct judge *j, bool (*test)(const struct object *))
{
	struct names found = { .count = 0 };

	FACT_EACH(controller, j->facts, SOURCE_QUEUEING, "controller") {
		const char *name = object_get(controller, "controller");

		/* A controller is listed once for each of its namespaces. */
		if (test(controller) &&
		    fact_find(j->facts, SOURCE_QUEUEING, "controller", name) == controller)
			names_add(&found, name);
	}
	return found;
}

static void controllers_judge(struct judge *j)
{
	struct names slow = controllers_that(j, queues), mortal = controllers_that(j, gives_up);

	if (slow.count)
		judge_raise(j, FINDING_NVME_QUEUES,
			    "fast_io_fail_tmo is off on %s: a failed array would hang mirrors and "
			    "LVM commands until ctrl_loss_tmo, despite no_path_timeout\nwrite the "
			    "seconds to /sys/class/nvme/NAME/fast_io_fail_tmo, and add a udev rule "
			    "for later connections", slow.text);
	if (mortal.count)
		judge_raise(j, FINDING_NVME_GIVES_UP,
			    "ctrl_loss_tmo is set on %s: after a longer outage, the kernel would "
			    "delete the controllers, and with them the devices\nwrite -1 to "
			    "/sys/class/nvme/NAME/ctrl_loss_tmo, and add a udev rule for later "
			    "connections; keep fast_io_fail_tmo set", mortal.text);
}

static const struct object *disk_of(const struct judge *j, const struct object *pv)
{
	char number[32];

	(void)snprintf(number, sizeof(number), "%s:%s", object_get(pv, "LVM2_PV_MAJOR"),
		       object_get(pv, "LVM2_PV_MINOR"));
	return fact_find(j->facts, SOURCE_QUEUEING, "disk", number);
}

static struct vg_policy policy_of(const struct object *pv)
{
	char *tags = strdup(object_get(pv, "LVM2_VG_TAGS"));
	struct vg_policy policy = { 0 };

	for (char *rest = tags; rest;)
		vg_policy_add_tag(&policy, strsep(&rest, ","));
	free(tags);
	return policy;
}

static void deadline_judge(struct judge *j, const char *vg, struct vg_policy policy,
			   unsigned int timeout_s)
{
	unsigned int wanted_s = timeout_s + DEADLINE_MARGIN_S;
	char fence_option[32] = "";

	if (!policy.io_deadline_s || policy.io_deadline_s >= wanted_s)
		return;
	/* As in setup, a node is given up only after both of its legs could have been. */
	if (policy.fence_after_s && policy.fence_after_s < 2 * wanted_s)
		(void)snprintf(fence_option, sizeof(fence_option), " --fence-after %u",
			       2 * wanted_s);
	judge_raise_for(j, FINDING_DEADLINE_SHORT, vg,
			"the deadline of %s is %u s, but the kernel repeats a lost command only "
			"after %u s: one lost frame can fail a leg\n"
			"cmirrorctl policy %s --io-deadline %u%s", vg, policy.io_deadline_s,
			timeout_s, vg, wanted_s, fence_option);
}

/* Warns of each limit that fails a leg for a fault which the storage would have survived. */
static void patience_judge(struct judge *j, const struct object *first_pv)
{
	const char *vg = object_get(first_pv, "LVM2_VG_NAME");
	unsigned int timeout_s = 0;
	struct names hasty = { .count = 0 };

	FACT_EACH(pv, j->facts, SOURCE_PVS, "LVM2_VG_NAME") {
		const struct object *disk = disk_of(j, pv);

		if (!disk || strcmp(object_get(pv, "LVM2_VG_NAME"), vg) != 0)
			continue;
		timeout_s = MAX(timeout_s, (unsigned int)object_number(disk, "command_timeout"));
		if (object_number(disk, "fails_at_once"))
			names_add(&hasty, object_get(pv, "LVM2_PV_NAME"));
	}
	if (hasty.count)
		judge_raise_for(j, FINDING_MULTIPATH_FAILS, vg,
				"multipath does not queue I/O on %s: a controller failover can "
				"fail its legs\nset no_path_retry to queue in multipath.conf, and "
				"no_path_timeout in cmirror.conf", hasty.text);
	if (timeout_s)
		deadline_judge(j, vg, policy_of(first_pv), timeout_s);
}

static void shared_vgs_judge(struct judge *j)
{
	FACT_EACH(pv, j->facts, SOURCE_PVS, "LVM2_VG_NAME")
		if (!strcmp(object_get(pv, "LVM2_VG_LOCK_TYPE"), "dlm") &&
		    pv == fact_find(j->facts, SOURCE_PVS, "LVM2_VG_NAME",
				    object_get(pv, "LVM2_VG_NAME")))
			patience_judge(j, pv);
}

void check_queueing(struct judge *j)
{
	if (!judge_wants(j, SOURCE_QUEUEING, "the multipath devices"))
		return;
	maps_judge(j);
	controllers_judge(j);
	shared_vgs_judge(j);
	judge_ok(j, "no multipath or NVMe device lacks a time limit");
}
