/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_notice.h - facts that a node reports so that other nodes can refuse an unsafe operation.
 *
 * A notice is a READY message with the operation id NOTICE_OP. Real ids are odd, so the first
 * release ignores notices silently. Unknown texts are ignored too. Numbers are hexadecimal.
 *
 *	extents HASH DM_UUID	the sender runs this mirror on these extents (extent_map.h)
 *	device OPERATION ENTRY	before its READY of a change: an entry of device_limits.h
 *	format 0 OFFER		the log format that the sender accepts (older_format.h)
 *	pool 0 DM_UUID		the sender waits for the lock of this thin pool (host_pool.h)
 *	survey, reporting, report-took, report, late-report	for the cluster view (host_survey.h)
 */
#ifndef CM_CLVMD_HOST_NOTICE_H
#define CM_CLVMD_HOST_NOTICE_H

#include "daemons/clvmd/loop/host.h"

#define NOTICE_OP 2U
#define NOTICE_TEXT_BYTES 400

/* Sends the first NOTICE_TEXT_BYTES of @text. */
void notice_send(struct host *h, const char *kind, uint64_t number, const char *text);
/* Is @msg a notice of @kind? Then *@text points into it. */
bool notice_is(const struct cvw_msg *msg, const char *kind, uint64_t *number, const char **text);

void notice_send_extents(struct host *h, const struct mirror *m);
void notice_send_device(struct host *h, uint64_t op, const char *entry);
/* Look at a received message. Returns whether it was a notice. */
bool notice_receive(struct host *h, uint32_t from, const struct cvw_msg *msg);

/* May this node load the mirror that its worker has prepared? If not, @err says why. */
bool notice_allows_join(struct host *h, const char *dm_uuid, struct cm_errmsg *err);

#endif
