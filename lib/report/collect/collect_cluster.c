/* SPDX-License-Identifier: GPL-2.0-only */
/* collect_cluster.c - what corosync, the DLM's control daemon and lvmlockd say. */
#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>

#include "base/dlm_recovery.h"
#include "base/file.h"
#include "lib/cluster/clu_dlmcontrol.h"
#include "lib/cluster/group_list.h"
#include "lib/daemon/o2cb_conf.h"
#include "lib/daemon/pacemaker.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/locking/lvmlockd.h"
#include "lib/report/collect/collect.h"

#define VG_LOCKSPACE_PREFIX	"/sys/kernel/dlm/lvm_"
#define LOCKSPACE_CHANGE_MS	3000	/* a start or stop takes less */

/* ---- corosync ---- */

struct dlm_members {
	const struct membership *cluster;
	bool has_any, has[CLU_NODES_MAX];
};

static int dlm_member_note(void *ctx, const char *group, unsigned int nodeid)
{
	struct dlm_members *members = ctx;

	if (strncmp(group, "dlm:", strlen("dlm:")) != 0)
		return 0;
	members->has_any = true;
	for (uint32_t i = 0; i < members->cluster->node_count; i++)
		members->has[i] |= members->cluster->node[i].id == nodeid;
	return 0;
}

static void standby_read(struct corosync_facts *corosync)
{
	struct dlm_members members = { .cluster = &corosync->cluster };
	struct cm_errmsg ignored;

	if (!pacemaker_owns_locks() || group_list(dlm_member_note, &members, &ignored) ||
	    !members.has_any)
		return;
	for (uint32_t i = 0; i < corosync->cluster.node_count; i++)
		corosync->is_standby[i] = corosync->cluster.node[i].is_member && !members.has[i];
}

int corosync_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	int r = membership_read(&facts->corosync.cluster);

	if (r == CM_E_CLU_NO_COROSYNC)
		cm_err_set(err, "its nodelist cannot be read, or a node has no nodeid");
	if (!r)
		standby_read(&facts->corosync);
	return r;
}

/* ---- dlm_controld ---- */

/*
 * dlm_controld answers these two questions with care. It dies of SIGPIPE when it answers others,
 * such as `dlm_tool ls`, to a client that has given up, and the node is then fenced.
 */
int dlm_facts_read(struct node_facts *facts, struct cm_errmsg *)
{
	struct dlm_facts *dlm = &facts->dlm;
	bool is_fencing;
	char *text;
	int r;

	if (!pidfile_holder(DLM_CONTROLD_PIDFILE))
		return -ECONNREFUSED;
	text = calloc(1, CLU_DLMCONTROL_BYTES);
	r = text ? clu_dlmcontrol_fencing(text, &is_fencing) : -ENOMEM;
	if (!r) {
		dlm->is_fencing_off = clu_dlmcontrol_is_off(text, "enable_fencing");
		dlm->is_startup_fencing_off = clu_dlmcontrol_is_off(text, "enable_startup_fencing");
		dlm->is_quorum_fencing_off = clu_dlmcontrol_is_off(text, "enable_quorum_fencing");
		dlm->is_quorum_lockspace_off =
			clu_dlmcontrol_is_off(text, "enable_quorum_lockspace");
	}
	free(text);
	return r;
}

/* A line "fence 3 nodedown pid ..." also names a node that no lockspace has seen yet. */
int fence_queue_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	TEXT_AUTO *text = NULL;
	int r = program_read(ARGV("dlm_tool", "status"), &text, err);

	if (!r)
		facts->fence_queue.nodeid =
			(uint32_t)strtoul(text_after(text, "\nfence "), NULL, 10);
	return r;
}

/* ---- cmirror-dlmd ---- */

struct fact_name array_name_of(const struct array_ids *ids)
{
	struct array_ids first = *ids;
	struct fact_name name;
	const char *colon;

	first.text[strcspn(first.text, " ")] = '\0';
	colon = strncmp(first.text, "disk:", strlen("disk:")) ? strchr(first.text, ':') :
								strrchr(first.text, ':');
	FACT_SET(name.text, colon ? colon + 1 : "");
	return name;
}

static bool has_state(const struct object *object, const char *state)
{
	return !strcmp(object_get(object, "state"), state);
}

