/* SPDX-License-Identifier: GPL-2.0-only */
/* pv_number.h - how cmirrord names a PV. Nodes compare these, so it is part of the protocol. */
#ifndef CM_FORMAT_PV_NUMBER_H
#define CM_FORMAT_PV_NUMBER_H

#include <string.h>

#include "base/hash.h"

/* @pv_uuid is dashed. Never 0. */
static inline uint32_t pv_number(const char *pv_uuid)
{
	return cm_crc32c(0, pv_uuid, strlen(pv_uuid)) | 1u;
}

#endif
