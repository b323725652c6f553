/* SPDX-License-Identifier: GPL-2.0-only */
/* log_check.c - see log_check.h. */
#include "daemons/cmirrord/log_check.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "daemons/cmirrord/log_copies.h"
#include "lib/store/bdev.h"

#define LOOKS		3u	/* at a log that looks damaged: another node may be writing it */
#define LOOK_WAIT_NS	100000000

struct copy {
	int result;
	struct cm_errmsg err;
	struct disk_log log;		/* if result is 0 */
	struct leg_record record;
};

/* What cannot be read is zeros, which no superblock is. */
static int page_read(int fd, uint64_t off, uint8_t *page)
{
	ssize_t got = pread(fd, page, DISK_PAGE_BYTES, (off_t)off);

	if (got == DISK_PAGE_BYTES)
		return 0;
	memset(page, 0, DISK_PAGE_BYTES);
	return got < 0 ? -errno : -EIO;
}

/* Does the founder know who is right without the other copy? As doubt() of cml_decide.c. */
static bool is_one_copy_enough(const uint8_t *block0, const struct disk_log *log,
			       const struct disk_geom *geom, const char *uuid)
{
	struct disk_classic classic;

	if (log->kind != DISK_LOG_OURS)
		return log->kind == DISK_LOG_CLASSIC;
	disk_classic_decode(block0, uuid, &classic);
	return !disk_sb_match(&log->sb, geom, uuid) && log->sb.epoch == classic.epoch &&
	       log->sb.state != DISK_SB_CLEAN;
}

/*
 * The header before the superblocks, as disk_log_look() wants it. Its errors, or the read's errno.
 * One bad sector is what the second copy is for, and the activation's write is what mends it.
 */
static int log_read(int fd, const struct disk_geom *geom, const char *uuid, struct disk_log *log,
		    struct cm_errmsg *err)
{
	static _Thread_local uint8_t page[3][DISK_PAGE_BYTES] __attribute__((aligned(4096)));
	const uint8_t *const sb_page[2] = {page[1], page[2]};
	int unread[2], r = page_read(fd, 0, page[0]);

	if (!r) {
		unread[0] = page_read(fd, geom->sb_off[0], page[1]);
		unread[1] = page_read(fd, geom->sb_off[1], page[2]);
		r = unread[0] ? unread[0] : unread[1];
		if (!r)
			return disk_log_look(page[0], sb_page, uuid, log, err);
		if (!(unread[0] && unread[1]) && !disk_log_look(page[0], sb_page, uuid, log, err) &&
		    is_one_copy_enough(page[0], log, geom, uuid))
			return 0;
	}
	cm_err_set(err, "cannot be read: %s", cm_strerror(r));
	return r;
}

static uint32_t first_runner(const struct disk_sb *sb)
{
	for (uint32_t i = 0; i < sb->slot_count; i++)
		if (sb->slot[i].state == DISK_SLOT_RUNNING)
			return sb->slot[i].nodeid;
	return 0;
}

/* What those who run the log have, this node must have, too. */
static int as_run_check(struct log_check *check, const struct disk_geom *geom,
			const struct disk_sb *sb)
{
	int r = disk_sb_match(sb, geom, check->uuid);

	if (r) {
		cm_err_set(&check->err, "in use with %llu regions of %u sectors, not %llu of %u: "
			   "deactivate the mirror everywhere first",
			   (unsigned long long)sb->region_count, sb->region_size_sect,
			   (unsigned long long)geom->region_count, geom->region_size_sect);
		return r;
	}
	if (!sb->has_legs) {
		cm_err_set(&check->err, "node %u runs it with log format 1: remove log_format from "
			   "cmirror.conf on all nodes and wait for the conversion, or "
			   "deactivate the mirror everywhere first", first_runner(sb));
		return -ESTALE;
	}
	if (sb->legs_hash && check->ctr.legs_hash &&
	    (sb->legs_hash != check->ctr.legs_hash || sb->gen != check->ctr.gen)) {
		cm_err_set(&check->err, "active with generation %u of the legs, not %u: refresh "
			   "this node's metadata, or deactivate the mirror everywhere first",
			   sb->gen, check->ctr.gen);
		return -ESTALE;
	}
	return 0;
}

/*
 * If nobody runs it a superblock that is active is of nodes that have crashed. Their mirror may
 * have got other legs or another length since, by stock lvm: the founder takes all for out of sync.
 */
