/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_volumes.c - the mirrors and snapshots of this node, and what was put on them. */
#include <string.h>

#include "lib/report/rules/rules.h"

/* The view has one finding, with one remedy, for all legs that are out on an array. */
static bool is_in_view(const struct node_facts *facts, enum finding_id id)
{
	if (id == FINDING_LEG_OFFLINE)
		return view_has(facts, FINDING_ARRAY_OFFLINE) || view_has(facts, id);
	return id == FINDING_LEG_FAILED && (view_has(facts, FINDING_ARRAY_DOWN) ||
					    view_has(facts, FINDING_ARRAY_UNREACHABLE));
}

/* Returns whether it has left one to the view. */
static bool volumes_relay(struct judge *j, bool of_snapshots)
{
	bool has_left_one = false;

	EACH_OF(finding, &j->facts->volumes, finding) {
		enum finding_id id = finding_of(finding->kind);
		bool is_of_snapshot = id >= FINDING_SNAPSHOT_FILLING &&
				      id <= FINDING_SNAPSHOT_UNKNOWN;

		if (is_in_view(j->facts, id))
			has_left_one = true;
		else if (is_of_snapshot == of_snapshots)
			judge_relay(j, finding);
	}
	return has_left_one;
}

/* Returns whether one is parked, which says why it is suspended. */
static bool clvmd_mirrors_judge(struct judge *j)
{
	char subject[FACT_NAME_BYTES + 16];
	bool has_parked = false;

	EACH_OF(mirror, &j->facts->clvmd, mirror) {
		const char *name = mirror->name;

		(void)snprintf(subject, sizeof(subject), "%.260s:%u", name, own_nodeid(j->facts));
		has_parked |= mirror->is_parked;
		if (mirror->is_parked)
			judge_raise(j, FINDING_IO_HELD, "%s stays suspended because a disk is "
				    "missing\nbring the disk back, or lvconvert --repair %s", name,
				    name);
		if (mirror->is_active_elsewhere)
			judge_raise_for(j, FINDING_ACTIVE_ELSEWHERE, subject, "%s is active on "
					"other nodes, and not here\nunless that is intended: "
					"lvchange -aly %s", name, name);
	}
	return has_parked;
}

void check_mirrors(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	struct names active = {}, suspended = {};

	judge_view(j);
	if (volumes_relay(j, false))
		judge_skip(j, "legs have failed with their array; see above");
	EACH_OF(mirror, &facts->devices, mirror) {
		names_add(&active, mirror->name);
		if (mirror->is_suspended)
			names_add(&suspended, mirror->name);
	}
	if (!clvmd_mirrors_judge(j) && suspended.count)
		judge_raise(j, FINDING_SUSPENDED, "suspended, so that all I/O waits: %s\na change "
			    "takes seconds; if it lasts: journalctl -u clvmd; do not kill a "
			    "running command", suspended.text);
	if (active.count && !fact_is_known(facts, SECTION_CMIRRORD))
		judge_raise(j, FINDING_DAEMON_DOWN, "active without cmirrord: %s\nbring it back "
			    "soon: I/O may wait, and the others will have this node fenced",
			    active.text);
	if (!judge_needs(j, SECTION_CMIRRORD, "cmirrord") ||
	    !judge_wants(j, SECTION_VOLUMES, "the mirrors"))
		return;
	if (!facts->volumes.are_mirrors_known)
		judge_raise(j, FINDING_NOT_EXAMINED, "cmirrord has not described the mirrors\ntry "
			    "again");
	else if (facts->volumes.mirror_count)
		judge_ok(j, "%u active here, in sync", facts->volumes.mirror_count);
	judge_ok(j, "none is active here");
}

