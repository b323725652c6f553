/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * Loads of a table that are given up behind their CTR, or only slow (daemons/cmirrord/phantom.c).
 * A real kernel gives one up in test/shell/131-killed-in-load.sh; it cannot be made that slow.
 */
#include <errno.h>
#include <stdio.h>

#include "test/hub/world.h"
#include "test/lib/tap.h"

#define WAIT_STEPS	200u
#define STEP_MS		50u
#define LONGER_MS	2000u	/* than cmirrord waits for a load */

static int ask(uint64_t luid, uint32_t type)
{
	struct kabi_req req;

	fk_fill(node[0].fk, &req, type);
	req.luid = luid;
	if (type == KABI_CTR)
		snprintf(req.args, sizeof(req.args), "%s nosync", mirror.args);
	return fk_ask_once(node[0].fk, &req, NULL);
}

static struct node_status status_now(void)
{
	struct node_status status;

	return node_status(&node[0], &status) ? (struct node_status){.state = "no daemon"} : status;
}

static bool log_closes(void)
{
	for (uint32_t i = 0; i < WAIT_STEPS && status_now().state[0]; i++)
		fk_pause_ms(STEP_MS);
	return !status_now().state[0];
}

static void given_up(void)
{
	OK(!ask(1, KABI_CTR) && !ask(2, KABI_CTR), "two loads begin");
	OK(log_closes(), "and are forgotten");
	IS_INT(ask(2, KABI_DTR), 0, "one fails later, with a DTR");
	IS_INT(ask(2, KABI_GET_SYNC_COUNT), -ESRCH, "then nothing is kept of it");
}

static void made(void)
{
	OK(!ask(1, KABI_CTR) && !ask(1, KABI_GET_SYNC_COUNT), "a table gets a phantom's address");
	fk_pause_ms(LONGER_MS);
	IS_STR(status_now().state, "idle", "it is kept, though nobody resumes it");
	OK(!ask(1, KABI_DTR) && log_closes(), "until its DTR");
}

static void slow(void)
{
	OK(!ask(3, KABI_CTR) && log_closes(), "a slow load is forgotten");
	IS_INT(ask(3, KABI_GET_SYNC_COUNT), 0, "it ends, and needs no replay");
	fk_pause_ms(LONGER_MS);
	IS_STR(status_now().state, "idle", "it is in no doubt any more");
	IS_INT(ask(3, KABI_RESUME), 0, "it is resumed");
	IS_U64(status_now().in_sync_count, FK_REGIONS, "and its nosync counts");
	OK(!ask(3, KABI_PRESUSPEND) && !ask(3, KABI_POSTSUSPEND) && !ask(3, KABI_DTR), "it goes");
}

int main(void)
{
	if (!world_start())
		return tap_done();
	if (world_settle("three daemons, no mirror")) {
		given_up();
		made();
		slow();
	}
	return world_end(true);
}
