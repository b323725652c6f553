/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_legs.c - the mirror's legs: blocks with a version instead of data, behind a volatile cache.
 */
#include "test/sim/degraded.h"

#include <stdlib.h>
#include <string.h>

/* It is under way, or not any more. */
static void use(struct sim *s, struct sim_legw *w, bool is_used)
{
	uint32_t r = w->block / SIM_PER_REGION;

	CM_ASSERT(w->is_used != is_used);
	w->is_used = is_used;
	s->legw_count[r] += is_used ? 1 : -1;
	if (s->legw_count[r])
		s->legw_regions |= 1ull << r;
	else
		s->legw_regions &= ~(1ull << r);
	check_legs_stale(s);
}

static struct sim_mirror *writer(struct sim *s, const struct sim_legw *w)
{
	struct sim_node *nd = &s->node[w->node];
	struct sim_mirror *m = &nd->mirror[w->mirror];

	if (!nd->is_up || nd->boot != w->boot || !m->is_used || m->gen != w->mirror_gen)
		return NULL;
	return m;
}

static void land(struct sim *s, struct sim_legw *w)
{
	struct sim_leg *leg = &s->leg[w->leg];

	w->is_landed = true;
	w->is_error |= array_fails(&s->node[w->node], w->leg, true);
	sim_trace(s, &s->node[w->node], "%s of block %u version %lld %s on leg %u",
		  w->is_copy ? "copy" : "write", w->block, (long long)w->ver,
		  w->is_error ? "fails" : "lands", w->leg);
	if (w->is_error)
		return;
	if (w->is_copy)
		check_source_used(s, w->bio);
	if (w->leg && sim_mutant(s, MUT_LOST_LEG_WRITE, 20))
		return;
	check_legs_stale(s);
	leg->cur[w->block] = w->ver;
	leg->cur_n[w->block]++;
	if (sim_chance(s, 4)) {		/* the cache wrote it back by itself */
		leg->dur[w->block] = w->ver;
		leg->dur_n[w->block] = leg->cur_n[w->block];
	}
}

static void done_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_legw *w = &s->legw[ev->a];
	struct sim_mirror *m;

	if (!w->is_used || w->gen != ev->gen)
		return;
	w->is_error |= array_fails(&s->node[w->node], w->leg, true);
	m = writer(s, w);
	use(s, w, false);
	if (m && m->is_target)
		sim_target_leg_done(m, w);
	else if (m)
		sim_kern_leg_done(m, w);
}

static void land_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_legw *w = &s->legw[ev->a];

	if (!w->is_used || w->gen != ev->gen || w->is_landed)
		return;
	w->is_kept = !w->is_error && array_stalls(&s->node[w->node], w->leg);
	if (w->is_kept) {
		w->gen++;
		return;
	}
	land(s, w);
	if (!writer(s, w))
		use(s, w, false);
	if (s->small)		/* as for the log device */
		done_ev(s, ev);
}

static void at(struct sim *s, const struct sim_legw *w, uint64_t delay_us,
	       void (*fn)(struct sim *, const struct sim_ev *))
{
	struct sim_ev *ev = sim_after(s, delay_us, fn);

	sim_chan(ev, CHAN_LEG, (uint64_t)(w - s->legw));
	ev->a = (uint64_t)(w - s->legw);
	ev->gen = w->gen;
}

void sim_leg_continue(struct sim *s, struct sim_legw *w, bool is_abandoned)
{
	w->is_kept = false;
	w->is_error = is_abandoned;
	at(s, w, 1, land_ev);
	at(s, w, 2, done_ev);
}

void sim_leg_write(struct sim_mirror *m, uint32_t leg, uint32_t block, uint64_t ver, bool is_copy,
		   uint32_t bio)
{
	struct sim *s = m->nd->s;
	uint64_t landing = sim_between(s, 100, 8000);
	struct sim_legw *w;
	uint32_t i;

	check_issue(m, block, is_copy);
	for (i = 0; i < SIM_LEGW && s->legw[i].is_used; i++)
		;
	CM_ASSERT(i < SIM_LEGW);
	w = &s->legw[i];
	w->block = block;
	use(s, w, true);
	w->is_landed = w->is_kept = false;
	w->gen++;
	w->is_copy = is_copy;
	w->leg = leg;
	w->ver = ver;
	w->node = m->nd->nr;
	w->boot = m->nd->boot;
	w->mirror = m->nr;
	w->mirror_gen = m->gen;
	w->bio = bio;
	w->voided_copiers = check_voided_copiers(m, block);
	w->is_error = array_fails(m->nd, leg, true);
	if (sim_chance(s, 40))
		landing += sim_rand(s, 1500 * US_MS);
	if (sim_rare(s, 150))		/* a path that hangs */
		landing += sim_rand(s, 30 * US_S);
	if (is_copy)
		landing += s->degraded->copy_delay_us;
	at(s, w, landing, land_ev);
	if (!s->small)
		at(s, w, landing + sim_rand(s, 1000), done_ev);
}

