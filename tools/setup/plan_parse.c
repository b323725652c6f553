/* SPDX-License-Identifier: GPL-2.0-only */
/* plan_parse.c - reads the lines "KEY [LABEL]: VALUE" of a plan file. */
#include <arpa/inet.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/conf.h"
#include "lib/daemon/o2cb_conf.h"
#include "tools/setup/plan.h"

#define LIST_SEPARATORS	TEXT_BLANKS ",;[]\"'"
#define GFS2_NAME_MAX	30U
#define VG_NAME_MAX	60U	/* lvmlockd puts "lvm_" before it, in 64 bytes */
#define FABRIC_AGENTS	"fence_brocade fence_cisco_mds fence_ifmib fence_sanbox2"

struct parser {
	struct plan *plan;
	struct cm_errmsg *err;
	unsigned int line;
	const char *key, *label, *value;	/* the label may be NULL */
};

#define REFUSE(p, ...) plan_refuse((p)->err, (p)->line, __VA_ARGS__)

/* ---- values ---- */

static bool is_name(const char *name, const char *punctuation, size_t max)
{
	for (const char *c = name; *c; c++)
		if (!isalnum((unsigned char)*c) && (c == name || !strchr(punctuation, *c)))
			return false;
	return *name && strlen(name) <= max;
}

static bool is_address(const char *text)
{
	struct in6_addr address;

	return inet_pton(AF_INET, text, &address) == 1 || inet_pton(AF_INET6, text, &address) == 1;
}

bool plan_is_host_name(const char *name)
{
	return is_name(name, "._-", 253) || is_address(name);
}

bool plan_is_site_name(const char *name)
{
	return is_name(name, "_-", CONF_TAG_MAX);
}

static int name_check(struct parser *p, const char *name, const char *what, size_t max)
{
	if (is_name(name, "_-", max))
		return 0;
	return REFUSE(p, "\"%s\" cannot be the name of %s: use up to %zu letters, digits, - and _",
		      name, what, max);
}

static int host_check(struct parser *p, const char *name)
{
	return plan_is_host_name(name) ? 0 :
	       REFUSE(p, "\"%s\" is neither a host name nor an IP address", name);
}

/* Such a path is safe in fstab, in a list with commas, and in a unit's environment. */
static int path_check(struct parser *p, const char *path, const char *prefix)
{
	if (!text_starts(path, prefix) || !is_name(text_printf("x%s", path), "/._+:@-", 255) ||
	    strstr(path, "/.."))
		return REFUSE(p, "\"%s\" must be a path that begins with %s, without patterns or "
			      "special characters", path, prefix);
	return 0;
}

static int word_take(struct parser *p, const char **word)
{
	const char *rest = p->value;

	*word = text_next_word(&rest, LIST_SEPARATORS) ?: "";
	return !**word || text_next_word(&rest, LIST_SEPARATORS) ?
	       REFUSE(p, "%s takes one word", p->key) : 0;
}

static int seconds_take(struct parser *p, unsigned int min_s, unsigned int max_s,
			unsigned int *seconds)
{
	char *unit;
	unsigned long value = strtoul(text_trim(p->value, LIST_SEPARATORS), &unit, 10);
	const char *word = text_trim(unit, TEXT_BLANKS);

	if (value < min_s || value > max_s ||
	    (*word && !text_has_word("s S sec secs second seconds", word)))
		return REFUSE(p, "%s takes whole seconds from %u to %u", p->key, min_s, max_s);
	*seconds = (unsigned int)value;
	return 0;
}

/* Units are powers of 1024, as in lvcreate. Three decimals could be a thousands separator. */
static uint64_t size_mib_of(const char *text)
{
	static const char units[] = "mgt";
	size_t whole = strspn(text, "0123456789");
	size_t decimals = text[whole] == '.' ? strspn(text + whole + 1, "0123456789") : 0;
	const char *unit = text + whole + (decimals ? decimals + 1 : 0);
	const char *power = *unit ? strchr(units, tolower((unsigned char)*unit)) : NULL;

	if (!whole || whole > 9 || decimals > 2 || !power ||
	    (unit[1] && strcasecmp(unit + 1, "b") && strcasecmp(unit + 1, "ib")))
		return 0;
	return (uint64_t)(strtod(text, NULL) * (double)(1U << 10 * (power - units)));
}

