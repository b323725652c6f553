/* SPDX-License-Identifier: GPL-2.0-only */
/* rules_lvm.c - LVM's version, configuration, locks, VGs and commands. */
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/lvm/lvm_version.h"
#include "lib/metadata/mir.h"
#include "lib/report/rules/rules.h"

#define FIND_DISKS "check their paths, `lvm lvmdevices` and devices/filter in lvm.conf"

void check_lvm_version(struct judge *j)
{
	const char *text = j->facts->lvm_version.text;
	uint32_t version = lvm_version_parse(text);
	char losses[FACT_TEXT_BYTES] = "", number[33];

	/* The check of lvm.conf reports an lvm that does not run at all. */
	if (!*text && (!judge_needs(j, SECTION_LVM_CONF, "lvm") ||
		       !judge_wants(j, SECTION_LVM_VERSION, "lvm version")))
		return;
	for (enum lvm_feature feature = 0; feature < LVM_FEATURE_COUNT; feature++)
		if (lvm_feature_loss(feature) && !lvm_version_has(version, feature))
			(void)snprintf(losses + strlen(losses), sizeof(losses) - strlen(losses),
				       "; %s", lvm_feature_loss(feature));
	(void)snprintf(number, sizeof(number), "%.*s", (int)strcspn(text, "( "), text);
	if (lvm_version_is_tested(version))
		judge_ok(j, "%s is tested%s", number, losses);
	else
		judge_raise_for(j, FINDING_LVM_UNTESTED, number, "LVM %s is untested with this "
				"release of cmirror%s\nrun cmirror-test before relying on it; the "
				"tested versions are " LVM_VERSIONS_TESTED, number, losses);
}

static void crippling_judge(struct judge *j, const char *key, bool value, bool wanted)
{
	if (value != wanted)
		judge_raise(j, FINDING_LVM_CONF, "global/%s is %d: mirrors cannot be created or "
			    "repaired\nset it to %d", key, value, wanted);
}

void check_lvm_conf(struct judge *j)
{
	const struct lvm_conf_facts *conf = &j->facts->lvm_conf;

	if (!fact_is_known(j->facts, SECTION_LVM_CONF)) {
		judge_raise(j, FINDING_LVM_CONF, "cannot read the LVM configuration: %s\n"
			    "lvmconfig --validate", j->facts->status[SECTION_LVM_CONF].why);
		return;
	}
	if (!conf->use_lvmlockd && !is_alone(j->facts))
		judge_raise(j, FINDING_LVM_CONF, "global/use_lvmlockd is 0: lvm knows no shared "
			    "VGs\nset it to 1 on every node");
	crippling_judge(j, "activation", conf->activation, true);
	crippling_judge(j, "test", conf->test, false);
	crippling_judge(j, "metadata_read_only", conf->metadata_read_only, false);
	if (conf->has_cluster_locking_type)
		judge_raise_for(j, FINDING_LVM_SETTING, "locking_type", "global/locking_type = 3 "
				"is an LVM 2.02 setting, and locks nothing in the cluster\nremove "
				"it; lvmlockd does that now");
	if (!conf->monitoring)
		judge_raise_for(j, FINDING_LVM_SETTING, "monitoring", "activation/monitoring is 0: "
				"when a disk dies, a repair requires manual action\nset it to 1");
	if (conf->scans_mirrors)
		judge_raise_for(j, FINDING_LVM_SETTING, "ignore_lvm_mirrors", "LVM scans mirrors "
				"for labels, and hangs on one that needs repair\nset "
				"devices/ignore_lvm_mirrors to 1");
	judge_ok(j, "%s", conf->has_volume_list ?
		 "activation/volume_list limits what is active here" :
		 "no setting prevents activation or repair");
}

/* ---- locks ---- */

/* Returns the VG of a lockspace, or NULL if it has none. */
static const char *vg_of(const struct lockspace_facts *lockspace)
{
	if (strncmp(lockspace->name, "lvm_", strlen("lvm_")) != 0 ||
	    !strcmp(lockspace->name, "lvm_global"))
		return NULL;
	return lockspace->name + strlen("lvm_");
}

/* LVM-activate starts a VG where it runs an LV. */
static bool is_resource(const struct node_facts *facts, const char *vg)
{
	EACH_OF(resource, &facts->files, resource)
		if (!strcmp(resource->volume.vg, vg))
			return true;
	return false;
}

void check_lvmlockd(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	struct names started = {};

	if (!judge_needs_cluster(j) || !judge_daemon(j, DAEMON_LVMLOCKD))
		return;
	/* That is also so for a moment while a VG starts or stops. */
	EACH_OF(vg, &facts->lvmlockd, unserved)
		judge_raise(j, facts->is_patient ? FINDING_LOCKS_LOST : FINDING_LOCKS_BLOCKED,
			    "lvmlockd does not serve the lockspace of VG %s\nif this lasts, stop "
			    "what uses its LVs on the node, and reboot the node", vg->text);
	EACH_OF(vg, &facts->pvs, vg)
		if (vg->lock_type == LOCK_TYPE_DLM && fact_is_known(facts, SECTION_KERNEL) &&
		    !has_lockspace(facts, "lvm_", vg->name) && !is_resource(facts, vg->name))
			judge_raise(j, FINDING_VG_STOPPED, "the locks of VG %s are not started: no "
				    "mirror of it can be activated on all nodes", vg->name);
	judge_upgrade(j, DAEMON_LVMLOCKD);
	EACH_OF(lockspace, &facts->kernel, lockspace)
		if (vg_of(lockspace))
			names_add(&started, vg_of(lockspace));
	judge_ok(j, "locks started: %s", names_or_none(&started));
}

