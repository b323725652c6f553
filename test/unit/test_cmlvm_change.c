/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * test_cmlvm_change.c - changes of a live mirror: the request to clvmd and what becomes of its
 * reply, what lvconvert's options come to.
 */
#include "lib/daemon/paths.h"

static char socket_path[64];
#undef CLVMD_SOCKET
#define CLVMD_SOCKET socket_path
#include "tools/cmlvm/ops/cmlvm_clvmd.c" /* the one that talks to our socket */

#include <fcntl.h>
#include <pthread.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "test/lib/tap.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"
#include "tools/cmlvm/types/mirror/cmlvm_resize.h"
#include "tools/cmlvm/types/mirror/cmlvm_legs.h"
#include "tools/cmlvm/types/mirror/cmlvm_plan.h"
#include "tools/cmlvm/types/mirror/cmlvm_progress.h"

/* ---- a clvmd that says what it is told to ---- */

static struct {
	int listener;
	const char *reply;
	char request[CTL_REQ_MAX + 1];
} fake;

static void *fake_run(void *unused)
{
	int fd = accept(fake.listener, NULL, NULL);
	size_t len = 0;
	ssize_t got;

	(void)unused;
	while (fd >= 0 && len < CTL_REQ_MAX && !memchr(fake.request, '\n', len)) {
		got = read(fd, fake.request + len, CTL_REQ_MAX - len);
		if (got <= 0)
			break;
		len += (size_t)got;
	}
	fake.request[len ? len - 1 : 0] = '\0';
	if (write(fd, fake.reply, strlen(fake.reply)) < 0)
		fake.request[0] = '\0';
	close(fd);
	return NULL;
}

static struct change_listener listener;

/* What is written to @stream while clvmd_change() runs, in @text. */
static int change(const struct lv_change *asked, const char *reply, FILE *stream, char *text,
		  size_t size)
{
	FILE *kept = tmpfile();
	int rc, before, fd = fileno(stream);
	pthread_t thread;

	fake.reply = reply;
	fflush(stream);
	before = dup(fd);
	if (!kept || before < 0 || dup2(fileno(kept), fd) < 0 ||
	    pthread_create(&thread, NULL, fake_run, NULL))
		return -EIO;
	rc = clvmd_change(asked, 1, &listener);
	fflush(stream);
	dup2(before, fd);
	close(before);
	pthread_join(thread, NULL);
	rewind(kept);
	text[fread(text, 1, size - 1, kept)] = '\0';
	fclose(kept);
	return rc;
}

static void line_note(void *ctx, const char *text)
{
	snprintf(ctx, 256, "%s", text);
}

static void test_request(void)
{
	char *word[] = { (char *)"lvextend", (char *)"--size=+1G", (char *)"v/a \"b\"", NULL };
	char *leg[] = { (char *)"a_newleg_0", (char *)"a_newleg_1", NULL };
	struct args words = { word, 3 }, legs = { leg, 2 };
	struct lv_change resize = { .vg = "v", .lv = "a", .words = args_tabbed(&words),
				    .config = "x/y=\"1\"",
				       .wants_sync = true, .is_test = true };
	struct lv_change adopt = { .vg = "v", .lv = "a", .adopt = args_tabbed(&legs),
				      .has_new_legs = true };
	char text[1024], noted[256] = "";

	IS_INT(change(&resize, "ok\nline=  Size changed.\nline=WARNING: Activation disabled. No.\n"
			       "line=skipping LV lock in lvmlockd.\nline=  Size changed.\n",
		      stdout, text, sizeof(text)), 0, "ok");
	IS_STR(fake.request,
	       "change vg=\"v\" lv=\"a\" words=\"lvextend\t--size=+1G\tv/a \\\"b\\\"\" "
	       "config=\"x/y=\\\"1\\\"\" insync=\"1\" test=\"1\"", "the request");
	IS_STR(text, "  Size changed.\n", "printed once, without the noise");
	listener.line = line_note;
	listener.ctx = noted;
	IS_INT(change(&resize, "ok\nline=one\nline=two\n", stdout, text, sizeof(text)), 0, "ok");
	IS_STR(text, "", "nothing printed");
	IS_STR(noted, "two", "called with each line instead");
	listener = (struct change_listener){ 0 };
	IS_INT(change(&adopt, "ok\n", stdout, text, sizeof(text)), 0, "adopt");
	IS_STR(fake.request,
	       "change vg=\"v\" lv=\"a\" adopt=\"a_newleg_0\ta_newleg_1\" newlegs=\"1\"",
	       "its request");
}

