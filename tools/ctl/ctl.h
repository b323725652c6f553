/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl.h - the parts of cmirrorctl. ctl.c reads the arguments and calls a verb; a verb
 * gets a struct report (lib/report), and hands it to what prints, which asks nobody.
 *
 *	ctl_verbs.h	the table of commands, and the help and completion from it
 *	ctl_show.c	the verbs that show and end; ctl_live.c watch and top
 *	ctl_resync.c	resync; ctl_check.c check; ../doctor doctor
 *	ctl_acknowledge.c	confirm-off and dismiss
 *	ctl_leg.c	leg offline and online; ctl_replace.c; ctl_force_activate.c; ctl_health.c
 *	ctl_screen.h	colours, widths, sizes and times in words
 *	ctl_map.h	the picture of a mirror
 */
#ifndef CM_TOOLS_CTL_H
#define CM_TOOLS_CTL_H

#include "lib/report/report.h"
#include "tools/common/ctl_screen.h"

enum exit_code { EXIT_OK = 0, EXIT_FAILED = 1, EXIT_USAGE = 2, EXIT_DIFFER = 3, EXIT_AT_RISK = 3,
		 EXIT_PARTIAL = 3 };
/* The exit codes of health. */
enum plugin_state { PLUGIN_OK, PLUGIN_WARNING, PLUGIN_CRITICAL, PLUGIN_UNKNOWN };

/* The command line. */
struct call {
	const char *verb;
	char **names;		/* of mirrors, then NULL */
	const char *socket;	/* of cmirrord */
	int timeout_s;		/* for each of its answers */
	int kernel_wait_ms;	/* as in struct report_ask */
	struct screen screen;
	bool as_json, as_metrics, repairs, shows_alarms, overwrites, is_confirmed;
	const char *devices;		/* of leg: PVs or sub-LVs, with commas between */
	const char *from;		/* the PV of the good leg, or NULL */
	bool sets_fence;
	uint32_t fence_after_s;
	bool sets_deadline;
	uint32_t io_deadline_s;
	const char *activation, *copy_buffers, *snapshot_mirrors, *thin;	/* of policy */
	unsigned int mirrors;
	bool sets_mirrors, applies;
	bool prefers, removes;
	bool is_dry_run, erases;	/* of setup */
	const char *lockspace;		/* of region create, or NULL */
	bool is_cluster_wide, shows_all;
	const char *svg, *output;	/* files, or NULL */
	bool is_local;			/* of report */
	unsigned int report_timeout_s;	/* 0 = the default */
	bool waits;			/* for the end of a scrub */
	unsigned int older_than_days;	/* of scrub start; 0 = all */
	uint64_t rate_bytes_s;		/* 0 = no limit */
	unsigned int interval_ms, count;	/* of frames; 0 = without end */
};

/*
 * ---- verbs ----
 * Each returns an exit code that it has explained; or negative errno with @err.
 */
typedef int verb_fn(const struct call *call, struct cm_errmsg *err);
verb_fn verb_status, verb_stats, verb_raw, verb_map, verb_watch, verb_top, verb_cluster;
verb_fn verb_notify_monitor, verb_notify_status, verb_notify_test, verb_report;
verb_fn verb_resync_start;
verb_fn verb_pause, verb_resume, verb_rate, verb_check, verb_confirm_off, verb_dismiss;
verb_fn verb_health, verb_leg_offline, verb_leg_online, verb_force_activate, verb_force_metadata;
verb_fn verb_accept_pv, verb_accept_risk, verb_domain, verb_what_if, verb_snapshot_sets;
verb_fn verb_setup, verb_setup_luns, verb_setup_fence_test, verb_setup_facts;
verb_fn verb_setup_show, verb_setup_take_down, verb_force_quorum;
verb_fn verb_replace, verb_rescue, verb_rescue_overlay, verb_rescue_stop, verb_rescue_convert;
/* With a @pv of "", the newest visible copy is chosen, but a fork is not resolved. */
int metadata_force(const char *vg, const char *pv, struct cm_errmsg *said);

