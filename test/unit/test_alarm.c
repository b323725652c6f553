/* SPDX-License-Identifier: GPL-2.0-only */
/* test_alarm.c - an alarm is stored, updated and cleared, and appears in each output format. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "lib/report/report_int.h"
#include "test/lib/tap.h"
#include "tools/ctl/ctl.h"

static bool output_has(const char *wanted)
{
	struct report_mirror mirror = { .name = "vg/m", .region_count = 1 };
	struct report report = { .mirror_count = 1, .mirror = &mirror };
	struct screen screen = { .columns = 80 };
	char *text = NULL;
	size_t len = 0;
	bool has;

	screen.out = open_memstream(&text, &len);
	CM_ASSERT(screen.out && !report_alarms_read(&report));
	print_status(&screen, &report);
	print_json(screen.out, &report);
	print_metrics(screen.out, &report, &(struct reply){ .count = 0 });
	CM_ASSERT(!fclose(screen.out));
	has = strstr(text, wanted) != NULL;
	free(text);
	free(report.alarm);
	return has;
}

static int hung_raise(const char *dm_uuid, const char *text)
{
	return alarm_raise(ALARM_IO_HUNG, dm_uuid, "vg", "m", text, "fix");
}

int main(void)
{
	char dir[] = "/tmp/test_alarm.XXXXXX", large[2 * ALARM_TEXT_BYTES] = "";

	CM_ASSERT(mkdtemp(dir) && !rmdir(dir));
	alarm_dir_set(dir);
	OK(output_has("\ncmirror_alarms 0\n"), "no alarms before the directory exists");
	memset(large, 'x', sizeof(large) - 1);
	IS_INT(hung_raise("LVM-a", large), 1, "a new alarm");
	IS_INT(hung_raise("LVM-a", large), 0, "unchanged, although truncated");
	IS_INT(hung_raise("LVM-a", "a\n\"b\""), 1, "changed");
	IS_INT(hung_raise("a/b", "x"), -EINVAL, "a uuid is not a path");
	IS_INT(alarm_raise(ALARM_REDUNDANCY_LOST, "LVM-b", "vg", "l", "linear", "add"), 1,
	       "an alarm of an LV that is not a mirror");
	OK(output_has("\n    WARNING: vg/m: a?\"b\"\n      -> fix\n"), "status: below its mirror");
	OK(output_has("\nWARNING: vg/l: linear\n  -> add\n"), "status: without a mirror");
	OK(output_has("\"warnings\":[\"a?\\\"b\\\"\"]"), "JSON: the warnings of the mirror");
	OK(output_has("\"alarms\":[{\"lv\":\"vg/l\",\"kind\":\"redundancy-lost\""), "JSON: by LV");
	OK(output_has("\ncmirror_alarm{lv=\"vg/m\",kind=\"io-hung\"} 1\n"), "metrics");
	OK(!alarm_clear(ALARM_IO_HUNG, "LVM-b"), "clearing another kind does nothing");
	OK(alarm_clear(ALARM_IO_HUNG, "LVM-a") && alarm_clear(ALARM_REDUNDANCY_LOST, "LVM-b"),
	   "both are cleared");
	OK(output_has("\"alarms\":[]") && !rmdir(dir), "nothing is left");
	IS_STR(name_as_lv("/dev/mapper/v--g-l").text, "v-g/l", "a device-mapper path as VG/LV");
	IS_STR(name_as_lv("/dev/v-g/l").text, "v-g/l", "an LV path as VG/LV");
	return tap_done();
}
