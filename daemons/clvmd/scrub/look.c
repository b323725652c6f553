/* SPDX-License-Identifier: GPL-2.0-only */
/* look.c - whether a mirror can be scrubbed now, and by this node. */
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "daemons/clvmd/scrub/scrub.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/format/disk.h"
#include "lib/metadata/metadata_parse.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/sub_read.h"

#define AWAIT_STEP_MS	500
#define AWAIT_STEPS	40U

static int refuse(struct scrub *scrub, int r, const char *why)
{
	cm_err_set(&scrub->err, "%s", why);
	return r;
}

static int mirror_parse(struct scrub *scrub)
{
	const struct dm_config_tree *tree = scrub->vg->tree;
	const char *vg_name = scrub->vg->copies.vg_name;
	const struct mir *old = scrub->mir;
	char lv_uuid[MIR_UUID_BYTES];
	const char *name;
	struct mir *mir;

	record_lv_uuid(scrub->dm_uuid, lv_uuid);
	name = mir_name_in_tree(tree, vg_name, lv_uuid);
	if (!name || mir_any_from_tree(tree, vg_name, name, &mir, &scrub->err))
		return refuse(scrub, -ENOENT, "the mirror was removed");
	if (old && (mir->leg_count != old->leg_count || mir->len_sect != old->len_sect ||
		    mir->region_size_sect != old->region_size_sect ||
		    extent_map_hash(mir) != extent_map_hash(old))) {
		mir_free(mir);
		return refuse(scrub, -ESTALE, "the mirror was changed");
	}
	mir_free(scrub->mir);
	scrub->mir = mir;
	mir_locate(mir, &scrub->vg->copies);
	return 0;
}

static int metadata_look(struct scrub *scrub)
{
	struct scrub_vg *vg = scrub->vg;
	bool is_changed = metadata_copies_read(&vg->copies) || !vg->tree;
	const struct metadata_copy *newest = metadata_copies_newest(&vg->copies);
	int r;

	if (is_changed) {
		if (vg->tree)
			dm_config_destroy(vg->tree);
		vg->tree = newest ? metadata_parse(newest->text) : NULL;
	}
	if (!vg->tree)
		return refuse(scrub, -EAGAIN, "the metadata is unreadable");
	r = is_changed || !scrub->mir ? mirror_parse(scrub) : 0;
	if (r)
		return r;
	if (scrub->mir->leg_count < 2 || scrub->mir->is_new || scrub->mir->move)
		return refuse(scrub, -EAGAIN, "the mirror is being created, converted or moved");
	return mir_check_complete(scrub->mir, &scrub->err);
}

static int states_check(struct scrub *scrub, const struct leg_set *set,
			const struct leg_states *states)
{
	if (states->gen && states->current != leg_set_all(set))
		return refuse(scrub, -ENODEV, "the mirror is degraded");
	return 0;
}

static int active_look(struct scrub *scrub, const struct cmq_status *status)
{
	struct legs_report legs;
	int r;

	if (strcasecmp(status->state, "active") != 0 || !status->log_member_count)
		return refuse(scrub, -EAGAIN, "the mirror is suspended");
	if (legs_ctl_status(CMIRRORD_SOCKET, scrub->mir->log_uuid, &legs, &scrub->err))
		return -EAGAIN;
	r = states_check(scrub, &legs.status.set, &legs.status.states);
	if (!r && (status->in_sync_count != mir_region_count(scrub->mir) ||
		   status->in_sync_count != status->region_count || status->unproven_count ||
		   status->has_failed_log))
		return refuse(scrub, -EAGAIN, "the mirror is not in sync");
	if (!r && scrub_nodes_lowest(&scrub->vg->nodes, status->log_member,
				     status->log_member_count) != status->nodeid)
		return refuse(scrub, -EREMOTE, "a node with a lower id runs the mirror");
	return r;
}

/* The dm-log bitmap is valid after a clean deactivation, and while plain LVM runs the mirror. */
static int bitmap_read(struct scrub *scrub, const struct mir_sub *log)
{
	uint8_t block[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	uint64_t regions = mir_region_count(scrub->mir);
	struct disk_classic header = { .kind = DISK_CLASSIC_FOREIGN };

	if (!scrub->oos.count && bits_alloc(&scrub->oos, regions))
		return refuse(scrub, -ENOMEM, "out of memory");
	bits_fill(&scrub->oos, true);
	for (uint32_t nr = 0; nr * sizeof(block) < DISK_CLASSIC_BITS_OFF + (regions + 7) / 8;
	     nr++) {
		if (sub_read(log, nr * sizeof(block), block, sizeof(block)))
			return refuse(scrub, -EIO, "the log is unreadable");
		if (!nr)
			disk_classic_decode(block, "", &header);
		if (header.kind != DISK_CLASSIC_VALID)
			return refuse(scrub, -EREMOTE, "the mirror is active only on other nodes, "
				      "or needs an activation after a crash");
		disk_classic_import(block, nr, header.region_count, &scrub->oos);
	}
	return 0;
}

static int inactive_look(struct scrub *scrub)
{
	const struct scrub_nodes *nodes = &scrub->vg->nodes;
	struct leg_view view;
	int r = -EIO;

	if (!scrub->mir->has_log)
		return refuse(scrub, -EREMOTE, "the mirror has a core log, and is not active here");
	if (scrub_nodes_lowest(nodes, nodes->id, nodes->count) != scrub->nodeid)
		return refuse(scrub, -EREMOTE, "the mirror is not active here; see the status on "
			      "its node, or else on the node with the lowest id");
	for (uint32_t i = 0; r == -EIO && i < scrub->mir->log_count; i++)
		r = bitmap_read(scrub, &scrub->mir->log_copy[i]);
	if (r)
		return r;
	leg_view_read(scrub->mir, &view);
	if (view.is_diverged || view.unreadable)
		return refuse(scrub, -ENODEV, "the mirror is degraded");
	return states_check(scrub, &view.legs.set, &view.states);
}

int scrub_look(struct scrub *scrub)
{
	struct cmq_status status;
	int r = metadata_look(scrub);

	if (!r && scrub->has_lost_pv)
		r = refuse(scrub, -ENODEV, "a PV is unreadable");
	if (!r)
		r = cmq_status(scrub->mir->log_uuid, &status, &scrub->err);
	if (r)
		return r;
	if (!status.is_quorate || !status.is_usable)
		return refuse(scrub, -EAGAIN, "this node has no quorum");
	scrub->nodeid = status.nodeid;
	scrub->active_count = status.has_log ? status.log_member_count : 0;
	return status.has_log ? active_look(scrub, &status) : inactive_look(scrub);
}

int scrub_await(struct scrub *scrub)
{
	int r = scrub_look(scrub);

	for (uint32_t i = 0; r == -EAGAIN && i < AWAIT_STEPS; i++) {
		(void)poll(NULL, 0, AWAIT_STEP_MS);
		r = scrub_look(scrub);
	}
	return r;
}
