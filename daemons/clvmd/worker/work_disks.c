/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * work_disks.c - does every node see the disks of what a mirror is to become?
 *
 * t0: a disk is new in the VG, and not zoned to one node; or that node has lost its path to a leg,
 * and has not noticed, for it only reads; t1: a change is committed; t2: that node cannot load the
 * new table, so all its I/O waits, and so does every further change, the one that would help, too.
 *
 * So each node says with "ready 0" which physical volumes its lvm misses. The leader's worker
 * knows what the change makes of the mirror.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "daemons/clvmd/worker/work.h"
#include "lib/lvm/lvm_here.h"
#include "lib/metadata/pvlist.h"
#include "lib/mirror/leg_view.h"

void work_disks_only(const struct work *w, bool anywhere)
{
	static char list[PVLIST_BYTES];

	pvlist_build(w->pvs, w->dm_uuid, anywhere, list, sizeof(list));
	lvm_here_disks(list);
}

void work_disks_note(struct work *w)
{
	size_t len = 0;

	for (uint32_t i = 0; w->pvs && i < w->pvs->count; i++) {
		const struct vgtext_pv *pv = &w->pvs->pv[i];

		if (*pv->path == '/' || len + strlen(pv->uuid) + 2 > sizeof(w->note))
			continue;
		len += (size_t)snprintf(w->note + len, sizeof(w->note) - len, "%s%s",
					len ? " " : "", pv->uuid);
	}
}

/* @missing: "NODE UUID UUID;NODE UUID;". The node that @uuid follows; "" = none misses it. */
static void node_of(const char *missing, const char *uuid, char node[128])
{
	const char *at = strstr(missing, uuid);

	*node = '\0';
	if (!at)
		return;
	while (at > missing && at[-1] != ';')
		at--;
	(void)snprintf(node, 128, "%.*s", (int)strcspn(at, " "), at);
}

static int sub_check(const struct work *w, const struct mir_sub *sub, struct cm_errmsg *err)
{
	char node[128];

	for_each_sub_area(area, sub) {
		node_of(w->missing, area->pv_uuid, node);
		if (!*node)
			continue;
		cm_err_set(err, "%s does not see the disk %s with %s/%s: restore the disk "
			   "on that node, or remove that leg or log. A devices file there "
			   "must list it (lvm lvmdevices --adddev)", node,
			   *area->pv_device == '/' ? area->pv_device : area->pv_uuid, w->vg,
			   sub->lv_name);
		return -ENODEV;
	}
	return 0;
}

/* New extents may be on any PV that LVM does not treat as missing. */
static int present_pvs_check(const struct work *w, struct cm_errmsg *err)
{
	char node[128];

	for (uint32_t i = 0; i < w->pvs->count; i++) {
		node_of(w->missing, w->pvs->pv[i].uuid, node);
		if (!*node || vgtext_pv_is_absent(&w->pvs->pv[i]))
			continue;
		cm_err_set(err, "%s does not see all disks of %s: bring them back there first",
			   node, w->vg);
		return -ENODEV;
	}
	return 0;
}

/* A table needs no device for a failed or offline leg. */
static bool is_down(const struct mir *mir, const struct leg_view *view, const struct mir_sub *sub)
{
	for_each_leg(nr, leg_view_down(view))
		if (mir_sub_is_among(sub, mir_legs_sub(mir, &view->legs, nr), 1) ||
		    ((view->legs.set.logs & leg_bit(nr)) &&
		     mir_subs_share_pv(sub, &mir->log_copy[view->legs.copy[nr]])))
			return true;
	return false;
}

int work_disks_check(const struct work *w, const struct mir *next, bool has_new,
		     struct cm_errmsg *err)
{
	struct leg_view view;
	int r;

	if (!w->missing || !*w->missing)
		return 0;
	r = has_new ? present_pvs_check(w, err) : 0;
	if (r || next->is_plain)
		return r ? r : sub_check(w, &next->self, err);
	leg_view_read(w->mir, &view);
	for (uint32_t i = 0; !r && i < mir_sub_count(next); i++)
		if (!is_down(w->mir, &view, mir_sub_at(next, i)))
			r = sub_check(w, mir_sub_at(next, i), err);
	return r;
}

static bool misses_any(const char *entry, size_t len, const struct mir_sub *sub)
{
	for_each_sub_area(area, sub)
		if (memmem(entry, len, area->pv_uuid, strlen(area->pv_uuid)))
			return true;
	return false;
}

/* What only some nodes miss is a path of theirs, and may be the others' only good copy. */
int work_disks_check_lost(const struct work *w, uint32_t subs, struct cm_errmsg *err)
{
	for (; subs && w->missing; subs &= subs - 1) {
		const struct mir_sub *sub = mir_sub_at(w->mir, (uint32_t)__builtin_ctz(subs));
		const char *end, *node[2] = { NULL, NULL };

		for (const char *at = w->missing; (end = strchr(at, ';')); at = end + 1)
			node[misses_any(at, (size_t)(end - at), sub)] = at;
		if (!node[false] || !node[true])
			continue;
		cm_err_set(err, "%.*s sees the disk of %s/%s, which %.*s has lost: a leg or log is "
			   "removed only when all nodes have lost it",
			   (int)strcspn(node[false], " "), node[false], w->vg, sub->lv_name,
			   (int)strcspn(node[true], " "), node[true]);
		return -ENODEV;
	}
	return 0;
}
