/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * metadata.c - LVM's metadata on each array, and what clvmd derives from it: stale marks, the
 * comparison of unvouched legs, and the deletion of witnesses. With a disk log, only the class
 * "metadata" changes it. A commit reaches the arrays that its node can write, and never forks.
 */
#include "test/sim/degraded.h"

#include "lib/core/cml_int.h"
#include "lib/format/retention.h"

struct vg_metadata metadata_newest(const struct sim *s, uint32_t legs)
{
	struct vg_metadata newest = { .seqno = 0 };

	for_each_leg(leg, legs)
		if (s->degraded->array[leg].metadata.seqno > newest.seqno)
			newest = s->degraded->array[leg].metadata;
	return newest;
}

void metadata_store(struct sim *s, uint32_t legs, struct vg_metadata metadata)
{
	sim_trace(s, NULL, "METADATA %llu on arrays 0x%x: marked 0x%x%s",
		  (unsigned long long)metadata.seqno, legs, metadata.marked,
		  metadata.is_removed ? ", LV REMOVED" : "");
	for_each_leg(leg, legs)
		s->degraded->array[leg].metadata = metadata;
	check_starts_stale(s);
}

void metadata_commit(struct sim *s, uint32_t legs, struct vg_metadata metadata)
{
	metadata.seqno = ++s->degraded->seqno;
	metadata_store(s, legs, metadata);
}

static void marks_update(struct sim_node *nd)
{
	struct sim *s = nd->s;
	struct vg_metadata metadata = metadata_newest(s, arrays_writable(nd));
	uint32_t stale = nd->log ? legs_behind(&nd->legs) : 0;

	if (!nd->log || !nd->legs.is_committed || !cmn_can_serve(nd->cmn) ||
	    nd->legs.states.gen != s->degraded->states.gen || metadata.marked == stale ||
	    metadata.seqno != metadata_newest(s, leg_set_all(&s->set)).seqno)
		return;
	sim_mark(s, MARK_stale_marks);
	metadata.marked = stale;
	metadata_commit(s, arrays_writable(nd), metadata);
}

void witness_purge(struct sim_node *nd, enum witness_origin origin)
{
	struct sim *s = nd->s;
	uint32_t readable = arrays_readable(nd);
	struct vg_metadata newest = metadata_newest(s, readable);
	bool is_complete = readable == leg_set_all(&s->set);
	struct retention_evidence evidence;

	for_each_leg(leg, readable)
		is_complete &= s->degraded->array[leg].metadata.seqno == newest.seqno;
	evidence = (struct retention_evidence){
		.is_named = readable && !newest.is_removed,
		.names_vg = origin == WITNESS_NAMES_VG,
		.vg = is_complete ? VG_COMPLETE : VG_INCOMPLETE,
		.is_all_current = !nd->foreign_witness.gen &&
				  nd->witness.states.current == leg_set_all(&s->set),
		.are_vgs_complete = is_complete || origin == WITNESS_OF_UNLISTED_VG,
	};
	if (nd->has_daemon && !nd->log && node_has_witness(nd) && retention_has_ended(&evidence))
		host_witness_remove(nd);
}

static void monitor_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_node *nd = &s->node[sim_rand(s, s->node_count)];

	(void)ev;
	if (s->is_closing)
		return;
	marks_update(nd);
	witness_purge(nd, sim_chance(s, 2) ? WITNESS_NAMES_VG : WITNESS_OF_OLD_RELEASE);
	sim_after(s, sim_between(s, 50, 2000) * US_MS, monitor_ev);
}

void metadata_begin(struct sim *s)
{
	metadata_commit(s, leg_set_all(&s->set), (struct vg_metadata){ .marked = 0 });
	sim_after(s, 0, monitor_ev);
}

void unvouched_legs_compare(struct sim_node *nd)
{
	struct sim *s = nd->s;
	uint32_t source = leg_bit(leg_next(nd->legs.states.current, 0));

	for_each_leg(leg, nd->legs.to_compare) {
		struct legs_comparison all = { .nr = leg, .to = s->region_count };
		uint8_t bits[sizeof(uint64_t)] = { 0 };

		for (uint32_t block = 0; block < s->block_count; block++)
			if (check_block_differs(s, block, source | leg_bit(leg)))
				bits[block / SIM_PER_REGION / 8] |= 1 << block / SIM_PER_REGION % 8;
		sim_trace(s, nd, "clvmd has COMPARED leg %u", leg);
		sim_mark(s, MARK_legs_compared);
		sim_host_event(nd, &(struct cmn_event){
			.type = CMN_EV_LEG_COMPARED, .log = nd->log, .comparison = &all,
			.buf = bits, .len_bytes = (s->region_count + 7) / 8 });
	}
}
