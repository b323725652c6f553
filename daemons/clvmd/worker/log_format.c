/* SPDX-License-Identifier: GPL-2.0-only */
/* log_format.c - see log_format.h. */
#include "daemons/clvmd/worker/log_format.h"

#include "daemons/clvmd/worker/work.h"
#include "lib/cluster/nodelist.h"
#include "lib/daemon/conf.h"

#define LEGS_PROTOCOL	4U	/* of cmirrord */

static const char *obstacle_of(const struct cmq_status *status)
{
	if (status->protocol < LEGS_PROTOCOL)
		return "a cmirrord in the cluster runs an older release";
	if (status->log_format_max < 2)
		return "the loaded dm-log-cmirror module is from an older release";
	return NULL;
}

/* 0 = unknown. */
static uint32_t configured_count(void)
{
	struct nodelist list;

	return nodelist_read(&list) ? 0 : list.count;
}

void log_format_announce(const struct cmq_status *status, bool is_local_provider)
{
	uint32_t nodes = is_local_provider ? 1 : configured_count(), format = LOG_FORMAT_UNKNOWN;
	struct cm_errmsg ignored;
	const char *reason;
	struct conf conf;

	conf_defaults(&conf);
	if (conf_read(CM_CONF_FILE, &conf, &ignored)) {
		reason = "cmirror.conf is invalid";
	} else if (conf.log_format == 1) {
		reason = "cmirror.conf sets log_format = 1";
		format = 1;
	} else if (!status->protocol) {
		reason = "cmirrord is not ready";
	} else if (!nodes) {
		reason = "corosync's nodelist cannot be read";
	} else {
		reason = obstacle_of(status);
		format = reason ? 1 : 2;
	}
	work_say(WORK_LINE_FORMAT "%u %u %s", format, nodes, reason ? reason : "");
}

uint32_t log_format_choose(const struct leg_set *set, const struct log_state *state,
			   uint32_t wanted)
{
	struct leg_states states;
	uint32_t known = leg_record_map(&state->record, set, &states);

	if (!set->count)
		return 1;
	if (legs_are_several(set->logs) || leg_set_temporary(set))
		return 2;
	if (state->format)
		return state->format;
	/* Format 1 would read a stale leg, or copy from it. */
	if ((known & ~states.live) || states.returned || (known & ~states.current & leg_bit(0)))
		return 2;
	if (wanted == LOG_FORMAT_PRESUMED)	/* an absent node keeps the mirrors that it knows */
		return state->has_run && !state->record.count ? 1 : 2;
	if (wanted != LOG_FORMAT_UNKNOWN)
		return wanted;
	return state->record.count ? 2 : 1;
}

uint32_t log_format_for(const struct mir *mir, const struct mir_devs *devs, uint32_t wanted)
{
	struct mirror_table table = { .len_sect = mir->len_sect };
	struct log_state state = { .format = 0 };

	mir_live_describe(mir, devs, LEG_TABLE_GEN, MIR_CLIENT_STOCK, &table.live);
	if (mir->log_count == 1)
		(void)leg_io_log_state(&table, devs->log, &state);
	return log_format_choose(&table.live.legs.set, &state, wanted);
}

uint32_t log_format_of(const struct mir_live *live)
{
	if (!live->has_log)
		return LOG_FORMAT_UNKNOWN;
	return live->legs.set.count ? 2 : 1;
}

bool log_format_is_outdated(const char *dm_uuid)
{
	struct mirror_table table;
	struct cm_errmsg ignored;
	struct log_state state;

	return !mirror_table_read(dm_uuid, &table, &ignored) && table.live.log_count == 1 &&
	       !leg_io_log_state(&table, table.live.log, &state) && state.format &&
	       state.format != log_format_of(&table.live);
}
