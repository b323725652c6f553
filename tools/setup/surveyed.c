/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/setup/surveyed.h"

static struct surveyed_lun lun_decode(const json_t *doc)
{
	struct surveyed_lun lun = {
		.device = doc_text(doc, "device"), .wwid = doc_text(doc, "wwid"),
		.ids = doc_text(doc, "ids"), .detail = doc_text(doc, "detail"),
		.names = doc_get(doc, "names"), .tags = doc_get(doc, "tags"),
		.multipaths = doc_get(doc, "multipaths"),
		.size_mib = doc_number(doc, "size_mib"), .free_mib = doc_number(doc, "free_mib"),
		.sector_bytes = doc_number(doc, "sector_bytes"),
		.command_timeout_s = (unsigned int)doc_number(doc, "command_timeout"),
		.is_filtered = doc_flag(doc, "is_filtered"),
		.obeys_no_path_timeout = doc_flag(doc, "obeys_no_path_timeout"),
	};

	for (enum lun_content content = 0; content < CONTENT_END; content++)
		if (doc_is(doc, "content", lun_content_word(content)))
			lun.content = content;
	return lun;
}

static const struct surveyed_vg *vg_decode(const json_t *doc)
{
	struct surveyed_vg *vg = text_alloc(sizeof(*vg));
	json_t *lvs = doc_get(doc, "lvs");

	*vg = (struct surveyed_vg){
		.lock_args = doc_text(doc, "lock_args"),
		.extent_mib = doc_number(doc, "extent_mib"),
		.missing_pvs = doc_number(doc, "missing_pvs"), .tags = doc_get(doc, "tags"),
		.pvs = doc_get(doc, "pvs"),
		.lv = text_alloc(json_object_size(lvs) * sizeof(*vg->lv)),
	};
	DOC_EACH_MEMBER(tags, lvs)
		vg->lv[vg->lv_count++] = (struct surveyed_lv){ DOC_KEY(tags), doc_string(tags),
			doc_number(doc_get(doc, "lv_mib"), DOC_KEY(tags)) };
	return vg;
}

static void daemons_decode(struct surveyed_node *node, const json_t *doc)
{
	for (enum daemon_id id = 0; id < DAEMON_COUNT; id++)
		node->runs[id] = set_has(doc_get(doc, "running"), daemon_name(id));
	node->has_pacemaker = set_has(doc_get(doc, "running"), "pacemakerd");
	for (enum unit_id id = 0; id < UNIT_COUNT; id++) {
		const json_t *unit = doc_get(doc_get(doc, "units"), unit_name(id));

		node->is_active[id] = doc_flag(unit, "is_active");
		if (doc_is(unit, "state", "enabled"))
			node->unit[id] = UNIT_ENABLED;
		else if (doc_is(unit, "state", "masked"))
			node->unit[id] = UNIT_MASKED;
	}
}

struct surveyed_node surveyed_decode(json_t *doc)
{
	const json_t *luns = doc_get(doc, "luns"), *watchdog = doc_get(doc, "watchdog");
	struct surveyed_node node = {
		.doc = doc, .hostname = doc_text(doc, "hostname"),
		.machine_id = doc_text(doc, "machine_id"), .boot_id = doc_text(doc, "boot_id"),
		.cluster = doc_text(doc, "cluster"), .fence_helper = doc_text(doc, "fence_helper"),
		.lvm_error = json_string_value(doc_get(doc, "lvm_error")),
		.watchdog_device = doc_text(watchdog, "device"),
		.watchdog_module = doc_text(watchdog, "module"),
		.is_root = doc_flag(doc, "is_root"), .has_systemd = doc_flag(doc, "has_systemd"),
		.is_two_node = doc_flag(doc, "is_two_node"),
		.has_module = doc_flag(doc, "has_module"),
		.has_loaded_module = doc_flag(doc, "has_loaded_module"),
		.needs_restart = doc_flag(doc, "needs_restart"),
		.uses_lvmlockd = doc_flag(doc, "uses_lvmlockd"),
		.extends_snapshots = doc_flag(doc, "extends_snapshots"),
		.has_devices_file = doc_flag(doc, "has_devices_file"),
		.mixes_sector_sizes = doc_flag(doc, "mixes_sector_sizes"),
		.pacemaker_owns_locks = doc_flag(doc, "pacemaker_owns_locks"),
		.tie_breaker = (unsigned int)doc_number(doc, "tie_breaker"),
		.addresses = doc_get(doc, "addresses"), .lockspaces = doc_get(doc, "lockspaces"),
		.filled = doc_get(doc, "filled"), .members = doc_get(doc, "members"),
		.listed = doc_get(doc, "listed"), .lock_holders = doc_get(doc, "lock_holders"),
		.vg = doc_get(doc, "vg") ? vg_decode(doc_get(doc, "vg")) : NULL,
		.lun = text_alloc(json_array_size(luns) * sizeof(*node.lun)),
	};

	daemons_decode(&node, doc);
	DOC_EACH(lun, luns)
		node.lun[node.lun_count++] = lun_decode(lun);
	return node;
}

const char *facts_file(const struct surveyed_node *node, const char *path)
{
	const json_t *text = doc_get(doc_get(node->doc, "files"), path);

	return text ? text_unescape(doc_string(text)) : NULL;
}

const char *facts_program(const struct surveyed_node *node, const char *name)
{
	return json_string_value(doc_get(doc_get(node->doc, "programs"), name));
}

const char *facts_mount_type(const struct surveyed_node *node, const char *mount_point)
{
	return json_string_value(doc_get(doc_get(node->doc, "mounts"), mount_point));
}

const json_t *facts_resolved(const struct surveyed_node *node, const char *name)
{
	return doc_get(doc_get(node->doc, "resolved"), name);
}

uint64_t facts_mounted_mib(const struct surveyed_node *node, const char *mount_point)
{
	return doc_number(doc_get(node->doc, "mounted_mib"), mount_point);
}

bool set_has_node(const name_set *set, unsigned int id)
{
	return set_has(set, text_printf("%u", id));
}
