/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * retention.h - the rule that decides when a node may delete what it has stored about an LV.
 *
 * A witness is needed for as long as any array can bring its log back. Each node decides alone,
 * from the metadata that it has read itself; doc/internals/stored-state.md gives the reasons.
 *
 * Pure: no I/O, no allocation. Any thread.
 */
#ifndef CM_FORMAT_RETENTION_H
#define CM_FORMAT_RETENTION_H

enum vg_standing {
	VG_UNKNOWN,	/* this node has no record of it */
	VG_INCOMPLETE,	/* some PV was not read, or has another text */
	VG_COMPLETE,
	VG_REMOVED,
};

/* The metadata was read after the file. */
struct retention_evidence {
	bool is_named;		/* the newest visible text of some VG has the LV */
	bool names_vg;		/* the file says to which VG it belongs */
	enum vg_standing vg;	/* of that one */
	/* For a file that does not */
	bool is_all_current;	/* it rules out no leg */
	bool are_vgs_complete;	/* every shared VG that this node has listed */
};

bool retention_has_ended(const struct retention_evidence *evidence);

#endif
