/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * temporary.h - activations on this node that no user has asked for (doc/internals/healing.md).
 *
 * clvmd ends one by itself when the mirror has nothing left to copy and no process has a lease on
 * it. Its devices have private names. A user's activation makes it permanent, and renames them.
 */
#ifndef CM_DAEMON_TEMPORARY_H
#define CM_DAEMON_TEMPORARY_H

#include "base/assert.h"
#include "base/err.h"

#define TEMPORARY_OWN "temporary"	/* the own= of clvmd's requests */
/* Under private names too, but clvmd ends these only after temporary_adopt(). */
#define TEMPORARY_OWN_COMMAND "command"
#define TEMPORARY_OWN_COMMAND_EXCLUSIVE "command-exclusive"
#define HEALING_LIST "healing"	/* in CM_RUN_DIR: a line VG/LV for each that may be healed */

/* These ask clvmd, and return as ctl_client_call(). None changes a permanent activation. */

/* With a temporary_lease(); *@lease is -1 if there is no temporary activation. */
int temporary_activate_leased(const char *vg, const char *lv, const char *dm_uuid, int *lease,
			      struct cm_errmsg *err) CM_MUST_CHECK;
/* For clvmd's own jobs. With @is_sole, -EALREADY if another node runs it. */
int temporary_activate_for_healing(const char *vg, const char *lv, const char *dm_uuid,
				   bool is_sole, struct cm_errmsg *err) CM_MUST_CHECK;
/* Whatever the activation lists and the activation mode of this node say. */
int temporary_activate_for_change(const char *vg, const char *lv,
				  struct cm_errmsg *err) CM_MUST_CHECK;
int temporary_end(const char *vg, const char *lv, struct cm_errmsg *err) CM_MUST_CHECK;

/* Returns a descriptor whose close() ends the lease, or -1. Take it before the activation. */
int temporary_lease(const char *dm_uuid);
/* Closes it. False if a user's activation has broken it meanwhile. */
bool temporary_lease_end(int lease);
void temporary_lease_break(const char *dm_uuid);
/* Has clvmd end the leased activation of a command, should that leave it active. */
void temporary_adopt(const char *dm_uuid);

/* ---- for clvmd ---- */

enum temporary_mark {
	TEMPORARY_NO,
	TEMPORARY_YES,
	TEMPORARY_WAS_DOWN,	/* and afterwards it again counts as deactivated locally */
};

/* Under the mirror's lock file. 0 or a negative errno with @err. */
int temporary_mark_set(const char *dm_uuid, enum temporary_mark mark, struct cm_errmsg *err);
enum temporary_mark temporary_mark_get(const char *dm_uuid);
bool temporary_is_leased(const char *dm_uuid);

#endif
