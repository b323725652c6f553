/* SPDX-License-Identifier: GPL-2.0-only */
/* work.c - the stages of a worker, and what several verbs share. */
#include "daemons/clvmd/worker/work.h"

#include <errno.h>
#include <malloc.h>
#include <poll.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "base/timed_call.h"
#include "daemons/clvmd/worker/marks.h"
#include "daemons/clvmd/worker/metadata_read.h"
#include "daemons/clvmd/worker/origin_lock.h"
#include "lib/daemon/alarm.h"
#include "lib/daemon/memlock.h"
#include "lib/daemon/temporary.h"
#include "lib/device/dmdev.h"
#include "lib/device/private_name.h"
#include "lib/locking/lvmlockd.h"
#include "lib/metadata/move.h"
#include "lib/metadata/transaction.h"
#include "lib/mirror/extent_map.h"

#define LOCK_WAIT_MS	20000u	/* for another worker on the same mirror */

void work_say(const char *fmt, ...)
{
	char line[WORK_LINE_BYTES];
	va_list args;
	int n;

	va_start(args, fmt);
	n = vsnprintf(line, sizeof(line) - 1, fmt, args);
	va_end(args);
	if (n < 0)
		return;
	if (n > (int)sizeof(line) - 2)
		n = (int)sizeof(line) - 2;
	for (int i = 0; i < n; i++)
		if (line[i] == '\n')
			line[i] = ' ';
	line[n] = '\n';
	(void)fflush(stdout);	/* the monitor buffers some lines */
	/* One write: lines of different sources do not mix. A dead clvmd is seen when we read. */
	if (write(STDOUT_FILENO, line, (size_t)n + 1) < 0)
		return;
}

static void on_dm_line(const char *line)
{
	work_say("log %s", line);
}

static bool copy(char *to, size_t size, const char *value)
{
	return (size_t)snprintf(to, size, "%s", value) < size;
}

static void nodes_take(struct work *w, const char *value)
{
	for (char *end; *value && w->view_count < CMQ_NODES_MAX; value = *end ? end + 1 : end)
		w->view[w->view_count++] = (uint32_t)strtoul(value, &end, 10);
}

static bool word_take(struct work *w, const char *key, const char *value)
{
	const struct {
		const char *key;
		bool *is_on;
	} flag[] = {
		{ "auto", &w->is_auto }, { "all", &w->is_all }, { "sync", &w->is_sync },
		{ "alone", &w->is_alone }, { "empty", &w->is_empty },
	};
	const struct {
		const char *key;
		const char **text;
	} text[] = { { "words", &w->words }, { "kind", &w->kind }, { "action", &w->action },
		     { "limits", &w->limits }, { "missing", &w->missing }, { "older", &w->older } };

	for (size_t i = 0; i < CM_ARRAY_COUNT(flag); i++) {
		if (strcmp(key, flag[i].key))
			continue;
		*flag[i].is_on = *value == '1';
		return true;
	}
	for (size_t i = 0; i < CM_ARRAY_COUNT(text); i++) {
		if (strcmp(key, text[i].key))
			continue;
		*text[i].text = value;
		return true;
	}
	return false;
}

static bool change_take(struct work *w, const char *value)
{
	static char requests[LV_SET_MAX][CTL_REQ_MAX], check[CVW_NAME_BYTES + 8];
	static size_t count;
	char *request = requests[count % LV_SET_MAX];
	struct cm_errmsg ignored;
	struct ctl_req req;

	if (count++ >= LV_SET_MAX || !copy(request, CTL_REQ_MAX, value) ||
	    ctl_req_parse(request, &req, &ignored) || lv_change_decode(&req, &w->change, &ignored))
		return false;
	(void)snprintf(check, sizeof(check), "vgck\t%s", w->vg);
	w->words = w->change.is_empty && !*w->change.words ? check : w->change.words;
	w->kind = w->change.kind;
	w->action = w->change.action;
	w->is_test = w->change.is_test;
	return true;
}

