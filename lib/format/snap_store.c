/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/format/snap_store.h"

#include <inttypes.h>
#include <string.h>

#include "base/buf.h"
#include "base/hash.h"

#define HEADER_MAGIC	0x70416e53u		/* "SnAp" */
#define HEADER_VERSION	1u
#define LABEL_MAGIC	0x313050414e534d43ull	/* "CMSNAP01" */
#define LABEL_OFFSET	512u
#define LABEL_BYTES	80u
#define STORE_CHUNKS_MIN 3u	/* header, metadata area, one exception */

static const struct {
	const char *name, *text;
} causes[SNAP_CAUSE_COUNT] = {
	[SNAP_CAUSE_NONE] = { "none", "the snapshot is valid" },
	[SNAP_CAUSE_FULL] = { "full", "the store is full" },
	[SNAP_CAUSE_STORE_ERROR] = { "store-error", "the store had an I/O error" },
	[SNAP_CAUSE_STORE_HUNG] = { "store-hung", "the store stopped responding" },
	[SNAP_CAUSE_ORIGIN_ERROR] = { "origin-error", "a chunk of the origin could not be read" },
	[SNAP_CAUSE_HEADER_FLAG] = { "header-flag", "the store's header marks it invalid" },
	[SNAP_CAUSE_MARKED] = { "marked", "the LVM metadata marks it invalid" },
	[SNAP_CAUSE_BAD_MAGIC] = { "bad-magic", "the store has no snapshot header" },
	[SNAP_CAUSE_BAD_VERSION] = { "bad-version", "the store has an unknown format version" },
	[SNAP_CAUSE_BAD_CHUNK_SIZE] = { "bad-chunk-size",
					"the store's chunk size differs from the LVM metadata" },
	[SNAP_CAUSE_BAD_LABEL] = { "bad-label", "the store's label is damaged" },
	[SNAP_CAUSE_FOREIGN] = { "foreign", "the store belongs to another snapshot" },
	[SNAP_CAUSE_BAD_EXCEPTION] = { "bad-exception",
				       "the store lists a chunk that is out of range" },
	[SNAP_CAUSE_DUPLICATE] = { "duplicate", "the store lists a chunk twice" },
	[SNAP_CAUSE_TRUNCATED] = { "truncated", "the store's list of chunks is incomplete" },
};

const char *snap_cause_name(enum snap_cause cause)
{
	return cause < SNAP_CAUSE_COUNT ? causes[cause].name : "unknown";
}

const char *snap_cause_text(enum snap_cause cause)
{
	return cause < SNAP_CAUSE_COUNT ? causes[cause].text : "the cause is unknown";
}

/* Returns what is wrong with the label. */
static enum snap_cause label_decode(const uint8_t *at, const struct snap_label *wanted,
				    uint32_t *stored_cause)
{
	struct snap_label label;
	struct buf_rd rd;

	rd_init(&rd, at, LABEL_BYTES);
	if (rd_u64(&rd) != LABEL_MAGIC)
		return SNAP_CAUSE_BAD_LABEL;
	rd_bytes(&rd, &label, sizeof(label));
	*stored_cause = rd_u32(&rd);
	if (rd_u32(&rd) != cm_crc32c(0, at, LABEL_BYTES - 4))
		return SNAP_CAUSE_BAD_LABEL;
	return memcmp(&label, wanted, sizeof(label)) == 0 ? SNAP_CAUSE_NONE : SNAP_CAUSE_FOREIGN;
}

enum snap_header snap_header_decode(const uint8_t block[SNAP_BLOCK_BYTES],
				    const struct snap_label *label, uint32_t chunk_sect,
				    enum snap_cause *cause)
{
	bool has_label = !buf_is_zero(block + LABEL_OFFSET, LABEL_BYTES);
	uint32_t magic, valid, stored_cause = 0;
	struct buf_rd rd;

