/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * sim_kmod.c - the module dm-log-cmirror: kmod/mirror, with regions as bits of a mask, and one
 * page. Function for function as there, in the same order; what the daemon says holds when it has
 * been said, what the kernel says comes a moment later.
 */
#include "test/sim/degraded.h"

#include <errno.h>
#include <string.h>

#define RETRY_US	(500 * US_MS)
#define LEGS_WAIT_US	(5 * US_S)
#define TARGET_COPIES	3
#define TRIES		6u
#define TICK_US		(100 * US_MS)

static void tick_ev(struct sim *s, const struct sim_ev *ev);

static uint64_t bit(uint64_t region)
{
	return 1ull << region;
}

static uint64_t range(uint64_t lo, uint64_t hi)
{
	uint64_t mask = 0, r;

	for (r = lo; r < hi; r++)
		mask |= bit(r);
	return mask;
}

static struct sim_mirror *find(struct sim_node *nd, uint64_t luid)
{
	uint32_t i;

	for (i = 0; i < 2; i++)
		if (nd->mirror[i].is_used && nd->mirror[i].is_target &&
		    nd->mirror[i].luid == luid)
			return &nd->mirror[i];
	return NULL;
}

static bool is_live(const struct sim_kmod *km)
{
	return km->state == CMIRROR_RUNNING || km->state == CMIRROR_PRESUSPENDED;
}

static struct sim_ev *mirror_after(struct sim_mirror *m, uint64_t delay_us,
				   void (*fn)(struct sim *, const struct sim_ev *))
{
	struct sim_ev *ev = sim_after(m->nd->s, delay_us, fn);

	ev->node = m->nd->nr;
	ev->gen = m->gen;
	ev->a = m->nr;
	return ev;
}

/* The table that an event is about; NULL when it is gone. */
static struct sim_mirror *mirror_of(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = &s->node[ev->node].mirror[ev->a];

	return m->is_used && m->gen == ev->gen ? m : NULL;
}

/* ---- news ---- */

static void news_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = mirror_of(s, ev);

	if (!m)
		return;
	m->km.news_due = false;
	if (m->nd->has_daemon)
		sim_host_kmod(m);
}

static void ask(struct sim_mirror *m, uint32_t what)
{
	m->km.ask |= what;
	sim_km_news(m);
}

void sim_km_news(struct sim_mirror *m)
{
	uint64_t delay_us;

	if (m->km.news_due)
		return;
	m->km.news_due = true;
	delay_us = sim_between(m->nd->s, 5, 200);
	mirror_after(m, delay_us + move_news_delay_us(m->nd->s), news_ev);
}

static void bits_out(struct kmod_bits *out, uint64_t id, uint64_t mask, uint64_t lo)
{
	out->claim_id = id;
	out->bytes = 8;
	mask >>= lo;
	memcpy(out->bits, &mask, 8);
}

static uint32_t list_out(uint64_t *list, uint64_t mask)
{
	uint32_t n = 0, r;

	for (r = 0; r < SIM_REGIONS_MAX; r++)
		if (mask >> r & 1)
			list[n++] = r;
	return n;
}

void sim_km_look(const struct sim_mirror *m, struct kmod_look *look)
{
	const struct sim_kmod *km = &m->km;
	uint32_t i;

	memset(look, 0, sizeof(*look));
	look->luid = m->luid;
	look->state = km->state;
	look->mode = km->mode;
	look->ask = km->ask;
	look->failed_legs = km->failed_legs;
	for_each_leg(leg, m->nd->nr == 1 ? 0 : km->failed_legs)	/* node 2 has an older module */
		look->leg_error[leg] = array_error(m->nd, leg);
	look->tick = km->ticks_asked + 1;
	look->has_barriers = true;
	look->barrier = km->ask & CMIRROR_ASK_BARRIER ? km->legs.barrier : 0;
	look->joined_legs = km->joined_legs;
	look->stats.held = km->held;
	look->stats.writes = km->writes;
	for (i = 0; i < SIM_FREEZES; i++)
		if (km->freeze[i].id && km->freeze[i].is_told)
			bits_out(&look->frozen[look->frozen_count++], km->freeze[i].id,
				 km->freeze[i].written, km->freeze[i].lo);
	for (i = 0; i < CMIRROR_CLAIMS; i++) {
		struct kmod_bits *out = &look->copied[look->copied_count];

		if (!km->claim[i].id)
			continue;
		look->copied_count++;
		bits_out(out, km->claim[i].id, km->claim[i].copied, km->claim[i].lo);
		out->is_done = km->claim[i].is_done;
	}
	look->void_count = list_out(look->voids, km->voids);
}

