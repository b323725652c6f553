/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_sites [COUNT [FIRST]] - storage faults under several mirrors (doc/internals/sites.md).
 * Each seed draws a cluster and one scenario. A single seed prints its trace.
 */
#include <errno.h>
#include <stdlib.h>

#include "base/hash.h"
#include "test/lib/tap.h"
#include "test/sites/world.h"

#define ALL		(~0u)
#define SEEDS		1760u
#define RARE_SEED	14527u	/* a node yields just as its own site wins */
#define PROGRESS_MS	40000u
#define PROMPT_MS	90u	/* some messages and test writes, but no timeout */

/* Sets `table` to each of those mirrors on each of those nodes where it is active. */
#define for_each_table(node_mask, mirror_mask) \
	for_each_bit(mirror_nr, world.mirrors & (mirror_mask)) \
		for_each_bit(node_nr, world.mirror[mirror_nr].nodes & (node_mask)) \
			for (struct table *table = &world.node[node_nr].table[mirror_nr]; \
			     table; table = NULL)

static uint32_t draw_of(uint32_t mask)
{
	for (uint32_t skip = draw((uint32_t)__builtin_popcount(mask)); skip; skip--)
		mask &= mask - 1;
	return leg_next(mask, 0);
}

static uint32_t nodes_at(uint32_t site)
{
	uint32_t nodes = 0;

	for_each_bit(nr, world.nodes)
		if (world.node[nr].site == site)
			nodes |= leg_bit(nr);
	return nodes;
}

/* The sites in which all mirrors have a current leg. */
static uint32_t complete_sites(void)
{
	uint32_t sites = world.sites;

	for_each_table(ALL, ALL)
		for_each_leg(leg, world.sites & ~table->legs.current)
			sites &= ~leg_bit(table->mirror->site[leg]);
	return sites;
}

/* The site that all nodes prefer, or all sites. */
static uint32_t preferred_sites(void)
{
	uint32_t sites = 0;

	for_each_bit(nr, world.nodes)
		sites |= world.node[nr].preferred ? leg_bit(world.node[nr].preferred - 1) : ALL;
	return legs_are_several(sites) ? ALL : sites;
}

/* Every site has a node, and the first mirror is active on all. Nodes may differ in preference. */
static void cluster_draw(void)
{
	uint32_t sites = draw(5) ? 2 : 3, preferred = draw(sites + 1), offset = draw(sites);
	bool is_agreed = draw(5);

	world.sites = leg_bit(sites) - 1;
	world.nodes = leg_bit(sites + draw(NODES_MAX - sites + 1)) - 1;
	world.mirrors = leg_bit(2 + draw(MIRRORS_MAX - 1)) - 1;
	for_each_bit(nr, world.nodes) {
		struct node *node = &world.node[nr];

		*node = (struct node){ .nr = nr, .site = (nr + offset) % sites,
				       .hides_errors = !draw(3) };
		node->preferred = is_agreed ? preferred : draw(sites + 1);
		trace("node %u is at site %u, prefers %d", nr + 1, node->site,
		      (int)node->preferred - 1);
		for_each_bit(mirror, world.mirrors)
			node->table[mirror] = (struct table){ .node = node,
							      .mirror = &world.mirror[mirror] };
	}
	for_each_bit(nr, world.mirrors) {
		struct mirror *mirror = &world.mirror[nr];

		mirror->nodes = nr && draw(2) ? 1 + draw(world.nodes) : world.nodes;
		offset = draw(sites);
		for_each_leg(leg, world.sites)
			mirror->site[leg] = (leg + offset) % sites;
		trace("mirror %u is on nodes %#x, with leg 0 at site %u", nr, mirror->nodes,
		      offset);
	}
}

/* ---- steps ---- */

static void fault_set(uint32_t nodes, uint32_t mirrors, uint32_t sites, int error)
{
	trace("FAULT %d: nodes %#x, mirrors %#x, sites %#x", error, nodes & world.nodes,
	      mirrors & world.mirrors, sites & world.sites);
	for_each_bit(nr, world.nodes & nodes)
		for_each_bit(mirror, world.mirrors & mirrors)
			for_each_leg(leg, world.sites)
				if (sites & leg_bit(world.mirror[mirror].site[leg]))
					world.node[nr].table[mirror].fault[leg] = error;
}

