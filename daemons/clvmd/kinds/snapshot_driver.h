/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * snapshot_driver.h - the two sets of targets that can run the snapshots of an origin.
 *
 * They share the store format, so snapshot_stack.c can exchange them below open devices. Each
 * operation can be repeated. A suspended device gets a new table.
 */
#ifndef CM_CLVMD_SNAPSHOT_DRIVER_H
#define CM_CLVMD_SNAPSHOT_DRIVER_H

#include "daemons/clvmd/worker/work.h"
#include "lib/activate/data_device.h"

#define DEVICE_NUMBER_BYTES	24U
#define DEVICE_OPEN_WAIT_MS	3000U	/* for udev's probes */

struct stack {
	const struct mir *mir;
	const struct mir_snapshot *merging;	/* whose merge runs, or is to start now */
	uint32_t *cookie;
};

struct snapshot_driver {
	/* Runs the origin, which is suspended or absent. The devices of the stores exist. */
	int (*origin_start)(const struct stack *stack, struct cm_errmsg *err);
	/* With the origin running: gives a snapshot the store and properties of the metadata. */
	int (*snapshot_update)(const struct stack *stack, const struct mir_snapshot *snapshot,
			       struct cm_errmsg *err);
	/* The device of @store may have grown. */
	int (*store_resize)(const struct mir *store, uint32_t *cookie, struct cm_errmsg *err);
	/* Do writes to @origin wait for an extension? */
	bool (*has_full_store)(const char *origin);
	/* Releases the device of a store, if this driver has it. */
	int (*store_release)(const char *snapshot, uint32_t *cookie, struct cm_errmsg *err);
};

/* ---- snapshot_cluster.c: the module's targets and csnapd ---- */

extern const struct snapshot_driver cluster_driver;
/* Does this node have the module, and a csnapd with room for @new_count more stores? */
int cluster_check_node(uint32_t new_count, struct cm_errmsg *err) CM_MUST_CHECK;
/* Are the number and the sizes of the snapshots within its limits? */
int cluster_check_limits(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;
/* Before csnapd has any of these stores. */
int cluster_check_memory(const struct mir *mir, struct cm_errmsg *err) CM_MUST_CHECK;
/* Can an origin be larger than its snapshots? */
bool cluster_can_grow(void);
/* Does the loaded module remember the discards that it holds back? */
bool cluster_holds_trims(void);
/* The id of the snapshot with this dm UUID, for the module and csnapd. */
const char *cluster_store_id(const char *snapshot);

/* ---- snapshot_local.c: dm-snapshot, under the exclusive lock ---- */

extern const struct snapshot_driver local_driver;
int local_check_node(struct cm_errmsg *err) CM_MUST_CHECK;
/* These need no lock file. Marks the snapshot invalid, and only then fails its queued I/O. */
int local_store_invalidate(const char *vg, const char *snapshot,
			   struct cm_errmsg *err) CM_MUST_CHECK;
/* The same if dm-snapshot has dropped it without a trace, as after an error that is not queued. */
int local_store_record_invalid(const char *snapshot, struct cm_errmsg *err) CM_MUST_CHECK;
/* Fails that I/O without a mark, which stops a merge where it is. */
int local_store_abort(const char *snapshot, struct cm_errmsg *err) CM_MUST_CHECK;
/* Fails it if it consists of reads only, which keeps the snapshot valid. */
bool local_store_fail_reads(const char *snapshot);
/* No extension will come: lets dm-snapshot use the end of the store. */
void local_store_open_reserve(const char *snapshot);
/* The same for all stores until @origin starts again, because dm-snapshot's I/O has to end. */
void local_reserves_open(const char *origin);
/* Restarts the timer with which the kernel may limit the queueing of multipath maps. */
void local_store_keep_queueing(const char *snapshot);
/* For the closed origin @mir, whose merge has failed. The caller has its lock file. */
int local_merge_restart(const struct mir *mir, uint32_t *cookie,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* Retries it. -ENODEV while a PV is missing. */
int local_store_retry(const struct mir_snapshot *snapshot, uint32_t *cookie,
		      struct cm_errmsg *err) CM_MUST_CHECK;

/* ---- snapshot_device.c ---- */

struct data_device device_layer(const char *dm_uuid, const char *layer);
int device_number(const char *dm_uuid, char number[DEVICE_NUMBER_BYTES],
		  struct cm_errmsg *err) CM_MUST_CHECK;
/* Gives a hidden device, if it exists, the name @dm_name-@layer. */
int device_layer_rename(const char *dm_uuid, const char *dm_name, const char *layer,
			uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;
/* Runs @snapshot, or with NULL the origin. A running table stays unless a property differs. */
int device_start(const struct stack *stack, const struct mir_snapshot *snapshot,
		 const struct dmdev_target *target, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