/* ---- which writes wait: cmk_map.c ---- */

static void freezes_look(struct sim_mirror *m);

/* After the daemon has said something about oos, frozen or the mode. */
static void pushed(struct sim_mirror *m, bool is_changed)
{
	freezes_look(m);
	if (is_changed && m->km.has_held) {
		m->km.has_held = false;
		sim_kern_wakeup(m);
	}
}

static void map_set(struct sim_mirror *m, uint64_t *map, uint64_t regions)
{
	bool is_changed = *map != regions;

	*map = regions;
	pushed(m, is_changed);
}

static void mode_set(struct sim_mirror *m, uint8_t mode)
{
	bool is_changed = m->km.mode != mode;

	m->km.mode = mode;
	pushed(m, is_changed);
}

static bool is_durable(const struct sim_kmod *km, uint64_t region)
{
	return (km->is_core ? km->marks : km->durable) & bit(region);
}

static uint64_t frozen_by(const struct sim_freeze *freeze)
{
	return freeze->id ? range(freeze->lo, freeze->hi) & ~freeze->out : 0;
}

static const struct sim_freeze *freeze_of(const struct sim_kmod *km, uint64_t region)
{
	uint32_t i;

	for (i = 0; i < SIM_FREEZES; i++)
		if (frozen_by(&km->freeze[i]) & bit(region))
			return &km->freeze[i];
	return NULL;
}

static bool mode_holds(const struct sim_kmod *km, uint64_t region)
{
	if (km->mode == CMIRROR_MODE_ALL)
		return false;
	if (km->mode == CMIRROR_MODE_IN_SYNC)
		return km->oos & bit(region);
	return km->oos & bit(region) || !is_durable(km, region);
}

bool sim_km_is_usable(const struct sim_mirror *m)
{
	return is_live(&m->km) && !m->km.log_failed;
}

bool sim_km_is_held(struct sim_mirror *m, uint64_t region)
{
	struct sim_kmod *km = &m->km;
	const struct sim_freeze *freeze = freeze_of(km, region);
	bool is_held;

	if (km->frozen & bit(region)) {
		is_held = true;
		if (freeze && m->nd->s->now_us >= freeze->void_at_us &&
		    !(km->voids & bit(region))) {
			km->voids |= bit(region);
			ask(m, CMIRROR_ASK_VOID);
		}
	} else {
		is_held = mode_holds(km, region);
	}
	km->has_held |= is_held;
	km->held += is_held;
	km->writes += !is_held;
	if (is_held)
		sim_mark(m->nd->s, MARK_remote_recovering);
	if (is_held && m->nd->s->opts.mutant == MUT_NOT_REMOTE) {
		m->nd->s->mutant_count++;
		return 0;
	}
	return is_held;
}

/* ---- marks and the page: cmk_slot.c ---- */

static void page_encode(struct sim_mirror *m)
{
	struct sim *s = m->nd->s;
	struct sim_kmod *km = &m->km;
	struct disk_page_id id = { .epoch = km->where.epoch, .uuid_hash = km->where.uuid_hash,
				   .area = km->where.slot };
	uint64_t word;
	struct bits map;

	bits_init(&map, &word, s->region_count);
	word = km->marks;
	disk_page_encode(&s->geom, &id, &map, km->page);
}

