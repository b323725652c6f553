/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_remote.h"

#include <errno.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/command_stream.h"
#include "lib/daemon/ctl.h"
#include "lib/daemon/paths.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define TIMEOUT_S	180
#define POLL_MS		100
#define PING_MS		10000U	/* a worker that is gone is reported in reply */
#define PROMPT_END	"]: "

struct session {
	char id[24];
	char tail[sizeof(PROMPT_END)];	/* of its error output */
	int code;			/* -1 while it runs */
	bool has_failed;
	struct cm_errmsg err;
};

static void result_take(struct session *s, const char *result)
{
	char *text;

	s->has_failed = strtol(result, &text, 10) != 0;
	s->code = (int)strtol(text, NULL, 10);
	cm_err_set(&s->err, "%s", text + strspn(text, " "));
}

static void reply_line(void *ctx, const char *key, const char *value)
{
	char data[COMMAND_OUTPUT_DATA];
	struct session *s = ctx;
	ssize_t len = command_line_decode(value, "out", data);

	if (!strcmp(key, "id"))
		(void)snprintf(s->id, sizeof(s->id), "%s", value);
	if (!strncmp(value, "done ", 5))
		result_take(s, value + 5);
	if (len > 0) {
		(void)fwrite(data, 1, (size_t)len, stdout);
		(void)fflush(stdout);
	}
	len = command_line_decode(value, "err", data);
	if (len > 0)
		(void)fwrite(data, 1, (size_t)len, stderr);
	for (ssize_t i = 0; i < len; i++) {
		memmove(s->tail, s->tail + 1, sizeof(s->tail) - 2);
		s->tail[sizeof(s->tail) - 2] = data[i];
	}
}

static bool is_running(const struct session *s)
{
	return !s->has_failed && s->code < 0;
}

static void request_send(struct session *s, const char *request)
{
	if (is_running(s) &&
	    ctl_client_call(CLVMD_SOCKET, request, TIMEOUT_S, reply_line, s, &s->err))
		s->has_failed = true;
}

/* Also fetches the output. */
static void line_send(struct session *s, const char *line)
{
	char request[CTL_REQ_MAX];

	(void)snprintf(request, sizeof(request), "command id=%s line=\"%s\"", s->id, line);
	request_send(s, request);
}

static void words_send(struct session *s, const struct args *words)
{
	size_t total = 0;
	char run[32];

	for (size_t i = 0; i < words->count; i++) {
		size_t bytes = strlen(words->word[i]) + 1;

		for (size_t at = 0; at < bytes; at += COMMAND_ORDER_DATA)
			line_send(s, command_line_encode("words", words->word[i] + at,
							 MIN(bytes - at, COMMAND_ORDER_DATA)).text);
		total += bytes;
	}
	(void)snprintf(run, sizeof(run), "run %zu", total);
	line_send(s, run);
}

/* Input is read only for a question, and no further than its answer: the rest is the caller's. */
static void answer_pass(struct session *s)
{
	char byte = '\n';
	size_t len = read(STDIN_FILENO, &byte, 1) == 1;

	if (byte == '\n')
		memset(s->tail, 0, sizeof(s->tail));
	line_send(s, command_line_encode("input", &byte, len).text);
}

int remote_run(const struct lv_user *node, const struct args *words)
{
	struct pollfd input = { .fd = STDIN_FILENO, .events = POLLIN };
	uint64_t ping_ms = cm_clock_ms() + PING_MS;
	struct session s = { .code = -1 };
	bool is_interrupted = false;
	char request[64];

	(void)snprintf(request, sizeof(request), "command node=%u", node->nodeid);
	interrupts_defer();
	request_send(&s, request);
	words_send(&s, words);
	while (is_running(&s)) {
		if (interrupts_seen() && !is_interrupted) {
			is_interrupted = true;
			line_send(&s, "interrupt");
		} else if (poll(&input, !strcmp(s.tail, PROMPT_END), POLL_MS) > 0) {
			answer_pass(&s);
		} else if (cm_clock_ms() < ping_ms) {
			line_send(&s, "");
		} else {
			ping_ms = cm_clock_ms() + PING_MS;
			line_send(&s, "ping");
		}
	}
	if (!s.has_failed)
		return s.code;
	(void)fprintf(stderr, "  No result from %s, which has the LV active: %s. Check with lvs "
		      "before you repeat the command.\n", node->name, s.err.text);
	return STOCK_FAILED;
}
