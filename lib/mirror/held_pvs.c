/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/mirror/held_pvs.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/device/pv_binding.h"
#include "lib/locking/pv_hold.h"
#include "lib/lvm/hung_devices.h"
#include "lib/lvm/lvm_cmd.h"
#include "lib/metadata/vgtext.h"
#include "lib/mirror/vg_policy.h"

#define READ_S 120

/* LVM clears the flag of an unused PV that it sees. The text may have another node's devices. */
static bool is_absent(const char *text, const struct vgtext_pv *pv, uint32_t nr)
{
	struct pv_binding binding;
	char area[24];

	(void)snprintf(area, sizeof(area), "\"pv%u\", ", nr);
	return (pv->is_flagged && strstr(text, area)) ||
	       (pv_binding_read(pv_key(pv->uuid), &binding) && hung_device_is_hidden(binding.dev));
}

static int pvs_check(const char *vg, const char *text, bool with_absent, struct cm_errmsg *err)
{
	struct vgtext_pvs *pvs = NULL;
	int r;

	if (!strstr(text, POLICY_TAG_DEADLINE) || !strstr(text, "lock_type = \"dlm\""))
		return 0;
	r = vgtext_pvs_from_text(text, vg, &pvs, err);
	for (uint32_t i = 0; !r && i < pvs->count; i++)
		if (with_absent || !is_absent(text, &pvs->pv[i], i))
			r = pv_hold_check(vg, pvs->pv[i].uuid, err);
	vgtext_pvs_free(pvs);
	return r;
}

int held_pvs_check_present(const char *vg, const char *text, struct cm_errmsg *err)
{
	return pvs_check(vg, text, false, err);
}

int held_pvs_check_all(const char *vg, struct cm_errmsg *err)
{
	char *text = NULL;
	int r = 0;

	if (!lvm_cmd_vg_text_unlocked(CM_RUN_DIR, vg, READ_S, &text, err))
		r = pvs_check(vg, text, true, err);
	free(text);
	return r == -ENOLCK ? 0 : r;
}
