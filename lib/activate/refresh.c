/* SPDX-License-Identifier: GPL-2.0-only */
/* refresh.c - see refresh.h. */
#include "lib/activate/refresh.h"

#include <errno.h>
#include <string.h>
#include <time.h>

#include "lib/activate/target.h"
#include "lib/device/dmdev.h"

static int reload(const char *dm_uuid, struct cm_errmsg *err)
{
	char type[32], params[DMDEV_PARAMS_BYTES];
	struct dmdev_target target = { .type = type, .params = params };
	struct dmdev_info info;
	int r = dmdev_info(dm_uuid, &info, err);

	if (!r)
		r = dmdev_table(dm_uuid, type, params, &target.len_sect, err);
	if (!r && !strcmp(type, "mirror"))
		target.type = target_type_for(params);
	if (!r)
		r = dmdev_load(dm_uuid, &target, 1, info.is_read_only, err);
	return r;
}

void refresh_resume(const char *dm_uuid, bool with_reload, uint32_t *cookie)
{
	static const struct timespec second = { .tv_sec = 1 };
	struct cm_errmsg ignored;
	struct target_status before;

	target_status_by_uuid(dm_uuid, &before);
	/* A table that cannot be loaded now: the old one goes on all the same. */
	if (with_reload)
		(void)!reload(dm_uuid, &ignored);
	/* Everything that writes to this mirror on this node waits for us: never leave it so. */
	while (dmdev_resume(dm_uuid, cookie, &ignored))
		(void)nanosleep(&second, NULL);
	/* The table line does not carry the read policy. */
	(void)!target_set_policies(dm_uuid, &before, &ignored);
}

int refresh_mirror(const char *dm_uuid, bool with_reload, bool (*look_again)(void),
		   uint32_t *cookie, struct cm_errmsg *err)
{
	struct cm_errmsg again;
	int r = with_reload ? reload(dm_uuid, err) : 0;

	if (r)
		return r;
	dmdev_cookie_create(cookie);
	r = dmdev_suspend(dm_uuid, err);
	if (r) {
		if (with_reload && dmdev_clear(dm_uuid, &again))
			cm_err_wrap(err, "%s", again.text);
		return r;
	}
	/*
	 * A leg that failed after @with_reload was decided: writes passed it by until the suspend,
	 * and would go on to do so. A table that cannot be loaded now is resumed all the same.
	 */
	if (!with_reload && look_again())
		r = reload(dm_uuid, err);
	refresh_resume(dm_uuid, false, cookie);
	return r;
}
