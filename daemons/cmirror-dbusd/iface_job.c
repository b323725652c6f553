/* SPDX-License-Identifier: GPL-2.0-only */
/* iface_job.c - a resync, as org.freedesktop.UDisks2.Job has it (source: struct report_mirror). */
#include "daemons/cmirror-dbusd/scene.h"

static void get_operation(const struct item *item, struct values *values)
{
	(void)item;
	value_text(values, "mirror-resync");
}

static void get_progress(const struct item *item, struct values *values)
{
	value_double(values, report_sync_percent(item->mirror) / 100);
}

static void get_start(const struct item *item, struct values *values)
{
	value_number(values, item->mirror->resync_since_s * SCENE_US_PER_S);
}

static void get_end(const struct item *item, struct values *values)
{
	uint64_t left_s = item->mirror->left_s, now_s = item->scene->time_s;
	bool is_known = left_s && left_s < UINT64_MAX / SCENE_US_PER_S - now_s;

	value_number(values, is_known ? (now_s + left_s) * SCENE_US_PER_S : 0);
}

static void get_objects(const struct item *item, struct values *values)
{
	value_number(values, 1);
	value_text(values, scene_mirror_path(item->mirror->uuid).text);
}

static void get_zero(const struct item *item, struct values *values)
{
	(void)item;
	value_number(values, 0);
}

const struct iface iface_job = {
	.name = IFACE_NAME ".Job",
	.prop = (const struct prop[]){
		{ "Operation", "s", .get = get_operation },
		{ "Progress", "d", .get = get_progress },
		PROP_MEMBER("ProgressValid", struct report_mirror, is_sync_known),
		PROP_MEMBER("Bytes", struct report_mirror, size_bytes),
		PROP_MEMBER("Rate", struct report_mirror, copy_bytes_s),
		{ "StartTime", "t", .get = get_start },
		{ "ExpectedEndTime", "t", .get = get_end },
		{ "Objects", "ao", .get = get_objects },
		{ "StartedByUID", "u", .get = get_zero },
		{ "Cancelable", "b", .get = get_zero },
		{},
	},
	.signal = (const struct signal[]){
		{ "Completed", { { "b", "success" }, { "s", "message" } } },
		{},
	},
};
