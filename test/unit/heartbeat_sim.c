/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/unit/heartbeat_sim.h"

#include <string.h>

#include "base/hash.h"

#define PACKETS	128u

struct heartbeat_sim heartbeat_sim;
static struct heartbeat_sim *const sim = &heartbeat_sim;
static const char *const space_names[SPACES] = { "0", "1" };
static struct control_input input;
static uint32_t packet_count;
static struct packet {
	uint64_t due_ms;
	uint32_t from, to;
	struct hb_datagram datagram;
	uint8_t payload[128];
} packets[PACKETS];

/* NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is declared */
#define EACH_MACHINE(m) for (__auto_type m = sim->machine; (m) < sim->machine + MACHINES; (m)++)

uint32_t sim_random(uint32_t limit)
{
	sim->random = sim->random * 6364136223846793005u + 1442695040888963407u;
	return (uint32_t)(sim->random >> 33) % limit;
}

static void require(bool condition, const char *violation)
{
	if (!condition && !sim->violation)
		sim->violation = violation;
}

static uint64_t after_delay(void)
{
	return sim->now_ms + (sim_random(8) ? 0 : sim_random(sim->delay_ms + 1));
}

static bool daemon_runs(const struct machine *m)
{
	return m->is_up && !m->is_daemon_dead && !m->is_kernel_hung;
}

/* ---- fs/dlm ---- */

static uint64_t join_of(const struct machine *m, const struct lockspace *ls, uint32_t n)
{
	uint64_t version = n == m->member.self ? ls->entry.join_version : 0;

	for (uint32_t i = 0; i < input.node[n].count; i++)
		if (input.node[n].entry[i].key == ls->entry.key)
			version = input.node[n].entry[i].join_version;
	return (uint64_t)input.node[n].epoch << 32 | version;
}

/* The kernel ignores release_recover for a node that is added again in the same start. */
static void remove_member(struct machine *m, struct kernel_space *space, uint32_t n,
			  const struct control_effect *effect)
{
	bool is_replayed = effect->lockspace->withdrawn & ~effect->added & hb_bit(n);
	bool has_failed = space->member[n] >> 32 != input.node[n].epoch;

	require(!is_replayed || m->control.can_recover, "the kernel has no release_recover");
	require(is_replayed || has_failed || space->dirty[n] != space->member[n],
		"the journal of a withdrawn node is not replayed");
	sim->replays += is_replayed;
	space->removed |= hb_bit(n) & ~effect->added;
	space->replayed |= is_replayed ? hb_bit(n) : 0;
	space->member[n] = 0;
}

static void start(struct machine *m, uint32_t s, const struct control_effect *effect)
{
	struct kernel_space *space = &m->space[s];

	CM_ASSERT(effect->lockspace);
	require(!space->is_running, "a running lockspace was started");
	for (uint32_t n = 0; n < MACHINES; n++)
		require(!(space->replayed & effect->added & hb_bit(n)) ||
			space->dirty[n] >> 32 != input.node[n].epoch,
			"a rejoin discards the replay of a journal");
	space->removed &= ~effect->added;
	space->replayed &= ~effect->added;
	require(effect->lockspace->former == space->removed &&
		effect->lockspace->former_withdrawn == space->replayed,
		"a start does not repeat the earlier removals");
	for (uint32_t n = 0; n < MACHINES; n++) {
		if (effect->removed & hb_bit(n))
			remove_member(m, space, n, effect);
		if (effect->added & hb_bit(n) && !space->member[n])
			space->member[n] = join_of(m, effect->lockspace, n);
		if (!space->member[n])
			continue;
		require(m->connected & hb_bit(n), "a member has no comms entry");
		require(space->member[n] == join_of(m, effect->lockspace, n),
			"the kernel keeps a member that has left");
	}
	EACH_MACHINE(other) {
		const struct kernel_space *theirs = &other->space[s];

		if (!other->is_up || !theirs->is_joined)
			continue;
		require(space->member[other->member.self], "recovery without a live lock holder");
		if (!theirs->is_running)
			continue;
		require(theirs->started_at > space->stopped_at, "start before all had stopped");
		require(!memcmp(theirs->member, space->member, sizeof(space->member)),
			"nodes run a lockspace with different members");
	}
	space->is_running = true;
	space->started_at = ++sim->events;
	space->applied_ms = after_delay() + STEP_MS;
	sim->starts++;
}

static void confirm_starts(struct machine *m)
{
	for (uint32_t s = 0; s < SPACES; s++) {
		struct kernel_space *space = &m->space[s];

		if (!space->is_running || sim->now_ms < space->applied_ms || m->is_recovery_stalled)
			continue;
		space->removed = space->replayed = 0;
		control_confirm_start(&m->control, control_find(&m->control, space_names[s]));
	}
}

