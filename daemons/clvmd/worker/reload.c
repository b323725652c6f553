/* SPDX-License-Identifier: GPL-2.0-only */
/* reload.c - see reload.h. */
#include "daemons/clvmd/worker/reload.h"

#include <errno.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/worker/leg_io.h"
#include "daemons/clvmd/worker/pin.h"
#include "lib/activate/target.h"

struct leg_errors {
	uint32_t read, write;	/* masks of legs */
	bool is_forgotten;	/* there was an error that the status no longer shows */
};

/*
 * dm-mirror raises one event when it finds itself in sync, and then resets its error flags. That
 * can follow at once on a failed flush, which it keeps holding. Only the extra events remain.
 */
static bool has_extra_events(const char *dm_uuid, const struct dmdev_info *info, uint32_t errors)
{
	uint32_t events = info->event_nr - record_events_get(dm_uuid);

	return events > 1U + (uint32_t)__builtin_popcount(errors);
}

/* Since the live table was loaded. The module reports its write errors by itself. */
static struct leg_errors leg_errors_get(const struct mirror_table *table)
{
	const struct mir_live *live = &table->live;
	bool is_stock = live->client == MIR_CLIENT_STOCK;
	struct leg_errors entries, legs = { 0, 0, false };
	struct cm_errmsg ignored;
	struct dmdev_info info;

	if (dmdev_info(table->device.uuid, &info, &ignored))
		return legs;
	dmdev_leg_errors(table->device.uuid, &entries.read, &entries.write);
	legs.is_forgotten = is_stock && !entries.write &&
			    has_extra_events(table->dm_uuid, &info, entries.read);
	for (uint32_t i = 0; i < live->entry_count; i++) {
		uint32_t nr = live->entry_leg[i];

		if (entries.read & (1U << i) || legs.is_forgotten)
			legs.read |= leg_bit(nr);
		if (legs.is_forgotten ? leg_io_flush(live->leg[nr]) != 0 :
					is_stock && (entries.write & (1U << i)))
			legs.write |= leg_bit(nr);
	}
	return legs;
}

bool reload_check_errors(const struct mirror_table *table)
{
	struct leg_errors errors = leg_errors_get(table);
	uint32_t failed = errors.write;

	if (!failed)	/* a read error may be a single bad sector */
		failed = leg_io_unreadable(&table->live, errors.read);
	legs_report_failed(&table->live, failed);
	return errors.is_forgotten || (failed && table->live.client == MIR_CLIENT_STOCK);
}

/* cmirrord's wake-up reads would wait on the suspended device. */
static void quiesce(const struct mir_live *live, bool is_on)
{
	struct cm_errmsg ignored;

	(void)!cmq_quiesce(live->log_uuid, is_on, &ignored);
}

static int suspend(struct pin *pin, struct cm_errmsg *err)
{
	struct mirror_table *table = pin->table;
	struct leg_errors errors;
	struct dmdev_info info;
	int r = dmdev_info(table->device.uuid, &info, err);

	if (!r)
		r = pin_hold(&table->live, err);
	/* A restarted cmirrord may not know a suspended table. */
	if (r == -ENOENT && info.is_suspended)
		return mirror_table_load(table, pin->cookie, err);
	if (r)
		return r;
	quiesce(&table->live, true);
	r = dmdev_suspend(table->device.uuid, err);
	if (r || table->live.client == MIR_CLIENT_MODULE)
		return r;
	errors = leg_errors_get(table);
	pin->suspects = errors.read | errors.write;
	/* In a repeated attempt the errors are old, and the leg may have returned since. */
	if (!info.is_suspended)
		legs_report_failed(&table->live, errors.write);
	return 0;
}

static int table_replace(const struct reload *reload, bool is_repeated, struct cm_errmsg *err)
{
	struct mirror_table table;
	struct pin pin = { .table = &table, .cookie = reload->cookie,
			   .timeout_ms = reload->timeout_ms, .is_live = true };
	struct target_status policies;
	int r = mirror_table_read(reload->dm_uuid, &table, err);

	if (r || !table.live.is_ours)
		return r;
	target_status_by_uuid(reload->dm_uuid, &policies);
	r = suspend(&pin, err);
	if (r)
		return r;
	/* An earlier attempt may have left an inactive table with another layout. */
	pin.must_load = is_repeated || pin.suspects || !reload->needs_table ||
			reload->needs_table();
	r = pin_prepare_resume(&pin, err);
	if (!r)
		r = dmdev_resume(table.device.uuid, reload->cookie, err);
	if (r)
		return r;
	quiesce(&table.live, false);
	(void)!target_set_policies(reload->dm_uuid, &policies, err);
	mirror_table_tidy(&table, reload->cookie);
	return 0;
}

static int reload_locked(const struct reload *reload, struct cm_errmsg *err)
{
	struct cm_errmsg last = { .text = "" };
	bool is_repeated = record_reload_is_due(reload->dm_uuid, &last);
	struct record record;
	int r;

	if (record_read(reload->dm_uuid, &record) || record.phase != RECORD_ACTIVE) {
		cm_err_set(err, "the mirror is being changed or deactivated");
		return -EBUSY;
	}
	if (!is_repeated)
		record_reload_set(reload->dm_uuid, "");
	r = table_replace(reload, is_repeated, err);
	if (r) {
		pin_explain_suspension(r, record.vg, record.lv, err);
		reload_defer(reload->dm_uuid, err);
		return r;
	}
	record_reload_set(reload->dm_uuid, NULL);
	if (*last.text)
		work_say("log %s/%s runs again", record.vg, record.lv);
	return 0;
}

void reload_defer(const char *dm_uuid, const struct cm_errmsg *reason)
{
	struct cm_errmsg last;

	if (record_reload_is_due(dm_uuid, &last) && !strcmp(last.text, reason->text))
		return;
	record_reload_set(dm_uuid, reason->text);
	work_say("log %s", reason->text);
}

int reload_run(const struct reload *reload, struct cm_errmsg *err)
{
	int r, fd = record_lock_table(reload->dm_uuid, err);

	if (fd < 0)
		return fd;
	r = reload_locked(reload, err);
	(void)close(fd);
	return r;
}
