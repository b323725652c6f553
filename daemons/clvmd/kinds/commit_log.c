/* SPDX-License-Identifier: GPL-2.0-only */
/* commit_log.c - see commit_log.h. */
#include "daemons/clvmd/kinds/commit_log.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "lib/activate/log_init.h"
#include "lib/daemon/ctl.h"
#include "lib/edit/mir_edit.h"
#include "lib/mirror/mir_legs.h"

void commit_log_named_pvs(const char *list, struct log_request *request)
{
	static const char *word[CTL_REQ_MAX / 2];
	static char copy[CTL_REQ_MAX];
	char *rest = NULL;

	(void)snprintf(copy, sizeof(copy), "%s", list ? list : "");
	request->pv = word;
	for (char *pv = strtok_r(copy, "\t", &rest); pv; pv = strtok_r(NULL, "\t", &rest))
		word[request->pv_count++] = pv;
}

int commit_log_edit(const struct work *w, char **text, struct cm_errmsg *err)
{
	struct log_request request = { .min_extents = w->change.log_extents,
				       .is_new = w->change.log && *w->change.log };
	char *edited;
	int r;

	if (w->change.adopt && *w->change.adopt && w->mir->log_count > 1 && !request.is_new)
		request.old_leg_count = w->mir->leg_count;
	else if (!w->change.wants_log_copies && !w->change.needs_log_copies)
		return 0;
	commit_log_named_pvs(w->change.log_pvs, &request);
	r = mir_edit_log_copies(*text, w->vg, w->lv, &request, &edited, err);
	if (!r) {
		free(*text);
		*text = edited;
	} else if ((r == -ENOSPC || r == -ENAMETOOLONG) && !w->change.needs_log_copies) {
		work_say("line WARNING: %s: %s.", request.old_leg_count ?
			 "The new leg has no log copy" : "The log is not mirrored", err->text);
		return 0;
	}
	/* A new leg may lie beside a copy that was on a separate PV. */
	return r == -EALREADY && request.old_leg_count ? 0 : r;
}

int commit_log_prepare(struct new_copies *copies, const struct mir *mir, const struct mir *next,
		       struct cm_errmsg *err)
{
	uint32_t count = 0;
	int r = 0;

	copies->mir = *next;
	copies->mir.lvm_version = mir->lvm_version;
	act_init(&copies->act, &copies->mir);
	for (uint32_t i = 0; !r && i < next->log_count; i++) {
		struct mir_sub *copy = &copies->mir.log_copy[count];

		if (mir_sub_is_among(&next->log_copy[i], mir->log_copy, mir->log_count))
			continue;
		*copy = next->log_copy[i];
		/* The running log may have its name. "%.0u" omits the number 0. */
		(void)snprintf(copies->dm_name[count], DMDEV_NAME_BYTES, "%.117s_mlog-new%.0u",
			       next->dm_name, count % MIR_LOGS_MAX);
		copy->dm_name = copies->dm_name[count++];
		r = dmdev_name_free(copy->dm_name, data_device_of_sub(mir, copy).uuid,
				    &copies->act.cookie, err);
	}
	copies->mir.log_count = count;
	if (!r)
		r = act_log_up(&copies->act, err);
	if (r || !count)
		return r;
	act_settle(&copies->act);
	return log_tell_all(&copies->mir, LOG_COPIES_ALL, false, LOG_ERASE_ALL, err);
}
