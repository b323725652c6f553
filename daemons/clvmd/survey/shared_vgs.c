/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/survey/shared_vgs.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "daemons/clvmd/survey/inventory.h"
#include "daemons/clvmd/survey/survey.h"
#include "lib/activate/first_scan.h"
#include "lib/daemon/autostart.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/file_lock.h"

#define LIST_PATH	INVENTORY_DIR "/shared"
#define LOCK_PATH	CM_RUN_DIR "/shared-vgs.lock"
#define STORED_PATH	CM_STATE_DIR "/shared-vgs"
#define STORED_FORMAT	1
#define LOCK_WAIT_MS	10000U
#define ENDED_MAX	64U
#define FATE_REMOVED	"removed"
#define FATE_LISTED	"listed"

/* The times have to outlast a reboot. Other nodes only get ages. */
static uint64_t wall_ms(void)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_REALTIME, &now);
	return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

/* ---- the files ---- */

/* Until the process ends. */
static int list_lock(struct cm_errmsg *err)
{
	int fd = file_lock_wait(LOCK_PATH, O_RDWR | O_CREAT, LOCK_WAIT_MS);

	if (fd >= 0)
		return 0;
	cm_err_set(err, "cannot lock %s: %s", LOCK_PATH, cm_strerror(fd));
	return fd;
}

static json_t *list_load(void)
{
	json_t *list = json_load_file(LIST_PATH, 0, NULL) ?: json_load_file(STORED_PATH, 0, NULL);

	if (doc_number(list, "format") == STORED_FORMAT)
		return list;
	json_decref(list);
	return json_pack("{si}", "format", STORED_FORMAT);
}

static int list_save(const json_t *list, struct cm_errmsg *err)
{
	json_auto_t *before = json_load_file(STORED_PATH, 0, NULL);
	json_auto_t *stored = json_object();
	int r = doc_save(list, LIST_PATH, FILE_CACHED);

	doc_copy(stored, list, "format", "vgs", NULL);
	if (!json_equal(before, stored) && doc_save(stored, STORED_PATH, FILE_DURABLE))
		work_say("log cannot write %s: a VG that is missing after a reboot may not be "
			 "reported", STORED_PATH);
	if (r)
		cm_err_set(err, "cannot write %s", LIST_PATH);
	return r;
}

/* ---- changes ---- */

/* The monitor then deletes the VG's other files, and this one last. */
static void removal_note(const char *uuid, bool is_removed)
{
	char path[sizeof(REMOVED_FILE_PREFIX) + MIR_UUID_BYTES];

	(void)snprintf(path, sizeof(path), REMOVED_FILE_PREFIX "%s", uuid);
	if (is_removed)
		(void)mknod(path, S_IFREG | 0600, 0);
	else
		(void)unlink(path);
}

/* It stays without a name, which overrides the older lists of other nodes. */
static void vg_end(json_t *vg, uint64_t time_ms)
{
	json_auto_t *pvs = json_incref(doc_get(vg, "pvs"));

	(void)json_object_clear(vg);
	doc_set_number(vg, "time_ms", time_ms);
	if (pvs)
		doc_set(vg, "pvs", json_incref(pvs));
}

static void vg_remove(json_t *vg, const char *uuid)
{
	(void)json_object_del(vg, "pvs");
	removal_note(uuid, true);
}

static void oldest_ended_remove(json_t *vgs)
{
	uint64_t oldest_ms = UINT64_MAX;
	const char *oldest = "";
	uint32_t count = 0;

	DOC_EACH_MEMBER(vg, vgs) {
		if (doc_get(vg, "name"))
			continue;
		count++;
		if (doc_number(vg, "time_ms") < oldest_ms) {
			oldest_ms = doc_number(vg, "time_ms");
			oldest = DOC_KEY(vg);
		}
	}
	if (count > ENDED_MAX)
		(void)json_object_del(vgs, oldest);
}

/* The VG was renamed while this node was down, and its old name may have gone to another. */
static void rename_follow(const json_t *scan, const char *name, const char *new_name)
{
	if (!vg_lockspace_instance(new_name))
		autostart_copy(name, new_name);
	DOC_EACH_MEMBER(found, doc_get(scan, "shared"))
		if (doc_is(found, "name", name))
			return;
	autostart_forget(name);
}

