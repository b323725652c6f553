/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * cmirror-dbusd, where test/build/dbus.sh cannot get: legs, the largest report, and a reader whose
 * other end has been taken over.
 */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "daemons/cmirror-dbusd/introspect.h"
#include "daemons/cmirror-dbusd/order.h"
#include "daemons/cmirror-dbusd/reader.h"
#include "test/lib/tap.h"

#define FIRST	IFACE_ROOT "/Mirror/m0"

static struct report *report_of(uint32_t mirror_count, uint32_t leg_count)
{
	struct report *report = calloc(1, sizeof(*report) + mirror_count * sizeof(*report->mirror));

	CM_ASSERT(report);
	report->life = 1;
	report->mirror = (void *)(report + 1);
	report->mirror_count = mirror_count;
	for (uint32_t i = 0; i < mirror_count; i++) {
		report->mirror[i] = (struct report_mirror){ .region_bytes = 512, .region_count = 4,
			.is_sync_known = true, .resync_since_s = 5, .leg_count = leg_count };
		(void)snprintf(report->mirror[i].uuid, REPORT_UUID_BYTES, "m%u", i);
	}
	return report;
}

static size_t prop_nr(const struct item *item, const char *name)
{
	size_t i = 0;

	while (strcmp(item->iface->prop[i].name, name))
		i++;
	return i;
}

static const char *value(const struct scene *scene, const char *path, const char *name)
{
	const struct item *item = scene_find(scene, path);

	CM_ASSERT(item);
	return item->values.data + item->offset[prop_nr(item, name)];
}

static uint64_t number(const struct scene *scene, const char *path, const char *name)
{
	uint64_t got;

	memcpy(&got, value(scene, path, name), sizeof(got));
	return got;
}

static void test_legs(void)
{
	struct report *report = report_of(2, 2);
	struct scene *before = scene_make(report_of(2, 3), 0, NULL), *scene;
	const struct item *leg, *was;
	char *xml;

	report->mirror[0].leg[1] = (struct report_leg){ .name = "l", .disks = "/dev/a,/dev/b",
							.major = 253,
							.health = REPORT_LEG_FLUSH_FAILED };
	scene = scene_make(report, 0, before);
	IS_U64(number(scene, FIRST, "Legs"), 2, "a mirror has its own legs");
	IS_MEM(value(scene, FIRST, "Legs") + 8, FIRST "/Leg/0\0" FIRST "/Leg/1",
	       2 * sizeof(FIRST "/Leg/0"), "in their order");
	IS_STR(value(scene, FIRST "/Leg/1", "Mirror"), FIRST, "a leg names its mirror");
	IS_U64(number(scene, FIRST "/Leg/1", "Index"), 1, "its place");
	IS_STR(value(scene, FIRST "/Leg/1", "Health"), "flush-failed", "its health");
	IS_U64(number(scene, FIRST "/Leg/1", "Disks"), 2, "two disks");
	IS_MEM(value(scene, FIRST "/Leg/1", "Disks") + 8, "/dev/a\0/dev/b", 14, "by name");
	IS_U64(number(scene, FIRST "/Leg/0", "Disks"), 0, "or none");
	OK(!scene_find(scene, FIRST "/Leg/2"), "the third has gone");

	leg = scene_find(scene, FIRST "/Leg/1");
	was = scene_find(before, FIRST "/Leg/1");
	OK(!item_is_same(leg, was, prop_nr(leg, "Major")), "what has changed");
	OK(item_is_same(leg, was, prop_nr(leg, "Minor")), "and what has only moved");
	xml = introspect_path(scene, FIRST);
	IS_STR(strstr(xml, " <node "), " <node name=\"Leg\"/>\n</node>\n", "its one child");
	free(xml);
	scene_free(before);
	scene_free(scene);
}

