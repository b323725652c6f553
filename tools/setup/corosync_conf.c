/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/corosync_conf.h"

#include <stdlib.h>
#include <string.h>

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
	struct corosync_node node = { 0, "", "" };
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
		else if (!strcmp(at.key, ".quorum.device.net.tls"))
			conf->has_no_tls = !strcmp(at.value, "off");
		else if (!strcmp(at.key, ".nodelist.node{"))
			node = (struct corosync_node){ 0, "", "" };
		else if (!strcmp(at.key, ".nodelist.node.nodeid"))
			node.id = number;
		else if (!strcmp(at.key, ".nodelist.node.name"))
			node.name = at.value;
		else if (!strcmp(at.key, ".nodelist.node.ring0_addr"))
			node.address = at.value;
		else if (text_starts(at.key, ".nodelist.node.ring"))
			conf->has_more_links = true;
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

static const char *nodes_write(const struct corosync_conf *conf, unsigned int first)
{
	const char *text = "";

	for (unsigned int i = first; i < conf->node_count; i++)
		text_add(&text, "\tnode {\n\t\tnodeid: %u\n\t\tname: %s\n\t\tring0_addr: %s\n\t}\n",
			 conf->node[i].id, conf->node[i].name, conf->node[i].address);
	return text;
}

static const char *votes_write(const struct corosync_conf *conf)
{
	if (!conf->quorum_host)
		return conf->node_count == 2 ? "\ttwo_node: 1\n" : "";
	return text_printf("\tdevice {\n\t\tmodel: net\n\t\tvotes: 1\n\t\tsync_timeout: %u\n"
			   "\t\tnet {\n\t\t\thost: %s\n\t\t\talgorithm: ffsplit\n"
			   "\t\t\ttls: required\n\t\t\ttie_breaker: %s\n\t\t}\n\t}\n",
			   conf->quorum_sync_ms, conf->quorum_host,
			   conf->tie_breaker ? text_printf("%u", conf->tie_breaker) : "lowest");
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
			   conf->cluster, conf->token_ms, votes_write(conf), nodes_write(conf, 0));
}

const char *corosync_conf_extend(const char *text, const struct corosync_conf *conf)
{
	struct cursor at = { .section = "" };
	struct corosync_conf old;
	const char *new = "";

	corosync_conf_read(text, &old);
	if (old.node_count == conf->node_count)
		return text;
	TEXT_EACH_LINE(line, text) {
		cursor_advance(&at, line);
		if (!strcmp(at.key, ".nodelist}"))
			text_add(&new, "%s", nodes_write(conf, old.node_count));
		/* A reload keeps the running value of a key that is merely gone. */
		if (!strcmp(at.key, ".quorum.two_node"))
			line = "\ttwo_node: 0";
		if (strcmp(at.key, ".quorum.expected_votes"))
			text_add(&new, "%s\n", line);
	}
	return new;
}
