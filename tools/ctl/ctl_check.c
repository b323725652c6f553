/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_check.c - check: reads each leg by itself, never the mirror, which would choose one.
 *
 * A leg is open for one read at a time, or nobody could take it out (hazard D6). Its number may be
 * another device's then; so nothing is believed before the table is seen to be the same still.
 */
#include "tools/ctl/ctl_check.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/activate/real_layer.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/scrub_cluster.h"
#include "lib/daemon/temporary.h"
#include "lib/mirror/store_read.h"
#include "lib/mirror/vote.h"
#include "lib/store/bdev.h"
#include "tools/ctl/ctl_inventory.h"
#include "tools/ctl/ctl_source.h"

#define CHANGE_S	600
#define LOOK_MS		1000u
#define STRICT_TRIES	50u	/* a fifth of a second apart: a table is suspended for a moment */
#define WINDOW		16384u	/* regions of which cmirrord is asked at a time */

/* Before @len_bytes more are read of the first leg. */
static void pace_keep(struct check *check, size_t len_bytes)
{
	uint64_t rate = check->call->rate_bytes_s, ms = cm_clock_ms() - check->begun_ms;

	if (rate && check->read_bytes * 1000 / rate > ms)
		(void)poll(NULL, 0, (int)(check->read_bytes * 1000 / rate - ms));
	check->read_bytes += len_bytes;
}

static int leg_read(void *ctx, uint32_t nr, uint64_t off, uint8_t *buf, size_t len_bytes)
{
	struct check *check = ctx;
	const struct report_leg *leg = &check->mirror->leg[nr];
	char dev[24];
	int fd, r;

	if (!nr)
		pace_keep(check, len_bytes);
	(void)snprintf(dev, sizeof(dev), "%u:%u", leg->major, leg->minor);
	r = bdev_open(dev, O_RDONLY | O_DIRECT, &fd, NULL);
	if (r)
		return r;
	r = pread(fd, buf, len_bytes, (off_t)off) == (ssize_t)len_bytes ? 0 : -EIO;
	(void)close(fd);
	if (check->store)	/* the rest of the header's chunk is never written */
		store_mask_unused(check->store, check->compare.size_bytes, off, buf, len_bytes);
	return r;
}

/* The out-of-sync bitmap covers all that the other legs lack, but not all that these lack. */
static bool is_skipped(const struct report_leg *leg)
{
	return report_leg_is_out(leg) || leg->is_joining;
}

void check_legs_choose(const struct report_mirror *mirror, struct report_mirror *chosen)
{
	uint32_t source = leg_next(report_legs_in(mirror, LEG_CURRENT), 0);

	*chosen = *mirror;
	chosen->leg_count = chosen->log_copy_count = 0;
	if (source >= mirror->leg_count)
		return;
	chosen->leg[chosen->leg_count++] = mirror->leg[source];
	for (uint32_t i = 0; i < mirror->leg_count; i++)
		if (i != source && !is_skipped(&mirror->leg[i]))
			chosen->leg[chosen->leg_count++] = mirror->leg[i];
}

/* @was has the chosen legs, @mirror all. 0; -EAGAIN: not known now; -ESTALE. */
static int is_same(const struct report_mirror *was, const struct report_mirror *mirror,
		   struct cm_errmsg *err)
{
	struct report_mirror chosen, *now = &chosen;
	bool is_changed;

	cm_err_set(err, "it is not active here any more");
	if (!mirror)
		return -ESTALE;
	check_legs_choose(mirror, now);
	cm_err_set(err, "a leg has failed: repair that first");
	if (now->health == REPORT_HEALTH_LEG_FAILED && now->leg_count < 2)
		return -ESTALE;
	cm_err_set(err, "it is suspended, or being activated: try again");
	if (!now->size_bytes || !now->is_sync_known || !now->has_leg_states)
		return -EAGAIN;
	cm_err_set(err, "only one leg is in use, so there is nothing to compare");
	if (now->leg_count < 2)
		return -ESTALE;
	cm_err_set(err, "its legs begin at an offset, unlike those of an LVM mirror");
	if (now->has_offsets)
		return -ESTALE;
	is_changed = now->leg_count != was->leg_count || now->size_bytes != was->size_bytes ||
		     now->region_bytes != was->region_bytes;
	for (uint32_t i = 0; !is_changed && i < now->leg_count; i++)
		is_changed = now->leg[i].major != was->leg[i].major ||
			     now->leg[i].minor != was->leg[i].minor;
	cm_err_set(err, "it was changed meanwhile: check it again");
	return is_changed ? -ESTALE : 0;
}

