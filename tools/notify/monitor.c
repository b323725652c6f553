/* SPDX-License-Identifier: GPL-2.0-only */
#include "tools/notify/monitor.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "lib/daemon/conf.h"
#include "lib/daemon/paths.h"
#include "lib/daemon/pidfile.h"
#include "lib/report/overview/overview.h"
#include "tools/notify/delivery.h"
#include "tools/notify/message.h"

#define PIDFILE		CM_PID_DIR "/cmirror-notify.pid"
#define LEDGERS_PATH	CM_STATE_DIR "/notified"
#define FORMAT		1
#define ROUND_MIN_MS	2000U
#define ROUND_MAX_MS	15000U
#define IDLE_MS		5000U	/* between reads of cmirror.conf while nothing is set */
#define LATE_MS		30000U	/* after its next round is this late, the service counts as hung */
#define STOP_MS		5000U	/* for a delivery to end, which would otherwise be repeated */
#define RESAVE_S	86400U

struct channel {
	struct notifier notifier;
	struct delivery delivery;
	struct changes queue;	/* the changes of this attempt that are not settled */
	size_t in_flight;	/* the first of them */
	bool has_failed;	/* in this attempt */
	struct cm_errmsg error;	/* of the last attempt, or "" */
};

struct monitor {
	struct notify_conf conf;
	struct channel channel[CHANNEL_END];
	json_t *view, *stored;
	uint64_t round_ms, stop_ms;	/* when the next round is due; 0 = not stopping */
	bool has_news;
};

/* While the file is invalid, the last settings stay, and health reports it. */
static void conf_reload(struct monitor *monitor)
{
	struct cm_errmsg ignored;
	struct conf conf;

	conf_defaults(&conf);
	if (conf_read(CM_CONF_FILE, &conf, &ignored))
		return;
	for (enum channel_id id = 0; id < CHANNEL_END; id++) {
		struct notifier *notifier = &monitor->channel[id].notifier;

		notifier->delay_ms = 1000ULL * conf.notify.delay_s;
		if (strcmp(conf.notify.sendmail, monitor->conf.sendmail) != 0 ||
		    strcmp(channel_target(&conf.notify, id),
			   channel_target(&monitor->conf, id)) != 0)
			notifier->retry_ms = 0;
	}
	monitor->conf = conf.notify;
}

static void ledgers_store(struct monitor *monitor)
{
	json_auto_t *ledgers = json_object();
	uint64_t time_s = (uint64_t)time(NULL);

	for (enum channel_id id = 0; id < CHANNEL_END; id++) {
		json_auto_t *ledger = notifier_ledger(&monitor->channel[id].notifier);

		if (json_object_size(ledger))
			doc_set(ledgers, channel_names[id], json_incref(ledger));
	}
	if (json_equal(ledgers, doc_child(monitor->stored, "ledgers")) &&
	    (!json_object_size(ledgers) || time_s < doc_number(monitor->stored, "time") + RESAVE_S))
		return;
	doc_set_number(monitor->stored, "format", FORMAT);
	doc_set_number(monitor->stored, "time", time_s);
	doc_set(monitor->stored, "ledgers", json_incref(ledgers));
	if (doc_save(monitor->stored, LEDGERS_PATH, FILE_DURABLE))
		fputs("cannot write " LEDGERS_PATH ": a reboot may repeat messages\n", stderr);
}

/* The other nodes no longer know which findings of an older ledger have ended. */
static json_t *ledgers_load(void)
{
	json_auto_t *stored = json_load_file(LEDGERS_PATH, 0, NULL);

	if (doc_number(stored, "format") != FORMAT ||
	    doc_number(stored, "time") + LEDGER_RETENTION_S < (uint64_t)time(NULL))
		return json_object();
	return json_incref(stored);
}

/* For this node's report. The ledgers stay there after the service has stopped. */
static void publish(struct monitor *monitor, uint64_t until_ms)
{
	json_auto_t *doc = json_object();

	doc_set_number(doc, "until_ms", until_ms);
	for (enum channel_id id = 0; id < CHANNEL_END; id++) {
		const struct channel *channel = &monitor->channel[id];
		json_t *state;

		if (!*channel_target(&monitor->conf, id))
			continue;
		state = doc_set(doc_child(doc, "channels"), channel_names[id],
				notifier_state(&channel->notifier));
		doc_set_text(state, "target", channel_target(&monitor->conf, id));
		doc_set_text(state, "error", *channel->error.text ? channel->error.text : NULL);
		doc_set(state, "is_failing", json_boolean(channel->notifier.failures));
	}
	(void)doc_save(doc, NOTIFY_STATE_FILE, FILE_CACHED);
	ledgers_store(monitor);
	monitor->has_news = false;
}

/* A program that fails for one change still gets the others, unless it hangs or cannot start. */
static void delivery_settle(struct channel *channel, int r, const struct cm_errmsg *err)
{
	for (; channel->in_flight; channel->in_flight--) {
		const struct change *change = channel->queue.change;

		if (!r) {
			notifier_delivered(&channel->notifier, change, (uint64_t)time(NULL));
			fprintf(stderr, "%s: %s: %s\n", channel->notifier.channel,
				change_event_word(change->event), change->what.text);
		}
		changes_drop(&channel->queue, 1);
	}
	if (r) {
		fprintf(stderr, "%s: not delivered: %s\n", channel->notifier.channel, err->text);
		channel->error = *err;
		channel->has_failed = true;
	}
	if (r && r != -EIO)
		changes_drop(&channel->queue, channel->queue.change_count);
	if (channel->queue.change_count)
		return;
	if (channel->has_failed)
		notifier_failed(&channel->notifier, cm_clock_ms());
	else
		*channel->error.text = '\0';
	channel->has_failed = false;
}

