/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_format.h - which log format the cluster accepts, and the online change between formats.
 *
 * Each node announces its own answer in every membership, and whenever it changes. The
 * announcements are ordered with GO, so all nodes of an operation arrive at the same format.
 */
#ifndef CM_CLVMD_HOST_FORMAT_H
#define CM_CLVMD_HOST_FORMAT_H

#include "base/err.h"
#include "lib/daemon/ctl.h"

#define FORMAT_OFFER_BYTES 128

struct host;
struct mirror;
struct op;

/* Reads the level that this node remembers (format_level.h). Can block: call it at startup. */
void format_init(void);
/* Updates that level from the offers of the members. */
void format_remember(struct host *h);

/* @offer follows WORK_LINE_FORMAT in a worker's line. */
void format_offer_set(struct host *h, const char *offer);
void format_announce(struct host *h);

/* As format_tally_format(). Unless it is 2, @reason says why. */
uint32_t format_of_cluster(const struct host *h, struct cm_errmsg *reason);
/* The keys log_format and format_reason of the status of @m, or with NULL of the node. */
void format_put(const struct host *h, struct ctl_conn *conn, const struct mirror *m);

/* Upgrades one healthy mirror at a time. */
void format_tick(struct host *h, uint64_t now_ms);
/* If the successful @op is a refresh that should change the format, takes over its reply. */
void format_after_refresh(struct host *h, struct op *op);

#endif
