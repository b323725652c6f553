/* SPDX-License-Identifier: GPL-2.0-only */
/* test_survey_raid.c - a RAID LV without a readable status does not pass for a healthy one. */
#define dmdev_each_containing	fake_each_containing
#define dmdev_each_named	fake_each_named
#define dmdev_status		fake_status
#define dmdev_table		fake_table
#include "daemons/clvmd/survey/survey_raid.c"

#include "test/lib/tap.h"

typedef void device_fn(void *ctx, const char *name, const char *uuid);

static const char *status_line;
static int table_result, later_table_result;

int dmdev_each_containing(const char *name_part, const char *uuid_prefix, device_fn *fn, void *ctx,
			  struct cm_errmsg *err)
{
	(void)name_part;
	return dmdev_each_named("vg-lv_rimage_0", uuid_prefix, fn, ctx, err);
}

int dmdev_each_named(const char *name_prefix, const char *uuid_prefix, device_fn *fn, void *ctx,
		     struct cm_errmsg *err)
{
	(void)err;
	fn(ctx, name_prefix, uuid_prefix);
	return 0;
}

int dmdev_table(const char *dm_uuid, char type[32], char params[DMDEV_PARAMS_BYTES],
		uint64_t *len_sect, struct cm_errmsg *err)
{
	(void)dm_uuid;
	(void)err;
	(void)snprintf(type, 32, "raid");
	*params = '\0';
	*len_sect = 8;
	return table_result;
}

bool dmdev_status(const char *dm_uuid, char params[DMDEV_PARAMS_BYTES])
{
	(void)dm_uuid;
	table_result = later_table_result;
	return snprintf(params, DMDEV_PARAMS_BYTES, "%s", status_line) > 0;
}

static void expect(int before, const char *line, int after, const char *health, const char *what)
{
	json_auto_t *answer = json_object();
	int r;

	table_result = before;
	status_line = line;
	later_table_result = after;
	r = health_check(NULL, answer);
	IS_STR(r ? "unknown" : doc_text(doc_get(doc_get(answer, "vgs"), "vg"), "lv"), health, "%s",
	       what);
}

int main(void)
{
	expect(0, "raid1 2 AD 8/8 idle 0 0 -", 0, "AD", "a failed image");
	expect(0, "", 0, "unknown", "no status");
	expect(0, "raid1", 0, "unknown", "a status in another format");
	expect(-EIO, "", -EIO, "unknown", "no table either");
	expect(-ENOENT, "", -ENOENT, "", "an LV that is being activated");
	expect(0, "", -ENOENT, "", "an LV that is being deactivated");
	return tap_done();
}
