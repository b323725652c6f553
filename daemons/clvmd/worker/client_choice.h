/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * client_choice.h - the kernel client of a mirror that starts on this node.
 *
 * dm-log-userspace can lose acknowledged writes, so it is chosen only if cmirror.conf says so. A
 * running mirror keeps its client and never asks here: cmirrord serves it whatever the file says.
 */
#ifndef CM_CLVMD_CLIENT_CHOICE_H
#define CM_CLVMD_CLIENT_CHOICE_H

#include "base/err.h"
#include "daemons/clvmd/common/client_obstacle.h"
#include "lib/mirror/mir_line.h"

struct client_choice {
	enum mir_client client;		/* that cmirrord offers */
	enum client_obstacle obstacle;	/* to its use */
};

/* Both load the module if it is installed and wanted, and return the errors of cmq_status(). */
int client_look(struct client_choice *choice, struct cm_errmsg *err) CM_MUST_CHECK;
/* Also refuses, as client_obstacle_explain(). */
int client_choose(const struct mir *mir, enum mir_client *client,
		  struct cm_errmsg *err) CM_MUST_CHECK;

#endif
