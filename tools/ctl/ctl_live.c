/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_live.c - watch and top: a frame each second, until q or a signal. They outlive
 * cmirrord. What is no terminal gets one frame after the other.
 */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <termios.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/paths.h"
#include "lib/report/overview/overview.h"
#include "tools/ctl/ctl_map.h"

/* xterm's ctlseqs: the alternate screen, no cursor, no wrapping of lines; and back. */
#define ENTER	"\033[?1049h\033[?25l\033[?7l"
#define LEAVE	"\033[?7h\033[?25h\033[?1049l"
#define LIVE_TIMEOUT_S	3
#define EVENT_ROWS	5u	/* that the pictures leave for what was lately */

struct frame {
	const struct call *call;	/* its screen writes into memory */
	const struct report *report, *last;
	uint64_t elapsed_ms;
	char *text;			/* so far, after fflush() */
	size_t len;
};
typedef void frame_fn(struct frame *frame);

/* ---- the terminal ---- */

static struct termios cooked;
static bool has_keys;

static void say(const char *text)
{
	if (write(STDOUT_FILENO, text, strlen(text)) < 0) {
		/* the next frame finds out */
	}
}

static void terminal_enter(void)
{
	struct termios raw = cooked;

	raw.c_lflag &= ~(tcflag_t)(ICANON | ECHO);
	if (has_keys)
		(void)tcsetattr(STDIN_FILENO, TCSANOW, &raw);
	say(ENTER);
}

static void terminal_leave(void)
{
	say(LEAVE);
	if (has_keys)
		(void)tcsetattr(STDIN_FILENO, TCSANOW, &cooked);
}

/* Also in the middle of a question that nobody answers. A child has /dev/null for a terminal. */
static void on_signal(int signo)
{
	struct sigaction ours, plain = {.sa_handler = SIG_DFL};
	int saved = errno;

	if (signo == SIGWINCH)
		return;
	terminal_leave();
	(void)sigaction(signo, &plain, &ours);
	(void)raise(signo);
	(void)sigaction(signo, &ours, NULL);	/* SIGTSTP, and we go on */
	terminal_enter();
	errno = saved;
}

static void terminal_take(void)
{
	static const int signos[] = {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGTSTP, SIGWINCH};
	struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_NODEFER | SA_RESTART};

	has_keys = !tcgetattr(STDIN_FILENO, &cooked);
	for (size_t i = 0; i < CM_ARRAY_COUNT(signos); i++)
		(void)sigaction(signos[i], &action, NULL);
	terminal_enter();
}

/* Over the last one, line by line: a screen that is cleared first flickers. */
static void terminal_show(const struct screen *screen, const char *text)
{
	unsigned int row = 1, more = 0;

	fputs("\033[H", stdout);
	for (size_t len; *text; text += len + !!text[len], row++) {
		len = strcspn(text, "\n");
		if (row < screen->rows)
			printf("\033[K%.*s\n", (int)len, text);
		else
			more++;
	}
	printf("\033[m\033[J\033[%u;1H%s  q quits", screen->rows, date_text("%T", time(NULL)).text);
	if (more)
		printf("  (%u more lines)", more);
}

/* False: q. Any other key, and a new size, bring the next frame at once. */
static bool key_wait(uint64_t until_ms)
{
	struct pollfd key = {.fd = has_keys ? STDIN_FILENO : -1, .events = POLLIN};
	uint64_t now_ms = cm_clock_ms();
	char c;

	if (poll(&key, 1, until_ms > now_ms ? (int)(until_ms - now_ms) : 0) <= 0)
		return true;
	return read(STDIN_FILENO, &c, 1) == 1 && c != 'q' && c != 'Q';
}

/* ---- frames ---- */

/* Asks, and shows what it has got or why not. *last is the newest report then, or has no life. */
static int frame_show(struct call *call, frame_fn *draw, struct report *last, uint64_t elapsed_ms,
		      struct cm_errmsg *err)
{
	struct report report = {.life = 0};
	struct frame frame = {call, &report, last, elapsed_ms, NULL, 0};
	int r = call_report(call, last, &report, err);

