/* SPDX-License-Identifier: GPL-2.0-only */
/* The notify_* keys, the text of a mail, and mock programs that work, fail and hang. */
#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "lib/daemon/conf.h"
#include "test/lib/tap.h"
#include "tools/notify/delivery.h"

#define TEXT "vg/$(id) `id`; \"x\"\nBcc: other\n.\n"

static struct notify_conf conf_of(const char *text)
{
	struct memory_file file = memory_file_create(text);
	struct cm_errmsg err;
	struct conf conf;

	conf_defaults(&conf);
	IS_INT(conf_read(file.path, &conf, &err), 0, "the daemons start with %.*s",
	       (int)strcspn(text, " "), text);
	(void)close(file.fd);
	return conf.notify;
}

static void test_conf(void)
{
	static const char *const wrong[] = {
		"notify_mail = \"-oQ/tmp\"", "notify_mail = \"a, -b\"", "notify_mail = \"a\nb\"",
		"notify_mail = \"Ops <o@x>\"", "notify_mail = \"|prog\"", "notify_mail = \"/file\"",
		"notify_mail = [\"a\", \"b\"]", "notify_mail = \",\"", "notify_mail_from = \"a b\"",
		"notify_program = \"page\"", "notify_sendmail = \"\"", "notify_delay = 0",
		"notify_delay = 30s", "notify_timeout = 3601",
	};
	char text[512];

	for (size_t i = 0; i < CM_ARRAY_COUNT(wrong); i++) {
		struct notify_conf conf = conf_of(wrong[i]);

		OK(!strncmp(conf.error, wrong[i], strcspn(wrong[i], " ") + 1) && !*conf.mail &&
		   conf.delay_s == 30, "which is named and ignored: %s", conf.error);
	}
	IS_STR(conf_of("notify_mail = root@example.com").mail, "root@example.com", "no quotes");
	IS_STR(conf_of("notify_mail = \"\"").error, "", "an empty value turns it off");
	(void)snprintf(text, sizeof(text), "notify_program = \"/%0251d\"", 0);
	IS_U64(strlen(conf_of(text).program), 252, "the longest path is whole");
	(void)snprintf(text, sizeof(text), "notify_program = \"/%0252d\"", 0);
	IS_STR(conf_of(text).program, "", "and a longer one is not cut");
}

static int deliver(const struct notify_conf *conf, enum channel_id id, struct cm_errmsg *err)
{
	json_auto_t *view = json_pack("{ss ss}", "node", "n1", "health", "critical");
	struct change change = {
		.event = EVENT_BEGIN,
		.what = { .kind = "scrub", .text = TEXT, .severity = SEVERITY_CRITICAL },
	};
	struct delivery delivery;
	int r = delivery_start(&delivery, conf, id, &(struct changes){ 1, &change }, view, err);

	while (r > 0 || r == -EINPROGRESS) {
		(void)poll(NULL, 0, 10);
		r = delivery_poll(&delivery, err);
	}
	return r;
}

static void mock_write(const char *dir, const char *script)
{
	char path[64];

	(void)snprintf(path, sizeof(path), "%s/mock", dir);
	CM_ASSERT(!file_printf(dir, "mock", FILE_CACHED, "#!/bin/sh\n%s\n", script));
	CM_ASSERT(!chmod(path, 0700));
}

static void output_check(const char *path, const char *wanted, const char *name)
{
	char *text = file_text(path);

	if (!OK(text && !strncmp(text, wanted, strlen(wanted)), "%s", name))
		IS_STR(text, wanted, "its beginning");
	free(text);
}

static void test_delivery(void)
{
	struct notify_conf conf = { .mail = "a@example.com,  b", .mail_from = "c",
				    .timeout_s = tap_hang_limit(10) };
	char dir[] = "/tmp/cm-notify-XXXXXX", out[64];
	struct cm_errmsg err;

	CM_ASSERT(mkdtemp(dir));
	(void)snprintf(conf.sendmail, sizeof(conf.sendmail), "%s/mock", dir);
	(void)snprintf(out, sizeof(out), "%s/mock.out", dir);
	memcpy(conf.program, conf.sendmail, sizeof(conf.program));
	IS_INT(deliver(&conf, CHANNEL_MAIL, &err), -ENOENT, "a missing program is an error");
	mock_write(dir, "{ printf '<%s>' \"$@\"; cat; } > \"$0.out\"");
	IS_INT(deliver(&conf, CHANNEL_MAIL, &err), 0, "a mail is delivered");
	output_check(out, "<-i><-f><c><a@example.com><b>From: c\nTo: a@example.com, b\n"
		     "Subject: cmirror on n1: CRITICAL: vg/$(id) `id`; \"x\"?Bcc: other?.?\n"
		     "Auto-Submitted: auto-generated\n\nCRITICAL: vg/", "its text adds no header");
	IS_INT(deliver(&conf, CHANNEL_PROGRAM, &err), 0, "a program is called");
	output_check(out, "<begin><critical><scrub><" TEXT ">{\"format\":1,\"event\":\"begin\"",
		     "with the text as one argument, and JSON");
	mock_write(dir, "exit 75");
	IS_INT(deliver(&conf, CHANNEL_MAIL, &err), -EIO, "an exit status is a failure");
	OK(strstr(err.text, "mock exited with status 75"), "%s", err.text);
	mock_write(dir, "trap '' TERM; sleep 600 & sleep 600");
	conf.timeout_s = 1;
	IS_INT(deliver(&conf, CHANNEL_MAIL, &err), -ETIMEDOUT, "a program that hangs is killed");
	CM_ASSERT(!unlink(out) && !unlink(conf.program) && !rmdir(dir));
}

int main(void)
{
	test_conf();
	test_delivery();
	return tap_done();
}
