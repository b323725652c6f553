/* SPDX-License-Identifier: GPL-2.0-only */
/* layout_luns.c - the plan's LUNs on each node: whether setup may take them, or they are away. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/array_id.h"
#include "tools/setup/layout.h"
#include "tools/setup/luns.h"
#include "tools/setup/settings.h"

#define PV_RESERVE_MIB	(METADATA_AREA_MIB + 8U)	/* the label, and rounding to extents */
#define PV_LEAST_MIB	(PV_RESERVE_MIB + 8U)

static void vg_find(struct layout *layout)
{
	const struct plan *plan = layout->plan;

	EACH_OF(node, layout, node) {
		const struct surveyed_vg *vg = node->facts->vg;
		const char *owner;

		if (!vg)
			continue;
		owner = strchr(vg->lock_args, ':');
		/* Another cluster can have the same names, but then no node is configured. */
		if (!owner || strcmp(owner + 1, plan->cluster) ||
		    (!layout->reference && !set_has(vg->tags, VG_TAG_TAKEN_DOWN))) {
			layout_refuse(layout, "%s sees a VG %s that is not this cluster's: choose "
				      "another name with \"vg: NAME\"", node->name, plan->vg);
			return;
		}
		if (!layout->vg || node == layout->reference)
			layout->vg = vg;
	}
}

static const char *ambiguity_cure(const struct layout *layout, const struct surveyed_lun *lun)
{
	const char *name = lun_common_name(layout->survey, layout->node_count, lun);

	return name ? text_printf("use a name that is the same on all nodes, such as %s", name) :
		      "check the mapping of the LUNs";
}

static bool is_away(const struct surveyed_lun *device)
{
	return !device || device->content == CONTENT_UNREADABLE;
}

static bool is_in_use(const struct surveyed_lun *device)
{
	return device && (device->content == CONTENT_PV || device->content == CONTENT_REGION);
}

/* The plan has the first node's names. Another node stands in for a LUN that is away there. */
static const struct surveyed_lun *lun_find(const struct layout *layout, const char *path)
{
	EACH_OF(node, layout, node) {
		const struct surveyed_lun *device = lun_named(node->facts, path);

		if (node == layout->node ? !is_away(device) : is_in_use(device))
			return device;
	}
	return NULL;
}

/* Returns whether every node has it, apart from members that have lost it. */
static bool twins_find(struct layout *layout, struct layout_lun *lun)
{
	const char *path = lun->plan->path, *first = layout->node[0].name;
	const struct surveyed_lun *own = lun->seen ?: lun_named(layout->node[0].facts, path);
	const char *before = layout->problems;

	if (!own)
		layout_refuse(layout, "line %u: %s is no disk on %s; cmirrorctl setup luns lists "
			      "the blank ones", lun->plan->line, path, first);
	else if (own->content == CONTENT_PATH)
		layout_refuse(layout, "line %u: %s is only one path: use %s", lun->plan->line, path,
			      own->detail);
	if (layout->problems != before)
		return false;
	for (unsigned int i = 0; i < layout->node_count; i++) {
		const struct layout_node *node = &layout->node[i];
		const struct surveyed_lun *named = lun_named(node->facts, path);
		unsigned int count;

		lun->on[i] = lun_twin(node->facts, own, path, &count);
		if (node->is_member && is_in_use(own) && is_away(lun->on[i]) && is_away(named)) {
			layout_warn(layout, "%s is away on %s", path, node->name);
			lun->on[i] = NULL;
			continue;
		}
		if (count > 1)
			layout_refuse(layout, "%s has %u paths to %s, but no multipath map",
				      node->name, count, path);
		else if (named && named != lun->on[i])
			layout_refuse(layout, "line %u: %s differs between %s and %s in its WWID "
				      "or size: %s", lun->plan->line, path, first, node->name,
				      ambiguity_cure(layout, own));
		else if (!lun->on[i])
			layout_refuse(layout, "%s does not see the LUN that is %s on %s",
				      node->name, path, first);
	}
	lun->seen = own;
	return layout->problems == before;
}

/* Setup writes the daemon's settings before the regions, and so recognizes its own. */
static bool is_own_region(const struct layout *layout, const struct layout_lun *lun)
{
	for (unsigned int i = 0; i < layout->node_count; i++) {
		const struct layout_node *node = &layout->node[i];

		TEXT_EACH_WORD(path, setting_get(facts_file(node->facts, DLMD_DEFAULTS), "DEVICES"),
			       TEXT_BLANKS)
			if (node->is_configured &&
			    set_has(layout_lun_on(layout, lun, node)->names, path))
				return true;
	}
	return false;
}

