/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/timed_flush.h"

#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/timed_call.h"
#include "daemons/clvmd/worker/work.h"
#include "lib/metadata/metadata_flush.h"
#include "lib/metadata/pvlist.h"

#define WAIT_MS		2000U
/* One file per PV. A running flush locks the byte whose offset is its deadline. */
#define RUNNING_FILE	CM_RUN_DIR "/flushes.%s"

struct flush {
	const struct vgtext_pv *pv;
	uint64_t deadline_ms;
	pthread_t thread;
	bool is_done;
};

static void *flush_run(void *arg)
{
	struct flush *flush = arg;
	struct flock late = { .l_type = F_WRLCK, .l_len = (off_t)cm_clock_ms() };
	struct flock own = { .l_type = F_RDLCK, .l_start = (off_t)flush->deadline_ms, .l_len = 1 };
	char path[sizeof(RUNNING_FILE) + MIR_UUID_BYTES];
	struct cm_errmsg ignored;
	int fd;

	(void)snprintf(path, sizeof(path), RUNNING_FILE, flush->pv->uuid);
	fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (fd < 0 || fcntl(fd, F_OFD_SETLK, &own) || fcntl(fd, F_OFD_GETLK, &late) ||
	    late.l_type == F_UNLCK)
		flush->is_done = !metadata_flush_device(flush->pv->path, &ignored);
	if (fd >= 0)
		(void)close(fd);
	return NULL;
}

static int child_main(const struct vgtext_pvs *pvs, uint64_t deadline_ms)
{
	struct flush *flush = calloc(pvs->count, sizeof(*flush));
	bool has_failed = false;
	uint32_t count = 0;
	struct timespec end;

	if (!flush)
		return 1;
	for (const struct vgtext_pv *pv = pvs->pv; pv < pvs->pv + pvs->count; pv++) {
		if (!vgtext_pv_is_in_service(pv) || pvlist_is_suspended(pv->path))
			continue;
		flush[count] = (struct flush){ .pv = pv, .deadline_ms = deadline_ms };
		if (pthread_create(&flush[count].thread, NULL, flush_run, &flush[count]))
			has_failed = true;
		else
			count++;
	}
	(void)clock_gettime(CLOCK_MONOTONIC, &end);
	end.tv_sec += WAIT_MS / 1000;
	for (uint32_t i = 0; i < count; i++)
		has_failed |= pthread_clockjoin_np(flush[i].thread, NULL, CLOCK_MONOTONIC, &end) ||
			      !flush[i].is_done;
	return has_failed;	/* a thread that hangs in the kernel stays, with its lock */
}

void timed_flush(const struct vgtext_pvs *pvs)
{
	struct timed_call call = { .how.name = "cm-flush", .if_late = LATE_CHILD_GOES_ON };
	struct time_limit limit = { .end_ms = cm_clock_ms() + WAIT_MS };

	if (!pvs)
		return;
	if (timed_call_fork(&call))
		timed_call_return(&call, child_main(pvs, limit.end_ms));
	if (timed_call_finish(&call, &limit))
		work_say("log the flush of a PV has failed or is late: continuing without it");
}
