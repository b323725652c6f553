/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * commit_rules.h - may a node that lacks a PV commit a VG's metadata? Pure.
 *
 * doc/internals/metadata-commits.md gives the reasons for the rules.
 */
#ifndef CM_MIRROR_COMMIT_RULES_H
#define CM_MIRROR_COMMIT_RULES_H

#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

enum commit_flags {
	COMMIT_ANY_NODE = 1,	/* automatic: a node that sees more PVs does it instead */
	COMMIT_FORCED = 2,	/* the administrator gives up newer metadata */
	COMMIT_HERE = 4,	/* automatic too, but no other node would do it */
};

/* A configured node, including the one that asks. */
struct commit_voter {
	char name[64];
	char error[128];	/* why it has not answered; "" if it has */
	bool has_clvmd;
	bool is_member;		/* of the VG's lockspace */
	bool is_informed;	/* it cannot have missed the announcement of a commit */
	bool sees_ours;		/* a PV that the commit will write */
	bool sees_more;		/* a PV that the asking node lacks */
	bool has_active_lv;
	bool cannot_store;	/* its witness record would not survive a reboot */
	uint64_t seqno, content;	/* of the newest metadata that it has seen */
};

struct commit_request {
	const char *vg, *pv;	/* for messages; a PV with the newest visible metadata */
	unsigned int flags;
	uint64_t seqno, content;
	bool lacks_written_pv;	/* one that the last visible commit has seen */
};

/*
 * Returns 0, and the highest known sequence number. If that exceeds the request's, the caller has
 * to raise its copy above it first. Otherwise with @err:
 *   -EXDEV      another node sees other PVs
 *   -EHOSTDOWN  a node that could object has not answered, or none could record the commit
 *   -ESTALE     a missing PV has newer metadata
 */
int commit_rules_apply(const struct commit_request *request, const struct commit_voter *voter,
		       uint32_t count, uint64_t *highest_seqno,
		       struct cm_errmsg *err) CM_MUST_CHECK;

#endif