static int arguments_take(struct parser *p, const char *words, const char **arguments)
{
	unsigned int nr = 0;

	*arguments = "";
	TEXT_EACH_WORD(word, words, TEXT_BLANKS) {
		const char *key = text_part(word, strcspn(word, "="));
		const char *value = word + strlen(key);

		nr++;
		if (!is_name(key, "_-", 64) || strlen(value) < 2)
			return REFUSE(p, "argument %u of the agent is not KEY=VALUE; a value "
				      "cannot contain blanks", nr);
		if (text_has_word("node action", key))
			return REFUSE(p, "remove %s=, which dlm_controld provides", key);
		if (*word_rest && strchr(",;", word[strlen(word) - 1]))
			return REFUSE(p, "the value of %s= ends with punctuation: separate "
				      "arguments by blanks alone, or put this one last", key);
		text_join(arguments, " ", word);
	}
	return 0;
}

static struct plan_host *host_find(struct plan *plan, const char *name)
{
	EACH_OF(node, plan, node)
		if (!strcasecmp(node->name, name))
			return node;
	return plan->quorum_device.name && !strcasecmp(plan->quorum_device.name, name) ?
	       &plan->quorum_device : NULL;
}

/* ---- keys ---- */

static int cluster_take(struct parser *p)
{
	return word_take(p, &p->plan->cluster) ?:
	       name_check(p, p->plan->cluster, "a cluster", O2CB_CLUSTER_NAME_MAX);
}

static int vg_take(struct parser *p)
{
	if (word_take(p, &p->plan->vg))
		return -EINVAL;
	if (!is_name(p->plan->vg, "_.-", VG_NAME_MAX) ||
	    text_has_word("global mapper disk", p->plan->vg))
		return REFUSE(p, "\"%s\" cannot be the name of a shared VG", p->plan->vg);
	return 0;
}

static int host_take(struct parser *p, const char *name, struct plan_host *host)
{
	const struct plan_host *twin = host_find(p->plan, name);

	if (twin)
		return REFUSE(p, "%s is already named in line %u", name, twin->line);
	*host = (struct plan_host){ .name = name, .site = p->label, .line = p->line };
	return host_check(p, name);
}

static int nodes_take(struct parser *p)
{
	struct plan *plan = p->plan;

	TEXT_EACH_WORD(name, p->value, LIST_SEPARATORS) {
		if (plan->node_count == PLAN_NODES_MAX)
			return REFUSE(p, "a cluster can have at most %u nodes", PLAN_NODES_MAX);
		if (host_take(p, name, &plan->node[plan->node_count]))
			return -EINVAL;
		plan->node_count++;
	}
	return p->label ? name_check(p, p->label, "a site", CONF_TAG_MAX) : 0;
}

static int quorum_device_take(struct parser *p)
{
	const char *name;

	return word_take(p, &name) ?: host_take(p, name, &p->plan->quorum_device);
}

static int address_take(struct parser *p)
{
	struct plan_host *host = host_find(p->plan, p->label);

	if (!host)
		return REFUSE(p, "%s is neither a node nor the quorum device", p->label);
	if (host->address)
		return REFUSE(p, "%s already has an address", host->name);
	return word_take(p, &host->address) ?: host_check(p, host->address);
}

static int link_take(struct parser *p)
{
	struct plan_host *node = host_find(p->plan, p->label);

	if (!node || node == &p->plan->quorum_device)
		return REFUSE(p, "%s is not a node: write \"link NODE: IP\"", p->label);
	if (node->link)
		return REFUSE(p, "%s already has a second link", node->name);
	if (word_take(p, &node->link))
		return -EINVAL;
	return is_address(node->link) ? 0 : REFUSE(p, "\"%s\" is no IP address", node->link);
}

static int mail_take(struct parser *p)
{
	TEXT_EACH_WORD(address, p->value, LIST_SEPARATORS) {
		const char *at = strchr(address, '@');

		if (!is_name(address, "@._+-", 254) || (at && (!at[1] || strchr(at + 1, '@'))))
			return REFUSE(p, "\"%s\" is no plain mail address, such as ops@example.com",
				      address);
		text_join(&p->plan->mail, ", ", address);
	}
	return 0;
}