void sim_legs_node_gone(struct sim_node *nd, bool is_final)
{
	struct sim *s = nd->s;
	uint32_t i;

	for (i = 0; i < SIM_LEGW; i++) {
		struct sim_legw *w = &s->legw[i];

		if (!w->is_used || w->node != nd->nr || w->boot != nd->boot)
			continue;
		if (w->is_landed || is_final || !sim_pick(s, 3)) {
			use(s, w, false);
			continue;
		}
		if (!sim_pick(s, 2)) {
			land(s, w);
			use(s, w, false);
			continue;
		}
		w->gen++;
		at(s, w, sim_rand(s, 6 * US_S), land_ev);
	}
}

/* ---- flushes ---- */

struct snap {
	void (*done)(struct sim *, const struct sim_ev *);
	uint32_t legs, errors;
	uint64_t cur[SIM_LEGS][SIM_BLOCKS_MAX], n[SIM_LEGS][SIM_BLOCKS_MAX];
};

/* What lay in the caches when the flush began is on the media now; later writes perhaps. */
static void flushed_ev(struct sim *s, const struct sim_ev *ev)
{
	struct snap *snap = ev->p;
	uint32_t b;

	check_legs_stale(s);
	snap->errors |= snap->legs & ~arrays_writable(&s->node[ev->node]);
	/* A flush that an array's restart has interrupted is the first to be answered after it. */
	snap->errors |= arrays_take_errors(s, snap->legs & ~snap->errors);
	for_each_leg(leg, snap->legs & ~snap->errors) {
		for (b = 0; b < s->block_count; b++) {
			if (snap->n[leg][b] <= s->leg[leg].dur_n[b])
				continue;
			s->leg[leg].dur[b] = snap->cur[leg][b];
			s->leg[leg].dur_n[b] = snap->n[leg][b];
		}
	}
	snap->done(s, ev);
	free(snap);
}

uint32_t sim_legs_flush_errors(const struct sim_ev *done)
{
	const struct snap *snap = done->p;

	return snap->errors;
}

uint32_t sim_legs_flush_start(struct sim_node *nd, uint32_t legs, uint32_t gen, uint64_t a,
			      uint64_t b, void (*done)(struct sim *, const struct sim_ev *))
{
	struct sim *s = nd->s;
	struct snap *snap = calloc(1, sizeof(*snap));
	uint64_t delay = sim_between(s, 1, 30) * US_MS;
	struct sim_ev *ev;
	uint32_t leg, owed;

	CM_ASSERT(snap);
	snap->done = done;
	snap->legs = legs & s->set.images;
	snap->errors = snap->legs & ~arrays_writable(nd);
	if (!sim_mutant(s, MUT_NO_LEG_FLUSH, 2)) {
		for (leg = 0; leg < SIM_LEGS; leg++) {
			memcpy(snap->cur[leg], s->leg[leg].cur, sizeof(snap->cur[leg]));
			memcpy(snap->n[leg], s->leg[leg].cur_n, sizeof(snap->n[leg]));
		}
	}
	if (!s->is_closing && !is_undisturbed(s) && !snap->errors && sim_chance(s, 20))
		delay += sim_rand(s, 7 * US_S);
	owed = arrays_take_errors(s, snap->legs & ~snap->errors);
	snap->errors |= owed;
	if (owed && sim_chance(s, 2))	/* the host's error handling takes its time */
		delay += sim_rand(s, 4 * US_S);
	ev = sim_after(s, delay, flushed_ev);
	ev->node = nd->nr;
	ev->gen = gen;
	ev->a = a;
	ev->b = b;
	ev->p = snap;
	ev->p_bytes = sizeof(*snap);
	if (delay < US_S || !legs_are_several(snap->legs))
		return 0;
	return owed ? owed : leg_bit(leg_next(snap->legs, 0));
}

/* Each block holds what was durable, or what was in the cache: both happen. */
void sim_leg_cache_lose(struct sim *s, uint32_t leg)
{
	struct sim_leg *l = &s->leg[leg];

	check_legs_stale(s);
	for (uint32_t b = 0; b < s->block_count; b++) {
		if (l->cur_n[b] != l->dur_n[b] && !sim_pick(s, 2))
			l->cur[b] = l->dur[b];
		l->dur[b] = l->cur[b];
		l->dur_n[b] = ++l->cur_n[b];
	}
}

void sim_legs_power_loss(struct sim *s)
{
	for_each_leg(leg, s->set.images)
		sim_leg_cache_lose(s, leg);
}