static const char *content_problem(const struct layout *layout, const struct layout_lun *lun,
				   const struct surveyed_lun *device)
{
	bool is_heartbeat = lun->plan->is_heartbeat;

	switch (device->content) {
	case CONTENT_BLANK:
		return NULL;
	case CONTENT_PV:
		if (layout->vg && !is_heartbeat && !strcmp(device->detail, layout->plan->vg))
			return NULL;
		return text_printf("belongs to the VG %s", device->detail);
	case CONTENT_REGION:
		if (is_heartbeat && is_own_region(layout, lun))
			return NULL;
		return "holds a heartbeat region, which another cluster may be using";
	case CONTENT_READ_ONLY:
	case CONTENT_UNREADABLE:
		return text_printf("is %s", lun_content_word(device->content));
	case CONTENT_USED:
		return "has partitions or is in use";
	default:
		if (device->content == CONTENT_EMPTY_PV && !is_heartbeat)
			return NULL;
		return text_printf("holds data; if nothing needs it, run %s",
				   lun_erase_command(device));
	}
}

static void content_check(struct layout *layout, struct layout_lun *lun)
{
	const char *path = lun->plan->path;

	lun->is_new = !is_in_use(lun->seen);
	for (const struct layout_lun *other = layout->lun; other < lun; other++)
		if (other->seen == lun->seen)
			layout_refuse(layout, "line %u: %s is the same LUN as %s", lun->plan->line,
				      path, other->plan->path);
	for (unsigned int i = 0; i < layout->node_count; i++) {
		const struct layout_node *node = &layout->node[i];
		const char *problem;

		if (!lun->on[i])
			continue;
		problem = content_problem(layout, lun, lun->on[i]);
		if (!lun->plan->is_heartbeat && lun->on[i]->is_filtered) {
			if (!node->facts->has_devices_file) {
				layout_refuse(layout, "%s: a filter in lvm.conf rejects %s",
					      node->name, path);
				return;
			}
			/* Its LVM cannot tell the VG until the LUN is in the devices file. */
			if (!lun->is_new && lun->on[i]->content == CONTENT_DATA)
				continue;
		}
		if (!problem && lun->is_new == is_in_use(lun->on[i]))
			problem = text_printf("has other contents than on %s",
					      layout->node[0].name);
		if (problem) {
			layout_refuse(layout, "line %u: %s on %s %s", lun->plan->line, path,
				      node->name, problem);
			return;
		}
	}
	if (lun->is_new && lun->seen->size_mib < (lun->plan->is_heartbeat ? 1 : PV_LEAST_MIB))
		layout_refuse(layout, "line %u: %s is too small", lun->plan->line, path);
	if (lun->is_new && !*lun->seen->wwid)
		layout_warn(layout, "%s has no WWID: make sure that it is the same disk on all "
			    "nodes", path);
}

static void regions_check(struct layout *layout, const struct array_member *array)
{
	const struct layout_lun *first = NULL;
	unsigned int total = 0;

	EACH_OF(lun, layout, lun) {
		if (!lun->plan->is_heartbeat)
			continue;
		total++;
		if (!lun->seen)
			continue;
		first = first ?: lun;
		if (strcmp(lun->seen->detail, first->seen->detail) != 0)
			layout_refuse(layout, "%s and %s are not regions of one set: to replace "
				      "one, see cmirror-dlmd(8)", first->plan->path,
				      lun->plan->path);
	}
	EACH_OF(lun, layout, lun) {
		const struct array_member *own = &array[lun - layout->lun];
		unsigned int count = 0;

		EACH_OF(other, layout, lun)
			count += other->plan->is_heartbeat &&
				 array[other - layout->lun].first == own->first;
		if (total > 1 && 2 * count > total && own->basis != ARRAY_UNKNOWN) {
			text_add_line(lun->is_new && own->basis == ARRAY_REPORTED ?
				      &layout->problems : &layout->warnings,
				      "%u of the %u heartbeat LUNs are on %s, so its failure "
				      "would reset all nodes", count, total, own->name);
			return;
		}
	}
}

/* The legs of a mirror could otherwise share an array, and health could not tell. */
static void arrays_check(struct layout *layout, const struct array_member *array)
{
	const char *names = NULL;

	EACH_OF(lun, layout, lun)
		if (lun->is_new && !lun->plan->is_heartbeat && !lun->plan->domain &&
		    array[lun - layout->lun].basis == ARRAY_UNKNOWN)
			text_join(&names, ", ", lun->plan->path);
	if (names && layout->plan->mirrors)
		layout_refuse(layout, "setup cannot tell the array of %s: give the LUNs of each "
			      "array a line \"luns NAME: DEVICE...\"", names);
}

