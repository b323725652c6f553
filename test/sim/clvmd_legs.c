/* SPDX-License-Identifier: GPL-2.0-only */
/* clvmd_legs.c - what clvmd does for the leg states: pin.c, reload.c, witnesses and probing. */
#include "test/sim/degraded.h"

#include <string.h>

#define POLL_MAX_US	(200 * US_MS)
#define PIN_WAIT_US	(10 * US_S)

static bool is_known(const struct sim_mirror *m)
{
	return m->nd->log && cml_instance_known(m->nd->log, m->luid);
}

static enum sim_client client_of(const struct sim_mirror *m)
{
	return m->is_target ? SIM_TARGET : SIM_STOCK;
}

static void witnesses_collect(const struct sim_node *nd, struct cml_pin *request)
{
	struct leg_witnesses *witnesses = &request->witnesses;
	struct sim *s = nd->s;
	uint32_t absent_count = 0;
	bool is_in_use = false;

	memset(request->absent, 0, sizeof(request->absent));
	witnesses->is_blank = s->opts.class == CLASS_METADATA;
	for (const struct sim_node *peer = s->node; peer < s->node + s->node_count; peer++) {
		if (peer->is_up && (!s->is_partitioned || peer->side == nd->side)) {
			node_testify(peer, false, witnesses);
			is_in_use |= peer != nd && peer->live >= 0 && !peer->is_changing &&
				     peer->witness.states.live & request->missing;
		} else if (!sim_mutant(s, MUT_WITNESS_UNASKED, 1)) {
			request->absent[absent_count++] = peer->nr + 1;
		}
	}
	witnesses->is_complete = !absent_count && !is_in_use;
	if (is_in_use)
		request->absent[0] = 0;
}

static uint32_t unreadable(const struct sim_node *nd)
{
	return leg_set_all(&nd->s->set) & ~arrays_readable(nd);
}

static void pin(struct sim_node *nd, enum sim_client client, struct cml_pin request)
{
	struct cmn_event ev = { .type = CMN_EV_PIN, .log = nd->log, .pin = &request };

	request.client = client == SIM_STOCK ? WIRE_CLIENT_CONNECTOR : WIRE_CLIENT_KMOD;
	sim_trace(nd->s, nd, "pins for the %s: missing 0x%x%s%s",
		  client == SIM_STOCK ? "stock client" : "target", request.missing,
		  request.witnesses.is_complete ? ", all witnesses" : "",
		  request.wants_layout ? ", wants a layout" : "");
	sim_host_event(nd, &ev);
}

bool clvmd_pin_running(struct sim_mirror *m)
{
	if (is_known(m))
		pin(m->nd, client_of(m), (struct cml_pin){ .missing = 0 });
	return is_known(m);
}

static void errors_report(struct sim_mirror *m)
{
	struct sim_node *nd = m->nd;

	if (!m->unreported_legs)
		return;
	sim_trace(nd->s, nd, "clvmd reports legs 0x%x as failed", m->unreported_legs);
	host_legs_event(nd, CMN_EV_LEGS_FAILED, m->unreported_legs);
	m->unreported_legs &= ~arrays_writable(nd) & nd->legs.states.live;
}

static enum cml_pin_state pin_wait(struct sim_th *th, const struct sim_node *nd)
{
	uint64_t poll_us = 5 * US_MS, until_us = nd->s->now_us + PIN_WAIT_US;

	while (nd->legs.pin == CML_PIN_WAITING && nd->s->now_us < until_us) {
		sim_th_sleep(th, poll_us);
		if (poll_us < POLL_MAX_US)
			poll_us *= 2;
	}
	return nd->legs.pin;
}

/* The witnesses are asked only if necessary. A reload does not know what is missing. */
static enum cml_pin_state admit(struct sim_th *th, struct sim_node *nd, enum sim_client client,
				enum pin_purpose purpose)
{
	bool is_start = purpose == PIN_ACTIVATE || purpose == PIN_CHANGE;
	struct cml_pin request = { .wants_layout = client == SIM_STOCK, .force = nd->force,
				   .missing = is_start ? unreadable(nd) : 0 };

	if (purpose == PIN_ACTIVATE) {
		request.marked = metadata_newest(nd->s, arrays_readable(nd)).marked;
		request.unvouched = nd->s->degraded->unvouched;
	}
	if (request.marked)
		sim_mark(nd->s, MARK_marked_starts);
	if (!(request.missing & nd->s->set.logs) && !request.force) {
		pin(nd, client, request);
		if (pin_wait(th, nd) != CML_PIN_REFUSED)
			return nd->legs.pin;
	}
	witnesses_collect(nd, &request);
	pin(nd, client, request);
	if (pin_wait(th, nd) != CML_PIN_REFUSED || !nd->s->opts.has_proxies ||
	    nd->legs.refusal != LEG_REFUSAL_NO_WITNESS)
		return nd->legs.pin;
	witnesses_collect(nd, &request);	/* the answers may have expired */
	pin(nd, client, request);
	return pin_wait(th, nd);
}

/* A restarted cmirrord knows no dm-log-userspace table that does not run, and a pin needs one. */
static void table_make_known(struct sim_th *th, struct sim_mirror **loaded)
{
	struct sim_node *nd = (*loaded)->nd;

	while (!is_known(*loaded)) {
		struct sim_mirror *fresh = sim_ctl_load(th, nd, client_of(*loaded), NULL);

		if (!fresh) {
			sim_th_sleep(th, US_S);
			continue;
		}
		if (nd->live >= 0)
			nd->live = (int)fresh->nr;
		sim_ctl_destroy(th, *loaded);
		*loaded = fresh;
	}
}

