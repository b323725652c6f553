/* SPDX-License-Identifier: GPL-2.0-only */
/* cmlvm_healing.h - a command finds an inactive mirror inactive, even while clvmd heals it. */
#ifndef CMLVM_HEALING_H
#define CMLVM_HEALING_H

#include "tools/cmlvm/cli/cmlvm_opts.h"

/*
 * If the command may concern such a mirror, ends the temporary activations of its VG on all nodes
 * and pauses the healing. If that fails, the command meets an ordinary local activation.
 */
void healing_yield(const struct opts *opts);
/* The same for all of @vg, whatever this node knows of it. */
void healing_yield_vg(const char *vg);

#endif