int check_look(struct check *check, bool is_strict, struct cm_errmsg *err)
{
	struct report_ask ask = {check->call->socket, check->call->timeout_s, .last = &check->now};
	struct report report;
	int r;

	for (unsigned int tries = 1;; tries++) {
		r = report_get(&ask, &report, err);
		if (r)
			return r;
		report_free(&check->now);
		check->now = report;
		check->looked_ms = cm_clock_ms();
		r = is_same(check->mirror, report_mirror_find(&report, check->mirror->uuid), err);
		if (r != -EAGAIN || tries == STRICT_TRIES)
			return r;
		if (!is_strict)
			return 0;
		(void)poll(NULL, 0, 200);
	}
}

static int look_if_due(struct check *check, struct cm_errmsg *err)
{
	return cm_clock_ms() >= check->looked_ms + LOOK_MS ? check_look(check, false, err) : 0;
}

int check_ask(const struct check *check, const char *request, struct reply *reply,
	      struct cm_errmsg *err)
{
	char line[CTL_REQ_MAX];

	(void)snprintf(line, sizeof(line), "%s", request);
	CM_ASSERT(!ctl_req_add(line, sizeof(line), "uuid", check->mirror->uuid));
	return reply_ask(reply, check->call->socket, line, check->call->timeout_s, err);
}

/* ---- the first pass ---- */

static void bar_show(const struct check *check)
{
	const struct compare *compare = &check->compare;
	uint64_t bytes_s = compare->done_bytes * 1000 / (cm_clock_ms() - check->begun_ms + 1);
	struct screen screen = check->call->screen;
	int name_len = (int)strnlen(check->mirror->name, screen.columns / 4);

	screen.out = stderr;
	fprintf(stderr, "\r%.*s ", name_len, check->mirror->name);
	screen_bar(&screen, screen.columns > 80 ? 40 : screen.columns / 4, compare->done_bytes,
		   compare->size_bytes);
	fprintf(stderr, " %3u%%", (unsigned int)(compare->done_bytes * 100 / compare->size_bytes));
	if (bytes_s && screen.columns >= 80)
		fprintf(stderr, "  %s/s, %s left", size_text(bytes_s).text,
			time_text((compare->size_bytes - compare->done_bytes) / bytes_s).text);
	fputs("\033[K", stderr);
}

static int pass_run(struct check *check, struct cm_errmsg *err)
{
	struct compare *compare = &check->compare;
	uint64_t shown_ms = 0;
	uint32_t leg;
	int r = 0;

	while (!r && compare->done_bytes < compare->size_bytes) {
		if (check->shows_bar && cm_clock_ms() >= shown_ms + 200) {
			shown_ms = cm_clock_ms();
			bar_show(check);
		}
		r = compare_next(compare, &leg);
		if (r == -EIO && !check_look(check, false, err))
			cm_err_set(err, "leg %s cannot be read any more, at %s: replace it",
				   check->mirror->leg[leg].name,
				   size_text(compare->done_bytes).text);
		else if (r == -ENOMEM)
			cm_err_set(err, "no memory");
		else if (!r)
			r = look_if_due(check, err);
	}
	return r;
}

/* ---- the suspects ---- */

