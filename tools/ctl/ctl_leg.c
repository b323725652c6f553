/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_leg.c - leg offline and leg online. Every mirror is checked before any is changed. */
#include <errno.h>
#include <limits.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/device/pv_binding.h"
#include "lib/lvm/hung_devices.h"
#include "lib/metadata/pv_match.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/ctl/ctl_leg_remote.h"
#include "tools/ctl/ctl_pv_state.h"

#define HUNG_LVM_S 5	/* the PV may hang, and writers wait until its legs are offline */

struct selection {
	const struct call *call;
	struct report *report;			/* the mirrors that are active on this node */
	struct inventory inventory;		/* only the others get selected legs */
	uint32_t legs[REPORT_MIRRORS_MAX];	/* a mask for each mirror */
	unsigned int match_count;
	char other_user[REPORT_NAME_BYTES];	/* a device on the PVs that is not selected */
	const char *plain_lv;			/* on the PVs; another node may use it */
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
	char device[24];

	PATH_EACH(holder, "/sys/dev/block/%u:%u/holders/*", major(pv), minor(pv)) {
		report_sysfs_line(device, sizeof(device), "%s/dev", holder);
		if (!sub_lv_select(selection, device))
			report_sysfs_line(selection->other_user, sizeof(selection->other_user),
					  "%s/dm/name", holder);
	}
}

static bool is_named(const struct call *call, const struct inventory_mirror *mirror)
{
	for (char **name = call->names; *name; name++)
		if (!strcmp(name_as_lv(*name).text, mirror->name))
			return true;
	return false;
}

static bool sub_matches(const char *word, const struct mir *mir, const struct mir_sub *sub)
{
	struct name_lv name;

	(void)snprintf(name.text, sizeof(name.text), "%s/%s", mir->vg_name, sub->lv_name);
	return !strcmp(word, name.text) || pv_matches_sub(word, sub);
}

static uint32_t legs_matching(const struct inventory_mirror *mirror, const char *word)
{
	const struct mir *mir = mirror->mir;
	uint32_t legs = 0;

	for (uint32_t nr = 0; nr < mir->leg_count; nr++)
		if (sub_matches(word, mir, &mir->leg[nr]))
			legs |= leg_bit(nr);
	for_each_leg(nr, mirror->legs.set.logs)
		if (sub_matches(word, mir, &mir->log_copy[mirror->legs.copy[nr]]))
			legs |= leg_bit(nr);
	return legs;
}

/* A leg that returns by its own name shows that its PVs are back. */
static void offline_pvs_select(struct selection *selection, const struct inventory_mirror *mirror,
			       uint32_t legs)
{
	INVENTORY_EACH(pv, selection->inventory.pvs) {
		if (!pv_state_is_offline(pv))
			continue;
		for_each_leg(nr, legs & mirror->legs.set.images)
			pv->is_selected |= mir_sub_uses_pv(&mirror->mir->leg[nr], pv->id.pv_uuid);
	}
}

/* Returns whether @word names a PV or sub-LV in the metadata. */
static bool inventory_select(struct selection *selection, const char *word)
{
	const struct report *report = selection->report;
	bool is_known = false;
	struct stat st;

	INVENTORY_EACH(pv, selection->inventory.pvs) {
		if (!pv_matches(word, &pv->id))
			continue;
		is_known = pv->is_selected = true;
		selection->match_count += pv_state_is_offline(pv);
		selection->plain_lv = pv->plain_lv ?: selection->plain_lv;
		if (!stat(pv->id.pv_device, &st))
			pv_select(selection, st.st_rdev);
	}
	INVENTORY_EACH(mirror, selection->inventory.mirrors) {
		const char *log_uuid = mirror->mir->log_uuid;
		const struct report_mirror *local = report_mirror_find(report, log_uuid);
		uint32_t legs = legs_matching(mirror, word);

		if (strstr(word, "_mimage_"))
			offline_pvs_select(selection, mirror, legs);
		if (local)	/* its table may be older than the metadata */
			REPORT_EACH_LEG(leg, local)
				selection->legs[local - report->mirror] |= legs & leg_bit(leg->nr);
		else if (!*selection->call->names || is_named(selection->call, mirror))
			mirror->selected |= legs;
		else
			continue;
		is_known |= legs != 0;
		selection->match_count += legs != 0;
	}
	INVENTORY_EACH(store, selection->inventory.stores)
		store->selected |= !*selection->call->names &&
				   pv_matches_sub(word, &store->mir->self) &&
				   !mir_tags_have(store->mir->tag, MIR_TAG_INVALID);
	return is_known;
}

