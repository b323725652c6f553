/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/cmlvm/ops/cmlvm_remote.h"

#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/command_client.h"
#include "lib/daemon/command_stream.h"
#include "tools/cmlvm/cli/cmlvm_interrupt.h"
#include "tools/cmlvm/cli/cmlvm_stock.h"

#define TIMEOUT_S	180
#define POLL_MS		100
#define PING_MS		10000U	/* a worker that is gone is reported in reply */
#define PROMPT_END	"]: "

struct session {
	struct command_client client;
	char tail[sizeof(PROMPT_END)];	/* of its error output */
};

static void on_output(void *ctx, bool is_error, const char *data, size_t len)
{
	struct session *s = ctx;

	(void)fwrite(data, 1, len, is_error ? stderr : stdout);
	(void)fflush(stdout);
	for (size_t i = 0; is_error && i < len; i++) {
		memmove(s->tail, s->tail + 1, sizeof(s->tail) - 2);
		s->tail[sizeof(s->tail) - 2] = data[i];
	}
}

static void line_send(struct session *s, const char *line)
{
	command_client_send(&s->client, line);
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
	struct session s = {
		.client = { .on_output = on_output, .ctx = &s, .timeout_s = TIMEOUT_S },
	};
	bool is_interrupted = false;
	char request[64];

	(void)snprintf(request, sizeof(request), "command node=%u", node->nodeid);
	interrupts_defer();
	command_client_start(&s.client, request);
	words_send(&s, words);
	while (!s.client.has_ended) {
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
	if (!s.client.has_failed)
		return s.client.code;
	(void)fprintf(stderr, "  No result from %s, which has the LV active: %s. Check with lvs "
		      "before you repeat the command.\n", node->name, s.client.err.text);
	return STOCK_FAILED;
}
