/* SPDX-License-Identifier: GPL-2.0-only */
/* leg_view.c - see leg_view.h. */
#include "lib/mirror/leg_view.h"

#include <string.h>
#include <unistd.h>

#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/paths.h"
#include "lib/device/pvdev.h"
#include "lib/format/admission.h"
#include "lib/lvm/guarded_io.h"
#include "lib/mirror/leg_compare.h"
#include "lib/mirror/stale_mark.h"

static bool record_read(const struct mir_sub *copy, uint64_t off_sect, uint8_t *page)
{
	const struct mir_seg *seg = copy->seg;
	uint8_t head[PVDEV_LABEL_BYTES];
	struct cm_errmsg ignored;
	ssize_t got;
	int fd;

	while (off_sect >= seg->start_sect + seg->len_sect)
		seg++;
	if (seg->area_count != 1 ||
	    pvdev_open(seg->area->pv_device, seg->area->pv_uuid, head, &fd, &ignored))
		return false;
	got = guarded_pread(fd, page, DISK_PAGE_BYTES,
			    (off_t)((seg->area->off_sect + off_sect - seg->start_sect) * 512));
	(void)close(fd);
	return got >= (ssize_t)LEG_RECORD_BYTES;
}

/*
 * A commit writes the first place on all copies, and then the second. Reading them in the opposite
 * order keeps the commit of a running mirror from looking like a restored array.
 */
static void copies_survey(const struct mir *mir, const struct mir_legs *legs,
			  const struct disk_geom *geom, struct legs_survey *survey)
{
	uint8_t page[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	struct leg_record record[2][LEGS_MAX];
	uint32_t valid[2] = { 0, 0 };

	survey->missing = legs->set.logs;
	for (uint32_t place = 2; place--;) {
		for_each_leg(nr, legs->set.logs) {
			if (!record_read(&mir->log_copy[legs->copy[nr]],
					 leg_record_off(geom, place) / 512, page))
				continue;
			survey->missing &= ~leg_bit(nr);
			if (!leg_record_decode(page, mir->log_uuid, &record[place][nr]))
				valid[place] |= leg_bit(nr);
		}
	}
	for (uint32_t place = 0; place < 2; place++)
		for_each_leg(nr, valid[place])
			legs_survey_add_place(survey, &legs->set, nr, place, &record[place][nr]);
}

/* Unless this node runs it, only the first unmarked leg is known to be current. */
static void core_view_read(const struct mir *mir, struct leg_view *view)
{
	const struct leg_set *set = &view->legs.set;
	uint32_t marked = stale_legs_marked(mir), live = set->images & ~marked;
	struct legs_report report;
	struct cm_errmsg ignored;

	if (!legs_ctl_status(CMIRRORD_SOCKET, mir->log_uuid, &report, &ignored) &&
	    report.status.states.gen && !memcmp(&report.status.set, set, sizeof(*set)))
		view->states = report.status.states;
	else if (marked)
		view->states = (struct leg_states){
			.gen = 1, .live = live, .committed = live, .returned = marked,
			.current = live & leg_bit(leg_next(live & leg_set_real(set), 0)),
			.offline = stale_legs_offline(mir) };
}

void leg_view_read(const struct mir *mir, struct leg_view *view)
{
	const struct leg_set *set = &view->legs.set;
	struct legs_survey survey = { .marked = stale_legs_marked(mir) };
	struct legs_choice choice;
	struct cm_errmsg ignored;
	struct disk_geom geom;

	*view = (struct leg_view){ 0 };
	mir_legs_get(mir, &view->legs);
	if (set->count && !set->logs)
		core_view_read(mir, view);
	/* The records lie at the end, even if plain LVM has extended the mirror beyond its log. */
	if (!set->logs ||
	    disk_geom_init(&geom, mir->log.len_sect * 512, 1, mir->region_size_sect, 1, &ignored))
		return;
	copies_survey(mir, &view->legs, &geom, &survey);
	view->is_diverged = legs_admit(set, &survey, &choice) == LEG_REFUSAL_DIVERGED;
	view->states = choice.states;
	view->states.current &= ~choice.restored & ~choice.doubted;
	view->is_restored = choice.restored;
	for_each_leg(nr, choice.restored & choice.states.current)
		view->rolled_back |= survey.record[nr].gen ? leg_bit(nr) : 0;
	view->unreadable = survey.missing;
	if (!leg_view_lacks_log(view))
		view->unconfirmed = survey.missing & legs_written(&view->states);
}

bool leg_view_needs_first(const struct mir *mir, const struct leg_view *view)
{
	uint32_t nr = leg_next(view->legs.set.logs & ~view->unreadable, 0);
	uint8_t page[DISK_PAGE_BYTES] __attribute__((aligned(DISK_PAGE_BYTES)));
	struct disk_classic header;
	const struct mir_sub *copy;
	struct cm_errmsg ignored;
	struct disk_geom geom;
	struct bits oos;
	bool is_needed;

	if (!view->states.gen || nr == LEGS_MAX || leg_view_down(view))
		return false;
	copy = &mir->log_copy[view->legs.copy[nr]];
	if (!record_read(copy, 0, page))
		return true;
	disk_classic_decode(page, mir->log_uuid, &header);
	if (header.kind != DISK_CLASSIC_VALID || header.seal)
		return header.kind == DISK_CLASSIC_FOREIGN;
	if (disk_geom_init(&geom, copy->len_sect * 512, mir_region_count(mir),
			   mir->region_size_sect, 1, &ignored) ||
	    bits_alloc(&oos, geom.region_count))
		return true;
	bits_fill(&oos, true);
	for (uint32_t block = 0; block < geom.classic_pages; block++)
		if (record_read(copy, (uint64_t)block * DISK_PAGE_BYTES / 512, page))
			disk_classic_import(page, block, header.region_count, &oos);
	is_needed = bits_weight(&oos);
	bits_free(&oos);
	return is_needed;
}

uint32_t leg_view_markable(const struct mir *mir, const struct leg_view *view, uint32_t legs,
			   uint32_t lost)
{
	uint32_t marked = stale_legs_marked(mir);

	if (!legs || mir->is_new || !view->states.gen || leg_view_needs_first(mir, view) ||
	    !legs_can_lose(&view->legs.set, &view->states, legs | marked | lost))
		return 0;
	return legs & ~marked & (view->states.current | view->rolled_back);
}

uint32_t leg_view_unvouched(const struct mir *mir)
{
	uint32_t legs = leg_compare_absent(mir) & ~stale_legs_marked(mir);
	struct leg_view view;

	if (!legs)
		return 0;
	leg_view_read(mir, &view);
	return leg_view_markable(mir, &view, legs, view.unreadable);
}

uint32_t leg_view_absent(const struct mir *mir)
{
	struct leg_view view;

	leg_view_read(mir, &view);
	return leg_view_markable(mir, &view,
				 mir_legs_missing(mir, &view.legs) & view.legs.set.images,
				 view.unreadable);
}

void leg_view_assume(struct leg_view *view, const struct leg_record *witness)
{
	struct leg_states states;
	uint32_t known = leg_record_map(witness, &view->legs.set, &states);

	if (!(known & view->legs.set.images))
		return;
	view->states = states;
	view->states.live |= leg_set_all(&view->legs.set) & ~known;
}
