/* SPDX-License-Identifier: GPL-2.0-only */
/* layout_queueing.c - how long the nodes' storage drivers wait for their LUNs. */
#include <string.h>
#include <sys/param.h>

#include "tools/setup/layout.h"
#include "tools/setup/luns.h"
#include "tools/setup/settings.h"

unsigned int layout_command_timeout_s(const struct layout *layout)
{
	uint64_t longest_s = 0;

	EACH_OF(planned, layout->plan, lun) {
		const json_t *own = lun_named(layout->node[0].facts, planned->path);
		unsigned int count;

		if (!own)
			continue;
		EACH_OF(node, layout, node) {
			const json_t *twin = lun_twin(node->facts, own, planned->path, &count);

			longest_s = MAX(longest_s, doc_number(twin, "command_timeout"));
		}
	}
	return (unsigned int)longest_s;
}

static bool is_planned(const struct layout *layout, const struct layout_node *node,
		       const json_t *device)
{
	EACH_OF(lun, layout, lun)
		if (lun->on[node - layout->node] == device)
			return true;
	return false;
}

static bool has_others_data(const struct layout *layout, const json_t *device)
{
	if (doc_is(device, "content", "pv"))
		return !doc_is(device, "detail", layout->plan->vg);
	return !text_has_word("blank empty-pv", doc_text(device, "content"));
}

/* A first no_path_timeout also shortens the queueing of other applications' LUNs. */
void layout_queueing_check(struct layout *layout)
{
	EACH_OF(node, layout, node) {
		const char *timeout = setting_get(facts_file(node->facts, CM_CONF_FILE),
						  "no_path_timeout");
		const char *names = NULL;

		if (timeout && strcmp(timeout, "0") != 0)
			continue;
		DOC_EACH(device, doc_get(node->facts, "luns"))
			if (doc_flag(device, "obeys_no_path_timeout") &&
			    !is_planned(layout, node, device) && has_others_data(layout, device))
				text_join(&names, ", ", doc_text(device, "device"));
		if (names)
			layout_warn(layout, "%s: I/O to %s will fail after %u s without a path, "
				    "because LVM scans there; to prevent that, set global_filter "
				    "in lvm.conf", node->name, names, layout->timeouts.no_path_s);
	}
}