static bool arg_take(struct work *w, const char *key, const char *value)
{
	if (!strcmp(key, "vg"))
		return copy(w->vg, sizeof(w->vg), value);
	if (!strcmp(key, "lv"))
		return copy(w->lv, sizeof(w->lv), value);
	if (!strcmp(key, "dm_uuid"))
		return copy(w->dm_uuid, sizeof(w->dm_uuid), value) && cvw_dm_uuid_is_valid(value);
	if (!strcmp(key, "provider"))
		w->is_local_provider = !strcmp(value, "local");
	else if (!strcmp(key, "change"))
		return change_take(w, value);
	else if (!strcmp(key, "access"))
		w->access = *value ? value : NULL;
	else if (!strcmp(key, "own"))
		w->own = *value ? value : NULL;
	else if (!strcmp(key, "mode"))
		w->mode = *value ? value : NULL;
	else if (!strcmp(key, "force"))
		w->force = *value ? value : NULL;
	else if (!strcmp(key, "view"))
		nodes_take(w, value);
	else
		return word_take(w, key, value);
	return true;
}

static int args_take(struct work *w, int argc, char **argv)
{
	static struct work further[LV_SET_MAX - 1];
	size_t count = 0;

	for (int i = 1; i < argc; i++) {
		char *value = strchr(argv[i], '=');

		if (!strcmp(argv[i], WORK_ARG_NEXT) && count < CM_ARRAY_COUNT(further)) {
			further[count] = (struct work){ .verb = w->verb, .kind = "", .action = "" };
			w->next = &further[count++];
			w = w->next;
			continue;
		}
		if (!value)
			return -EINVAL;
		*value++ = '\0';
		if (!arg_take(w, argv[i], value))
			return -EINVAL;
	}
	return 0;
}

/* Byte by byte: what follows is another order. False at the end of file. */
bool work_line_read(char *line, size_t size)
{
	size_t len = 0;
	ssize_t n;
	char c;

	for (;;) {
		n = read(STDIN_FILENO, &c, 1);
		if (n < 0 && errno == EINTR)
			continue;
		if (n <= 0)
			return false;
		if (c == '\n')
			break;
		if (len < size - 1)
			line[len++] = c;
	}
	line[len] = '\0';
	return true;
}

struct work_order work_order_read(void)
{
	struct work_order order = { .word = "" };
	unsigned long long number[2] = { 0, 0 };
	char line[64];

	if (work_line_read(line, sizeof(line)))
		(void)sscanf(line, "%15s %llu %llu", order.word, &number[0], &number[1]);
	order.number[0] = number[0];
	order.number[1] = number[1];
	return order;
}

bool work_order_waits(void)
{
	return poll(&(struct pollfd){ .fd = STDIN_FILENO, .events = POLLIN }, 1, 0) > 0;
}

void work_say_result(const char *stage, int r, const struct work *w, const struct cm_errmsg *err)
{
	if (r)
		work_say("%s %d %s", stage, r, err->text);
	else
		work_say("%s 0 %s", stage, w->note);
}

static int take_back(const struct work_ops *ops, struct work *w)
{
	struct cm_errmsg err = { .text = "" };
	int r = ops->undo ? ops->undo(w, &err) : 0;

	work_say_result("undone", r, w, &err);
	return r;
}

static int stages_run(const struct work_ops *ops, struct work *w)
{
	bool has_more = ops->go || ops->run;
	struct cm_errmsg err = { .text = "" };
	struct work_order order;
	int r = ops->prepare(w, &err);

	if (!has_more || r) {
		work_say_result(has_more ? "ready" : "done", r, w, &err);
		return r;
	}
	work_say_result("ready", 0, w, &err);
	if (ops->run)
		return ops->run(w);
	order = work_order_read();
	if (strcmp(order.word, "go"))
		return take_back(ops, w);
	w->has_doubt = order.number[0];
	r = ops->go(w, &err);
	work_say_result("done", r, w, &err);
	if (!r && ops->after_go)
		ops->after_go(w);
	if (!r && !strcmp(work_order_read().word, "undo"))
		return take_back(ops, w);
	return r;
}