static void page_write(struct sim_mirror *m)
{
	struct sim_kmod *km = &m->km;

	if (km->is_core || !km->is_wanted || km->is_inflight || km->log_failed || !is_live(km) ||
	    (km->tries && m->nd->s->now_us < km->retry_us) || module_page_is_held(m))
		return;
	km->is_wanted = false;
	km->is_inflight = true;
	km->submitted = km->marks;
	page_encode(m);
	sim_trace(m->nd->s, m->nd, "module writes its page: 0x%llx",
		  (unsigned long long)km->marks);
	module_page_submit(m);
}

void sim_km_written(struct sim_mirror *m, uint32_t leg, int result)
{
	struct sim_kmod *km = &m->km;

	if (!module_page_done(m, leg, result))
		return;
	km->is_inflight = km->is_page_old = false;
	module_barrier_update(m);
	if (!km->page_errors) {
		km->tries = 0;
		km->durable = km->marks & km->submitted;
	} else if (km->page_errors != km->page_legs) {
		km->tries = 0;
		km->is_wanted = true;
	} else {
		km->is_wanted = true;
		km->retry_us = m->nd->s->now_us + RETRY_US;
		if (++km->tries >= TRIES && !km->log_failed) {
			km->log_failed = true;
			ask(m, CMIRROR_ASK_LOG_FAILED);
		}
	}
	page_write(m);
	sim_kern_wakeup(m);
	sim_th_kick(km->waiter);
}

void sim_km_mark(struct sim_mirror *m, uint64_t regions)
{
	struct sim_kmod *km = &m->km;
	uint64_t fresh = regions & ~km->marks;

	km->unused |= fresh;
	km->marks |= fresh;
	km->recent |= fresh;
	km->is_wanted |= fresh != 0;
	page_write(m);
}

void sim_km_set_dirty(struct sim_mirror *m, uint64_t region, bool is_dirty)
{
	if (is_dirty) {
		m->km.unused &= ~bit(region);
		m->km.dirty |= bit(region);
		m->km.recent |= bit(region);
	} else {
		m->km.dirty &= ~bit(region);
		freezes_look(m);
	}
}

/* ---- lazy clears: cmk_clerk.c ---- */

static bool keeps_marks(const struct sim_kmod *km)
{
	return km->legs.keep_marks || km->failed_legs || km->abandoned_legs;
}

static uint64_t idle(const struct sim_kmod *km)
{
	uint64_t stays = km->dirty | km->recent;

	if (!km->oos_durable)
		stays |= km->oos;
	if (keeps_marks(km))
		stays |= ~km->unused;
	return km->marks & ~stays;
}

static void batch_next(struct sim_mirror *m)
{
	m->km.batch_due_us = m->nd->s->now_us + m->nd->s->cfg.sticky_ms * US_MS;
	m->km.ticks_asked += m->km.recent != 0;
	if (m->km.recent && m->km.legs.tick &&
	    m->km.ticks_asked >= m->km.legs.tick + CMIRROR_TICK_BATCHES)
		ask(m, CMIRROR_ASK_TICK | CMIRROR_ASK_TICK_NOW);
	m->km.recent = m->km.dirty;
}

static void batch_end(struct sim_mirror *m)
{
	m->km.is_flushed = false;
	if (idle(&m->km)) {
		uint64_t stays = module_awaits_tick(&m->km) ? ~m->km.unused : 0;

		m->km.marks &= stays | ~idle(&m->km);
		m->km.durable &= m->km.marks;
		m->km.is_wanted = true;
	}
	batch_next(m);
	page_write(m);
}

static void batch_flushed(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = mirror_of(s, ev);

	if (m && m->km.flushes_left) {
		m->km.flushes_left--; /* of a life before the suspend: cmk_legs_leave() */
		return;
	}
	if (!m || !m->km.is_batching)
		return;
	m->km.is_batching = m->km.is_batch_old = false;
	module_legs_failed(m, sim_legs_flush_errors(ev));
	module_barrier_update(m);
	if (sim_legs_flush_errors(ev)) {
		batch_end(m);
		return;
	}
	m->km.is_flushed = true;
	m->km.batch_due_us = s->now_us + sim_rand(s, s->cfg.sticky_ms * US_MS / 4);
	m->km.ticks_asked += !sim_mutant(s, MUT_TICK_BEFORE_FLUSH, 1);
	module_tick_tell(m);
}

