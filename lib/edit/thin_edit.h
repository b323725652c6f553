/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * thin_edit.h - edits of thin pools and their volumes in a VG's metadata text.
 *
 * LVM refuses to build a pool on mirrors, and to change a pool that it does not run itself. It
 * accepts these texts from vgcfgrestore.
 *
 * An edit that queues messages begins a transaction, and is refused with -EBUSY until the last one
 * has been ended. So a queued message never refers to a volume that a later edit has changed.
 *
 * Each function returns 0 and a text to free(), or with @err an error of thin_pool_from_text(),
 * -EINVAL or -EEXIST for a bad request, or -EPERM for an LV in the wrong state. No I/O.
 */
#ifndef CM_THIN_EDIT_H
#define CM_THIN_EDIT_H

#include "lib/metadata/thin_pool.h"

struct thin_pool_request {
	const char *data_lv, *metadata_lv;	/* The pool gets the name of the first. */
	uint32_t chunk_sect;
	bool zeroes_new_chunks;
	enum thin_discards discards;
};

/*
 * Makes an empty pool of two mirrors with disk logs. They keep their UUIDs, by which their
 * logs and witnesses know them. Before the commit, the caller must zero the first 4 KiB of the
 * metadata mirror, so that dm-thin formats it.
 */
int thin_edit_create_pool(const char *text, const char *vg, const struct thin_pool_request *request,
			  char **out, struct cm_errmsg *err) CM_MUST_CHECK;

/* Exchanges the pool's metadata with @mirror, which keeps its name. No node may run either. */
int thin_edit_swap_metadata(const char *text, const char *vg, const char *pool, const char *mirror,
			    char **out, struct cm_errmsg *err) CM_MUST_CHECK;

struct thin_volume_request {
	const char *name;
	/* A volume of the pool, for a snapshot; or a read-only mirror, for a clone; or NULL. */
	const char *source;
	uint64_t extents;	/* 0 means the size of the source */
	bool is_read_only, skips_activation, skips_autoactivation;
	const char *const *tags;	/* ended by NULL; or NULL */
	const char *host;	/* for lvs, like the time */
	uint64_t time_s;
};

/* Adds all @count volumes in one transaction, which is what a snapshot set needs. */
int thin_edit_add_volumes(const char *text, const char *vg, const char *pool,
			  const struct thin_volume_request *request, size_t count, char **out,
			  struct cm_errmsg *err) CM_MUST_CHECK;
/* This begins no transaction. It is refused unless @extents are more than the volume has. */
int thin_edit_extend_volume(const char *text, const char *vg, const char *volume, uint64_t extents,
			    char **out, struct cm_errmsg *err) CM_MUST_CHECK;
/* Its snapshots stay, without an origin. No node may have a table of it, even a standby table. */
int thin_edit_remove_volume(const char *text, const char *vg, const char *volume, char **out,
			    struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * The origin of each snapshot gets its data, its size and its snapshots, and the snapshot is gone.
 * The list ends with NULL, and is of one pool and of different origins. No node may have a table of
 * any of them. This also ends a merge that plain LVM has put off. Unlike LVM's merge, it leaves the
 * other snapshots their origin, so that they can be rolled back to as well.
 */
int thin_edit_roll_back(const char *text, const char *vg, const char *const *snapshots, char **out,
			struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Gives up the volumes that the messages create, if the pool keeps refusing those. Their deletions
 * take their place in the same transaction.
 */
int thin_edit_abandon_creations(const char *text, const char *vg, const char *pool, char **out,
				struct cm_errmsg *err) CM_MUST_CHECK;
/*
 * Drops the messages, once thin_transaction_finish() has succeeded for this very text. The volumes
 * that they have created get @tag, unless that is NULL.
 */
int thin_edit_end_transaction(const char *text, const char *vg, const char *pool, const char *tag,
			      char **out, struct cm_errmsg *err) CM_MUST_CHECK;

#endif
