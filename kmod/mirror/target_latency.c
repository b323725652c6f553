// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_latency.c - the recent latency of each leg, and which legs are slow.
 *
 * Each timed read counts for or against its leg, so that one long read does not make a leg slow.
 * Nothing here takes a lock: a lost update only delays the verdict.
 */
#include "mirror/target.h"

#define TIMED_EVERY	16	/* reading the clock is slow on some machines */
#define SLOW_FACTOR	4
#define SLOW_MARGIN_US	200
#define PRESUMED_US	25000	/* at least, for a leg that is unmeasured or not preferred */
#define SCORE_SLOW	8	/* a slow read adds 2, and any other subtracts 1 */
#define LONG_US		1000
#define LONG_STREAK	8
#define SAMPLE_SHARE	32	/* a reader spends at most one part in so many on a slow leg */
#define SAMPLE_MAX	(60 * HZ)
#define CONFIRM_AFTER	(10 * HZ)
#define WRITE_MARGIN	(HZ / 2)	/* the slower of two healthy arrays has the whole queue */
#define BACKLOG_MIN	2	/* jiffies; any write can span one tick */
#define SIZE_SHIFT	8	/* each 128 KiB counts as one more read */

void cmk_latency_reset(struct leg_latency *latency)
{
	*latency = (struct leg_latency){ .sampled_at = jiffies };
}

void cmk_latency_start(struct target_io *io, struct target_leg *leg, bool is_sample)
{
	bool is_turn = this_cpu_inc_return(leg->stats->reads) % TIMED_EVERY == 1;

	io->start_ns = is_turn || is_sample || READ_ONCE(leg->latency.score) ? ktime_get_ns() : 0;
	io->start_jiffies = jiffies;
}

/* Without another leg to read, no read is slow. */
static u64 slow_limit_us(const struct target *target, u32 leg_nr)
{
	unsigned long others = cmk_readable(target->log) & ~BIT(leg_nr), nr;
	u32 best_us = U32_MAX;

	for_each_set_bit(nr, &others, TARGET_LEGS_MAX) {
		const struct target_leg *other = &target->leg[nr];
		u32 us = READ_ONCE(other->latency.recent_us);

		if (!us || READ_ONCE(other->policy) > READ_ONCE(target->leg[leg_nr].policy))
			us = max_t(u32, us, PRESUMED_US);
		if (!leg_is_slow(other))
			best_us = min(best_us, us);
	}
	return (u64)best_us * SLOW_FACTOR + SLOW_MARGIN_US;
}

static void score_update(struct leg_latency *latency, bool was_slow)
{
	int score = READ_ONCE(latency->score) + (was_slow ? 2 : -1);

	WRITE_ONCE(latency->score, clamp(score, 0, SCORE_SLOW));
	if (score <= 0 || score >= SCORE_SLOW)
		WRITE_ONCE(latency->is_slow, was_slow);
}

/* Behind writes that keep all legs busy, a read says nothing about its leg. */
static bool is_backlogged(const struct target *target, u32 total_us)
{
	unsigned long backlog = READ_ONCE(target->backlog);

	return usecs_to_jiffies(total_us) <= backlog &&
	       jiffies - READ_ONCE(target->backlog_at) <= 2 * backlog + HZ;
}

static void sample_add(struct target_io *io, struct leg_latency *latency, u32 total_us)
{
	u32 us = total_us / (1 + (bio_sectors(io->bio) >> SIZE_SHIFT)) + 1;
	u32 recent_us = READ_ONCE(latency->recent_us), streak = READ_ONCE(latency->long_streak);
	bool was_slow = leg_is_slow(&io->target->leg[io->read_leg]);
	bool is_late = us > slow_limit_us(io->target, io->read_leg) &&
		       (was_slow || !is_backlogged(io->target, total_us));

	/* One stall delays all reads in flight, and must count only once. */
	if (is_late && time_before(io->start_jiffies, READ_ONCE(latency->sampled_at)))
		return;
	score_update(latency, is_late);
	/* The history of a leg that has just changed says nothing about it. */
	if (!recent_us || was_slow != READ_ONCE(latency->is_slow)) {
		recent_us = us;
		WRITE_ONCE(latency->changed_at, jiffies);
		WRITE_ONCE(latency->is_confirmed, false);
	} else if (was_slow && is_late &&
		   jiffies - READ_ONCE(latency->changed_at) >= CONFIRM_AFTER) {
		WRITE_ONCE(latency->is_confirmed, true);
	}
	WRITE_ONCE(latency->recent_us, recent_us - recent_us / 8 + us / 8);
	WRITE_ONCE(latency->long_streak, us > LONG_US ? min_t(u32, streak + 1, LONG_STREAK) : 0);
	WRITE_ONCE(latency->sampled_at, jiffies);
	WRITE_ONCE(latency->pause,
		   min_t(u32, usecs_to_jiffies(total_us * SAMPLE_SHARE), SAMPLE_MAX));
}

