/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Corosync's cfg service (own node id, killing a node, its wish to stop) and its map (node names).
 */
#include "lib/cluster/clu_corosync.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cfg.h>
#include <corosync/corotypes.h>

#include "lib/cluster/nodelist.h"

/* The service's callback carries no context: one provider per process. */
static struct coro *asked;

/*
 * Corosync wants to stop ("corosync-cfgtool -H", systemctl stop). A stop that is forced asks too,
 * but does not mind the answer.
 */
static void on_shutdown(corosync_cfg_handle_t handle, corosync_cfg_shutdown_flags_t flags)
{
	corosync_cfg_shutdown_reply_flags_t reply;

	(void)flags;
	reply = clu_emit_may_stop(&asked->base) ? COROSYNC_CFG_SHUTDOWN_FLAG_YES :
		COROSYNC_CFG_SHUTDOWN_FLAG_NO;
	/* When it is gone already, dispatch says so. */
	corosync_cfg_replyto_shutdown(handle, reply);
}

/* Only groups with a port need them, so a failure is reported there. */
static void read_addresses(struct coro *coro)
{
	corosync_cfg_node_address_t links[CLU_ADDRESSES_MAX];
	int count = 0;

	memset(links, 0, sizeof(links));
	if (CORO_RETRY(coro->create_until_ms,
		       corosync_cfg_get_node_addrs(coro->cfg_handle, coro->nodeid,
						   CLU_ADDRESSES_MAX, &count, links)) != CS_OK)
		return;
	for (int i = 0; i < count && i < (int)CLU_ADDRESSES_MAX; i++) {
		union clu_address *address = &coro->address[coro->address_count];

		memcpy(address, links[i].address, sizeof(*address));
		if (address->any.sa_family == AF_INET || address->any.sa_family == AF_INET6)
			coro->address_count++;
	}
}

int coro_cfg_open(struct coro *coro, struct cm_errmsg *err)
{
	const corosync_cfg_callbacks_t callbacks = {
		.corosync_cfg_shutdown_callback = on_shutdown,
	};
	corosync_cfg_handle_t handle;
	cs_error_t r;

	CM_ASSERT(!asked);
	r = CORO_RETRY(coro->create_until_ms, corosync_cfg_initialize(&handle, &callbacks));
	if (r != CS_OK) {
		cm_err_set(err, "corosync is not running on this node (%s): start "
			   "corosync.service, or use --cluster local", cs_strerror(r));
		return CM_E_CLU_NO_COROSYNC;
	}
	coro->cfg_handle = handle;
	asked = coro;
	r = corosync_cfg_fd_get(handle, &coro->cfg_fd);
	if (r == CS_OK)
		r = CORO_RETRY(coro->create_until_ms,
			       corosync_cfg_local_get(handle, &coro->nodeid));
	if (r == CS_OK)
		r = CORO_RETRY(coro->create_until_ms, corosync_cfg_trackstart(handle, 0));
	if (r != CS_OK) {
		cm_err_set(err, "corosync's configuration service does not answer: %s",
			   cs_strerror(r));
		return CM_E_CLU_NO_COROSYNC;
	}
	if (coro->nodeid == 0) {
		cm_err_set(err, "corosync gave this node the id 0: set nodeid in corosync.conf");
		return CM_E_CLU_NO_COROSYNC;
	}
	read_addresses(coro);
	coro_names_read(coro);
	return 0;
}

void coro_cfg_close(struct coro *coro)
{
	if (asked != coro)
		return;
	corosync_cfg_finalize(coro->cfg_handle);
	asked = NULL;
}

void coro_cfg_dispatch(struct coro *coro)
{
	cs_error_t r = corosync_cfg_dispatch(coro->cfg_handle, CS_DISPATCH_ALL);

	if (r != CS_OK && r != CS_ERR_TRY_AGAIN)
		coro_lost(coro, "no connection to corosync (cfg: %s)", cs_strerror(r));
}

int coro_cfg_kill(struct coro *coro, uint32_t nodeid, const char *reason)
{
	cs_error_t r = corosync_cfg_kill_node(coro->cfg_handle, nodeid, reason);

	if (r == CS_ERR_NOT_EXIST)	/* not "joined" (corosync's exec/cfg.c) */
		return -ENOENT;
	return r == CS_OK ? 0 : CM_E_CLU_LOST;
}

/* Names are only for people, so a failure keeps the known ones, and is no error. */
void coro_names_read(struct coro *coro)
{
	struct nodelist list;

	if (nodelist_read(&list))
		return;
	for (uint32_t i = 0; i < list.count; i++) {
		struct coro_node *node = coro_node(coro, list.node[i].id);

		if (node)
			(void)snprintf(node->name, sizeof(node->name), "%s", list.node[i].name);
	}
}
