/* SPDX-License-Identifier: GPL-2.0-only */
/* queueing.h - for how long multipath and NVMe hold the I/O of an array that is down. */
#ifndef CM_QUEUEING_H
#define CM_QUEUEING_H

#include <sys/types.h>

#define MULTIPATH_TIMEOUT_FILE "/sys/module/dm_multipath/parameters/queue_if_no_path_timeout_secs"

/*
 * multipathd's no_path_retry for a map, up to a newline; "" if it does not tell. The table says
 * queue_if_no_path even for a number. Blocks if *@cache is still NULL; free() that.
 */
const char *multipath_retry(char **cache, const char *name);

/* For each fabric controller of the namespace at @dir in sysfs, with its two timeouts. */
typedef void nvme_controller_fn(void *ctx, const char *name, const char *fast_io_fail_tmo,
				const char *ctrl_loss_tmo);
void nvme_controllers_each(const char *dir, nvme_controller_fn *fn, void *ctx);
bool nvme_fails_fast(const char *fast_io_fail_tmo, const char *ctrl_loss_tmo);

/*
 * After how many seconds the kernel aborts and repeats a command that got no answer, for the
 * slowest path below the block device at @dir in sysfs. It is 0 if no driver there does so.
 */
unsigned int command_timeout_s(const char *dir);

/* A deadline must be this much longer, for the abort and the retry. */
#define DEADLINE_MARGIN_S 10U

/* Would @dev hold its I/O for minutes or more? @has_timeout: clvmd has a no_path_timeout. */
bool queueing_is_unlimited(dev_t dev, bool has_timeout, char **cache);

#endif