/* LVM would refuse the VG, but only after the cluster has been started. */
static void sector_sizes_check(struct layout *layout)
{
	if (layout->node->facts->mixes_sector_sizes)
		return;
	EACH_OF(lun, layout, lun)
		EACH_OF(other, layout, lun) {
			if (!lun->is_new || lun->plan->is_heartbeat || other->plan->is_heartbeat ||
			    !lun->seen || !other->seen ||
			    lun->seen->sector_bytes == other->seen->sector_bytes)
				continue;
			layout_refuse(layout, "%s has sectors of %" PRIu64 " bytes, and %s of "
				      "%" PRIu64 ": make them equal on the arrays, or set "
				      "allow_mixed_block_sizes = 1 in lvm.conf", lun->plan->path,
				      lun->seen->sector_bytes, other->plan->path,
				      other->seen->sector_bytes);
			return;
		}
}

static void space_check(struct layout *layout, const struct array_member *array)
{
	unsigned int legs = layout->plan->mirrors + 1, count = 0, domain_of[PLAN_LUNS_MAX] = { 0 };
	uint64_t domain_mib[PLAN_LUNS_MAX] = { 0 };
	bool is_complete = true;

	EACH_OF(lun, layout, lun) {
		const struct layout_lun *first = layout->lun;

		if (lun->plan->is_heartbeat)
			continue;
		while (first->plan->is_heartbeat ||
		       (lun->plan->domain ? !text_equal(first->plan->domain, lun->plan->domain) :
			array[first - layout->lun].first != array[lun - layout->lun].first))
			first++;
		if (first == lun)
			domain_of[first - layout->lun] = count++;
		if (lun->seen)
			domain_mib[domain_of[first - layout->lun]] += lun->is_new ?
				lun->seen->size_mib - PV_RESERVE_MIB : lun->seen->free_mib;
		is_complete &= lun->seen != NULL;
	}
	if (count < legs && !layout->vg)
		layout_refuse(layout, "the LUNs are on %u array(s), too few for %u legs; if they "
			      "cannot fail together, give each a line \"luns NAME: DEVICE\"",
			      count, legs);
	else
		layout_file_systems_size(layout, is_complete ? domain_mib : NULL, count);
}

/* Returns how many PVs of the VG no node can read. */
static uint64_t missing_count(const struct layout *layout)
{
	uint64_t count = layout->vg ? layout->vg->missing_pvs : 0;

	EACH_OF(node, layout, node)
		if (node->facts->vg)
			count = MIN(count, node->facts->vg->missing_pvs);
	return count;
}

/* A LUN that no node can read is a mistake in the plan, unless the cluster misses as many. */
static bool away_take(struct layout *layout, const struct layout_lun *lun)
{
	const struct layout_node *reference = layout->reference;
	uint64_t planned = 0, away = 0;

	EACH_OF(other, layout->plan, lun) {
		if (other->is_heartbeat != lun->plan->is_heartbeat)
			continue;
		planned++;
		away += !lun_find(layout, other->path);
	}
	if (lun->plan->is_heartbeat ? !reference || 2 * away > planned ||
	    !reference->facts->runs[DAEMON_DLMD] : away > missing_count(layout))
		return false;
	layout_warn(layout, "%s is away: repeat this command when it is back", lun->plan->path);
	return true;
}

static void other_pvs_check(struct layout *layout)
{
	const struct layout_node *node = layout->reference ?: layout->node;
	name_set *pvs = node->facts->vg ? node->facts->vg->pvs : NULL;
	uint64_t away = 0;

	DOC_EACH_MEMBER(name, pvs) {
		bool is_planned = false;

		EACH_OF(lun, layout, lun)
			is_planned |= set_has(layout_lun_on(layout, lun, node)->names,
					      doc_string(name));
		if (!is_planned)
			layout_differ(layout, "the VG has the PV %s, which the plan lacks: add it, "
				      "or remove it with pvmove and vgreduce", doc_string(name));
	}
	EACH_OF(lun, layout, lun)
		away += !lun->seen && !lun->plan->is_heartbeat;
	if (away < missing_count(layout))
		layout_differ(layout, "the VG misses a PV that the plan lacks: bring it back, or "
			      "see cmirrorctl replace");
}

void layout_luns_find(struct layout *layout)
{
	struct array_member *array = text_alloc(PLAN_LUNS_MAX * sizeof(*array));
	const char *before;

	EACH_OF(node, layout, node)
		if (node->facts->lvm_error)
			return;
	vg_find(layout);
	before = layout->problems;
	EACH_OF(planned, layout->plan, lun) {
		struct layout_lun *lun = &layout->lun[layout->lun_count];

		*lun = (struct layout_lun){ planned, .seen = lun_find(layout, planned->path) };
		if ((lun->seen || !away_take(layout, lun)) && twins_find(layout, lun))
			content_check(layout, lun);
		array[layout->lun_count++].ids = lun->seen ? lun->seen->ids : "";
	}
	layout_mount_points_check(layout);
	if (layout->problems != before)
		return;
	arrays_group(array, layout->lun_count);
	arrays_check(layout, array);
	sector_sizes_check(layout);
	regions_check(layout, array);
	space_check(layout, array);
	other_pvs_check(layout);
}
