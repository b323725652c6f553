// SPDX-License-Identifier: GPL-2.0-only
/*
 * target_status.c - what user space sees and sets.
 *
 * The status and table lines are exactly dm-mirror's, because lvs and users' programs parse them.
 * Everything else about the legs is in /proc/cmirror.
 */
#include <linux/proc_fs.h>
#include <linux/seq_file.h>

#include "mirror/target.h"

#define PROC_NAME "cmirror"

static const char *const policy_name[] = {
	[READ_PREFERRED] = "preferred", [READ_NORMAL] = "normal",
	[READ_WRITEMOSTLY] = "writemostly",
};

static char leg_health(const struct target *target, u32 leg_nr)
{
	if (cmk_written(target->log) && !(cmk_writable(target->log) & BIT(leg_nr)))
		return 'D';
	return READ_ONCE(target->leg[leg_nr].has_read_error) ? 'R' : 'A';
}

static const char *state_name(const struct cmk_leg_states *states, u32 leg)
{
	if (!states->written)
		return "unknown";
	if (!(states->written & leg))
		return "failed";
	if (states->failed & leg)
		return "failing";
	if (states->readable & leg)
		return "current";
	return states->joining & leg ? "joining" : "rebuilding";
}

static void info_emit(struct target *target, char *result, unsigned int maxlen)
{
	struct cmk_log *log = target->log;
	unsigned int sz = 0, i;
	u64 synced;

	spin_lock_irq(&log->lock);
	synced = cmk_is_live(log) ? log->region_count - log->oos_count : 0;
	spin_unlock_irq(&log->lock);
	DMEMIT("%u ", target->leg_count);
	for (i = 0; i < target->leg_count; i++)
		DMEMIT("%s ", target->leg[i].dev->name);
	DMEMIT("%llu/%llu 1 ", synced, log->region_count);
	for (i = 0; i < target->leg_count; i++)
		DMEMIT("%c", leg_health(target, i));
	/* lvs knows only these words of dm-log-userspace. */
	if (log->page)
		DMEMIT(" 3 clustered-disk %s %c", log->dev_name,
		       READ_ONCE(log->log_failed) ? 'D' : 'A');
	else
		DMEMIT(" 1 clustered-core");
}

static unsigned int word_count(const char *text)
{
	unsigned int n = 1;

	for (; *text; text++)
		n += *text == ' ';
	return n;
}

static void table_emit(struct target *target, char *result, unsigned int maxlen)
{
	const struct cmk_log *log = target->log;
	unsigned int sz = 0, i;

	DMEMIT("%s %u %s %s ", log->page ? CMK_DISK_LOG : CMK_CORE_LOG, 1 + word_count(log->args),
	       log->uuid, log->args);
	DMEMIT("%u", target->leg_count);
	for (i = 0; i < target->leg_count; i++)
		DMEMIT(" %s %llu", target->leg[i].dev->name, target->leg[i].offset);
	DMEMIT(" 1 handle_errors");
}

void cmk_target_status(struct dm_target *ti, status_type_t type, unsigned int flags, char *result,
		       unsigned int maxlen)
{
	if (type == STATUSTYPE_INFO)
		info_emit(ti->private, result, maxlen);
	else if (type == STATUSTYPE_TABLE)
		table_emit(ti->private, result, maxlen);
	else
		*result = '\0';
}

/* "read_policy POLICY...", one for each leg. */
static int read_policy_set(struct target *target, unsigned int argc, char **argv)
{
	u32 i, count = target->leg_count;
	int policy[TARGET_LEGS_MAX];

	if (argc != count + 1) {
		DMERR("read_policy takes one policy for each leg");
		return -EINVAL;
	}
	for (i = 0; i < count; i++) {
		policy[i] = match_string(policy_name, ARRAY_SIZE(policy_name), argv[i + 1]);
		if (policy[i] < 0) {
			DMERR("a read policy is preferred, normal or writemostly");
			return -EINVAL;
		}
	}
	for (i = 0; i < count; i++)
		WRITE_ONCE(target->leg[i].policy, policy[i]);
	return 0;
}

/* "bad_range LEG START RESULT" */
static int bad_range_resolve(struct target *target, unsigned int argc, char **argv)
{
	static const char *const results[] = {
		[RANGE_REWRITTEN] = "rewritten", [RANGE_READABLE] = "readable",
		[RANGE_FAILED] = "failed",
	};
	int r, result = argc == 4 ? match_string(results, ARRAY_SIZE(results), argv[3]) : -EINVAL;
	u64 start;
	u32 leg;

	if (result < 0 || kstrtou32(argv[1], 10, &leg) || leg >= target->leg_count ||
	    kstrtou64(argv[2], 10, &start)) {
		DMERR("bad_range takes a leg, a sector, and rewritten, readable or failed");
		return -EINVAL;
	}
	spin_lock_irq(&target->log->lock);
	r = cmk_leg_resolve_bad_range(&target->leg[leg], start, result);
	spin_unlock_irq(&target->log->lock);
	return r;
}

