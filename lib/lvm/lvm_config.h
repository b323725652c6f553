/* SPDX-License-Identifier: GPL-2.0-only */
/* lvm_config.h - LVM's effective configuration, as lvmconfig reports it. Blocks. */
#ifndef CM_MIRROR_LVM_CONFIG_H
#define CM_MIRROR_LVM_CONFIG_H

#include <libdevmapper.h>
#include <stdint.h>

#include "base/assert.h"
#include "base/err.h"

/* Declares a pointer to a tree, or NULL, that is destroyed at the end of its block. */
#define CONFIG_AUTO [[gnu::cleanup(config_destroy)]] struct dm_config_tree

static inline void config_destroy(struct dm_config_tree **tree)
{
	if (*tree)
		dm_config_destroy(*tree);
}

/*
 * Read the defaults, the configuration files and @override (the value of a --config, or NULL),
 * merged by LVM. Returns 0 and *@tree (dm_config_destroy()); -ENOMEM, -EBADMSG or an error of
 * lvm_cmd_run(), with @err.
 */
int lvm_config_read(const char *override, struct dm_config_tree **tree,
		    struct cm_errmsg *err) CM_MUST_CHECK;

/* Changes with LVM's program, its configuration files and its devices files. */
uint64_t lvm_config_hash(void);

#endif
