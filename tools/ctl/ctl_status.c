/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_status.c - the table of status: a line for each mirror, and below it what is amiss. */
#include <string.h>

#include "lib/daemon/scrub_summary.h"
#include "lib/report/advice.h"
#include "lib/report/findings.h"
#include "tools/ctl/ctl.h"

#define INDENT	4u

#define each_member(member, mirror) \
	for (const struct report_member *member = (mirror)->member; \
	     member < (mirror)->member + (mirror)->member_count; member++)

static void append(char *text, size_t size, const char *between, const char *word)
{
	size_t len = strlen(text);

	(void)snprintf(text + len, size - len, "%s%s", len ? between : "", word);
}

static void head_print(const struct screen *screen, const struct report *report)
{
	char nodes[REPORT_NODES_MAX * 12] = "", id[12];

	for (uint32_t i = 0; i < report->node_count; i++) {
		(void)snprintf(id, sizeof(id), "%u", report->node[i].nodeid);
		if (report->node[i].state == REPORT_NODE_UP)
			append(nodes, sizeof(nodes), ",", id);
	}
	screen_note(screen, 0, report->is_quorate && report->has_fencing ? INK_PLAIN : INK_BAD,
		    "cmirrord %s on %s (node %u): %s, nodes %s, fencing %s, %s", report->version,
		    report->node_name, report->nodeid,
		    !strcmp(report->provider, "local") ? "no cluster" :
		    !report->is_quorate ? "NO QUORUM" :
		    report->is_usable ? "quorate" : "quorate, settling",
		    nodes, report->has_fencing ? "on" : "OFF",
		    report->has_module ? "module" : "no module");
	if (*report->warning)
		screen_note(screen, 0, INK_BAD, "WARNING: %s", report->warning);
	if (report->lacks_clvmd)
		screen_note(screen, 0, INK_BAD, "WARNING: " CLVMD_DOWN_TEXT);
	if (report->orphan_count)
		screen_note(screen, 0, INK_BAD,
			    "WARNING: %u %s of a previous cmirrord %s not come back yet",
			    report->orphan_count, report->orphan_count == 1 ? "mirror" : "mirrors",
			    report->orphan_count == 1 ? "has" : "have");
}

/* ---- below a mirror ---- */

void resync_text(const struct report_mirror *mirror, char *text, size_t size)
{
	uint64_t left_bytes = report_left_bytes(mirror);
	char part[96];

	*text = 0;
	(void)snprintf(part, sizeof(part), "%s to copy", size_text(left_bytes).text);
	if (left_bytes)
		append(text, size, "", part);
	(void)snprintf(part, sizeof(part), "%s at %s/s", time_text(mirror->left_s).text,
		       size_text(mirror->copy_bytes_s).text);
	if (mirror->left_s && !mirror->is_paused)
		append(text, size, ": ", part);
	(void)snprintf(part, sizeof(part), "resync is limited to %s/s",
		       size_text(mirror->limit_bytes_s).text);
	if (mirror->limit_bytes_s)
		append(text, size, "; ", part);
	if (mirror->is_paused)
		append(text, size, "; ", "paused until: cmirrorctl resync resume");
}

static void legs_note(const struct screen *screen, const struct report_mirror *mirror)
{
	for (const struct report_leg *leg = mirror->leg; leg < mirror->leg + mirror->leg_count;
	     leg++)
		if (leg->health > REPORT_LEG_OK && !report_leg_is_out(leg))
			screen_note(screen, INDENT, INK_BAD, "WARNING: leg %s%s%s: %s here",
				    leg->name, *leg->disks ? " on " : "", leg->disks,
				    report_leg_health_word(leg->health));
}

static void reads_note(const struct screen *screen, const struct report_mirror *mirror)
{
	bool has_policy = false;

	REPORT_EACH_LEG(leg, mirror)
		has_policy |= *leg->read_policy && strcmp(leg->read_policy, "normal");
	if (has_policy && !mirror->is_balancing)
		screen_note(screen, INDENT, INK_PLAIN, "the read policy is not in effect: see "
			    "READS in dm-log-cmirror(4)");
}

