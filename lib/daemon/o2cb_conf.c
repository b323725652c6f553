/* SPDX-License-Identifier: GPL-2.0-only */
/* ocfs2-tools has its parser in its programs, not in libo2cb. */
#include "lib/daemon/o2cb_conf.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>

#define THRESHOLD_DEFAULT	31u
#define BLANKS			" \t\r\n"

enum key { KEY_NAME, KEY_CLUSTER, KEY_NUMBER, KEY_ADDRESS, KEY_PORT, KEY_COUNT };

static const char *const key_names[] = { "name", "cluster", "number", "ip_address", "ip_port" };

struct parser {
	struct o2cb_conf *conf;
	const char *hostname;
	struct cm_errmsg *err;
	const char *path;
	unsigned int line;
	char boot_cluster[HB_NAME_MAX + 1];
	unsigned int node_line;		/* of the open node stanza; 0 in any other */
	char value[KEY_COUNT][HB_NAME_MAX + 1];
	int (*take_node)(struct parser *p);
};

static int CM_PRINTF(3, 4) invalid(struct parser *p, unsigned int line, const char *fmt, ...)
{
	va_list args;

	va_start(args, fmt);
	cm_err_setv(p->err, fmt, args);
	va_end(args);
	cm_err_wrap(p->err, "%s:%u", p->path, line);
	return -EINVAL;
}

static char *trim(char *text, const char *characters)
{
	text += strspn(text, characters);
	for (size_t len = strlen(text); len && strchr(characters, text[len - 1]);)
		text[--len] = '\0';
	return text;
}

static bool parse_number(const char *text, uint32_t min, uint32_t max, uint32_t *out)
{
	unsigned long value = strtoul(text, NULL, 10);

	if (!*text || text[strspn(text, "0123456789")] || value < min || value > max)
		return false;
	*out = (uint32_t)value;
	return true;
}

/* Calls @take for each line that is not empty. The value is NULL if the line has no "=". */
static int each_line(struct parser *p, FILE *file, int (*take)(struct parser *, char *, char *))
{
	char *line = NULL;
	size_t size = 0;
	int r = 0;

	rewind(file);
	for (p->line = 1; !r && getline(&line, &size, file) > 0; p->line++) {
		char *value = line + (strncmp(line, "\xef\xbb\xbf", 3) ? 0 : 3), *key;

		value[strcspn(value, "#")] = '\0';
		key = trim(strsep(&value, "="), BLANKS);
		if (*key || value)
			r = take(p, key, value ? trim(value, BLANKS "\"'") : NULL);
	}
	free(line);
	return !r && ferror(file) ? invalid(p, p->line, "%s", cm_strerror(-errno)) : r;
}

static int take_default(struct parser *p, char *key, char *value)
{
	if (!value || !*value)
		return 0;
	if (!strncmp(key, "export ", 7))
		key = trim(key + 7, BLANKS);
	if (!strcmp(key, "O2CB_BOOTCLUSTER"))
		snprintf(p->boot_cluster, sizeof(p->boot_cluster), "%s", value);
	if (!strcmp(key, "O2CB_HEARTBEAT_THRESHOLD") &&
	    !parse_number(value, HB_THRESHOLD_MIN, HB_THRESHOLD_MAX, &p->conf->threshold))
		return invalid(p, p->line, "%s must be a number from %u to %u", key,
			       HB_THRESHOLD_MIN, HB_THRESHOLD_MAX);
	return 0;
}

static int end_stanza(struct parser *p)
{
	int r;

	if (!p->node_line)
		return 0;
	for (size_t i = 0; i < KEY_COUNT; i++)
		if (!p->value[i][0])
			return invalid(p, p->node_line, "the node has no %s", key_names[i]);
	r = p->take_node(p);
	p->node_line = 0;
	memset(p->value, 0, sizeof(p->value));
	return r;
}

static int take_stanza_line(struct parser *p, char *key, char *value)
{
	if (!value) {
		int r;

		if (strcmp(key, "node:") && strcmp(key, "cluster:") && strcmp(key, "heartbeat:"))
			return invalid(p, p->line, "expected a stanza name or \"key = value\"");
		r = end_stanza(p);
		p->node_line = strcmp(key, "node:") ? 0 : p->line;
		return r;
	}
	for (size_t i = 0; p->node_line && i < KEY_COUNT; i++) {
		if (strcmp(key, key_names[i]))
			continue;
		if (p->value[i][0])
			return invalid(p, p->line, "%s is given twice", key);
		if (!hb_name_is_valid(value))
			return invalid(p, p->line, "invalid value for %s", key);
		snprintf(p->value[i], sizeof(p->value[i]), "%s", value);
	}
	return 0;
}

