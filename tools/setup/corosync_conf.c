/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/corosync_conf.h"

#include <stdlib.h>
#include <string.h>

#define TIE_BREAKER_KEY ".quorum.device.net.tie_breaker"

/* corosync reads one item in each line: "section {", "}" or "key: value". */
struct cursor {
	const char *section;	/* such as ".quorum.device" */
	const char *key;	/* of this line: the section, then ".name", "{" or "}" */
	const char *value;
};

static void cursor_advance(struct cursor *at, const char *whole)
{
	const char *line = text_trim(whole, TEXT_BLANKS "\r");
	size_t len = strcspn(line, "{}:");
	const char *name = text_trim(text_part(line, len), TEXT_BLANKS);

	at->key = at->value = "";
	if (*line == '#' || !line[len])
		return;
	if (line[len] == ':') {
		at->key = text_printf("%s.%s", at->section, name);
		at->value = text_trim(line + len + 1, TEXT_BLANKS);
	} else if (line[len] == '{') {
		text_add(&at->section, ".%s", name);
		at->key = text_printf("%s{", at->section);
	} else if (*at->section) {
		at->key = text_printf("%s}", at->section);
		at->section = text_part(at->section,
					(size_t)(strrchr(at->section, '.') - at->section));
	}
}

void corosync_conf_read(const char *text, struct corosync_conf *conf)
{
	struct corosync_node node = { 0, "", "", "" };
	struct cursor at = { .section = "" };

	*conf = (struct corosync_conf){ .cluster = "" };
	TEXT_EACH_LINE(line, text) {
		unsigned int number;

		cursor_advance(&at, line);
		number = (unsigned int)strtoul(at.value, NULL, 10);
		if (!strcmp(at.key, ".totem.cluster_name"))
			conf->cluster = at.value;
		else if (!strcmp(at.key, ".totem.token"))
			conf->token_ms = number;
		else if (!strcmp(at.key, ".quorum.device.net.host"))
			conf->quorum_host = at.value;
		else if (!strcmp(at.key, ".quorum.two_node"))
			conf->has_two_node = number;
		else if (!strcmp(at.key, ".quorum.auto_tie_breaker"))
			conf->has_auto_tie_breaker = number;
		else if (!strcmp(at.key, TIE_BREAKER_KEY))
			conf->tie_breaker = number;
		else if (!strcmp(at.key, ".quorum.device.net.tls"))
			conf->has_no_tls = !strcmp(at.value, "off");
		else if (!strcmp(at.key, ".nodelist.node{"))
			node = (struct corosync_node){ 0, "", "", "" };
		else if (!strcmp(at.key, ".nodelist.node.nodeid"))
			node.id = number;
		else if (!strcmp(at.key, ".nodelist.node.name"))
			node.name = at.value;
		else if (!strcmp(at.key, ".nodelist.node.ring0_addr"))
			node.address = at.value;
		else if (!strcmp(at.key, ".nodelist.node.ring1_addr"))
			node.link = at.value;
		else if (text_starts(at.key, ".nodelist.node.ring"))
			conf->has_third_link = true;
		else if (!strcmp(at.key, ".nodelist.node}") &&
			 conf->node_count < COROSYNC_NODES_MAX)
			conf->node[conf->node_count++] = node;
	}
}

bool corosync_conf_is_unused(const struct corosync_conf *conf)
{
	return !conf->node_count ? !*conf->cluster || !strcmp(conf->cluster, "debian") :
	       conf->node_count == 1 && text_starts(conf->node[0].address, "127.");
}

const struct corosync_node *corosync_conf_node(const struct corosync_conf *conf, unsigned int id)
{
	EACH_OF(node, conf, node)
		if (node->id == id)
			return node;
	return NULL;
}

bool corosync_conf_needs_two_node(const struct corosync_conf *conf)
{
	return conf->node_count == 2 && !conf->quorum_host && !conf->has_auto_tie_breaker;
}