static void paths_may_hang(void)
{
	for_each_bit(nr, world.nodes)
		if (!draw(4))
			world.node[nr].hangs_until_ms = world.now_ms + draw(6000);
}

static void writes_start(uint32_t nodes, uint32_t mirrors)
{
	uint32_t spread_ms = draw(2) ? 5 : 2000;

	for_each_table(nodes, mirrors)
		module_write(table, draw(spread_ms));
}

static void writes_await(uint32_t nodes, uint32_t mirrors, const char *rule)
{
	uint64_t end_ms = world.now_ms + PROGRESS_MS;

	for_each_table(nodes, mirrors)
		for (; table->is_writing; world_run(50))
			expect(world.now_ms < end_ms, rule, "the writes complete");
}

static void writes_check(uint32_t nodes, uint32_t mirrors, const char *rule)
{
	writes_start(nodes, mirrors);
	writes_await(nodes, mirrors, rule);
}

static void daemon_restart(uint32_t nodes)
{
	struct node *node = &world.node[draw_of(world.nodes & nodes)];
	uint32_t sites = complete_sites();

	trace("RESTART of node %u", node->nr + 1);
	daemon_stop(node);
	network_new_view();
	world_run(draw(1000));
	expect(complete_sites() == sites, "I29", "no leg fails because a cmirrord is down");
	daemon_start(node);
	network_new_view();
	world_run(1000);
}

static void membership_may_change(void)
{
	world_run(draw(30));
	if (!draw(4))
		network_new_view();
}

static void heal(void)
{
	uint64_t end_ms = world.now_ms + PROGRESS_MS;

	fault_set(ALL, ALL, ALL, 0);
	for (; complete_sites() != world.sites; world_run(1000)) {
		expect(world.now_ms < end_ms, "I13", "all legs return");
		for_each_table(ALL, ALL)
			core_step(table->node, (struct cmn_event){
				.type = CMN_EV_LEGS_REACHABLE, .log = table->log, .legs = ALL });
	}
	writes_await(ALL, ALL, "I13");
}

/* Returns the site that continues. */
static uint32_t link_split(void)
{
	uint32_t winner;

	for_each_bit(site, world.sites)
		fault_set(nodes_at(site), ALL, ~leg_bit(site), -EIO);
	paths_may_hang();
	writes_start(ALL, ALL);
	membership_may_change();
	for (uint32_t ms = 0; ms < PROGRESS_MS && legs_are_several(complete_sites()); ms += 100)
		world_run(100);
	expect(__builtin_popcount(complete_sites()) == 1, "I28", "one site has all mirrors");
	winner = leg_next(complete_sites(), 0);
	world_run(draw(7000));
	writes_check(nodes_at(winner), ALL, "I28");
	expect(complete_sites(), "I28", "all mirrors keep the same site");
	return winner;
}

/* ---- scenarios ---- */

static void array_loss(void)
{
	uint32_t site = draw_of(world.sites);

	fault_set(ALL, ALL, leg_bit(site), -EIO);
	paths_may_hang();
	for_each_table(ALL, ALL) {
		table->error_ms = table->report_ms = 0;
		table->has_polled = false;
	}
	writes_check(ALL, ALL, "I30");
	for_each_table(ALL, ALL) {
		expect(!table->has_polled || table->node->preferred == site + 1, "I30",
		       "only the loss of a preferred array takes a poll");
		expect(!table->has_yielded, "I30", "no node yields");
		expect(!table->error_ms || table->report_ms <= table->error_ms + PROMPT_MS, "I30",
		       "the loss of an array is reported without delay");
	}
}

static void split(void)
{
	expect(leg_bit(link_split()) & preferred_sites(), "I28", "the preferred site continues");
}