/* ---- ctl_leg.c ---- */

enum leg_request { LEG_REQUEST_OFFLINE, LEG_REQUEST_ONLINE, LEG_REQUEST_OVERWRITE };
/* Why @request for the mask @legs is refused (a static text), or NULL. */
const char *leg_change_obstacle(const struct report_mirror *mirror, uint32_t legs,
				enum leg_request request);

/* ---- ctl_name.c ---- */

/*
 * The log's uuid from what a person types: VG/LV, /dev/VG/LV, the name of a device-mapper device,
 * or the uuid itself (taken as it is when no device has that name). Returns 0, or -ENOENT, -EINVAL,
 * -EMEDIUMTYPE with @err.
 */
int name_resolve(const char *name, char *uuid, size_t size, struct cm_errmsg *err) CM_MUST_CHECK;
/* VG/LV from the same forms of a name, whether or not the LV exists; "" if it is malformed. */
struct name_lv {
	char text[256];
};
struct name_lv name_as_lv(const char *name);
struct name_lv name_as_vg(const char *name);	/* only the VG of that */

/* ---- ctl_show.c ---- */

/* report_get() of the mirrors that @call names, or of all; errors of both that and name_resolve().
 * @last: as there, but all events are in it. */
int call_report(const struct call *call, const struct report *last, struct report *report,
		struct cm_errmsg *err) CM_MUST_CHECK;
/* The same for a command that needs the legs: waits up to 10 s while a table is being reloaded. */
int call_report_settled(const struct call *call, struct report *report,
			struct cm_errmsg *err) CM_MUST_CHECK;
/* What to say of error @r. */
const char *call_error(int r, const struct cm_errmsg *err);

/* ---- what prints; errors of the stream are the caller's to ask ---- */

void print_status(const struct screen *screen, const struct report *report);
void print_snapshots(const struct screen *screen, const struct report *report);
void print_pools(const struct screen *screen, const struct report *report);
/* "3 GiB to copy: 4 min at 12 MiB/s", pause and limit; "" when there is nothing to say. */
void resync_text(const struct report_mirror *mirror, char *text, size_t size);
/* "leg 1 /dev/sdb: failed since ..., 8 MiB missed"; "" when there is nothing to say. */
struct leg_text {
	char text[1024];
};
struct leg_text leg_text(const struct report_mirror *mirror, const struct report_leg *leg,
			 bool with_reads);
void print_legs(const struct screen *screen, unsigned int indent,
		const struct report_mirror *mirror, bool with_reads);
enum plugin_state print_plugin(FILE *out, const struct report *report);
/* Its word in its colour, in @width columns at least. */
void print_health(const struct screen *screen, enum report_health health, int width);
/* What the nodes pay that run mirrors without the module, if any does. */
void print_stock(const struct screen *screen, const struct report *report);
/* The newest @count events of @report, 8 at most; nothing when there is none. */
void print_events(const struct screen *screen, const struct report *report, unsigned int count);
/* Eight, with what clvmd and lvmlockd know of its mirrors, or with @is_all of any. Asks these: for
 * 4 s at most. */
void print_lately(const struct screen *screen, const struct report *report, bool is_all);
struct json_t;
/* Rates since @last, which was @elapsed_ms ago, and those of the cluster's @view, or NULL. */
void print_top(const struct screen *screen, const struct report *report, const struct report *last,
	       uint64_t elapsed_ms, const struct json_t *view);
void print_json(FILE *out, const struct report *report);
/* @report NULL: cmirrord does not answer. @stats: its answer to "stats". */
void print_metrics(FILE *out, const struct report *report, const struct reply *stats);

/* A reply as it is: key=value, or JSON. */
void print_raw(FILE *out, const struct reply *reply);
void print_raw_json(FILE *out, const struct reply *reply);

#endif
