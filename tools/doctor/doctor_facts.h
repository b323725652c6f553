/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * doctor_facts.h - what the doctor knows: from each source objects of keys and values,
 * or why there are none. Nothing here judges.
 */
#ifndef CM_TOOLS_DOCTOR_FACTS_H
#define CM_TOOLS_DOCTOR_FACTS_H

#include <stdio.h>

#include "lib/report/prerequisites.h"
#include "lib/report/report.h"

/* Of other programs the keys are theirs; ours are named at the look_*() below. */
enum source {
	SOURCE_PROCESSES,
	SOURCE_MACHINE,
	SOURCE_CONF,
	SOURCE_DLM_CONF,
	SOURCE_COMMANDS,
	SOURCE_DEVICES,
	SOURCE_CMIRRORD,	/* its status */
	SOURCE_CLVMD,		/* its status */
	SOURCE_PEERS,		/* clvmd's peers */
	SOURCE_CMAP,		/* corosync-cmapctl: corosync.conf as it runs, and the members */
	SOURCE_QUORUM,		/* corosync-quorumtool */
	SOURCE_DLM_CONFIG,	/* dlm_tool dump_config */
	SOURCE_DLM_STATUS,	/* dlm_tool status: each line by its first word */
	SOURCE_LOCKSPACES,
	SOURCE_LVMLOCKD,	/* lvmlockctl --info --dump */
	SOURCE_LVM_CONF,	/* lvmconfig, with its defaults; keys without their sections */
	SOURCE_VGS,
	SOURCE_PVS,
	SOURCE_HALF_MADE,	/* lvs, of LVs with the tag cmirror_new */
	SOURCE_MODULE,		/* modinfo of ours, for the running kernel */
	SOURCE_STOCK_MODULE,	/* and of dm-log-userspace */
	SOURCE_UNITS,		/* systemctl show */
	SOURCE_ALARMS,		/* alarm=KIND lv text remedy */
	SOURCE_LVM_VERSION,
	SOURCE_LEGS,
	SOURCE_WITNESS,
	SOURCE_SNAPSHOTS,
	SOURCE_HEARTBEAT,	/* doctor_heartbeat.h */
	SOURCE_QUEUEING,	/* doctor_queueing.h */
	SOURCE_DLM_PORTS,
	SOURCE_HEALTH,		/* last: beside the others, it could miss its deadline */
	SOURCE_COUNT
};

enum fact_state {
	FACT_STUCK,	/* no answer in time */
	FACT_ABSENT,	/* no such program, or nobody listens */
	FACT_FAILED,
	FACT_GOT,
};

struct fact {
	enum fact_state state;
	char why[200];		/* unless GOT: its last line, or words of ours */
	struct reply said;	/* empty unless GOT */
};

/* Zero at first. */
struct facts {
	struct fact of[SOURCE_COUNT];
};

/* Ask all sources (doctor_ask.h). Returns 0 or -ENOMEM; facts_free() in any case. */
int facts_gather(struct facts *facts) CM_MUST_CHECK;
int facts_gather_one(struct facts *facts, enum source source) CM_MUST_CHECK;
/*
 * Take what @source has answered in place of what was known of it: @status and @text as in struct
 * answer. @text may be anything, and is cut up in place. Returns 0 or -ENOMEM.
 */
int facts_take(struct facts *facts, enum source source, int status, char *text) CM_MUST_CHECK;
void facts_free(struct facts *facts);

/* ---- reading them; "" and NULL for what is not known ---- */

bool fact_is_got(const struct facts *facts, enum source source);
/* The first value of @key in any object. */
const char *fact_get(const struct facts *facts, enum source source, const char *key);
/* The number with which that begins; 0 when it does not. */
uint64_t fact_number(const struct facts *facts, enum source source, const char *key);
bool fact_is(const struct facts *facts, enum source source, const char *key, const char *value);
/* The next object of @kind behind @after, or with NULL the first. */
const struct object *fact_next(const struct facts *facts, enum source source, const char *kind,
			       const struct object *after);
/* The first one whose @key has @value. */
const struct object *fact_find(const struct facts *facts, enum source source, const char *key,
			       const char *value);

#define FACT_EACH(object_, facts, source, kind)                                                    \
	for (const struct object *object_ = fact_next(facts, source, kind, NULL); object_;         \
	     object_ = fact_next(facts, source, kind, object_))

/* ---- sources of our own, as struct question has them: lines key=value, objects apart ---- */

/* process=NAME pid state size_kib locked_kib oom is_replaced: the daemons that matter */
int look_processes(FILE *out);
/* kernel, has_corosync_conf, has_systemd, available_kib, run_free_kib,
 * run_has_inodes, machine_id=good|bad|volatile, module (the loaded one's version), has_stock */
int look_machine(FILE *out);
/* lockspace=NAME is_running: of the DLM in this kernel */
int look_lockspaces(FILE *out);
/*
 * client, words (of conf_words()), no_path_timeout; and is_newer=DAEMON if it has started before
 * the last change
 */
int look_conf(FILE *out);
/* Those of fence_devices_look() and dlm_ports_look(). */
int look_dlm_conf(FILE *out);
int look_dlm_ports(FILE *out);
/* command=NAME path is_ours: as PATH finds them */
int look_commands(FILE *out);
/* mirror=DM_NAME is_suspended; and of what lies on one: use=mount|swap|fstab where type options on.
 * By sysfs and the uuids of the legs: device-mapper would ask cmirrord. */
int look_devices(FILE *out);
/* mirror=VG/LV [degraded=LOG]; advice=VG/LV is_critical text remedy */
int look_legs(FILE *out);
void look_legs_in(const struct report *report, FILE *out);
/* No keys; it fails if the directory of the witness files is unusable. */
int look_witness(FILE *out);
/* snapshot=VG/LV is_critical text remedy; the texts are empty if it is healthy */
int look_snapshots(FILE *out);
/*
 * summary; problem|notice|accepted_notice=KIND severity text advice, and a key KIND:SUBJECT for
 * each of its risks; accepted=KIND:SUBJECT
 */
int look_health(FILE *out);

#endif