/* Only the members of that mirror see its leg return. */
static void fault_after_outage(void)
{
	fault_set(ALL, 2, leg_bit(draw_of(world.sites)), -EIO);
	writes_check(ALL, 2, "I30");
	heal();
	world_run(100);
	if (draw(2))
		daemon_restart(ALL);
	if (draw(2))
		split();
	else
		array_loss();
}

/* One site loses its remote paths first, and that settles it, whatever the preference. */
static void gradual_split(void)
{
	uint32_t site = draw_of(world.sites);

	fault_set(nodes_at(site), ALL, ~leg_bit(site), -EIO);
	writes_check(nodes_at(site), 2, "I30");
	if (complete_sites() == world.sites)
		writes_check(nodes_at(site), 1, "I30");
	if (draw(2))
		daemon_restart(~nodes_at(site));
	expect(link_split() == site, "I28", "the other mirrors follow the first");
}

/* A mirror that lost a LUN long ago does not overrule the preference for the others. */
static void split_after_lun_loss(void)
{
	uint32_t site = draw_of(world.sites & preferred_sites());

	if (legs_are_several(preferred_sites()) || draw(10)) {
		split();
		return;
	}
	fault_set(ALL, 2, leg_bit(site), -EIO);
	writes_check(ALL, 2, "I30");
	world_run(301000);
	for_each_bit(other, world.sites)
		fault_set(nodes_at(other), ~2u, ~leg_bit(other), -EIO);
	writes_start(ALL, ~2u);
	writes_await(nodes_at(site), ~2u, "I28");
}

/* Each mirror loses a LUN, in any site and for any reason. A foreign reservation is one. */
static void lun_losses(void)
{
	static const int errors[] = { -EIO, -EBADE, -ENOSPC, -ENODATA };

	for_each_bit(mirror, world.mirrors) {
		int error = errors[draw(CM_ARRAY_COUNT(errors))];
		struct cml_legs_status status;

		fault_set(ALL, leg_bit(mirror), leg_bit(draw_of(world.sites)), error);
		writes_start(ALL, leg_bit(mirror));
		membership_may_change();
		if (draw(2))
			continue;
		writes_await(ALL, leg_bit(mirror), "I30");
		for_each_table(ALL, leg_bit(mirror)) {
			cml_legs_status(table->log, &status);
			expect(status.cause[leg_next(~status.states.live, 0)] ==
			       leg_cause_of(error), "I31", "every member knows the cause");
		}
	}
	writes_await(ALL, ALL, "I30");
}

/* The last array to fail decides what a split soon afterwards keeps. */
static void reversal(void)
{
	uint32_t site = draw_of(world.sites), last = 31 - (uint32_t)__builtin_clz(world.mirrors);

	fault_set(ALL, 2, leg_bit(site), -EIO);
	writes_check(ALL, 2, "I30");
	if (last == 1)
		return;
	fault_set(ALL, leg_bit(last), ~leg_bit(site), -EIO);
	writes_check(ALL, leg_bit(last), "I30");
	for_each_bit(other, world.sites)
		fault_set(nodes_at(other), 1, ~leg_bit(other), -EIO);
	writes_start(ALL, 1);
	writes_await(nodes_at(site), 1, "I28");
}

static void path_loss(void)
{
	fault_set(leg_bit(draw_of(world.nodes)), ALL, leg_bit(draw_of(world.sites)), -EIO);
	paths_may_hang();
	writes_check(ALL, ALL, "I30");
}

/* It meets the error on one leg first, by a read. Multipath may still queue for the others. */
static void all_paths_loss(void)
{
	uint32_t blind = draw_of(world.nodes);

	fault_set(leg_bit(blind), ALL, ALL, -EIO);
	world.node[blind].hangs_until_ms = world.now_ms + (draw(2) ? draw(20000) : 0);
	for_each_table(leg_bit(blind), ALL)
		core_step(table->node, (struct cmn_event){
			.type = CMN_EV_LEGS_FAILED, .log = table->log,
			.legs = leg_bit(draw_of(world.sites)), .result = draw(2) ? -EIO : 0 });
	membership_may_change();
	world_run(draw(25000));
	writes_start(ALL, ALL);
	writes_await(~leg_bit(blind), ALL, "I29");
	world_run(5000);
	expect(complete_sites() == world.sites, "I29", "a node without paths costs no leg");
}