/* Who has the same trouble shares a line. */
static void members_note(const struct screen *screen, const struct report_mirror *mirror)
{
	char lost[1024] = "", log[1024] = "";

	each_member(member, mirror) {
		if (member->state == REPORT_MEMBER_LOST)
			append(lost, sizeof(lost), ", ", member->name);
		if (member->is_log_failed)
			append(log, sizeof(log), ", ", member->name);
	}
	if (*lost && !*mirror->wait_cause)
		screen_note(screen, INDENT, INK_BAD,
			    "%s left the membership: the resync waits until it is back or "
			    "fenced", lost);
	if (*log)
		screen_note(screen, INDENT, INK_BAD, "WARNING: the log device failed on %s: "
			    "restore its path, or: lvconvert --repair %s", log, mirror->name);
}

static void advice_print(const struct screen *screen, const struct report *report,
			 const struct report_mirror *mirror)
{
	struct advice_list list;

	advice_collect(report, mirror, &list);
	for (uint32_t i = 0; i < list.count; i++) {
		screen_note(screen, INDENT, list.at[i].is_critical ? INK_BAD : INK_BUSY,
			    "WARNING: %s", list.at[i].text);
		screen_note(screen, INDENT + 2, INK_PLAIN, "-> %s", list.at[i].remedy);
	}
}

static void scrub_note(const struct screen *screen, const struct report_mirror *mirror)
{
	struct scrub_summary scrub;

	scrub_summary_get(mirror->name, &scrub);
	if (*scrub.text)
		screen_note(screen, INDENT, scrub_has_damage(&scrub) ? INK_BAD : INK_PLAIN,
			    "scrub: %s", scrub.text);
}

static void notes_print(const struct screen *screen, const struct report *report,
			const struct report_mirror *mirror)
{
	char text[256];

	resync_text(mirror, text, sizeof(text));
	screen_note(screen, INDENT, mirror->is_paused ? INK_BUSY : INK_PLAIN, "%s", text);
	if (*mirror->why)
		screen_note(screen, INDENT, INK_BUSY, "%s: %s", mirror->state, mirror->why);
	for (size_t i = 0; i < CM_ARRAY_COUNT(mirror->warning); i++)
		if (*mirror->warning[i])
			screen_note(screen, INDENT, INK_BAD, "WARNING: %s", mirror->warning[i]);
	print_legs(screen, INDENT, mirror, true);
	reads_note(screen, mirror);
	scrub_note(screen, mirror);
	advice_print(screen, report, mirror);
	legs_note(screen, mirror);
	members_note(screen, mirror);
	if (!*mirror->wait_cause || !strcmp(mirror->wait_cause, "paused") ||
	    (report_is_degraded(mirror) && !strcmp(mirror->wait_cause, "leg-failed")))
		return;
	screen_note(screen, INDENT, INK_BAD, "recovery waits: %s", mirror->wait_reason);
	screen_note(screen, INDENT + 2, INK_PLAIN, "-> %s", mirror->wait_remedy);
}

/* ---- the table ---- */

static void members_print(const struct screen *screen, const struct report_mirror *mirror)
{
	static const char *const mark[] = {
		[REPORT_MEMBER_LOST] = "(lost)", [REPORT_MEMBER_LEG_FAILED] = "(leg)",
		[REPORT_MEMBER_LOG_FAILED] = "(log)", [REPORT_MEMBER_NEEDS_RESUME] = "(resume)",
		[REPORT_MEMBER_JOINING] = "(joining)", [REPORT_MEMBER_ACTIVE] = "",
	};

	each_member(member, mirror) {
		fputc(' ', screen->out);
		screen_ink(screen, member->state <= REPORT_MEMBER_LOG_FAILED ? INK_BAD : INK_PLAIN,
			   "%u%s", member->nodeid, mark[member->state]);
	}
}

void print_health(const struct screen *screen, enum report_health health, int width)
{
	screen_ink(screen, health == REPORT_HEALTH_IN_SYNC ? INK_GOOD :
			   health <= REPORT_HEALTH_STOPPED ? INK_BUSY : INK_BAD,
		   "%-*s", width, report_health_word(health));
}