/* Those within WINDOW of suspect *@at, which goes on behind them. */
static int window_excuse(struct check *check, size_t *at, struct cm_errmsg *err)
{
	struct compare_suspect *suspect = check->compare.suspect;
	uint32_t first = suspect[*at].region_nr, nr, oos_count;
	REPLY_AUTO reply = {};
	bool is_oos[WINDOW] = {false};
	char request[64];
	int r;

	(void)snprintf(request, sizeof(request), "map first=%u step=1 cells=%u", first, WINDOW);
	r = check_ask(check, request, &reply, err);
	for (size_t i = 0; !r && reply.count && i < reply.object->count; i++)
		if (!strcmp(reply.object->pair[i].key, "cell") &&
		    sscanf(reply.object->pair[i].value, "%9u %9u", &nr, &oos_count) == 2)
			is_oos[nr % WINDOW] = oos_count;
	for (; *at < check->compare.count && suspect[*at].region_nr - first < WINDOW; ++*at)
		if (is_oos[suspect[*at].region_nr - first] &&
		    (suspect[*at].verdict == COMPARE_OPEN ||
		     suspect[*at].verdict == COMPARE_DIFFER))
			suspect[*at].verdict = COMPARE_EXCUSED;
	return r;
}

/* What is out of sync may differ. */
static int excuse(struct check *check, struct cm_errmsg *err)
{
	int r = check_look(check, true, err);

	for (size_t at = 0; !r && at < check->compare.count;)
		r = window_excuse(check, &at, err);
	return r;
}

static int rounds_run(struct check *check, struct cm_errmsg *err)
{
	struct compare *compare = &check->compare;
	bool is_any = true;
	int r = 0;

	for (unsigned int round = 0; is_any && round < COMPARE_ROUNDS_MAX; round++) {
		is_any = false;
		for (size_t i = 0; !r && i < compare->count; i++) {
			if (compare->suspect[i].verdict != COMPARE_OPEN)
				continue;
			if (!is_any)
				(void)poll(NULL, 0, COMPARE_ROUND_MS);
			is_any = true;
			compare_again(compare, &compare->suspect[i]);
			r = look_if_due(check, err);
		}
	}
	return r;
}

/* A resync cannot repair the first leg, so clvmd rewrites the sectors in which it is outvoted. */
static int outvoted_repair(struct check *check, struct cm_errmsg *err)
{
	struct name_lv vg = name_as_lv(check->mirror->name);
	char request[VOTE_REQUEST_BYTES], *lv = strchr(vg.text, '/');
	uint64_t at_sect = 0;
	size_t count = 0;
	int r = 0;

	if (!lv)	/* a table that was loaded by hand */
		return 0;
	*lv++ = '\0';
	while (!r && vote_request(&check->compare, vg.text, lv, &at_sect, request))
		r = ctl_client_call(CLVMD_SOCKET, request, CHANGE_S, NULL, NULL, err);
	if (r)
		fprintf(stderr, "cmirrorctl: clvmd cannot repair from the majority: %s\n",
			err->text);
	COMPARE_EACH(suspect, &check->compare) {
		if (!vote_is_needed(suspect))
			continue;
		compare_region(&check->compare, suspect);
		count += !suspect->is_outvoted;
	}
	if (count)
		printf("%zu repaired from the majority of the legs.\n", count);
	return rounds_run(check, err);
}

/* Before a repair removes the evidence. */
static int snapshots_tag(const struct check *check, struct cm_errmsg *err)
{
	const char *dm_name = check->mirror->dm_name;
	struct scrub_mirror mirror;
	bool differs = false;

	COMPARE_EACH(suspect, &check->compare)
		differs |= suspect->verdict == COMPARE_DIFFER;
	if (!differs || !dm_name[real_layer_top_len(dm_name)] ||
	    !scrub_mirror_find(check->mirror->name, &mirror))
		return 0;
	return source_identify(check->mirror->name, &mirror, err) ?:
	       scrub_suspects_send(mirror.name, mirror.dm_uuid, SCRUB_SUSPECTS_TAG, err);
}

