/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/locking/pv_hold.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sys/file.h>
#include <unistd.h>

#include "base/clock.h"

#define TURN_FILE	CM_RUN_DIR "/pv-hold.lock"
#define TRIES		8

static int take(const struct lvmlockd_lv *lock, struct cm_errmsg *err)
{
	return lvmlockd_lock_lv(lock, LVMLOCKD_SH, err);
}

static int release(const struct lvmlockd_lv *lock, struct cm_errmsg *err)
{
	return lvmlockd_lock_lv(lock, LVMLOCKD_UN, err);
}

static int check(const struct lvmlockd_lv *lock, struct cm_errmsg *err)
{
	enum lvmlockd_mode mode;
	int fd, r = lvmlockd_query_lv(lock, &mode, err);

	if (r || mode == LVMLOCKD_SH)
		return r ?: -EBUSY;
	r = lvmlockd_lv_hold(lock, &fd, err);
	if (!r)
		lvmlockd_lv_release(lock, fd);
	return r;
}

/* lvmlockd would merge two requests of this node, and another node's check excludes us briefly. */
static int in_turn(int (*step)(const struct lvmlockd_lv *, struct cm_errmsg *), const char *vg,
		   const char *pv_uuid, struct cm_errmsg *err)
{
	struct lvmlockd_lv lock = { .vg_name = vg, .lv_name = "late-writes", .lv_uuid = pv_uuid,
				    .lv_lock_args = "dlm" };
	uint64_t until_ms = cm_clock_ms() + LVMLOCKD_TIMEOUT_S * 1000ULL;
	int r = -EAGAIN, tries = 0, fd = open(TURN_FILE, O_RDWR | O_CREAT | O_CLOEXEC, 0600);

	cm_err_set(err, "cannot lock " TURN_FILE);
	if (fd < 0)
		return -errno;
	while (cm_clock_ms() < until_ms) {
		if (!flock(fd, LOCK_EX | LOCK_NB)) {
			r = step(&lock, err);
			(void)flock(fd, LOCK_UN);
			if (r != -EAGAIN || ++tries == TRIES)
				break;
		}
		(void)poll(NULL, 0, 20 + (int)(cm_clock_ms() % 64));
	}
	(void)close(fd);
	return r;
}

int pv_hold_set(const char *vg, const char *pv_uuid, bool is_held, struct cm_errmsg *err)
{
	return in_turn(is_held ? take : release, vg, pv_uuid, err);
}

int pv_hold_check(const char *vg, const char *pv_uuid, struct cm_errmsg *err)
{
	int r = in_turn(check, vg, pv_uuid, err);

	if (r != -EAGAIN && r != -EBUSY)
		return r;
	cm_err_set(err, "a node has writes that hang in PV %s (see cmirrorctl health --cluster): "
		   PV_HOLD_REMEDY, pv_uuid);
	return -EBUSY;
}