static void test_paths(void)
{
	struct report *report = report_of(REPORT_MIRRORS_MAX, REPORT_LEGS_MAX);
	struct scene *scene;

	IS_STR(scene_mirror_path("1a_-2").text, IFACE_ROOT "/Mirror/_31a_5f_2d2", "escapes");
	memset(report->mirror[1].uuid, '?', REPORT_UUID_BYTES - 1);
	memset(report->mirror[2].uuid, '?', REPORT_UUID_BYTES - 1);
	scene = scene_make(report, 0, NULL);
	IS_U64(scene->item_count, 1 + (REPORT_MIRRORS_MAX - 1) * (2 + REPORT_LEGS_MAX),
	       "the most there can be; of two with one uuid, one");
	IS_U64(strlen(scene_job_of(scene, report->mirror[1].uuid)->mirror->uuid), 128, "its job");
	scene_free(scene);
}

static void test_jobs(void)
{
	struct scene *before = scene_make(report_of(4, 0), 0, NULL), *scene;
	struct report *report = report_of(4, 0);

	report->mirror[1].resync_since_s = 6;
	report->mirror[2].resync_since_s = 0;
	report->mirror[2].in_sync_count = 4;
	report->mirror[3].left_s = UINT64_MAX / 2;
	scene = scene_make(report, 9, before);
	IS_STR(value(scene, FIRST, "Job"), IFACE_ROOT "/Job/1", "a job goes on");
	IS_STR(scene_job_of(scene, "m1")->path, IFACE_ROOT "/Job/5", "another start, another job");
	IS_STR(scene_job_end(scene, scene_job_of(before, "m1")), "the mirror was reactivated",
	       "the one before is no success");
	IS_STR(scene_job_end(scene, scene_job_of(before, "m2")), "", "in sync, without an event");
	IS_U64(number(scene, IFACE_ROOT "/Job/4", "ExpectedEndTime"), 0, "an end beyond all times");
	scene_free(scene);

	report = report_of(1, 0);
	report->life = 2;
	scene = scene_make(report, 9, before);
	IS_STR(value(scene, FIRST, "Job"), IFACE_ROOT "/Job/5", "another cmirrord, another job");
	scene_free(scene);
	scene_free(before);
}

/* Gives a new reader @order, @count times. Returns its exit status; @answer is the last. */
static int reader_try(const struct order *order, int count, struct answer *answer)
{
	int fd, status;
	pid_t pid;

	CM_ASSERT(!reader_start("/nonexistent", true, &pid, &fd, NULL));
	while (count-- && send(fd, order, sizeof(*order), MSG_NOSIGNAL) > 0)
		(void)recv(fd, answer, sizeof(*answer), MSG_WAITALL);
	(void)close(fd);
	CM_ASSERT(waitpid(pid, &status, 0) == pid);
	return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

static void test_reader(void)
{
	struct order order = { .kind = ORDER_REPORT };
	uint64_t begin_ms = cm_clock_ms();
	struct answer answer;

	IS_INT(reader_try(&order, 2, &answer), READER_END_ALONE, "the reader ends when alone");
	IS_INT(answer.result, -ECONNREFUSED, "it has asked cmirrord");
	OK(answer.made_ms >= begin_ms + 1000, "once a second, whatever it is told");

	order = (struct order){ .kind = ORDER_DUMP, .uuid = "any" };
	begin_ms = cm_clock_ms();
	(void)reader_try(&order, 4, &answer);
	IS_INT(answer.result, -ENOENT, "it does not ask about a mirror that it has not seen");
	OK(answer.made_ms >= begin_ms + 300, "and keeps its pace there, too");

	order.kind = ORDER_DUMP + 1;
	IS_INT(reader_try(&order, 1, &answer), READER_END_NONSENSE, "an unknown order ends it");
	order = (struct order){ .kind = ORDER_LIMIT, .uuid = "any", .bytes_s = 1 };
	IS_INT(reader_try(&order, 1, &answer), READER_END_NONSENSE, "a rate out of range");
	order.bytes_s = 0;
	memset(order.uuid, 'x', sizeof(order.uuid));
	IS_INT(reader_try(&order, 1, &answer), READER_END_NONSENSE, "a uuid without an end");
}

int main(void)
{
	test_legs();
	test_paths();
	test_jobs();
	test_reader();
	return tap_done();
}
