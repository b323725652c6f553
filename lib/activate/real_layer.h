/* SPDX-License-Identifier: GPL-2.0-only */
/* real_layer.h - an origin's own table is in the device VG-LV-real, and a store's in VG-LV-cow. */
#ifndef CM_MIRROR_REAL_LAYER_H
#define CM_MIRROR_REAL_LAYER_H

#include <string.h>

#include "lib/activate/data_device.h"

/* The length of @dm_name without that suffix. An LV may itself be called "real" or "x-real". */
static inline int real_layer_top_len(const char *dm_name)
{
	int len = 0, separators = 0;

	for (; dm_name[len]; len++) {
		if (dm_name[len] != '-')
			continue;
		if (dm_name[len + 1] == '-')
			len++;
		else if (++separators == 2 && (!strcmp(dm_name + len, DATA_LAYER_NAME) ||
					       !strcmp(dm_name + len, DATA_LAYER_STORE_NAME)))
			break;
	}
	return len;
}

static inline bool real_layer_is_store(const char *dm_name)
{
	return !strcmp(dm_name + real_layer_top_len(dm_name), DATA_LAYER_STORE_NAME);
}

#endif
