/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/transaction/other_cluster.h"

#include <errno.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/sysfs.h"
#include "base/timed_call.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/cluster/nodelist.h"
#include "lib/daemon/paths.h"
#include "lib/device/liveness.h"
#include "lib/device/pv_binding.h"

#define SILENCE_MS	20000U	/* four of the monitor's probes */
#define LIMIT_MS	60000U	/* less than HOST_TIMEOUT_S */
#define OTHER_PVS_MS	3000U	/* after the first one that stayed silent */
#define POLL_MS		250
#define REMEMBER_MS	600000U	/* so that the other mirrors of the VG need not wait */

#define BOOTS_FILE	"boots"
#define BOOTS_KEPT	32
#define BOOT_DIGITS	16
#define SILENT_FORMAT	"silent-%s-%016" PRIx64

/* A child returns one of these, or the index of the outsider that has answered, which is lower. */
enum outcome { OUTCOME_SILENT = DISK_SLOTS_MAX, OUTCOME_UNDECIDED, OUTCOME_FAILED };

struct inquiry {
	uint32_t count;
	uint32_t nodeid[DISK_SLOTS_MAX];
	struct liveness_query query[DISK_SLOTS_MAX];
};

/* ---- who has to be asked ---- */

/* The machine id would not do: cloned virtual machines share it. */
static bool is_own_boot(const char *boots, uint64_t boot)
{
	char word[BOOT_DIGITS + 1];

	(void)snprintf(word, sizeof(word), "%016" PRIx64, boot);
	return boots && strstr(boots, word);
}

/* A failure only costs a wait after the next crash. */
static void own_boot_record(const char *boots)
{
	if (!is_own_boot(boots, liveness_own_boot()))
		(void)file_printf(CM_STATE_DIR, BOOTS_FILE, FILE_DURABLE, "%016" PRIx64 "\n%.*s",
				  liveness_own_boot(), BOOTS_KEPT * (BOOT_DIGITS + 1), boots ?: "");
}

static bool was_silent(const struct mir *mir, uint64_t boot)
{
	uint64_t silent_ms = cm_sysfs_number(CM_RUN_DIR "/" SILENT_FORMAT, mir->vg_uuid, boot);

	return silent_ms && cm_clock_ms() < silent_ms + REMEMBER_MS;
}

static void silence_record(const struct mir *mir, uint64_t boot)
{
	char name[NAME_MAX];

	(void)snprintf(name, sizeof(name), SILENT_FORMAT, mir->vg_uuid, boot);
	(void)file_printf(CM_RUN_DIR, name, FILE_CACHED, "%" PRIu64 "\n", cm_clock_ms());
}

/* Such a node may run the mirror, and the DLM orders it with this one. */
static bool is_member_without_daemon(uint32_t nodeid)
{
	struct cm_errmsg ignored;
	struct cmq_status status;
	struct nodelist list;

	if (cmq_status(NULL, &status, &ignored))
		return false;
	for (uint32_t i = 0; i < status.member_count; i++)
		if (status.member[i] == nodeid)
			return false;
	if (nodelist_read(&list))
		return false;
	for (uint32_t i = 0; i < list.count; i++)
		if (list.node[i].id == nodeid)
			return list.node[i].is_member;
	return false;
}

static void inquiry_prepare(struct inquiry *inquiry, const struct mir *mir,
			    const struct cmq_outsiders *outsiders)
{
	char *boots = file_text(CM_STATE_DIR "/" BOOTS_FILE);

	own_boot_record(boots);
	for (uint32_t i = 0; i < outsiders->count; i++) {
		uint64_t boot = liveness_boot(outsiders->at[i].boot_id);

		if (is_own_boot(boots, boot) || was_silent(mir, boot) ||
		    is_member_without_daemon(outsiders->at[i].nodeid))
			continue;
		inquiry->nodeid[inquiry->count] = outsiders->at[i].nodeid;
		inquiry->query[inquiry->count++].boot = boot;
	}
	free(boots);
}

/* ---- asking, in a child for each PV because it may hang ---- */

