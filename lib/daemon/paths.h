/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * paths.h - where the daemons and the tools meet. The build may set each with -D.
 */
#ifndef CM_DAEMON_PATHS_H
#define CM_DAEMON_PATHS_H

#ifndef CM_VERSION
#define CM_VERSION		"unknown"
#endif
#ifndef CM_RUN_DIR
#define CM_RUN_DIR		"/run/cmirror"		/* 0700 root; tmpfs: dies with the boot */
#endif
#ifndef CM_STATE_DIR
#define CM_STATE_DIR		"/var/lib/cmirror"	/* 0700 root; on a local disk */
#endif
#ifndef CM_SYSCONF_DIR
#define CM_SYSCONF_DIR		"/etc"
#endif
#ifndef CM_SBIN_DIR
#define CM_SBIN_DIR		"/usr/local/sbin"
#endif
#ifndef CM_PID_DIR
#define CM_PID_DIR		"/run"
#endif

#define CMIRRORD_PIDFILE	CM_PID_DIR "/cmirrord.pid"	/* LVM's name: it tests this lock */
#define CMIRRORD_SOCKET		CM_RUN_DIR "/cmirrord.sock"
#define CLVMD_PIDFILE		CM_PID_DIR "/clvmd.pid"
/* Exists while clvmd runs the LV with this dm uuid as an origin. */
#define CLVMD_ORIGIN_SUFFIX	".snapshots"
#define CLVMD_ORIGIN_FORMAT	CM_RUN_DIR "/clvmd/%.68s" CLVMD_ORIGIN_SUFFIX
#define CLVMD_ORIGIN_MERGE	"merge"		/* in there, while a merge runs */
#define CLVMD_LOCAL_STORES	CM_RUN_DIR "/local-stores"	/* lib/activate/local_store.h */
#define CLVMD_SOCKET		CM_RUN_DIR "/clvmd.sock"
#define CHECKPOINT_FILE_PREFIX	CM_STATE_DIR "/checkpoint-"	/* then the UUID of a VG */
#define UNDONE_FILE_PREFIX	CM_STATE_DIR "/undone-"		/* likewise */
#define REMOVED_FILE_PREFIX	CM_STATE_DIR "/removed-"	/* likewise */
#define NOTIFY_STATE_FILE	CM_RUN_DIR "/notify"	/* doc/internals/notifications.md */
#define CMIRRORCTL_PATH		CM_SBIN_DIR "/cmirrorctl"
#define CMLVM_PATH		CM_SBIN_DIR "/cmlvm"
#define CM_CONF_FILE		CM_SYSCONF_DIR "/cmirror/cmirror.conf"

#define COROSYNC_CONF		"/etc/corosync/corosync.conf"
#define DLM_CONF		"/etc/dlm/dlm.conf"
#define DLMD_PIDFILE		CM_PID_DIR "/cmirror-dlmd.pid"
#define DLM_CONTROLD_PIDFILE	"/run/dlm_controld/dlm_controld.pid"
#define LVMLOCKD_PIDFILE	"/run/lvmlockd.pid"
#define COROSYNC_PIDFILE	"/run/corosync.pid"
#define DMEVENTD_PIDFILE	"/run/dmeventd.pid"

#define MODULE_DIR "/sys/module/dm_log_cmirror"	/* exists while the module is loaded */

#endif
