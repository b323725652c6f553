/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_lvm.c - stock lvm: its configuration, locks, volume groups and commands. */
#include <string.h>

#include "lib/daemon/paths.h"
#include "lib/metadata/mir.h"
#include "tools/doctor/doctor_judge.h"

static bool conf_is(const struct judge *j, const char *key, const char *value)
{
	return fact_is(j->facts, SOURCE_LVM_CONF, key, value);
}

void check_lvm_conf(struct judge *j)
{
	static const struct {
		const char *key, *bad, *good;
	} crippling[] = {
		{ "activation", "0", "1" }, { "test", "1", "0" },
		{ "metadata_read_only", "1", "0" },
	};
	const struct fact *fact = &j->facts->of[SOURCE_LVM_CONF];

	if (fact->state != FACT_GOT) {
		judge_raise(j, FINDING_LVM_CONF,
			    "cannot read the LVM configuration: %s\nlvmconfig --validate",
			    fact->why);
		return;
	}
	if (conf_is(j, "use_lvmlockd", "0") && !judge_is_alone(j))
		judge_raise(j, FINDING_LVM_CONF,
			    "global/use_lvmlockd is 0: lvm knows no shared VGs\nset it to 1 on "
			    "every node");
	for (size_t i = 0; i < CM_ARRAY_COUNT(crippling); i++)
		if (conf_is(j, crippling[i].key, crippling[i].bad))
			judge_raise(j, FINDING_LVM_CONF,
				    "global/%s is %s: mirrors cannot be created or repaired\nset "
				    "it to %s", crippling[i].key, crippling[i].bad,
				    crippling[i].good);
	if (conf_is(j, "locking_type", "3"))
		judge_raise_for(j, FINDING_LVM_SETTING, "locking_type",
				"global/locking_type = 3 is an LVM 2.02 setting, and locks nothing "
				"in the cluster\nremove it; lvmlockd does that now");
	if (conf_is(j, "monitoring", "0"))
		judge_raise_for(j, FINDING_LVM_SETTING, "monitoring",
				"activation/monitoring is 0: when a disk dies, a repair requires "
				"manual action\nset it to 1");
	if (conf_is(j, "scan_lvs", "1") && conf_is(j, "ignore_lvm_mirrors", "0"))
		judge_raise_for(j, FINDING_LVM_SETTING, "ignore_lvm_mirrors",
				"LVM scans mirrors for labels, and hangs on one that needs repair\n"
				"set devices/ignore_lvm_mirrors to 1");
	judge_ok(j, "%s", *fact_get(j->facts, SOURCE_LVM_CONF, "volume_list") ?
		 "activation/volume_list limits what is active here" : "no setting prevents "
								       "activation or repair");
}

/* ---- locks ---- */

static void lockspace_judge(struct judge *j, const char *vg)
{
	const struct object *lockspace = fact_find(j->facts, SOURCE_LVMLOCKD, "vg_name", vg);
	/* One that has stopped stays on the list for a while. */
	bool is_stopped = !lockspace || object_number(lockspace, "thread_stop") ||
			  object_number(lockspace, "thread_done");
	bool has_failed = lockspace && object_number(lockspace, "create_fail");
	char in_kernel[160];

	(void)snprintf(in_kernel, sizeof(in_kernel), "lvm_%s", vg);
	if ((!lockspace || has_failed) &&
	    fact_find(j->facts, SOURCE_LOCKSPACES, "lockspace", in_kernel))
		judge_raise(j, FINDING_LOCKS_LOST,
			    "the locks of VG %s belong to an lvmlockd that has ended\nstop what "
			    "uses its LVs here, and reboot this node", vg);
	else if (is_stopped && !has_failed && judge_process(j, "pacemakerd") &&
		 fact_find(j->facts, SOURCE_MACHINE, "pacemaker_vg", vg))
		return;		/* LVM-activate starts it where it runs an LV */
	else if (is_stopped || has_failed)
		judge_raise(j, FINDING_VG_UNLOCKED,
			    "the locks of VG %s are not started: no mirror of it can be activated "
			    "on all nodes\nvgchange --lockstart %s", vg, vg);
	else if (object_number(lockspace, "kill_vg") || object_number(lockspace, "drop_vg"))
		judge_raise(j, FINDING_LOCKS_LOST,
			    "lvmlockd has given up the locks of VG %s\ndeactivate its LVs here; "
			    "lvmlockctl --drop %s; vgchange --lockstart %s", vg, vg, vg);
	else if (!object_number(lockspace, "create_done"))
		judge_raise(j, FINDING_LOCKS_BLOCKED,
			    "the locks of VG %s are still being started\nthat waits for quorum and "
			    "fencing", vg);
}

