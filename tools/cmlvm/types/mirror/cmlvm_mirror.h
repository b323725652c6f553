/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmlvm_mirror.h - the default type of LV, on whose operations (lv_ops.h) the others build.
 *
 * It covers mirrors, and linear or striped LVs as mirrors with one leg. It also covers the types
 * that only plain LVM runs, because a conversion can make a mirror of them.
 */
#ifndef CM_CMLVM_MIRROR_H
#define CM_CMLVM_MIRROR_H

#include "tools/cmlvm/ops/lv_check.h"
#include "tools/cmlvm/ops/lv_ops.h"

extern const struct lv_ops mirror_ops;

plan_fn mirror_change_plan, mirror_refresh_plan, mirror_convert_plan, mirror_resize_plan,
	mirror_rename_plan, mirror_remove_plan;
int mirror_probe(struct lv_check *check, enum lv_state state);
int mirror_drop_lost(const struct vg_lv *lv, const struct opts *opts, bool is_trial);

/* clvmd activates an inactive mirror for the command, or declines. */
extern const struct step step_join;
/* Tells whether that step is possible and worth trying. */
bool mirror_may_join(struct planning *p);
/* clvmd suspends and resumes the LV with the tables of the metadata, wherever it is active. */
extern const struct step step_refresh;

/* As states_read_any(), but it reads nothing unless @lv is a mirror. */
int states_read(const struct vg_lv *lv, const struct opts *opts, struct mirror_states *states);
/* Does plain LVM activate this LV, although clvmd may have done so for a command? */
bool mirror_may_be_plain(const struct vg_lv *lv);
/* Sets is_former_mirror (lib/activate/former_mirror.h). */
void mirror_note_former(struct vg_lv *lv);
/* Records the discards for absent PVs, before plain LVM removes @lv. Returns an exit code. */
int mirror_defer_discards(const struct vg_lv *lv, const struct opts *opts);

#endif