/* LVM knows no name for a PV that it cannot read, but clvmd remembers where it was. */
static void absent_pv_select(struct selection *selection, const char *word, dev_t dev)
{
	bool has_absent = false;
	struct pv_binding binding;

	INVENTORY_EACH(pv, selection->inventory.pvs) {
		if (!inventory_pv_is_absent(pv))
			continue;
		if (pv_binding_read(pv_key(pv->id.pv_uuid), &binding) && binding.dev == dev) {
			(void)inventory_select(selection, pv->id.pv_uuid);
			return;
		}
		has_absent = true;
	}
	if (has_absent)
		fprintf(stderr, "WARNING: %s is no readable PV, so only the mirrors that use it on "
			"this node are covered. Name it by its UUID or @tag.\n", word);
}

static int legs_select(struct selection *selection, const char *list, struct cm_errmsg *err)
{
	char word[PATH_MAX];
	struct stat st;

	do {
		int len = (int)strcspn(list, ",");
		bool is_known;

		(void)snprintf(word, sizeof(word), "%.*s", len, list);
		list += len;
		is_known = inventory_select(selection, word);
		if (!stat(word, &st) && S_ISBLK(st.st_mode)) {
			if (sub_lv_select(selection, name_as_lv(word).text))
				continue;
			pv_select(selection, st.st_rdev);
			if (!is_known)
				absent_pv_select(selection, word, st.st_rdev);
		} else if (!sub_lv_select(selection, word) && !is_known) {
			cm_err_set(err, "\"%s\" is neither a block device, the UUID or @tag of a "
				   "PV, nor a leg such as vg/data_mimage_1", word);
			return -ENOENT;
		}
	} while (*list++);
	return 0;
}

/* ---- checks ---- */

static const char *offline_obstacle(const struct report_mirror *mirror, uint32_t legs)
{
	return leg_offline_obstacle(report_legs_in(mirror, LEG_CURRENT) & ~legs,
				    leg_bit(mirror->leg_count) - 1,
				    mirror->is_core ? 0 : mirror->leg_set.logs);
}

const char *leg_change_obstacle(const struct report_mirror *mirror, uint32_t legs,
				enum leg_request request)
{
	if (mirror->health == REPORT_HEALTH_NO_QUORUM)
		return OBSTACLE_NO_QUORUM;
	if (!mirror->has_leg_states || strcmp(mirror->state, "active") != 0)
		return OBSTACLE_STOPPED;
	if (mirror->has_unmerged)
		return OBSTACLE_NODE_LOST;
	if (request == LEG_REQUEST_OFFLINE)
		return offline_obstacle(mirror, legs);
	if (request != LEG_REQUEST_OVERWRITE && legs & report_legs_in(mirror, LEG_DIVERGED))
		return OBSTACLE_DIVERGED;
	return NULL;
}

/* An inactive mirror does no I/O, so it stops the command only if it was named. */
static bool is_essential(const struct call *call, const struct inventory_mirror *mirror)
{
	return mirror->may_be_in_use || *call->names;
}

static int remotes_check(const struct selection *selection, enum leg_request request)
{
	int r = 0;

	INVENTORY_EACH(mirror, selection->inventory.mirrors) {
		const char *obstacle = NULL;

		if (mirror->selected)
			obstacle = remote_leg_check(mirror, request);
		else if (is_named(selection->call, mirror) &&
			 !report_mirror_find(selection->report, mirror->mir->log_uuid))
			obstacle = "it has no leg or log copy there";
		if (!obstacle)
			continue;
		mirror->selected = 0;
		if (is_essential(selection->call, mirror)) {
			fprintf(stderr, "cmirrorctl: %s: %s\n", mirror->name, obstacle);
			r = -EBUSY;
		} else {
			fprintf(stderr, "WARNING: %s is skipped: %s\n", mirror->name, obstacle);
		}
	}
	return r;
}

static int selection_check(const struct call *call, const struct selection *selection,
			   enum leg_request request, struct cm_errmsg *err)
{
	int r = remotes_check(selection, request);

	cm_err_set(err, "nothing was changed");
	for (uint32_t i = 0; i < selection->report->mirror_count; i++) {
		const struct report_mirror *mirror = &selection->report->mirror[i];
		const char *obstacle = NULL;

		if (!mirror->size_bytes)
			obstacle = "its table is not known yet; try again";
		else if (selection->legs[i])
			obstacle = leg_change_obstacle(mirror, selection->legs[i], request);
		else if (*call->names)
			obstacle = "it has no leg or log copy there";
		if (obstacle) {
			fprintf(stderr, "cmirrorctl: %s: %s\n", mirror->name, obstacle);
			r = -EBUSY;
		}
	}
	if (r || selection->match_count)
		return r;
	cm_err_set(err, "no mirror in a shared VG uses %s; see lvs -a -o +devices", call->devices);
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

static int selection_change(const struct selection *selection, enum leg_request request,
			    struct cm_errmsg *err)
{
	const struct report *report = selection->report;
	const struct call *call = selection->call;
	int r = 0;

