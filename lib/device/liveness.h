/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * liveness.h - asks a machine outside this cluster, through the marks of a PV, whether it still
 * runs (doc/internals/admission.md).
 *
 * A question is a mark that names one boot of that machine. The answer is the next serial number in
 * the same cell. Only an answer raises the number, so any number of nodes may ask at once.
 */
#ifndef CM_DEVICE_LIVENESS_H
#define CM_DEVICE_LIVENESS_H

#include "lib/device/pv_mark.h"

/* Identifies a boot, from its id in hexadecimal digits with or without hyphens. Never 0. */
uint64_t liveness_boot(const char *boot_id);
/* That of this machine, or 0 if it cannot be read. */
uint64_t liveness_own_boot(void);

/* The answer that @boot owes for @mark, or 0. Pure. */
uint64_t liveness_answer(uint64_t boot, uint64_t mark);
/* Writes the answers that this machine owes, given the PV's @head. Blocks as the PV does. */
void liveness_reply(const char *path, uint64_t key, const struct pv_head *head);

/* Zero at first, but for @boot. */
struct liveness_query {
	uint64_t boot;
	uint64_t mark;	/* the question that was last asked */
};

enum liveness_state {
	LIVENESS_ASK,		/* the caller has to write query->mark */
	LIVENESS_JOINED,	/* another node has written it */
	LIVENESS_PENDING,	/* it has stood since the last step */
	LIVENESS_ANSWERED,
};

/* Takes the present @marks of the PV. Pure. */
enum liveness_state liveness_step(struct liveness_query *query,
				  const uint64_t marks[PV_MARK_CELLS]);

#endif
