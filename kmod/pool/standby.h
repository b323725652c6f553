/* SPDX-License-Identifier: GPL-2.0-only */
/* standby.h - the target of a thin volume whose pool runs on another node, or on none. */
#ifndef CMK_POOL_STANDBY_H
#define CMK_POOL_STANDBY_H

#include <linux/device-mapper.h>

extern struct target_type standby_type;

#endif
