/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * "o2cb register-cluster" is not used, because it also selects o2dlm as OCFS2's lock manager, and
 * "o2cb start-heartbeat" fails unless every region is available.
 */
#include "daemons/cmirror-dlmd/o2cb_kernel.h"

#include <arpa/inet.h>
#include <errno.h>
#include <inttypes.h>
#include <unistd.h>

#include "daemons/cmirror-dlmd/attribute.h"

#define ROOT		"/sys/kernel/config/cluster"
#define NODE		ROOT "/%s/node/%s"
/* The kernel derives a message key from exactly 32 characters of a region's name. */
#define REGION		ROOT "/%s/heartbeat/cmirror_%016" PRIX64 "%08X"
/*
 * When an o2net connection breaks, the kernel's quorum code may reset this node. It counts a dead
 * node as alive while a region is unreadable, and knows nothing of corosync. It has no switch, but
 * o2net does not connect nodes whose idle timeouts differ. It tries again after that time.
 */
#define IDLE_MS(node)	(7u * 24 * 3600 * 1000 + (node))
/*
 * o2hb's write timeout counts only the regions in which it has seen all live nodes, so it can reset
 * a node that has a majority. It has no switch either. These 23 days still fit its milliseconds.
 */
#define LONG_THRESHOLD	1000000u

int o2cb_kernel_add_node(const struct o2cb_conf *conf, uint32_t node, struct cm_errmsg *err)
{
	const struct sockaddr_in *address = &conf->node[node].address;
	const char *name = conf->node[node].name;
	struct attribute_dir dir = { .err = err };

	attribute_enter(&dir, NODE, conf->cluster, name);
	if (!access(dir.path, F_OK)) {
		cm_err_set(err, "O2CB has %s under another number: restart cmirror-dlmd", name);
		return -EEXIST;
	}
	attribute_create(&dir, NODE, conf->cluster, name);
	attribute_set(&dir, "ipv4_port", "%u", ntohs(address->sin_port));
	attribute_set(&dir, "ipv4_address", "%s", inet_ntoa(address->sin_addr));
	attribute_set(&dir, "num", "%u", node);
	if (node == conf->self)
		attribute_set(&dir, "local", "1");
	if (dir.result)
		attribute_remove(&(struct attribute_dir){ 0 }, NODE, conf->cluster, name);
	return dir.result;
}

int o2cb_kernel_register(const struct o2cb_conf *conf, uint32_t nodes, bool must_fence,
			 struct cm_errmsg *err)
{
	struct attribute_dir dir = { .err = err };

	if (access(ROOT, F_OK)) {
		cm_err_set(err, ROOT " is missing: mount configfs, and modprobe ocfs2_nodemanager");
		return -ENODEV;
	}
	if (attribute_count(ROOT "/*/heartbeat/*/dev") ==
	    attribute_count(ROOT "/*/heartbeat/cmirror_*/dev"))
		o2cb_kernel_unregister(conf);
	if (attribute_count(ROOT "/*/node")) {
		cm_err_set(err, "another program uses O2CB: unmount the OCFS2 file systems that "
			   "use the o2cb stack, and stop o2cb.service");
		return -EBUSY;
	}
	attribute_create(&dir, ROOT "/%s", conf->cluster);
	attribute_set(&dir, "idle_timeout_ms", "%u", IDLE_MS(conf->self));
	attribute_set(&dir, "heartbeat/dead_threshold", "%u",
		      must_fence ? conf->threshold : LONG_THRESHOLD);
	attribute_set(&dir, "heartbeat/mode", "global");
	for (uint32_t n = 0; !dir.result && n < HB_NODES; n++)
		if (nodes & hb_bit(n))
			dir.result = o2cb_kernel_add_node(conf, n, err);
	if (dir.result)
		o2cb_kernel_unregister(conf);
	return dir.result;
}

void o2cb_kernel_unregister(const struct o2cb_conf *conf)
{
	struct cm_errmsg ignored;
	struct attribute_dir dir = { .err = &ignored };

	/* Regions first, because they pin the local node. The directory itself stays. */
	attribute_remove(&(struct attribute_dir){ 0 }, ROOT "/%s/heartbeat", conf->cluster);
	/* The threshold belongs to the module, and the next cluster would inherit it. */
	attribute_enter(&dir, ROOT "/%s", conf->cluster);
	attribute_set(&dir, "heartbeat/dead_threshold", "%u", conf->threshold);
	attribute_remove(&(struct attribute_dir){ 0 }, ROOT "/%s", conf->cluster);
}

int o2cb_kernel_start(const char *cluster, const struct hb_header *header, int fd,
		      struct cm_errmsg *err)
{
	struct attribute_dir dir = { .err = err };

	attribute_create(&dir, REGION, cluster, header->id, header->index);
	attribute_set(&dir, "block_bytes", "%u", header->sector_bytes);
	attribute_set(&dir, "start_block", "%u", HB_FIRST_SLOT);
	attribute_set(&dir, "blocks", "%u", HB_NODES);
	attribute_set(&dir, "dev", "%d", fd);
	if (dir.result)
		o2cb_kernel_stop(cluster, header);
	return dir.result;
}

bool o2cb_kernel_is_started(const char *cluster, const struct hb_header *header)
{
	struct attribute_dir dir = { 0 };

	attribute_enter(&dir, REGION, cluster, header->id, header->index);
	return !access(dir.path, F_OK);
}

void o2cb_kernel_stop(const char *cluster, const struct hb_header *header)
{
	attribute_remove(&(struct attribute_dir){ 0 }, REGION, cluster, header->id, header->index);
}
