/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/support/redact.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#define BLANKS		" \t\r"
#define QUOTES		"\"'"
#define NAME_CHARS	"abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-."
#define SHORT_BYTES	6U	/* a shorter secret is removed only as a whole word */

/* In any part of a name. corosync's "token" is a timeout, so that word alone is none. */
static const char *const secret_parts[] = {
	"passw", "passphrase", "secret", "community", "credential", "apikey", "api_key", "api-key",
	"api_token", "api-token", "auth_token", "auth-token", "access_token", "access-token",
	"access_key", "access-key", "private_key", "hexadecimal_kg", "hexadecimal-kg", "dhchap",
	"totem.key", "authorization",
};
/* These count in any part of a name only in the form NAME=VALUE, because prose is full of them. */
static const char *const argument_parts[] = { "pass", "pwd", "token", "key" };
/* As the whole name of a setting. */
static const char *const secret_names[] = { "key", "pass", "pwd", "pw", "kg" };
/* These take secrets with short options, or before the name of the setting. */
static const char *const programs[] = { "fence_", "ipmitool", "iscsiadm", "sshpass", "curl" };
/* The arguments of a fence agent that are kept. An agent can name its secret as it likes. */
static const char *const agent_arguments[] = {
	"action", "agent", "delay", "devices", "ip", "ipaddr", "ipport", "lanplus", "login",
	"method", "node", "nodeid", "nodename", "plug", "port", "power_timeout", "power_wait",
	"username",
};

static bool is_listed(const char *name, size_t len, const char *const *list, size_t count)
{
	for (size_t i = 0; i < count; i++)
		if (strlen(list[i]) == len && !strncasecmp(name, list[i], len))
			return true;
	return false;
}

static bool has_part(const char *name, size_t len, const char *const *list, size_t count)
{
	for (size_t i = 0; i < count; i++)
		for (size_t at = 0, part = strlen(list[i]); at + part <= len; at++)
			if (!strncasecmp(name + at, list[i], part))
				return true;
	return false;
}

bool redact_is_secret_name(const char *name, size_t len)
{
	char next = name[len + strspn(name + len, BLANKS)];

	return has_part(name, len, secret_parts, CM_ARRAY_COUNT(secret_parts)) ||
	       (name[len] == '=' &&
		has_part(name, len, argument_parts, CM_ARRAY_COUNT(argument_parts))) ||
	       ((next == '=' || next == ':') &&
		is_listed(name, len, secret_names, CM_ARRAY_COUNT(secret_names)));
}

/* The next name at or after @at, or NULL. */
static char *name_next(char *at, size_t *len)
{
	at += strcspn(at, NAME_CHARS);
	*len = strspn(at, NAME_CHARS);
	return *len ? at : NULL;
}

/* A line of dlm.conf that has the arguments of an agent; also as a comment. */
static bool is_agent_line(const char *line)
{
	static const char *const keywords[] = { "device", "connect", "fence_all" };
	size_t len;

	line += strspn(line, BLANKS "#");
	len = strcspn(line, BLANKS);
	/* LVM's metadata has "device = PATH". */
	return is_listed(line, len, keywords, CM_ARRAY_COUNT(keywords)) &&
	       line[len + strspn(line + len, BLANKS)] != '=';
}

static bool is_hidden_argument(const char *name, size_t len)
{
	return name[len] == '=' &&
	       !is_listed(name, len, agent_arguments, CM_ARRAY_COUNT(agent_arguments));
}

/* ---- learning ---- */

static void secret_add(json_t *secrets, const char *value, size_t len)
{
	char *text = strndup(value, len);

	CM_ASSERT(text);
	/* As a key, because it may be any bytes. */
	if (len)
		CM_ASSERT(!json_object_set_new_nocheck(secrets, text, json_true()));
	free(text);
}

static void line_learn(json_t *secrets, char *line)
{
	bool is_agent = is_agent_line(line);
	size_t len;

	for (char *name = name_next(line, &len); name; name = name_next(name + len, &len)) {
		const char *value = name + len + strspn(name + len, BLANKS);
		bool is_secret = redact_is_secret_name(name, len);

		if ((*value != '=' && *value != ':') ||
		    (!is_secret && !(is_agent && is_hidden_argument(name, len))))
			continue;
		value += 1 + strspn(value + 1, BLANKS);
		/* The other arguments are mostly numbers and switches, which logs are full of. */
		if (!is_secret && strcspn(value, BLANKS) < SHORT_BYTES)
			continue;
		secret_add(secrets, value, strcspn(value, BLANKS));
		if (*value && strchr(QUOTES, *value))
			secret_add(secrets, value + 1,
				   (size_t)(strchrnul(value + 1, *value) - value - 1));
		else if (!is_agent)
			secret_add(secrets, value, strcspn(value, "\r"));
	}
}

