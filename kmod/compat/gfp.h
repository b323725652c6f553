/* SPDX-License-Identifier: GPL-2.0-only */
/* gfp.h - allocation flags that differ between kernels. */
#ifndef CMK_COMPAT_GFP_H
#define CMK_COMPAT_GFP_H

#include <linux/gfp.h>

/* GFP_NOWAIT as in Linux 6.12. That of 6.1 lacks __GFP_NOWARN. */
#define CMK_GFP_NOWAIT (__GFP_KSWAPD_RECLAIM | __GFP_NOWARN)

#endif
