/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * places.h - where this daemon's files are, and which kernel it serves: what lib/daemon/paths.h
 * says, and the kernel below us.
 *
 * For tests, with the cluster provider hub:DIR/NODEID, all of it is in the folder DIR/NODEID, so
 * that a machine has room for several nodes; it becomes the current folder, too:
 *
 *	cmirror.conf		in place of /etc/cmirror/cmirror.conf
 *	cmirrord.pid, ...	in place of what is in /run
 *	state			in place of /var/lib/cmirror
 *	MAJOR:MINOR		the log copies that logs= names
 *	boot_id, machine-id	which boot of which machine the node is (identity.h)
 *	kernel			the test plays the kernel there (kch_socket.h)
 *	tables			and device-mapper here (dmtab.h)
 */
#ifndef CM_CMIRRORD_PLACES_H
#define CM_CMIRRORD_PLACES_H

#include "base/assert.h"
#include "base/err.h"
#include "lib/kernel/kch.h"

#define PLACES_PATH_MAX	96u
#define PLACES_COROSYNC_CONF	"/etc/corosync/corosync.conf"

struct places {
	char provider[PLACES_PATH_MAX + 8];	/* for clu_create() */
	char node_dir[PLACES_PATH_MAX];		/* "" = the usual places */
	char run_dir[PLACES_PATH_MAX];
	char state_dir[PLACES_PATH_MAX + 32];
	char conf_file[PLACES_PATH_MAX + 32];
	char pidfile[PLACES_PATH_MAX + 32];
	char ctl_path[PLACES_PATH_MAX + 32];
	char holder_path[PLACES_PATH_MAX + 32];
	char crash_file[PLACES_PATH_MAX + 32];
	struct kch_ops kch_ops;
};

/* @provider: of the command line, or NULL: by what is installed. Before the current folder changes.
 * Returns 0, or negative errno with @err: there is no such folder. */
int places_find(const char *provider, struct places *places, struct cm_errmsg *err) CM_MUST_CHECK;

/* Go there. In the daemon's own process, before anything else is used. 0 or negative errno, @err.
 */
int places_enter(const struct places *places, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