/* A store's legs are equal only where it is in use. */
static int store_limit(struct check *check, struct inventory *inventory, struct cm_errmsg *err)
{
	int r;

	if (!real_layer_is_store(check->mirror->dm_name))
		return 0;
	r = inventory_add_vg(inventory, name_as_vg(check->mirror->name).text, err);
	INVENTORY_EACH(mirror, inventory->mirrors)
		if (!strcmp(mirror->name, check->mirror->name))
			check->store = mirror->mir;
	if (check->store)
		check->compare.size_bytes = store_used_bytes(check->store);
	return r;
}

/* @source: the leg that --from names, or NULL. */
static int mirror_check(const struct call *call, const struct report_mirror *mirror,
			const char *source, struct cm_errmsg *err)
{
	INVENTORY_AUTO inventory = {};
	struct scrub_mirror scrubbed;
	struct report_mirror chosen;
	struct check check = {
		.call = call, .mirror = &chosen, .begun_ms = cm_clock_ms(),
		.compare = {0, mirror->size_bytes, mirror->region_bytes, leg_read, .ctx = &check},
		.shows_bar = call->screen.is_terminal && isatty(STDERR_FILENO),
	};
	int r;

	check_legs_choose(mirror, &chosen);
	check.compare.leg_count = chosen.leg_count;
	check.compare.trusts_first = source;
	r = is_same(&chosen, mirror, err) ?: store_limit(&check, &inventory, err);
	if (!r && source && strcmp(source, chosen.leg->name) != 0) {
		cm_err_set(err, "%s is no longer the first current leg", source);
		r = -ESTALE;
	}
	for (uint32_t i = 0; !r && i < mirror->leg_count; i++)
		if (is_skipped(&mirror->leg[i]))
			printf("%s: skipping %s (%s).\n", mirror->name, mirror->leg[i].name,
			       report_leg_state_word(&mirror->leg[i]));
	if (!r)
		r = pass_run(&check, err);
	if (check.shows_bar)
		fputs("\r\033[K", stderr);
	if (!r)
		r = excuse(&check, err);
	if (!r)
		r = rounds_run(&check, err);
	if (!r && call->repairs)
		r = snapshots_tag(&check, err) ?: outvoted_repair(&check, err);
	if (!r)
		r = excuse(&check, err);
	if (!r)
		r = check_conclude(&check, err);
	if (!r && chosen.leg_count == mirror->leg_count && !report_left_bytes(mirror) &&
	    scrub_mirror_find(mirror->name, &scrubbed))
		scrub_note_repair(scrubbed.name, scrubbed.dm_uuid);
	compare_free(&check.compare);
	report_free(&check.now);
	return r;
}

static int active_check(const struct call *call, const char *source, struct cm_errmsg *err)
{
	REPORT_AUTO report = {};

	return call_report_settled(call, &report, err) ?:
	       mirror_check(call, report.mirror, source, err);
}

/* clvmd ends a temporary activation once the regions are copied. */
static int named_repair(const struct call *call, struct cm_errmsg *err)
{
	MIR_AUTO *mir = NULL;
	int lease, r = source_prepare(call, *call->names, &mir, err);

	if (r)
		return r;
	r = temporary_activate_leased(mir->vg_name, mir->top_name, mir->top_dm_uuid, &lease, err);
	if (!r)
		r = active_check(call, mir->leg->lv_name, err);
	(void)close(lease);
	return r;
}

/* Each is looked up when its turn has come, which may be hours later. */
int verb_check(const struct call *call, struct cm_errmsg *err)
{
	struct report report = {.mirror_count = 0};
	int r = call->from ? 0 : call_report(call, NULL, &report, err), code = EXIT_OK;

	if (r)
		return r;
	report_free(&report);
	for (char **name = call->names; *name; name++) {
		struct call one = *call;

		one.names = (char *[]){*name, NULL};
		r = call->from ? named_repair(&one, err) : active_check(&one, NULL, err);
		(void)fflush(stdout);
		if (r < 0)
			fprintf(stderr, "cmirrorctl: check of %s: %s\n", *name, call_error(r, err));
		if (r && code != EXIT_DIFFER)
			code = r < 0 ? EXIT_FAILED : r;
	}
	return code;
}
