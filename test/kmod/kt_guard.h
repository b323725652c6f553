/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * kt_guard.h - guards on covered legs (kt.h), and this program in the place of clvmd.
 * Leg @nr and its log copy each get a LUN that can hang. All die when they cannot do their job.
 */
#ifndef CM_TEST_KMOD_KT_GUARD_H
#define CM_TEST_KMOD_KT_GUARD_H

#include "test/kmod/kt.h"

#define KT_DEADLINE_MS 5000

void kt_guards_add(struct kt *kt, int nr);
void kt_guards_remove(struct kt *kt, int nr);
void kt_array_hang(struct kt *kt, int nr);
void kt_array_continue(struct kt *kt, int nr);
/* Of all guarded devices. Returns whether the module has accepted that. */
bool kt_holds_set(bool is_held);
/* The sum of a field of /proc/cmirror-guard/devices. */
unsigned long kt_guards_sum(const char *field);
/* Be the daemon until that sum is zero or not. Returns false after too long. */
bool kt_guards_await(struct kt *kt, const char *field, bool is_set);

#endif
