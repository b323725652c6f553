/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/metadata/held_pvs.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "base/block_path.h"
#include "base/clock.h"
#include "base/timed_call.h"
#include "daemons/clvmd/metadata/late_writes.h"
#include "lib/device/pv_binding.h"
#include "lib/device/pv_mark.h"
#include "lib/locking/pv_hold.h"
#include "lib/lvm/hung_devices.h"
#include "lib/metadata/metadata_search.h"
#include "lib/metadata/vgtext.h"
#include "lib/mirror/vg_policy.h"

#define WRITE_WAIT_MS 5000U

/* LVM clears the flag of an unused PV that it sees. The text may have another node's devices. */
static bool is_absent(const char *text, const struct vgtext_pv *pv, uint32_t nr)
{
	struct pv_binding binding;
	char area[24];

	(void)snprintf(area, sizeof(area), "pv%u", nr);
	return (pv->is_flagged && metadata_has_value(text, "stripes", area)) ||
	       (pv_binding_read(pv_key(pv->uuid), &binding) && hung_device_is_pinned(binding.dev));
}

/* The commit would then wait under the VG lock. A node without mirrors has not tried a write. */
static bool writes_hang(const char *pv_uuid)
{
	struct time_limit limit = { cm_clock_ms() + WRITE_WAIT_MS, .allows_busy_node = true };
	struct timed_call call = { .if_late = LATE_CHILD_GOES_ON };
	struct pv_binding binding;
	char path[BLOCK_PATH_BYTES];

	if (!pv_binding_read(pv_key(pv_uuid), &binding))
		return false;
	block_path(binding.dev, path);
	if (timed_call_fork(&call))
		timed_call_return(&call, pv_mark_write(path, pv_key(pv_uuid), 0) != 0);
	return timed_call_finish(&call, &limit) < 0;
}

static bool may_have_holds(const char *text)
{
	return metadata_has_tag_prefix(text, POLICY_TAG_DEADLINE) && metadata_is_shared(text);
}

int held_pvs_check(const char *vg, const char *text, enum extent_use use, struct cm_errmsg *err)
{
	struct vg_model *model;
	int r = 0;

	if (!may_have_holds(text))
		return 0;
	model = vg_model_parse(text, vg, err);
	if (!model)
		return -EBADMSG;
	for (uint32_t i = 0; !r && i < model->pvs->count; i++) {
		const struct vgtext_pv *pv = &model->pvs->pv[i];

		if (use == EXTENTS_REMOVE || !is_absent(text, pv, i))
			r = pv_hold_check(vg, pv->uuid, err);
		if (r == -EBUSY && use == EXTENTS_ALLOCATE &&
		    late_writes_spare_free_extents(model, pv->uuid))
			r = writes_hang(pv->uuid) ? -ETIMEDOUT : 0;
	}
	vg_model_free(model);
	return r;
}

int held_pvs_check_scanned(const char *vg, const char *text, enum extent_use use,
			   struct cm_errmsg *err)
{
	struct vgtext_pvs *pvs = NULL;
	char *stored = NULL;
	uint64_t seqno;
	int r;

	if (!may_have_holds(text))
		return 0;
	r = vgtext_pvs_from_text(text, vg, &pvs, err) ?:
	    vgtext_read(pvs, vg, pvs->vg_uuid, &stored, &seqno, err) ?:
	    held_pvs_check(vg, stored, use, err);
	vgtext_pvs_free(pvs);
	free(stored);
	return r;
}

int held_pvs_check_commit(const struct metadata_view *view, struct cm_errmsg *err)
{
	const struct metadata_copy *copy, *end = view->copies.copy + view->copies.count;

	if (!view->lacks_pv || !view->newest || !may_have_holds(view->newest->text))
		return 0;
	for (copy = view->copies.copy; copy < end; copy++)
		if (copy->text && pv_hold_check(view->vg, copy->uuid, err) != -EBUSY)
			return 0;
	return -EBUSY;
}