static void test_failures(void)
{
	char *word[] = { (char *)"lvextend", (char *)"a\tb", NULL }, *big, text[1024];
	struct args words = { word, 1 };
	struct lv_change asked = { .vg = "v", .lv = "a", .words = args_tabbed(&words) };

	IS_INT(change(&asked, "error -5 v/a: lvextend: No room\nline=  No room\nline=Run --help\n"
			      "line=WARNING: Activation disabled. No device-mapper.\n\n"
			      "node=2\nname=n2\nresult=-5\ntext=v/a: lvextend: No room\n\n"
			      "node=3\nname=n3\nresult=-6\ntext=asleep\n",
		      stderr, text, sizeof(text)), -5, "the daemon's number");
	IS_STR(text, "  Run --help\n  v/a: lvextend: No room\n  n3: asleep\n",
	       "each thing said once");
	words.count = 2;
	asked.words = args_tabbed(&words);
	IS_INT(clvmd_change(&asked, 1, NULL), -EINVAL, "a word with a tab");
	big = word[1] = cmlvm_alloc(CTL_REQ_MAX, 1);
	memset(big, 'x', CTL_REQ_MAX - 1);
	asked.words = args_tabbed(&words);
	IS_INT(clvmd_change(&asked, 1, NULL), -ENOSPC, "too long");
	free(big);
}

/* What the user reads when clvmd_change() ends in -ETIMEDOUT with @text. */
static bool timeout_says(const char *text, bool is_test, const char *want)
{
	struct lv_change asked = { .vg = "v", .lv = "a", .is_test = is_test };
	FILE *before = stderr;
	struct cm_errmsg err;
	char *said = NULL;
	size_t size = 0;
	bool is_said;

	cm_err_set(&err, "%s", text);
	stderr = open_memstream(&said, &size);
	change_error_print(&asked, -ETIMEDOUT, &err);
	fclose(stderr);
	stderr = before;
	is_said = strstr(said, want) != NULL;
	free(said);
	return is_said;
}

static void test_timeout(void)
{
	char text[128];

	snprintf(text, sizeof(text), "%s: Connection timed out", socket_path);
	OK(timeout_says(text, false, "v/a is still in progress: do not repeat it"),
	   "no answer: it goes on");
	OK(timeout_says(text, true, text), "a dry run changes nothing");
	OK(timeout_says("its operation lock is not granted", false, "lock is not granted"),
	   "clvmd's own words are the last ones");
}

/* ---- decisions ---- */

/* "-m1 --type mirror" after "lvconvert", planned for a mirror with @legs. */
static int plan(const char *line, bool is_mirror, bool is_core, unsigned int legs,
		struct plan *to)
{
	struct vg_lv lv = { .vg = "v", .lv = "a", .is_mirror = is_mirror, .is_linear = !is_mirror,
			    .is_core_log = is_core };
	char *leg[] = { (char *)"a_mimage_0", (char *)"a_mimage_1", (char *)"a_mimage_2", NULL };
	char *pv[] = { (char *)"/dev/first", (char *)"/dev/x", (char *)"/dev/y", NULL };
	char *log[] = { (char *)"/dev/log", NULL };
	struct legs now = { .leg_count = legs, .leg_lv = { leg, legs }, .leg_pv = { pv, legs },
			    .pv_end = { 1, 2, 3 }, .log_pv = { log, !is_core } };
	static char copy[256];	/* the plan points into it */
	char *argv[16] = { (char *)"lvconvert" }, *at, *word;
	struct opts opts;
	int argc = 1, code;

	snprintf(copy, sizeof(copy), "%s", line);
	for (at = copy; (word = strsep(&at, " ")) != NULL;)
		argv[argc++] = word;
	argv[argc] = NULL;
	opts_parse(opt_defs_of("lvconvert"), argv, &opts);
	if (opts.is_malformed)
		return -1;
	for (size_t i = 1; i < opts.positional_count; i++)
		args_addf(&now.named, "%.*s", (int)strcspn(opts.positional[i], ":"),
			  opts.positional[i]);
	code = plan_make(&lv, &now, &opts, to);
	args_free(&now.named);
	opts_free(&opts);
	return code;
}

