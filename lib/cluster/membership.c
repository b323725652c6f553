/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/cluster/membership.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <corosync/cmap.h>
#include <corosync/votequorum.h>

#include "base/counted.h"

#define QDEVICE_SYNC_MS 30000U	/* the default of quorum.device.sync_timeout */

struct map_text {
	char text[256];
};

/* Returns "" for a key that is not set. */
static struct map_text CM_PRINTF(2, 3) text_get(cmap_handle_t map, const char *fmt, ...)
{
	char key[CMAP_KEYNAME_MAXLEN + 1], *value = NULL;
	struct map_text got = { "" };
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(key, sizeof(key), fmt, args);
	va_end(args);
	if (cmap_get_string(map, key, &value) == CS_OK)
		(void)snprintf(got.text, sizeof(got.text), "%s", value);
	free(value);
	return got;
}

static uint32_t number_get(cmap_handle_t map, const char *key, uint32_t unset)
{
	uint32_t number;

	return cmap_get_uint32(map, key, &number) == CS_OK ? number : unset;
}

static void settings_read(cmap_handle_t map, struct membership *state)
{
	struct map_text hash = text_get(map, "totem.crypto_hash");
	uint8_t two_node;

	memcpy(state->name, text_get(map, "totem.cluster_name").text, sizeof(state->name));
	state->is_authenticated = *hash.text && strcmp(hash.text, "none") != 0;
	state->has_votequorum = !strcmp(text_get(map, "quorum.provider").text,
					"corosync_votequorum");
	state->has_two_node_setting = cmap_get_uint8(map, "quorum.two_node", &two_node) == CS_OK &&
				      two_node;
	state->token_ms = number_get(map, "runtime.config.totem.token", 0);
	state->partition_ms = state->token_ms +
			      number_get(map, "runtime.config.totem.consensus", 0);
	if (*text_get(map, "quorum.device.model").text)
		state->partition_ms += number_get(map, "quorum.device.sync_timeout",
						  QDEVICE_SYNC_MS);
}

static int nodes_read(cmap_handle_t map, struct membership *state, uint32_t *link_count)
{
	struct nodelist list;
	int r = nodelist_read_map(map, &list);

	for (uint32_t i = 0; !r && i < list.count; i++) {
		struct cluster_node *node = APPEND_TO(state, node);
		char key[CMAP_KEYNAME_MAXLEN + 1];

		node->id = list.node[i].id;
		node->is_member = list.node[i].is_member;
		memcpy(node->name, list.node[i].name, sizeof(node->name));
		node->has_loopback_address =
			strstr(text_get(map, "runtime.members.%u.ip", node->id).text, "ip(127.");
		(void)snprintf(key, sizeof(key), "nodelist.node.%u.quorum_votes", i);
		node->listed_votes = number_get(map, key, 1);
	}
	*link_count = list.link_count;
	return r;
}

static uint32_t first_member(const struct membership *state, const char *ids)
{
	char *end;

	for (unsigned long id; (id = strtoul(ids, &end, 10)); ids = end)
		EACH_OF(node, state, node)
			if (node->id == id && node->is_member)
				return node->id;
	return 0;
}

/* The setting is "lowest", "highest" or a list of ids; see votequorum(5). */
static uint32_t tie_breaker_of(cmap_handle_t map, const struct membership *state)
{
	struct map_text setting = text_get(map, "quorum.auto_tie_breaker_node");

	if (!*setting.text || !strcmp(setting.text, "lowest"))
		return number_get(map, "runtime.votequorum.lowest_node_id", 0);
	if (!strcmp(setting.text, "highest"))
		return number_get(map, "runtime.votequorum.highest_node_id", 0);
	return first_member(state, setting.text);
}

static void votes_read(cmap_handle_t map, struct membership *state)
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
	state->is_quorate = own.flags & VOTEQUORUM_INFO_QUORATE;
	state->is_two_node = own.flags & VOTEQUORUM_INFO_TWONODE;
	state->waits_for_all = own.flags & VOTEQUORUM_INFO_WAIT_FOR_ALL;
	state->has_tie_breaker = own.flags & VOTEQUORUM_INFO_AUTO_TIE_BREAKER;
	state->may_shrink = own.flags & (VOTEQUORUM_INFO_LAST_MAN_STANDING |
					 VOTEQUORUM_INFO_ALLOW_DOWNSCALE);
	if (state->has_tie_breaker)
		state->tie_breaker = tie_breaker_of(map, state);
	EACH_OF(node, state, node)
		if (node->is_member && votequorum_getinfo(handle, node->id, &info) == CS_OK)
			node->votes = info.node_votes;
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

static void links_read(struct membership *state)
{
	cmap_handle_t stats;

	if (cmap_initialize_map(&stats, CMAP_MAP_STATS) != CS_OK)
		return;
	EACH_OF(node, state, node)
		if (node->is_member && node->id != state->own_id)
			state->links_down |= links_down_to(stats, node->id);
	(void)cmap_finalize(stats);
}

int membership_read(struct membership *state)
{
	uint32_t link_count;
	cmap_handle_t map;
	int r;

	if (!nodelist_map_open(&map))
		return -ECONNREFUSED;
	r = nodes_read(map, state, &link_count);
	if (!r) {
		settings_read(map, state);
		votes_read(map, state);
	}
	(void)cmap_finalize(map);
	/* Each connection makes corosync allocate megabytes. */
	if (state->own_id && link_count > 1)
		links_read(state);
	return r;
}