static void refusal_note(struct sim_node *nd)
{
	nd->refusal = nd->legs.refusal;
	sim_trace(nd->s, nd, "the pin is REFUSED: %s", nd->legs.refusal_text);
	if (nd->refusal == LEG_REFUSAL_STALE)
		sim_mark(nd->s, MARK_refused_stale);
	if (nd->refusal == LEG_REFUSAL_NO_WITNESS)
		sim_mark(nd->s, MARK_refused_no_witness);
	if (nd->refusal != LEG_REFUSAL_DIVERGED)
		return;
	sim_mark(nd->s, MARK_refused_diverged);
	if (!nd->s->degraded->is_forced)
		sim_fail(nd->s, "I24", "the legs count as diverged, but no start was forced");
}

static struct sim_mirror *table_for_pin(struct sim_th *th, struct sim_mirror *loaded,
					enum sim_client client, enum pin_purpose purpose)
{
	struct sim_node *nd = loaded->nd;
	struct leg_layout layout = nd->legs.layout;
	const struct leg_states states = nd->layout_states;
	struct sim_mirror *table;

	if (client == SIM_TARGET)
		return purpose == PIN_RELOAD ? sim_ctl_load(th, nd, client, NULL) : loaded;
	if (layout.legs & unreadable(nd) &&
	    (loaded->error_legs || !legs_are_several(layout.legs & ~layout.write_only))) {
		pin(nd, client, (struct cml_pin){ .missing = 0 });
		host_legs_event(nd, CMN_EV_LEGS_FAILED, layout.legs & unreadable(nd));
		return NULL;
	}
	sim_trace(nd->s, nd, "layout: legs 0x%x, source %u, write-only 0x%x", layout.legs,
		  layout.source, layout.write_only);
	sim_mark(nd->s, MARK_layouts);
	sim_th_sleep(th, sim_between(nd->s, 1, sim_chance(nd->s, 10) ? 1000 : 20) * US_MS);
	if (purpose == PIN_RESUME && layout.legs == loaded->layout.legs &&
	    layout.source == loaded->layout.source &&
	    layout.write_only == loaded->layout.write_only)
		return loaded;
	table = sim_ctl_load(th, nd, client, &layout);
	if (table && !legs_are_several(states.current & layout.legs))
		table->new_legs = layout.legs & ~states.current & ~states.returned;
	return table;
}

struct sim_mirror *clvmd_table_prepare(struct sim_th *th, struct sim_mirror **loaded,
				       enum pin_purpose purpose)
{
	struct sim_node *nd = (*loaded)->nd;
	enum sim_client client = client_of(*loaded);
	struct sim_mirror *table = NULL;

	/* Another client means a new join, which a last survivor may be refused. */
	if (purpose == PIN_RELOAD && sim_chance(nd->s, 8) && !is_scripted(nd->s))
		client = sim_ctl_client_draw(nd->s);
	clones_check(nd);
	errors_report(*loaded);
	(*loaded)->unreported_legs = 0;
	for (;;) {
		table_make_known(th, loaded);
		if (admit(th, nd, client, purpose) == CML_PIN_READY) {
			table = table_for_pin(th, *loaded, client, purpose);
		} else if (nd->legs.pin == CML_PIN_REFUSED) {
			refusal_note(nd);
			if (purpose == PIN_ACTIVATE)
				return NULL;
		} else if (purpose == PIN_ACTIVATE && nd->s->opts.is_core &&
			   (!nd->wants_active || sim_chance(nd->s, 2))) {
			sim_trace(nd->s, nd, "GIVES UP the activation");
			sim_mark(nd->s, MARK_activations_given_up);
			return NULL;
		}
		if (table)
			return table;
		sim_th_sleep(th, US_S);
	}
}

void clvmd_watch_legs(struct sim_node *nd)
{
	struct sim *s = nd->s;
	uint32_t failed = leg_set_all(&s->set) & ~nd->legs.states.live;
	struct sim_mirror *m = nd->live < 0 ? NULL : &nd->mirror[nd->live];

	/* Reading the status of a failed table makes the kernel replay it to a new cmirrord. */
	if (m && nd->has_daemon && !is_known(m) && (m->log_failure || m->leg_failure))
		sim_ctl_status(nd);
	if (!nd->log)
		return;
	if (s->opts.is_core)
		core_marks_watch(nd);
	if (m)
		errors_report(m);
	if (nd->legs.needs_table)
		sim_ctl_suspend_resume(nd, true);
	if (!nd->legs.states.gen || !failed || s->now_us < nd->probe_at_us)
		return;
	clones_check(nd);
	nd->probe_at_us = s->now_us + sim_between(s, 200, 1000) * US_MS;
	failed &= arrays_writable(nd) & ~unreadable(nd);
	if (s->degraded->has_deadline)
		drained_legs_report(nd, failed);
	else
		sim_host_event(nd, &(struct cmn_event){ .type = CMN_EV_LEGS_REACHABLE,
			.log = nd->log, .legs = failed, .id = failed & s->degraded->unvouched });
	unvouched_legs_compare(nd);
	if (s->is_healing && nd->legs.states.offline)
		host_online(nd, nd->legs.states.offline);
}
