/* SPDX-License-Identifier: GPL-2.0-only */
/* advice.c - see advice.h. */
#include "lib/report/advice.h"

#include <stdio.h>

/* The kernel avoids a leg sooner. An array in another site alone should raise no warning. */
#define SLOW_FACTOR	10u
#define SLOW_MIN_US	5000u
#define NEWLY_SLOW_MIN_US 25000u	/* a busy node alone can delay a read by less */

#define SET(field, ...) ((void)snprintf(field, sizeof(field), __VA_ARGS__))

struct advice advice_of(enum finding_id id, const char *lv, const char *name)
{
	struct advice advice = { id, .is_critical = finding_severity(id) == SEVERITY_CRITICAL };

	SET(advice.remedy, "%s", finding_advice(id, lv, name).text);
	return advice;
}

static struct advice *advice_add(struct advice_list *list)
{
	CM_ASSERT(list->count < CM_ARRAY_COUNT(list->at));
	return &list->at[list->count++];
}

static void cut_off_advise(const struct report *report, const struct report_mirror *mirror,
			   struct advice *advice)
{
	struct report_label node = report_node_label(report, mirror->cut_off_node);

	*advice = advice_of(FINDING_CUT_OFF, NULL, node.text);
	advice->nodeid = mirror->cut_off_node;
	if (mirror->is_reserved_out) {
		SET(advice->text, "%s is excluded by a SCSI reservation, and holds its I/O",
		    node.text);
		SET(advice->remedy, "if %s is being fenced, reboot it; otherwise register its key "
		    "on all arrays again", node.text);
		return;
	}
	SET(advice->text, "%s cannot reach any current leg%s, and holds its I/O", node.text,
	    report_current_legs(mirror) > 1 ? " that it may continue with" : "");
}

static bool has_left(const struct report_mirror *mirror, uint32_t nodeid)
{
	for (uint32_t i = 0; i < mirror->member_count; i++)
		if (mirror->member[i].nodeid == nodeid)
			return mirror->member[i].state == REPORT_MEMBER_LOST;
	return true;
}

static void commit_advise(const struct report *report, const struct report_mirror *mirror,
			  struct advice *advice)
{
	struct report_label node = report_node_label(report, mirror->commit_waits_for);
	const char *cause = node.text;

	*advice = advice_of(FINDING_COMMIT_WAITING, NULL, node.text);
	advice->nodeid = mirror->commit_waits_for;
	if (!report->is_quorate) {
		cause = "quorum";
		SET(advice->remedy, "start more nodes of the cluster");
	} else if (!mirror->commit_waits_for) {
		cause = "the coordinator";
		SET(advice->remedy, "if this lasts, run cmirrorctl doctor on the coordinator");
	} else if (has_left(mirror, mirror->commit_waits_for)) {
		SET(advice->remedy, "start cmirrord on %s, or have it fenced",
		    node.text);
	}
	SET(advice->text, "the change of leg states waits for %s; writes to a failed leg are held "
	    "until it is committed", cause);
}

/* Returns false unless the array responds and refuses writes, which waiting does not cure. */
static bool refusal_advise(const struct report_mirror *mirror, const struct report_leg *leg,
			   struct advice *advice)
{
	static const struct {
		const char *fact, *action;
	} texts[LEG_CAUSE_END] = {
		[LEG_CAUSE_RESERVATION] = { "a SCSI reservation blocks writes to it",
			"check the reservation with sg_persist, and register every node's key" },
		[LEG_CAUSE_NO_SPACE] = { "its array is out of space",
			"add space to the array's thin pool" },
		[LEG_CAUSE_MEDIUM] = { "its array reports medium errors",
			"check the array's disks and the free space of its thin pool" },
		[LEG_CAUSE_REJECTED] = { "its array responds, but rejects writes",
			"check the kernel log, the array's free space and its write protection" },
	};
	enum leg_cause cause = leg->cause;

	/* A short outage looks like a rejection once, and some arrays reject with a plain EIO. */
	if (cause == LEG_CAUSE_REJECTED && leg->failures < 2 && !leg->unreached_by)
		return false;
	if (!texts[cause].fact && leg->failures > 2 && !leg->unreached_by)
		cause = LEG_CAUSE_REJECTED;
	if (!texts[cause].fact)
		return false;
	*advice = advice_of(FINDING_LEG_REFUSED, mirror->name, texts[cause].action);
	SET(advice->text, "%s has failed: %s", report_leg_label(mirror, leg).text,
	    texts[cause].fact);
	return true;
}

