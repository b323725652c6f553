/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_verdict.c - what check has found, and --repair.
 *
 * A resync copies from the first leg, whatever is on it. So a region is not given to it where the
 * first leg cannot be read, which would fail the mirror's only whole leg, or is outvoted; nor where
 * it differs from a leg while another, which would have a vote, cannot be read.
 */
#include <errno.h>
#include <inttypes.h>
#include <poll.h>

#include "base/clock.h"
#include "lib/mirror/vote.h"
#include "tools/ctl/ctl_check.h"

#define LINES_MAX	20u	/* on a terminal */

static bool is_bad(const struct compare_suspect *suspect)
{
	return suspect->verdict == COMPARE_DIFFER || suspect->verdict == COMPARE_UNREADABLE;
}

static bool is_mendable(const struct compare_suspect *suspect)
{
	if (suspect->verdict == COMPARE_UNREADABLE)
		return !(suspect->unread & 1) && !suspect->legs;
	return suspect->verdict == COMPARE_DIFFER && !suspect->is_outvoted;
}

static bool is_mendable_from_named(const struct compare_suspect *suspect)
{
	return is_bad(suspect) && !(suspect->unread & 1);
}

typedef bool suspect_test_fn(const struct compare_suspect *suspect);

static suspect_test_fn *mendable_test(const struct check *check)
{
	return check->compare.trusts_first ? is_mendable_from_named : is_mendable;
}

static void suspect_print(const struct check *check, const struct compare_suspect *suspect)
{
	const struct report_mirror *mirror = check->mirror;
	char legs[REPORT_LEGS_MAX * (REPORT_NAME_BYTES + 2)];
	size_t len = 0;

	for (uint32_t i = 0; i < mirror->leg_count; i++)
		if ((suspect->unread ? suspect->unread : suspect->legs) >> i & 1)
			len += (size_t)snprintf(legs + len, sizeof(legs) - len, "%s%s",
						len ? ", " : "", mirror->leg[i].name);
	if (suspect->verdict == COMPARE_UNREADABLE)
		printf("region %u: cannot be read on %s%s\n", suspect->region_nr, legs,
		       suspect->legs ? ", and what can be read differs" : "");
	else if (suspect->is_outvoted)
		printf("region %u: at byte %" PRIu64 " %s differs from other legs, which agree\n",
		       suspect->region_nr, suspect->off, mirror->leg[0].name);
	else
		printf("region %u: at byte %" PRIu64 " %s differs from %s\n", suspect->region_nr,
		       suspect->off, legs, mirror->leg[0].name);
}

/* ---- repair ---- */

/* Until cmirrord has heard its own message: then all members have it. */
static int batch_send(struct check *check, const char *request, struct cm_errmsg *err)
{
	uint64_t end_ms = cm_clock_ms() + (uint64_t)check->call->timeout_s * 1000;
	struct reply reply = {.count = 0};
	int r = check_ask(check, request, &reply, err);
	bool is_sent = true;

	for (reply_free(&reply); !r && is_sent; reply_free(&reply)) {
		(void)poll(NULL, 0, 10);
		r = check_ask(check, "levels", &reply, err);
		is_sent = !r && reply.count > 1 && object_number(&reply.object[1], "suspect_sent");
		if (is_sent && cm_clock_ms() > end_ms) {
			cm_err_set(err, "the cluster has not confirmed the repair yet: check it "
				   "again");
			r = -ETIMEDOUT;
		}
	}
	return r;
}

/* Until the regions are copied, another order of the legs would reverse the repair. */
static int copy_await(struct check *check, struct cm_errmsg *err)
{
	for (;;) {
		const struct report_mirror *now;
		int r = check_look(check, true, err);

		if (r)
			return r;
		now = report_mirror_find(&check->now, check->mirror->uuid);
		if (!report_left_bytes(now) || now->is_paused ||
		    now->leg_count != check->mirror->leg_count)
			return 0;
		(void)poll(NULL, 0, COMPARE_ROUND_MS);
	}
}

