/* SPDX-License-Identifier: GPL-2.0-only */
/* pin.c - see pin.h. */
#include "daemons/clvmd/worker/pin.h"

#include <errno.h>
#include <poll.h>
#include <string.h>

#include "base/clock.h"
#include "daemons/clvmd/worker/leg_io.h"
#include "lib/daemon/legs_ctl.h"

#define RETRY_MS 50

static uint8_t client_of(const struct mir_live *live)
{
	return live->client == MIR_CLIENT_MODULE ? WIRE_CLIENT_KMOD : WIRE_CLIENT_CONNECTOR;
}

int pin_hold(const struct mir_live *live, struct cm_errmsg *err)
{
	struct cml_pin request = { .client = client_of(live) };
	struct legs_report report;

	return legs_ctl_pin(CMIRRORD_SOCKET, live->log_uuid, &request, 0, &report, err);
}

void pin_release(const struct mir_live *live)
{
	struct cm_errmsg ignored;	/* a pin does not outlive cmirrord or the log */

	if (live->is_ours)
		(void)!legs_ctl_unpin(CMIRRORD_SOCKET, live->log_uuid, &ignored);
}

void legs_report_failed(const struct mir_live *live, uint32_t legs)
{
	struct cm_errmsg ignored;	/* the next I/O to the leg fails again */

	if (legs)
		(void)!legs_ctl_failed(CMIRRORD_SOCKET, live->log_uuid, legs, &ignored);
}

static int pin_ask(struct pin *pin, struct legs_report *report, struct cm_errmsg *err)
{
	const struct mir_live *live = &pin->table->live;
	struct cml_pin request = {
		.client = client_of(live), .wants_layout = live->client == MIR_CLIENT_STOCK,
		.missing = pin->missing, .force = pin->force, .witnesses = pin->testimony.witnesses,
		.marked = pin->marked, .unvouched = pin->unvouched,
	};
	int r;

	/* That no node has a record may mean lost witness files, but not for so new a log. */
	request.witnesses.is_blank &= !pin->is_log_new;
	/* A node that used a missing leg when it was asked may have continued on that leg alone. */
	if (pin->testimony.in_use & pin->missing) {
		request.witnesses.is_complete = false;
	} else if (pin->testimony.is_heard) {
		memcpy(request.absent, pin->testimony.absent, sizeof(request.absent));
		request.waives_witnesses = pin->waives_witnesses;
	}
	pin->refusal = LEG_REFUSAL_NONE;
	r = legs_ctl_pin(CMIRRORD_SOCKET, live->log_uuid, &request, pin->timeout_ms, report, err);
	if (r || report->status.pin == CML_PIN_READY)
		return r;
	if (report->status.pin != CML_PIN_REFUSED && report->witness_failed && pin->missing) {
		cm_err_set(err, "no node can note that a leg is missing: make " CM_STATE_DIR
			   " writable, or start another node and finish any upgrade");
		return -EAGAIN;
	}
	if (report->status.pin != CML_PIN_REFUSED) {
		cm_err_set(err, "cmirrord has not admitted this node yet%s%s",
			   *report->pin_reason ? ": " : "", report->pin_reason);
		return -EAGAIN;
	}
	pin->refusal = report->status.refusal;
	cm_err_set(err, "%s", report->pin_reason);
	return -EUCLEAN;
}

/* The legs that the table would use, although they do not work here. */
static uint32_t legs_unusable(const struct pin *pin, const struct cml_legs_status *status)
{
	const struct leg_layout *layout = &status->layout;
	uint32_t used = layout->legs ? layout->legs : status->states.live;
	uint32_t readable = layout->legs & ~layout->write_only;
	/* dm-mirror passes the errors of its last leg to the application. */
	uint32_t suspects = pin->suspects | (legs_are_several(readable) ? 0 : readable);

	return (used & pin->missing) | leg_io_unreadable(&pin->table->live, used & suspects);
}