int work_main(const struct work_ops *ops, int argc, char **argv)
{
	static struct work w = { .kind = "", .action = "" };
	int r;

	(void)prctl(PR_SET_NAME, "cm-worker");	/* no "clvmd" in it: see --name in clvmd(8) */
	w.verb = argc ? argv[0] : "";
	(void)sigaction(SIGPIPE, &(struct sigaction){ .sa_handler = SIG_IGN }, NULL);
	if (!ops || args_take(&w, argc, argv)) {
		work_say("done %d malformed worker request", -EINVAL);
		return 1;
	}
	/* A parsed VG is freed in small pieces, and each would cost a system call. */
	(void)mallopt(M_TRIM_THRESHOLD, 8 << 20);
	(void)mallopt(M_MMAP_THRESHOLD, 4 << 20);
	dmdev_log_to(on_dm_line);
	r = stages_run(ops, &w);
	if (ops->settle)
		ops->settle();
	transaction_notify();
	/* Periodic work is not restarted while its worker lives. Recovery needs the other kinds. */
	if (!ops->go && !ops->run && !ops->is_recovery)
		timed_calls_await_killed();
	for_each_work(each, &w) {
		mir_free(each->mir);
		vgtext_pvs_free(each->pvs);
	}
	return r ? 1 : 0;
}

/* ---- shared ---- */

int work_lock(const struct work *w, struct cm_errmsg *err)
{
	int fd = record_lock(w->dm_uuid, LOCK_WAIT_MS);

	if (fd >= 0)
		return 0;
	cm_err_set(err, "another operation on %s/%s is still running on this node", w->vg, w->lv);
	return fd;
}

int work_protect(struct cm_errmsg *err)
{
	sigset_t all;
	int r;

	(void)sigfillset(&all);
	(void)sigprocmask(SIG_SETMASK, &all, NULL);
	r = memlock_all(256u << 10, 4u << 20, err);
	if (!r)
		err->text[0] = '\0';	/* what was refused is not worth a note */
	return r;
}

typedef int mir_parse(const char *text, const char *vg_name, const char *lv_name,
		      struct mir **out, struct cm_errmsg *err);

/*
 * The mirror out of @text. Who asked, or wrote the record, knew it by a name that may have changed
 * since, and be another LV's by now: the uuid decides.
 */
static int mir_find(struct work *w, const char *text, mir_parse *parse, struct mir **got,
		    struct cm_errmsg *err)
{
	char lv_uuid[MIR_UUID_BYTES], name[CVW_NAME_BYTES];
	int found, r = parse(text, w->vg, w->lv, got, err);

	if (!*w->dm_uuid || (!r && !strcmp(w->dm_uuid, (*got)->dm_uuid)))
		return r;
	if (!r)
		mir_free(*got);
	record_lv_uuid(w->dm_uuid, lv_uuid);
	found = mir_name_from_text(text, w->vg, lv_uuid, name, sizeof(name));
	if (!found && strcmp(name, w->lv)) {
		memcpy(w->lv, name, sizeof(w->lv));
		r = parse(text, w->vg, w->lv, got, err);
		if (r || !strcmp(w->dm_uuid, (*got)->dm_uuid))
			return r;
		mir_free(*got);	/* the VG's UUID differs */
	}
	if (r)
		return r;
	cm_err_set(err, "%s/%s has a different UUID here than on the requesting node: try again",
		   w->vg,
		   w->lv);
	return -ESTALE;
}

static void mir_take(struct work *w, struct mir *got)
{
	mir_free(w->mir);
	w->mir = got;
}

/* With where this node finds the physical volumes. */
static int text_take(struct work *w, const char *text, mir_parse *parse, struct cm_errmsg *err)
{
	struct vgtext_pvs *pvs;
	struct mir *got;
	int r = vgtext_pvs_from_text(text, w->vg, &pvs, err);

	if (r)
		return r;
	vgtext_pvs_free(w->pvs);
	w->pvs = pvs;
	marks_notice(w->vg, text);
	r = mir_find(w, text, parse, &got, err);
	if (!r)
		mir_take(w, got);
	return r;
}

/* What clvmd activates: a mirror, or any origin. */
static int managed_from_text(const char *text, const char *vg_name, const char *lv_name,
			     struct mir **out, struct cm_errmsg *err)
{
	int r = mir_any_from_text(text, vg_name, lv_name, out, err);

	if (!r && (!(*out)->is_plain || (*out)->snapshot_count))
		return 0;
	if (!r)
		mir_free(*out);
	return mir_from_text(text, vg_name, lv_name, out, err);
}

