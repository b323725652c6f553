/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * marks.h - keeps the marks of lib/mirror/stale_mark.h in step with the leg states.
 *
 * A VG is pending on this node while it has a mark or a stale leg. Other VGs cost no LVM command.
 * Everything here blocks, and is for workers.
 */
#ifndef CM_CLVMD_MARKS_H
#define CM_CLVMD_MARKS_H

#include "daemons/clvmd/worker/work.h"
#include "lib/mirror/stale_mark.h"

/* ---- marks_pending.c: the VGs to update ---- */

/* The mirrors of a VG that run here with committed leg states, or await their marks. */
struct running_mirrors {
	uint32_t count;
	struct stale_mirror mirror[CMQ_LOGS_MAX];
};

void marks_running_read(const char *vg, struct running_mirrors *running);
/* Makes @vg pending if its metadata @text has marks. */
void marks_notice(const char *vg, const char *text);
/* Likewise if @mir, which has this node's paths and does not run here, lacks a mark. Blocks. */
void marks_notice_inactive(const struct mir *mir);
/* Likewise if its last commit has missed a PV, or a copy of its metadata is damaged. */
void marks_notice_bad_copy(const char *vg);
/* Likewise for a sign of a restored PV. The next update then reads the logs of all mirrors. */
void marks_notice_rollback(const char *vg);
bool marks_suspect_rollback(const char *vg);
/* Marks the inactive mirrors' legs on absent PVs now. 0, or an error with @problem. */
int marks_add_absent(const char *vg, struct cm_errmsg *problem);
/* Makes the VG pending if a change has given the running @mir a leg that needs a mark. */
void marks_notice_change(const struct mir *mir);
/*
 * A command is about to commit without a PV, which LVM will flag as missing. Every node notes that
 * beforehand, so that the flag is cleared later even if the command or its node dies.
 */
void marks_expect_flags(const char *vg_uuid);
bool marks_own_flags(const char *vg_uuid);
/* Like marks_notice(), for a @text that has just appeared on the PVs. */
void marks_notice_commit(const char *vg, const char *vg_uuid, const char *text);
/* Updates outdated marks while the mirror's states can still be read. Failures are logged. */
void marks_before_deactivation(const struct record *record);

/* 0 or a negative errno. @problem gets a line for the journal, if there is one. */
int marks_update(const char *vg, int timeout_s, struct cm_errmsg *problem);
/* The same while writes wait for the marks, so they are not left to another node. */
int marks_update_here(const char *vg, struct cm_errmsg *problem);
/* This one does not block. */
void marks_each_pending(void (*fn)(void *ctx, const char *vg), void *ctx);

/* ---- work_marks.c: one update of one VG ---- */

#define MARKS_LINE_CLEAN	"clean"		/* no mark is left */
#define MARKS_LINE_RETRY	"retry "	/* with the error */
#define MARKS_LINE_OBSTACLE	"obstacle "	/* with stale_plan.obstacle */

extern const struct work_ops work_marks_ops;

#endif