void check_snapshots(struct judge *j)
{
	const struct node_facts *facts = j->facts;

	(void)volumes_relay(j, true);
	/* Each active snapshot has a critical finding of its own. */
	if (daemon_runs(facts, DAEMON_CLVMD) && !daemon_runs(facts, DAEMON_CSNAPD) &&
	    !is_alone(facts))
		judge_raise(j, FINDING_CSNAPD_DOWN, "csnapd is not running");
	if (!judge_wants(j, SECTION_VOLUMES, "the snapshots"))
		return;
	if (facts->volumes.snapshot_count)
		judge_ok(j, "%u active here, valid", facts->volumes.snapshot_count);
	judge_ok(j, "none is active here");
}

/* ---- what lies on the mirrors ---- */

/* Whatever serves or repairs a mirror reads or writes there (hazard D10). */
static bool is_needed(const struct use_facts *use)
{
	static const char *const needed[] = {
		"/", "/etc", "/etc/lvm", "/usr", "/usr/local", "/var", "/var/lib", "/var/log",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(needed); i++)
		if (!strcmp(use->where, needed[i]))
			return true;
	return !strcmp(use->type, "swap");
}

static bool is_exclusive(const struct node_facts *facts, const char *name)
{
	EACH_OF(mirror, &facts->clvmd, mirror)
		if (!strcmp(mirror->name, name))
			return mirror->is_exclusive;
	return false;
}

static void cluster_mount_judge(struct judge *j, const struct use_facts *use)
{
	size_t vg_len = strcspn(use->mirror, "/");

	EACH_OF(vg, &j->facts->view, unfenced_vg)
		if (strlen(vg->text) == vg_len && !strncmp(vg->text, use->mirror, vg_len))
			judge_raise_for(j, FINDING_NO_FENCE_AFTER, vg->text, "%s (%s) hangs on all "
					"nodes if one loses the storage\ncmirrorctl policy %s "
					"--fence-after 60", use->where, use->type, vg->text);
}

static void use_judge(struct judge *j, const struct use_facts *use)
{
	const char *mirror = use->mirror;

	if (is_needed(use)) {
		judge_raise_for(j, FINDING_SYSTEM_ON_MIRROR, mirror, "%s%s is on %s: the daemons "
				"that serve the mirror can deadlock on it\nmove that to another "
				"device", strcmp(use->type, "swap") ? "" : "swap ", use->where,
				mirror);
	} else if (use->kind != USE_MOUNT) {
		/* systemd knows the cluster file systems for network file systems. */
		if (!use->is_clustered_type && use->waits_at_boot)
			judge_raise_for(j, FINDING_NO_NETDEV, mirror, "%s on %s is in /etc/fstab "
					"without _netdev: the boot waits for it and times out\nadd "
					"that option", use->where, mirror);
	} else if (use->is_clustered_type && !use->has_nolock) {
		cluster_mount_judge(j, use);
	} else if (!is_exclusive(j->facts, mirror)) {
		judge_raise_for(j, FINDING_LOCAL_FILE_SYSTEM, mirror, "%s (%s) on %s locks nothing "
				"in the cluster: a second mount destroys it\nuse GFS2 with "
				"lock_dlm, or OCFS2; for one node at a time: lvchange -aey "
				"--setautoactivation n", use->where, use->type, mirror);
	}
}

void check_mounts(struct judge *j)
{
	struct names mounted = {};

	/* Nothing can be mounted without quorum, which has a check of its own. */
	if (!lacks_quorum(j->facts))
		EACH_OF(point, &j->facts->fstab, unmounted)
			judge_raise(j, FINDING_NOT_MOUNTED, "%s is in /etc/fstab, and not mounted: "
				    "programs write to the local disk there\n%s", point->text,
				    finding_advice(FINDING_NOT_MOUNTED, NULL, point->text).text);
	if (!judge_wants(j, SECTION_DEVICES, "the devices"))
		return;
	EACH_OF(use, &j->facts->devices, use) {
		if (!is_alone(j->facts) || is_needed(use))
			use_judge(j, use);
		if (use->kind == USE_MOUNT)
			names_add(&mounted, use->where);
	}
	judge_ok(j, "on mirrors: %s", names_or_none(&mounted));
}
