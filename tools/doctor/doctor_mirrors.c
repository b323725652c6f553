/* SPDX-License-Identifier: GPL-2.0-only */
/* doctor_mirrors.c - the mirrors of this node, and what was put on them. */
#include <inttypes.h>
#include <string.h>

#include "tools/doctor/doctor_judge.h"

#define REPAIR_CURE	"restore its path; if the disk is lost: lvconvert --repair %s"

/* Then the advice of SOURCE_LEGS describes its failed legs. @object is a log or a member. */
static bool is_degraded(const struct judge *j, const struct object *object)
{
	return fact_find(j->facts, SOURCE_LEGS, "degraded", object_get(object, "log"));
}

static void member_judge(struct judge *j, const char *name, const struct object *member,
			 bool is_wait_explained)
{
	const char *node = object_get(member, "name");

	if (object_number(member, "log_failed"))
		judge_raise(j, FINDING_LOG_FAILED, "%s: the log has failed on %s\n" REPAIR_CURE,
			    name, node, name);
	if (is_wait_explained)
		return;
	if (object_number(member, "gone"))
		judge_raise(j, FINDING_RECOVERY_WAITING,
			    "%s: recovery waits because %s left the membership\nstart cmirrord "
			    "there; if the node is dead, it has to be fenced", name, node);
	else if (object_number(member, "needs_resume"))
		judge_raise(j, FINDING_RECOVERY_WAITING,
			    "%s: recovery waits for clvmd on %s\nif that lasts: start it there",
			    name, node);
}

static void state_judge(struct judge *j, const char *name, const struct object *log)
{
	const char *state = object_get(log, "state"), *why = object_get(log, "why");
	uint64_t count = object_number(log, "region_count");
	uint64_t in_sync = object_number(log, "in_sync_count");
	bool is_paused = object_number(log, "paused");
	const struct object *device = fact_find(j->facts, SOURCE_DEVICES, "mirror",
						object_get(log, "name"));

	if (!strcmp(state, "idle") && device && object_number(device, "is_suspended"))
		return;	/* said below */
	if (!strcmp(state, "failed") || !strcmp(state, "refused"))
		judge_raise(j, FINDING_MIRROR_FAILED,
			    "%s is %s, and its writes wait%s%s\ncmirrorctl log has more; when the "
			    "cause is gone: lvchange --refresh %s", name, state, *why ? ": " : "",
			    why, name);
	else if (strcmp(state, "active"))
		judge_raise(j, FINDING_MIRROR_WAITING,
			    "%s is %s%s%s\nif that lasts: cmirrorctl log", name, state,
			    *why ? ": " : "", why);
	else if (strstr(object_get(log, "warning"), "writes are held"))
		judge_raise(j, FINDING_IO_HELD,
			    "%s: writes are held until its table is reloaded\nlvchange --refresh "
			    "%s", name, name);
	else if (in_sync < count)
		judge_raise(j, is_paused ? FINDING_PAUSED : FINDING_RESYNCING,
			    "%s: %" PRIu64 " of %" PRIu64 " regions are not in sync, and depend on "
			    "one leg\n%s", name, count - in_sync, count,
			    is_paused ?
			    "copying is paused: cmirrorctl resync resume" :
			    "cmirrorctl status shows the progress");
	else if (is_degraded(j, log) && !fact_find(j->facts, SOURCE_LEGS, "advised", name))
		judge_raise(j, FINDING_RESYNCING,
			    "%s: a leg is rebuilding\ncmirrorctl status shows the progress", name);
}

static void wait_judge(struct judge *j, const char *name, const struct object *log)
{
	const char *cause = object_get(log, "wait_cause");
	bool needs_action = !strcmp(cause, "machine-replaced") || !strcmp(cause, "legs-differ");

	if (!strcmp(cause, "leg-failed") && is_degraded(j, log))
		return;
	if (*cause && strcmp(cause, "paused"))	/* state_judge() reports a pause */
		judge_raise(j, needs_action ? FINDING_RECOVERY_BLOCKED : FINDING_RECOVERY_WAITING,
			    "%s: recovery waits: %s\n%s", name, object_get(log, "wait_reason"),
			    object_get(log, "wait_remedy"));
}

static unsigned int logs_judge(struct judge *j)
{
	unsigned int count = 0;
	struct lv_name name;

	FACT_EACH(log, j->facts, SOURCE_CMIRRORD, "log") {
		name = lv_name_of(log);
		FACT_EACH(member, j->facts, SOURCE_CMIRRORD, "member")
			if (!strcmp(object_get(member, "log"), object_get(log, "log")))
				member_judge(j, name.text, member, *object_get(log, "wait_cause"));
		state_judge(j, name.text, log);
		wait_judge(j, name.text, log);
		count++;
	}
	return count;
}

/* Returns whether one is parked, which says why it is suspended. */
static bool clvmd_judge(struct judge *j)
{
	char subject[SUBJECT_BYTES];
	const char *vg, *lv;

	FACT_EACH(mirror, j->facts, SOURCE_CLVMD, "mirror") {
		vg = object_get(mirror, "vg");
		lv = object_get(mirror, "lv");
		(void)snprintf(subject, sizeof(subject), "%s/%s:%s", vg, lv, judge_nodeid(j));
		if (object_number(mirror, "parked"))
			judge_raise(j, FINDING_IO_HELD,
				    "%s/%s stays suspended because a disk is missing\nbring the "
				    "disk back, or lvconvert --repair %s/%s", vg, lv, vg, lv);
		if (!object_number(mirror, "active") && !strcmp(object_get(mirror, "scope"), "all"))
			judge_raise_for(j, FINDING_ACTIVE_ELSEWHERE, subject,
					"%s/%s is active on other nodes, and not here\nunless that "
					"is intended: lvchange -aly %s/%s", vg, lv, vg, lv);
	}
	return fact_find(j->facts, SOURCE_CLVMD, "parked", "1");
}

