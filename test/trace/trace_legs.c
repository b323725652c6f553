/* SPDX-License-Identifier: GPL-2.0-only */
/* trace_legs.c - the commands that concern leg states; see trace.h. */
#include <errno.h>
#include <string.h>

#include "test/trace/trace_int.h"

bool trace_legs_select(struct trace *t, const char *name)
{
	static const struct {
		const char *name;
		struct leg_set set;
	} shapes[] = {
		{ "singlelog", { .count = 3, .images = 3, .logs = 4, .id = { 10, 11, 12 } } },
		{ "mirrored", { .count = 2, .images = 3, .logs = 3, .id = { 10, 11 } } },
		{ "logapart", { .count = 3, .images = 5, .logs = 3, .id = { 10, 11, 12 } } },
		{ "core", { .count = 2, .images = 3, .id = { 10, 11 } } },
		{ "core3", { .count = 3, .images = 7, .id = { 10, 11, 12 } } },
		{ "move", { .count = 2, .images = 3, .id = { 10, LEG_ID_TEMPORARY } } },
	};

	for (uint32_t i = 0; i < CM_ARRAY_COUNT(shapes); i++) {
		if (strcmp(name, shapes[i].name) != 0)
			continue;
		t->legs = &shapes[i].set;
		return true;
	}
	return false;
}

static void step(struct trace_node *n, struct cmn_event ev)
{
	ev.log = n->log;
	trace_step(n, &ev);
}

void trace_legs_table(const struct trace_node *n, struct kabi_ctr *ctr)
{
	struct cml_legs_status status = { 0 };

	if (n->log)
		cml_legs_status(n->log, &status);
	ctr->has_gen = true;
	ctr->gen = LEG_TABLE_GEN;
	ctr->legs_hash = n->t->legs_hash;
	ctr->legs = (struct kabi_legs){ .set = *n->t->legs, .layout = status.layout };
}

static const struct leg_domains placement = { .of = { 50, 70, 70 }, .pv = { 5, 7, 11 } };

static void pv_read_complete(struct trace_node *n)
{
	struct cmn_event ev = { .type = CMN_EV_PV_READ, .id = n->pv_in_read };

	for_each_leg(nr, n->cut)
		if (placement.pv[nr] == ev.id)
			ev.result = -EIO;
	n->pv_in_read = 0;
	trace_step(n, &ev);
}

bool trace_legs_complete(struct trace_node *n)
{
	if (!n->is_started)
		return false;
	if (!n->is_witnessing && !n->is_fetching && !n->pv_in_read)
		return trace_marks_complete(n);
	if (n->pv_in_read) {
		pv_read_complete(n);
		return true;
	}
	if (n->is_witnessing) {
		n->is_witnessing = false;
		step(n, (struct cmn_event){ .type = CMN_EV_WITNESS_DONE });
		return true;
	}
	n->is_fetching = false;
	step(n, (struct cmn_event){ .type = CMN_EV_MARKS_FETCHED, .buf = &n->kernel_marks,
				    .len_bytes = 1 });
	step(n, (struct cmn_event){ .type = CMN_EV_MARKS_FETCHED });
	return true;
}

static void pin(struct trace_node *n, uint32_t witnesses, uint32_t force)
{
	struct cml_pin request = { .client = WIRE_CLIENT_CONNECTOR, .wants_layout = true,
				   .missing = n->cut, .force = force, .marked = n->t->stale,
				   .witnesses.is_complete = witnesses == 1,
				   .waives_witnesses = witnesses == 2 };

	for (uint32_t i = 1; witnesses == 1 && i <= TRACE_NODES; i++)
		leg_witnesses_add(&request.witnesses, n->t->legs, &n->t->node[i].witness);
	step(n, (struct cmn_event){ .type = CMN_EV_PIN, .pin = &request });
}

static void pin_show(struct trace_node *n)
{
	static const char *const refusal[] = { "", "stale", "no witness", "diverged", "no log",
					       "other" };
	struct cml_legs_status status;

	cml_legs_status(n->log, &status);
	if (status.pin == CML_PIN_READY)
		trace_out(n->t, "layout %u, source %u, write-only %u\n", status.layout.legs,
			  status.layout.source, status.layout.write_only);
	else if (status.pin == CML_PIN_REFUSED)
		trace_out(n->t, "refused: %s\n", refusal[status.refusal]);
	else
		trace_out(n->t, "%s\n", status.pin ? "waiting" : "no pin");
}

static void states_show(struct trace_node *n)
{
	struct cml_legs_status status;

	cml_legs_status(n->log, &status);
	trace_out(n->t, "%s %s", leg_condition_name(leg_condition(&status.states, 0)),
		  leg_condition_name(leg_condition(&status.states, 1)));
	if (status.set.images == 7)
		trace_out(n->t, " %s", leg_condition_name(leg_condition(&status.states, 2)));
	if (status.missed[0] + status.missed[1])
		trace_out(n->t, ", missed %u", (unsigned int)(status.missed[0] + status.missed[1]));
	if (status.waits_for)
		trace_out(n->t, ", waits for %u", status.waits_for);
	if (status.to_compare)
		trace_out(n->t, ", compares from %u", (unsigned int)status.compared[1]);
	if (status.cut_off)
		trace_out(n->t, ", %u cut off", status.cut_off);
	trace_out(n->t, "%s\n", status.needs_table ? ", needs a table" : "");
}

