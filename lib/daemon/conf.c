/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/daemon/conf.h"

#include <ctype.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/daemon/conf_syntax.h"
#include "lib/daemon/paths.h"

#define FILE_BYTES_MAX	65536u

static int text_read(const char *path, char *text, struct cm_errmsg *err);
static int node_apply(void *ctx, const struct conf_setting *node, struct cm_errmsg *err);
static int fence_apply(const char *word, struct conf *conf, struct cm_errmsg *err);
static int client_apply(const char *word, struct conf *conf, struct cm_errmsg *err);

void conf_defaults(struct conf *conf)
{
	*conf = (struct conf){.daemon_return_timeout_s = 60,
			      .daemon_return_timeout_module_s = 300,
			      .scrub_percent = 3,
			      .notify = NOTIFY_CONF_DEFAULTS,
			      .snapshot_extend_wait_s = 120,
			      .snapshot_store_wait_s = 10,
			      .self_fence = CONF_FENCE_REBOOT,
			      .repair_delay_s = CONF_REPAIR_DELAY_S};
}

void conf_words(const struct conf *conf, char words[CONF_WORDS_BYTES])
{
	static const char *const fence[] = {"reboot", "panic", "log"};
	char timeout[16] = "default";

	if (conf->daemon_return_timeout_s == conf->daemon_return_timeout_module_s)
		(void)snprintf(timeout, sizeof(timeout), "%u", conf->daemon_return_timeout_s);
	(void)snprintf(words, CONF_WORDS_BYTES,
		       "allow_no_fencing=%d daemon_return_timeout=%s self_fence=%s repair_delay=%u "
		       "proxy_witness=%d no_path_timeout=%u snapshot_store_wait=%u "
		       "resync_min_rate=%u",
		       conf->allow_no_fencing, timeout, fence[conf->self_fence],
		       conf->repair_delay_s, conf->proxy_witness, conf->no_path_timeout_s,
		       conf->snapshot_store_wait_s, conf->resync_min_kib_s);
}

int conf_read(const char *path, struct conf *conf, struct cm_errmsg *err)
{
	static char text[FILE_BYTES_MAX + 1];
	struct conf got = *conf;
	int r;

	r = text_read(path, text, err);
	if (r == -ENOENT)
		return 0;
	if (r)
		return r;
	r = conf_syntax_parse(text, node_apply, &got, err);
	if (r)
		cm_err_wrap(err, "%s", path);
	else
		*conf = got;
	return r;
}

struct conf conf_current(void)
{
	struct conf conf;

	conf_defaults(&conf);
	(void)!conf_read(CM_CONF_FILE, &conf, NULL);
	return conf;
}

static int text_read(const char *path, char *text, struct cm_errmsg *err)
{
	ssize_t got;
	int fd, r = 0;

	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0) {
		r = -errno;
		cm_err_set(err, "%s: %s", path, cm_strerror(r));
		return r == -ENOENT ? r : -EIO;
	}
	got = read(fd, text, FILE_BYTES_MAX + 1);
	if (got < 0 || (size_t)got > FILE_BYTES_MAX) {
		cm_err_set(err, "%s: must be a text of at most %u bytes", path, FILE_BYTES_MAX);
		r = -EIO;
	} else if (memchr(text, 0, (size_t)got)) {
		cm_err_set(err, "%s: contains NUL bytes, as UTF-16 does: save it as UTF-8", path);
		r = -EIO;
	} else {
		text[got] = 0;
	}
	close(fd);
	return r;
}

static int tag_apply(const struct conf_token *value, struct conf *conf, struct cm_errmsg *err)
{
	const char *tag = value->text + (*value->text == '@');
	size_t len = 0;

	while (isalnum((unsigned char)tag[len]) || (tag[len] && strchr("_+.-/=!:#&", tag[len])))
		len++;
	if (!len || tag[len] || len > CONF_TAG_MAX || !value->is_quoted) {
		cm_err_set(err, "preferred_pv_tag: must be one LVM tag of at most %u characters, "
			   "in quotes", CONF_TAG_MAX);
		return -EINVAL;
	}
	memcpy(conf->preferred_pv_tag, tag, len + 1);
	return 0;
}

/* Always decimal: 090 is 90. */
static int number_apply(const struct conf_setting *node, uint32_t max, uint32_t *number,
			struct cm_errmsg *err)
{
	char *end;
	int64_t value = strtoll(node->value.text, &end, 10);

	if (node->value.is_quoted || end == node->value.text || *end || value < 0 || value > max) {
		cm_err_set(err, "%s: must be a number from 0 to %u, without quotes or a unit",
			   node->key.text, max);
		return -EINVAL;
	}
	*number = (uint32_t)value;
	return 0;
}

