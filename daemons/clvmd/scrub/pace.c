/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/scrub/pace.h"

#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/file.h"
#include "daemons/clvmd/common/vg_lockspace.h"
#include "lib/daemon/scrub_cluster.h"
#include "lib/device/io_counts.h"

#define RUNNING_FILE	CM_RUN_DIR "/scrub-running"	/* locked until the job ends */
#define SECOND_US	1000000ULL
#define IDLE_SAMPLE_US	SECOND_US
#define BUSY_SAMPLE_US	(10 * SECOND_US)
#define REST_MAX_US	(10 * SECOND_US)
#define SMOOTHING	4U	/* or one slow read would stop the scrub for seconds */
#define IDLE_IOS_PER_S	5U	/* heartbeats and monitoring */

static uint64_t now_us(void)
{
	struct timespec now;

	(void)clock_gettime(CLOCK_MONOTONIC, &now);
	return (uint64_t)now.tv_sec * SECOND_US + (uint64_t)now.tv_nsec / 1000;
}

/* Scrubs read the PVs, so they do not count. */
static void vg_ios_add(void *ios, const char *vg)
{
	struct stat st;

	PATH_EACH(lv, "/dev/%s/*", vg)
		if (!stat(lv, &st) && S_ISBLK(st.st_mode))
			*(uint64_t *)ios += io_counts_read(st.st_rdev).reads_and_writes;
}

static void mirror_ios_add(void *ios, const struct record *record)
{
	char path[PATH_MAX];
	struct stat st;

	(void)snprintf(path, sizeof(path), "/dev/%s/%s", record->vg, record->lv);
	if (!stat(path, &st))
		*(uint64_t *)ios += io_counts_read(st.st_rdev).reads_and_writes;
}

static uint64_t local_ios(void)
{
	uint64_t ios = 0;

	vg_lockspace_each(vg_ios_add, &ios);
	if (!ios)	/* a single node may have no lockspace */
		record_each(mirror_ios_add, &ios);
	return ios;
}

static void load_add(void *ctx, uint32_t nodeid, const char *text)
{
	struct scrub_pace *pace = ctx;
	char *rest;

	(void)nodeid;
	/* The load of a node that does not answer is unknown. */
	pace->is_idle &= text != NULL;
	if (!text)
		return;
	pace->ios += strtoull(text, &rest, 10);
	pace->scrub_count += strtoul(rest, NULL, 10) != 0;
}

/* A count that falls, as after a deactivation, wraps around and so means load. */
static void load_sample(struct scrub_pace *pace)
{
	uint64_t before = pace->ios, elapsed_us = now_us() - pace->sampled_us;
	uint64_t idle_ios = IDLE_IOS_PER_S * elapsed_us / SECOND_US, own_ios = local_ios();
	bool is_first = !pace->sampled_us, is_known;
	struct cm_errmsg ignored;

	if (is_first) {
		(void)mknod(RUNNING_FILE, S_IFREG | 0600, 0);
		(void)scrub_lock(RUNNING_FILE);
	} else if (elapsed_us < BUSY_SAMPLE_US && own_ios - pace->own_ios > idle_ios) {
		/* A request would start a process on every node, and tell nothing new. */
		pace->is_idle = false;
		pace->next_sample_us = pace->sampled_us + BUSY_SAMPLE_US;
		return;
	}
	pace->own_ios = own_ios;
	pace->ios = pace->scrub_count = 0;
	pace->is_idle = true;
	is_known = !scrub_ask("scrub-load", load_add, pace, &ignored) && !is_first;
	pace->is_idle &= is_known && pace->ios - before <= idle_ios;
	pace->sampled_us = now_us();
	pace->next_sample_us = pace->sampled_us +
			       (pace->is_idle || is_first ? IDLE_SAMPLE_US : BUSY_SAMPLE_US);
}

void scrub_pace_begin(struct scrub_pace *pace)
{
	pace->begun_us = now_us();
}

void scrub_pace_end(struct scrub_pace *pace)
{
	pace->worked_us += now_us() - pace->begun_us;
}

uint64_t scrub_pace_next_rest_us(struct scrub_pace *pace)
{
	uint64_t cycle_us = pace->worked_us * 100 * MAX(pace->scrub_count, 1) / pace->percent;
	uint64_t owed_us = pace->owed_us + MIN(cycle_us - pace->worked_us, REST_MAX_US);

	if (pace->is_idle)
		owed_us = 0;
	pace->worked_us = 0;
	pace->owed_us = owed_us - owed_us / SMOOTHING;
	return owed_us / SMOOTHING;
}

void scrub_pace_rest(struct scrub_pace *pace)
{
	if (now_us() >= pace->next_sample_us)
		load_sample(pace);
	(void)poll(NULL, 0, (int)(scrub_pace_next_rest_us(pace) / 1000));
}

/* ---- on every node ---- */

static int load_tell(struct work *w, struct cm_errmsg *err)
{
	int fd = open(RUNNING_FILE, O_RDONLY | O_CLOEXEC);
	bool is_scrubbing = fd >= 0 && flock(fd, LOCK_SH | LOCK_NB);

	(void)err;
	(void)close(fd);
	(void)snprintf(w->note, sizeof(w->note), "%" PRIu64 " %d", local_ios(), is_scrubbing);
	return 0;
}

const struct work_ops work_scrub_load_ops = { .verb = "scrub-load", .prepare = load_tell };
