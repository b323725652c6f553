/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * conf.h - configuration file: lines `key = value` in LVM's own syntax (conf_syntax.h).
 * Read once at start; a missing file means the defaults.
 */
#ifndef CM_DAEMON_CONF_H
#define CM_DAEMON_CONF_H

#include <stdbool.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"
#include "lib/daemon/notify_conf.h"

#define CONF_REPAIR_DELAY_S	30u
#define CONF_TAG_MAX		56u
#define CONF_WORDS_BYTES	320u

/* What this node does when its state is stale while its kernel writes. */
enum conf_self_fence {
	CONF_FENCE_REBOOT,	/* at once, without sync */
	CONF_FENCE_PANIC,	/* crash, for a dump */
	CONF_FENCE_LOG,		/* answer nothing any more and wait for a person; tests */
};

/* Which kernel client new mirrors run with. */
enum conf_client {
	CONF_CLIENT_AUTO,	/* the module; without it, only running mirrors are served */
	CONF_CLIENT_MODULE,	/* nothing without it */
	CONF_CLIENT_CONNECTOR,	/* the stock one, always */
};

struct conf {
	bool allow_no_fencing;			/* allow_no_fencing = 0|1 */
	/* daemon_return_timeout = seconds, 0 = never; 60, or 300 for nodes with the module */
	uint32_t daemon_return_timeout_s, daemon_return_timeout_module_s;
	enum conf_client client;		/* client = "auto" | "module" | "connector" */
	enum conf_self_fence self_fence;	/* self_fence = "reboot" | "panic" | "log" */
	uint32_t repair_delay_s;		/* repair_delay = seconds, 0 = never */
	bool is_repair_delay_set;		/* then degraded mirrors are repaired too */
	bool has_log_format;			/* that key of earlier releases is ignored */
	uint32_t snapshot_extend_wait_s;	/* snapshot_extend_wait = seconds */
	uint32_t snapshot_store_wait_s;		/* snapshot_store_wait = seconds */
	uint32_t no_path_timeout_s;		/* no_path_timeout = seconds, 0 = never */
	uint32_t resync_min_kib_s;		/* resync_min_rate = KiB/s, 0 = none */
	bool proxy_witness;			/* proxy_witness = 0|1 */
	uint32_t capacity_warning_percent;	/* capacity_warning = 0..100, 0 = never */
	uint32_t scrub_percent;			/* scrub_percent = 1..100 */
	char preferred_pv_tag[CONF_TAG_MAX + 1];	/* without "@"; "" = none */
	struct notify_conf notify;
};

void conf_defaults(struct conf *conf);

/*
 * Read @path into @conf, which holds the defaults.
 * Returns 0 (also when there is no such file), or -EINVAL or -EIO with @err naming file, line
 * and cause. Keys that are not ours are errors too: a misspelt allow_no_fencing must not pass.
 * clvmd's keys are known.
 */
int conf_read(const char *path, struct conf *conf, struct cm_errmsg *err) CM_MUST_CHECK;
/* Returns what cmirror.conf says now, or the defaults if it is invalid. */
struct conf conf_current(void);

/* What is to be the same on all nodes, as words key=value with a blank between them. */
void conf_words(const struct conf *conf, char words[CONF_WORDS_BYTES]);

/* Records in @run_dir the values of the keys that @daemon reads only when it starts. */
void conf_record(const char *run_dir, const char *daemon, const struct conf *conf);
void conf_record_remove(const char *run_dir, const char *daemon);
/* Returns the first of these keys that has another value in @conf; NULL without one or a record. */
const char *conf_changed_key(const char *run_dir, const char *daemon, const struct conf *conf);

#endif
