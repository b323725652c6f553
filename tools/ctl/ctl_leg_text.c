/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_leg_text.c - the line that status and the map show for each leg and separate log copy. */
#include <inttypes.h>
#include <stdarg.h>
#include <string.h>
#include <time.h>

#include "tools/ctl/ctl.h"

static void CM_PRINTF(2, 3) append(struct leg_text *line, const char *fmt, ...)
{
	size_t len = strlen(line->text);
	va_list args;

	va_start(args, fmt);
	(void)vsnprintf(line->text + len, sizeof(line->text) - len, fmt, args);
	va_end(args);
}

static void state_append(struct leg_text *line, const struct report_mirror *mirror,
			 const struct report_leg *leg)
{
	const struct report_leg *copy = report_log_copy_of(mirror, leg->nr);
	struct word when = date_text("%b %d %T", (int64_t)leg->since_s);

	append(line, "%s", report_leg_state_word(leg));
	if (leg->since_s && *when.text)
		append(line, " since %s", when.text);
	if (leg->cause && leg->condition == LEG_FAILED)
		append(line, " (%s)", leg_cause_name(leg->cause));
	if (copy == leg)
		return;
	if (leg->needs_full_copy)
		append(line, ", needs a full copy");
	else if (leg->condition != LEG_CURRENT)
		append(line, ", %s %s", size_text(leg->missed_bytes).text,
		       report_leg_is_out(leg) ? "missed" : "left");
	if (copy)
		append(line, ", with log copy");
	if (copy && *copy->disks && strcmp(copy->disks, leg->disks) != 0)
		append(line, " on %s", copy->disks);
}

static void reads_append(struct leg_text *line, const struct report_leg *leg)
{
	append(line, "%sreads %" PRIu64, leg->has_state ? "; " : "", leg->reads);
	if (leg->timed_reads)
		append(line, ", latency %.2f ms",
		       (double)leg->timed_read_us / (double)leg->timed_reads / 1000);
	if (leg->is_slow)
		append(line, ", slow (lately %.2f ms)", (double)leg->recent_read_us / 1000);
	append(line, ", errors %" PRIu64, leg->read_errors + leg->write_errors);
	if (leg->rewrites)
		append(line, ", rewrites %" PRIu64, leg->rewrites);
	if (strcmp(leg->read_policy, "normal") != 0)
		append(line, ", %s", leg->read_policy);
}

struct leg_text leg_text(const struct report_mirror *mirror, const struct report_leg *leg,
			 bool with_reads)
{
	struct leg_text line = { "" };

	with_reads = with_reads && *leg->read_policy;
	if (leg->has_state || with_reads)
		append(&line, "%s: ", report_leg_label(mirror, leg).text);
	if (leg->has_state)
		state_append(&line, mirror, leg);
	if (with_reads)
		reads_append(&line, leg);
	return line;
}

void print_legs(const struct screen *screen, unsigned int indent,
		const struct report_mirror *mirror, bool with_reads)
{
	REPORT_EACH_LEG(leg, mirror)
		screen_note(screen, indent, report_leg_is_out(leg) ? INK_BAD :
			    leg->condition == LEG_CURRENT ? INK_PLAIN : INK_BUSY, "%s",
			    leg_text(mirror, leg, with_reads).text);
}