void check_mirrors(struct judge *j)
{
	struct names active = { .count = 0 }, suspended = { .count = 0 };
	unsigned int count;

	FACT_EACH(advice, j->facts, SOURCE_LEGS, "advised")
		judge_relay(j, object_get(advice, "advised"), advice);
	count = logs_judge(j);
	FACT_EACH(alarm, j->facts, SOURCE_ALARMS, "alarm")
		judge_raise(j, finding_of_alarm(object_get(alarm, "alarm")), "%s: %s\n%s",
			    object_get(alarm, "lv"), object_get(alarm, "text"),
			    object_get(alarm, "remedy"));
	FACT_EACH(mirror, j->facts, SOURCE_DEVICES, "mirror") {
		names_add(&active, lv_name(object_get(mirror, "mirror")).text);
		if (object_number(mirror, "is_suspended"))
			names_add(&suspended, lv_name(object_get(mirror, "mirror")).text);
	}
	if (!clvmd_judge(j) && suspended.count)
		judge_raise(j, FINDING_SUSPENDED,
			    "suspended, so that all I/O waits: %s\na change takes seconds; if it "
			    "lasts: journalctl -u clvmd; do not kill a running command",
			    suspended.text);
	if (active.count && !fact_is_got(j->facts, SOURCE_CMIRRORD))
		judge_raise(j, FINDING_DAEMON_DOWN,
			    "active without cmirrord: %s\nbring it back soon: I/O may wait, and "
			    "the others will have this node fenced", active.text);
	if (!judge_needs(j, SOURCE_CMIRRORD, "cmirrord"))
		return;
	(void)judge_wants(j, SOURCE_LEGS, "the legs");
	if (count)
		judge_ok(j, "%u active here, in sync", count);
	judge_ok(j, "none is active here");
}

/* ---- what lies on them ---- */

/* Whatever serves or repairs a mirror reads or writes there (hazard D10). */
static bool is_needed(const struct object *use)
{
	static const char *const needed[] = {
		"/", "/etc", "/etc/lvm", "/usr", "/usr/local", "/var", "/var/lib", "/var/log",
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(needed); i++)
		if (!strcmp(object_get(use, "where"), needed[i]))
			return true;
	return !strcmp(object_get(use, "type"), "swap");
}

static bool is_exclusive(const struct judge *j, const char *name)
{
	char its[sizeof(struct lv_name)];

	FACT_EACH(mirror, j->facts, SOURCE_CLVMD, "mirror") {
		(void)snprintf(its, sizeof(its), "%s/%s", object_get(mirror, "vg"),
			       object_get(mirror, "lv"));
		if (!strcmp(its, name))
			return object_number(mirror, "exclusive");
	}
	return false;
}

static void use_judge(struct judge *j, const struct object *use)
{
	const char *where = object_get(use, "where"), *type = object_get(use, "type");
	const char *options = object_get(use, "options");
	const struct lv_name mirror = lv_name(object_get(use, "on"));
	const char *on = mirror.text;
	bool is_clustered = !strcmp(type, "gfs2") || !strcmp(type, "ocfs2");

	if (is_needed(use)) {
		judge_raise_for(j, FINDING_SYSTEM_ON_MIRROR, on,
				"%s%s is on %s: the daemons that serve the mirror can deadlock on "
				"it\nmove that to another device",
				strcmp(type, "swap") ? "" : "swap ", where, on);
	} else if (strcmp(object_get(use, "use"), "mount")) {
		/* systemd knows these two for network file systems. */
		if (!is_clustered && !strstr(options, "_netdev") && !strstr(options, "noauto"))
			judge_raise_for(j, FINDING_NO_NETDEV, on,
					"%s on %s is in /etc/fstab without _netdev: the boot waits "
					"for it and times out\nadd that option", where, on);
	} else if (!is_clustered || strstr(options, "lock_nolock")) {
		if (is_exclusive(j, on))
			return;
		judge_raise_for(j, FINDING_LOCAL_FILE_SYSTEM, on,
				"%s (%s) on %s locks nothing in the cluster: a second mount "
				"destroys it\nuse GFS2 with lock_dlm, or OCFS2; for one node at a "
				"time: lvchange -aey --setautoactivation n", where, type, on);
	} else {
		struct lv_name vg = mirror;

		vg.text[strcspn(vg.text, "/")] = '\0';
		if (fact_find(j->facts, SOURCE_HEALTH, "never_fences", vg.text))
			judge_raise_for(j, FINDING_NO_FENCE_AFTER, vg.text,
					"%s (%s) hangs on all nodes if one loses the storage\n"
					"cmirrorctl policy %s --fence-after 60", where, type,
					vg.text);
	}
}

void check_mounts(struct judge *j)
{
	struct names mounted = { .count = 0 };

	if (!judge_wants(j, SOURCE_DEVICES, "the devices"))
		return;
	FACT_EACH(use, j->facts, SOURCE_DEVICES, "use") {
		if (!judge_is_alone(j) || is_needed(use))
			use_judge(j, use);
		if (!strcmp(object_get(use, "use"), "mount"))
			names_add(&mounted, object_get(use, "where"));
	}
	judge_ok(j, "on mirrors: %s", mounted.count ? mounted.text : "none");
}
