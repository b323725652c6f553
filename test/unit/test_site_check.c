/* SPDX-License-Identifier: GPL-2.0-only */
/* test_site_check.c - which answers of the other nodes stop a start in one site. */
#include <poll.h>
#include <string.h>

#include "test/lib/tap.h"

static uint64_t now_ms;

#define poll(fds, count, ms)	(now_ms += (ms))
#define cm_clock_ms		fake_clock_ms
#define leg_view_read		fake_view_read
#define metadata_peers_ask	fake_peers_ask
#define mir_sub_is_complete	fake_is_complete
#include "daemons/clvmd/transaction/site_check.c"

static const char *rounds;

uint64_t cm_clock_ms(void)
{
	return now_ms;
}

void leg_view_read(const struct mir *mir, struct leg_view *view)
{
	(void)mir;
	memset(view, 0, sizeof(*view));
}

bool mir_sub_is_complete(const struct mir_sub *sub)
{
	(void)sub;
	return false;
}

/* A node is (b)usy, or sees the (s)ame site, the (o)ther one or (a)ll. The last round repeats. */
int metadata_peers_ask(const struct metadata_view *view, struct metadata_peers *peers,
		       struct cm_errmsg *err)
{
	(void)view;
	(void)err;
	peers->count = (uint32_t)strcspn(rounds, " ");
	for (uint32_t i = 0; i < peers->count; i++)
		peers->voter[i] = (struct commit_voter){
			.is_member = true, .has_clvmd = true, .error = { rounds[i] == 'b' },
			.sees_ours = strchr("sa", rounds[i]), .sees_more = strchr("oa", rounds[i]),
		};
	if (rounds[peers->count])
		rounds += peers->count + 1;
	return 0;
}

static int check(const char *answers)
{
	static const char *no_tags[1];
	struct mir mir = { .vg_name = "vg", .lv_name = "lv", .leg_count = 2, .tag = no_tags };
	struct cm_errmsg err;

	rounds = answers;
	now_ms = 0;
	return site_check(NULL, &mir, true, &err);
}

int main(void)
{
	IS_INT(check("sa"), 0, "a lost array or path is no split");
	IS_INT(now_ms, 0, "and causes no wait");
	IS_INT(check("so"), -EXDEV, "a node that sees only the other site stops the start");
	IS_INT(check("sb sb so"), -EXDEV, "also if it is busy at first");
	IS_INT(check("bo sb"), -EXDEV, "or would be busy when asked again");
	IS_INT(check("sb"), 0, "a silent node does not stop it");
	IS_INT(now_ms, ASK_MS, "after a limited wait");
	return tap_done();
}