	screen_measure(&call->screen);
	call->screen.out = open_memstream(&frame.text, &frame.len);
	if (call->screen.out && r)
		screen_note(&call->screen, 0, INK_BAD, "%s", call_error(r, err));
	else if (call->screen.out)
		draw(&frame);
	if (call->screen.out && !fclose(call->screen.out)) {
		if (call->screen.is_terminal)
			terminal_show(&call->screen, frame.text);
		else
			printf("%s\n", frame.text);
	}
	call->screen.out = stdout;
	free(frame.text);
	report_free(last);
	*last = report;
	return fflush(stdout) ? -errno : 0;
}

/* @first_ms: until the first frame. */
static int live_run(const struct call *given, frame_fn *draw, unsigned int first_ms,
		    struct cm_errmsg *err)
{
	struct call call = *given;
	uint64_t last_ms = cm_clock_ms(), due_ms = last_ms + first_ms, now_ms;
	struct report last;
	int r = call_report(&call, NULL, &last, err);

	if (r)
		return r;
	call.timeout_s = LIVE_TIMEOUT_S;
	if (call.screen.is_terminal)
		terminal_take();
	for (unsigned int nr = 0; !r && (!call.count || nr < call.count) && key_wait(due_ms);
	     nr++) {
		now_ms = cm_clock_ms();
		r = frame_show(&call, draw, &last, now_ms - last_ms, err);
		last_ms = now_ms;
		due_ms = now_ms + call.interval_ms;
	}
	if (call.screen.is_terminal)
		terminal_leave();
	report_free(&last);
	if (r)
		cm_err_set(err, "cannot write the output: %s", cm_strerror(r));
	return r;
}

static unsigned int rows_left(struct frame *frame)
{
	unsigned int used = 1 + EVENT_ROWS, rows = frame->call->screen.rows;

	(void)fflush(frame->call->screen.out);
	for (size_t i = 0; i < frame->len; i++)
		used += frame->text[i] == '\n';
	return used < rows ? rows - used : 0;
}

/* Of the only mirror, with its marks; of several, those that are not in sync. */
static void maps_draw(struct frame *frame)
{
	static struct map map;
	const struct screen *screen = &frame->call->screen;
	const struct report *report = frame->report;
	bool is_one = report->mirror_count == 1;
	unsigned int count = is_one, rows = rows_left(frame), besides, drawn = 0;
	struct cm_errmsg ignored;

	for (uint32_t i = 0; !is_one && i < report->mirror_count; i++)
		count += report_left_bytes(&report->mirror[i]) > 0;
	besides = 1 + 2 * count + (is_one ? report->mirror->member_count : 0);
	rows = count && rows > besides + count ? (rows - besides) / count : 1;
	for (uint32_t i = 0; i < report->mirror_count && drawn < screen->rows / 3; i++) {
		const struct report_mirror *mirror = &report->mirror[i];

		map_init(&map, mirror, map_columns(screen), rows < MAP_ROWS ? rows : MAP_ROWS);
		if ((!is_one && !report_left_bytes(mirror)) ||
		    map_get(&map, frame->call, report, mirror, is_one, &ignored))
			continue;
		screen_ink(screen, INK_HEAD, "\n%s", mirror->name);
		fprintf(screen->out, ": a cell is %s\n",
			size_text(map.step * mirror->region_bytes).text);
		map_print_cells(screen, &map, mirror);
		drawn++;
	}
	if (drawn)
		map_print_signs(screen);
	if (drawn && is_one)
		map_print_members(screen, &map, report->mirror);
}

static void watch_draw(struct frame *frame)
{
	print_status(&frame->call->screen, frame->report);
	maps_draw(frame);
	print_events(&frame->call->screen, frame->report, EVENT_ROWS - 2);
}

/* Returns NULL if it fails. top then shows only what this node knows. */
static json_t *view_ask(void)
{
	struct cm_errmsg ignored;
	json_t *view = NULL;

	return overview_get(CLVMD_SOCKET, 0, &view, &ignored) ? NULL : view;
}

static void top_draw(struct frame *frame)
{
	json_auto_t *view = view_ask();

	print_top(&frame->call->screen, frame->report, frame->last, frame->elapsed_ms, view);
}

int verb_watch(const struct call *call, struct cm_errmsg *err)
{
	return live_run(call, watch_draw, 0, err);
}

int verb_top(const struct call *call, struct cm_errmsg *err)
{
	json_decref(view_ask());	/* the nodes measure from one question to the next */
	return live_run(call, top_draw, call->interval_ms < 1000 ? call->interval_ms : 1000, err);
}