static void channel_advance(struct monitor *monitor, enum channel_id id)
{
	struct channel *channel = &monitor->channel[id];
	struct cm_errmsg err;
	int r;

	if (channel->delivery.pid) {
		r = delivery_poll(&channel->delivery, &err);
		if (r == -EINPROGRESS)
			return;
		delivery_settle(channel, r, &err);
		monitor->has_news = true;
	}
	if (!channel->queue.change_count || monitor->stop_ms)
		return;
	r = delivery_start(&channel->delivery, &monitor->conf, id, &channel->queue, monitor->view,
			   &err);
	channel->in_flight = (size_t)MAX(r, 0);
	if (r < 0)
		delivery_settle(channel, r, &err);
	monitor->has_news |= r < 0;
}

/* Rounds begin at multiples of their period, so that the nodes share one set of reports. */
static uint64_t round_wait_ms(const struct notify_conf *conf)
{
	uint64_t period_ms = MIN(MAX(500ULL * conf->delay_s, ROUND_MIN_MS), ROUND_MAX_MS);
	struct timespec now = { 0 };

	if (!*conf->mail && !*conf->program)
		return IDLE_MS;
	(void)clock_gettime(CLOCK_REALTIME, &now);
	return period_ms -
	       ((uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000) % period_ms;
}

static void round_run(struct monitor *monitor)
{
	uint64_t time_s = (uint64_t)time(NULL), now_ms = cm_clock_ms();
	json_auto_t *answers = NULL;
	struct cm_errmsg ignored;

	if ((!*monitor->conf.mail && !*monitor->conf.program) ||
	    overview_ask(CLVMD_SOCKET, 0, &answers, &ignored))
		return;
	json_decref(monitor->view);
	monitor->view = overview_merge(answers, time_s);
	for (enum channel_id id = 0; id < CHANNEL_END; id++) {
		struct channel *channel = &monitor->channel[id];
		struct changes changes;

		if (!*channel_target(&monitor->conf, id))
			continue;
		changes = notifier_round(&channel->notifier, answers, monitor->view, now_ms,
					 time_s);
		if (channel->queue.change_count)
			changes_drop(&changes, changes.change_count);
		else
			channel->queue = changes;
	}
}

/* Returns whether to go on. */
static bool event_wait(struct monitor *monitor, const sigset_t *signals)
{
	uint64_t next_ms = monitor->stop_ms ?: monitor->round_ms, now_ms = cm_clock_ms();
	bool is_delivering = false;
	struct timespec wait;
	int signo;

	for (enum channel_id id = 0; id < CHANNEL_END; id++) {
		if (!monitor->channel[id].delivery.pid)
			continue;
		is_delivering = true;
		next_ms = MIN(next_ms, monitor->channel[id].delivery.end_ms);
	}
	if (monitor->stop_ms && (!is_delivering || now_ms >= monitor->stop_ms))
		return false;
	while (!is_delivering && waitpid(-1, NULL, WNOHANG) > 0)
		continue;	/* those that were killed */
	next_ms -= MIN(next_ms, now_ms);
	wait = (struct timespec){ (time_t)(next_ms / 1000), (long)(next_ms % 1000) * 1000000 };
	signo = sigtimedwait(signals, NULL, &wait);
	if (signo == SIGTERM || signo == SIGINT)
		monitor->stop_ms = cm_clock_ms() + STOP_MS;
	return true;
}

static void monitor_run(struct monitor *monitor)
{
	sigset_t signals;

	(void)sigemptyset(&signals);
	(void)sigaddset(&signals, SIGTERM);
	(void)sigaddset(&signals, SIGINT);
	(void)sigaddset(&signals, SIGCHLD);
	(void)sigprocmask(SIG_BLOCK, &signals, NULL);
	conf_reload(monitor);
	publish(monitor, cm_clock_ms() + LATE_MS);
	do {
		if (!monitor->stop_ms && cm_clock_ms() >= monitor->round_ms) {
			conf_reload(monitor);
			round_run(monitor);
			monitor->round_ms = cm_clock_ms() + round_wait_ms(&monitor->conf);
			monitor->has_news = true;
		}
		for (enum channel_id id = 0; id < CHANNEL_END; id++)
			channel_advance(monitor, id);
		if (monitor->has_news)
			publish(monitor, monitor->round_ms + LATE_MS);
	} while (event_wait(monitor, &signals));
	publish(monitor, 0);
}

int notify_monitor(struct cm_errmsg *err)
{
	static struct monitor monitor = { .conf = NOTIFY_CONF_DEFAULTS };
	int pid_fd, r = pidfile_lock(PIDFILE, &pid_fd, err);

	if (r)
		return r;
	monitor.stored = ledgers_load();
	for (enum channel_id id = 0; id < CHANNEL_END; id++)
		notifier_init(&monitor.channel[id].notifier, channel_names[id],
			      doc_get(doc_get(monitor.stored, "ledgers"), channel_names[id]),
			      cm_clock_ms());
	monitor_run(&monitor);
	pidfile_unlock(PIDFILE, pid_fd);
	return 0;
}
