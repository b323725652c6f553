/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/notify_conf.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SECONDS_MAX 3600

/* These return what a wrong value must be instead, or NULL. */

static const char *text_take(const struct conf_token *value, char *to)
{
	if (!*value->text && !value->is_quoted)
		return "one string, not a list";
	if (strlen(value->text) > CONF_TOKEN_BYTES - sizeof("..."))
		return "at most 252 characters long";
	memcpy(to, value->text, sizeof(value->text));
	return NULL;
}

/* An address becomes an argument of sendmail and part of a header, and must be no more. */
static const char *addresses_take(const struct conf_token *value, bool is_single, char *to)
{
	const char *rule = is_single ? "one plain address, like \"root@example.com\"" :
				       "plain addresses, like \"root, ops@example.com\"";
	unsigned int count = 0;
	bool is_start = true;

	for (const char *at = value->text; *at; at++) {
		bool is_separator = strchr(NOTIFY_ADDRESS_SEPARATORS, *at);

		if (!is_separator && !isalnum((unsigned char)*at) &&
		    !strchr(is_start ? "_" : "@._-+=%'", *at))
			return rule;
		count += is_start && !is_separator;
		is_start = is_separator;
	}
	if (*value->text && (!count || (is_single && strpbrk(value->text,
							     NOTIFY_ADDRESS_SEPARATORS))))
		return rule;
	return text_take(value, to);
}

static const char *path_take(const struct conf_token *value, bool may_be_empty, char *to)
{
	if (*value->text != '/' && (*value->text || !may_be_empty))
		return "the absolute path of a program, without arguments";
	return text_take(value, to);
}

static const char *seconds_take(const struct conf_token *value, uint32_t *to)
{
	char *end;
	long seconds = strtol(value->text, &end, 10);

	if (*end || seconds < 1 || seconds > SECONDS_MAX)
		return "a number from 1 to 3600, without a unit";
	*to = (uint32_t)seconds;
	return NULL;
}

bool notify_conf_apply(const struct conf_setting *setting, struct notify_conf *conf)
{
	const struct conf_token *value = &setting->value;
	const char *key = setting->key.text, *rule;

	if (!strcmp(key, "notify_mail"))
		rule = addresses_take(value, false, conf->mail);
	else if (!strcmp(key, "notify_mail_from"))
		rule = addresses_take(value, true, conf->mail_from);
	else if (!strcmp(key, "notify_sendmail"))
		rule = path_take(value, false, conf->sendmail);
	else if (!strcmp(key, "notify_program"))
		rule = path_take(value, true, conf->program);
	else if (!strcmp(key, "notify_delay"))
		rule = seconds_take(value, &conf->delay_s);
	else if (!strcmp(key, "notify_timeout"))
		rule = seconds_take(value, &conf->timeout_s);
	else
		return false;
	if (rule)
		(void)snprintf(conf->error, sizeof(conf->error),
			       "%.20s in cmirror.conf is ignored: it must be %s", key, rule);
	return true;
}