	*cause = SNAP_CAUSE_NONE;
	/* The kernel tests only the magic, but many file systems also begin with zeroes. */
	if (buf_is_zero(block, SNAP_BLOCK_BYTES))
		return SNAP_HEADER_BLANK;

	rd_init(&rd, block, LABEL_OFFSET);
	magic = rd_u32(&rd);
	valid = rd_u32(&rd);
	if (magic != HEADER_MAGIC)
		*cause = SNAP_CAUSE_BAD_MAGIC;
	else if (rd_u32(&rd) != HEADER_VERSION)
		*cause = SNAP_CAUSE_BAD_VERSION;
	else if (rd_u32(&rd) != chunk_sect)
		*cause = SNAP_CAUSE_BAD_CHUNK_SIZE;
	else if (has_label)
		*cause = label_decode(block + LABEL_OFFSET, label, &stored_cause);
	if (*cause != SNAP_CAUSE_NONE)
		return SNAP_HEADER_UNKNOWN;
	if (valid)
		return has_label ? SNAP_HEADER_LABELED : SNAP_HEADER_UNLABELED;

	*cause = stored_cause && stored_cause < SNAP_CAUSE_COUNT ? stored_cause :
								   SNAP_CAUSE_HEADER_FLAG;
	return SNAP_HEADER_INVALID;
}

void snap_header_encode(uint8_t block[SNAP_BLOCK_BYTES], const struct snap_label *label,
			uint32_t chunk_sect, enum snap_cause cause)
{
	struct buf_wr wr;

	memset(block, 0, SNAP_BLOCK_BYTES);
	wr_init(&wr, block, LABEL_OFFSET);
	wr_u32(&wr, HEADER_MAGIC);
	wr_u32(&wr, cause == SNAP_CAUSE_NONE);
	wr_u32(&wr, HEADER_VERSION);
	wr_u32(&wr, chunk_sect);
	if (!label)
		return;

	wr_init(&wr, block + LABEL_OFFSET, LABEL_BYTES);
	wr_u64(&wr, LABEL_MAGIC);
	wr_bytes(&wr, label, sizeof(*label));
	wr_u32(&wr, cause);
	wr_u32(&wr, cm_crc32c(0, block + LABEL_OFFSET, LABEL_BYTES - 4));
}

static int too_large(const char *what, uint64_t chunks_max, uint32_t chunk_sect,
		     struct cm_errmsg *err)
{
	cm_err_set(err, "with %u KiB chunks, %s is limited to %" PRIu64 " TiB%s", chunk_sect / 2,
		   what, chunks_max * chunk_sect >> 31,
		   chunk_sect < CSNAP_CHUNK_SECT_MAX ? "; use a larger --chunksize" : "");
	return -EINVAL;
}

int snap_geometry_check(uint32_t chunk_sect, uint64_t origin_sect, uint64_t store_sect,
			struct cm_errmsg *err)
{
	if (chunk_sect < CSNAP_CHUNK_SECT_MIN || chunk_sect > CSNAP_CHUNK_SECT_MAX ||
	    (chunk_sect & (chunk_sect - 1))) {
		cm_err_set(err, "the chunk size must be a power of two from 4 KiB to 512 KiB");
		return -EINVAL;
	}
	if (!origin_sect) {
		cm_err_set(err, "the origin has size zero");
		return -EINVAL;
	}
	if (store_sect / chunk_sect < STORE_CHUNKS_MIN) {
		cm_err_set(err, "the snapshot needs at least %u KiB",
			   STORE_CHUNKS_MIN * chunk_sect / 2);
		return -EINVAL;
	}
	if (origin_sect > CSNAP_ORIGIN_CHUNKS_MAX * chunk_sect)
		return too_large("the origin", CSNAP_ORIGIN_CHUNKS_MAX, chunk_sect, err);
	if (store_sect > CSNAP_STORE_CHUNKS_MAX * chunk_sect)
		return too_large("a snapshot", CSNAP_STORE_CHUNKS_MAX, chunk_sect, err);
	return 0;
}