	for (uint32_t i = 0; !r && i < report->mirror_count; i++) {
		const struct report_mirror *mirror = &report->mirror[i];

		if (selection->legs[i])
			r = mirror_change(call, mirror, selection->legs[i], request, err);
		(void)fflush(stdout);
		if (r)
			cm_err_wrap(err, "stopped at %s", mirror->name);
	}
	INVENTORY_EACH(mirror, selection->inventory.mirrors) {
		if (r || !mirror->selected || !remote_leg_change(mirror, request, err))
			continue;
		if (is_essential(call, mirror)) {
			cm_err_wrap(err, "stopped at %s", mirror->name);
			return -EIO;
		}
		fprintf(stderr, "WARNING: %s is skipped: %s\n", mirror->name, err->text);
	}
	return r;
}

static bool is_remote(const struct selection *selection, const char *name)
{
	char uuid[REPORT_UUID_BYTES];
	struct cm_errmsg ignored;

	INVENTORY_EACH(mirror, selection->inventory.mirrors)
		if (!strcmp(name_as_lv(name).text, mirror->name))
			return name_resolve(mirror->name, uuid, sizeof(uuid), &ignored) == -ENOENT;
	return false;
}

/* If LVM hangs, clvmd soon names the devices, and a second attempt leaves them out. */
static int inventory_read(struct selection *selection, struct cm_errmsg *err)
{
	bool needs_lvm = strchr(selection->call->devices, '@');
	int r;

	hung_devices_mode_set(HUNG_HIDE_ALL);
	r = inventory_add_all(&selection->inventory, HUNG_LVM_S, err);
	if (r != -ETIMEDOUT)
		return r;
	(void)poll(NULL, 0, HUNG_LVM_S * 1000);
	if (!needs_lvm && !hung_devices_review())
		return r;
	inventory_free(&selection->inventory);
	return inventory_add_all(&selection->inventory,
				 needs_lvm ? INVENTORY_TIMEOUT_S : HUNG_LVM_S, err);
}

static int mirrors_find(struct selection *selection, struct cm_errmsg *err)
{
	const struct call *call = selection->call;
	char *names[REPORT_MIRRORS_MAX + 1] = { NULL };
	struct call local = *call;
	size_t count = 0;
	int r;

	if (!geteuid() && inventory_read(selection, err))
		fprintf(stderr, "WARNING: only the mirrors that are active on this node are "
			"covered, and no PV changes its state, because LVM has failed: %s\n",
			err->text);
	for (char **name = call->names; *name && count < REPORT_MIRRORS_MAX; name++)
		if (!is_remote(selection, *name))
			names[count++] = *name;
	local.names = names;
	r = call_report_settled(&local, selection->report, err);
	if (!r && *call->names && !count)
		selection->report->mirror_count = 0;
	return r;
}

static int request_run(const struct call *call, enum leg_request request, struct cm_errmsg *err)
{
	const char *devices = reported_arrays_expand(call->devices);
	struct report report;
	struct selection selection = { .call = call, .report = &report };
	int r = mirrors_find(&selection, err);

	if (r)
		goto out;
	r = legs_select(&selection, devices, err);
	if (!r)
		r = selection_check(call, &selection, request, err);
	if (!r)
		r = selection_change(&selection, request, err);
	if (!r && request == LEG_REQUEST_OFFLINE && !*call->names)
		(void)pv_state_set(&selection.inventory, true);
	if (!r && request != LEG_REQUEST_OFFLINE && !pv_state_set(&selection.inventory, false)) {
		cm_err_set(err, "the legs are online, but their PVs are still marked as offline");
		r = -EIO;
	}
	/* The administrator is about to switch the array off. */
	INVENTORY_EACH(store, selection.inventory.stores)
		if (request == LEG_REQUEST_OFFLINE && store->selected)
			fprintf(stderr, "WARNING: snapshot %s is not mirrored, and is lost if %s "
				"is written while that storage is away.\n", store->name,
				store->mir->top_name);
	if (!r && request == LEG_REQUEST_OFFLINE && !*call->names && *selection.other_user)
		fprintf(stderr, "WARNING: other devices, such as %s, still use that storage.\n",
			selection.other_user);
	else if (!r && request == LEG_REQUEST_OFFLINE && !*call->names && selection.plain_lv)
		fprintf(stderr, "WARNING: other LVs, such as %s, need that storage while they are "
			"active on any node.\n", selection.plain_lv);
	report_free(&report);
out:
	inventory_free(&selection.inventory);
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