static bool has_crashed(struct judge *j)
{
	if (!fact_is_got(j->facts, SOURCE_PROCESSES) || judge_process(j, "lvmlockd") ||
	    fact_is_got(j->facts, SOURCE_LVMLOCKD))
		return false;
	FACT_EACH(space, j->facts, SOURCE_LOCKSPACES, "lockspace")
		if (!strncmp(object_get(space, "lockspace"), "lvm_", 4))
			return true;
	return false;
}

void check_lvmlockd(struct judge *j)
{
	static const struct daemon lvmlockd = {
		"lvmlockd", "lvmlockd", SOURCE_LVMLOCKD,
		"it waits for the DLM, if that has a problem; do not kill it while LVs are active",
		false,
	};
	struct names started = { .count = 0 };

	if (!judge_needs_cluster(j))
		return;
	if (has_crashed(j) && !judge_pacemaker_owns_locks(j)) {
		judge_raise(j, FINDING_DAEMON_DOWN,
			    "lvmlockd does not run, and a new one cannot take over its locks\nstop "
			    "what uses shared LVs here, and reboot this node");
		return;
	}
	if (!judge_daemon(j, &lvmlockd))
		return;
	FACT_EACH(vg, j->facts, SOURCE_VGS, "LVM2_VG_NAME")
		if (!strcmp(object_get(vg, "LVM2_VG_LOCK_TYPE"), "dlm"))
			lockspace_judge(j, object_get(vg, "LVM2_VG_NAME"));
	FACT_EACH(info, j->facts, SOURCE_LVMLOCKD, "info")
		if (*object_get(info, "vg_name"))
			names_add(&started, object_get(info, "vg_name"));
	judge_ok(j, "locks started: %s", started.count ? started.text : "none");
}

/* ---- volume groups ---- */

#define DISKS_CURE	"check their paths, `lvm lvmdevices` and devices/filter in lvm.conf"

/* Not vg_missing_pv_count, which includes a PV that has returned and is still flagged. */
static unsigned int unseen_count(const struct judge *j, const char *vg)
{
	unsigned int count = 0;

	FACT_EACH(pv, j->facts, SOURCE_PVS, "LVM2_VG_NAME")
		count += !strcmp(object_get(pv, "LVM2_VG_NAME"), vg) &&
			 *object_get(pv, "LVM2_PV_NAME") != '/';
	return count;
}

/* As for an array that was taken offline. */
static bool view_explains_missing(const struct judge *j)
{
	bool explains = false;

	FACT_EACH(problem, j->facts, SOURCE_HEALTH, "problem") {
		enum finding_id id = finding_of(object_get(problem, "problem"));

		if (id == FINDING_ARRAY_DOWN || id == FINDING_ARRAY_UNREACHABLE)
			return false;
		explains |= id == FINDING_PV_MARKED_MISSING || id == FINDING_LEG_FAILED ||
			    (finding_class(id) == CLASS_ROUTINE && id != FINDING_RESTART_PENDING);
	}
	return explains;
}

