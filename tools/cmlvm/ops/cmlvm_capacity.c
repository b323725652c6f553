/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_capacity.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>

#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/metadata/metadata_room.h"
#include "tools/cmlvm/cli/cmlvm_metadata.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define TIMEOUT_S 10

/* The activation reports any other error. */
bool capacity_lacks_log(void)
{
	struct cm_errmsg err;

	if (ctl_client_call(CMIRRORD_SOCKET, "room", TIMEOUT_S, NULL, NULL, &err) != -ENOSPC)
		return false;
	(void)fprintf(stderr, "  Cannot add a mirror: %s.\n", err.text);
	return true;
}

bool capacity_lacks_metadata(const struct vg_lv *lv, uint32_t legs, const struct opts *opts)
{
	const struct vg_model *vg = lv->lock == VG_LOCK_DLM ? metadata_model(lv->vg, opts) : NULL;
	struct cm_errmsg err;

	if (!vg || !metadata_room_check(vg->text, lv->vg, vgtext_room(vg->pvs), legs, &err))
		return false;
	(void)fprintf(stderr, "  Cannot add an LV: %s.\n", err.text);
	return true;
}