static void test_plan_mirror(void)
{
	struct plan p;

	IS_INT(plan("-m2 v/a", true, false, 2, &p), STOCK_OK, "a third leg");
	OK(p.step == PLAN_ADOPT && p.new_leg_count == 1 && p.copies, "is adopted");
	IS_INT(plan("-m +2 v/a", true, false, 2, &p), STOCK_OK, "two more");
	OK(p.step == PLAN_ADOPT && p.new_leg_count == 2, "are two");
	IS_INT(plan("-m+1 v/a", true, true, 2, &p), STOCK_OK, "one more with a core log");
	OK(p.step == PLAN_WORDS && p.brings_new_legs && p.copies, "by the stock command");
	IS_INT(plan("-m-1 v/a", true, false, 3, &p), STOCK_OK, "one less");
	OK(p.step == PLAN_LEAVE && !p.needs_sync && !p.copies && !p.brings_new_legs, "the last");
	IS_INT(plan("-m1 v/a /dev/x", true, false, 3, &p), STOCK_OK, "a named one less");
	OK(!p.needs_sync, "also during a copy");
	IS_INT(plan("--type linear v/a /dev/first", true, false, 2, &p), STOCK_OK, "to linear");
	OK(p.needs_sync, "by a named PV");
	IS_INT(plan("--mirrorlog core v/a", true, false, 2, &p), STOCK_OK, "another log");
	OK(p.step == PLAN_LEAVE && !p.leaving_count && !p.copies && !p.needs_sync, "by an edit");
	IS_INT(plan("--mirrorlog disk v/a", true, false, 2, &p), STOCK_OK, "a log as it has");
	OK(p.step == PLAN_WORDS, "for stock lvm to say so");
	IS_INT(plan("--mirrorlog disk v/a /dev/log", true, false, 2, &p), STOCK_OK, "its disk");
	OK(p.step == PLAN_WORDS, "is where it is");
	IS_INT(plan("--mirrorlog disk v/a /dev/sdb", true, false, 2, &p), STOCK_OK, "another");
	OK(p.step == PLAN_ADOPT && p.brings_new_log && !p.copies, "gets a new log");
	IS_INT(plan("-m2 --mirrorlog disk v/a", true, true, 2, &p), STOCK_OK, "leg and log");
	OK(p.step == PLAN_ADOPT && p.new_leg_count == 1 && p.brings_new_log && p.copies,
	   "are adopted at once");
	IS_INT(plan("-m2 --mirrorlog core v/a", true, false, 2, &p), STOCK_OK, "a leg, no log");
	OK(p.step == PLAN_LEGS_THEN_LOG && p.copies, "in two steps");
	IS_INT(plan("-m1 --mirrorlog disk v/a", true, true, 3, &p), STOCK_OK, "a log for a leg");
	OK(p.step == PLAN_LEGS_THEN_LOG && !p.copies, "in two steps, too");
	IS_INT(plan("--startpoll v/a", true, false, 2, &p), STOCK_OK, "look");
	OK(p.step == PLAN_WATCH, "only");
	IS_INT(plan("v/a", true, false, 2, &p), STOCK_OK, "nothing said");
	OK(p.step == PLAN_WATCH, "the same");
}

static void test_plan_leaving(void)
{
	struct plan p;

	IS_INT(plan("-m0 v/a /dev/first:0-9", true, false, 2, &p), STOCK_OK, "the second is kept");
	OK(p.step == PLAN_LEAVE && p.leaving_count == 1 && !p.split && !p.copies, "by an edit");
	OK(p.needs_sync, "in sync only");
	IS_INT(plan("-m0 v/a /dev/x", true, false, 2, &p), STOCK_OK, "the first is kept");
	OK(p.step == PLAN_LEAVE && !p.needs_sync, "by an edit, too");
	IS_INT(plan("-m-1 v/a /dev/first /dev/x", true, false, 3, &p), STOCK_OK, "one of two");
	OK(p.step == PLAN_LEAVE && p.leaving_count == 1, "is one");
	IS_INT(plan("-m-2 v/a /dev/first /dev/x", true, false, 3, &p), STOCK_OK, "two of two");
	OK(p.step == PLAN_LEAVE && p.leaving_count == 2, "are both");
	IS_INT(plan("-R 1M v/a", true, false, 2, &p), STOCK_OK, "regions of another size");
	OK(p.step == PLAN_REGIONS && !p.copies, "cost no copy");
	IS_INT(plan("--splitmirrors 1 --name v/b v/a", true, false, 2, &p), STOCK_OK, "split off");
	OK(p.step == PLAN_LEAVE && p.leaving_count == 1 && !strcmp(p.split, "b"), "as b");
	IS_INT(plan("--splitmirrors 2 --name b v/a", true, false, 3, &p), STOCK_OK, "two");
	OK(p.step == PLAN_LEAVE && p.leaving_count == 2, "at once");
	IS_INT(plan("--splitmirrors 2 -n b v/a /dev/x", true, false, 3, &p), STOCK_FAILED,
	       "one is named for two");
	IS_INT(plan("-m0 v/a /dev/first", true, false, 3, &p), STOCK_OK, "one and another one");
	OK(p.step == PLAN_LEAVE && p.leaving_count == 2, "go");
	IS_INT(plan("-m0 --corelog v/a /dev/first", true, false, 2, &p), STOCK_OK, "to linear");
	OK(p.step == PLAN_LEAVE, "a log does not matter");
}

