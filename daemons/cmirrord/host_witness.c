/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * host_witness.c - the request witness-remove (lib/daemon/witness.h). clvmd decides which logs have
 * ended. cmirrord removes their files, because it writes them and passes them on to its proxies.
 */
#include <errno.h>
#include <stdlib.h>

#include "daemons/cmirrord/host.h"

/* Returns their number, or 0 if @text is invalid. */
static uint32_t versions_parse(const char *text, struct witness_version *versions)
{
	char *end;

	for (uint32_t count = 0; count < WITNESS_REMOVALS_MAX; text = end + 1) {
		versions[count].log = strtoull(text, &end, 16);
		if (end == text || *end != ':')
			break;
		text = end + 1;
		versions[count++].gen = strtoull(text, &end, 16);
		if (end == text || (*end && *end != ','))
			break;
		if (!*end)
			return count;
	}
	return 0;
}

static void removal_ended(void *ctx, const struct witness_version *gone, uint32_t count, int result)
{
	struct host *host = ctx;
	struct ctl_conn *conn = host->removal_conn;

	for (uint32_t i = 0; i < count; i++)
		cmn_proxy_forget(host->cmn, gone[i].log);
	host_step(host, &(struct cmn_event){ .type = CMN_EV_TIMER });
	(void)!cmn_proxy_reserve(host->cmn, HOST_PROXY_LOGS);	/* it may shrink */
	if (result)
		ctl_error(conn, result, "cannot remove witness files: %s", cm_strerror(result));
	else
		ctl_ok(conn);
	ctl_put(conn, "removed", "%u", count);
	ctl_end(conn);
	host_settle(host);
}

void host_witnesses_remove(struct host *host, struct ctl_conn *conn, const struct ctl_req *req)
{
	struct witness_version versions[WITNESS_REMOVALS_MAX];
	uint32_t count = versions_parse(ctl_req_get(req, "logs") ?: "", versions);
	int r = count ? witnesses_remove(host->witnesses, versions, count, removal_ended, host) :
			-EINVAL;

	if (!r) {
		host->removal_conn = conn;
		return;
	}
	if (count)
		ctl_error(conn, r, "an earlier removal of witness files has not ended");
	else
		ctl_error(conn, r, "witness-remove needs logs=HASH:GENERATION, up to %u times",
			  WITNESS_REMOVALS_MAX);
	ctl_end(conn);
}