/* An idle node has no path at all, which the test writes for another node's fault reveal. */
static void blind_bystander(void)
{
	uint32_t blind = leg_bit(draw_of(world.nodes));

	fault_set(ALL, ALL, leg_bit(draw_of(world.sites)), -EBADE);
	fault_set(blind, ALL, ALL, -EIO);
	writes_check(~blind, ALL, "I30");
}

/* Its test writes hang. It is not the coordinator, which could commit nothing. */
static void silent_bystander(void)
{
	uint32_t silent = draw_of(world.nodes & ~1u);

	fault_set(ALL, 1, leg_bit(draw_of(world.sites)), draw(2) ? -EBADE : -EIO);
	fault_set(leg_bit(silent), 1, ALL, -EIO);
	world.node[silent].hangs_until_ms = world.now_ms + PROGRESS_MS + 1000;
	writes_check(~leg_bit(silent), 1, "I30");
}

static void fencing(void)
{
	uint32_t victim = leg_bit(draw_of(world.nodes)), first = leg_bit(draw_of(world.sites));

	fault_set(victim, ALL, first, -EBADE);
	writes_start(ALL, ALL);
	membership_may_change();
	world_run(2500 + draw(4000));
	if (!draw(3)) {
		daemon_restart(~victim);
		world_run(12000);
		for_each_table(ALL, ALL)
			expect(cml_is_whole(table->log), "I29", "a restarted cmirrord is admitted");
		/* That costs a leg if the victim was the only other member. */
		for_each_table(victim, ALL)
			if (__builtin_popcount(table->mirror->nodes) == 2)
				return;
	}
	if (draw(2))
		fault_set(victim, ALL, ALL, -EBADE);
	writes_check(~victim, ALL, "I29");
	expect(complete_sites() == world.sites, "I29", "the other nodes keep all legs");
	fault_set(draw(2) ? ALL : ~victim, ALL, ~first, -EIO);
	writes_check(~victim, ALL, "I29");
}

/* The other nodes' I/O stalls through a whole poll, and then the key is registered again. */
static void key_returns(void)
{
	uint32_t victim = leg_bit(draw_of(world.nodes));

	fault_set(victim, ALL, leg_bit(draw_of(world.sites)), -EBADE);
	writes_start(ALL, ALL);
	world_run(2500);
	for_each_bit(nr, draw(2) ? world.nodes & ~victim : 0)
		world.node[nr].slow_until_ms = world.now_ms + 15000;
	world_run(draw(16000));
	fault_set(ALL, ALL, ALL, 0);
	writes_await(ALL, ALL, "I29");
	expect(complete_sites() == world.sites, "I29", "no leg has failed");
}

/* No mirror is on all nodes: the first is on nodes 0 and 1, and the others are on 1 and 3, or 3. */
static void chain_shape(void)
{
	while (world.sites != 0x3 || world.nodes != 0xf || world.mirrors != 0x7)
		cluster_draw();
	world.mirror[0].nodes = 0x3;
	world.mirror[1].nodes = 0xa;
	world.mirror[2].nodes = 0x8;
	for_each_bit(nr, world.mirrors)
		world.mirror[nr].lacks_pvs = true;
}

/* Node 3 shares no mirror with the other site, so without PV tests it continues alone. */
static void chain_split(void)
{
	uint32_t site = world.node[0].site;

	fault_set(nodes_at(site), ALL, ~leg_bit(site), -EIO);
	writes_check(1, 1, "I30");
	fault_set(8, 4, leg_bit(site), -EIO);
	writes_check(8, 4, "I30");
	fault_set(2, ALL, leg_bit(site), -EIO);
	writes_start(2, 2);
	world_run(4000);
	expect(world.node[1].table[1].has_yielded, "I28", "node 1 follows the first mirror");
	if (world.mirror[1].site[0] != site)
		return;
	/* The array of the source may have lost its cache in that time. */
	fault_set(2, ALL, ALL, 0);
	writes_await(2, 2, "I28");
	expect(!(world.node[1].table[1].legs.current & 1), "I28", "an unreached source is rebuilt");
}

