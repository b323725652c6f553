/* SPDX-License-Identifier: GPL-2.0-only */
/* test_checks.c - the answers of the cluster view's checks arrive whole, beside one that hangs. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "daemons/clvmd/survey/checks.h"
#include "test/lib/tap.h"

#define ECHO_BYTES 100000	/* more than a pipe holds */

static int echoes(const char *argument, json_t *answer)
{
	doc_set(answer, "echo", json_string(argument));
	return -EIO;
}

static int hangs(const char *, json_t *)
{
	return pause();
}

int main(void)
{
	static const char *const names[] = { "a", "b", "c", "d", "hung" };
	char dir[] = "/tmp/test_checks.XXXXXX", path[64];
	static struct checks checks = { .limit.end_ms = UINT64_MAX };
	static char text[ECHO_BYTES + 1];

	(void)alarm(tap_hang_limit(60));
	checks.lock_dir = mkdtemp(dir);
	CM_ASSERT(checks.lock_dir);
	memset(text, '\n', ECHO_BYTES);
	for (size_t i = 0; i < 4; i++)
		checks_add(&checks, names[i], echoes, text);
	checks_add(&checks, "hung", hangs, NULL);
	checks_start(&checks);
	for (size_t i = 0; i < 4; i++)
		OK(checks_result(&checks, names[i]) == -EIO &&
		   doc_is(checks_answer(&checks, names[i]), "echo", text), "check %s", names[i]);
	checks.limit.end_ms = 0;
	IS_INT(checks_result(&checks, "hung"), -ETIMEDOUT, "one that hangs has no result");
	timed_call_end(&checks.call);
	json_decref(checks.answers);
	for (size_t i = 0; i < CM_ARRAY_COUNT(names); i++) {
		(void)snprintf(path, sizeof(path), "%s/%s.check", dir, names[i]);
		(void)unlink(path);
	}
	(void)rmdir(dir);
	return tap_done();
}
