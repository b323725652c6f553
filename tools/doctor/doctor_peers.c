/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_peers.c - what has to be alike on all nodes, and what has to differ. The others
 * are known by what their daemons have said to ours (daemons/clvmd/about.h); none is asked.
 */
#include <string.h>

#include "lib/daemon/paths.h"
#include "tools/doctor/doctor_judge.h"

/* Is @id in the list "1,2,3" that @source has? */
static bool is_member(const struct judge *j, enum source source, const char *id)
{
	const char *list = fact_get(j->facts, source, "members");
	size_t len;

	for (; *list; list += len + (list[len] == ',')) {
		len = strcspn(list, ",");
		if (len == strlen(id) && !strncmp(list, id, len))
			return true;
	}
	return false;
}

static bool is_in_cluster(const struct judge *j, enum source source)
{
	return fact_is(j->facts, source, "provider", "corosync");
}

void check_nodes(struct judge *j)
{
	struct names whole = { .count = 0 };
	bool has_cmirrord, has_clvmd;
	struct node node;

	if (!judge_needs_cluster(j) || !judge_needs(j, SOURCE_CMAP, "corosync"))
		return;
	if (!is_in_cluster(j, SOURCE_CMIRRORD) || !is_in_cluster(j, SOURCE_CLVMD)) {
		judge_skip(j, "cannot be checked without cmirrord and clvmd in the cluster");
		return;
	}
	for (unsigned int nr = 0; judge_node(j, nr, &node); nr++) {
		has_cmirrord = is_member(j, SOURCE_CMIRRORD, node.id);
		has_clvmd = is_member(j, SOURCE_CLVMD, node.id);
		if (!node.is_member)
			continue;
		if (has_cmirrord && has_clvmd)
			names_add(&whole, node.name);
		else if (has_cmirrord || has_clvmd)
			judge_raise(j, FINDING_DAEMON_DOWN,
				    "%s does not run on %s\nstart it there",
				    has_clvmd ? "cmirrord" : "clvmd", node.name);
		else if (!judge_pacemaker_owns_locks(j))	/* or health knows the reason */
			judge_raise_for(j, FINDING_NO_DAEMONS, node.id,
					"neither cmirrord nor clvmd runs on %s\nstart them there, "
					"unless that node only provides a vote", node.name);
	}
	judge_ok(j, "cmirrord and clvmd run on %s", whole.text);
}

/* ---- by what clvmd has heard ---- */

static const struct object *own_peer(const struct judge *j)
{
	const char *nodeid = fact_get(j->facts, SOURCE_CLVMD, "nodeid");

	return fact_find(j->facts, SOURCE_PEERS, "peer", nodeid);
}

static const char *about(const struct object *peer, const char *key, char value[WORD_BYTES])
{
	return word_get(object_get(peer, "about"), key, value);
}

/* The two daemons of a node are restarted one by one, and only clvmd tells its release. */
static void protocols_judge(struct judge *j)
{
	uint64_t ours = fact_number(j->facts, SOURCE_CMIRRORD, "protocol_max");

	FACT_EACH(peer, j->facts, SOURCE_CMIRRORD, "peer") {
		uint64_t its = object_number(peer, "protocol_max");

		if (its && its != ours)
			judge_raise(j, FINDING_RELEASES_DIFFER,
				    "cmirrord on %s runs %s release: protocol %u, here %u\nfinish "
				    "the upgrade on all nodes",
				    object_get(peer, "name"), its < ours ? "an older" : "a newer",
				    (unsigned int)its, (unsigned int)ours);
	}
}

void check_versions(struct judge *j)
{
	struct names same = { .count = 0 };
	char release[WORD_BYTES];

	if (!judge_needs_cluster(j))
		return;
	FACT_EACH(peer, j->facts, SOURCE_PEERS, "peer") {
		if (!strcmp(about(peer, "release", release), CM_VERSION))
			names_add(&same, object_get(peer, "name"));
		else if (peer != own_peer(j))
			judge_raise(j, FINDING_RELEASES_DIFFER,
				    "%s runs %s, and here " CM_VERSION " is installed\ninstall the "
				    "same on all nodes, and restart cmirrord and clvmd",
				    object_get(peer, "name"),
				    *release ? release : "a release too old to report its version");
	}
	protocols_judge(j);
	if (same.count)
		judge_ok(j, CM_VERSION " on %s", same.text);
	judge_skip(j, "cannot be checked without a clvmd of this release");
}

/* ---- cmirror.conf ---- */

