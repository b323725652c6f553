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

/* The activation reports any other error. An older cmirrord does not know the request. */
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
	struct vgtext_pvs *pvs = NULL;
	struct cm_errmsg err;
	struct opts usable;
	char *text;
	int r;

	if (lv->lock != VG_LOCK_DLM)
		return false;
	opts_for_query(opts, &usable);
	r = metadata_read(lv->vg, &usable, &text);
	free(usable.given);
	if (r != STOCK_OK)
		return false;
	r = vgtext_pvs_from_text(text, lv->vg, &pvs, &err);
	if (!r)
		r = metadata_room_check(text, lv->vg, vgtext_room(pvs), legs, &err);
	if (r == -ENOSPC)
		(void)fprintf(stderr, "  Cannot add an LV: %s.\n", err.text);
	vgtext_pvs_free(pvs);
	free(text);
	return r == -ENOSPC;
}