void cmk_latency_end(struct target_io *io)
{
	struct target_leg *leg = &io->target->leg[io->read_leg];
	u64 ns;

	if (likely(!io->start_ns)) {
		/* At this pace the next timed read would be far off. */
		if (unlikely(jiffies - io->start_jiffies > HZ / 10) &&
		    !READ_ONCE(leg->latency.score))
			WRITE_ONCE(leg->latency.score, 1);
		return;
	}
	ns = ktime_get_ns() - io->start_ns;
	this_cpu_add(leg->stats->timed_ns, ns);
	this_cpu_inc(leg->stats->timed_reads);
	sample_add(io, &leg->latency,
		   min_t(u64, div_u64(ns, NSEC_PER_USEC), U32_MAX / SAMPLE_SHARE));
}

static void write_sample_add(const struct target_io *io, struct leg_latency *latency, u32 took,
			     u32 best)
{
	bool is_late = took > (u64)best * SLOW_FACTOR + WRITE_MARGIN;

	if (likely(!is_late && !READ_ONCE(latency->score)))
		return;
	if (is_late && time_before(io->sent_jiffies, READ_ONCE(latency->sampled_at)))
		return;
	score_update(latency, is_late);
	if (is_late)
		WRITE_ONCE(latency->recent_us, jiffies_to_usecs(min_t(u32, took, SAMPLE_MAX)));
	WRITE_ONCE(latency->sampled_at, jiffies);
}

/* All legs have had the same write, so they compare directly. */
void cmk_latency_write_end(struct target_io *io)
{
	unsigned long legs = io->reached_legs, nr;
	u32 best = U32_MAX;

	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX)
		best = min(best, io->took_jiffies[nr]);
	if (unlikely(legs && best >= BACKLOG_MIN)) {
		WRITE_ONCE(io->target->backlog, best);
		WRITE_ONCE(io->target->backlog_at, jiffies);
	}
	for_each_set_bit(nr, &legs, TARGET_LEGS_MAX) {
		struct target_leg *leg = &io->target->leg[nr];

		this_cpu_inc(leg->stats->writes);
		this_cpu_add(leg->stats->write_jiffies, io->took_jiffies[nr]);
		write_sample_add(io, &leg->write_latency, io->took_jiffies[nr], best);
	}
}

/* A slow leg may have recovered. Any other matters if a sequential run is stuck on a worse one. */
bool cmk_latency_claim_sample(struct target_leg *leg, const struct target_leg *chosen)
{
	struct leg_latency *latency = &leg->latency;
	unsigned long at, pause;

	if (likely(!leg_is_slow(leg) && READ_ONCE(chosen->latency.long_streak) < LONG_STREAK))
		return false;
	at = READ_ONCE(latency->sampled_at);
	pause = READ_ONCE(latency->pause) + (leg_is_slow(leg) ? 0 : HZ);
	return jiffies - at > pause && !atomic_read(&leg->reads_pending) &&
	       cmpxchg(&latency->sampled_at, at, jiffies) == at;
}

/* On a busy node, one burst of reads can make a healthy leg slow. Only later reads confirm it. */
bool cmk_latency_is_newly_slow(const struct leg_latency *latency)
{
	return READ_ONCE(latency->is_slow) && !READ_ONCE(latency->is_confirmed);
}

bool cmk_latency_is_recent(const struct leg_latency *latency)
{
	return jiffies - READ_ONCE(latency->sampled_at) < 3UL * SAMPLE_MAX;
}