static void scan_take(json_t *vgs, const json_t *scan, uint64_t time_ms)
{
	DOC_EACH_MEMBER(found, doc_get(scan, "vgs"))
		removal_note(DOC_KEY(found), false);
	DOC_EACH_MEMBER(vg, vgs) {
		bool is_removed;

		if (doc_get(doc_get(scan, "shared"), DOC_KEY(vg)))
			continue;
		is_removed = doc_get(doc_get(scan, "removed"), DOC_KEY(vg));
		if (doc_get(vg, "name") &&
		    (is_removed || shared_vg_has_ended(scan, DOC_KEY(vg), vg))) {
			autostart_forget(doc_text(vg, "name"));
			vg_end(vg, time_ms);
		} else if (doc_get(vg, "name")) {
			doc_set(vg, "missing", json_true());
		}
		if (doc_get(vg, "pvs") &&
		    (is_removed || shared_vg_is_removed(scan, DOC_KEY(vg), vg)))
			vg_remove(vg, DOC_KEY(vg));
	}
	DOC_EACH_MEMBER(found, doc_get(scan, "shared")) {
		const json_t *known = doc_get(vgs, DOC_KEY(found));

		if (doc_get(known, "name") && !doc_is(known, "name", doc_text(found, "name")))
			rename_follow(scan, doc_text(known, "name"), doc_text(found, "name"));
		doc_set_number(found, "time_ms",
			       doc_get(known, "name") ? doc_number(known, "time_ms") : time_ms);
		doc_set(vgs, DOC_KEY(found), json_incref(found));
	}
	oldest_ended_remove(vgs);
}

/* The lowest ages in the replies to "vg-fate". */
struct vg_news {
	uint64_t removed_age_ms, listed_age_ms;
	bool has_silent_node;
};

static void fate_line(void *ctx, const char *key, const char *value)
{
	struct vg_news *fate = ctx;
	uint64_t *age_ms = *value == FATE_REMOVED[0] ? &fate->removed_age_ms : &fate->listed_age_ms;

	if (!strcmp(key, "code"))
		fate->has_silent_node |= strcmp(value, "0") != 0;
	else if (!strcmp(key, "text") && strchr(value, ' '))
		*age_ms = MIN(*age_ms, strtoull(strchr(value, ' '), NULL, 10));
}

/* This node may have been down while a VG was removed and its LUNs were unmapped. */
static void removals_ask(json_t *scan)
{
	json_auto_t *list = list_load();
	struct cm_errmsg ignored;

	DOC_EACH_MEMBER(vg, doc_get(list, "vgs")) {
		struct vg_news fate = { UINT64_MAX, UINT64_MAX, false };

		if (!doc_flag(vg, "missing") || doc_get(doc_get(scan, "vgs"), DOC_KEY(vg)) ||
		    vg_lockspace_instance(doc_text(vg, "name")))
			continue;
		if (cluster_request(VG_QUESTION_S + 2, fate_line, &fate, &ignored, "vg-fate %s",
				    DOC_KEY(vg)) || fate.has_silent_node)
			return;
		if (fate.removed_age_ms < fate.listed_age_ms)
			doc_set_add(doc_child(scan, "removed"), DOC_KEY(vg));
	}
}

int shared_vgs_update(struct cm_errmsg *err)
{
	uint64_t read_ms = cm_clock_ms(), time_ms = wall_ms();
	json_auto_t *scan = json_object();
	json_auto_t *list = NULL;
	int r = shared_vgs_scan(scan, err);

	if (!r)
		removals_ask(scan);
	r = r ?: list_lock(err);
	if (r)
		return r;
	list = list_load();
	if (doc_number(list, "forgot_ms") >= read_ms)	/* the scan could bring that VG back */
		return JOB_DEFERRED;
	scan_take(doc_child(list, "vgs"), scan, time_ms);
	doc_set_number(list, "read_ms", read_ms);
	DOC_EACH_MEMBER(vg, doc_get(list, "vgs"))
		if (doc_get(vg, "name") && !vg_lockspace_instance(doc_text(vg, "name")))
			r = JOB_DEFERRED;
	return list_save(list, err) ?: r;
}