static void batch(struct sim_mirror *m)
{
	struct sim_kmod *km = &m->km;

	if (km->is_batching || !is_live(km) || km->log_failed || !km->marks ||
	    m->nd->s->now_us < km->batch_due_us || km->ask & CMIRROR_ASK_TICK_NOW)
		return;
	if (module_awaits_tick(km) && !keeps_marks(km) &&
	    (km->is_flushed || (idle(km) && sim_mutant(m->nd->s, MUT_TICK_BEFORE_FLUSH, 1)))) {
		ask(m, CMIRROR_ASK_TICK | CMIRROR_ASK_TICK_NOW);
	} else if (km->is_flushed) {
		batch_end(m);
	} else if (!idle(km)) {
		batch_next(m);
	} else {
		km->is_batching = true;
		sim_legs_flush_start(m->nd, table_written(m), m->gen, m->nr, 0, batch_flushed);
	}
}

/* ---- freezes and claims: cmk_work.c ---- */

/* One claim may follow another before that one is thawed: what both have stays frozen. */
static void regions_thaw(struct sim_mirror *m, struct sim_freeze *freeze, uint64_t mask)
{
	struct sim_kmod *km = &m->km;
	uint64_t frozen = 0;
	uint32_t i;

	km->voids &= ~(mask & frozen_by(freeze));
	freeze->out |= mask;
	for (i = 0; i < SIM_FREEZES; i++)
		frozen |= frozen_by(&km->freeze[i]);
	map_set(m, &km->frozen, frozen);
}

static void freezes_look(struct sim_mirror *m)
{
	struct sim_kmod *km = &m->km;
	uint32_t i;

	for (i = 0; i < SIM_FREEZES; i++) {
		struct sim_freeze *freeze = &km->freeze[i];
		uint64_t written = km->dirty & range(freeze->lo, freeze->hi);

		if (!freeze->id || freeze->is_told ||
		    (written & frozen_by(freeze) && m->nd->s->now_us < freeze->deadline_us &&
		     m->nd->s->opts.mutant != MUT_EARLY_FREEZE))
			continue;
		if (written && sim_mutant(m->nd->s, MUT_EARLY_FREEZE, 1))
			written = 0;
		freeze->written = written;
		freeze->is_told = true;
		regions_thaw(m, freeze, written);
		ask(m, CMIRROR_ASK_FROZEN);
	}
}

static void freeze(struct sim_mirror *m, const struct kmod_push *push)
{
	struct sim_kmod *km = &m->km;
	struct sim_freeze *free_one = NULL;
	uint32_t i;

	for (i = 0; i < SIM_FREEZES; i++) {
		if (km->freeze[i].id == push->claim_id) {
			ask(m, CMIRROR_ASK_FROZEN);
			return;
		}
		if (!km->freeze[i].id)
			free_one = &km->freeze[i];
	}
	CM_ASSERT(free_one);
	*free_one = (struct sim_freeze){ .id = push->claim_id, .lo = push->lo, .hi = push->hi,
					 .void_at_us = m->nd->s->now_us +
						       push->patience_ms * US_MS,
					 .deadline_us = m->nd->s->now_us + push->wait_ms * US_MS };
	map_set(m, &km->frozen, km->frozen | range(push->lo, push->hi));
}

static void thaw(struct sim_mirror *m, uint64_t id, bool is_all, uint64_t region)
{
	struct sim_kmod *km = &m->km;
	uint32_t i;

	for (i = 0; i < SIM_FREEZES; i++) {
		if (km->freeze[i].id != id)
			continue;
		regions_thaw(m, &km->freeze[i], is_all ? UINT64_MAX : bit(region));
		if (is_all)
			km->freeze[i].id = 0;
	}
}

static uint64_t next_of(const struct sim_kmod *km, const struct sim_claim *claim)
{
	uint64_t r;

	if (km->state != CMIRROR_RUNNING)
		return claim->cut;
	for (r = claim->next; r < claim->cut; r++)
		if (!(claim->out & bit(r)) && km->oos & bit(r))
			return r;
	return claim->cut;
}