static int paths_take(struct parser *p, bool is_heartbeat)
{
	struct plan *plan = p->plan;

	TEXT_EACH_WORD(path, p->value, LIST_SEPARATORS) {
		if (path_check(p, path, "/dev/"))
			return -EINVAL;
		EACH_OF(lun, plan, lun)
			if (!strcmp(lun->path, path))
				return REFUSE(p, "%s is already named in line %u", path, lun->line);
		if (plan->lun_count == PLAN_LUNS_MAX)
			return REFUSE(p, "a plan can have at most %u LUNs", PLAN_LUNS_MAX);
		plan->lun[plan->lun_count++] =
			(struct plan_lun){ path, p->label, is_heartbeat, p->line };
	}
	return 0;
}

static int luns_take(struct parser *p)
{
	return paths_take(p, false) ?:
	       p->label ? name_check(p, p->label, "a site or an array", CONF_TAG_MAX) : 0;
}

static int fencing_choose(struct parser *p, enum plan_fencing fencing)
{
	struct plan *plan = p->plan;

	if (plan->fencing && (plan->fencing != fencing || fencing != FENCING_HEARTBEAT))
		return REFUSE(p, "line %u already chooses the fencing", plan->fencing_line);
	plan->fencing = fencing;
	plan->fencing_line = p->line;
	return 0;
}

static int heartbeat_take(struct parser *p)
{
	return fencing_choose(p, FENCING_HEARTBEAT) ?: paths_take(p, true);
}

static int node_fence_take(struct parser *p)
{
	struct plan_host *node = host_find(p->plan, p->label);

	if (!node || node == &p->plan->quorum_device)
		return REFUSE(p, "%s is not a node: write \"fence NODE: KEY=VALUE\"", p->label);
	if (node->fence_args)
		return REFUSE(p, "%s already has fence arguments", node->name);
	return arguments_take(p, p->value, &node->fence_args);
}

static int fence_take(struct parser *p)
{
	const char *rest = p->value, *agent;

	if (p->label)
		return node_fence_take(p);
	agent = text_trim(text_next_word(&rest, TEXT_BLANKS), LIST_SEPARATORS);
	if (!strcasecmp(agent, "heartbeat") || !strcasecmp(agent, "pacemaker")) {
		if (*rest)
			return REFUSE(p, "\"fence: %s\" takes no arguments", agent);
		return fencing_choose(p, strcasecmp(agent, "heartbeat") ? FENCING_PACEMAKER :
									  FENCING_HEARTBEAT);
	}
	if (!is_name(text_printf("x%s", agent), "/._-", 200) ||
	    (*agent != '/' && (!text_starts(agent, "fence_") || strchr(agent, '/'))))
		return REFUSE(p, "fence takes an agent such as fence_ipmilan, an absolute path, "
			      "heartbeat or pacemaker");
	if (text_has_word("fence_dummy fence_heuristics_ping fence_kdump true", basename(agent)))
		return REFUSE(p, "%s stops no node, so a node that hangs could destroy data",
			      agent);
	if (text_has_word("fence_scsi fence_mpath", basename(agent)))
		return REFUSE(p, "%s fails while an array is down: use heartbeat instead", agent);
	if (text_has_word(FABRIC_AGENTS, basename(agent)))
		return REFUSE(p, "%s cuts a node off from its storage, and nothing would connect "
			      "it again: use a power agent, or heartbeat", agent);
	p->plan->agent = agent;
	return fencing_choose(p, FENCING_AGENT) ?: arguments_take(p, rest, &p->plan->agent_args);
}

static int watchdog_take(struct parser *p)
{
	p->plan->watchdog_line = p->line;
	return word_take(p, &p->plan->watchdog) ?: path_check(p, p->plan->watchdog, "/dev/");
}

static int prefer_take(struct parser *p)
{
	p->plan->preferred_line = p->line;
	return word_take(p, &p->plan->preferred);
}

static int mirrors_take(struct parser *p)
{
	const char *word;

	if (word_take(p, &word) || *word < '0' || *word > '7' || word[1])
		return REFUSE(p, "mirrors takes a number from 0 to 7, as in lvcreate -m");
	p->plan->mirrors = (unsigned int)(*word - '0');
	p->plan->sets_mirrors = true;
	p->plan->mirrors_line = p->line;
	return 0;
}