static int flag_apply(const struct conf_setting *node, bool *is_on, struct cm_errmsg *err)
{
	uint32_t number = 0;
	int r = number_apply(node, 1, &number, err);

	*is_on = number;
	return r;
}

static int scrub_apply(const struct conf_setting *node, struct conf *conf, struct cm_errmsg *err)
{
	if (!number_apply(node, 100, &conf->scrub_percent, err) && conf->scrub_percent)
		return 0;
	cm_err_set(err, "scrub_percent: must be from 1 to 100, without quotes");
	return -EINVAL;
}

static int key_refuse(const char *key, struct cm_errmsg *err)
{
	cm_err_set(err,
		   "%.63s: unknown; known are allow_no_fencing, capacity_warning, client, "
		   "daemon_return_timeout, no_path_timeout, notify_delay, notify_mail, "
		   "notify_mail_from, notify_program, notify_sendmail, notify_timeout, "
		   "preferred_pv_tag, proxy_witness, repair_delay, "
		   "resync_min_rate, scrub_percent, self_fence, snapshot_extend_wait, "
		   "snapshot_store_wait", key);
	return -EINVAL;
}

static int node_apply(void *ctx, const struct conf_setting *node, struct cm_errmsg *err)
{
	const char *key = node->key.text;
	struct conf *conf = ctx;

	if (!strcmp(key, "proxy_witness"))
		return flag_apply(node, &conf->proxy_witness, err);
	if (!strcmp(key, "allow_no_fencing"))
		return flag_apply(node, &conf->allow_no_fencing, err);
	if (!strcmp(key, "daemon_return_timeout"))
		return number_apply(node, 86400, &conf->daemon_return_timeout_s, err) ?:
		       number_apply(node, 86400, &conf->daemon_return_timeout_module_s, err);
	if (!strcmp(key, "self_fence"))
		return fence_apply(node->value.text, conf, err);
	if (!strcmp(key, "client"))
		return client_apply(node->value.text, conf, err);
	if (!strcmp(key, "repair_delay")) {	/* clvmd's */
		conf->is_repair_delay_set = true;
		return number_apply(node, 86400, &conf->repair_delay_s, err);
	}
	if (!strcmp(key, "no_path_timeout"))
		return number_apply(node, 86400, &conf->no_path_timeout_s, err);
	if (!strcmp(key, "snapshot_extend_wait"))
		return number_apply(node, 86400, &conf->snapshot_extend_wait_s, err);
	if (!strcmp(key, "snapshot_store_wait"))
		return number_apply(node, 86400, &conf->snapshot_store_wait_s, err);
	if (!strcmp(key, "resync_min_rate"))
		return number_apply(node, UINT32_MAX, &conf->resync_min_kib_s, err);
	if (!strcmp(key, "capacity_warning"))
		return number_apply(node, 100, &conf->capacity_warning_percent, err);
	if (!strcmp(key, "log_format")) {
		conf->has_log_format = true;
		return 0;
	}
	if (!strcmp(key, "scrub_percent"))
		return scrub_apply(node, conf, err);
	if (!strcmp(key, "preferred_pv_tag"))
		return tag_apply(&node->value, conf, err);
	if (!strcmp(key, "clvmd") || !strncmp(key, "clvmd/", 6))
		return 0; /* a section of clvmd's own */
	return notify_conf_apply(node, &conf->notify) ? 0 : key_refuse(key, err);
}

static int fence_apply(const char *word, struct conf *conf, struct cm_errmsg *err)
{
	if (!strcmp(word, "reboot"))
		conf->self_fence = CONF_FENCE_REBOOT;
	else if (!strcmp(word, "panic"))
		conf->self_fence = CONF_FENCE_PANIC;
	else if (!strcmp(word, "log"))
		conf->self_fence = CONF_FENCE_LOG;
	else {
		cm_err_set(err, "self_fence: must be \"reboot\", \"panic\" or \"log\"");
		return -EINVAL;
	}
	return 0;
}

static int client_apply(const char *word, struct conf *conf, struct cm_errmsg *err)
{
	if (!strcmp(word, "auto"))
		conf->client = CONF_CLIENT_AUTO;
	else if (!strcmp(word, "module"))
		conf->client = CONF_CLIENT_MODULE;
	else if (!strcmp(word, "connector"))
		conf->client = CONF_CLIENT_CONNECTOR;
	else {
		cm_err_set(err, "client: must be \"auto\", \"module\" or \"connector\"");
		return -EINVAL;
	}
	return 0;
}
