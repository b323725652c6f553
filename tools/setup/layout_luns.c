/* SPDX-License-Identifier: GPL-2.0-only */
/* layout_luns.c - the plan's LUNs on each node: whether setup may take them, and their space. */
#include <inttypes.h>
#include <string.h>
#include <sys/param.h>

#include "lib/device/array_id.h"
#include "tools/setup/layout.h"
#include "tools/setup/luns.h"
#include "tools/setup/settings.h"

#define EXTENT_MIB	4U
#define PV_RESERVE_MIB	8U	/* metadata, and rounding to extents */

static void vg_find(struct layout *layout)
{
	const struct plan *plan = layout->plan;

	EACH_OF(node, layout, node) {
		const json_t *vg = doc_get(node->facts, "vg");
		const char *owner = strchr(doc_text(vg, "lock_args"), ':');

		if (!vg)
			continue;
		/* Another cluster can have the same names, but then no node is configured. */
		if (!owner || strcmp(owner + 1, plan->cluster) || !layout->reference) {
			layout_refuse(layout, "%s sees a VG %s that is not this cluster's: choose "
				      "another name with \"vg: NAME\"", node->name, plan->vg);
			return;
		}
		if (!layout->vg || node == layout->reference)
			layout->vg = vg;
	}
}

static const char *ambiguity_cure(const struct layout *layout, const json_t *lun)
{
	const char *name = lun_common_name(layout->survey, layout->node_count, lun);

	return name ? text_printf("use a name that is the same on all nodes, such as %s", name) :
		      "check the mapping of the LUNs";
}

/* Returns whether every node has it. */
static bool twins_find(struct layout *layout, struct layout_lun *lun)
{
	const char *path = lun->plan->path, *first = layout->node[0].name;
	const json_t *own = lun_named(layout->node[0].facts, path);
	const char *before = layout->problems;

	if (!own)
		layout_refuse(layout, "line %u: %s is no disk on %s; cmirrorctl setup luns lists "
			      "the blank ones", lun->plan->line, path, first);
	else if (doc_is(own, "content", "path"))
		layout_refuse(layout, "line %u: %s is only one path: use %s", lun->plan->line, path,
			      doc_text(own, "detail"));
	if (layout->problems != before)
		return false;
	for (unsigned int i = 0; i < layout->node_count; i++) {
		const struct layout_node *node = &layout->node[i];
		const json_t *named = lun_named(node->facts, path);
		unsigned int count;

		lun->on[i] = lun_twin(node->facts, own, path, &count);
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
	return layout->problems == before;
}

/* Setup writes the daemon's settings before the regions, and so recognizes its own. */
static bool is_own_region(const struct layout *layout, const struct layout_lun *lun)
{
	for (unsigned int i = 0; i < layout->node_count; i++) {
		const struct layout_node *node = &layout->node[i];

		TEXT_EACH_WORD(path, setting_get(facts_file(node->facts, DLMD_DEFAULTS), "DEVICES"),
			       TEXT_BLANKS)
			if (node->is_configured && facts_have(lun->on[i], "names", path))
				return true;
	}
	return false;
}

static const char *content_problem(const struct layout *layout, const struct layout_lun *lun,
				   const json_t *device)
{
	const char *content = doc_text(device, "content"), *detail = doc_text(device, "detail");
	bool is_heartbeat = lun->plan->is_heartbeat;

	if (!strcmp(content, "blank") || (!strcmp(content, "empty-pv") && !is_heartbeat))
		return NULL;
	if (!strcmp(content, "pv"))
		return layout->vg && !is_heartbeat && !strcmp(detail, layout->plan->vg) ? NULL :
		       text_printf("belongs to the VG %s", detail);
	if (!strcmp(content, "region"))
		return is_heartbeat && is_own_region(layout, lun) ? NULL :
		       "holds a heartbeat region, which another cluster may be using";
	if (text_has_word("read-only unreadable", content))
		return text_printf("is %s", content);
	return !strcmp(content, "used") ? "has partitions or is in use" :
	       "holds data; if nothing needs it, erase it with blkdiscard --zeroout";
}

static void content_check(struct layout *layout, struct layout_lun *lun)
{
	const char *path = lun->plan->path;

	lun->is_new = !text_has_word("pv region", doc_text(lun->on[0], "content"));
	for (const struct layout_lun *other = layout->lun; other < lun; other++)
		if (other->on[0] == lun->on[0])
			layout_refuse(layout, "line %u: %s is the same LUN as %s", lun->plan->line,
				      path, other->plan->path);
	for (unsigned int i = 0; i < layout->node_count; i++) {
		const struct layout_node *node = &layout->node[i];
		const char *problem = content_problem(layout, lun, lun->on[i]);

		if (!lun->plan->is_heartbeat && doc_flag(lun->on[i], "is_filtered")) {
			if (!doc_flag(node->facts, "has_devices_file")) {
				layout_refuse(layout, "%s: a filter in lvm.conf rejects %s",
					      node->name, path);
				return;
			}
			/* Its LVM cannot tell the VG until the LUN is in the devices file. */
			if (!lun->is_new && doc_is(lun->on[i], "content", "data"))
				continue;
		}
		if (!problem && lun->is_new == text_has_word("pv region",
							     doc_text(lun->on[i], "content")))
			problem = text_printf("has other contents than on %s",
					      layout->node[0].name);
		if (problem) {
			layout_refuse(layout, "line %u: %s on %s %s", lun->plan->line, path,
				      node->name, problem);
			return;
		}
	}
	if (doc_number(lun->on[0], "size_mib") < (lun->plan->is_heartbeat ? 1 : 2 * PV_RESERVE_MIB))
		layout_refuse(layout, "line %u: %s is too small", lun->plan->line, path);
	if (lun->is_new && !doc_get(lun->on[0], "wwid"))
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
		first = first ?: lun;
		if (!doc_is(lun->on[0], "detail", doc_text(first->on[0], "detail")))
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
			(lun->is_new && own->basis == ARRAY_REPORTED ? layout_refuse : layout_warn)(
				layout, "%u of the %u heartbeat LUNs are on %s, so its failure "
				"would reset all nodes", count, total, own->name);
			return;
		}
	}
}