static void claims_look(struct sim_mirror *m)
{
	struct sim_kmod *km = &m->km;
	uint32_t i;

	for (i = 0; i < CMIRROR_CLAIMS; i++) {
		struct sim_claim *claim = &km->claim[i];

		if (!claim->id || claim->is_done || claim->assigned ||
		    next_of(km, claim) < claim->cut)
			continue;
		claim->is_done = true;
		ask(m, CMIRROR_ASK_COPIED);
	}
}

static void claim_new(struct sim_mirror *m, const struct kmod_push *push)
{
	struct sim_claim *free_one = NULL;
	uint64_t out = 0;
	uint32_t i;

	for (i = 0; i < CMIRROR_CLAIMS; i++) {
		if (m->km.claim[i].id == push->claim_id)
			return;
		if (!m->km.claim[i].id)
			free_one = &m->km.claim[i];
	}
	if (!free_one) {
		sim_fail(m->nd->s, "kernel", "node %u: more claims than there is room for",
			 m->nd->nr + 1);
		return;
	}
	memcpy(&out, push->bits, push->bytes < 8 ? push->bytes : 8);
	*free_one = (struct sim_claim){ .id = push->claim_id, .lo = push->lo, .hi = push->hi,
					.skipped_legs = push->skipped_legs,
					.cut = push->hi, .next = push->lo, .out = out << push->lo };
	claims_look(m);
	sim_kern_wakeup(m);
}

static void claim_cut(struct sim_mirror *m, uint64_t id, uint64_t hi)
{
	uint32_t i;

	for (i = 0; i < CMIRROR_CLAIMS; i++)
		if (m->km.claim[i].id == id && m->km.claim[i].cut > hi)
			m->km.claim[i].cut = hi;
	claims_look(m);
}

static void claim_region_out(struct sim_mirror *m, uint64_t id, uint64_t region)
{
	uint32_t i;

	for (i = 0; i < CMIRROR_CLAIMS; i++)
		if (m->km.claim[i].id == id)
			m->km.claim[i].out |= bit(region);
	claims_look(m);
}

static void claim_end(struct sim_mirror *m, uint64_t id)
{
	uint32_t i;

	for (i = 0; i < CMIRROR_CLAIMS; i++) {
		if (m->km.claim[i].id != id)
			continue;
		if (m->km.claim[i].assigned)
			sim_fail(m->nd->s, "kernel", "node %u: a claim ends while it is copied",
				 m->nd->nr + 1);
		memset(&m->km.claim[i], 0, sizeof(m->km.claim[i]));
	}
}

int sim_km_get_work(struct sim_mirror *m, uint64_t *region)
{
	struct sim_kmod *km = &m->km;
	struct sim_claim *best = NULL;
	uint64_t copying = 0;
	uint32_t i;

	for (i = 0; i < CMIRROR_CLAIMS; i++) {
		struct sim_claim *claim = &km->claim[i];

		copying |= claim->assigned;
		if (claim->id && !claim->is_done && next_of(km, claim) < claim->cut &&
		    (!best || claim->cut - next_of(km, claim) < best->cut - next_of(km, best)))
			best = claim;
	}
	if (!best || copying & bit(next_of(km, best)) ||
	    __builtin_popcountll(copying) >= TARGET_COPIES)
		return 0;
	*region = next_of(km, best);
	best->next = *region + 1;
	best->assigned |= bit(*region);
	return 1;
}

void sim_km_work_done(struct sim_mirror *m, uint64_t region, bool ok)
{
	struct sim_claim *claim;

	for (claim = m->km.claim; claim < m->km.claim + CMIRROR_CLAIMS; claim++) {
		if (!(claim->assigned & bit(region)))
			continue;
		claim->assigned &= ~bit(region);
		if (ok)
			claim->copied |= bit(region);
		claims_look(m);
	}
}