/* A dismissal leaves no entry, which would hide a later loss of the VG on other nodes. */
static int vg_forget(struct work *w, struct cm_errmsg *err)
{
	bool is_removed = w->action && !strcmp(w->action, "removed");
	int r = list_lock(err);
	json_auto_t *list = list_load();
	json_auto_t *vgs = json_copy(doc_get(list, "vgs"));
	unsigned int count = 0;

	if (r)
		return r;
	DOC_EACH_MEMBER(vg, vgs) {
		if (!doc_get(vg, "name") || !doc_is(vg, "name", w->words ?: ""))
			continue;
		if (!is_removed && !doc_flag(vg, "missing"))
			continue;
		count++;
		autostart_forget(w->words);
		first_scan_remember(DOC_KEY(vg), w->words, 0, NULL);
		if (!is_removed) {	/* its arrays may yet return, so its witnesses stay */
			(void)json_object_del(doc_get(list, "vgs"), DOC_KEY(vg));
			continue;
		}
		vg_remove(vg, DOC_KEY(vg));
		vg_end(vg, wall_ms());
		doc_set(vg, "removed", json_true());	/* not merely inferred from the PVs */
	}
	(void)snprintf(w->note, sizeof(w->note), "%u", count);
	doc_set_number(list, "forgot_ms", cm_clock_ms());
	return list_save(list, err);
}

const struct work_ops work_vg_forget_ops = { .verb = "vg-forget", .prepare = vg_forget };

/* ---- the readers ---- */

static bool is_visible(const json_t *vg)
{
	return doc_get(vg, "name") && !doc_flag(vg, "missing");
}

static uint64_t age_ms_of(const json_t *vg)
{
	uint64_t time_ms = wall_ms();

	return time_ms - MIN(time_ms, doc_number(vg, "time_ms"));
}

static int known_vgs_say(struct work *w, struct cm_errmsg *err)
{
	json_auto_t *list = list_load();

	(void)w;
	(void)err;
	DOC_EACH_MEMBER(vg, doc_get(list, "vgs"))
		if (doc_get(vg, "name"))
			work_say("vg %s", doc_text(vg, "name"));
	return 0;
}

const struct work_ops work_known_vgs_ops = { .verb = "known-vgs", .prepare = known_vgs_say };

static int vg_starting(struct work *w, struct cm_errmsg *err)
{
	if (!w->words || !autostart_is_pending(w->words))
		return 0;
	cm_err_set(err, "the start of %s is incomplete", w->words);
	return -EINPROGRESS;
}

const struct work_ops work_vg_starting_ops = { .verb = "vg-starting", .prepare = vg_starting };

static int vg_fate(struct work *w, struct cm_errmsg *err)
{
	json_auto_t *list = list_load();
	const json_t *vg = doc_get(doc_get(list, "vgs"), w->words ?: "");

	(void)err;
	if (doc_get(vg, "name") || doc_flag(vg, "removed"))
		(void)snprintf(w->note, sizeof(w->note), "%s %" PRIu64,
			       doc_get(vg, "name") ? FATE_LISTED : FATE_REMOVED,
			       is_visible(vg) ? 0 : age_ms_of(vg));
	return 0;
}

const struct work_ops work_vg_fate_ops = { .verb = "vg-fate", .prepare = vg_fate };

json_t *shared_vgs_listed(void)
{
	json_auto_t *list = json_load_file(LIST_PATH, 0, NULL);

	return doc_get(list, "read_ms") ? json_incref(doc_get(list, "vgs")) : NULL;
}

void survey_shared_vgs(json_t *doc, const json_t *probes)
{
	json_auto_t *list = json_load_file(LIST_PATH, 0, NULL);
	uint64_t read_age_ms = cm_clock_ms() - doc_number(list, "read_ms");

	if (!doc_get(list, "read_ms") || doc_flag(probes, "is_list_stuck"))
		survey_finding(doc, FINDING_VG_UNKNOWN,
			       "if this lasts, check whether pvs hangs or fails there",
			       "clvmd has no current list of the shared VGs");
	DOC_EACH_MEMBER(from, doc_get(list, "vgs")) {
		json_t *vg = doc_child(doc_child(doc, "shared_vgs"), DOC_KEY(from));

		doc_copy(vg, from, "name", "missing", NULL);
		if (doc_get(from, "unseen"))
			doc_copy(vg, from, "unseen", NULL);
		doc_set_number(vg, "age_ms", is_visible(from) ? read_age_ms : age_ms_of(from));
	}
}