static void test_plan_refusals(void)
{
	static const struct {
		const char *line;
		int code;
	} no[] = {
		{ "-R 1M -m2 v/a", STOCK_FAILED }, { "--type raid1 v/a", STOCK_FAILED },
		{ "--merge v/a", STOCK_FAILED }, { "-s v/a v/b", STOCK_FAILED },
		{ "-m1 --nolocking v/a", STOCK_FAILED },
		{ "--splitmirrors 2 --name b v/a", STOCK_INVALID },
		{ "--splitmirrors 1 v/a", STOCK_INVALID }, { "-m0 -n b v/a", STOCK_FAILED },
		{ "--splitmirrors 1 -n b -m0 v/a", STOCK_INVALID },
		{ "--splitmirrors x --name b v/a", STOCK_INVALID },
		{ "-m-1 v/a /dev/sda", STOCK_FAILED }, /* no leg is there */
		{ "--splitmirrors 1 -n b v/a /dev/sda", STOCK_FAILED },
		{ "--mirrorlog striped v/a", STOCK_INVALID }, { "-m8 v/a", STOCK_INVALID },
		{ "-m-2 v/a", STOCK_INVALID }, { "-m x v/a", STOCK_INVALID },
		{ "-m + v/a", STOCK_INVALID }, { "-m 1x v/a", STOCK_INVALID },
	};
	struct plan p;

	for (size_t i = 0; i < CM_ARRAY_COUNT(no); i++)
		IS_INT(plan(no[i].line, true, false, 2, &p), no[i].code, "%s", no[i].line);
}

static void test_plan_linear(void)
{
	struct plan p;

	IS_INT(plan("-m1 -R 1M v/a", false, true, 0, &p), STOCK_OK, "linear to mirror");
	OK(p.step == PLAN_ADOPT && p.new_leg_count == 1 && p.copies, "not raid1");
	IS_INT(plan("-m1 --type mirror v/a", false, true, 0, &p), STOCK_OK, "the same said");
	OK(p.step == PLAN_ADOPT, "is the same");
}

static void test_texts(void)
{
	char text[96];

	progress_text(1, 8, 0, 0, text, sizeof(text));
	IS_STR(text, "Converted: 12.50%", "no estimate yet");
	progress_text(3, 8, 1, 20000, text, sizeof(text));
	IS_STR(text, "Converted: 37.50%, 51 s left", "five at ten seconds each");
	progress_text(99999, 100000, 99999, 20000, text, sizeof(text));
	IS_STR(text, "Converted: 99.99%", "never 100 before the end, no rate");
	progress_text(2, 1000, 1, 30000, text, sizeof(text));
	IS_STR(text, "Converted: 0.20%, 8 h 19 min left", "hours");
	progress_text(8, 8, 1, 20000, text, sizeof(text));
	IS_STR(text, "Converted: 100.00%", "the end");
}

static void test_size_line(void)
{
	static const struct {
		const char *from_to;
		enum resize_said said;
		const char *size;
	} line[] = {
		{ "changed from 16.00 MiB (4 extents) to <8.00 MiB (2 extents).", RESIZE_SMALLER,
		  "<8.00 MiB" },
		{ "changed from 8388608 B  (8 extents) to 4194304 B  (4 extents).", RESIZE_SMALLER,
		  "4194304 B" },
		{ "changed from 16.00 (4 extents) to 8.00 (2 extents).", RESIZE_SMALLER, "8.00" },
		{ "changed from 8.00 MiB (2 extents) to 16.00 MiB (4 extents).",
		  RESIZE_NOT_SMALLER, "" },
		{ "unchanged from 8.00 MiB (2 extents).", RESIZE_NOT_SMALLER, "" },
		{ "successfully resized.", RESIZE_UNSAID, "" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(line); i++) {
		char text[160], size[32] = "";

		snprintf(text, sizeof(text), "Size of logical volume v/a %s", line[i].from_to);
		IS_INT(resize_line_read(text, size), line[i].said, "%s", line[i].from_to);
		IS_STR(size, line[i].size, "its size");
	}
}

int main(void)
{
	struct sockaddr_un addr = { .sun_family = AF_UNIX };

	snprintf(socket_path, sizeof(socket_path), "/tmp/cmlvm-test.%d", (int)getpid());
	snprintf(addr.sun_path, sizeof(addr.sun_path), "%s", socket_path);
	fake.listener = socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
	if (OK(!bind(fake.listener, (struct sockaddr *)&addr, sizeof(addr)) &&
	       !listen(fake.listener, 1), "a socket")) {
		test_request();
		test_failures();
		test_timeout();
	}
	unlink(socket_path);
	test_plan_mirror();
	test_plan_leaving();
	test_plan_refusals();
	test_plan_linear();
	test_texts();
	test_size_line();
	return tap_done();
}