/* Returns an outcome, or -EAGAIN. *@asked_ms is the time from which silence counts. */
static int pv_poll(struct inquiry *inquiry, const struct mir_area *area, uint64_t *asked_ms)
{
	uint64_t key = pv_key(area->pv_uuid), read_ms = cm_clock_ms(), marks[PV_MARK_CELLS];
	int r = pv_marks_read(area->pv_device, key, marks);

	for (uint32_t i = 0; !r && i < inquiry->count; i++) {
		struct liveness_query *query = &inquiry->query[i];
		enum liveness_state state = liveness_step(query, marks);

		if (state == LIVENESS_ANSWERED)
			return (int)i;
		if (state == LIVENESS_ASK)
			r = pv_mark_force(area->pv_device, key, query->mark);
		if (state != LIVENESS_PENDING)
			*asked_ms = cm_clock_ms();
	}
	if (r == -EIO)	/* it may pass, and proves no silence */
		*asked_ms = cm_clock_ms();
	else if (r)
		return OUTCOME_FAILED;
	return read_ms >= *asked_ms + SILENCE_MS ? OUTCOME_SILENT : -EAGAIN;
}

static int pv_ask(struct inquiry *inquiry, const struct mir_area *area)
{
	uint64_t asked_ms = 0;
	int r;

	while ((r = pv_poll(inquiry, area, &asked_ms)) == -EAGAIN)
		(void)poll(NULL, 0, POLL_MS);
	return r;
}

/* Returns the lowest outcome. A child that has not answered, or has died, is undecided. */
static int calls_await(struct timed_call *calls, uint32_t count)
{
	uint64_t end_ms = cm_clock_ms() + LIMIT_MS;
	int outcome;

	do {
		outcome = OUTCOME_FAILED;
		for (const struct timed_call *call = calls; call < calls + count; call++)
			outcome = MIN(outcome, call->result < 0 ? OUTCOME_UNDECIDED : call->result);
		if (outcome == OUTCOME_SILENT)
			end_ms = MIN(end_ms, cm_clock_ms() + OTHER_PVS_MS);
	} while (outcome >= OUTCOME_SILENT && timed_calls_await(calls, count, end_ms));
	return outcome;
}

static int inquiry_run(struct inquiry *inquiry, const struct mir *mir)
{
	struct timed_call calls[MIR_LOGS_MAX];
	bool are_started = true;
	uint32_t count = 0;
	int outcome;

	for (uint32_t i = 0; are_started && i < mir->log_count; i++) {
		const struct mir_area *area = mir->log_copy[i].seg->area;

		if (area->is_missing)
			continue;
		calls[count] = (struct timed_call){ .how.orphan_signal = SIGKILL,
						    .if_late = LATE_CHILD_AWAITED };
		if (timed_call_fork(&calls[count]))
			timed_call_return(&calls[count], pv_ask(inquiry, area));
		are_started = calls[count++].is_pending;
	}
	outcome = are_started ? calls_await(calls, count) : OUTCOME_UNDECIDED;
	for (uint32_t i = 0; i < count; i++)
		timed_call_end(&calls[i]);
	return outcome;
}

int other_cluster_check(const struct mir *mir, const struct cmq_outsiders *outsiders,
			struct cm_errmsg *err)
{
	struct inquiry inquiry = { .count = 0 };
	int outcome;

	inquiry_prepare(&inquiry, mir, outsiders);
	if (!inquiry.count)
		return 0;
	work_say("log %s/%s was last used by a machine that is not in the cluster: waiting %u s to "
		 "see whether it still runs", mir->vg_name, mir->lv_name, SILENCE_MS / 1000);
	outcome = inquiry_run(&inquiry, mir);
	if (outcome < OUTCOME_SILENT) {
		cm_err_set(err, "%s/%s is active in another cluster, on its node %u: deactivate it "
			   "there. If that machine belongs to this cluster, give both the same "
			   "corosync.conf and restart corosync", mir->vg_name, mir->lv_name,
			   inquiry.nodeid[outcome]);
		return -EBUSY;
	}
	if (outcome == OUTCOME_UNDECIDED) {
		cm_err_set(err, "cannot tell whether %s/%s is active in another cluster: check the "
			   "PVs of its log, and try again", mir->vg_name, mir->lv_name);
		return -EAGAIN;
	}
	if (outcome == OUTCOME_FAILED)
		work_say("log no PV of the log of %s/%s takes a mark, so that machine is not asked",
			 mir->vg_name, mir->lv_name);
	for (uint32_t i = 0; outcome == OUTCOME_SILENT && i < inquiry.count; i++)
		silence_record(mir, inquiry.query[i].boot);
	return 0;
}
