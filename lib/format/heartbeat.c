/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/format/heartbeat.h"

#include <ctype.h>
#include <errno.h>
#include <string.h>

#include "base/buf.h"
#include "base/hash.h"

#define VERSION		1u
#define CRC_BYTES	4u
#define MAGIC_BYTES	8u
#define HEADER_MAGIC	"CMHBREGN"
#define RECORD_MAGIC	"CMHBNODE"
#define DATAGRAM_MAGIC	"CMHBDGRM"
#define SLOT_CRC_OFFSET	12u

static void frame_begin(struct buf_wr *wr, uint8_t *buf, size_t size, const char *magic)
{
	memset(buf, 0, size);
	wr_init(wr, buf, size);
	wr_zero(wr, CRC_BYTES);
	wr_bytes(wr, magic, MAGIC_BYTES);
	wr_u32(wr, VERSION);
}

static void frame_end(const struct buf_wr *wr, size_t len_bytes)
{
	struct buf_wr crc;

	CM_ASSERT(!wr_failed(wr));
	wr_init(&crc, wr->start, CRC_BYTES);
	wr_u32(&crc, cm_crc32c(0, wr->start + CRC_BYTES, len_bytes - CRC_BYTES));
}

static int frame_open(struct buf_rd *rd, const uint8_t *buf, size_t len_bytes, const char *magic)
{
	uint8_t found[MAGIC_BYTES];
	uint32_t crc;

	rd_init(rd, buf, len_bytes);
	crc = rd_u32(rd);
	rd_bytes(rd, found, MAGIC_BYTES);
	if (memcmp(found, magic, MAGIC_BYTES))
		return -ENODATA;
	if (crc != cm_crc32c(0, buf + CRC_BYTES, len_bytes - CRC_BYTES))
		return -EBADMSG;
	return rd_u32(rd) == VERSION ? 0 : -EPROTONOSUPPORT;
}

bool hb_name_is_valid(const char *name)
{
	size_t len = strlen(name);

	for (size_t i = 0; i < len; i++)
		if (!isalnum((unsigned char)name[i]) && !strchr(i ? "_+.-" : "_+", name[i]))
			return false;
	return len && len <= HB_NAME_MAX;
}

void hb_header_encode(const struct hb_header *header, uint8_t block[HB_BLOCK_BYTES])
{
	struct buf_wr wr;

	frame_begin(&wr, block, HB_BLOCK_BYTES, HEADER_MAGIC);
	wr_u64(&wr, header->id);
	wr_u32(&wr, header->sector_bytes);
	wr_u32(&wr, header->index);
	wr_u32(&wr, header->count);
	wr_bytes(&wr, header->lockspace, strlen(header->lockspace));
	frame_end(&wr, HB_BLOCK_BYTES);
}

int hb_header_decode(const uint8_t block[HB_BLOCK_BYTES], struct hb_header *out)
{
	struct hb_header header = { 0 };
	struct buf_rd rd;
	int r = frame_open(&rd, block, HB_BLOCK_BYTES, HEADER_MAGIC);

	if (r)
		return r;
	header.id = rd_u64(&rd);
	header.sector_bytes = rd_u32(&rd);
	header.index = rd_u32(&rd);
	header.count = rd_u32(&rd);
	rd_bytes(&rd, header.lockspace, HB_NAME_MAX);
	if (!header.id || header.index >= header.count || header.count > HB_CLUSTER_REGIONS_MAX ||
	    header.sector_bytes < HB_BLOCK_BYTES || header.sector_bytes > HB_SECTOR_MAX ||
	    (header.lockspace[0] && !hb_name_is_valid(header.lockspace)))
		return -EBADMSG;
	*out = header;
	return 0;
}

void hb_record_encode(const struct hb_record *record, uint8_t block[HB_BLOCK_BYTES])
{
	struct buf_wr wr;

	frame_begin(&wr, block, HB_BLOCK_BYTES, RECORD_MAGIC);
	wr_u8(&wr, (uint8_t)record->state);
	wr_u8(&wr, record->has_watchdog);
	wr_u32(&wr, record->epoch);
	wr_u32(&wr, record->dead_ms);
	wr_u64(&wr, record->instance);
	wr_u64(&wr, record->boot_id);
	wr_u64(&wr, record->stamp_ms);
	wr_u32(&wr, record->unreachable);
	wr_u32(&wr, record->corosync_id);
	wr_u8(&wr, record->has_quorum);
	wr_u32(&wr, record->left_cleanly);
	for (uint32_t n = 0; n < HB_NODES; n++)
		wr_u32(&wr, record->ended_epoch[n]);
	frame_end(&wr, HB_BLOCK_BYTES);
}

int hb_record_decode(const uint8_t block[HB_BLOCK_BYTES], struct hb_record *out)
{
	struct hb_record record = { 0 };
	struct buf_rd rd;
	int r = frame_open(&rd, block, HB_BLOCK_BYTES, RECORD_MAGIC);

	if (r)
		return r;
	record.state = rd_u8(&rd);
	record.has_watchdog = rd_u8(&rd);
	record.epoch = rd_u32(&rd);
	record.dead_ms = rd_u32(&rd);
	record.instance = rd_u64(&rd);
	record.boot_id = rd_u64(&rd);
	record.stamp_ms = rd_u64(&rd);
	record.unreachable = rd_u32(&rd);
	record.corosync_id = rd_u32(&rd);
	record.has_quorum = rd_u8(&rd);
	record.left_cleanly = rd_u32(&rd);
	for (uint32_t n = 0; n < HB_NODES; n++)
		record.ended_epoch[n] = rd_u32(&rd);
	if (record.state == HB_UNUSED || record.state > HB_LEFT || !record.epoch ||
	    record.dead_ms < HB_THRESHOLD_MIN * HB_BEAT_MS ||
	    record.dead_ms > HB_THRESHOLD_MAX * HB_BEAT_MS)
		return -EBADMSG;
	*out = record;
	return 0;
}

