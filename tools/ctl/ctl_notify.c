/* SPDX-License-Identifier: GPL-2.0-only */
/* ctl_notify.c - the commands of cmirrorctl notify. */
#include <errno.h>
#include <poll.h>
#include <string.h>

#include "lib/daemon/conf.h"
#include "lib/daemon/paths.h"
#include "tools/ctl/ctl_cluster.h"
#include "tools/notify/delivery.h"
#include "tools/notify/monitor.h"

#define POLL_MS 20

static bool test_send(const struct notify_conf *conf, enum channel_id id, const json_t *view)
{
	struct change test = { .event = EVENT_TEST,
			       .what = { .kind = "test", .text = "this is a test message" } };
	struct delivery delivery;
	struct cm_errmsg err;
	int r;

	r = delivery_start(&delivery, conf, id, &(struct changes){ 1, &test }, view, &err);
	while (r > 0 || r == -EINPROGRESS) {
		(void)poll(NULL, 0, POLL_MS);
		r = delivery_poll(&delivery, &err);
	}
	if (r)
		fprintf(stderr, "cmirrorctl: the test %s failed: %s\n",
			id == CHANNEL_MAIL ? "mail" : "call", err.text);
	else if (id == CHANNEL_MAIL)
		printf("%s has accepted a test mail to %s.\n", conf->sendmail, conf->mail);
	else
		printf("%s has accepted a test message.\n", conf->program);
	return !r;
}

int verb_notify_test(const struct call *, struct cm_errmsg *err)
{
	json_auto_t *view = NULL;
	bool is_ok = true;
	struct conf conf;
	int r;

	conf_defaults(&conf);
	r = conf_read(CM_CONF_FILE, &conf, err);
	if (r)
		return r;
	if (*conf.notify.error || (!*conf.notify.mail && !*conf.notify.program)) {
		cm_err_set(err, "%s", *conf.notify.error ? conf.notify.error :
			   "set notify_mail or notify_program in " CM_CONF_FILE " first");
		return -EINVAL;
	}
	r = cluster_view_get(&view, err);
	if (r)
		return r;
	for (enum channel_id id = 0; id < CHANNEL_END; id++)
		if (*channel_target(&conf.notify, id))
			is_ok &= test_send(&conf.notify, id, view);
	return is_ok ? EXIT_OK : EXIT_FAILED;
}

int verb_notify_monitor(const struct call *, struct cm_errmsg *err)
{
	return notify_monitor(err);
}

static const char *role_of(const json_t *notify, const struct channel_state *state)
{
	if (!doc_flag(notify, "is_running"))
		return "stopped";
	if (state->is_failing)
		return "failing";
	return state->is_sender ? "sender" : "standby";
}

static void node_print(const json_t *answer, json_t *announced)
{
	const json_t *notify = doc_get(doc_get(answer, "report"), "notify");
	json_t *channels = doc_get(notify, "channels");

	if (!json_object_size(channels))
		printf("%-12s %-8s %s\n", doc_text(answer, "name"), "-",
		       doc_get(answer, "report") ? "off" : "unknown");
	DOC_EACH_MEMBER(channel, channels) {
		struct channel_state state = channel_state_decode(channel);
		const char *role = role_of(notify, &state);

		printf("%-12s %-8s %-8s %s\n", doc_text(answer, "name"), DOC_KEY(channel), role,
		       state.target);
		if (state.error)
			printf("  Its last attempt failed: %s\n", state.error);
		DOC_EACH_MEMBER(entry, state.ledger)
			if (!strcmp(role, "sender"))
				doc_set_add(announced, ledger_entry_decode(entry).open.text);
	}
}

int verb_notify_status(const struct call *, struct cm_errmsg *err)
{
	json_auto_t *answers = NULL, *announced = json_object();
	int r = cluster_ask(&answers, err);

	if (r)
		return r;
	printf("%-12s %-8s %-8s %s\n", "NODE", "CHANNEL", "STATE", "TARGET");
	DOC_EACH(answer, answers)
		node_print(answer, announced);
	if (json_object_size(announced))
		puts("\nAnnounced, and not ended yet:");
	DOC_EACH_MEMBER(text, announced)
		printf("  %s\n", doc_string(text));
	return EXIT_OK;
}