static void failed_advise(const struct report *report, const struct report_mirror *mirror,
			  const struct report_leg *leg, struct advice *advice)
{
	struct report_label label = report_leg_label(mirror, leg);

	if (refusal_advise(mirror, leg, advice))
		return;
	*advice = advice_of(FINDING_LEG_FAILED, mirror->name, NULL);
	if (!leg->unreached_by && leg->awaits_comparison) {
		SET(advice->text, "%s has failed, and responds again", label.text);
		SET(advice->remedy, "wait: it returns when clvmd has compared it with a current "
		    "leg, in case its array was restored from a snapshot");
		return;
	}
	if (!leg->unreached_by) {
		SET(advice->text, "%s has failed, and responds again", label.text);
		SET(advice->remedy, "wait: it returns by itself, after up to 2 minutes if it has "
		    "failed repeatedly");
		return;
	}
	/* Every node withholds a leg on which any of them has late writes. */
	if (leg->has_deadline) {
		SET(advice->text, "%s has failed, and has not yet worked for a minute on all "
		    "nodes (see cmirrorctl health --cluster)", label.text);
		return;
	}
	SET(advice->text, "%s has failed, and %s cannot reach it", label.text,
	    report_node_label(report, leg->unreached_by).text);
}

static void leg_advise(const struct report *report, const struct report_mirror *mirror,
		       const struct report_leg *leg, struct advice *advice)
{
	struct report_label label = report_leg_label(mirror, leg), lv = report_leg_lv(mirror, leg);

	if (leg->condition == LEG_FAILED) {
		failed_advise(report, mirror, leg, advice);
	} else if (leg->condition == LEG_OFFLINE) {
		*advice = advice_of(FINDING_LEG_OFFLINE, NULL, lv.text);
		SET(advice->text, "%s was taken offline", label.text);
	} else {
		*advice = advice_of(FINDING_LEG_DIVERGED, NULL, lv.text);
		SET(advice->text, "%s has diverged: it may hold writes that the current legs lack",
		    label.text);
	}
	advice->leg = leg;
	if (leg->nr < mirror->leg_count || leg->condition == LEG_OFFLINE)
		return;
	advice->id = FINDING_LOG_COPY_FAILED;
	advice->is_critical = finding_severity(advice->id) == SEVERITY_CRITICAL;
}

static void slow_advise(const struct report_mirror *mirror, const struct report_leg *leg,
			struct advice_list *list)
{
	uint64_t best_us = UINT64_MAX;
	uint64_t min_us = leg->is_newly_slow ? NEWLY_SLOW_MIN_US : SLOW_MIN_US;
	struct advice *advice;
	bool has_slow_reads;

	for (uint32_t i = 0; i < mirror->leg_count; i++)
		if (mirror->leg[i].condition == LEG_CURRENT &&
		    mirror->leg[i].recent_read_us < best_us)
			best_us = mirror->leg[i].recent_read_us;
	has_slow_reads = leg->is_slow && leg->recent_read_us >= min_us &&
			 leg->recent_read_us / SLOW_FACTOR >= best_us;
	if (!has_slow_reads && !leg->slow_write_us)
		return;
	advice = advice_add(list);
	*advice = advice_of(FINDING_LEG_SLOW, NULL, report_leg_lv(mirror, leg).text);
	advice->leg = leg;
	SET(advice->text, "%s is slow: its %s take %.0f ms", report_leg_label(mirror, leg).text,
	    has_slow_reads ? "reads" : "writes",
	    (double)(has_slow_reads ? leg->recent_read_us : leg->slow_write_us) / 1000);
}

void advice_collect(const struct report *report, const struct report_mirror *mirror,
		    struct advice_list *list)
{
	struct advice *advice;

	list->count = 0;
	if (mirror->cut_off_node)
		cut_off_advise(report, mirror, advice_add(list));
	if (report_is_commit_waiting(mirror))
		commit_advise(report, mirror, advice_add(list));
	if (mirror->needs_table && report_is_degraded(mirror)) {
		advice = advice_add(list);
		*advice = advice_of(FINDING_RELOAD_WAITING, NULL, NULL);
		SET(advice->text, "clvmd has yet to reload the table on this node");
	}
	REPORT_EACH_LEG(leg, mirror)
		if (report_leg_is_out(leg))
			leg_advise(report, mirror, leg, advice_add(list));
		else if (leg->is_slow || leg->slow_write_us)
			slow_advise(mirror, leg, list);
	if (mirror->is_witness_behind) {
		advice = advice_add(list);
		*advice = advice_of(FINDING_WITNESS, NULL, NULL);
		SET(advice->text, "this node cannot store the leg states in its witness file");
		if (report_is_commit_waiting(mirror))
			SET(advice->remedy, "fix its local disk: writes wait until some node can; "
			    "see cmirrorctl doctor");
	}
}