static void row_print(const struct screen *screen, const struct report_mirror *mirror, int width)
{
	char sync[16] = "-", coordinator[12] = "-";

	if (mirror->is_sync_known)
		(void)snprintf(sync, sizeof(sync), "%.2f%%", report_sync_percent(mirror));
	if (mirror->coordinator)
		(void)snprintf(coordinator, sizeof(coordinator), "%u", mirror->coordinator);
	fprintf(screen->out, "%-*s  %8s  %-4s  ", width, mirror->name,
		mirror->size_bytes ? size_text(mirror->size_bytes).text : "-",
		mirror->is_core ? "core" : "disk");
	print_health(screen, mirror->health, 10);
	fprintf(screen->out, "  %7s  %5s ", sync, coordinator);
	members_print(screen, mirror);
	fputc('\n', screen->out);
}

static bool runs_stock(const struct report *report, uint32_t nodeid)
{
	for (uint32_t i = 0; i < report->mirror_count; i++)
		each_member(member, &report->mirror[i])
			if (member->nodeid == nodeid && member->client == REPORT_CLIENT_STOCK)
				return true;
	return false;
}

void print_stock(const struct screen *screen, const struct report *report)
{
	unsigned long long requests = 0;
	bool is_synced = true;
	char nodes[1024] = "";

	for (uint32_t i = 0; i < report->node_count; i++)
		if (runs_stock(report, report->node[i].nodeid))
			append(nodes, sizeof(nodes), ", ", report->node[i].name);
	for (uint32_t i = 0; i < report->mirror_count; i++) {
		requests += report->mirror[i].counts.requests;
		is_synced &= report->mirror[i].health != REPORT_HEALTH_RESYNCING;
	}
	if (!*nodes)
		return;
	fputc('\n', screen->out);
	screen_note(screen, 0, INK_PLAIN, "No kernel module on %s: reads and first writes wait for "
		    "cmirrord (%llu requests here so far)%s; see dm-log-cmirror(4).", nodes,
		    requests, is_synced ? "" : ", and writes are slow until the resync ends");
}

static void alarm_print(const struct screen *screen, unsigned int indent, const struct alarm *alarm)
{
	bool is_critical = finding_severity(finding_of_alarm(alarm->kind)) == SEVERITY_CRITICAL;

	screen_note(screen, indent, is_critical ? INK_BAD : INK_BUSY, "WARNING: %s: %s", alarm->lv,
		    alarm->text);
	screen_note(screen, indent + 2, INK_PLAIN, "-> %s", alarm->remedy);
}

static void mirrors_print(const struct screen *screen, const struct report *report)
{
	int width = (int)strlen("MIRROR");

	for (uint32_t i = 0; i < report->mirror_count; i++)
		if ((int)strlen(report->mirror[i].name) > width)
			width = (int)strlen(report->mirror[i].name);
	fputc('\n', screen->out);
	screen_ink(screen, INK_HEAD, "%-*s  %8s  %-4s  %-10s  %7s  %5s  %s", width, "MIRROR",
		   "SIZE", "LOG", "HEALTH", "SYNC", "COORD", "NODES");
	fputc('\n', screen->out);
	for (uint32_t i = 0; i < report->mirror_count; i++) {
		row_print(screen, &report->mirror[i], width);
		notes_print(screen, report, &report->mirror[i]);
		REPORT_EACH_ALARM(alarm, report, report->mirror[i].name)
			alarm_print(screen, INDENT, alarm);
	}
}

void print_status(const struct screen *screen, const struct report *report)
{
	head_print(screen, report);
	REPORT_EACH_ALARM(alarm, report, NULL)
		if (!report_alarm_mirror(report, alarm))
			alarm_print(screen, 0, alarm);
	if (report->mirror_count)
		mirrors_print(screen, report);
	else if (!report->alarm_count && !report->snapshot_count)
		fprintf(screen->out, "No clustered mirror is active on this node.\n");
	print_snapshots(screen, report);
	print_pools(screen, report);
}