static int failover_take(struct parser *p)
{
	return seconds_take(p, 5, 600, &p->plan->failover_s);
}

static int token_take(struct parser *p)
{
	return seconds_take(p, 3, 120, &p->plan->token_s);
}

static int gfs2_take(struct parser *p)
{
	struct plan_file_system new = { .name = p->label, .line = p->line };
	const char *size = "";
	struct plan *plan = p->plan;

	TEXT_EACH_WORD(each, p->value, TEXT_BLANKS) {
		const char *word = text_trim(each, LIST_SEPARATORS);

		if (*word == '/' && !new.mount_point)
			new.mount_point = text_printf("/%s", text_trim(word, "/"));
		else
			text_add(&size, "%s", *size && !isalpha((unsigned char)*word) ? "?" : word);
	}
	new.size_mib = size_mib_of(size);
	if (!new.mount_point || !new.mount_point[1] ||
	    (!new.size_mib && strcasecmp(size, "all") != 0))
		return REFUSE(p, "gfs2 takes a size such as 400M, 1.5T or all, and a mount point");
	if (name_check(p, new.name, "a file system", GFS2_NAME_MAX) ||
	    path_check(p, new.mount_point, "/"))
		return -EINVAL;
	if (text_starts(new.name, "snapshot") || text_starts(new.name, "pvmove") ||
	    strstr(new.name, "_mimage") || strstr(new.name, "_mlog"))
		return REFUSE(p, "LVM reserves the name %s", new.name);
	EACH_OF(old, plan, file_system) {
		if (!strcmp(old->name, new.name) || !strcmp(old->mount_point, new.mount_point))
			return REFUSE(p, "line %u has the same name or mount point", old->line);
		if (!old->size_mib && !new.size_mib)
			return REFUSE(p, "line %u already takes all the space", old->line);
	}
	if (plan->file_system_count == PLAN_FILE_SYSTEMS_MAX)
		return REFUSE(p, "a plan can have at most %u file systems", PLAN_FILE_SYSTEMS_MAX);
	plan->file_system[plan->file_system_count++] = new;
	return 0;
}

enum label { LABEL_NONE, LABEL_OPTIONAL, LABEL_REQUIRED };

static const struct key {
	const char *name, *other_names;
	int (*take)(struct parser *p);
	enum label label;
	bool repeats;
	bool names_hosts;	/* read first, because other lines refer to it */
} keys[] = {
	{ "cluster", "cluster-name", cluster_take, LABEL_NONE, false, false },
	{ "nodes", "node", nodes_take, LABEL_OPTIONAL, true, true },
	{ "luns", "lun", luns_take, LABEL_OPTIONAL, true, false },
	{ "fence", "fencing", fence_take, LABEL_OPTIONAL, true, false },
	{ "heartbeat", "", heartbeat_take, LABEL_NONE, true, false },
	{ "quorum-device", "qdevice", quorum_device_take, LABEL_NONE, false, true },
	{ "gfs2", "", gfs2_take, LABEL_REQUIRED, true, false },
	{ "vg", "", vg_take, LABEL_NONE, false, false },
	{ "address", "", address_take, LABEL_REQUIRED, true, false },
	{ "link", "", link_take, LABEL_REQUIRED, true, false },
	{ "mail", "email e-mail", mail_take, LABEL_NONE, true, false },
	{ "prefer", "", prefer_take, LABEL_NONE, false, false },
	{ "watchdog", "", watchdog_take, LABEL_NONE, false, false },
	{ "mirrors", "", mirrors_take, LABEL_NONE, false, false },
	{ "failover", "", failover_take, LABEL_NONE, false, false },
	{ "token", "", token_take, LABEL_NONE, false, false },
};

/* ---- lines ---- */

static const struct key *key_find(const char *word)
{
	char name[32] = "";

	for (size_t i = 0; word[i] && i + 1 < sizeof(name); i++)
		name[i] = (char)(word[i] == '_' ? '-' : tolower((unsigned char)word[i]));
	for (const struct key *key = keys; key < keys + CM_ARRAY_COUNT(keys); key++)
		if (!strcmp(key->name, name) || text_has_word(key->other_names, name))
			return key;
	return NULL;
}