static int layout_load(struct pin *pin, struct leg_layout layout, struct cm_errmsg *err)
{
	struct mir_live *live = &pin->table->live;
	struct leg_layout before = live->legs.layout;

	mir_live_set_layout(live, layout);
	pin->must_load |= memcmp(&before, &live->legs.layout, sizeof(before)) != 0;
	return pin->must_load ? mirror_table_load(pin->table, pin->cookie, err) : 0;
}

/* The administrator's answer to a refused resume (degraded_force_resume()). */
static bool force_take(struct pin *pin)
{
	const struct leg_set *set = &pin->table->live.legs.set;
	uint32_t id = record_force_get(pin->table->dm_uuid);

	for_each_leg(nr, set->images)
		if (set->id[nr] == id)
			pin->force = leg_bit(nr);
	return pin->force;
}

/* Testimony is never reused: another node may have run the mirror on a missing leg since. */
static int admit(struct pin *pin, struct legs_report *report, struct cm_errmsg *err)
{
	const struct mir_live *live = &pin->table->live;
	int r;

	pin->testimony.witnesses.is_complete = pin->testimony.is_heard = false;
	if (!(pin->missing & live->legs.set.logs) && !pin->marked && !pin->force) {
		r = pin_ask(pin, report, err);
		if (!pin->refusal)
			return r;
	}
	witnesses_gather(live, &pin->testimony);
	r = pin_ask(pin, report, err);
	/* cmirrord discards the answers if the cluster changes while the pin waits. */
	if (pin->refusal == LEG_REFUSAL_NO_WITNESS && pin->testimony.is_heard) {
		witnesses_gather(live, &pin->testimony);
		r = pin_ask(pin, report, err);
	}
	return pin->refusal && !pin->force && force_take(pin) ? pin_ask(pin, report, err) : r;
}

static int attempt(struct pin *pin, struct cm_errmsg *err)
{
	const struct mir_live *live = &pin->table->live;
	struct legs_report report;
	uint32_t unusable;
	int r = admit(pin, &report, err);

	if (r)
		return r;
	unusable = legs_unusable(pin, &report.status);
	if (!unusable) {
		r = layout_load(pin, report.status.layout, err);
		/* For example without dm-delay: the mirror stays degraded, but runs. */
		unusable = report.status.layout.write_only;
		if (!r || !unusable)
			return r;
		work_say("log cannot map a leg write-only: %s", err->text);
	}
	(void)pin_hold(live, err);
	legs_report_failed(live, unusable);
	if (!(report.status.states.current & live->legs.set.images & ~unusable)) {
		cm_err_set(err, "this node reaches no current leg");
		return -ENODEV;
	}
	cm_err_set(err, "the cluster has not yet given up a leg that fails here");
	return -EAGAIN;
}

int pin_prepare_resume(struct pin *pin, struct cm_errmsg *err)
{
	const struct mir_live *live = &pin->table->live;
	uint64_t end_ms = cm_clock_ms() + pin->timeout_ms;
	struct dmdev_info info;
	int r;

	if (!live->is_ours)	/* a linear LV */
		return 0;
	r = cmq_legs(live->log_uuid, live->leg, live->leg_count, err);
	if (r)
		return r;
	while ((r = attempt(pin, err)) == -EAGAIN && cm_clock_ms() < end_ms)
		(void)poll(NULL, 0, RETRY_MS);
	if (!r && (pin->must_load || !pin->is_live) &&
	    !dmdev_info(pin->table->device.uuid, &info, err))
		record_events_set(pin->table->dm_uuid, info.event_nr);
	return r;
}

void pin_explain_suspension(int r, const char *vg, const char *lv, struct cm_errmsg *err)
{
	struct cm_errmsg reason = *err;

	if (r == -EUCLEAN)
		cm_err_set(err, "%s. Restore the missing PV or start all nodes, or risk losing "
			   "newer data with: cmirrorctl force-activate %s/%s PV", reason.text, vg,
			   lv);
	cm_err_wrap(err, "%s/%s stays suspended on this node", vg, lv);
}
