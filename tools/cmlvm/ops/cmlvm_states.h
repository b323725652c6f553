/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_states.h - a mirror's leg states, which stock LVM does not know. */
#ifndef CMLVM_STATES_H
#define CMLVM_STATES_H

#include "lib/mirror/leg_view.h"
#include "tools/cmlvm/cli/cmlvm_vg.h"

struct mirror_states {
	struct mir *mir; /* NULL with an unsupported shape; mir_free() it */
	struct leg_view view;
};

/* Also sets states->mir for a linear LV. Returns STOCK_OK, or an exit code after a message. */
int states_read_any(const struct vg_lv *lv, const struct opts *opts, struct mirror_states *states);

/* May stock LVM run or change the mirror, trusting its first leg? If not, @err says why. */
bool states_allow_stock(const struct mirror_states *states, struct cm_errmsg *err);
/* May it remove the sub-LVs on missing PVs? */
bool states_allow_stock_repair(const struct mirror_states *states);

/* Has the cluster fail the legs whose log copy is unreadable here: the mirror may be idle. */
void states_fail_unreadable(const struct mirror_states *states);

#endif