static void apply(void *ctx, const struct control_effect *effect)
{
	struct machine *m = ctx;
	uint32_t s = effect->lockspace && effect->lockspace->name[0] == '1';

	switch (effect->action) {
	case CONTROL_CONNECT:
		require(!(m->connected & hb_bit(effect->node)), "a comms entry outlived its node");
		m->connected |= hb_bit(effect->node);
		break;
	case CONTROL_DISCONNECT:
		for (s = 0; s < SPACES; s++)
			require(!m->space[s].is_running || !m->space[s].member[effect->node],
				"a member of a running lockspace was disconnected");
		m->connected &= ~hb_bit(effect->node);
		break;
	case CONTROL_STOP:
		m->space[s].is_running = false;
		m->space[s].stopped_at = ++sim->events;
		break;
	case CONTROL_START:
		start(m, s, effect);
		break;
	case CONTROL_JOINED:
		m->space[s].is_joined = true;
		break;
	case CONTROL_RELEASED:
		EACH_MACHINE(other)
			require(!other->is_up || !other->space[s].is_running ||
				!other->space[s].member[m->member.self], "released while in use");
		m->space[s] = (struct kernel_space){ 0 };
		break;
	case CONTROL_FENCE:
		o2cb_member_fence(&m->member, O2CB_REQUESTED);
		break;
	case CONTROL_REFUSED:
		m->space[s] = (struct kernel_space){ .was_refused = true };
		break;
	}
}

/* ---- the daemon ---- */

static void send_all(struct machine *m)
{
	uint32_t from = (uint32_t)(m - sim->machine);

	for (uint32_t to = 0; to < MACHINES && packet_count < PACKETS; to++) {
		struct packet *packet = &packets[packet_count];

		if (to == from || (sim->side >> to ^ sim->side >> from) & 1 ||
		    sim_random(100) < sim->loss_percent)
			continue;
		*packet = (struct packet){ .due_ms = after_delay(), .from = from, .to = to };
		packet->datagram = o2cb_exchange_datagram(&m->exchange, &m->member, to,
							  sim->now_ms);
		memcpy(packet->payload, packet->datagram.payload, packet->datagram.payload_bytes);
		packet_count++;
	}
}

static void step_control(struct machine *m)
{
	confirm_starts(m);
	while (m->member.phase == O2CB_MEMBER) {
		m->was_member = true;
		control_input_read(&input, &m->exchange, &m->member);
		control_step(&m->control, &input);
		if (!control_publish(&m->control, &m->exchange.own))
			break;
	}
	send_all(m);
}

static void deliver(void)
{
	for (uint32_t i = packet_count; i--;) {
		struct packet packet = packets[i];
		struct machine *m = &sim->machine[packet.to];

		if (packet.due_ms > sim->now_ms)
			continue;
		packets[i] = packets[--packet_count];
		packet.datagram.payload = packet.payload;
		/* The main thread does not see every version. */
		if (daemon_runs(m) &&
		    o2cb_exchange_receive(&m->exchange, &m->member, packet.from,
					  &packet.datagram) && (!sim->delay_ms || sim_random(2)))
			step_control(m);
	}
}

static void step_io(struct machine *m, uint32_t r)
{
	struct hb_header header = { .id = 1, .index = r, .count = REGIONS };
	struct disk_io *io = &m->io[r];
	uint64_t start_ms = io->sample.start_ms;

	if (io->stage == IO_IDLE) {
		io->sample.start_ms = sim->now_ms;
		io->stage = IO_READING;
	} else if (io->stage == IO_READ) {
		io->sample.end_ms = sim->now_ms;
		o2cb_member_read(&m->member, &header, &io->sample);
		o2cb_group_update(&m->group[r], &m->member, m->member.region[r].pulse, start_ms);
		io->stage = o2cb_member_record(&m->member, sim->now_ms, &io->record) ? IO_WRITING :
										       IO_IDLE;
	} else if (m->failed_regions & hb_bit(r)) {
		io->stage = IO_IDLE;
	} else if (io->stage == IO_READING) {
		io->sample = sim->disk[r];
		io->sample.start_ms = start_ms;
		io->stage = IO_READ;
	} else {
		sim->disk[r].record[m->member.self] = io->record;
		sim->disk[r].digest[m->member.self]++;
		io->stage = IO_IDLE;
	}
	io->due_ms = io->stage == IO_IDLE ? sim->now_ms + O2CB_TICK_MS : after_delay();
}

static void tick(struct machine *m)
{
	m->tick_ms = sim->now_ms + O2CB_TICK_MS;
	o2cb_member_tick(&m->member, sim->now_ms);
	if (m->member.phase == O2CB_LEFT || m->member.phase == O2CB_REFUSED) {
		m->watchdog_ms = 0;
		m->stopped_regions = ~0u;
	} else if (m->member.phase >= O2CB_STARTING && m->member.phase != O2CB_FENCING) {
		m->watchdog_ms = sim->now_ms + m->member.times.watchdog_ms;
	}
	step_control(m);
}

