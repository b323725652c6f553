/* SPDX-License-Identifier: GPL-2.0-only */
/* device_id.h - how a block device and a PV are identified. */
#ifndef CM_DEVICE_DEVICE_ID_H
#define CM_DEVICE_DEVICE_ID_H

#include <stdint.h>

#define MIR_UUID_BYTES		39U	/* "8uPrff-qdQz-QTUm-14hr-fAUG-Wxdk-E5oCov" with the NUL */

struct mir_dev {
	uint32_t major, minor;
};

static inline bool mir_dev_equal(struct mir_dev a, struct mir_dev b)
{
	return a.major == b.major && a.minor == b.minor;
}

#endif
