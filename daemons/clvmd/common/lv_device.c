/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/common/lv_device.h"

#include <libdevmapper.h>

#include "lib/device/dmdev.h"

bool lv_device_is_gone(const char *dm_uuid)
{
	struct cm_errmsg ignored;
	struct dmdev_info info;
	bool is_gone = !dmdev_info(dm_uuid, &info, &ignored) && !info.exists;

	dm_lib_release();
	return is_gone;
}
