/* SPDX-License-Identifier: GPL-2.0-only */
/* Simulates nodes whose paths fail and return in random order, and checks who leaves. */
#include <stdlib.h>
#include <string.h>

#include "lib/report/eviction.h"
#include "test/lib/tap.h"

enum { NODES = 5, PVS = 4, LVS = 3, LIMIT_S = 20, FAULTS_S = 300, END_S = 400 };

static struct world {
	struct survival_cluster cluster;
	struct survival_pv pv[PVS];
	struct survival_lv lv[LVS];
	struct survival_set set[LVS];
	struct survival_part leg[LVS][2];
	size_t leg_pv[LVS][2];
	struct eviction_lv settings[LVS];
	struct eviction_count count[NODES];
	uint64_t leaving;		/* have ended corosync, and still count as members */
	unsigned int gone_s[NODES];
	unsigned int alone_s[NODES];	/* cut off for so long from a leg that another reaches */
	unsigned int seed;
} w;

static struct {
	unsigned int fenced, last_reacher, no_quorum, early, never, due;
} found;

static unsigned int draw(unsigned int below)
{
	return (unsigned int)rand_r(&w.seed) % below;
}

static uint64_t some_nodes(void)
{
	return w.cluster.nodes & (draw(2) ? 1U << draw(NODES) : draw(2) ? draw(32) : 31);
}

static void world_make(unsigned int seed)
{
	unsigned int nodes = 2 + seed % (NODES - 1);

	memset(&w, 0, sizeof(w));
	w.seed = seed;
	w.cluster = (struct survival_cluster){
		.nodes = (1U << nodes) - 1, .members = (1U << nodes) - 1, .votes = nodes,
		.node_votes = { 1, 1, 1, 1, 1 }, .quorum = nodes == 2 ? 1 : nodes / 2 + 1,
		.pv_count = PVS, .lv_count = 1 + draw(LVS), .pv = w.pv, .lv = w.lv };
	for (size_t i = 0; i < LVS; i++) {
		w.leg_pv[i][0] = draw(2);
		w.leg_pv[i][1] = 2 + draw(2);
		for (size_t nr = 0; nr < 2; nr++)
			w.leg[i][nr] = (struct survival_part){
				1, &w.leg_pv[i][nr], .has_data = true, .is_current = true };
		w.set[i] = (struct survival_set){ 1, 2, w.leg[i] };
		w.lv[i] = (struct survival_lv){ .active_on = some_nodes(), .set_count = 1,
						.set = &w.set[i], .is_mirror = true };
		w.settings[i].limit_s = draw(4) ? LIMIT_S : 0;
	}
}

static uint64_t reachers(size_t lv)
{
	uint64_t nodes = 0;

	for (size_t nr = 0; nr < 2; nr++)
		nodes |= w.leg[lv][nr].is_current ? ~w.pv[w.leg_pv[lv][nr]].unreached_by : 0;
	return nodes & w.cluster.members;
}

static void paths_change(void)
{
	unsigned int pvs = draw(1U << PVS), returns = draw(2);
	uint64_t nodes = some_nodes();

	for (size_t i = 0; i < PVS; i++)
		if (pvs >> i & 1)
			w.pv[i].unreached_by = returns ? w.pv[i].unreached_by & ~nodes :
							 w.pv[i].unreached_by | nodes;
}

/* The last current leg never fails. */
static void leg_change(size_t lv, size_t nr)
{
	uint64_t users = w.lv[lv].active_on & w.cluster.members;

	if (users && w.leg[lv][!nr].is_current)
		w.leg[lv][nr].is_current = !(w.pv[w.leg_pv[lv][nr]].unreached_by & users);
}

/* From a mirror with a limit, which one of @others reaches. */
static bool is_cut_off(uint64_t self, uint64_t others)
{
	for (size_t i = 0; i < w.cluster.lv_count; i++)
		if (w.settings[i].limit_s && (w.lv[i].active_on & self & ~reachers(i)) &&
		    (reachers(i) & others))
			return true;
	return false;
}

static void leave_check(size_t node)
{
	uint64_t self = 1ULL << node, rest = w.cluster.members & ~w.leaving & ~self;

	found.fenced++;
	found.no_quorum += (uint32_t)__builtin_popcountll(rest) < w.cluster.quorum;
	found.early += w.alone_s[node] < LIMIT_S;
	for (size_t i = 0; i < w.cluster.lv_count; i++)
		found.last_reacher += (reachers(i) & self) && !(reachers(i) & rest);
}

static void node_run(size_t node, unsigned int now_s)
{
	uint64_t self = 1ULL << node, now_ms = now_s * 1000ULL;

	if (w.gone_s[node] == now_s) {
		w.cluster.members &= ~self;
		w.cluster.votes--;
	}
	if (!(w.cluster.members & ~w.leaving & self))
		return;
	w.alone_s[node] = is_cut_off(self, w.cluster.members) ? w.alone_s[node] + 1 : 0;
	w.cluster.witnesses = w.cluster.members & ~w.leaving;
	for (size_t i = 0; i < PVS; i++)
		w.pv[i].reached_by = w.cluster.witnesses & ~w.pv[i].unreached_by;
	if (eviction_step(&w.count[node], eviction_judge(&w.cluster, w.settings, self), now_ms,
			  now_ms) != EVICTION_LEAVE)
		return;
	leave_check(node);
	w.leaving |= self;
	w.gone_s[node] = now_s + 1 + draw(5);
}