/* Returns whether it can have clustered mirrors. */
static bool vg_judge(struct judge *j, const struct object *vg)
{
	const char *name = object_get(vg, "LVM2_VG_NAME");
	const char *type = object_get(vg, "LVM2_VG_LOCK_TYPE");
	const char *o2cb = fact_get(j->facts, SOURCE_HEARTBEAT, "cluster");
	const char *ours = *o2cb ? o2cb : fact_get(j->facts, SOURCE_CMAP, "totem.cluster_name");
	const char *its = strchr(object_get(vg, "LVM2_VG_LOCK_ARGS"), ':');	/* "1.0.0:NAME" */

	if (!strcmp(type, "sanlock"))
		judge_raise_for(j, FINDING_SANLOCK, name,
				"VG %s has sanlock locks, and can have no clustered mirror\nfor "
				"these: vgchange --locktype none %s; vgchange --locktype dlm %s",
				name, name, name);
	if (strcmp(type, "dlm"))
		return false;
	if (its && *ours && strcmp(its + 1, ours))
		judge_raise(j, FINDING_VG_FOREIGN,
			    "VG %s belongs to cluster %s, but this is %s\nto move it here: "
			    "lvmlockd(8), \"Changing dlm cluster name\"", name, its + 1, ours);
	if (unseen_count(j, name) && !view_explains_missing(j))
		judge_raise(j, FINDING_PV_MISSING,
			    "this node does not see %u of the disks of VG %s\n" DISKS_CURE "; if "
			    "permanently lost: lvconvert --repair, vgreduce --removemissing",
			    unseen_count(j, name), name);
	return true;
}

void check_vgs(struct judge *j)
{
	struct names shared = { .count = 0 };
	const char *name;

	if (!judge_needs(j, SOURCE_LVM_CONF, "lvm"))
		return;
	if (j->facts->of[SOURCE_VGS].state == FACT_STUCK ||
	    j->facts->of[SOURCE_PVS].state == FACT_STUCK) {
		judge_raise(j, FINDING_PV_HUNG,
			    "lvm gets no answer from a disk\nfind the path that hangs (dmesg, "
			    "multipath -ll), or a device on one that is suspended (dmsetup info "
			    "-c)");
		return;
	}
	if (!judge_wants(j, SOURCE_VGS, "the volume groups") ||
	    !judge_wants(j, SOURCE_PVS, "the PVs"))
		return;
	FACT_EACH(vg, j->facts, SOURCE_VGS, "LVM2_VG_NAME")
		if (vg_judge(j, vg))
			names_add(&shared, object_get(vg, "LVM2_VG_NAME"));
	FACT_EACH(info, j->facts, SOURCE_LVMLOCKD, "info") {
		name = object_get(info, "vg_name");
		if (*name && !fact_find(j->facts, SOURCE_VGS, "LVM2_VG_NAME", name))
			judge_raise(j, FINDING_PV_MISSING,
				    "this node sees none of the disks of VG %s\n" DISKS_CURE, name);
	}
	FACT_EACH(lv, j->facts, SOURCE_HALF_MADE, "LVM2_LV_FULL_NAME")
		judge_raise(j, FINDING_LV_INCOMPLETE,
			    "%s is incomplete (tag " MIR_TAG_NEW "), and is not activated\nif no "
			    "command is running: repeat an interrupted lvchange --resync; after an "
			    "interrupted lvcreate, run lvremove",
			    object_get(lv, "LVM2_LV_FULL_NAME"));
	if (!shared.count && j->findings->count == j->first && !judge_is_alone(j))
		judge_raise(j, FINDING_NO_VG,
			    "this node sees no shared VG\nvgcreate --shared; if there are disks "
			    "with one, " DISKS_CURE);
	judge_ok(j, "shared: %s", shared.count ? shared.text : "none");
}

/* ---- commands ---- */

void check_commands(struct judge *j)
{
	struct names others = { .count = 0 };
	const struct object *first = NULL;

	if (!judge_wants(j, SOURCE_COMMANDS, "PATH"))
		return;
	FACT_EACH(command, j->facts, SOURCE_COMMANDS, "command") {
		if (object_number(command, "is_ours"))
			continue;
		names_add(&others, object_get(command, "command"));
		first = first ? first : command;
	}
	if (first)
		judge_raise(j, FINDING_PLAIN_COMMANDS,
			    "%s in PATH is %s%s%s\nput " CM_SBIN_DIR " first in PATH, and type "
			    "hash -r; if they are plain LVM there too, reinstall cmirror",
			    object_get(first, "command"),
			    *object_get(first, "path") ? "not ours: " : "not found",
			    object_get(first, "path"),
			    others.count > 1 ? "; so are related commands" : "");
	judge_ok(j, "%s and the related commands are those of "
		 "cmirror", fact_get(j->facts, SOURCE_COMMANDS, "path"));
}