/* Mirror 1 is on node 0 alone, which prefers its own site. */
static void lone_shape(void)
{
	world.mirror[1].nodes = 1;
	world.node[0].preferred = world.node[0].site + 1;
}

/* No other mirror has an error, whose report would wake this one. */
static void lone_report(void)
{
	const struct table *table = &world.node[0].table[1];

	fault_set(ALL, 2, leg_bit(world.node[0].site), -EIO);
	writes_check(1, 2, "I30");
	expect(table->report_ms <= table->error_ms + PROMPT_MS, "I30",
	       "the loss of a LUN is reported without delay");
}

/* The sites have taken each other's keys, each on its own array. */
static void fence_race(void)
{
	for_each_bit(site, world.sites)
		fault_set(nodes_at(site), ALL, ~leg_bit(site), -EBADE);
	writes_start(ALL, ALL);
	world_run(3000);
	expect(__builtin_popcount(complete_sites()) == 1, "I28", "one site wins a fence race");
	writes_await(nodes_at(leg_next(complete_sites(), 0)), ALL, "I28");
}

/* Each mirror is active on one node, and some nodes may have none. */
static void guests_shape(void)
{
	for_each_bit(nr, world.mirrors)
		world.mirror[nr].nodes = leg_bit(draw_of(world.nodes));
}

/* Mirror 0 is on node 0, and mirror 1 on node 1 in the other site. */
static void two_guests_shape(void)
{
	while (world.sites != 0x3)
		cluster_draw();
	guests_shape();
	world.mirror[0].nodes = 1;
	world.mirror[1].nodes = 2;
}

static void sites_part(void)
{
	for_each_bit(site, world.sites)
		fault_set(nodes_at(site), ALL, ~leg_bit(site), -EIO);
}

/* Even a site that runs no mirror wins if it is preferred, as it can take the guests over. */
static void guests_split(void)
{
	uint32_t sites;

	sites_part();
	paths_may_hang();
	writes_start(ALL, ALL);
	membership_may_change();
	world_run(PROGRESS_MS);
	sites = complete_sites() & preferred_sites();
	expect(sites, "I28", "one site has all mirrors, and it is the preferred one");
	if (!legs_are_several(sites))
		writes_check(nodes_at(leg_next(sites, 0)), ALL, "I28");
	else
		for_each_table(ALL, ALL)
			expect(table->has_yielded, "I28", "only a node that yields drops no leg");
}

static void daemons_restart(uint32_t nodes)
{
	for_each_bit(nr, nodes)
		daemon_stop(&world.node[nr]);
	network_new_view();
	while (nodes) {
		uint32_t nr = draw_of(nodes);

		trace("RESTART of node %u", nr + 1);
		nodes &= ~leg_bit(nr);
		daemon_start(&world.node[nr]);
		network_new_view();
		world_run(draw(3000));
	}
}

/* The site of node 0 has won when some or all daemons restart. */
static void restart_in_split(void)
{
	uint32_t site = world.node[0].site;

	fault_set(nodes_at(site), ALL, ~leg_bit(site), -EIO);
	writes_check(1, 1, "I30");
	sites_part();
	writes_start(draw(2) ? ALL : 0, ALL);
	world_run(3000);
	daemons_restart(draw(3) ? leg_bit(draw(2)) : world.nodes);
	world_run(draw(2) ? 0 : 400000);
	writes_start(ALL, ALL);
	world_run(8000);
	expect(complete_sites() == leg_bit(site), "I28", "the decision survives a restart");
	for_each_table(ALL, ALL) {
		static struct cml_status status;

		cml_status(table->log, &status);
		expect(!status.log_failed, "I13", "a lone member keeps its log while it yields");
	}
	writes_check(nodes_at(site), ALL, "I28");
	heal();
}