/* With @may_use_cache, an excerpt will do. Only the whole text shows an absent or renamed LV. */
static int mir_read(struct work *w, enum metadata_source source, bool may_use_cache,
		    mir_parse *parse, struct cm_errmsg *err)
{
	char *text, name[sizeof(w->lv)];
	int r = metadata_read_lv(w->vg, may_use_cache ? w->lv : NULL, source, &text, err);

	if (r)
		return r;
	memcpy(name, w->lv, sizeof(name));
	r = text_take(w, text, parse, err);
	free(text);
	if (may_use_cache && (r || strcmp(name, w->lv)))
		return mir_read(w, source, false, parse, err);
	return r;
}

int work_read_mir(struct work *w, struct cm_errmsg *err)
{
	return mir_read(w, METADATA_PROGRAM, false, managed_from_text, err);
}

int work_read_mir_cached(struct work *w, struct cm_errmsg *err)
{
	return mir_read(w, METADATA_PROGRAM, true, managed_from_text, err);
}

int work_read_any_cached(struct work *w, struct cm_errmsg *err)
{
	return mir_read(w, METADATA_LIBRARY, true, mir_any_from_text, err);
}

int work_read_any(struct work *w, bool has_lock, struct cm_errmsg *err)
{
	return mir_read(w, has_lock ? METADATA_NO_LOCK : METADATA_LIBRARY, false,
			mir_any_from_text, err);
}

int work_read_disks(struct work *w, uint64_t seqno, struct cm_errmsg *err)
{
	struct mir *got;
	uint64_t found;
	char *text;
	int r = vgtext_read(w->pvs, w->vg, w->mir->vg_uuid, &text, &found, err);

	if (r)
		return r;
	r = found < seqno ? -EAGAIN : mir_find(w, text, mir_any_from_text, &got, err);
	free(text);
	if (found < seqno)
		cm_err_set(err, "the disks of volume group %s have older metadata here", w->vg);
	if (r)
		return r;
	got->lvm_version = w->mir->lvm_version;	/* the disks have another node's text */
	r = vgtext_place(got, w->pvs, err);
	if (r)
		mir_free(got);
	else
		mir_take(w, got);
	return r;
}

static bool has_node(const struct work *w, uint32_t nodeid)
{
	for (uint32_t i = 0; i < w->view_count; i++)
		if (w->view[i] == nodeid)
			return true;
	return false;
}

/* Do all these nodes take part? */
static int nodes_check(const struct work *w, const uint32_t *node, uint32_t count,
		       struct cm_errmsg *err)
{
	for (uint32_t i = 0; w->view_count && i < count; i++) {
		if (has_node(w, node[i]))
			continue;
		cm_err_set(err, "node %u", node[i]);
		return WORK_E_ABSENT;
	}
	return 0;
}

int work_check_view(const struct work *w, const struct cmq_status *s, struct cm_errmsg *err)
{
	return nodes_check(w, s->member, s->member_count, err);
}

int work_check_log_members(const struct work *w, const struct cmq_status *s, struct cm_errmsg *err)
{
	return nodes_check(w, s->log_member, s->log_member_count, err);
}

enum record_move move_state_of(const struct mir *mir)
{
	if (!mir->move || (!mir->move->destination_lv && !mir->has_temporary_leg))
		return RECORD_MOVE_NONE;
	return mir->move->range_count ? RECORD_MOVE_COPYING : RECORD_MOVE_ABORTED;
}