static int each_node(struct parser *p, FILE *file, int (*take_node)(struct parser *))
{
	int r;

	p->take_node = take_node;
	r = each_line(p, file, take_stanza_line);
	return r ? r : end_stanza(p);
}

static bool is_this_host(const struct parser *p)
{
	size_t len = strlen(p->value[KEY_NAME]);

	return !strncasecmp(p->hostname, p->value[KEY_NAME], len) &&
	       (!p->hostname[len] || p->hostname[len] == '.');
}

/* Of the clusters that list this host: O2CB_BOOTCLUSTER, or else the first. */
static int choose_cluster(struct parser *p)
{
	const char *cluster = p->value[KEY_CLUSTER];

	if (!is_this_host(p) || (p->conf->cluster[0] && strcmp(cluster, p->boot_cluster)))
		return 0;
	if (strlen(cluster) > O2CB_CLUSTER_NAME_MAX)
		return invalid(p, p->node_line, "a cluster name has at most %u characters",
			       O2CB_CLUSTER_NAME_MAX);
	memcpy(p->conf->cluster, cluster, sizeof(p->conf->cluster));
	return 0;
}

static int add_node(struct parser *p)
{
	struct o2cb_conf_node node = { .address.sin_family = AF_INET };
	struct o2cb_conf *conf = p->conf;
	uint32_t number, port;

	if (strcmp(p->value[KEY_CLUSTER], conf->cluster))
		return 0;
	memcpy(node.name, p->value[KEY_NAME], sizeof(node.name));
	if (!parse_number(p->value[KEY_NUMBER], 0, HB_NODES - 1, &number))
		return invalid(p, p->node_line, "the number of %s must be from 0 to %u", node.name,
			       HB_NODES - 1);
	if (!parse_number(p->value[KEY_PORT], 1, UINT16_MAX - 1, &port) ||
	    inet_pton(AF_INET, p->value[KEY_ADDRESS], &node.address.sin_addr) != 1)
		return invalid(p, p->node_line, "%s needs an IPv4 address and a port", node.name);
	node.address.sin_port = htons((uint16_t)port);
	for (uint32_t n = 0; n < HB_NODES; n++) {
		const struct o2cb_conf_node *other = &conf->node[n];
		bool is_same_host = !strcasecmp(other->name, node.name) ||
				    other->address.sin_addr.s_addr == node.address.sin_addr.s_addr;

		if (conf->nodes & hb_bit(n) && (n == number || is_same_host))
			return invalid(p, p->node_line, "%s and %s have the same %s", other->name,
				       node.name, n == number ? "node number" : "name or address");
	}
	conf->node[number] = node;
	conf->nodes |= hb_bit(number);
	if (is_this_host(p))
		conf->self = number;
	return 0;
}

int o2cb_conf_parse(FILE *cluster_conf, FILE *defaults, const char *hostname,
		    struct o2cb_conf *conf, struct cm_errmsg *err)
{
	struct parser p = { .conf = conf, .hostname = hostname, .err = err, .path = O2CB_DEFAULTS };
	int r;

	*conf = (struct o2cb_conf){ .threshold = THRESHOLD_DEFAULT };
	r = defaults ? each_line(&p, defaults, take_default) : 0;
	p.path = O2CB_CLUSTER_CONF;
	if (!r)
		r = each_node(&p, cluster_conf, choose_cluster);
	if (!r && !conf->cluster[0]) {
		cm_err_set(err, "%s has no node named %s: add it with o2cb add-node", p.path,
			   hostname);
		return -EINVAL;
	}
	return r ? r : each_node(&p, cluster_conf, add_node);
}

int o2cb_conf_read(struct o2cb_conf *conf, struct cm_errmsg *err)
{
	FILE *defaults, *cluster_conf = fopen(O2CB_CLUSTER_CONF, "re");
	struct utsname host = { 0 };
	int r;

	if (!cluster_conf) {
		r = -errno;
		cm_err_set(err, O2CB_CLUSTER_CONF ": %s: create it with o2cb add-cluster and "
			   "o2cb add-node", cm_strerror(r));
		return r;
	}
	uname(&host);
	defaults = fopen(O2CB_DEFAULTS, "re");
	r = defaults || errno == ENOENT ? 0 : -errno;
	if (r)
		cm_err_set(err, O2CB_DEFAULTS ": %s", cm_strerror(r));
	else
		r = o2cb_conf_parse(cluster_conf, defaults, host.nodename, conf, err);
	if (defaults)
		fclose(defaults);
	fclose(cluster_conf);
	return r;
}
