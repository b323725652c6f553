/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * judge.h - makes findings from the facts of a node. Pure.
 *
 * The doctor shows all findings, and clvmd's report those of health, so the two cannot disagree.
 *
 * - A cause is found once. What cannot be told because of it is skipped.
 * - A section that was not asked for raises nothing.
 * - The text and advice of a finding of health hold on any node, so they do not say "this node".
 */
#ifndef CM_REPORT_JUDGE_H
#define CM_REPORT_JUDGE_H

#include "lib/report/facts/node_facts.h"

/* X(ID, function, name). The lower layers come first, and the names are in cmirrorctl(8). */
#define CHECKS(X) \
	X(COROSYNC, corosync, "corosync") X(QUORUM, quorum, "quorum") \
	X(FENCING, fencing, "fencing") X(DLM, dlm, "dlm") \
	X(LVM_VERSION, lvm_version, "lvm-version") X(LVM_CONF, lvm_conf, "lvm.conf") \
	X(LVMLOCKD, lvmlockd, "lvmlockd") X(VGS, vgs, "vgs") X(CONF, conf, "cmirror.conf") \
	X(MACHINE_ID, machine_id, "machine-id") X(CMIRRORD, cmirrord, "cmirrord") \
	X(CLVMD, clvmd, "clvmd") X(NODES, nodes, "nodes") X(VERSIONS, versions, "versions") \
	X(MODULE, module, "module") X(MEMORY, memory, "memory") X(RUN, run, "run") \
	X(COMMANDS, commands, "commands") X(BOOT, boot, "boot") X(MIRRORS, mirrors, "mirrors") \
	X(MOUNTS, mounts, "mounts") X(LOGS, logs, "logs") X(WITNESS, witness, "witness") \
	X(SNAPSHOTS, snapshots, "snapshots") X(QUEUEING, queueing, "queueing") \
	X(HEALTH, health, "health")

#define CHECK_ID(id, function, name) CHECK_##id,
enum check_id { CHECKS(CHECK_ID) CHECK_COUNT };

/* A set of checks is a mask. */
#define CHECK_BIT(id)	(1U << CHECK_##id)
#define CHECKS_ALL	((1U << CHECK_COUNT) - 1)
/* Health runs these, on the sections that are quick to collect. */
#define HEALTH_CHECKS \
	(CHECK_BIT(COROSYNC) | CHECK_BIT(QUORUM) | CHECK_BIT(FENCING) | CHECK_BIT(DLM) | \
	 CHECK_BIT(LVMLOCKD) | CHECK_BIT(CONF) | CHECK_BIT(CMIRRORD) | CHECK_BIT(MODULE) | \
	 CHECK_BIT(BOOT) | CHECK_BIT(MOUNTS) | CHECK_BIT(SNAPSHOTS))

/* A later one is worse. */
enum verdict {
	VERDICT_OK,
	VERDICT_SKIPPED,	/* it does not apply, or cannot be told */
	VERDICT_NOTICE,		/* it may be a deliberate choice */
	VERDICT_WARNING,	/* it works worse than it could, or only until something fails */
	VERDICT_PROBLEM,	/* something does not work now, or data is at risk */
	VERDICT_COUNT
};

/* The texts are printable ASCII. */
struct finding {
	enum check_id check;
	enum verdict verdict;
	char text[FACT_TEXT_BYTES];
	char advice[FACT_TEXT_BYTES];	/* from the verdict notice on */
	char kind[FACT_WORD_BYTES];	/* "" if nothing was found */
	enum severity severity;		/* of that, as in the cluster view */
	enum finding_id id;		/* FINDING_NONE also if it was relayed */
	char risk[FACT_WORD_BYTES + FACT_NAME_BYTES];	/* KIND:SUBJECT, if it has an id */
	uint32_t nodeid;		/* of another node that it is about, or 0 */
};

struct findings {
	size_t finding_count;
	struct finding *finding;
};

/* Each of the @checks gets at least one finding, in their order. Without memory, it aborts. */
struct findings node_judge(const struct node_facts *facts, uint32_t checks);
void findings_free(struct findings *findings);
#define FINDINGS_AUTO [[gnu::cleanup(findings_free)]] struct findings

const char *check_name(enum check_id check);
/* Can the administrator accept it? It has the verdict ok if that was done. */
bool finding_is_risk(const struct finding *finding);
/* Does it belong in a node's report for the cluster view? */
bool finding_is_for_health(const struct finding *finding);
enum verdict findings_worst(const struct findings *findings);

#endif
