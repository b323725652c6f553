/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * refresh.h - suspend and resume one mirror, so that the stock client forgets what it believes
 * (hazard L1).
 */
#ifndef CM_MIRROR_REFRESH_H
#define CM_MIRROR_REFRESH_H

#include <stdbool.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

/*
 * Suspend (noflush, no lockfs) and resume the mirror with this dm uuid. Only in a process
 * that is fit to hold it: signals blocked, memory locked.
 *
 * @with_reload  load the live table again first: a fresh instance, whose legs all count as good
 *               again
 * @look_again   called while suspended when @with_reload is false: must it be a fresh instance
 *               after all, because a leg has failed meanwhile? All writers wait for its answer.
 *
 * @cookie       of udev: dmdev_udev_wait() when nothing else is to be done, also after an error
 *
 * Never gives up between the two: a failed resume is tried again until it works. Returns 0, or -EIO
 * with @err when the reload or the suspend failed (the mirror runs on with its old table then).
 */
int refresh_mirror(const char *dm_uuid, bool with_reload, bool (*look_again)(void),
		   uint32_t *cookie, struct cm_errmsg *err) CM_MUST_CHECK;

/* The mirror is suspended, and nothing has come of what it was suspended for: let it go on. With
 * @with_reload as above. Does not return before it runs. */
void refresh_resume(const char *dm_uuid, bool with_reload, uint32_t *cookie);

#endif