/* The sections of those nodes that @old lacks. */
static const char *nodes_write(const struct corosync_conf *conf, const struct corosync_conf *old)
{
	const char *text = "";

	EACH_OF(node, conf, node) {
		if (corosync_conf_node(old, node->id))
			continue;
		text_add(&text, "\tnode {\n\t\tnodeid: %u\n\t\tname: %s\n\t\tring0_addr: %s\n",
			 node->id, node->name, node->address);
		if (*node->link)
			text_add(&text, "\t\tring1_addr: %s\n", node->link);
		text_add(&text, "\t}\n");
	}
	return text;
}

static const char *tie_breaker_text(const struct corosync_conf *conf)
{
	return conf->tie_breaker ? text_printf("%u", conf->tie_breaker) : "lowest";
}

static const char *votes_write(const struct corosync_conf *conf)
{
	if (!conf->quorum_host)
		return corosync_conf_needs_two_node(conf) ? "\ttwo_node: 1\n" : "";
	return text_printf("\tdevice {\n\t\tmodel: net\n\t\tvotes: 1\n\t\tsync_timeout: %u\n"
			   "\t\tnet {\n\t\t\thost: %s\n\t\t\talgorithm: ffsplit\n"
			   "\t\t\ttls: required\n\t\t\ttie_breaker: %s\n\t\t}\n\t}\n",
			   conf->quorum_sync_ms, conf->quorum_host, tie_breaker_text(conf));
}

const char *corosync_conf_write(const struct corosync_conf *conf)
{
	return text_printf("totem {\n\tversion: 2\n\tcluster_name: %s\n"
			   "\tcrypto_cipher: aes256\n\tcrypto_hash: sha256\n\ttoken: %u\n"
			   "\t# Other timeouts depend on the token, so it must not grow.\n"
			   "\ttoken_coefficient: 0\n}\n"
			   "quorum {\n\tprovider: corosync_votequorum\n%s}\n"
			   "logging {\n\tto_syslog: yes\n}\n"
			   "nodelist {\n%s}\n",
			   conf->cluster, conf->token_ms, votes_write(conf),
			   nodes_write(conf, &(struct corosync_conf){}));
}

/* Returns what takes the place of @line, whose key is @key. */
static const char *line_update(const char *line, const char *key, const struct corosync_conf *old,
			       const struct corosync_conf *conf)
{
	bool needs_two_node = corosync_conf_needs_two_node(conf);

	if (!strcmp(key, ".nodelist}"))
		return text_printf("%s%s\n", nodes_write(conf, old), line);
	if (!strcmp(key, ".quorum.expected_votes") && old->node_count != conf->node_count)
		return "";
	/* A reload keeps the running value of a key that is merely gone, so the key stays. */
	if (!strcmp(key, ".quorum.two_node") && old->has_two_node != needs_two_node)
		return "";
	if (!strcmp(key, ".quorum}") && old->has_two_node != needs_two_node)
		return text_printf("\ttwo_node: %d\n%s\n", needs_two_node, line);
	if (!strcmp(key, TIE_BREAKER_KEY) && old->tie_breaker != conf->tie_breaker)
		return text_printf("\t\t\ttie_breaker: %s\n", tie_breaker_text(conf));
	return text_printf("%s\n", line);
}

const char *corosync_conf_update(const char *text, const struct corosync_conf *conf)
{
	struct cursor at = { .section = "" };
	const char *new = "", *same = "";
	struct corosync_conf old;
	bool is_dropped = false;
	unsigned int nr = 0;

	corosync_conf_read(text, &old);
	TEXT_EACH_LINE(line, text) {
		cursor_advance(&at, line);
		if (!strcmp(at.key, ".nodelist.node{") && nr < old.node_count)
			is_dropped = !corosync_conf_node(conf, old.node[nr++].id);
		if (!is_dropped)
			text_add(&new, "%s", line_update(line, at.key, &old, conf));
		is_dropped &= strcmp(at.key, ".nodelist.node}") != 0;
		text_add(&same, "%s\n", line);
	}
	return text_equal(new, same) ? text : new;
}
