// SPDX-License-Identifier: GPL-2.0-only
#include <linux/workqueue.h>

const unsigned int cmk_probe = WQ_PERCPU;
