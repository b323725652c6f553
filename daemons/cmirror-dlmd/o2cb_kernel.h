/* SPDX-License-Identifier: GPL-2.0-only */
/* o2cb_kernel.h - the kernel's O2CB node manager and o2hb. Results are 0 or a negative errno. */
#ifndef CM_DLMD_O2CB_KERNEL_H
#define CM_DLMD_O2CB_KERNEL_H

#include "lib/daemon/o2cb_conf.h"

/*
 * Registers the cluster and @nodes. Replaces what an earlier daemon left, but refuses if another
 * program runs a heartbeat. @must_fence: o2hb is to reset the node after the dead time.
 */
int o2cb_kernel_register(const struct o2cb_conf *conf, uint32_t nodes, bool must_fence,
			 struct cm_errmsg *err) CM_MUST_CHECK;
/* Can be repeated after a failure. */
int o2cb_kernel_add_node(const struct o2cb_conf *conf, uint32_t node,
			 struct cm_errmsg *err) CM_MUST_CHECK;
void o2cb_kernel_unregister(const struct o2cb_conf *conf);

/* Blocks until the heartbeat is steady, for 6 s or more. */
int o2cb_kernel_start(const char *cluster, const struct hb_header *header, int fd,
		      struct cm_errmsg *err) CM_MUST_CHECK;
bool o2cb_kernel_is_started(const char *cluster, const struct hb_header *header);
/* Blocks while the device hangs, and meanwhile blocks all other changes to O2CB. */
void o2cb_kernel_stop(const char *cluster, const struct hb_header *header);

#endif
