/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/types/mirror/cmlvm_stall.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/paths.h"

#define ASK_MS		5000U	/* shorter waits are normal, as for an online change */
#define UNEXPLAINED_MS	60000U
#define STATUS_TIMEOUT_S 10

/* What cmirrord says of one log. The causes are in cmirrorctl(8), RECOVERY. */
struct recovery {
	char cause[32];
	struct cm_errmsg reason, remedy;
	struct legs_report legs;
};

static void status_line(void *ctx, const char *key, const char *value)
{
	struct recovery *recovery = ctx;

	if (!strcmp(key, "wait_cause"))
		(void)snprintf(recovery->cause, sizeof(recovery->cause), "%s", value);
	else if (!strcmp(key, "wait_reason"))
		cm_err_set(&recovery->reason, "%s", value);
	else if (!strcmp(key, "wait_remedy"))
		cm_err_set(&recovery->remedy, "%s", value);
	else
		(void)legs_report_take(&recovery->legs, key, value);
}

bool log_status_ask(const struct vg_lv *lv, ctl_line_fn *line, void *ctx)
{
	char uuid[KABI_UUID_BYTES], request[CTL_REQ_MAX] = "status";
	struct cm_errmsg ignored;

	return vg_lv_log_uuid(lv, uuid, sizeof(uuid)) &&
	       !ctl_req_add(request, sizeof(request), "uuid", uuid) &&
	       !ctl_client_call(CMIRRORD_SOCKET, request, STATUS_TIMEOUT_S, line, ctx, &ignored);
}

/* Leaves @why alone if there is no cause. */
static void recovery_explain(const struct recovery *recovery, struct cm_errmsg *why)
{
	const struct cml_legs_status *legs = &recovery->legs.status;
	uint32_t down = legs->states.gen ? legs->set.images & ~legs->states.live : 0;
	bool has_failed_leg = !strcmp(recovery->cause, "leg-failed");

	if (legs->cut_off)
		cm_err_set(why, "node %u reaches no current leg; restore the PV of such a leg",
			   legs->cut_off);
	else if (has_failed_leg && down == leg_set_temporary(&legs->set) && down)
		cm_err_set(why, "its destination is out of use; restore that PV, or run pvmove "
			   "--abort");
	else if (has_failed_leg && (down & legs->states.offline))
		cm_err_set(why, "leg %u is offline; run cmirrorctl leg online, or cmirrorctl "
			   "replace for its PV", leg_next(down & legs->states.offline, 0));
	else if (has_failed_leg && down)
		cm_err_set(why, "leg %u has failed; restore its PV, or run cmirrorctl replace for "
			   "it", leg_next(down, 0));
	else if (*recovery->cause)
		cm_err_set(why, "%s; %s", recovery->reason.text, recovery->remedy.text);
}

static struct cm_errmsg cause_find(struct stall *stall, const struct vg_lv *lv, uint64_t now_ms)
{
	struct recovery recovery = { .cause = "" };
	struct cm_errmsg why = { .text = "" };

	if (log_status_ask(lv, status_line, &recovery))
		recovery_explain(&recovery, &why);
	else if (now_ms >= stall->progress_ms + UNEXPLAINED_MS)
		cm_err_set(&why, "cmirrord does not say why; run cmirrorctl doctor");
	stall->ask_at_ms = now_ms + ASK_MS;
	return why;
}

void stall_watch(struct stall *stall, const struct vg_lv *lv, uint64_t done, bool repeats)
{
	uint64_t now_ms = cm_clock_ms();

	if (!stall->progress_ms || done > stall->done)
		*stall = (struct stall){ .progress_ms = now_ms, .ask_at_ms = now_ms + ASK_MS };
	stall->done = done;
	if (now_ms >= stall->ask_at_ms) {
		struct cm_errmsg why = cause_find(stall, lv, now_ms);

		repeats |= strcmp(why.text, stall->said.text) != 0;
		stall->said = why;
	}
	if (repeats && *stall->said.text)
		(void)fprintf(stderr, "  The copy of %s/%s waits: %s.\n", lv->vg, lv->lv,
			      stall->said.text);
}
