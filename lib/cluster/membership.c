/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/membership.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cmap.h>
#include <corosync/votequorum.h>

static uint32_t first_member(const struct nodelist *list, const char *ids)
{
	char *end;

	for (unsigned long id; (id = strtoul(ids, &end, 10)); ids = end)
		for (uint32_t i = 0; i < list->count; i++)
			if (list->node[i].id == id && list->node[i].is_member)
				return list->node[i].id;
	return 0;
}

/* The setting is "lowest", "highest" or a list of ids; see votequorum(5). */
static uint32_t tie_breaker_of(const struct nodelist *list)
{
	char *setting = NULL;
	uint32_t chosen = 0;
	cmap_handle_t map;

	if (cmap_initialize(&map) != CS_OK)
		return 0;
	(void)cmap_get_string(map, "quorum.auto_tie_breaker_node", &setting);
	if (!setting || !strcmp(setting, "lowest"))
		(void)cmap_get_uint32(map, "runtime.votequorum.lowest_node_id", &chosen);
	else if (!strcmp(setting, "highest"))
		(void)cmap_get_uint32(map, "runtime.votequorum.highest_node_id", &chosen);
	else
		chosen = first_member(list, setting);
	(void)cmap_finalize(map);
	free(setting);
	return chosen;
}

static void votes_read(const struct nodelist *list, struct membership *state)
{
	struct votequorum_info own = { .node_id = 0 }, info;
	votequorum_handle_t handle;

	if (votequorum_initialize(&handle, NULL) != CS_OK)
		return;
	if (votequorum_getinfo(handle, 0, &own) == CS_OK) {
		state->votes = own.total_votes;
		state->quorum = own.quorum;
		state->expected = own.highest_expected;
	}
	state->own_id = own.node_id;
	state->is_two_node = own.flags & VOTEQUORUM_INFO_TWONODE;
	state->waits_for_all = own.flags & VOTEQUORUM_INFO_WAIT_FOR_ALL;
	state->has_tie_breaker = own.flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER;
	state->may_shrink = own.flags & (VOTEQUORUM_INFO_LAST_MAN_STANDING |
					 VOTEQUORUM_INFO_ALLOW_DOWNSCALE);
	if (state->has_tie_breaker)
		state->tie_breaker = tie_breaker_of(list);
	for (uint32_t i = 0; i < list->count; i++)
		if (list->node[i].is_member &&
		    votequorum_getinfo(handle, list->node[i].id, &info) == CS_OK)
			state->node_votes[i] = info.node_votes;
	(void)votequorum_finalize(handle);
}

/* A node without any link is about to leave, which is reported as such. */
static uint32_t links_down_to(cmap_handle_t stats, uint32_t nodeid)
{
	uint32_t down = 0, up = 0;

	for (uint32_t link = 0; link < NODELIST_LINKS_MAX; link++) {
		char key[CMAP_KEYNAME_MAXLEN + 1];
		uint8_t is_connected;

		(void)snprintf(key, sizeof(key), "stats.knet.node%u.link%u.connected", nodeid,
			       link);
		if (cmap_get_uint8(stats, key, &is_connected) == CS_OK)
			*(is_connected ? &up : &down) |= 1U << link;
	}
	return up ? down : 0;
}

void membership_read(const struct nodelist *list, struct membership *state)
{
	cmap_handle_t stats;

	memset(state, 0, sizeof(*state));
	votes_read(list, state);
	/* Each connection makes corosync allocate megabytes. */
	if (!state->own_id || list->link_count < 2 ||
	    cmap_initialize_map(&stats, CMAP_MAP_STATS) != CS_OK)
		return;
	for (uint32_t i = 0; i < list->count; i++)
		if (list->node[i].is_member && list->node[i].id != state->own_id)
			state->links_down |= links_down_to(stats, list->node[i].id);
	(void)cmap_finalize(stats);
}
