/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_poll.c - test writes to the log copies, which tell the members who reaches which leg. */
#include "lib/core/legs_split.h"

#include <string.h>

/* The extents of a failed leg may belong to another LV by now. */
uint32_t legs_testable(const struct cml *log)
{
	uint32_t logs = log->legs.set.logs;

	return legs_are_several(logs) ? logs & legs_states(log)->live : 0;
}

static uint32_t tests_in_flight(const struct cml *log)
{
	uint32_t legs = 0;

	for (const struct cml_io *io = log->io; io < log->io + CML_IO_MAX; io++)
		if (io->is_used && io->kind == CML_IO_TEST)
			legs |= leg_bit(io->arg);
	return legs;
}

bool legs_tests_may_add_error(const struct cml *log)
{
	return tests_in_flight(log) & legs_testable(log) & ~log->legs.run.member.errors;
}

/* One request for each leg, so that a leg that hangs does not hide the others. */
static void tests_start(struct cml *log, uint32_t legs)
{
	for_each_leg(nr, legs) {
		struct cml_io *io = cml_io_get(log, CML_IO_TEST, nr);

		if (!io)
			return;
		log->legs.run.tests.wanted &= ~leg_bit(nr);
		memset(io->page, 0, DISK_PAGE_BYTES);
		cml_io_write(log, io, leg_scratch_off(&log->geom));
	}
}

void legs_tests_pump(struct cml *log)
{
	struct legs_tests *tests = &log->legs.run.tests;
	uint32_t legs = UINT32_MAX;

	if (log->cmn->now_ms >= legs_split_review_ms(log))
		legs_poll_ask(log);
	tests->wanted &= legs_testable(log);
	if (log->leave.step != CML_LEAVE_NONE)
		legs = log->leave.step == CML_LEAVE_FLUSH ? tests->unexplained : 0;
	if (tests->wanted & legs)
		tests_start(log, tests->wanted & legs & ~tests_in_flight(log));
}

bool legs_poll_is_valid(const struct cml *log)
{
	return log->legs.run.tests.view == log->cmn->view_nr;
}

static void result_send(struct cml *log, uint16_t leg, int result)
{
	struct wire_leg_tested *own = &log->legs.run.tests.own;
	struct wire_msg msg = { .type = WIRE_LEG_TESTED };

	if (!legs_poll_is_valid(log) || ((own->works | own->failed) & leg))
		return;
	if (result)
		own->failed |= leg;
	else
		own->works |= leg;
	if (leg_cause_of(result) == LEG_CAUSE_RESERVATION)
		own->reserved |= leg;
	msg.u.leg_tested = *own;
	cmn_send(log->cmn, log, &msg);
}

void legs_test_done(struct cml *log, uint32_t nr, int result)
{
	struct legs_tests *tests = &log->legs.run.tests;
	uint8_t *cause = &log->legs.run.member.cause[nr];

	/* If it is wanted again, this write began too early to answer the present question. */
	if (!cml_is_whole(log) || (tests->wanted & leg_bit(nr)))
		return;
	if (result || !*cause)
		*cause = (uint8_t)(result ? leg_cause_of(result) : LEG_CAUSE_REJECTED);
	result_send(log, (uint16_t)leg_bit(nr), result);
	if (!result && (tests->unexplained & leg_bit(nr)))
		pv_error_of_leg(log, nr);
	if (result)
		legs_error(log, leg_bit(nr), result);
	else
		tests->passed |= leg_bit(nr);
	tests->unexplained &= ~leg_bit(nr);
	tests->wanted &= ~leg_bit(nr);	/* its own error needs no further test */
}

void legs_poll_ask(struct cml *log)
{
	struct legs_tests *tests = &log->legs.run.tests;
	struct wire_msg msg = { .type = WIRE_LEG_POLL };

	if (tests->asked_view == log->cmn->view_nr)
		return;
	tests->asked_view = log->cmn->view_nr;
	cmn_send(log->cmn, log, &msg);
}

void legs_poll_deliver(struct cml *log, const struct wire_msg *msg)
{
	struct legs_tests *tests = &log->legs.run.tests;

	legs_equal_forget(log);
	if (msg->sender == log->cmn->cfg.nodeid)
		tests->asked_view = 0;
	tests->view = log->cmn->view_nr;
	tests->since_ms = log->cmn->now_ms;
	tests->own = (struct wire_leg_tested){ .poll = cmn_msg_id(msg->sender, msg->seq) };
	tests->wanted = legs_testable(log);
	for (struct cml_mem *mem = log->mem; mem < log->mem + CMN_NODES_MAX; mem++)
		mem->tested = (struct wire_leg_tested){ 0 };
}

void legs_tested_deliver(struct cml *log, struct cml_mem *sender, const struct wire_msg *msg)
{
	struct legs_tests *tests = &log->legs.run.tests;

	if (msg->u.leg_tested.poll != tests->own.poll)
		return;
	sender->tested = msg->u.leg_tested;
	if (tests->is_awaited)
		cmn_pump_at(log->cmn, log->cmn->now_ms);
	tests->is_awaited = false;
}
