/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_leg.c - leg offline and leg online. Every mirror is checked before any is changed. */
#include <errno.h>
#include <glob.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>

#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/paths.h"
#include "tools/ctl/ctl.h"

#define CLVMD_TIMEOUT_S 2

struct selection {
	const struct report *report;
	uint32_t legs[REPORT_MIRRORS_MAX];	/* a mask for each mirror */
	unsigned int match_count;
	char other_user[REPORT_NAME_BYTES];	/* a device on the PVs that is not selected */
};

/* ---- from PVs to legs ---- */

static bool is_match(const struct report_mirror *mirror, const struct report_leg *leg,
		     const char *word)
{
	char device[24];

	(void)snprintf(device, sizeof(device), "%u:%u", leg->major, leg->minor);
	return !strcmp(word, device) || !strcmp(word, report_leg_lv(mirror, leg).text);
}

/* @word names a sub-LV, as VG/LV or MAJOR:MINOR. Returns whether a mirror has it. */
static bool sub_lv_select(struct selection *selection, const char *word)
{
	for (uint32_t i = 0; i < selection->report->mirror_count; i++) {
		const struct report_mirror *mirror = &selection->report->mirror[i];

		REPORT_EACH_LEG(leg, mirror) {
			const struct report_leg *copy = report_log_copy_of(mirror, leg->nr);

			if (!is_match(mirror, leg, word) && !(copy && is_match(mirror, copy, word)))
				continue;
			selection->legs[i] |= leg_bit(leg->nr);
			selection->match_count++;
			return true;
		}
	}
	return false;
}

/* Through sysfs, because the PV may hang. */
static void pv_select(struct selection *selection, dev_t pv)
{
	char pattern[64], device[24];
	glob_t holders;

	(void)snprintf(pattern, sizeof(pattern), "/sys/dev/block/%u:%u/holders/*", major(pv),
		       minor(pv));
	if (glob(pattern, 0, NULL, &holders))
		return;
	for (size_t i = 0; i < holders.gl_pathc; i++) {
		report_sysfs_line(device, sizeof(device), "%s/dev", holders.gl_pathv[i]);
		if (!sub_lv_select(selection, device))
			report_sysfs_line(selection->other_user, sizeof(selection->other_user),
					  "%s/dm/name", holders.gl_pathv[i]);
	}
	globfree(&holders);
}

static int legs_select(struct selection *selection, const char *list, struct cm_errmsg *err)
{
	char word[PATH_MAX];
	struct stat st;

	do {
		int len = (int)strcspn(list, ",");

		(void)snprintf(word, sizeof(word), "%.*s", len, list);
		list += len;
		if (!stat(word, &st) && S_ISBLK(st.st_mode)) {
			if (!sub_lv_select(selection, name_as_lv(word).text))
				pv_select(selection, st.st_rdev);
		} else if (!sub_lv_select(selection, word)) {
			cm_err_set(err, "\"%s\" is neither a block device nor a leg of an active "
				   "mirror, such as vg/data_mimage_1", word);
			return -ENOENT;
		}
	} while (*list++);
	return 0;
}

/* ---- checks ---- */

static const char *offline_obstacle(const struct report_mirror *mirror, uint32_t legs)
{
	uint32_t remaining = report_legs_in(mirror, LEG_CURRENT) & ~legs;

	if (!(remaining & (leg_bit(mirror->leg_count) - 1)))
		return "no current leg would remain";
	for_each_leg(nr, remaining)
		if (report_log_copy_of(mirror, nr))
			return NULL;
	return "no current log copy would remain; see lvconvert --mirrorlog mirrored";
}

const char *leg_change_obstacle(const struct report_mirror *mirror, uint32_t legs,
				enum leg_request request)
{
	if (mirror->is_core)
		return "it has a core log, and cannot run without a leg; see lvconvert --mirrorlog";
	if (mirror->log_format < 2)
		return "it uses log format 1, and cannot run without a leg; see cmirrorctl doctor";
	if (mirror->health == REPORT_HEALTH_NO_QUORUM)
		return "this node has no quorum";
	if (!mirror->has_leg_states || strcmp(mirror->state, "active") != 0)
		return "it is suspended or being activated; try again";
	if (mirror->has_unmerged)
		return "a node has left and is neither back nor fenced; see cmirrorctl status";
	if (request == LEG_REQUEST_OFFLINE)
		return offline_obstacle(mirror, legs);
	if (request != LEG_REQUEST_OVERWRITE && legs & report_legs_in(mirror, LEG_DIVERGED))
		return "the leg has diverged, and may hold writes that the current legs lack; to "
		       "discard them, add --overwrite";
	return NULL;
}

