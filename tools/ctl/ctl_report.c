/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * ctl_report.c - joins the support archives of all nodes. Each node removes its own secrets, so
 * none crosses the network. A node that fails costs only its own part.
 */
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/command_client.h"
#include "lib/daemon/paths.h"
#include "lib/report/overview/overview.h"
#include "tools/ctl/ctl.h"
#include "tools/support/archive.h"
#include "tools/support/collect.h"

#define COMMANDS_S	30U
#define SILENCE_MS	10000U	/* of a node, beyond the time of its commands */
#define CLVMD_S		10
#define POLL_MS		100

struct remote {
	const json_t *node;
	struct command_client client;
	FILE *stream;
	char *data;
	size_t bytes;
	uint64_t end_ms;	/* each piece of output extends it */
};

struct gathering {
	unsigned int timeout_s;
	json_t *view;
	size_t count;
	struct remote *remote;
	const char *doubt;	/* why other nodes may exist, or NULL */
};

static void on_output(void *ctx, bool is_error, const char *data, size_t len)
{
	struct remote *remote = ctx;

	if (is_error)
		return;
	(void)fwrite(data, 1, len, remote->stream);
	remote->end_ms = cm_clock_ms() + 3ULL * SILENCE_MS;
}

static void remote_start(struct remote *remote, const json_t *node, unsigned int timeout_s)
{
	char request[80];

	*remote = (struct remote){
		.node = node, .end_ms = cm_clock_ms() + 1000ULL * timeout_s + SILENCE_MS,
		.client = { .on_output = on_output, .ctx = remote, .timeout_s = CLVMD_S },
	};
	remote->stream = open_memstream(&remote->data, &remote->bytes);
	CM_ASSERT(remote->stream);
	(void)snprintf(request, sizeof(request), "command node=%" PRIu64 " report=%u",
		       doc_number(node, "id"), timeout_s);
	command_client_start(&remote->client, request);
}

/* Also the nodes that were too slow for the view. clvmd refuses those that it cannot reach. */
static void remotes_start(struct gathering *gathering)
{
	const json_t *nodes = doc_get(gathering->view, "nodes");

	gathering->remote = calloc(json_array_size(nodes) + 1, sizeof(*gathering->remote));
	CM_ASSERT(gathering->remote);
	DOC_EACH(node, nodes) {
		if (!doc_number(node, "id"))
			gathering->doubt = doc_text(node, "reason");
		else if (!doc_is(node, "name", doc_text(gathering->view, "node")))
			remote_start(&gathering->remote[gathering->count++], node,
				     gathering->timeout_s);
	}
}

static void remotes_wait(struct gathering *gathering)
{
	for (bool is_any = true; is_any; (void)poll(NULL, 0, POLL_MS)) {
		is_any = false;
		for (size_t i = 0; i < gathering->count; i++) {
			struct remote *remote = &gathering->remote[i];

			command_client_send(&remote->client, "");
			if (!remote->client.has_ended && cm_clock_ms() > remote->end_ms) {
				command_client_send(&remote->client, "interrupt");
				remote->client.has_ended = remote->client.has_failed = true;
				cm_err_set(&remote->client.err, "no answer");
			}
			is_any |= !remote->client.has_ended;
		}
	}
}

/* Adds the node's files to @out, or else a line to @missing. */
static void remote_take(struct remote *remote, FILE *out, FILE *missing)
{
	const char *reason = "its archive is incomplete";
	size_t bytes;

	CM_ASSERT(!fclose(remote->stream));
	bytes = archive_files_bytes(remote->data, remote->bytes);
	(void)fwrite(remote->data, 1, bytes, out);
	free(remote->data);
	if (remote->client.has_failed)
		reason = doc_get(remote->node, "reason") ? doc_text(remote->node, "reason") :
							   remote->client.err.text;
	if (!bytes || remote->client.code)
		fprintf(missing, "%s is missing: %s\n", doc_text(remote->node, "name"), reason);
}

/* Returns a line for each node that is missing; free() it. */
static char *nodes_gather(struct gathering *gathering, FILE *out)
{
	char *text = NULL;
	size_t bytes = 0;
	FILE *missing = open_memstream(&text, &bytes);

	CM_ASSERT(missing);
	remotes_start(gathering);
	if (!collect_node(out, gathering->timeout_s))
		fputs("this node is missing: its configuration files could not be read\n", missing);
	remotes_wait(gathering);
	for (size_t i = 0; i < gathering->count; i++)
		remote_take(&gathering->remote[i], out, missing);
	free(gathering->remote);
	if (gathering->doubt)
		fprintf(missing, "all other nodes are missing: here, %s\n", gathering->doubt);
	CM_ASSERT(!fclose(missing));
	if (bytes)
		archive_add(out, REPORT_TOP, "MISSING", text, bytes);
	archive_end(out);
	return text;
}

/* Never an existing file: root may be writing into a directory that others can write to. */
static FILE *output_open(const char *path, struct cm_errmsg *err)
{
	int fd;
	FILE *out;

	if (!strcmp(path, "-")) {
		cm_err_set(err, "an archive is not for a terminal: redirect the output");
		return isatty(STDOUT_FILENO) ? NULL : stdout;
	}
	fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	out = fd < 0 ? NULL : fdopen(fd, "w");
	if (!out)
		cm_err_set(err, "cannot create %s: %s", path, cm_strerror(-errno));
	return out;
}

static int output_close(FILE *out, const char *path, struct cm_errmsg *err)
{
	bool has_failed = ferror(out);

	if (out == stdout)
		return 0;
	if (fclose(out) || has_failed) {
		cm_err_set(err, "cannot write %s: %s", path, cm_strerror(-errno));
		(void)unlink(path);
		return -EIO;
	}
	printf("Wrote %s. It has no passwords or keys, but names and addresses.\n", path);
	return 0;
}

int verb_report(const struct call *call, struct cm_errmsg *err)
{
	struct gathering gathering = { .timeout_s = call->report_timeout_s ?: COMMANDS_S };
	char usual[64] = "", *missing;
	const char *path = call->output ?: usual;
	json_auto_t *view = NULL;
	time_t now = time(NULL);
	bool is_partial;
	struct tm tm;
	FILE *out;
	int r;

	if (geteuid())
		return -EACCES;
	r = call->is_local ? 0 : overview_get(CLVMD_SOCKET, 0, &view, err);
	if (r)
		return r;
	/* Not the working directory, which may be on the storage that hangs. */
	(void)strftime(usual, sizeof(usual), "/var/tmp/" REPORT_TOP "-%Y%m%d-%H%M%S.tar.gz",
		       localtime_r(&now, &tm));
	out = output_open(path, err);
	if (!out)
		return -EIO;
	gathering.view = view;
	missing = nodes_gather(&gathering, out);
	is_partial = *missing;
	if (is_partial)
		fprintf(stderr, "%sOn a missing node that is up, run: cmirrorctl report --local\n",
			missing);
	free(missing);
	r = output_close(out, path, err);
	return r ?: is_partial ? EXIT_PARTIAL : EXIT_OK;
}