static int superblock_check(struct log_check *check, const struct disk_geom *geom,
			    const struct disk_sb *sb)
{
	uint32_t i;
	int r;

	if (sb->state != DISK_SB_ACTIVE)
		return 0;	/* it will be rebuilt */
	r = check->is_running ? as_run_check(check, geom, sb) : 0;
	if (r)
		return r;
	for (i = 0; check->is_local && i < sb->slot_count; i++)
		if (sb->slot[i].state == DISK_SLOT_RUNNING &&
		    memcmp(sb->slot[i].machine_id, check->machine_id,
			   sizeof(check->machine_id)) != 0) {
			cm_err_set(&check->err, "in use by node %u, another machine: start the "
				   "cluster software here", sb->slot[i].nodeid);
			return -EBUSY;
		}
	return 0;
}

static bool is_errno(int error)
{
	return error < 0 && error >= -999;
}

static void copy_read(const struct log_check *check, int fd, const struct disk_geom *geom,
		      struct copy *copy)
{
	static const struct timespec wait = { .tv_nsec = LOOK_WAIT_NS };
	uint8_t page[DISK_PAGE_BYTES] __attribute__((aligned(4096)));
	struct leg_record record;

	*copy = (struct copy){ .result = -EAGAIN };
	for (unsigned int i = 0; copy->result && i < LOOKS; i++) {
		if (i)
			nanosleep(&wait, NULL);
		copy->result = log_read(fd, geom, check->uuid, &copy->log, &copy->err);
	}
	for (uint32_t place = 0; place < 2 && !copy->result; place++)
		if (!page_read(fd, leg_record_off(geom, place), page) &&
		    !leg_record_decode(page, check->uuid, &record) &&
		    record.states.gen > copy->record.states.gen)
			copy->record = record;
}

/* The copy with the highest rank decides. */
static uint64_t copy_rank(const struct copy *copy)
{
	enum { UNREADABLE = 1, DAMAGED, UNUSED, IN_USE };

	if (copy->result == CM_E_DISK_VERSION)
		return UINT64_MAX;
	if (copy->result)
		return is_errno(copy->result) ? UNREADABLE : DAMAGED;
	if (copy->record.count)
		return IN_USE + copy->record.states.gen;
	return copy->log.kind == DISK_LOG_OURS ? IN_USE : UNUSED;
}

static int copies_check(struct log_check *check, const int *fd, const struct disk_geom *geom)
{
	struct copy copy, best = { .result = -EIO };
	uint64_t best_rank = 0;

	for_each_leg(nr, check->ctr.legs.set.logs & ~check->unreadable) {
		copy_read(check, fd[nr], geom, &copy);
		if (is_errno(copy.result))
			check->unreadable |= leg_bit(nr);
		if (copy_rank(&copy) <= best_rank)
			continue;
		best = copy;
		best_rank = copy_rank(&copy);
	}
	check->err = best.err;
	if (best.result || best.log.kind != DISK_LOG_OURS)
		return best.result;
	if (best.log.sb.state != DISK_SB_CLEAN)
		memcpy(check->slot, best.log.sb.slot, sizeof(check->slot));
	return superblock_check(check, geom, &best.log.sb);
}

/* Every copy must exist, as for the table. @opened gets the ones to close. */
static int copies_open(struct log_check *check, int *fd, uint32_t *opened, struct disk_geom *geom)
{
	uint64_t smallest = UINT64_MAX;

	for_each_leg(nr, check->ctr.legs.set.logs) {
		char name[KABI_DEV_MAX];
		uint64_t bytes;
		int r;

		log_copy_name(&check->ctr, nr, name);
		r = bdev_open(name, O_RDONLY | O_DIRECT, &fd[nr], &check->err);
		if (r)
			return r;
		*opened |= leg_bit(nr);
		r = bdev_size(fd[nr], &bytes);
		if (r) {
			cm_err_set(&check->err, "%s", cm_strerror(r));
			return r;
		}
		if (bytes < smallest)
			smallest = bytes;
	}
	return disk_geom_init(geom, smallest, check->ctr.region_count, check->ctr.region_size_sect,
			      DISK_SLOTS_MAX, &check->err);
}

int log_check_run(struct log_check *check)
{
	struct disk_geom geom;
	uint32_t opened = 0;
	int fd[LEGS_MAX] = { 0 };
	int r = copies_open(check, fd, &opened, &geom);

	if (!r)
		r = copies_check(check, fd, &geom);
	for_each_leg(nr, opened)
		close(fd[nr]);
	return r;
}