/* A quorum of nodes that reach everything must not be left waiting. */
static void end_check(void)
{
	uint64_t well = w.cluster.members;

	for (size_t i = 0; i < w.cluster.lv_count; i++)
		well &= reachers(i);
	if ((uint32_t)__builtin_popcountll(well) < w.cluster.quorum)
		return;
	found.due++;
	found.never += is_cut_off(w.cluster.members, well);
}

static void seed_run(unsigned int seed)
{
	world_make(seed);
	for (unsigned int now_s = 1; now_s < END_S; now_s++) {
		if (now_s < FAULTS_S && !draw(2 + seed % 29))
			paths_change();
		if (now_s < FAULTS_S)
			leg_change(draw(LVS), draw(2));
		for (size_t node = 0; node < NODES; node++)
			node_run(node, now_s);
	}
	end_check();
}

static void slow_views(void)
{
	const struct eviction_verdict leaves = { LIMIT_S, false }, partial = { 0, true };
	struct eviction_count count = { .since_ms = 1000, .last_ms = 20000 };

	OK(eviction_step(&count, partial, 21000, 22000) == EVICTION_WAIT, "one lost answer");
	OK(eviction_step(&count, leaves, 22000, 99000) == EVICTION_WAIT, "an old view");
	OK(eviction_step(&count, leaves, 27000, 28000) == EVICTION_LEAVE, "a new one decides");
	OK(eviction_step(&count, leaves, 39000, 39000) == EVICTION_WAIT, "but not after a gap");
	OK(eviction_step(&count, leaves, 49000, 49000) == EVICTION_LEAVE, "which only pauses");
}

/* The second at which it leaves if a VG with a limit of 100 s is joined by another at @from_s. */
static uint64_t two_vgs_leave_s(uint64_t from_s, uint64_t to_s)
{
	struct eviction_count count = { 0 };
	uint64_t at_s = 0;

	for (; at_s < END_S; at_s++) {
		bool has_both = at_s >= from_s && at_s < to_s;
		struct eviction_verdict verdict = { .limit_s = has_both ? LIMIT_S : 100 };
		uint64_t now_ms = (1000 + at_s) * 1000;

		if (eviction_step(&count, verdict, now_ms, now_ms) == EVICTION_LEAVE)
			break;
	}
	return at_s;
}

static void two_limits(void)
{
	IS_INT(two_vgs_leave_s(50, 53), 100, "a short loss of a second VG evicts no earlier");
	IS_INT(two_vgs_leave_s(50, END_S), 50 + LIMIT_S, "a lasting one has its own limit");
	IS_INT(two_vgs_leave_s(90, END_S), 100, "which does not delay that of the first");
}

/* The second at which it leaves if a view needs @needed_ms, and each tenth one twice that. */
static uint64_t busy_leave_s(uint64_t needed_ms)
{
	struct eviction_count count = { 0 };
	uint64_t now_ms = 1000000;

	for (unsigned int nr = 1; nr < 1000; nr++) {
		uint64_t asked_ms = now_ms, takes_ms = nr % 10 ? needed_ms : 2 * needed_ms;
		bool is_late = takes_ms > eviction_wait_ms(&count);
		struct eviction_verdict verdict = { is_late ? 0 : LIMIT_S, is_late };
		enum eviction_step step;

		now_ms += is_late ? eviction_wait_ms(&count) : takes_ms;
		step = eviction_step(&count, verdict, asked_ms, now_ms);
		if (step == EVICTION_LEAVE)
			return now_ms / 1000 - 1000;
		if (step == EVICTION_STAY)
			count = (struct eviction_count){ 0 };
		now_ms += 1000;
	}
	return UINT64_MAX;
}

static void busy_nodes(void)
{
	for (uint64_t needed_s = 1; needed_s <= 55; needed_s += 6) {
		uint64_t leave_s = busy_leave_s(needed_s * 1000);

		OK(leave_s >= LIMIT_S && leave_s <= LIMIT_S + 10 + 5 * needed_s,
		   "with views of %u s, it leaves after %u s", (unsigned int)needed_s,
		   (unsigned int)leave_s);
	}
}

static void held_writes(void)
{
	world_make(0);
	w.cluster.lv_count = w.lv[0].active_on = 1;
	w.cluster.witnesses = w.cluster.members;
	w.settings[0] = (struct eviction_lv){ LIMIT_S, .held_on = 1 };
	for (size_t i = 0; i < PVS; i++)
		w.pv[i].reached_by = 3;
	OK(!eviction_judge(&w.cluster, w.settings, 1).limit_s, "the arrays reject writes");
	w.pv[w.leg_pv[0][0]] = (struct survival_pv){ .reached_by = 1, .unreached_by = 2 };
	w.pv[w.leg_pv[0][1]] = (struct survival_pv){ .reached_by = 2, .unreached_by = 1 };
	OK(eviction_judge(&w.cluster, w.settings, 1).limit_s == LIMIT_S, "the losing site");
	w.settings[0].is_unknown = true;
	OK(!eviction_judge(&w.cluster, w.settings, 1).limit_s, "may have the only current leg");
}

int main(void)
{
	for (unsigned int seed = 0; seed < 5000; seed++)
		seed_run(seed);
	OK(found.fenced > 1000, "%u nodes have left", found.fenced);
	OK(!found.last_reacher, "%u were the last to reach a current leg", found.last_reacher);
	OK(!found.no_quorum, "%u have taken the quorum along", found.no_quorum);
	OK(!found.early, "%u have left before the limit", found.early);
	OK(found.due > 1000 && !found.never, "%u of %u clusters still wait", found.never,
	   found.due);
	slow_views();
	two_limits();
	busy_nodes();
	held_writes();
	return tap_done();
}
