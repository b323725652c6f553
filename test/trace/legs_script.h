/* SPDX-License-Identifier: GPL-2.0-only */
/* legs_script.h - script lines about leg states. Masks: 1 is leg A, 2 is leg B. */
#ifndef CM_TEST_TRACE_LEGS_SCRIPT_H
#define CM_TEST_TRACE_LEGS_SCRIPT_H

#include "test/trace/prologue.h"

#define DO(command) command " ...\nflow ...\n"
#define IS(question, answer) question "\n> " answer "\n"
#define IN_SYNC(shape) #shape "\nlegtraffic\nnosync\n"
#define NEW IN_SYNC(mirrored) START_2
#define TWO_MODULES_ON(shape) \
	IN_SYNC(shape) START_2 TARGET(1) TARGET(2) IS("states 2", "current current")
#define TWO_STOCK_ON(shape) IN_SYNC(shape) ACTIVE_2 IS("states 2", "current current")
#define TWO_MODULES TWO_MODULES_ON(mirrored)
#define TWO_STOCK TWO_STOCK_ON(mirrored)
#define LOSE(legs) "cut 1 " #legs "\ncut 2 " #legs "\n" DO("ksays 2 " #legs)
#define REACH(legs) "cut 1 0\ncut 2 0\n" DO("reach 1 " #legs) DO("reach 2 " #legs)
#define JOINED(legs) DO("ksays 1 0 " #legs) DO("ksays 2 0 " #legs)
#define SUSPEND(n) "presuspend " #n " ...\n" DO("postsuspend " #n)
#define RETRY DO("wait 500")
#define POWER_CUT(boot, cut) \
	"stop 1\nstop 2\nlock free\nstart 1 " #boot "\nstart 2 " #boot "\n" \
	DO("view " #boot " 1 2") "cut 1 " #cut "\nctr 1 ...\n"

#endif
