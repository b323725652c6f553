/* SPDX-License-Identifier: GPL-2.0-only */
/* peer_releases.h - asks the local clvmd which releases the nodes run. Blocks. */
#ifndef CM_DAEMON_PEER_RELEASES_H
#define CM_DAEMON_PEER_RELEASES_H

#include "base/assert.h"
#include "base/err.h"

/* An earlier one would take a leg back despite a hold. */
#define RELEASE_WITH_DEADLINE "0.4.0"

/* 0 if all running nodes have @release or a later one, else -EOPNOTSUPP; or -ENOTCONN. */
int peer_releases_check(const char *release, int timeout_s, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
