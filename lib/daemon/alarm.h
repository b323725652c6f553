/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * alarm.h - conditions of an LV that need the administrator's attention.
 *
 * clvmd and its workers raise and clear alarms; lib/report reads them for cmirrorctl and D-Bus.
 * Each alarm is one file in a tmpfs, replaced by rename. An alarm therefore survives a restart of
 * clvmd, and a reader never waits for a daemon or a disk. Any process, one thread in each.
 */
#ifndef CM_DAEMON_ALARM_H
#define CM_DAEMON_ALARM_H

#include <stdint.h>

/* Kinds. These words appear in JSON, metrics and D-Bus; cmirrorctl(8) lists them. */
#define ALARM_TABLE_MISMATCH	"table-mismatch"
#define ALARM_IO_HUNG		"io-hung"
#define ALARM_IO_HELD		"io-held"
#define ALARM_REDUNDANCY_LOST	"redundancy-lost"
#define ALARM_UNREADABLE	"unreadable"
#define ALARM_SCRUB		"scrub"
#define ALARM_SNAPSHOT_SUSPECT	"snapshot-suspect"
#define ALARM_PLAIN_LVM		"plain-lvm"
#define ALARM_INACTIVE_STALE	"inactive-stale"
#define ALARM_METADATA_FORKED	"metadata-forked"
#define ALARM_DUPLICATE_PV	"duplicate-pv"
#define ALARM_LATE_WRITES	"late-writes"
#define ALARM_NO_DEADLINE	"no-deadline"
#define ALARM_POOL_SPACE	"pool-space"
#define ALARM_POOL_FULL		"pool-full"
#define ALARM_POOL_CONTENDED	"pool-contended"
#define ALARM_POOL_FAILED	"pool-failed"

#define ALARM_TEXT_BYTES	512U

/* All strings are printable ASCII. */
struct alarm {
	char kind[32];
	char dm_uuid[136];
	char lv[256];			/* VG/LV, or VG */
	char text[ALARM_TEXT_BYTES];	/* what is wrong, without the name of the LV */
	char remedy[ALARM_TEXT_BYTES];
	uint64_t since_s;		/* time(2) when it was first raised on this node */
};

/*
 * Raise or update the alarm of @kind for an LV, or its VG if @lv is NULL. Long texts are truncated.
 * Returns 1 if it is new or has changed, 0 if it is unchanged, or a negative errno.
 */
int alarm_raise(const char *kind, const char *dm_uuid, const char *vg, const char *lv,
		const char *text, const char *remedy);
bool alarm_is_raised(const char *kind, const char *dm_uuid);
/* Returns whether the alarm was raised. */
bool alarm_clear(const char *kind, const char *dm_uuid);
/* Call @fn for each alarm of @kind, or of any kind if that is NULL. @fn may clear the alarm. */
void alarm_each(const char *kind, void (*fn)(void *ctx, const struct alarm *alarm), void *ctx);
bool alarm_is_in_vg(const struct alarm *alarm, const char *vg);
/* Any alarm of @kind for an LV of @vg, or of any VG if that is NULL. */
bool alarm_find_in_vg(const char *kind, const char *vg, struct alarm *alarm);

/* For tests: keep the alarms in @dir, which must stay valid. */
void alarm_dir_set(const char *dir);

#endif
