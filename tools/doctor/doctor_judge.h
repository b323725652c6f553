/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_judge.h - from facts to findings, and these in print. No I/O but that.
 *
 * A cause is found once: what cannot be told because of it is skipped, and not a problem more.
 */
#ifndef CM_TOOLS_DOCTOR_JUDGE_H
#define CM_TOOLS_DOCTOR_JUDGE_H

#include "lib/report/finding_table.h"
#include "tools/common/ctl_screen.h"
#include "tools/doctor/doctor_facts.h"

#define FINDING_BYTES	640u
#define KIND_BYTES	32U
#define SUBJECT_BYTES	280U

/* The later the worse. */
enum verdict {
	VERDICT_OK,
	VERDICT_SKIPPED,	/* does not apply, or cannot be told */
	VERDICT_WARNING,	/* works, but worse than it could, or only until something fails */
	VERDICT_PROBLEM,	/* something does not work now, or data is at risk */
	VERDICT_COUNT
};

struct finding {
	const char *check;		/* static; its name is an interface: cmirrorctl(8) */
	enum verdict verdict;
	char text[FINDING_BYTES];	/* printable ASCII, as is the cure */
	char cure[FINDING_BYTES];	/* never "" of a warning or problem, else always */
	char kind[KIND_BYTES];		/* "" if nothing was found */
	enum finding_id id;		/* FINDING_NONE also if it was relayed */
	char risk[KIND_BYTES + SUBJECT_BYTES];	/* "KIND:SUBJECT", if it has an id */
};

/* Zero at first. Those of a check stand together, and each check has one at least. */
struct findings {
	size_t count;
	struct finding *at;
	bool is_short;	/* of memory */
};

/* Returns 0 or -ENOMEM; findings_free() in any case. */
int doctor_judge(const struct facts *facts, struct findings *findings) CM_MUST_CHECK;
/* The same with the facts of this node. */
int doctor_examine(struct findings *findings) CM_MUST_CHECK;
/* Can the administrator accept it? It has the verdict ok if that was done. */
bool finding_is_risk(const struct finding *finding);
enum verdict findings_worst(const struct findings *findings);
void findings_free(struct findings *findings);

/* Unless on a terminal, one line for each finding, however long. */
void findings_print(const struct screen *screen, const struct findings *findings);
void findings_print_json(FILE *out, const struct findings *findings);

/* ---- for the checks ---- */

struct judge {
	const struct facts *facts;
	struct findings *findings;
	const char *check;
	size_t first;	/* of its findings */
};

/* These two are left unsaid when the check has a finding already. */
void judge_ok(struct judge *j, const char *fmt, ...) CM_PRINTF(2, 3);
void judge_skip(struct judge *j, const char *fmt, ...) CM_PRINTF(2, 3);

/*
 * Raises a row of the table of findings, which gives the verdict. @fmt is the fact, a newline and
 * the advice. A risk is accepted for its @subject, such as an LV or a setting. With NULL, that is
 * this node for a row of health, and the whole cluster for a row of the doctor.
 */
void judge_raise_for(struct judge *j, enum finding_id id, const char *subject, const char *fmt, ...)
	CM_PRINTF(4, 5);
#define judge_raise(j, id, ...) judge_raise_for(j, id, NULL, __VA_ARGS__)
/*
 * Repeats a finding that lib/report or another node has raised, perhaps in a later release. @entry
 * has its kind, severity, text and advice. @name, unless NULL, precedes the text.
 */
void judge_relay(struct judge *j, const char *name, const struct object *entry);

void judge_own_finding(void *j, enum finding_id id, const char *text, const char *advice);
/* Says the findings of lib/report/prerequisites.h, which concern this node. */
#define JUDGE_SINK(j) (&(struct finding_sink){ judge_own_finding, (j) })

/* Has @source answered? If not, the check is skipped: another one says why. @who: as people say. */
bool judge_needs(struct judge *j, enum source source, const char *who);
/* The same where nobody else would say it: a warning. */
bool judge_wants(struct judge *j, enum source source, const char *what);
/* Is there no sign of a cluster? */
bool judge_is_alone(const struct judge *j);
/* If so, the check is skipped, and this is false. */
bool judge_needs_cluster(struct judge *j);
/* As in lib/daemon/pacemaker.h. */
bool judge_pacemaker_owns_locks(const struct judge *j);
bool judge_is_standby(const struct judge *j);

struct daemon {
	const char *name, *unit;
	enum source source;
	const char *cure_stuck;
	bool leaves_lockspaces;	/* its death under lockspaces only a reboot mends */
};

/* Does it run and answer? If not, that is a problem. */
bool judge_daemon(struct judge *j, const struct daemon *daemon);
const struct object *judge_process(const struct judge *j, const char *name);

/* Names with ", " between them; what has no room is left out. Zero at first. */
struct names {
	unsigned int count;
	char text[256];
};

void names_add(struct names *names, const char *name);
/* VG/LV of a device-mapper name; of cmirrord's @log, its uuid while it knows no name. */
struct lv_name {
	char text[160];
};
struct lv_name lv_name(const char *dm_name);
struct lv_name lv_name_of(const struct object *log);
/* The value of @key among @words, "key=value key=value", or "". Returns @value. */
#define WORD_BYTES 64u
const char *word_get(const char *words, const char *key, char value[WORD_BYTES]);

/* ---- doctor_cluster.c ---- */

struct node {
	const char *id, *name;
	bool is_member;	/* of corosync, now */
	uint64_t votes;
};

/* Node @nr of corosync's list, from 0; false behind the last one. */
bool judge_node(const struct judge *j, unsigned int nr, struct node *node);

/* This node's id, or "". */
const char *judge_nodeid(const struct judge *j);

void check_corosync(struct judge *j);
void check_quorum(struct judge *j);
/* ---- doctor_dlm.c ---- */
void judge_dlm_ports(struct judge *j);
void check_dlm(struct judge *j);
void check_fencing(struct judge *j);
/* ---- doctor_lvm.c ---- */
void check_lvmlockd(struct judge *j);
void check_vgs(struct judge *j);
void check_lvm_conf(struct judge *j);
void check_commands(struct judge *j);
/* ---- doctor_lvm_version.c ---- */
void check_lvm_version(struct judge *j);
/* ---- doctor_node.c ---- */
void check_cmirrord(struct judge *j);
void check_clvmd(struct judge *j);
void check_module(struct judge *j);
void check_memory(struct judge *j);
void check_run(struct judge *j);
void check_boot(struct judge *j);
/* ---- doctor_peers.c ---- */
void check_nodes(struct judge *j);
void check_versions(struct judge *j);
void check_conf(struct judge *j);
void check_machine_id(struct judge *j);
/* ---- doctor_health.c ---- */
void check_logs(struct judge *j);
void check_health(struct judge *j);
/* ---- doctor_legs.c ---- */
struct advice;
/* Prints the keys that judge_relay() reads. */
void look_advice(FILE *out, const struct advice *advice);
void check_witness(struct judge *j);
/* ---- doctor_mirrors.c ---- */
void check_mirrors(struct judge *j);
void check_mounts(struct judge *j);
/* ---- doctor_snapshots.c ---- */
void check_snapshots(struct judge *j);

#endif
