/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_mirrors.c - several mirrors on a node, and mirrors of many pages: the simulator and the
 * screenplays have one of one page. An event of one mirror moves no other one (cmn_pump.c), so here
 * each waits for something that comes by way of another.
 */
#include "test/fleet/fleet.h"
#include "test/lib/tap.h"

#define NODES		3u
#define STICKY_MS	5000u
#define RECORD_PAGES	2u	/* of the TICK before a batch of clears */

static bool has_no_pool;

static struct fleet *all_active(uint32_t mirror_count, uint64_t region_count)
{
	struct fleet *fleet = fleet_create(&(struct fleet_shape){
		.node_count = NODES, .mirror_count = mirror_count, .region_count = region_count,
		.region_size_sect = 1024, .is_in_sync = true, .has_no_pool = has_no_pool });

	for (uint32_t id = 1; id <= NODES; id++)
		for (uint32_t mirror = 0; mirror < mirror_count; mirror++)
			fleet_activate(fleet, id, mirror);
	fleet_wait(fleet, 4 * STICKY_MS);	/* no timer is left */
	(void)fleet_take_counts(fleet);
	return fleet;
}

static void write_region(struct fleet *fleet, uint32_t mirror, uint64_t region_nr)
{
	fleet_mark(fleet, 1, mirror, region_nr);
	fleet_clear(fleet, 1, mirror, region_nr);
}

static void write_each_page(struct fleet *fleet, uint32_t mirror, uint64_t region_count)
{
	for (uint64_t r = 0; r < region_count; r += DISK_PAGE_REGIONS) {
		write_region(fleet, mirror, r);
		write_region(fleet, mirror, r + 1);
	}
}

static void test_deadlines(void)
{
	struct fleet *fleet = all_active(3, 1000);

	write_region(fleet, 0, 7);
	fleet_clear(fleet, 1, 1, 7);
	fleet_deactivate(fleet, 1, 2);
	IS_U64(fleet_status(fleet, 1, 0).mark_count, 1, "an idle mark stays a while");
	fleet_wait(fleet, 4 * STICKY_MS);
	IS_U64(fleet_status(fleet, 1, 0).mark_count, 0,
	       "and goes, though the last events were of mirrors that want no timer");
}

static void test_settling(void)
{
	struct fleet *fleet = all_active(3, 1000);

	fleet_view_begin(fleet);
	fleet_mark(fleet, 1, 0, 7);
	IS_U64(fleet_take_counts(fleet).late_effects, 0,
	       "a mark is answered when the JOIN of another mirror settles the view");
}

static void test_room(void)
{
	struct fleet *fleet = all_active(2, 1000);

	for (uint32_t id = 1; id <= NODES; id++)
		fleet_deactivate(fleet, id, 1);
	fleet_crowd(fleet, 2, 4u << 20);
	fleet_kill(fleet, 1);
	IS_U64(fleet_status(fleet, 2, 0).unproven_count, 1, "a merge waits for room in the queue");
	fleet_crowd(fleet, 2, 0);
	fleet_activate(fleet, 3, 1);
	IS_U64(fleet_status(fleet, 2, 0).unproven_count, 0, "and goes on with any message");
}

static void test_many_pages(void)
{
	const uint32_t mirror_count = 3;
	const uint64_t page_count = DISK_REGIONS_MAX / DISK_PAGE_REGIONS;
	const uint64_t region_count = page_count * DISK_PAGE_REGIONS;
	struct fleet *fleet = all_active(mirror_count, region_count);
	struct cml_status status;

	for (uint32_t mirror = 0; mirror < mirror_count; mirror++)
		write_each_page(fleet, mirror, region_count);
	IS_U64(fleet_take_counts(fleet).page_writes, 2 * mirror_count * page_count,
	       "a page is written for each cold mark, and no other one");
	fleet_kill(fleet, 1);
	for (uint32_t mirror = 0; mirror < mirror_count; mirror++) {
		status = fleet_status(fleet, 2, mirror);
		OK(!status.unproven_count && status.in_sync_count == region_count - 2 * page_count,
		   "mirror %u: what was marked is out of sync, before any timer", mirror);
	}
	fleet_resync(fleet, 0);
	IS_U64(fleet_take_counts(fleet).copied_regions, 2 * page_count, "that is copied, once");
}

/* In the largest mirror 16 regions are touched together (cml_recent.h). */
static void test_neighbours(void)
{
	struct fleet *fleet = all_active(1, DISK_REGIONS_MAX);
	const uint64_t last = DISK_REGIONS_MAX - 1;

	write_region(fleet, 0, last - 16);
	write_region(fleet, 0, last - 15);
	for (uint32_t ms = 0; ms < 4 * STICKY_MS; ms += 1000) {
		write_region(fleet, 0, last);
		fleet_wait(fleet, 1000);
	}
	IS_U64(fleet_status(fleet, 1, 0).mark_count, 2,
	       "a hot region keeps only its neighbour's mark");
	IS_U64(fleet_take_counts(fleet).page_writes, 3 + RECORD_PAGES + 1,
	       "and its own is never written again");
}

static void test_resync_messages(void)
{
	const uint64_t region_count = 32000;
	struct fleet *fleet = fleet_create(&(struct fleet_shape){
		.node_count = NODES, .mirror_count = 1, .region_count = region_count,
		.region_size_sect = 1024 });
	struct fleet_counts counts;

	for (uint32_t id = 1; id <= NODES; id++)
		fleet_activate(fleet, id, 0);
	fleet_resync(fleet, 0);
	counts = fleet_take_counts(fleet);
	IS_U64(counts.copied_regions, region_count, "a resync copies each region once");
	OK(counts.msgs * 20 <= region_count, "for 0.05 messages each at most: %u",
	   (unsigned int)counts.msgs);
}

/* As many as there may be, and some of them anew in the places of others. */
static void test_all_places(void)
{
	struct fleet *fleet = all_active(CML_LOGS_MAX, 1000);
	uint32_t mirror, wrong_count = 0;

	for (uint32_t id = 1; id <= NODES; id++)
		for (mirror = 0; mirror < CML_LOGS_MAX; mirror += 3)
			fleet_deactivate(fleet, id, mirror);
	for (mirror = CML_LOGS_MAX; mirror--;) {
		if (mirror % 3 == 0) {
			fleet_activate(fleet, 1, mirror);
			fleet_activate(fleet, 2, mirror);
		}
		for (uint64_t r = 0; r < mirror % 7; r++)
			write_region(fleet, mirror, r);
	}
	fleet_kill(fleet, 1);
	for (mirror = 0; mirror < CML_LOGS_MAX; mirror++)
		wrong_count += fleet_status(fleet, 2, mirror).in_sync_count != 1000 - mirror % 7;
	IS_U64(wrong_count, 0, "each of %u mirrors has got the marks that were its own",
	       CML_LOGS_MAX);
}

int main(void)
{
	test_deadlines();
	test_settling();
	test_room();
	test_many_pages();
	test_neighbours();
	test_resync_messages();
	test_all_places();
	has_no_pool = true;
	test_many_pages();
	return tap_done();
}
