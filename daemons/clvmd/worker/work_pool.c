/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/worker/work_pool.h"

#include <errno.h>
#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "daemons/clvmd/pool/ownership.h"
#include "lib/activate/pool_devices.h"
#include "lib/daemon/alarm.h"

struct step {
	enum pool_effect effect;
	bool has_pool, has_waiting_io;
};

static uint32_t cookie;

static int step_run(const struct pool_record *pool, struct step *step, struct cm_errmsg *err)
{
	if (pool->is_held && !pool_device_exists(pool->dm_uuid))
		return 0;
	switch (step->effect) {
	case POOL_INSPECT:
		return pool_devices_inspect(pool, &step->has_pool, &step->has_waiting_io, err);
	case POOL_REWRITE:	return pool_devices_rewrite(pool, err);
	case POOL_CREATE:	return pool_devices_create(pool, &cookie, err);
	case POOL_RUN:		return pool_devices_run(pool, &cookie, err);
	case POOL_SUSPEND:	return pool_devices_suspend(pool, &cookie, err);
	case POOL_COMMIT:	return pool_devices_commit(pool, err);
	case POOL_STANDBY:	return pool_devices_stand_by(pool, &cookie, err);
	case POOL_FAIL:		return pool_devices_fail(pool, &cookie, err);
	case POOL_REMOVE:	return pool_devices_remove(pool, &cookie, err);
	default:
		cm_err_set(err, "malformed request");
		return -EINVAL;
	}
}

/* A volume with an error table keeps its alarm until the pool runs here again, or is not used. */
static void alarms_follow(const struct pool_record *pool, enum pool_effect effect, int r,
			  const struct cm_errmsg *err)
{
	if (r && pool->volume_count)
		pool_alarm_raise(ALARM_POOL_FAILED, pool, err->text, POOL_FAILED_REMEDY);
	else if (!r && effect == POOL_REMOVE)
		pool_space_alarms_clear(pool->dm_uuid);
}

/* dm-thin gives no cause for a refusal, so it gets a second try. */
static bool is_damaged(const struct pool_record *pool, enum pool_effect effect, int r)
{
	if (effect == POOL_CREATE)
		return r && r != -ENODEV && alarm_is_raised(ALARM_POOL_FAILED, pool->dm_uuid);
	return effect == POOL_REWRITE && r == -EUCLEAN;
}

static void step_serve(const char *dm_uuid, struct step step)
{
	POOL_RECORD_AUTO pool = {};
	struct cm_errmsg err = { "the record of the pool is unreadable" };
	/* A step of a killed daemon, or a command, may hang for as long as the mirrors do. */
	int fd = pool_lock(dm_uuid, POOL_LOCK_DEVICES, INT_MAX, &err);
	int r = fd < 0 ? fd : pool_record_read(dm_uuid, &pool);

	/* Only the daemon's end can follow an order, and its successor may have let go. */
	if (work_order_waits())
		_exit(EXIT_FAILURE);
	if (!r)
		r = step_run(&pool, &step, &err);
	else if (r == -ENOENT && step.effect == POOL_INSPECT && !pool_device_exists(dm_uuid))
		r = 0;
	/* Waiting I/O would keep the volumes open, and so prevent the repair. */
	if (is_damaged(&pool, step.effect, r))
		(void)!pool_devices_fail(&pool, &cookie, &(struct cm_errmsg){});
	if (fd >= 0)
		(void)close(fd);
	alarms_follow(&pool, step.effect, r, &err);
	if (!r && step.effect == POOL_RUN && pool_needs_care(&pool))
		work_say(WORK_LINE_POOL_CARE);
	work_say(WORK_LINE_STEP " %d %d %d %s", r, step.has_pool, step.has_waiting_io,
		 r ? err.text : "");
}

/* udev probes a volume that has been resumed, so nobody waits for it before all steps have run. */
static int steps_serve(struct work *w, struct cm_errmsg *err)
{
	char line[WORK_ORDER_BYTES];
	int r = work_protect(err);

	while (!r && work_line_read(line, sizeof(line)))
		step_serve(w->dm_uuid, (struct step){ .effect = strtol(line, NULL, 10) });
	dmdev_udev_wait(&cookie);
	return r;
}

const struct work_ops work_pool_ops = { .verb = "pool", .prepare = steps_serve };

static int support_check(struct work *, struct cm_errmsg *err)
{
	if (!dmdev_has_target(POOL_STANDBY_TARGET))
		cm_err_set(err, "it lacks this release's kernel module: install or upgrade "
			   "cmirror-dkms, and reload the module");
	else if (!dmdev_has_target("thin-pool"))
		cm_err_set(err, "its kernel lacks dm-thin-pool");
	else
		return 0;
	return -ENODEV;
}

const struct work_ops work_pool_support_ops = { .verb = "pool-support", .prepare = support_check };