static uint64_t needed_mib(const struct layout *layout)
{
	uint64_t mib = 0;

	/* Each leg has a copy of the log beside it. */
	EACH_OF(fs, layout->plan, file_system)
		if (!layout_lv_tags(layout, fs->name))
			mib += roundup(fs->size_mib, EXTENT_MIB) + EXTENT_MIB;
	return mib;
}

/* A domain can hold at most one leg. */
static void space_check(struct layout *layout, const struct array_member *array)
{
	uint64_t free_mib[PLAN_LUNS_MAX] = { 0 }, needed = needed_mib(layout), usable = 0;
	unsigned int legs = layout->plan->mirrors + 1, domains = 0;

	EACH_OF(lun, layout, lun) {
		const struct layout_lun *first = layout->lun;

		if (lun->plan->is_heartbeat)
			continue;
		while (first->plan->is_heartbeat ||
		       (lun->plan->domain ? !text_equal(first->plan->domain, lun->plan->domain) :
			array[first - layout->lun].first != array[lun - layout->lun].first))
			first++;
		domains += first == lun;
		free_mib[first - layout->lun] += !lun->is_new ? doc_number(lun->on[0], "free_mib") :
			doc_number(lun->on[0], "size_mib") - PV_RESERVE_MIB;
	}
	for (unsigned int i = 0; i < layout->lun_count; i++)
		usable += MIN(free_mib[i], needed);
	if (domains < legs && !layout->vg)
		layout_refuse(layout, "the LUNs are on %u array(s), too few for %u legs; if they "
			      "cannot fail together, give each a line \"luns NAME: DEVICE\"",
			      domains, legs);
	else if (usable < legs * needed)
		layout_refuse(layout, "the file systems need %" PRIu64 " MiB on each of %u arrays, "
			      "and the LUNs have less", needed, legs);
}

static void mount_points_check(struct layout *layout, const struct plan_file_system *fs)
{
	const char *own = text_printf("/dev/%s/%s", layout->plan->vg, fs->name);

	EACH_OF(node, layout, node) {
		const char *device = setting_fstab_device(facts_file(node->facts, FSTAB),
							  fs->mount_point);
		const char *type = doc_text(doc_get(node->facts, "mounts"), fs->mount_point);

		if (layout_lv_tags(layout, fs->name) ? *type && strcmp(type, "gfs2") :
						       *type || (device && strcmp(device, own)))
			layout_refuse(layout, "line %u: %s has another file system at %s", fs->line,
				      node->name, fs->mount_point);
	}
}

void layout_luns_find(struct layout *layout)
{
	struct array_member *array = text_alloc(PLAN_LUNS_MAX * sizeof(*array));
	const char *before;

	EACH_OF(node, layout, node)
		if (!doc_get(node->facts, "luns"))
			return;
	vg_find(layout);
	before = layout->problems;
	EACH_OF(planned, layout->plan, lun) {
		struct layout_lun *lun = &layout->lun[layout->lun_count];

		lun->plan = planned;
		if (twins_find(layout, lun))
			content_check(layout, lun);
		array[layout->lun_count++].ids = doc_text(lun->on[0], "ids");
	}
	EACH_OF(fs, layout->plan, file_system)
		mount_points_check(layout, fs);
	if (layout->problems != before)
		return;
	arrays_group(array, layout->lun_count);
	regions_check(layout, array);
	space_check(layout, array);
}
