/* SPDX-License-Identifier: GPL-2.0-only */
/* layout_queueing.c - how long the nodes' storage drivers wait for their LUNs. */
#include <string.h>
#include <sys/param.h>

#include "tools/setup/layout.h"
#include "tools/setup/luns.h"
#include "tools/setup/settings.h"

unsigned int layout_command_timeout_s(const struct layout *layout)
{
	unsigned int longest_s = 0;

	EACH_OF(planned, layout->plan, lun) {
		const struct surveyed_lun *own = lun_named(layout->node[0].facts, planned->path);
		unsigned int count;

		if (!own)
			continue;
		EACH_OF(node, layout, node) {
			const struct surveyed_lun *twin =
				lun_twin(node->facts, own, planned->path, &count);

			if (twin)
				longest_s = MAX(longest_s, twin->command_timeout_s);
		}
	}
	return longest_s;
}

static bool is_planned(const struct layout *layout, const struct layout_node *node,
		       const struct surveyed_lun *device)
{
	EACH_OF(lun, layout, lun)
		if (lun->on[node - layout->node] == device)
			return true;
	return false;
}

static bool has_others_data(const struct layout *layout, const struct surveyed_lun *device)
{
	if (device->content == CONTENT_PV)
		return strcmp(device->detail, layout->plan->vg) != 0;
	return device->content != CONTENT_BLANK && device->content != CONTENT_EMPTY_PV;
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
		EACH_OF(device, node->facts, lun)
			if (device->obeys_no_path_timeout &&
			    !is_planned(layout, node, device) && has_others_data(layout, device))
				text_join(&names, ", ", device->device);
		if (names)
			layout_warn(layout, "%s: I/O to %s will fail after %u s without a path, "
				    "because LVM scans there; to prevent that, set global_filter "
				    "in lvm.conf", node->name, names, layout->timeouts.no_path_s);
	}
}
