/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/transaction/hung_leg.h"

#include <errno.h>

#include "lib/daemon/alarm.h"
#include "lib/daemon/legs_ctl.h"

int hung_leg_check(const struct work *w, struct cm_errmsg *err)
{
	struct legs_report report;
	struct record record;

	if (!alarm_is_raised(ALARM_IO_HUNG, w->dm_uuid) || record_read(w->dm_uuid, &record) ||
	    legs_ctl_status(CMIRRORD_SOCKET, record.log_uuid, &report, err) ||
	    !report.status.states.offline)
		return 0;
	cm_err_set(err, "%s/%s cannot be suspended while earlier requests hang: restore the "
		   "offline array, or make its paths fail", w->vg, w->lv);
	return -EIO;
}
