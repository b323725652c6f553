/* SPDX-License-Identifier: GPL-2.0-only */
/* steps_config.c - the configuration files of the nodes. */
#include <string.h>

#include "lib/daemon/o2cb_conf.h"
#include "tools/setup/settings.h"
#include "tools/setup/steps.h"

#define FENCE_DELAY_S 15U

const char *steps_nvme_subsystems(const struct layout *layout, const struct layout_node *node)
{
	const char *names = "";

	EACH_OF(lun, layout, lun) {
		const char *ids = layout_lun_on(layout, lun, node)->ids;

		/* A PCIe controller has no address on a fabric. */
		if (!strstr(ids, "address:"))
			continue;
		TEXT_EACH_WORD(id, ids, " ")
			if (text_starts(id, "nvme:") && !text_has_word(names, id + strlen("nvme:")))
				text_join(&names, " ", id + strlen("nvme:"));
	}
	return names;
}

/* Two nodes without a third vote fence each other in a partition. The delay lets the first win. */
static const char *fence_delay(const struct layout *layout, const struct layout_node *node)
{
	if (layout->node_count != 2 || layout->quorum_address || node != layout->node)
		return "";
	EACH_OF(each, layout, node)
		if (strstr(text_printf(" %s", each->fence_args), " delay="))
			return "";
	return text_printf(" delay=%u", FENCE_DELAY_S);
}

/* dlm_controld never reads its devices again, so our helper does that for each fencing. */
static const char *dlm_conf_of(const struct layout *layout, const struct layout_node *node)
{
	const char *text = facts_file(node->facts, DLM_CONF);
	const char *devices = text_printf("device " FENCE_DEVICE " %s " FENCE_AGENT_KEY "%s%s%s\n",
					  node->facts->fence_helper,
					  facts_program(node->facts, layout->plan->agent),
					  *layout->agent_args ? " " : "", layout->agent_args);

	EACH_OF(each, layout, node)
		text_add(&devices, "connect " FENCE_DEVICE " node=%u %s%s\n", each->id,
			 each->own_fence_args, fence_delay(layout, each));
	/* Over TCP, the DLM refuses to start on a node with two addresses. */
	if (node->plan->link && !node->is_member)
		text = setting_put(text, "protocol=sctp");
	return setting_fence_devices(text, devices);
}

/* A setting in lvmlocal.conf overrides these, so an administrator can keep the extension off. */
static const char *lvm_conf_of(const struct layout_node *node)
{
	const char *text = facts_file(node->facts, LVM_CONF);

	if (!node->facts->uses_lvmlockd)
		text = setting_put_lvm(text, "global", "use_lvmlockd = 1");
	if (!node->facts->extends_snapshots)
		text = setting_put_lvm(text, "activation", "snapshot_autoextend_threshold = 70");
	return text;
}

/* The daemons compare these settings, so a new node starts from those of the cluster. */
static const char *cmirror_conf_of(const struct layout *layout, const struct layout_node *node)
{
	const struct layout_node *model = node->is_configured ? node : layout->reference ?: node;
	const char *text = facts_file(model->facts, CM_CONF_FILE);
	const char *timeout = setting_get(text, "no_path_timeout");
	const char *client = setting_get(facts_file(node->facts, CM_CONF_FILE), "client");

	/* Each node chooses its client itself. */
	if (model != node && (client || setting_get(text, "client")))
		text = setting_put(text, text_printf("client = \"%s\"", client ?: "auto"));
	if (!timeout || !strcmp(timeout, "0") || LAYOUT_DECIDES(layout, failover_s))
		text = setting_put(text, text_printf("no_path_timeout = %u",
						     layout->timeouts.no_path_s));
	text = setting_put(text, "proxy_witness = 1");
	if (!setting_get(text, "capacity_warning"))
		text = setting_put(text, "capacity_warning = 90");
	if (LAYOUT_DECIDES(layout, node[0].site))
		text = setting_put_string(text, "preferred_pv_tag", node->plan->site);
	if (LAYOUT_DECIDES(layout, mail))
		text = setting_put_string(text, "notify_mail", layout->plan->mail);
	return text;
}

/* NVMe's counterpart of no_path_timeout, only for the subsystems of the plan; or NULL. */
static const char *nvme_rules_of(const struct layout *layout, const struct layout_node *node)
{
	const char *timeout = setting_get(cmirror_conf_of(layout, node), "no_path_timeout");
	const char *text = NULL;

	TEXT_EACH_WORD(id, steps_nvme_subsystems(layout, node), " ") {
		char *pattern = (char *)text_printf("%s", id);

		/* An array's identifier has "_" in place of unusual characters. */
		for (char *at = pattern; (at = strchr(at, '_'));)
			*at = '?';
		text_add(&text, "ACTION==\"add|change\", SUBSYSTEM==\"nvme\", "
			 "ATTR{subsysnqn}==\"%s\", \\\n"
			 "    ATTR{fast_io_fail_tmo}=\"%s\", ATTR{ctrl_loss_tmo}=\"-1\"\n",
			 pattern, timeout);
	}
	return text;
}