/* The kernel's crc32_le() with seed 0, over the sector with a zero checksum field. */
static uint32_t slot_crc(const uint8_t *sector, size_t sector_bytes)
{
	uint32_t crc = 0;

	for (size_t i = 0; i < sector_bytes; i++) {
		if (i < SLOT_CRC_OFFSET || i >= SLOT_CRC_OFFSET + CRC_BYTES)
			crc ^= sector[i];
		for (int bit = 0; crc && bit < 8; bit++)
			crc = crc >> 1 ^ (crc & 1 ? 0xedb88320u : 0);
	}
	return crc;
}

void hb_slot_encode(const struct hb_slot *slot, uint32_t node, uint32_t dead_ms, uint8_t *sector,
		    size_t sector_bytes)
{
	struct buf_wr wr;

	memset(sector, 0, sector_bytes);
	wr_init(&wr, sector, sector_bytes);
	wr_u64(&wr, slot->sequence);
	wr_u32(&wr, node);	/* one byte, and padding */
	wr_zero(&wr, CRC_BYTES);
	wr_u64(&wr, slot->generation);
	wr_u32(&wr, dead_ms);
	wr_init(&wr, sector + SLOT_CRC_OFFSET, CRC_BYTES);
	wr_u32(&wr, slot_crc(sector, sector_bytes));
}

int hb_slot_decode(const uint8_t *sector, size_t sector_bytes, struct hb_slot *out)
{
	struct buf_rd rd;
	uint64_t sequence;

	rd_init(&rd, sector, sector_bytes);
	sequence = rd_u64(&rd);
	rd_skip(&rd, SLOT_CRC_OFFSET - sizeof(sequence));
	if (rd_u32(&rd) != slot_crc(sector, sector_bytes))
		return -EBADMSG;
	*out = (struct hb_slot){ .sequence = sequence, .generation = rd_u64(&rd) };
	return 0;
}

int hb_sample_decode(const uint8_t *region, size_t sector_bytes, struct hb_sample *sample)
{
	memset(sample, 0, sizeof(*sample));
	for (uint32_t n = 0; n < HB_NODES; n++) {
		const uint8_t *slot = region + (HB_FIRST_SLOT + n) * sector_bytes;
		const uint8_t *record = region + (HB_FIRST_RECORD + n) * sector_bytes;
		int r;

		if (hb_slot_decode(slot, sector_bytes, &sample->slot[n]))
			sample->damaged_slots |= hb_bit(n);
		if (buf_is_zero(record, HB_BLOCK_BYTES))
			continue;
		sample->digest[n] = (uint32_t)cm_digest64(0, record, HB_BLOCK_BYTES);
		r = hb_record_decode(record, &sample->record[n]);
		if (r == -EPROTONOSUPPORT)
			return r;
		if (r)
			sample->damaged_records |= hb_bit(n);
	}
	return 0;
}

size_t hb_datagram_encode(const struct hb_datagram *datagram, uint8_t buf[HB_DATAGRAM_MAX])
{
	struct buf_wr wr;

	frame_begin(&wr, buf, HB_DATAGRAM_MAX, DATAGRAM_MAGIC);
	wr_u64(&wr, datagram->cluster_id);
	wr_u64(&wr, datagram->instance);
	wr_u64(&wr, datagram->stamp_ms);
	wr_u64(&wr, datagram->echo_instance);
	wr_u64(&wr, datagram->echo_stamp_ms);
	wr_u64(&wr, datagram->version);
	wr_u64(&wr, datagram->acked_version);
	wr_u32(&wr, datagram->payload_bytes);
	wr_bytes(&wr, datagram->payload, datagram->payload_bytes);
	frame_end(&wr, wr_len(&wr));
	return wr_len(&wr);
}

int hb_datagram_decode(const uint8_t *buf, size_t len_bytes, struct hb_datagram *out)
{
	struct hb_datagram datagram;
	struct buf_rd rd;
	int r = frame_open(&rd, buf, len_bytes, DATAGRAM_MAGIC);

	if (r)
		return r;
	datagram.cluster_id = rd_u64(&rd);
	datagram.instance = rd_u64(&rd);
	datagram.stamp_ms = rd_u64(&rd);
	datagram.echo_instance = rd_u64(&rd);
	datagram.echo_stamp_ms = rd_u64(&rd);
	datagram.version = rd_u64(&rd);
	datagram.acked_version = rd_u64(&rd);
	datagram.payload_bytes = rd_u32(&rd);
	datagram.payload = rd.at;
	if (rd_failed(&rd) || datagram.payload_bytes != rd_left(&rd) ||
	    datagram.payload_bytes > HB_PAYLOAD_MAX)
		return -EBADMSG;
	*out = datagram;
	return 0;
}
