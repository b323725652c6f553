/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_log_copies.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/conf.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "tools/cmlvm/cli/cmlvm_settings.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/ops/cmlvm_placement.h"

#define STATUS_TIMEOUT_S 10

enum log_copies log_copies_asked(const struct opts *opts)
{
	const char *type = opts_value(opts, "mirrorlog");

	if (type && !strcmp(type, "mirrored"))
		return LOG_COPIES_NEEDED;
	return type || opts_has(opts, "corelog") ? LOG_COPIES_NONE : LOG_COPIES_WANTED;
}

struct node_format {
	unsigned long format;
	struct cm_errmsg reason;
};

/* The node's object comes before those of its mirrors. */
static void format_line(void *ctx, const char *key, const char *value)
{
	struct node_format *node = ctx;

	if (!node->format && !strcmp(key, "log_format"))
		node->format = strtoul(value, NULL, 10);
	else if (!*node->reason.text && !strcmp(key, "format_reason"))
		cm_err_set(&node->reason, " (%s)", value);
}

static bool is_format_pinned(void)
{
	struct cm_errmsg ignored;
	struct conf conf;

	conf_defaults(&conf);
	return !conf_read(CM_CONF_FILE, &conf, &ignored) && conf.log_format == 1;
}

static bool format_suffices(struct cm_errmsg *err)
{
	struct node_format node = { .format = 0 };

	if (!is_format_pinned() &&
	    !ctl_client_call(CLVMD_SOCKET, "status", STATUS_TIMEOUT_S, format_line, &node, err) &&
	    node.format >= 2)
		return true;
	cm_err_set(err, "it needs log format 2 on every node%s; see log_format in cmirror.conf(5)",
		   node.reason.text);
	return false;
}

bool log_copies_are_supported(void)
{
	struct cm_errmsg ignored;

	return format_suffices(&ignored);
}

int log_copies_obstacle(enum log_copies copies, const struct opts *opts, const char *reason)
{
	if (copies == LOG_COPIES_NEEDED) {
		(void)fprintf(stderr, "  --mirrorlog mirrored: %s.\n", reason);
		return STOCK_FAILED;
	}
	if (!opts_has(opts, "quiet"))
		(void)fprintf(stderr, "  WARNING: The log is not mirrored: %s.\n", reason);
	return STOCK_OK;
}

int log_copies_check(enum log_copies *copies, const struct opts *opts)
{
	enum log_copies asked = *copies;
	struct cm_errmsg err;

	*copies = LOG_COPIES_NONE;
	/* With these settings, the administrator has chosen a single log as the default. */
	if (asked == LOG_COPIES_NONE ||
	    (asked == LOG_COPIES_WANTED &&
	     (is_format_pinned() || settings_bool(SEPARATE_LOG, false))))
		return STOCK_OK;
	if (!format_suffices(&err))
		return log_copies_obstacle(asked, opts, err.text);
	*copies = asked;
	return STOCK_OK;
}

/*
 * Copies on other PVs would fail independently of the legs. A split of the storage link could then
 * leave the current leg in one site and the current log in the other, and stop both.
 */
void log_copies_warn_not_separate(const struct vg_lv *lv)
{
	if (settings_bool(SEPARATE_LOG, false))
		(void)fprintf(stderr, "  WARNING: The mirrored log of %s/%s has its copies on the "
			      "legs' PVs, despite " SEPARATE_LOG ". For a separate log, use "
			      "--mirrorlog disk.\n", lv->vg, lv->lv);
}
