/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/transaction/hung_leg.h"

#include <errno.h>
#include <string.h>

#include "lib/daemon/alarm.h"
#include "lib/daemon/legs_ctl.h"

struct search {
	const char *dm_uuid;
	bool is_hung;
};

static void alarm_note(void *ctx, const struct alarm *alarm)
{
	struct search *search = ctx;

	search->is_hung |= !strcmp(alarm->dm_uuid, search->dm_uuid);
}

int hung_leg_check(const struct work *w, struct cm_errmsg *err)
{
	struct search search = { .dm_uuid = w->dm_uuid };
	struct legs_report report;
	struct record record;

	alarm_each(ALARM_IO_HUNG, alarm_note, &search);
	if (!search.is_hung || record_read(w->dm_uuid, &record) ||
	    legs_ctl_status(CMIRRORD_SOCKET, record.log_uuid, &report, err) ||
	    !report.status.states.offline)
		return 0;
	cm_err_set(err, "%s/%s cannot be suspended while earlier requests hang: restore the "
		   "offline array, or make its paths fail", w->vg, w->lv);
	return -EIO;
}