static void restart_in_outage(void)
{
	fault_set(ALL, ALL, leg_bit(draw_of(world.sites)), -EIO);
	writes_start(ALL, ALL);
	daemons_restart(1 + draw(world.nodes));
	writes_await(ALL, ALL, "I30");
}

static void guest_fencing(void)
{
	fault_set(1, ALL, leg_bit(draw_of(world.sites)), -EBADE);
	writes_start(ALL, ALL);
	world_run(draw(15000));
	fault_set(1, ALL, ALL, -EBADE);
	world_run(25000);
	expect(complete_sites() == world.sites, "I29", "a node that is being fenced drops no leg");
}

static const struct scenario {
	const char *name;
	void (*run)(void);
	void (*shape)(void);	/* changes the cluster that was drawn */
} scenarios[] = {
	{ "a split", split, NULL },
	{ "a gradual split", gradual_split, NULL },
	{ "a fault after an outage", fault_after_outage, NULL },
	{ "a split, at times long after the loss of a LUN", split_after_lun_loss, NULL },
	{ "a split after losses in both sites", reversal, NULL },
	{ "the loss of an array", array_loss, NULL },
	{ "losses of single LUNs", lun_losses, NULL },
	{ "the loss of one node's paths", path_loss, NULL },
	{ "a bystander without paths", blind_bystander, NULL },
	{ "a bystander whose paths hang", silent_bystander, NULL },
	{ "fencing by reservation", fencing, NULL },
	{ "a key that returns", key_returns, NULL },
	{ "a split without a mirror on all nodes, and without PV polls", chain_split, chain_shape },
	{ "a fence race", fence_race, NULL },
	{ "guests: a split", guests_split, guests_shape },
	{ "guests: restarts in a split", restart_in_split, two_guests_shape },
	{ "guests: restarts in an outage", restart_in_outage, guests_shape },
	{ "guests: the loss of an array", array_loss, guests_shape },
	{ "guests: losses of single LUNs", lun_losses, guests_shape },
	{ "guests: the loss of one node's paths", path_loss, guests_shape },
	{ "guests: fencing by reservation", guest_fencing, two_guests_shape },
	{ "the loss of all paths of one node", all_paths_loss, NULL },
	{ "a loss that only another mirror's members can confirm", lone_report, lone_shape },
};

static void seed_run(uint64_t seed, const struct scenario *scenario, bool is_traced)
{
	world = (struct world){ .seed = seed, .random = cm_hash64(0, &seed, sizeof(seed)),
				.now_ms = 1, .is_traced = is_traced };
	trace("%s", scenario->name);
	cluster_draw();
	if (scenario->shape)
		scenario->shape();
	for_each_bit(nr, world.nodes)
		daemon_start(&world.node[nr]);
	network_new_view();
	world_run(3000);
	expect(complete_sites() == world.sites, "I13", "all mirrors start");
	scenario->run();
	/* Legs that return in turn need a full copy, which this module cannot make. */
	if (world.sites == 3 && !draw(4))
		heal();
	world_free();
}

int main(int argc, char **argv)
{
	uint64_t count = argc > 1 ? strtoull(argv[1], NULL, 10) : SEEDS;
	uint64_t first = argc > 2 ? strtoull(argv[2], NULL, 10) : 0;
	static const struct {
		uint64_t seed;
		size_t scenario;
	} rare[] = { { RARE_SEED, 14 }, { 4848, 3 }, { 3236, 16 }, { 1327, 16 } };
	unsigned int runs[CM_ARRAY_COUNT(scenarios)] = { 0 };

	for (uint64_t seed = first; seed < first + count; seed++) {
		size_t nr = seed % CM_ARRAY_COUNT(scenarios);

		seed_run(seed, &scenarios[nr], count == 1);
		runs[nr]++;
	}
	for (size_t i = 0; argc == 1 && i < CM_ARRAY_COUNT(rare); i++)
		seed_run(rare[i].seed, &scenarios[rare[i].scenario], false);
	for (size_t nr = 0; nr < CM_ARRAY_COUNT(scenarios); nr++)
		if (runs[nr])
			OK(true, "%s: %u seeds", scenarios[nr].name, runs[nr]);
	return tap_done();
}