/*
 * Many arrays' defaults fail the I/O as soon as a failover leaves no path. With this file, only
 * no_path_timeout ends the wait. Returns NULL if no PV of the plan is on multipath.
 */
static const char *multipath_conf_of(const struct layout *layout, const struct layout_node *node)
{
	const char *maps = NULL;

	EACH_OF(lun, layout, lun) {
		if (lun->plan->is_heartbeat)
			continue;
		DOC_EACH_MEMBER(wwid, layout_lun_on(layout, lun, node)->multipaths)
			text_add(&maps, "\tmultipath {\n\t\twwid \"%s\"\n"
				 "\t\tno_path_retry queue\n\t}\n", doc_string(wwid));
	}
	return maps ? text_printf("multipaths {\n%s}\n", maps) : NULL;
}

static const char *dlmd_defaults_of(const struct layout *layout, const struct layout_node *node)
{
	const char *text = facts_file(node->facts, DLMD_DEFAULTS), *devices = NULL;

	/* A running daemon has what it needs, and perhaps regions that are not in the plan. */
	if (node->is_member && node->facts->runs[DAEMON_DLMD])
		return text;
	EACH_OF(lun, layout, lun)
		if (lun->plan->is_heartbeat)
			text_join(&devices, " ", !lun->seen ? lun->plan->path :
				  (lun->on[node - layout->node] ?: lun->seen)->device);
	text = setting_put(text, text_printf("DEVICES=\"%s\"", devices));
	return setting_put(text, text_printf("OPTIONS=\"--watchdog %s\"",
					     node->facts->watchdog_device));
}

static void heartbeat_add(struct steps *steps)
{
	const struct layout *layout = steps->layout;
	const char *cluster_conf = layout_cluster_conf(layout, NULL);

	EACH_OF(node, layout, node)
		step_add_file(steps, node, O2CB_CLUSTER_CONF, cluster_conf);
	EACH_OF(node, layout, node) {
		const char *text = facts_file(node->facts, O2CB_DEFAULTS);

		text = setting_put(text, text_printf("O2CB_BOOTCLUSTER=%s", layout->plan->cluster));
		text = setting_put(text, text_printf("O2CB_HEARTBEAT_THRESHOLD=%u",
						     layout->timeouts.heartbeat_threshold));
		step_add_file(steps, node, O2CB_DEFAULTS, text);
	}
	EACH_OF(node, layout, node)
		step_add_file(steps, node, DLMD_DEFAULTS, dlmd_defaults_of(layout, node));
	EACH_OF(node, layout, node) {
		const char *module = node->facts->watchdog_module;

		if (*module)
			step_add_file(steps, node, WATCHDOG_LOAD, text_printf("%s\n", module));
	}
}

/* Such a file lists the LUNs. While one is away, only the file that the cluster has knows it. */
static void lun_file_add(struct steps *steps, const struct layout_node *node, const char *path,
			 const char *text)
{
	const struct layout *layout = steps->layout;

	EACH_OF(lun, layout, lun)
		if (!lun->on[node - layout->node])
			text = facts_file(node->facts, path) ?:
			       facts_file((layout->reference ?: node)->facts, path) ?: text;
	if (text)
		step_add_file(steps, node, path, text);
}

const char *steps_corosync_conf(const struct layout *layout, const struct layout_node *node)
{
	const struct layout_node *model = node->is_member ? node : layout->reference;

	return !model ? corosync_conf_write(&layout->corosync) :
	       corosync_conf_update(facts_file(model->facts, COROSYNC_CONF), &layout->corosync);
}

struct steps steps_of_fence_changes(const struct layout *layout)
{
	struct steps steps = { .layout = layout };

	EACH_OF(node, layout, node)
		if (node->is_member)
			step_add_file(&steps, node, DLM_CONF, dlm_conf_of(layout, node));
	return steps;
}

/* corosync.conf comes last, because it makes a node count as configured. */
void steps_add_config(struct steps *steps)
{
	const struct layout *layout = steps->layout;

	EACH_OF(node, layout, node)
		step_add_file(steps, node, LVM_CONF, lvm_conf_of(node));
	EACH_OF(node, layout, node)
		step_add_file(steps, node, CM_CONF_FILE, cmirror_conf_of(layout, node));
	EACH_OF(node, layout, node)
		lun_file_add(steps, node, NVME_RULES, nvme_rules_of(layout, node));
	EACH_OF(node, layout, node)
		lun_file_add(steps, node, facts_multipath_path(layout->plan->vg),
			     multipath_conf_of(layout, node));
	if (layout->plan->fencing == FENCING_PACEMAKER)
		return;
	if (layout->plan->fencing == FENCING_HEARTBEAT)
		heartbeat_add(steps);
	EACH_OF(node, layout, node)
		if (layout->plan->agent)
			step_add_file(steps, node, DLM_CONF, dlm_conf_of(layout, node));
	EACH_OF(node, layout, node)
		step_add_file(steps, node, COROSYNC_CONF, steps_corosync_conf(layout, node));
}