static void kernel_says(struct trace_node *n, uint32_t failed, uint32_t joined)
{
	static struct kmod_look look = { .luid = TRACE_LUID, .state = CMIRROR_RUNNING,
					 .leg_error = { -EIO, -EIO } };

	look.failed_legs = failed;
	look.joined_legs = joined;
	step(n, (struct cmn_event){ .type = CMN_EV_KMOD, .look = &look });
}

/* It has written, and wants to clear the dirty bits. */
static void kernel_ticks(struct trace_node *n)
{
	static struct kmod_look look = { .luid = TRACE_LUID, .state = CMIRROR_RUNNING, .tick = 1,
					 .ask = CMIRROR_ASK_TICK | CMIRROR_ASK_TICK_NOW };

	look.tick++;
	step(n, (struct cmn_event){ .type = CMN_EV_KMOD, .look = &look });
}

static void offline(struct trace_node *n, uint32_t legs)
{
	struct cm_errmsg err;

	if (cml_may_offline(n->log, legs, &err))
		trace_out(n->t, "%s\n", err.text);
	else
		step(n, (struct cmn_event){ .type = CMN_EV_LEGS_OFFLINE, .legs = legs });
}

static void compared(struct trace_node *n, uint32_t from, uint32_t to)
{
	const struct legs_comparison part = { .nr = 1, .from = from, .to = to };
	const uint8_t first_differs = 1;

	step(n, (struct cmn_event){ .type = CMN_EV_LEG_COMPARED, .comparison = &part, .id = from,
				    .buf = &first_differs, .len_bytes = to > from });
}

static void records_wipe(struct trace *t, uint32_t legs)
{
	for_each_leg(nr, legs)
		for (uint32_t place = 0; place < 2; place++)
			(nr ? t->second_dev : t->dev)[leg_record_off(&t->geom, place)] = 0;
}

bool trace_legs_play(struct trace_node *n, const char *cmd, uint32_t first, uint32_t second)
{
	const struct cml_pin hold = { .client = first ? WIRE_CLIENT_KMOD : WIRE_CLIENT_CONNECTOR };
	struct trace *t = n->t;

	if (!strcmp(cmd, "cut"))
		n->cut = first;
	else if (!strcmp(cmd, "reach"))
		step(n, (struct cmn_event){ .type = CMN_EV_LEGS_REACHABLE, .legs = first,
					    .id = second });
	else if (!strcmp(cmd, "compared"))
		compared(n, first, second);
	else if (!strcmp(cmd, "error"))
		step(n, (struct cmn_event){ .type = CMN_EV_LEGS_FAILED, .legs = first });
	else if (!strcmp(cmd, "lag"))
		step(n, (struct cmn_event){ .type = CMN_EV_LEGS_LAG, .legs = first });
	else if (!strcmp(cmd, "offline"))
		offline(n, first);
	else if (!strcmp(cmd, "online"))
		step(n, (struct cmn_event){ .type = CMN_EV_LEGS_ONLINE, .legs = first });
	else if (!strcmp(cmd, "pin"))
		pin(n, first, second);
	else if (!strcmp(cmd, "hold"))
		step(n, (struct cmn_event){ .type = CMN_EV_PIN, .pin = &hold });
	else if (!strcmp(cmd, "witnessed"))
		(void)trace_legs_complete(n);
	else if (!strcmp(cmd, "pinned"))
		pin_show(n);
	else if (!strcmp(cmd, "states"))
		states_show(n);
	else if (!strcmp(cmd, "kticks"))
		kernel_ticks(n);
	else if (!strcmp(cmd, "ksays"))
		kernel_says(n, first, second);
	else if (!strcmp(cmd, "kmarks"))
		n->kernel_marks = (uint8_t)first;
	else if (!strcmp(cmd, "klegs"))
		trace_out(t, "writes %u, reads %u%s\n", n->pushed.written, n->pushed.current,
			  n->pushed.keep_marks ? ", keeps marks" : "");
	else if (!strcmp(cmd, "snapshot"))
		memcpy(t->snapshot, t->second_dev, sizeof(t->dev));
	else if (!strcmp(cmd, "restore"))
		memcpy(t->second_dev, t->snapshot, sizeof(t->dev));
	else if (!strcmp(cmd, "backup"))
		memcpy(t->backup, t->dev, sizeof(t->dev));
	else if (!strcmp(cmd, "undo"))
		memcpy(t->dev, memcpy(t->second_dev, t->backup, sizeof(t->dev)), sizeof(t->dev));
	else if (!strcmp(cmd, "clock"))
		step(n, (struct cmn_event){ .type = CMN_EV_TIMER, .time_s = first });
	else if (!strcmp(cmd, "pvs"))
		step(n, (struct cmn_event){ .type = CMN_EV_LEG_DOMAINS, .domains = &placement });
	else if (!strcmp(cmd, "pvread"))
		pv_read_complete(n);
	else if (!strcmp(cmd, "pverror"))
		trace_step(n, &(struct cmn_event){ .type = CMN_EV_PV_ERROR, .id = first });
	else if (!strcmp(cmd, "unrecord"))
		records_wipe(t, first);
	else if (!strcmp(cmd, "copies"))
		trace_out(t, "%s\n", memcmp(t->dev, t->second_dev, sizeof(t->dev)) ? "differ" :
										       "equal");
	else
		return trace_marks_play(n, cmd, first);
	return true;
}
