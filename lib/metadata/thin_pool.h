/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * thin_pool.h - a thin pool on two mirrors, and its volumes, as the VG's metadata describes them.
 *
 * The segments are LVM's own, and so is the queue of messages (thin_transaction.h). In a
 * description, no two volumes have the same device id, every origin and every volume of a message
 * belongs to the pool, and the messages leave each volume with a device. No I/O.
 */
#ifndef CM_THIN_POOL_H
#define CM_THIN_POOL_H

#include "lib/metadata/mir.h"

/* These are the limits of dm-thin. */
#define THIN_CHUNK_MIN_SECT	128U		/* and every chunk size is a multiple of it */
#define THIN_CHUNK_MAX_SECT	(1U << 21)
#define THIN_DEVICE_ID_MAX	((1U << 24) - 1)

enum thin_discards { THIN_DISCARDS_IGNORE, THIN_DISCARDS_NO_PASSDOWN, THIN_DISCARDS_PASSDOWN };

struct thin_volume {
	const char *name, *dm_name, *dm_uuid;
	char uuid[MIR_UUID_BYTES];
	uint64_t len_sect;
	uint32_t device_id;
	bool is_read_only;
	const struct thin_volume *origin;	/* of a snapshot, while that exists; else NULL */
	const char *template_name, *template_dm_uuid;	/* LVM's external origin, or NULL */
	/* It replaces its origin at the next activation of that. */
	bool is_merging;
};

struct thin_message {
	const struct thin_volume *created;	/* NULL for a deletion */
	uint32_t device_id;
};

struct thin_pool {
	const char *name, *dm_name, *dm_uuid;
	struct mir data, metadata;
	uint32_t chunk_sect;
	bool zeroes_new_chunks;
	enum thin_discards discards;
	uint64_t transaction_id;	/* that the pool has once it has taken the messages */
	size_t volume_count, message_count;
	struct thin_volume *volume;	/* in the order of their device ids */
	struct thin_message *message;
	struct dm_pool *mem;		/* everything above lives here */
};

struct dm_config_tree;

/*
 * Describes the pool that is called @lv_name, or that has such a volume. Returns 0, or with @err:
 *   -ENOENT    there is no such VG or LV
 *   -ENOTSUP   it is no pool or volume, or the pool does not lie on two mirrors
 *   -EBADMSG   the text contradicts itself
 *   -ENOMEM
 */
int thin_pool_from_tree(const struct dm_config_tree *tree, const char *vg_name, const char *lv_name,
			struct thin_pool **out, struct cm_errmsg *err) CM_MUST_CHECK;
int thin_pool_from_text(const char *text, const char *vg_name, const char *lv_name,
			struct thin_pool **out, struct cm_errmsg *err) CM_MUST_CHECK;
void thin_pool_cleanup(struct thin_pool **pool);
/* Declares a pointer to a pool, or NULL, that is freed at the end of its block. */
#define THIN_POOL_AUTO [[gnu::cleanup(thin_pool_cleanup)]] struct thin_pool

/* Returns NULL if the pool has no such volume. */
const struct thin_volume *thin_volume_find(const struct thin_pool *pool, const char *name);
const struct thin_volume *thin_volume_find_uuid(const struct thin_pool *pool, const char *dm_uuid);

bool thin_chunk_is_valid(uint64_t chunk_sect);
/* Returns the word of the metadata, and of --discards. */
const char *thin_discards_word(enum thin_discards discards);

#endif
