/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/baseline.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/statvfs.h>
#include <unistd.h>

#include "base/hash.h"

#define VERSION		1U
#define CELLS_WANTED	65536U
#define CELL_MIN_BYTES	4096U
#define RESERVE_BYTES	(64U << 20)	/* the same disk has to record leg failures */

struct header {
	uint64_t version, legs_hash, cell_bytes;
};

uint64_t baseline_cell_bytes(uint64_t size_bytes, uint64_t region_bytes)
{
	uint64_t cell_bytes = CELL_MIN_BYTES;

	while (cell_bytes < COMPARE_CHUNK_BYTES && cell_bytes * CELLS_WANTED < size_bytes)
		cell_bytes *= 2;
	return MIN(cell_bytes, region_bytes);
}

/* ---- cells ---- */

/* Of the first loaded cell at or after @off. */
static uint64_t index_of(const struct baseline *baseline, uint64_t off)
{
	uint64_t nr = baseline->cell_count ? howmany(off, baseline->cell_bytes) : 0;

	return MIN(nr - MIN(nr, baseline->first_cell), baseline->cell_count);
}

void baseline_add(struct baseline *baseline, uint64_t off, uint32_t checksum)
{
	uint64_t i = off / baseline->cell_bytes - baseline->first_cell;

	if (i >= baseline->cell_count)
		return;
	baseline->found[i].count++;
	baseline->found[i].checksum += (uint16_t)cm_hash64(off, &checksum, sizeof(checksum));
}

uint64_t baseline_skip(struct baseline *baseline, uint64_t off, uint64_t len_bytes)
{
	uint64_t sum = 0;

	for (uint64_t i = index_of(baseline, off); i < index_of(baseline, off + len_bytes); i++) {
		struct baseline_cell known = baseline->known[i];

		baseline->found[i] = known;
		sum += known.count ? known.count - 1U : baseline->cell_bytes / 512;
	}
	return sum;
}

static uint32_t cell_new_sect(const struct baseline *baseline, uint64_t i)
{
	struct baseline_cell known = baseline->known[i], found = baseline->found[i];

	if (!known.count || found.count < known.count)
		return 0;
	if (found.count > known.count)
		return (uint32_t)(found.count - known.count);
	return found.count > 1 && found.checksum != known.checksum && !baseline->ignores_contents;
}

uint64_t baseline_new_sect(const struct baseline *baseline, uint64_t off, uint64_t len_bytes)
{
	uint64_t sum = 0;

	for (uint64_t i = index_of(baseline, off); i < index_of(baseline, off + len_bytes); i++)
		sum += cell_new_sect(baseline, i);
	return sum;
}

/* ---- the file ---- */

/* Returns a descriptor at the first loaded cell, or -1. */
static int file_open(const struct baseline *baseline)
{
	struct header stored, header = { VERSION, baseline->legs_hash, baseline->cell_bytes };
	uint64_t at = sizeof(header) + baseline->first_cell * sizeof(struct baseline_cell);
	int fd = open(baseline->path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	bool is_valid;

	if (fd < 0)
		return -1;
	is_valid = read(fd, &stored, sizeof(stored)) == sizeof(stored) &&
		   !memcmp(&stored, &header, sizeof(header));
	if (!is_valid)
		is_valid = !ftruncate(fd, 0) && !fsync(fd) &&
			   pwrite(fd, &header, sizeof(header), 0) == sizeof(header);
	if (is_valid && lseek(fd, (off_t)at, SEEK_SET) >= 0)
		return fd;
	(void)close(fd);
	return -1;
}

int baseline_load(struct baseline *baseline, uint64_t off, uint64_t len_bytes)
{
	uint64_t count = howmany(len_bytes, baseline->cell_bytes);
	int fd;

	baseline_free(baseline);
	baseline->known = calloc(2 * count + 1, sizeof(*baseline->known));
	if (!baseline->known)
		return -ENOMEM;
	baseline->found = baseline->known + count;
	baseline->first_cell = off / baseline->cell_bytes;
	baseline->cell_count = count;
	for (uint64_t i = 0; i < count; i++)
		baseline->found[i].count = 1;
	fd = file_open(baseline);
	if (fd >= 0) {
		(void)!read(fd, baseline->known, count * sizeof(*baseline->known));
		(void)close(fd);
	}
	return 0;
}

void baseline_store(struct baseline *baseline)
{
	int fd = baseline->cell_count ? file_open(baseline) : -1;
	struct statvfs fs;

	if (fd < 0)
		return;
	for (uint64_t i = 0; i < baseline->cell_count; i++)
		if (!cell_new_sect(baseline, i))
			baseline->known[i] = baseline->found[i];
	if (!fstatvfs(fd, &fs) && (!fs.f_blocks || fs.f_bavail * fs.f_frsize >= RESERVE_BYTES))
		(void)!write(fd, baseline->known, baseline->cell_count * sizeof(*baseline->known));
	(void)close(fd);
}

void baseline_free(struct baseline *baseline)
{
	free(baseline->known);
	baseline->known = baseline->found = NULL;
	baseline->cell_count = 0;
}
