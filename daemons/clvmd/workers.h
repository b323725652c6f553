/* SPDX-License-Identifier: GPL-2.0-only */
/* workers.h - the verbs of clvmd --worker. */
#ifndef CM_CLVMD_WORKERS_H
#define CM_CLVMD_WORKERS_H

#include "daemons/clvmd/worker/work.h"

/* NULL for an unknown verb. */
const struct work_ops *worker_find(const char *verb);

#endif
