/* SPDX-License-Identifier: GPL-2.0-only */
/* workqueue.h - newer kernels want WQ_PERCPU or WQ_UNBOUND; older ones default to the first. */
#ifndef CMK_COMPAT_WORKQUEUE_H
#define CMK_COMPAT_WORKQUEUE_H

#include <linux/workqueue.h>

#ifndef CMK_HAVE_WQ_PERCPU
#define WQ_PERCPU 0
#endif

#endif