static int key_refuse(struct parser *p, const char *word)
{
	const char *names = NULL;

	for (size_t i = 0; i < CM_ARRAY_COUNT(keys); i++)
		text_join(&names, ", ", keys[i].name);
	return REFUSE(p, "unknown key \"%.40s\"; the keys are %s", word, names);
}

static const char *comment_cut(const char *line)
{
	for (const char *c = line; (c = strchr(c, '#')); c++)
		if (c == line || strchr(TEXT_BLANKS, c[-1]))
			return text_part(line, (size_t)(c - line));
	return line;
}

/* Returns the key, or NULL with p->err. */
static const struct key *line_split(struct parser *p, const char *line)
{
	size_t len = strcspn(line, ":=");
	const char *head = text_part(line, len), *word = text_next_word(&head, TEXT_BLANKS);
	const struct key *key = key_find(word ?: "");

	p->label = text_next_word(&head, TEXT_BLANKS);
	if (!word || !line[len] || text_next_word(&head, TEXT_BLANKS)) {
		REFUSE(p, "expected \"KEY: VALUE\" on one line, or # before a comment");
		return NULL;
	}
	if (p->label && !key) {	/* as in "quorum device" */
		key = key_find(text_printf("%s-%s", word, p->label));
		p->label = NULL;
	}
	p->value = text_trim(line + len + 1, TEXT_BLANKS);
	if (!key)
		key_refuse(p, word);
	else if (p->label && key->label == LABEL_NONE)
		REFUSE(p, "write \"%s: VALUE\", without a word before the colon", key->name);
	else if (!p->label && key->label == LABEL_REQUIRED)
		REFUSE(p, "write \"%s NAME: VALUE\", with a name before the colon", key->name);
	else if (!*text_trim(p->value, LIST_SEPARATORS))
		REFUSE(p, "%s has no value", key->name);
	else
		return key;
	return NULL;
}

static int lines_take(struct parser *p, const char *text, bool takes_hosts)
{
	unsigned int seen[CM_ARRAY_COUNT(keys)] = { 0 };

	p->line = 0;
	TEXT_EACH_LINE(whole, text) {
		const char *line = text_trim(comment_cut(whole), TEXT_BLANKS);
		const struct key *key;

		p->line++;
		if (!*line)
			continue;
		key = line_split(p, line);
		if (!key)
			return -EINVAL;
		if (seen[key - keys] && !key->repeats)
			return REFUSE(p, "%s is already set in line %u", key->name,
				      seen[key - keys]);
		seen[key - keys] = p->line;
		p->key = key->name;
		if (key->names_hosts == takes_hosts && key->take(p))
			return -EINVAL;
	}
	return 0;
}

/* Removes what editors and web pages add: other line ends, byte order marks, no-break spaces. */
static const char *text_normalize(const char *text, size_t len)
{
	const char *end = text + len;
	char *plain = text_alloc(len + 1), *at = plain;

	while (text < end) {
		size_t left = (size_t)(end - text);

		if (left >= 3 && !memcmp(text, "\xef\xbb\xbf", 3)) {
			text += 3;
		} else if (left >= 2 &&
			   (!memcmp(text, "\r\n", 2) || !memcmp(text, "\xc2\xa0", 2))) {
			*at++ = *text == '\r' ? '\n' : ' ';
			text += 2;
		} else {
			*at++ = (char)(*text == '\r' ? '\n' : *text);
			text++;
		}
	}
	return plain;
}

int plan_parse_lines(const char *text, size_t len, struct plan *plan, struct cm_errmsg *err)
{
	struct parser p = { .plan = plan, .err = err };

	*plan = (struct plan){ .vg = "vg", .mirrors = 1 };
	if (len > PLAN_BYTES_MAX)
		return plan_refuse(err, 0, "a plan has at most %u KiB", PLAN_BYTES_MAX >> 10);
	if (memchr(text, '\0', len))
		return plan_refuse(err, 0, "it is UTF-16 or no text file: save it as UTF-8");
	text = text_normalize(text, len);
	return lines_take(&p, text, true) ?: lines_take(&p, text, false);
}

int plan_parse(const char *text, size_t len, struct plan *plan, struct cm_errmsg *err)
{
	return plan_parse_lines(text, len, plan, err) ?: plan_check(plan, err);
}