/* ---- volume groups ---- */

/* The view knows whether other nodes see a PV, and so has the better advice. */
static bool view_explains_missing(const struct node_facts *facts)
{
	static const enum finding_id ids[] = {
		FINDING_ARRAY_DOWN, FINDING_ARRAY_UNREACHABLE, FINDING_ARRAY_OFFLINE,
		FINDING_VG_MISSING, FINDING_PV_MARKED_MISSING, FINDING_LEG_FAILED,
		FINDING_LEG_OFFLINE, FINDING_INACTIVE_STALE, FINDING_RESYNCING, FINDING_PAUSED,
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(ids); i++)
		if (view_has(facts, ids[i]))
			return true;
	return false;
}

static void shared_vg_judge(struct judge *j, const struct vg_facts *vg)
{
	const struct node_facts *facts = j->facts;
	const char *ours = *facts->heartbeat.cluster ? facts->heartbeat.cluster :
						       facts->corosync.cluster.name;
	const char *its = strchr(vg->lock_args, ':');	/* "1.0.0:NAME" */

	if (its && *ours && strcmp(its + 1, ours) != 0)
		judge_raise(j, FINDING_VG_FOREIGN, "VG %s belongs to cluster %s, but this is %s\n"
			    "to move it here: lvmlockd(8), \"Changing dlm cluster name\"", vg->name,
			    its + 1, ours);
	if (vg->missing_count && !view_explains_missing(facts))
		judge_raise(j, FINDING_PV_MISSING, "this node does not see %u of the disks of VG "
			    "%s\n" FIND_DISKS "; if they are lost for good: cmirrorctl replace %s "
			    "missing", vg->missing_count, vg->name, vg->name);
}

static struct names shared_vgs_judge(struct judge *j)
{
	struct names shared = {};

	EACH_OF(vg, &j->facts->pvs, vg) {
		if (vg->lock_type == LOCK_TYPE_SANLOCK)
			judge_raise_for(j, FINDING_SANLOCK, vg->name, "VG %s has sanlock locks, "
					"and can have no clustered mirror\nfor these: vgchange "
					"--locktype none %s; vgchange --locktype dlm %s", vg->name,
					vg->name, vg->name);
		if (vg->lock_type != LOCK_TYPE_DLM)
			continue;
		shared_vg_judge(j, vg);
		names_add(&shared, vg->name);
	}
	return shared;
}

void check_vgs(struct judge *j)
{
	const struct node_facts *facts = j->facts;
	struct names shared;

	judge_view(j);
	if (!judge_needs(j, SECTION_LVM_CONF, "lvm"))
		return;
	if (facts->status[SECTION_PVS].state == FACT_STUCK) {
		judge_raise(j, FINDING_PV_HUNG, "lvm gets no answer from a disk\nfind the path "
			    "that hangs (dmesg, multipath -ll), or a device on one that is "
			    "suspended (dmsetup info -c)");
		return;
	}
	if (!judge_wants(j, SECTION_PVS, "the volume groups"))
		return;
	shared = shared_vgs_judge(j);
	EACH_OF(lockspace, &facts->kernel, lockspace)
		if (vg_of(lockspace) && !facts_vg(facts, vg_of(lockspace)))
			judge_raise(j, FINDING_PV_MISSING, "this node sees none of the disks of VG "
				    "%s\n" FIND_DISKS, vg_of(lockspace));
	EACH_OF(lv, &facts->lvs, lv)
		if (lv->is_incomplete)
			judge_raise(j, FINDING_LV_INCOMPLETE, "%s/%s is incomplete (tag "
				    MIR_TAG_NEW "), and is not activated\nif no command is "
				    "running: repeat an interrupted lvchange --resync; after an "
				    "interrupted lvcreate, run lvremove", lv->vg, lv->name);
	if (!shared.count && j->findings->finding_count == j->first && !is_alone(facts))
		judge_raise(j, FINDING_NO_VG, "this node sees no shared VG");
	judge_ok(j, "shared: %s", names_or_none(&shared));
}

/* ---- commands ---- */

void check_commands(struct judge *j)
{
	const struct command_facts *first = NULL;
	uint32_t count = 0;

	if (!judge_wants(j, SECTION_HOST, "PATH"))
		return;
	EACH_OF(command, &j->facts->host, command)
		if (!command->is_ours && !count++)
			first = command;
	if (first)
		judge_raise(j, FINDING_PLAIN_COMMANDS, "%s in PATH is %s%s%s\nput " CM_SBIN_DIR
			    " first in PATH, and type hash -r; if they are plain LVM there too, "
			    "reinstall cmirror", first->name,
			    *first->path ? "not ours: " : "not found", first->path,
			    count > 1 ? "; so are related commands" : "");
	judge_ok(j, "%s and the related commands are those of cmirror",
		 j->facts->host.command[0].path);
}
