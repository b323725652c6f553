/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/activate/new_log.h"

#include <string.h>
#include <unistd.h>

#include "lib/activate/scrub_legs.h"
#include "lib/locking/lvmlockd.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/offline_pvs.h"

/* An array that is in maintenance gets no I/O from a new mirror either. */
static uint32_t offline_find(const struct mir *mir, const char *text)
{
	struct cm_errmsg ignored;
	struct vg_model *model = vg_model_parse(text, mir->vg_name, &ignored);
	const char *pvs = model ? offline_pvs_read(model, NULL) : "";
	struct mir_legs legs;
	uint32_t offline = 0;

	mir_legs_get(mir, &legs);
	for_each_leg(nr, leg_set_all(&legs.set))
		if (offline_pvs_hold(pvs, mir_legs_sub(mir, &legs, nr)))
			offline |= leg_bit(nr);
	vg_model_free(model);
	return offline;
}

int new_log_write(const struct mir *mir, const char *text, enum log_start start,
		  struct cm_errmsg *err)
{
	const struct lvmlockd_lv lv = {
		.vg_name = mir->vg_name, .vg_lock_args = mir->vg_lock_args, .lv_name = mir->lv_name,
		.lv_uuid = mir->lv_uuid,
		.lv_lock_args = *mir->lv_lock_args ? mir->lv_lock_args : "dlm",
	};
	int fd = -1, r = strcmp(mir->lock_type, "dlm") != 0 ? 0 : lvmlockd_lv_hold(&lv, &fd, err);

	if (r)
		return r;
	r = log_init(mir, start, leg_subs_missing(mir) ? offline_find(mir, text) : 0, err);
	if (fd >= 0)
		(void)close(fd);
	if (!r && start == LOG_START_NOSYNC && !mir->is_store)
		scrub_legs_store_nosync(mir);
	else if (!r)
		scrub_legs_store_resync(mir);
	return r;
}