void sim_km_work_stop(struct sim_mirror *m, uint64_t region)
{
	sim_km_work_done(m, region, false);
	sim_km_claims_stop(m);
}

void sim_km_claims_stop(struct sim_mirror *m)
{
	uint32_t i;

	for (i = 0; i < CMIRROR_CLAIMS; i++)
		claim_cut(m, m->km.claim[i].id, m->km.claim[i].lo);
}

/* ---- commands: cmk_nl.c ---- */

static void oos_load(struct sim_mirror *m, const struct kmod_push *push)
{
	uint64_t bits = 0;

	CM_ASSERT(!push->first && push->op == CMIRROR_OP_LOAD);
	memcpy(&bits, push->bits, push->bytes < 8 ? push->bytes : 8);
	/* What is behind the bytes stays. */
	if (push->bytes < 8)
		bits |= m->km.oos & ~(bit(push->bytes * 8) - 1);
	m->km.oos_durable = false;
	map_set(m, &m->km.oos, bits & range(0, m->nd->s->region_count));
}

static void marks_put(struct sim_mirror *m, const struct kmod_push *push)
{
	uint64_t bits = 0;

	CM_ASSERT(m->km.state == CMIRROR_RESUMING && !push->first);
	memcpy(&bits, push->bits, push->bytes < 8 ? push->bytes : 8);
	m->km.marks |= bits;
	m->km.durable |= bits;
	m->km.recent |= bits;
}

void sim_km_push(struct sim_node *nd, const struct kmod_push *push)
{
	struct sim_mirror *m = find(nd, push->luid);

	if (!m)
		return;
	switch (push->type) {
	case KMOD_PUSH_OOS:
		oos_load(m, push);
		break;
	case KMOD_PUSH_MARKS:
		marks_put(m, push);
		break;
	case KMOD_PUSH_MODE:
		m->km.oos_durable = push->oos_durable;
		m->km.may_balance = push->may_balance;
		mode_set(m, push->mode);
		break;
	case KMOD_PUSH_FREEZE:
		freeze(m, push);
		break;
	case KMOD_PUSH_THAW:
		thaw(m, push->claim_id, true, 0);
		break;
	case KMOD_PUSH_REGION_OUT:
		thaw(m, push->claim_id, false, push->region_nr);
		claim_region_out(m, push->claim_id, push->region_nr);
		break;
	case KMOD_PUSH_CLAIM:
		claim_new(m, push);
		break;
	case KMOD_PUSH_CLAIM_CUT:
		claim_cut(m, push->claim_id, push->hi);
		break;
	case KMOD_PUSH_CLAIM_END:
		claim_end(m, push->claim_id);
		break;
	case KMOD_PUSH_LEGS:
		module_legs_set(m, &push->legs);
		page_write(m);
		break;
	default:
		CM_UNREACHABLE();
	}
}

static void answered(struct sim_mirror *m, uint32_t what, int error)
{
	if (!(m->km.ask & what))
		return;
	m->km.ask &= ~what;
	m->km.is_answered = true;
	m->km.answer = error;
	sim_th_kick(m->km.waiter);
}

void sim_km_start(struct sim_node *nd, uint64_t luid, int error)
{
	struct sim_mirror *m = find(nd, luid);
	struct cml_slot_where where;
	/* As the daemon, which does not know whether the instance has asked. */
	bool has_slot = !error && nd->log && cml_slot_where(nd->log, &where);

	if (!m || m->km.state != CMIRROR_RESUMING)
		return;
	CM_ASSERT(error || has_slot);
	if (has_slot)
		m->km.where = where;
	m->km.state = error ? CMIRROR_REFUSED : CMIRROR_RUNNING;
	batch_next(m);
	m->km.recent = m->km.marks;
	answered(m, CMIRROR_ASK_RESUME, error);
}

void sim_km_stop_done(struct sim_node *nd, uint64_t luid)
{
	struct sim_mirror *m = find(nd, luid);

	if (!m || !(m->km.ask & CMIRROR_ASK_STOP))
		return;
	m->km.state = CMIRROR_STOPPED;
	answered(m, CMIRROR_ASK_STOP, 0);
}

