/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cib.h - extracts what cmirror needs from the XML of Pacemaker's configuration.
 *
 * It is the only parser of that format, and does no I/O. Rules and references are not evaluated.
 * Of a malformed text, the part before the error counts.
 */
#ifndef CM_DAEMON_CIB_H
#define CM_DAEMON_CIB_H

#define CIB_NAME_BYTES	128

enum cib_fact {
	CIB_CONTROLD = 1,		/* dlm_controld is a resource */
	CIB_LVMLOCKD = 2,		/* lvmlockd is one */
	CIB_NO_STARTUP_FENCING = 4,	/* that property is off, or all fencing */
};

#define CIB_OWNS_LOCKS	(CIB_CONTROLD | CIB_LVMLOCKD)

/* A resource of the agent LVM-activate for a shared VG. */
struct cib_volume {
	char id[CIB_NAME_BYTES], vg[CIB_NAME_BYTES];
	char lv[CIB_NAME_BYTES];	/* "" for the whole VG */
	bool is_exclusive;
	bool has_partial_activation, has_majority_pvs;
};

/*
 * Returns whether the resource starts while a PV is missing. @agent is the script LVM-activate, or
 * NULL: older ones ignore majority_pvs. degraded_activation lets none of them start.
 */
bool cib_volume_starts_degraded(const struct cib_volume *volume, const char *agent);

typedef void cib_volume_fn(void *ctx, const struct cib_volume *volume);

/* Returns a set of enum cib_fact, and calls @fn for each volume. @xml and @fn may be NULL. */
unsigned int cib_parse(const char *xml, cib_volume_fn *fn, void *ctx);

#endif