void redact_learn(json_t *secrets, const char *text)
{
	char *copy = strdup(text);

	CM_ASSERT(copy);
	for (char *rest = copy; rest;) {
		char *line = strsep(&rest, "\n");

		/* The examples in the comments of iscsid.conf have the password "password". */
		if (line[strspn(line, BLANKS)] != '#' || is_agent_line(line))
			line_learn(secrets, line);
	}
	free(copy);
}

/* ---- removing: each of these marks bytes of a line in @hidden ---- */

static void rest_hide(const char *line, const char *from, bool *hidden)
{
	for (; *from; from++)
		hidden[from - line] = true;
}

/* A value may have blanks, so the rest of the line goes. */
static void names_hide(char *line, bool *hidden)
{
	size_t len;

	for (char *name = name_next(line, &len); name; name = name_next(name + len, &len)) {
		if (redact_is_secret_name(name, len)) {
			rest_hide(line, name + len + strspn(name + len, BLANKS QUOTES "=:"),
				  hidden);
			return;
		}
	}
}

static void options_hide(const char *line, bool *hidden)
{
	for (size_t i = 0; i < CM_ARRAY_COUNT(programs); i++) {
		const char *program = strstr(line, programs[i]);
		const char *option = program ? strstr(program, " -") : NULL;

		if (option)
			rest_hide(line, option + 1, hidden);
	}
}

/* From the first argument that is not known, up to the next one that is. */
static void arguments_hide(const char *line, bool *hidden)
{
	bool is_hiding = false;

	for (const char *word = line; *word; word += strspn(word, BLANKS)) {
		size_t len = strcspn(word, BLANKS), name = strspn(word, NAME_CHARS);
		bool is_argument = word[name] == '=';

		if (is_argument)
			is_hiding = is_hidden_argument(word, name);
		for (size_t at = is_argument ? name + 1 : 0; is_hiding && at < len; at++)
			hidden[word + at - line] = true;
		word += len;
	}
}

static void urls_hide(const char *line, bool *hidden)
{
	for (const char *url = strstr(line, "://"); url; url = strstr(url + 3, "://")) {
		const char *end = memrchr(url, '@', strcspn(url, BLANKS));

		for (const char *at = url + 3; end && at < end; at++)
			hidden[at - line] = true;
	}
}

static void values_hide(const char *line, json_t *secrets, bool *hidden)
{
	for (void *each = json_object_iter(secrets); each;
	     each = json_object_iter_next(secrets, each)) {
		const char *secret = json_object_iter_key(each);
		size_t len = strlen(secret);

		for (const char *at = strstr(line, secret); at; at = strstr(at + 1, secret))
			if (len >= SHORT_BYTES ||
			    ((at == line || !isalnum((unsigned char)at[-1])) &&
			     !isalnum((unsigned char)at[len])))
				memset(hidden + (at - line), true, len);
	}
}

void redact_write(FILE *out, char *text, json_t *secrets)
{
	bool is_in_key = false;

	for (char *rest = text; rest && *rest;) {
		char *line = strsep(&rest, "\n");
		bool *hidden = calloc(strlen(line) + 1, sizeof(*hidden));

		CM_ASSERT(hidden);
		is_in_key |= strstr(line, "-----BEGIN") && strstr(line, "PRIVATE KEY");
		if (is_in_key)
			rest_hide(line, line, hidden);
		is_in_key &= !strstr(line, "-----END");
		if (is_agent_line(line))
			arguments_hide(line, hidden);
		names_hide(line, hidden);
		options_hide(line, hidden);
		urls_hide(line, hidden);
		values_hide(line, secrets, hidden);
		for (size_t at = 0; line[at]; at++) {
			if (!hidden[at])
				fputc(line[at], out);
			else if (!at || !hidden[at - 1])
				fputs(REDACTED, out);
		}
		fputc('\n', out);
		free(hidden);
	}
}
