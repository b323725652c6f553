/* SPDX-License-Identifier: GPL-2.0-only */
/* main.c - the command line of csnapd: it runs the daemon, or sends one request to it. */
#include <getopt.h>
#include <stdio.h>
#include <string.h>

#include "daemons/csnapd/daemon.h"
#include "lib/daemon/csnapd_ctl.h"

#define EXIT_USAGE	2
#define STATUS_S	10

enum long_option {
	OPT_CLUSTER = 256, OPT_LOG_LEVEL, OPT_STATUS, OPT_ATTACH, OPT_WAIT, OPT_RESIZE, OPT_DETACH,
};

static const struct option long_options[] = {
	{"foreground", no_argument, NULL, 'f'},
	{"cluster", required_argument, NULL, OPT_CLUSTER},
	{"log-level", required_argument, NULL, OPT_LOG_LEVEL},
	{"status", no_argument, NULL, OPT_STATUS},
	{"attach", required_argument, NULL, OPT_ATTACH},
	{"wait", required_argument, NULL, OPT_WAIT},
	{"resize", required_argument, NULL, OPT_RESIZE},
	{"detach", required_argument, NULL, OPT_DETACH},
	{"help", no_argument, NULL, 'h'},
	{"version", no_argument, NULL, 'V'},
	{NULL, 0, NULL, 0},
};

static const char help[] =
	"Usage: csnapd [OPTIONS]\n"
	"Serves the snapshots of volumes that are active on several nodes.\n\n"
	"  -f, --foreground               stay in the foreground, and log to stderr\n"
	"      --cluster corosync|local   default: corosync if it is configured\n"
	"      --log-level LEVEL          err, warn, info (default) or debug\n"
	"  -h, --help                     show this text\n"
	"  -V, --version                  show the version\n\n"
	"Requests to the running daemon; see csnapd(8):\n"
	"      --status                   list this node's stores\n"
	"      --attach 'KEY=VALUE ...'   serve a store whose tables were made with dmsetup\n"
	"      --wait STORE               wait until this node is connected to its server\n"
	"      --resize STORE             use the new size of its device\n"
	"      --detach STORE             stop serving it\n";

static void print_line(void *ctx, const char *key, const char *value)
{
	(void)ctx;
	printf("%s=%s\n", key, value);
}

static void print_status(void *ctx, const struct csnapd_status *status)
{
	csnapd_status_encode(status, print_line, ctx);
	putchar('\n');
}

static int attach(const char *words, struct cm_errmsg *err)
{
	char line[CTL_REQ_MAX];
	struct csnapd_store store;
	struct ctl_req req;

	if (snprintf(line, sizeof(line), "attach %s", words) >= (int)sizeof(line)) {
		cm_err_set(err, "the argument of --attach is too long");
		return -EINVAL;
	}
	for (char *at = line; (at = strpbrk(at, "\t\n"));)
		*at = ' ';
	if (ctl_req_parse(line, &req, err) || csnapd_store_decode(&req, &store, err))
		return -EINVAL;
	return csnapd_attach(CSNAPD_SOCKET, &store, err);
}

static int request_run(int request, const char *argument)
{
	struct cm_errmsg err;
	int r;

	if (request == OPT_STATUS)
		r = csnapd_status(CSNAPD_SOCKET, STATUS_S, print_status, NULL, &err);
	else if (request == OPT_ATTACH)
		r = attach(argument, &err);
	else if (request == OPT_WAIT)
		r = csnapd_wait(CSNAPD_SOCKET, argument, CSNAPD_TIMEOUT_S, &err);
	else if (request == OPT_RESIZE)
		r = csnapd_resize(CSNAPD_SOCKET, argument, &err);
	else
		r = csnapd_detach(CSNAPD_SOCKET, argument, &err);
	if (r)
		fprintf(stderr, "csnapd: %s\n", err.text);
	return r ? 1 : 0;
}

static int try_help(void)
{
	fputs("Try 'csnapd --help'.\n", stderr);
	return EXIT_USAGE;
}

static int bad_value(const char *option, const char *choices)
{
	fprintf(stderr, "csnapd: %s %s: must be %s\n", option, optarg, choices);
	return EXIT_USAGE;
}

int main(int argc, char **argv)
{
	struct daemon_options options = { .level = LG_INFO };
	const char *argument = NULL;
	int c, request = 0;

	while ((c = getopt_long(argc, argv, "fhV", long_options, NULL)) != -1) {
		switch (c) {
		case 'f':
			options.in_foreground = true;
			break;
		case OPT_CLUSTER:
			if (strcmp(optarg, "corosync") && strcmp(optarg, "local"))
				return bad_value("--cluster", "corosync or local");
			options.provider = optarg;
			break;
		case OPT_LOG_LEVEL:
			if (lg_level_parse(optarg, &options.level))
				return bad_value("--log-level", "err, warn, info or debug");
			break;
		case 'h':
			fputs(help, stdout);
			return 0;
		case 'V':
			puts("csnapd " CM_VERSION);
			return 0;
		case '?':
			return try_help();
		default:
			if (request) {
				fputs("csnapd: give only one request\n", stderr);
				return try_help();
			}
			request = c;
			argument = optarg;
		}
	}
	if (optind < argc) {
		fprintf(stderr, "csnapd: unexpected argument \"%s\"\n", argv[optind]);
		return try_help();
	}
	return request ? request_run(request, argument) : daemon_run(&options);
}
