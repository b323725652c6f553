/* SPDX-License-Identifier: GPL-2.0-only */
/* local_disks.c - the witness files of each node, on a disk that can refuse writes. */
#include "test/sim/degraded.h"

#include <errno.h>
#include <stdlib.h>

#include "lib/core/cml_int.h"

void local_disk_fail(struct sim_node *nd, uint64_t for_us)
{
	sim_trace(nd->s, nd, "its LOCAL DISK is read-only for %llu ms",
		  (unsigned long long)(for_us / US_MS));
	nd->local_disk_back_us = nd->s->now_us + for_us;
}

static bool is_writable(const struct sim_node *nd)
{
	return nd->s->now_us >= nd->local_disk_back_us;
}

static uint64_t delay_draw(struct sim *s)
{
	return sim_between(s, 100, sim_chance(s, 30) ? US_S : 10 * US_MS);
}

void node_testify(const struct sim_node *nd, bool is_rebooted, struct leg_witnesses *witnesses)
{
	leg_witnesses_add(witnesses, &nd->s->set, is_rebooted ? &nd->stored_witness : &nd->witness);
	witness_summary_testify(&nd->foreign_witness, &nd->s->set, witnesses);
}

bool node_has_witness(const struct sim_node *nd)
{
	return nd->witness.count || nd->foreign_witness.gen;
}

/* ---- removal ---- */

static void log_forget(struct sim_node *nd, uint64_t log)
{
	cmn_proxy_forget(nd->cmn, log);
	sim_host_event(nd, &(struct cmn_event){ .type = CMN_EV_TIMER });
}

void host_witness_remove(struct sim_node *nd)
{
	if (!is_writable(nd))
		return;
	sim_trace(nd->s, nd, "witness: REMOVED");
	sim_mark(nd->s, MARK_witnesses_removed);
	nd->witness = nd->stored_witness = (struct leg_record){ .count = 0 };
	nd->foreign_witness = (struct witness_summary){ .gen = 0 };
	check_starts_stale(nd->s);
	log_forget(nd, disk_uuid_hash(SIM_UUID));
}

static void other_log_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = &s->node[sim_rand(s, s->node_count)];
	uint64_t ended = nd->other_log;

	(void)ev;
	if (s->is_closing)
		return;
	sim_after(s, sim_between(s, 1, sim_chance(s, 2) ? 20 : 4000) * US_MS, other_log_ev);
	if (!nd->has_daemon || !nd->cmn->proxy.is_started)
		return;
	nd->other_log = s->degraded->has_other_logs ? ++s->degraded->other_logs : 0;
	if (nd->other_log)
		(void)proxy_share_foreign(nd->cmn, &(struct witness_summary){ .log = nd->other_log,
									      .gen = 1 });
	if (ended)
		sim_mark(s, MARK_other_logs_ended);
	log_forget(nd, ended);
}

void other_logs_begin(struct sim *s)
{
	s->degraded->has_other_logs = true;
	sim_after(s, 0, other_log_ev);
}

/* ---- the node's own record ---- */

static void retry_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = log_node_of(s, ev);

	if (!nd || nd->witness_writes != ev->a)
		return;
	if (!is_writable(nd)) {
		log_after(nd, US_S, retry_ev)->a = ev->a;
		return;
	}
	sim_trace(s, nd, "witness: stored at last");
	nd->stored_witness = nd->witness;
	check_starts_stale(s);
	host_legs_event(nd, CMN_EV_WITNESS_DONE, 0);
}

/* @ev->a: the write has failed. */
static void done_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = log_node_of(s, ev);

	if (!nd)
		return;
	if (ev->a) {
		sim_mark(s, MARK_witness_failures);
		log_after(nd, US_S, retry_ev)->a = nd->witness_writes;
	}
	sim_host_event(nd, &(struct cmn_event){ .type = CMN_EV_WITNESS_DONE, .log = nd->log,
						.result = ev->a ? -EROFS : 0 });
}

static void land_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = log_node_of(s, ev);
	struct leg_record *record = ev->p;

	if (nd) {
		sim_trace(s, nd, "witness: generation %llu, current 0x%x%s",
			  (unsigned long long)record->states.gen, record->states.current,
			  is_writable(nd) ? "" : ", NOT STORED");
		if (!sim_mutant(s, MUT_WITNESS_LOST, 1))
			nd->witness = *record;
		if (is_writable(nd))
			nd->stored_witness = nd->witness;
		check_starts_stale(s);
		aim_step(nd, STEP_WITNESSED);
		log_after(nd, sim_between(s, 10, 1000), done_ev)->a = !is_writable(nd);
	}
	free(record);
}

void host_witness_store(struct sim_node *nd, const struct leg_record *record)
{
	struct leg_record *copy = malloc(sizeof(*copy));

	CM_ASSERT(copy);
	*copy = *record;
	nd->witness_writes++;
	log_after(nd, delay_draw(nd->s), land_ev)->p = copy;
}

/* ---- those of other nodes ---- */

static void foreign_land_ev(struct sim *s, const struct sim_ev *ev)
{
	struct cmn_event stored = { .type = CMN_EV_FOREIGN_STORED, .summary = ev->p };
	struct sim_node *nd = &s->node[ev->node];

	if (nd->has_daemon && nd->daemon_gen == ev->a && is_writable(nd)) {
		sim_trace(s, nd, "witness: generation %llu of another node",
			  (unsigned long long)stored.summary->gen);
		sim_mark(s, MARK_witnesses_delegated);
		witness_summary_merge(&nd->foreign_witness, stored.summary);
		check_starts_stale(s);
		sim_host_event(nd, &stored);
	}
	free(ev->p);
}

void host_foreign_store(struct sim_node *nd, const struct witness_summary *summary)
{
	struct sim_ev *ev = sim_after(nd->s, delay_draw(nd->s), foreign_land_ev);
	struct witness_summary *copy = malloc(sizeof(*copy));

	CM_ASSERT(copy);
	*copy = *summary;
	ev->node = nd->nr;
	ev->a = nd->daemon_gen;
	ev->p = copy;
}
