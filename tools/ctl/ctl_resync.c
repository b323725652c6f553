/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_resync.c - resync start, pause, resume and rate: of the mirrors named, on all nodes. */
#include "tools/common/cmlvm_ask.h"
#include "tools/ctl/ctl_command.h"
#include "tools/ctl/ctl_source.h"

enum wish { WISH_PAUSE, WISH_RESUME, WISH_RATE };

static void done_say(const struct call *call, const struct report_mirror *mirror, enum wish wish)
{
	if (wish == WISH_RATE && call->rate_bytes_s)
		printf("%s: resync is limited to %s/s, all nodes together.\n", mirror->name,
		       size_text(call->rate_bytes_s / 1024 * 1024).text);
	else if (wish == WISH_RATE)
		printf("%s: resync is not limited.\n", mirror->name);
	else if (wish == WISH_RESUME)
		printf("%s: resync is not paused.\n", mirror->name);
	else
		screen_note(&call->screen, 0, INK_PLAIN, "%s: resync is paused on all nodes, even "
			    "after a node failure, until: cmirrorctl resync resume %s",
			    mirror->name, mirror->name);
	if (wish == WISH_PAUSE && report_left_bytes(mirror))
		screen_note(&call->screen, 0, INK_BUSY, "%s of it remain without redundancy.",
			    size_text(report_left_bytes(mirror)).text);
}

/* All are tried, whatever becomes of one. */
static int wish_run(const struct call *call, enum wish wish, struct cm_errmsg *err)
{
	struct report_ask ask = {.socket = call->socket, .timeout_s = call->timeout_s};
	REPORT_AUTO report = {};
	int r = call_report(call, NULL, &report, err), code = EXIT_OK;

	if (r)
		return r;
	for (uint32_t i = 0; i < report.mirror_count; i++) {
		const struct report_mirror *mirror = &report.mirror[i];

		r = wish == WISH_RATE ? report_limit(&ask, mirror->uuid, call->rate_bytes_s, err) :
					report_pause(&ask, mirror->uuid, wish == WISH_PAUSE, err);
		if (!r) {
			done_say(call, mirror, wish);
			continue;
		}
		fprintf(stderr, "cmirrorctl: %s: %s\n", mirror->name, call_error(r, err));
		code = EXIT_FAILED;
	}
	if (!report.mirror_count)
		printf("No clustered mirror is active on this node.\n");
	return code;
}

int verb_pause(const struct call *call, struct cm_errmsg *err)
{
	return wish_run(call, WISH_PAUSE, err);
}

int verb_resume(const struct call *call, struct cm_errmsg *err)
{
	return wish_run(call, WISH_RESUME, err);
}

int verb_rate(const struct call *call, struct cm_errmsg *err)
{
	return wish_run(call, WISH_RATE, err);
}

static bool resync_start(const struct call *call, const char *name, struct cm_errmsg *err)
{
	MIR_AUTO *mir = NULL;
	ARGS_AUTO command = args_of("lvchange", "--yes", "--resync", name);
	bool is_started;

	cm_err_set(err, "nothing was copied");
	if (!call->is_confirmed &&
	    !ask_yes("Overwrite the other legs of %s with the leg on %s", name, call->from))
		return false;
	if (source_prepare(call, name, &mir, err))
		return false;
	is_started = command_run(&command);
	if (is_started)
		printf("%s: all regions are copied from %s while the mirror is active.\n", name,
		       mir->leg->lv_name);
	else
		cm_err_set(err, "the resync has not started");
	return is_started;
}

int verb_resync_start(const struct call *call, struct cm_errmsg *err)
{
	int code = EXIT_OK;

	for (char **name = call->names; *name; name++) {
		if (resync_start(call, name_as_lv(*name).text, err))
			continue;
		fprintf(stderr, "cmirrorctl: %s: %s\n", *name, err->text);
		code = EXIT_FAILED;
	}
	return code;
}