static int repair(struct check *check, size_t mendable, struct cm_errmsg *err)
{
	const struct report_mirror *now = report_mirror_find(&check->now, check->mirror->uuid);
	uint64_t life = check->now.life;
	bool is_paused = now->is_paused;
	char request[COMPARE_REQUEST_BYTES];
	size_t at = 0;
	int r = 0;

	while (!r && compare_resync_request(&check->compare, mendable_test(check), &at, request))
		r = batch_send(check, request, err);
	if (!r)
		r = check_look(check, false, err);
	if (!r && check->now.life != life) {
		cm_err_set(err, "cmirrord was restarted during the repair: check it again");
		r = -ESTALE;
	}
	if (!r)
		screen_note(&check->call->screen, 0, INK_PLAIN,
			    "%zu marked out of sync, to be copied from %s%s.", mendable,
			    check->mirror->leg[0].name, is_paused ? " when the pause has ended" :
			    "");
	return r || !check->call->from ? r : copy_await(check, err);
}

/* ---- the sum ---- */

struct sum {
	size_t of[COMPARE_EXCUSED + 1];
	size_t bad, mendable, outvoted;
	bool are_others_unread;	/* legs but the first */
};

static struct sum suspects_print(const struct check *check)
{
	bool is_cut = check->call->screen.is_terminal;
	struct sum sum = {.bad = 0};

	for (size_t i = 0; i < check->compare.count; i++) {
		const struct compare_suspect *suspect = &check->compare.suspect[i];

		sum.of[suspect->verdict]++;
		sum.are_others_unread |= suspect->unread >> 1;
		sum.mendable += mendable_test(check)(suspect);
		sum.outvoted += vote_is_needed(suspect);
		if (is_bad(suspect) && (sum.bad++ < LINES_MAX || !is_cut))
			suspect_print(check, suspect);
	}
	if (is_cut && sum.bad > LINES_MAX)
		printf("and %zu more; redirect the output to see all\n", sum.bad - LINES_MAX);
	return sum;
}

static void rest_advise(const struct check *check, const struct sum *sum)
{
	const struct report_leg *first = check->mirror->leg;

	screen_note(&check->call->screen, 0, INK_BUSY,
		    "No copy from %s (%s) can repair %zu of them. %s",
		    first->name, *first->disks ? first->disks : "the first leg",
		    sum->bad - sum->mendable,
		    sum->mendable ? "Remove no leg until the other regions are repaired, and then "
				    "check again." :
		    sum->are_others_unread ? "Other legs are damaged too: do not remove any." :
		    sum->outvoted ? "Remove no leg until they are repaired." :
		    "That leg is the bad one: replace it with lvconvert --replace.");
}

static void sum_print(const struct check *check, const struct sum *sum)
{
	const struct screen *screen = &check->call->screen;
	const struct report_mirror *mirror = check->mirror;
	char unread[64] = "";

	if (sum->of[COMPARE_UNREADABLE])
		(void)snprintf(unread, sizeof(unread), ", %zu cannot be read",
			       sum->of[COMPARE_UNREADABLE]);
	screen_note(screen, 0, sum->bad ? INK_BAD : sum->of[COMPARE_OPEN] ? INK_BUSY : INK_GOOD,
		    "%s: %u legs of %s compared: %zu of %" PRIu64 " regions differ%s.",
		    mirror->name,
		    mirror->leg_count, size_text(mirror->size_bytes).text, sum->of[COMPARE_DIFFER],
		    mirror->region_count, unread);
	if (sum->of[COMPARE_EXCUSED])
		printf("%zu more are out of sync, and will be copied anyway.\n",
		       sum->of[COMPARE_EXCUSED]);
	if (sum->of[COMPARE_OPEN])
		printf("%zu more were written continuously, and could not be compared.\n",
		       sum->of[COMPARE_OPEN]);
	if (sum->mendable && !check->call->repairs)
		screen_note(screen, 0, INK_PLAIN, "Nothing was changed. --repair would copy %zu "
			    "from %s, right or wrong; add --from PV to name the good leg. "
			    "What was discarded, or never written since "
			    "--nosync, may differ without harm.", sum->mendable,
			    mirror->leg[0].name);
	if (sum->bad > sum->mendable)
		rest_advise(check, sum);
	if (sum->outvoted)
		screen_note(screen, 0, INK_PLAIN, "%s", check->call->repairs ?
			    "Name the good leg with --repair --from PV." :
			    "--repair would follow the majority of the legs.");
}

int check_conclude(struct check *check, struct cm_errmsg *err)
{
	struct sum sum = suspects_print(check);
	int r;

	sum_print(check, &sum);
	if (!check->call->repairs || !sum.mendable)
		return sum.bad ? EXIT_DIFFER : EXIT_OK;
	r = repair(check, sum.mendable, err);
	return r ? r : sum.bad > sum.mendable ? EXIT_DIFFER : EXIT_OK;
}
