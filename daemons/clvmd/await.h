/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * await.h - `clvmd --await-quorum`: what a node does before it activates its mirrors at boot.
 */
#ifndef CM_CLVMD_AWAIT_H
#define CM_CLVMD_AWAIT_H

/*
 * Wait until a clvmd runs on this node, has joined the cluster and has a quorum; before that it
 * refuses to activate. Blocks without limit; one line on stderr when that takes some seconds.
 * Returns the exit status: 0; 1 when we may not ask.
 */
int await_quorum(void);

#endif