/* "copy_buffers 0|1" */
static int copy_buffers_set(struct target *target, unsigned int argc, char **argv)
{
	u8 value;

	if (argc != 2 || kstrtou8(argv[1], 10, &value) || value > 1) {
		DMERR("copy_buffers takes 0 or 1");
		return -EINVAL;
	}
	WRITE_ONCE(target->copies_buffers, value);
	return 0;
}

int cmk_target_message(struct dm_target *ti, unsigned int argc, char **argv, char *result,
		       unsigned int maxlen)
{
	if (!strcmp(argv[0], "read_policy"))
		return read_policy_set(ti->private, argc, argv);
	if (!strcmp(argv[0], "bad_range"))
		return bad_range_resolve(ti->private, argc, argv);
	if (!strcmp(argv[0], "copy_buffers"))
		return copy_buffers_set(ti->private, argc, argv);
	DMERR("the messages are read_policy, bad_range and copy_buffers");
	return -EINVAL;
}

static struct leg_stats stats_sum(const struct target_leg *leg)
{
	struct leg_stats sum = { 0 };
	int cpu;

	for_each_possible_cpu(cpu) {
		const struct leg_stats *stats = per_cpu_ptr(leg->stats, cpu);

		sum.reads += READ_ONCE(stats->reads);
		sum.timed_reads += READ_ONCE(stats->timed_reads);
		sum.timed_ns += READ_ONCE(stats->timed_ns);
		sum.writes += READ_ONCE(stats->writes);
		sum.write_jiffies += READ_ONCE(stats->write_jiffies);
	}
	return sum;
}

static void leg_show(struct seq_file *out, struct target *target, u32 leg_nr)
{
	const struct target_leg *leg = &target->leg[leg_nr];
	struct leg_stats stats = stats_sum(leg);
	u32 i;

	spin_lock_irq(&target->log->lock);
	seq_printf(out, "%s leg=%u device=%s health=%c policy=%s balanced=%d",
		   dm_table_device_name(target->ti->table), leg_nr, leg->dev->name,
		   leg_health(target, leg_nr), policy_name[READ_ONCE(leg->policy)],
		   cmk_may_balance(target->log));
	seq_printf(out, " state=%s", state_name(&target->log->states, BIT(leg_nr)));
	seq_printf(out, " copy_buffers=%d", READ_ONCE(target->copies_buffers));
	if (target->suspend == SUSPEND_INTERRUPTED)
		seq_puts(out, " needs_resume=1");
	seq_printf(out, " reads=%llu timed_reads=%llu timed_ns=%llu", stats.reads,
		   stats.timed_reads, stats.timed_ns);
	if (cmk_latency_is_recent(&leg->latency))
		seq_printf(out, " recent_us=%u slow=%d", READ_ONCE(leg->latency.recent_us),
			   leg_is_slow(leg));
	if (cmk_latency_is_newly_slow(&leg->latency))
		seq_puts(out, " newly_slow=1");
	seq_printf(out, " writes=%llu write_ms=%llu", stats.writes,
		   jiffies64_to_msecs(stats.write_jiffies));
	if (READ_ONCE(leg->write_latency.is_slow) && cmk_latency_is_recent(&leg->write_latency))
		seq_printf(out, " slow_write_us=%u", READ_ONCE(leg->write_latency.recent_us));
	seq_printf(out, " read_errors=%llu write_errors=%llu rewrites=%llu", leg->read_errors,
		   leg->write_errors, leg->rewrites);
	if (cmk_resync_unreadable_legs(target) & BIT(leg_nr))
		seq_printf(out, " resync_unreadable=%llu", target->unreadable_sector);
	for (i = 0; i < leg->bad_count; i++)
		seq_printf(out, " bad=%llu+%u", leg->bad[i].start, leg->bad[i].count);
	spin_unlock_irq(&target->log->lock);
	seq_putc(out, '\n');
}

static int proc_show(struct seq_file *out, void *unused)
{
	struct cmk_log *log;
	u32 i;

	mutex_lock(&cmk_mutex);
	list_for_each_entry(log, &cmk_logs, list) {
		struct target *target = cmk_target_of(log);

		if (READ_ONCE(log->state) == CMIRROR_NEW)	/* an inactive table */
			continue;
		for (i = 0; i < target->leg_count; i++)
			leg_show(out, target, i);
	}
	mutex_unlock(&cmk_mutex);
	return 0;
}

int cmk_proc_register(void)
{
	/* Root only: a reader takes the mutex that cmirrord's commands need. */
	return proc_create_single(PROC_NAME, 0400, NULL, proc_show) ? 0 : -ENOMEM;
}

void cmk_proc_unregister(void)
{
	remove_proc_entry(PROC_NAME, NULL);
}