static void values_judge(struct judge *j, const char *words)
{
	char value[WORD_BYTES];

	if (*word_get(words, "allow_no_fencing", value) == '1')
		judge_raise_for(j, FINDING_RISKY_SETTING, "allow_no_fencing",
				"allow_no_fencing is 1: nothing keeps mirrors from running without "
				"fencing\nremove it, on all nodes, once fencing works");
	if (!strcmp(word_get(words, "self_fence", value), "log"))
		judge_raise_for(j, FINDING_RISKY_SETTING, "self_fence",
				"self_fence is \"log\": a node that was cut off stays up and "
				"hangs\nremove it, unless an operator is always on call");
	if (!strcmp(word_get(words, "daemon_return_timeout", value), "0"))
		judge_raise_for(j, FINDING_RISKY_SETTING, "daemon_return_timeout",
				"daemon_return_timeout is 0: a node without cmirrord holds up "
				"recovery indefinitely\nremove it");
	if (!strcmp(word_get(words, "repair_delay", value), "0"))
		judge_raise_for(j, FINDING_RISKY_SETTING, "repair_delay",
				"repair_delay is 0: after a disk failure, a mirror that cannot run "
				"degraded waits for a manual repair\nremove the setting, unless "
				"that is intended");
}

static void setting_judge(struct judge *j, const char *key, const char *ours)
{
	enum finding_id id = setting_finding(key);
	char its[WORD_BYTES];

	FACT_EACH(peer, j->facts, SOURCE_PEERS, "peer")
		if (peer != own_peer(j) && *about(peer, key, its) && strcmp(ours, its) != 0)
			judge_raise_for(j, id, key, "%s is %s on %.100s, and %s here\n%s", key, its,
					object_get(peer, "name"), ours,
					finding_advice(id, NULL, key).text);
}

static void others_judge(struct judge *j, const char *words)
{
	char key[WORD_BYTES], ours[WORD_BYTES];
	int len;

	for (; sscanf(words, " %63[^= ]=%63s%n", key, ours, &len) == 2; words += len)
		setting_judge(j, key, ours);
}

void check_conf(struct judge *j)
{
	const char *words = fact_get(j->facts, SOURCE_CONF, "words");
	struct names stale = { .count = 0 };

	if (j->facts->of[SOURCE_CONF].state == FACT_FAILED) {
		judge_raise(j, FINDING_CONF_UNUSABLE,
			    "%s\ncorrect the file: cmirrord cannot start with it, even after a "
			    "crash", j->facts->of[SOURCE_CONF].why);
		return;
	}
	if (!judge_wants(j, SOURCE_CONF, CM_CONF_FILE))
		return;
	values_judge(j, words);
	FACT_EACH(newer, j->facts, SOURCE_CONF, "is_newer")
		if (judge_process(j, object_get(newer, "is_newer")))
			names_add(&stale, object_get(newer, "is_newer"));
	if (stale.count)
		judge_raise(j, FINDING_RESTART_PENDING,
			    "changed after the start of %s\nit is read at the start only: restart; "
			    "mirrors stay active", stale.text);
	others_judge(j, words);
	judge_ok(j, "good%s",
		 own_peer(j) && !judge_is_alone(j) ? "; no node is known to differ" : "");
}

/* ---- machine id ---- */

void check_machine_id(struct judge *j)
{
	char one[WORD_BYTES], other[WORD_BYTES];
	const struct object *twin;

	if (fact_is(j->facts, SOURCE_MACHINE, "machine_id", "bad"))
		judge_raise(j, FINDING_MACHINE_ID_MISSING,
			    "/etc/machine-id holds no id, and cmirrord does not start without one\n"
			    "systemd-machine-id-setup");
	if (fact_is(j->facts, SOURCE_MACHINE, "machine_id", "volatile"))
		judge_raise(j, FINDING_MACHINE_ID_VOLATILE,
			    "/etc/machine-id is in memory: after a crash this node may not be "
			    "recognized\nmake it persistent: systemd-machine-id-setup --commit");
	FACT_EACH(peer, j->facts, SOURCE_PEERS, "peer") {
		twin = fact_next(j->facts, SOURCE_PEERS, "peer", peer);
		while (twin && strcmp(about(peer, "machine", one), about(twin, "machine", other)))
			twin = fact_next(j->facts, SOURCE_PEERS, "peer", twin);
		if (twin && *one)
			judge_raise(j, FINDING_MACHINE_ID_SHARED,
				    "%s and %s have the same machine id: a clone can be mistaken "
				    "for the other's next boot\non one, while no mirror is active "
				    "there: remove it; systemd-machine-id-setup; reboot",
				    object_get(peer, "name"), object_get(twin, "name"));
	}
	if (judge_needs(j, SOURCE_MACHINE, "/etc"))
		judge_ok(j, "on disk%s",
			 own_peer(j) && !judge_is_alone(j) ? "; no node is known to share it" : "");
}
