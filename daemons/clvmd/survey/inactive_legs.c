/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * inactive_legs.c - the legs of an inactive mirror that are not current. A leg whose first copy was
 * interrupted may have no stale mark, so that only the log shows it.
 */
#include "base/clock.h"
#include "daemons/clvmd/survey/inventory.h"
#include "lib/mirror/extent_map.h"
#include "lib/mirror/leg_view.h"
#include "lib/mirror/sub_read.h"

/* NULL if a part of the mirror is out of reach. */
static json_t *log_read(const struct mir *mir, const struct metadata_copies *copies)
{
	struct leg_view view;
	json_t *log;

	mir_locate(mir, copies);
	if (leg_subs_missing(mir))
		return NULL;
	leg_view_read(mir, &view);
	if (view.unreadable)
		return NULL;
	log = json_object();
	doc_set_number(log, "read_ms", cm_clock_ms());
	if (view.states.gen)
		doc_set_number(log, "behind",
			       (leg_bit(mir_real_leg_count(mir)) - 1) & ~view.states.current);
	return log;
}

void inventory_add_log(json_t *inventory, const json_t *previous, const struct mir *mir,
		       const struct model_lv *lv, const struct metadata_copies *copies)
{
	json_t *known = doc_get(doc_get(previous, "logs"), mir->dm_uuid), *log = NULL;
	uint64_t input = extent_map_hash(mir) + (lv ? lv->serial : 0);
	bool is_unchanged = doc_number(known, "input") == input;

	if (!mir->has_log || mir->is_new || (lv && lv_may_have_devices(lv)))
		return;
	/* Current legs stay so until the mirror changes or runs; a node that ran it reads again. */
	if (!is_unchanged || doc_number(known, "behind"))
		log = log_read(mir, copies);
	if (!log && is_unchanged)
		log = json_incref(known);
	if (log)
		doc_set_number(doc_set(doc_child(inventory, "logs"), mir->dm_uuid, log), "input",
			       input);
}
