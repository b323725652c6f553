/* SPDX-License-Identifier: GPL-2.0-only */
/* nodelist.c - see nodelist.h. */
#include "lib/cluster/nodelist.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cmap.h>

#include "lib/cluster/clu_corosync.h"

#define RETRY_MS 3000U

static bool is_member(cmap_handle_t map, uint32_t id)
{
	char key[CMAP_KEYNAME_MAXLEN + 1], *status = NULL;
	bool has_joined;

	(void)snprintf(key, sizeof(key), "runtime.members.%u.status", id);
	has_joined = cmap_get_string(map, key, &status) == CS_OK && !strcmp(status, "joined");
	free(status);
	return has_joined;
}

static cs_error_t node_add(cmap_handle_t map, struct nodelist *list)
{
	char key[CMAP_KEYNAME_MAXLEN + 1], *out = list->node[list->count].name, *name = NULL;
	uint32_t *id = &list->node[list->count].id;
	cs_error_t result;

	(void)snprintf(key, sizeof(key), "nodelist.node.%u.nodeid", list->count);
	result = cmap_get_uint32(map, key, id);
	if (result != CS_OK)
		return result;
	list->node[list->count].is_member = is_member(map, *id);
	(void)snprintf(key, sizeof(key), "nodelist.node.%u.name", list->count++);
	if (cmap_get_string(map, key, &name) == CS_OK)
		(void)snprintf(out, sizeof(list->node[0].name), "%s", name);
	else
		(void)snprintf(out, sizeof(list->node[0].name), "node %u", *id);
	free(name);
	return CS_OK;
}

static uint32_t links_count(cmap_handle_t map)
{
	char key[CMAP_KEYNAME_MAXLEN + 1];
	uint32_t count = 0;

	for (uint32_t link = 0; link < NODELIST_LINKS_MAX; link++) {
		(void)snprintf(key, sizeof(key), "nodelist.node.0.ring%u_addr", link);
		count += cmap_get(map, key, NULL, NULL, NULL) != CS_ERR_NOT_EXIST;
	}
	return count;
}

bool nodelist_map_open(uint64_t *map)
{
	uint64_t end_ms = cm_clock_ms() + RETRY_MS;

	return CORO_RETRY(end_ms, cmap_initialize(map)) == CS_OK;
}

int nodelist_read_map(uint64_t map, struct nodelist *list)
{
	uint64_t end_ms = cm_clock_ms() + RETRY_MS;
	cs_error_t result = CS_OK;

	list->count = 0;
	while (result == CS_OK && list->count < CLU_NODES_MAX)
		result = CORO_RETRY(end_ms, node_add(map, list));
	list->link_count = links_count(map);
	return result == CS_ERR_NOT_EXIST && list->count ? 0 : CM_E_CLU_NO_COROSYNC;
}

int nodelist_read(struct nodelist *list)
{
	cmap_handle_t map = 0;
	int r;

	list->count = list->link_count = 0;
	if (!nodelist_map_open(&map))
		return CM_E_CLU_NO_COROSYNC;
	r = nodelist_read_map(map, list);
	(void)cmap_finalize(map);
	return r;
}