void sim_kill_daemon(struct machine *m)
{
	if (daemon_runs(m) && m->watchdog_ms)
		m->watchdog_ms = sim->now_ms + m->member.times.watchdog_ms;
	m->is_daemon_dead = true;
}

/* ---- the machine ---- */

/* o2hb never fences here, as if it always negotiated more time. */
static void step_o2hb(struct machine *m, uint32_t r)
{
	struct disk_io *io = &m->io[r];
	bool is_wanted = m->watchdog_ms && !(m->stopped_regions & hb_bit(r));

	if (m->is_kernel_hung || m->failed_regions & hb_bit(r) || (!is_wanted && !io->generation) ||
	    sim->now_ms < io->beat_ms)
		return;
	if (!is_wanted || !io->generation)
		io->generation = is_wanted ? ++sim->events : 0;
	sim->disk[r].slot[m->member.self] = (struct hb_slot){ sim->now_ms / 1000, io->generation };
	io->beat_ms = sim->now_ms + HB_BEAT_MS;
}

static void step_machine(struct machine *m)
{
	if (m->resets_late && sim->now_ms + STEP_MS == m->watchdog_ms)
		sim_kill_daemon(m);
	if (m->watchdog_ms && sim->now_ms >= m->watchdog_ms && !m->is_watchdog_broken) {
		m->is_up = false;
		sim->resets++;
		return;
	}
	for (uint32_t r = 0; r < REGIONS; r++) {
		step_o2hb(m, r);
		while (daemon_runs(m) && m->io[r].due_ms <= sim->now_ms)
			step_io(m, r);
	}
	if (daemon_runs(m) && sim->now_ms >= m->tick_ms)
		tick(m);
	EACH_MACHINE(other)
		require(!other->is_up || !other->was_member || other->member.phase == O2CB_LEFT ||
			m->member.own.ended_epoch[other->member.self] < other->member.own.epoch,
			"a running node counts as fenced");
}

void sim_run(uint32_t ms)
{
	for (uint64_t end_ms = sim->now_ms + ms; sim->now_ms < end_ms && !sim->violation;) {
		sim->now_ms += STEP_MS;
		EACH_MACHINE(m)
			if (m->is_up)
				step_machine(m);
		deliver();
	}
}

void sim_init(uint64_t seed)
{
	memset(sim, 0, sizeof(*sim));
	sim->random = cm_hash64(seed, "", 1);
	sim->now_ms = 1000;
	packet_count = 0;
}

struct machine *sim_boot(uint32_t n)
{
	struct machine *m = &sim->machine[n];
	struct hb_record own = { .has_watchdog = true, .dead_ms = DEAD_MS };

	memset(m, 0, sizeof(*m));
	own.instance = own.boot_id = ++sim->events;
	o2cb_member_init(&m->member, n, &own);
	m->control = (struct control){ .self = n, .apply = apply, .ctx = m, .can_recover = true };
	m->is_up = true;
	m->tick_ms = sim->now_ms + sim_random(O2CB_TICK_MS);
	for (uint32_t r = 0; r < REGIONS; r++)
		m->io[r].due_ms = sim->now_ms + sim_random(O2CB_TICK_MS);
	return m;
}

void sim_join(struct machine *m, uint32_t space, uint64_t region_id)
{
	if (!daemon_runs(m) || m->member.phase != O2CB_MEMBER || m->space[space].exists)
		return;
	m->space[space] = (struct kernel_space){ .exists = true, .stopped_at = ++sim->events };
	require(!control_join(&m->control, space_names[space], region_id), "a join failed");
	step_control(m);
}

void sim_leave(struct machine *m, uint32_t space)
{
	if (!daemon_runs(m) || !m->space[space].is_joined)
		return;
	m->space[space].is_joined = false;
	require(!control_leave(&m->control, space_names[space], false), "a leave failed");
	step_control(m);
}

void sim_withdraw(struct machine *m, uint32_t space)
{
	if (!daemon_runs(m) || !m->space[space].is_joined || !m->control.can_recover)
		return;
	m->space[space].is_joined = false;
	EACH_MACHINE(other)
		other->space[space].dirty[m->member.self] = m->space[space].member[m->member.self];
	require(!control_leave(&m->control, space_names[space], true), "a withdrawal failed");
	step_control(m);
}

bool sim_runs_on(uint32_t space, uint32_t machines)
{
	for (uint32_t i = 0; i < MACHINES; i++) {
		const struct machine *m = &sim->machine[i];

		for (uint32_t n = 0; machines & hb_bit(i) && n < MACHINES; n++)
			if (!m->is_up || !m->space[space].is_running ||
			    !m->space[space].member[n] != !(machines & hb_bit(n)))
				return false;
	}
	return !sim->violation;
}