void work_record_fill(const struct mir *mir, bool is_all, struct record *rec)
{
	memset(rec, 0, sizeof(*rec));
	rec->is_all = is_all;
	rec->move = move_state_of(mir);
	rec->log_count = mir->log_count;
	rec->extents = extent_map_hash(mir);
	(void)snprintf(rec->vg, sizeof(rec->vg), "%s", mir->vg_name);
	(void)snprintf(rec->lv, sizeof(rec->lv), "%s", mir->lv_name);
	(void)snprintf(rec->dm_uuid, sizeof(rec->dm_uuid), "%s", mir->dm_uuid);
	(void)snprintf(rec->log_uuid, sizeof(rec->log_uuid), "%s", mir->log_uuid);
	if (mir->is_store)
		(void)snprintf(rec->origin, sizeof(rec->origin), "%s", mir->top_dm_uuid);
	if (mir->pool_dm_uuid)
		(void)snprintf(rec->pool, sizeof(rec->pool), "%s", mir->pool_dm_uuid);
	if (strcmp(mir->lock_type, "dlm"))
		return;		/* no locks in a local VG */
	(void)snprintf(rec->vg_lock_args, sizeof(rec->vg_lock_args), "%s", mir->vg_lock_args);
	if (mir->is_store)
		return;
	(void)snprintf(rec->lv_lock_args, sizeof(rec->lv_lock_args), "%s",
		       *mir->lv_lock_args ? mir->lv_lock_args : "dlm");
}

/* The two mirrors of a thin pool share its lock, and the last to stop releases it. */
static void sibling_find(void *ctx, const struct record *other)
{
	const struct record **alone = ctx;

	if (*alone && !strcmp(other->pool, (*alone)->pool) &&
	    strcmp(other->dm_uuid, (*alone)->dm_uuid) != 0 && other->phase != RECORD_DOWN &&
	    other->phase != RECORD_UNLOCKING)
		*alone = NULL;
}

/* The record says that it has stopped, or two that stop together would each leave the lock. */
static int pool_lock_set(const struct record *record, const struct lvmlockd_lv *lv,
			 enum lvmlockd_mode mode, struct cm_errmsg *err)
{
	int r = 0, fd = record_lock(record->pool, LVMLOCKD_RECOVERY_S * 1000U);
	const struct record *alone = record;

	if (fd < 0) {
		cm_err_set(err, "the lock of its thin pool is still being changed");
		return fd;
	}
	if (mode == LVMLOCKD_UN) {
		work_unlock_later(record, true);
		record_each(sibling_find, (void *)&alone);
	}
	if (alone)
		r = lvmlockd_lock_lv(lv, mode, err);
	(void)close(fd);
	return r;
}

int work_lock_lv(const struct record *record, enum lvmlockd_mode mode, struct cm_errmsg *err)
{
	char lv_uuid[39];
	const struct lvmlockd_lv lv = {
		.vg_name = record->vg, .vg_lock_args = record->vg_lock_args, .lv_name = record->lv,
		.lv_uuid = lv_uuid, .lv_lock_args = record->lv_lock_args,
	};

	record_lv_uuid(record_locked(record), lv_uuid);
	return *record->pool ? pool_lock_set(record, &lv, mode, err) :
			       lvmlockd_lock_lv(&lv, mode, err);
}

int work_unlock(const struct record *record, bool is_ours, struct cm_errmsg *err)
{
	bool is_exclusive = false;
	int r = origin_lock_release(record, err);

	if (r || !*record->lv_lock_args)
		return r;
	/* Ours is shared. lvmlockd knows one lock of this host, and `ex` is stock lvm's. */
	if (!is_ours && !record->is_exclusive && !origin_lock_query(record, &is_exclusive, err) &&
	    is_exclusive)
		return 0;
	return work_lock_lv(record, LVMLOCKD_UN, err);
}

void work_unlock_later(const struct record *record, bool is_all)
{
	struct record later = *record;
	struct cm_errmsg err;

	later.phase = RECORD_UNLOCKING;
	later.is_all = is_all;
	if (record_write(&later, &err))
		work_say("log %s", err.text);
}

void work_forget(const struct record *record, bool stays_down)
{
	struct record down = *record;
	struct cm_errmsg err;

	down.phase = RECORD_DOWN;
	down.is_exclusive = false;
	down.rollback = RECORD_ROLLBACK_NONE;
	(void)record_monitor(record->dm_uuid, true);
	(void)temporary_mark_set(record->dm_uuid, TEMPORARY_NO, &err);
	private_names_forget(record->dm_uuid);
	record_reload_set(record->dm_uuid, NULL);
	(void)record_change_set(record->dm_uuid, NULL);
	(void)alarm_clear(ALARM_TABLE_MISMATCH, record->dm_uuid);
	/* Without the word it would only be activated again by itself. */
	if (!stays_down || record_write(&down, &err))
		record_remove(record->dm_uuid);
}
