/* SPDX-License-Identifier: GPL-2.0-only */
/* capacity.h - the number of mirrors, from which all daemons and tools size their tables. */
#ifndef CM_CAPACITY_H
#define CM_CAPACITY_H

/* Active in a cluster. Further activations are refused. */
#define CM_MIRRORS_MAX	1024U
/* With room for a log that replaces another, and for activations that were admitted together. */
#define CM_LOGS_MAX	(CM_MIRRORS_MAX + 64U)

#endif
