/* SPDX-License-Identifier: GPL-2.0-only */
#include "daemons/clvmd/host_services.h"

#include <glob.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/err.h"
#include "daemons/clvmd/move_kind.h"
#include "lib/daemon/csnapd_ctl.h"
#include "lib/daemon/lg.h"

#define RESTART_MS 5000U

static void on_line(void *ctx, char *line)
{
	(void)ctx;
	if (!strncmp(line, "log ", 4))
		lg_warn("%s", line + 4);
}

static void on_end(void *ctx)
{
	(void)ctx;
}

static void keep_running(struct child *child, struct loop *loop, const char *verb, const char *arg)
{
	const char *const args[] = { verb, arg, NULL };
	int r = child_is_running(child) ? 0 : child_start(child, loop, args, on_line, on_end, NULL);

	if (r)
		lg_warn("cannot start the %s worker: %s", verb, cm_strerror(r));
}

static bool has_snapshots(void)
{
	glob_t records;

	if (glob(CSNAPD_RECORD_DIR "/*", GLOB_NOSORT, NULL, &records))
		return false;
	globfree(&records);
	return true;
}

void services_tick(struct services *services, struct loop *loop, uint64_t now_ms)
{
	char timeout[32];

	if (now_ms < services->check_at_ms)
		return;
	services->check_at_ms = now_ms + RESTART_MS;
	keep_running(&services->marks, loop, "marks-watch", NULL);
	keep_running(&services->metadata, loop, "metadata-watch", NULL);
	if (move_watch_is_needed())
		keep_running(&services->moves, loop, "move-watch", NULL);
	if (has_snapshots()) {
		keep_running(&services->origins, loop, "origins", NULL);
		keep_running(&services->autoextend, loop, "autoextend", NULL);
	}
	(void)snprintf(timeout, sizeof(timeout), "words=%u", services->no_path_timeout_s);
	if (services->no_path_timeout_s || !access(NO_PATH_DIR, F_OK))
		keep_running(&services->no_path, loop, "no-path", timeout);
}
