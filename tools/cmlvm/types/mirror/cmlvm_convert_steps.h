/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_convert_steps.h - the steps in the route of an lvconvert. */
#ifndef CM_CMLVM_CONVERT_STEPS_H
#define CM_CMLVM_CONVERT_STEPS_H

#include "tools/cmlvm/plan/route.h"

/* clvmd takes the LV from plain LVM for the conversion, or declines. */
extern const struct step step_take_mirror;

/* This node's clvmd leads the change of an LV that is active on some node, or on none. */
extern const struct step step_convert, step_convert_inactive;
/* The same, after plain LVM has removed the lost log that keeps clvmd from activating it. */
extern const struct step step_drop_and_convert;

/* Plain LVM runs the command. With the second, clvmd then takes over the new mirror. */
extern const struct step step_convert_plain, step_convert_and_take;
/* Plain LVM runs it while clvmd gives up the exclusive LV. */
extern const struct step step_convert_handed_over;

#endif
