/* SPDX-License-Identifier: GPL-2.0-only */
/* snap_size.h - how large a snapshot store has to be. */
#ifndef CM_FORMAT_SNAP_SIZE_H
#define CM_FORMAT_SNAP_SIZE_H

#include "lib/format/snap_store.h"

/* The size of a store that cannot fill: the header, every chunk and their metadata areas. */
static inline uint64_t snap_full_store_sect(uint32_t chunk_sect, uint64_t origin_sect)
{
	uint64_t chunks = (origin_sect + chunk_sect - 1) / chunk_sect;

	return (1 + chunks + chunks / snap_area_entries(chunk_sect) + 1) * chunk_sect;
}

#endif
