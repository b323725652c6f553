/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/bad_ranges.h"

#include <errno.h>
#include <fcntl.h>
#include <unistd.h>

#include "base/file.h"
#include "lib/daemon/paths.h"
#include "lib/mirror/extent_map.h"

#define PATH CM_RUN_DIR "/bad-ranges"

struct file {
	uint64_t legs_hash, extents_hash;
	struct bad_ranges ranges;
};

bool bad_ranges_add(struct bad_ranges *ranges, uint32_t leg, uint64_t start_sect, uint64_t len_sect)
{
	for (struct leg_range *at = ranges->range; at < ranges->range + ranges->count; at++) {
		if (at->leg == leg && at->start_sect + at->len_sect == start_sect &&
		    at->len_sect + len_sect <= BAD_RANGE_MAX_SECT) {
			at->len_sect += len_sect;
			return true;
		}
	}
	if (ranges->count == BAD_RANGES_MAX)
		return false;
	ranges->range[ranges->count++] = (struct leg_range){ leg, start_sect, len_sect };
	return true;
}

int bad_ranges_put(const struct mir *mir, const struct bad_ranges *ranges, struct cm_errmsg *err)
{
	struct file file = { mir_legs_hash(mir), extent_map_hash(mir), *ranges };
	int fd = open(PATH, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
	int r = fd >= 0 && write(fd, &file, sizeof(file)) == sizeof(file) ? 0 : -EIO;

	(void)close(fd);
	if (r)
		cm_err_set(err, "cannot write " PATH);
	return r;
}

struct bad_ranges bad_ranges_take(const struct mir *mir)
{
	struct file file;

	if (file_head(PATH, &file, sizeof(file)) != sizeof(file) ||
	    file.legs_hash != mir_legs_hash(mir) || file.extents_hash != extent_map_hash(mir))
		return (struct bad_ranges){ .count = 0 };
	bad_ranges_drop();
	return file.ranges;
}

void bad_ranges_drop(void)
{
	(void)unlink(PATH);
}
