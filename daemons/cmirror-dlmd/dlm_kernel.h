/* SPDX-License-Identifier: GPL-2.0-only */
/* dlm_kernel.h - the control interfaces of fs/dlm. Results are 0 or a negative errno. */
#ifndef CM_DLMD_DLM_KERNEL_H
#define CM_DLMD_DLM_KERNEL_H

#include "daemons/cmirror-dlmd/control.h"
#include "lib/daemon/o2cb_conf.h"

struct dlm_kernel {
	int monitor_fd, plock_fd, uevent_fd;
	bool has_release_recover;
};

struct dlm_request {
	bool is_join;
	bool is_withdrawal;	/* a leave after which the other members must replay a journal */
	char name[HB_NAME_MAX + 1];
};

/* Fails if dlm_controld runs, or if lockspaces exist. */
int dlm_kernel_check(struct cm_errmsg *err) CM_MUST_CHECK;
/* Those of @nodes that have a lockspace, as their DLM port shows. Takes a second, unless none. */
uint32_t dlm_kernel_find_running(const struct o2cb_conf *conf, uint32_t nodes);
/* The kernel accepts lockspaces after CONTROL_CONNECT for this node. */
int dlm_kernel_open(struct dlm_kernel *dlm, const char *cluster,
		    struct cm_errmsg *err) CM_MUST_CHECK;
void dlm_kernel_close(struct dlm_kernel *dlm);

/* False if no request is pending. Its sender sleeps until an effect or dlm_kernel_answer(). */
bool dlm_kernel_next(const struct dlm_kernel *dlm, struct dlm_request *request);
void dlm_kernel_answer(const char *name, int result);
/* May block for seconds. After an error, the caller must reset the node. */
int dlm_kernel_apply(const struct o2cb_conf *conf, const struct control_effect *effect,
		     struct cm_errmsg *err) CM_MUST_CHECK;
/* Has the recovery thread taken over the members of the last start? False if unknown. */
bool dlm_kernel_has_applied(const struct lockspace *ls);
/* Fails one pending POSIX lock request with ENOLCK. Returns the pid of its sender, or 0. */
uint32_t dlm_kernel_refuse_plock(const struct dlm_kernel *dlm);

#endif