static void cluster_take(struct heartbeat_facts *heartbeat, const struct object *object)
{
	FACT_SET(heartbeat->cluster, object_get(object, "cluster"));
	FACT_SET(heartbeat->state, object_get(object, "state"));
	FACT_SET(heartbeat->reason, object_get(object, "reason"));
	heartbeat->is_member = has_state(object, "member");
	heartbeat->is_stopping = has_state(object, "stopping");
	heartbeat->has_duplicate = object_number(object, "has_duplicate");
	heartbeat->has_softdog = !strcmp(object_get(object, "watchdog_identity"),
					 "Software Watchdog");
	heartbeat->threshold = (uint32_t)object_number(object, "threshold");
	heartbeat->cluster_regions = (uint32_t)object_number(object, "cluster_regions");
	heartbeat->network_ms = object_number(object, "network_ms");
}

static void node_take(struct heartbeat_node *node, const struct object *object)
{
	FACT_SET(node->name, object_get(object, "node"));
	node->lacks_watchdog = *object_get(object, "has_watchdog") == '0';
	if (has_state(object, "awaiting-fencing"))
		node->state = PEER_AWAITING_FENCING;
	else if (has_state(object, "unreachable"))
		node->state = PEER_UNREACHABLE;
}

static void region_take(struct heartbeat_region *region, const struct object *object)
{
	FACT_SET(region->name, object_get(object, "region"));
	FACT_SET(region->device, object_get(object, "device"));
	FACT_SET(region->members, object_get(object, "members"));
	FACT_SET(region->reason, object_get(object, "reason"));
	region->is_cluster_region = object_number(object, "is_cluster_region");
	region->is_unread = *region->name == '-';
	region->has_failed = has_state(object, "failed");
}

static void lockspace_take(struct heartbeat_lockspace *lockspace, const struct object *object)
{
	FACT_SET(lockspace->name, object_get(object, "lockspace"));
	FACT_SET(lockspace->waiting_for, object_get(object, "waiting_for"));
}

void heartbeat_parse(const struct reply *status, struct heartbeat_facts *heartbeat)
{
	REPLY_EACH(object, status, "cluster")
		cluster_take(heartbeat, object);
	REPLY_EACH(object, status, "node")
		node_take(APPEND_TO(heartbeat, node), object);
	REPLY_EACH(object, status, "region")
		region_take(APPEND_TO(heartbeat, region), object);
	REPLY_EACH(object, status, "lockspace")
		lockspace_take(APPEND_TO(heartbeat, lockspace), object);
}

int heartbeat_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	struct heartbeat_facts *heartbeat = &facts->heartbeat;
	REPLY_AUTO status = {};
	struct o2cb_conf conf;
	int r = reply_ask(&status, DLMD_SOCKET, "status", 0, err);

	if (r)
		return r;
	heartbeat_parse(&status, heartbeat);
	EACH_OF(region, heartbeat, region) {
		region->ids = array_ids_of(region->device);
		FACT_SET(region->array, array_name_of(&region->ids).text);
	}
	if (o2cb_conf_read(&conf, err))
		FACT_SET(heartbeat->conf_error, err->text);
	else
		heartbeat->conf_threshold = conf.threshold;
	return 0;
}

/* ---- lvmlockd ---- */

/* Each lockspace has its own thread in lvmlockd, which may wait for the DLM's recovery. */
static int lockspaces_ask(struct lvmlockd_facts *lvmlockd, struct cm_errmsg *err)
{
	int r = 0;

	lvmlockd->unserved_count = 0;
	PATH_EACH(dir, VG_LOCKSPACE_PREFIX "*") {
		const char *vg = dir + strlen(VG_LOCKSPACE_PREFIX);
		bool is_started = true;

		if (!r && strcmp(vg, "global") != 0 && !dlm_is_recovering(dir))
			r = lvmlockd_vg_started(vg, &is_started, err);
		if (!is_started)
			fact_text_set(APPEND_TO(lvmlockd, unserved)->text, FACT_NAME_BYTES, vg);
	}
	return r;
}

int lvmlockd_facts_read(struct node_facts *facts, struct cm_errmsg *err)
{
	bool is_started;
	int r;

	if (!pidfile_holder(LVMLOCKD_PIDFILE))
		return -ECONNREFUSED;
	/* No VG has this name, so only the main threads are asked. */
	r = lvmlockd_vg_started(".", &is_started, err) ?: lockspaces_ask(&facts->lvmlockd, err);
	if (r || !facts->lvmlockd.unserved_count || !facts->is_patient)
		return r;
	(void)poll(NULL, 0, LOCKSPACE_CHANGE_MS);
	return lockspaces_ask(&facts->lvmlockd, err);
}
