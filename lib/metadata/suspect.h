/* SPDX-License-Identifier: GPL-2.0-only */
/* suspect.h - the tag of a snapshot that may hold damaged data (doc/internals/scrub.md). */
#ifndef CM_METADATA_SUSPECT_H
#define CM_METADATA_SUSPECT_H

#include "lib/metadata/mir_sub.h"

#define SUSPECT_TAG "cmirror_suspect"

static inline bool snapshot_is_suspect(const struct mir_src *src, const char *name)
{
	const struct dm_config_node *lv = mir_src_lv(src, name);

	return lv && mir_src_has_word(lv, "tags", SUSPECT_TAG);
}

#endif