static int selection_check(const struct call *call, const struct selection *selection,
			   enum leg_request request, struct cm_errmsg *err)
{
	int r = 0;

	for (uint32_t i = 0; i < selection->report->mirror_count; i++) {
		const struct report_mirror *mirror = &selection->report->mirror[i];
		const char *obstacle = NULL;

		/* It has nothing offline, and must not keep the others from returning. */
		if (request != LEG_REQUEST_OFFLINE && mirror->log_format < 2 && !*call->names)
			continue;
		if (!mirror->size_bytes)
			obstacle = "its table is not known yet; try again";
		else if (selection->legs[i])
			obstacle = leg_change_obstacle(mirror, selection->legs[i], request);
		else if (*call->names)
			obstacle = "it has no leg or log copy there";
		if (obstacle) {
			fprintf(stderr, "cmirrorctl: %s: %s\n", mirror->name, obstacle);
			cm_err_set(err, "nothing was changed");
			r = -EBUSY;
		}
	}
	if (r || selection->match_count)
		return r;
	cm_err_set(err, "no mirror that is active on this node uses %s; see cmirrorctl status",
		   call->devices);
	return -ENOENT;
}

/* ---- the change ---- */

static int mirror_change(const struct call *call, const struct report_mirror *mirror, uint32_t legs,
			 enum leg_request request, struct cm_errmsg *err)
{
	uint32_t offline = report_legs_in(mirror, LEG_OFFLINE) |
			   report_legs_in(mirror, LEG_DIVERGED);
	uint32_t timeout_ms = (uint32_t)call->timeout_s * 1000;
	int r = 0;

	/* Sent even if they are offline, since an interrupted attempt may not be committed yet. */
	if (request == LEG_REQUEST_OFFLINE)
		r = legs_ctl_offline(call->socket, mirror->uuid, legs, timeout_ms, err);
	else if (legs & offline)
		r = legs_ctl_online(call->socket, mirror->uuid, legs & offline, timeout_ms, err);
	if (r)
		return r;
	for_each_leg(nr, legs)
		printf("%s: %s %s.\n", mirror->name,
		       report_leg_label(mirror, report_leg_by_nr(mirror, nr)).text,
		       request == LEG_REQUEST_OFFLINE ? "is offline on all nodes" :
		       offline & leg_bit(nr) ? "is online, and returns when all nodes reach it" :
					       "was not offline");
	return 0;
}

/* The administrator is about to switch the array off. */
static void other_users_warn(const struct selection *selection)
{
	struct reply reply = { .count = 0 };
	struct cm_errmsg ignored;
	int r = reply_ask(&reply, CLVMD_SOCKET, "status", CLVMD_TIMEOUT_S, &ignored);

	if (*selection->other_user)
		fprintf(stderr, "WARNING: other devices, such as %s, still use that storage.\n",
			selection->other_user);
	for (size_t i = 0; !r && i < reply.count; i++) {
		const struct object *mirror = &reply.object[i];

		if (object_is(mirror, "mirror") && !object_number(mirror, "active") &&
		    *object_get(mirror, "nodes"))
			fprintf(stderr, "WARNING: %s/%s is active only on other nodes (%s). If it "
				"uses that storage, repeat the command there.\n",
				object_get(mirror, "vg"), object_get(mirror, "lv"),
				object_get(mirror, "nodes"));
	}
	reply_free(&reply);
}

static int request_run(const struct call *call, enum leg_request request, struct cm_errmsg *err)
{
	struct report report;
	struct selection selection = { .report = &report };
	int r = call_report_settled(call, &report, err);

	if (r)
		return r;
	r = legs_select(&selection, call->devices, err);
	if (!r)
		r = selection_check(call, &selection, request, err);
	for (uint32_t i = 0; !r && i < report.mirror_count; i++) {
		if (selection.legs[i])
			r = mirror_change(call, &report.mirror[i], selection.legs[i], request, err);
		(void)fflush(stdout);
		if (r)
			cm_err_wrap(err, "stopped at %s", report.mirror[i].name);
	}
	if (!r && request == LEG_REQUEST_OFFLINE && !*call->names)
		other_users_warn(&selection);
	report_free(&report);
	return r;
}

int verb_leg_offline(const struct call *call, struct cm_errmsg *err)
{
	return request_run(call, LEG_REQUEST_OFFLINE, err);
}

int verb_leg_online(const struct call *call, struct cm_errmsg *err)
{
	return request_run(call, call->overwrites ? LEG_REQUEST_OVERWRITE : LEG_REQUEST_ONLINE,
			   err);
}