/* The daemon's socket is closed. */
void sim_km_released(struct sim_node *nd)
{
	uint32_t i;

	for (i = 0; i < 2; i++) {
		struct sim_mirror *m = &nd->mirror[i];

		if (!m->is_used || !m->is_target)
			continue;
		m->km.may_balance = false;
		sim_km_claims_stop(m);
		mode_set(m, m->km.mode == CMIRROR_MODE_ALL ? CMIRROR_MODE_IN_SYNC : m->km.mode);
	}
}

/* ---- ioctls: cmk_life.c ---- */

static int ask_and_wait(struct sim_th *th, struct sim_mirror *m, uint32_t what, uint64_t wait_us,
			bool keeps)
{
	m->km.is_answered = false;
	m->km.waiter = th;
	ask(m, what);
	if (wait_us != UINT64_MAX)
		sim_th_alarm(th, wait_us);
	while (!m->km.is_answered && !sim_th_is_late(th))
		sim_th_block(th);
	sim_th_alarm_off(th);
	m->km.waiter = NULL;
	if (m->km.is_answered)
		return m->km.answer;
	if (!keeps)
		m->km.ask &= ~what;
	return -ETIMEDOUT;
}

bool sim_km_load(struct sim_mirror *m)
{
	struct sim *s = m->nd->s;

	m->is_target = true;
	m->km.is_core = s->opts.is_core;
	m->km.state = CMIRROR_NEW;
	m->luid = 1000 + ++m->nd->luid_last;	/* no other has ever had it */
	if (!m->nd->has_daemon || !sim_host_kmod_ctr(m))
		return false;
	mirror_after(m, TICK_US, tick_ev);
	return true;
}

static void stop_wait(struct sim_th *th, struct sim_mirror *m, uint64_t killed_after_us)
{
	struct sim *s = m->nd->s;
	uint64_t until_us = s->now_us + LEGS_WAIT_US;

	m->km.state = CMIRROR_STOPPING;
	m->km.dirty = 0;
	/* cmk_legs_leave() */
	while (m->km.is_batching && s->now_us < until_us)
		sim_th_sleep(th, 10 * US_MS);
	m->km.waiter = th;
	while (m->km.is_inflight)
		sim_th_block(th);
	(void)ask_and_wait(th, m, CMIRROR_ASK_STOP, killed_after_us, true);
}

void sim_km_resume(struct sim_th *th, struct sim_mirror *m)
{
	struct sim_kmod fresh = { .is_core = m->km.is_core,
				  .state = CMIRROR_RESUMING, .news_due = m->km.news_due,
				  .flushes_left = m->km.flushes_left + m->km.is_batching };

	/* Killed here, too, the ioctl would fail, and with it the table: not modelled. */
	if (m->km.state == CMIRROR_STOPPING)
		stop_wait(th, m, UINT64_MAX);
	m->km = fresh;
	m->km.oos = range(0, m->nd->s->region_count);
	if (ask_and_wait(th, m, CMIRROR_ASK_RESUME, 60 * US_S, false))
		m->km.state = CMIRROR_REFUSED;
}

void sim_km_presuspend(struct sim_mirror *m)
{
	if (m->km.state != CMIRROR_RUNNING)
		return;
	m->km.state = CMIRROR_PRESUSPENDED;
	claims_look(m);
	ask(m, CMIRROR_ASK_PRESUSPEND);
}

void sim_km_postsuspend(struct sim_th *th, struct sim_mirror *m)
{
	bool is_killed = sim_chance(m->nd->s, 8);

	if (is_live(&m->km) || m->km.state == CMIRROR_STOPPING)
		stop_wait(th, m, is_killed ? sim_rand(m->nd->s, 20 * US_MS) : UINT64_MAX);
}

static void tick_ev(struct sim *s, const struct sim_ev *ev)
{
	struct sim_mirror *m = mirror_of(s, ev);

	if (!m)
		return;
	batch(m);
	page_write(m);
	freezes_look(m);
	mirror_after(m, TICK_US, tick_ev);
}
