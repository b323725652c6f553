/* SPDX-License-Identifier: GPL-2.0-only */
/* work_witness.c - see work_witness.h. */
#include "daemons/clvmd/worker/work_witness.h"

#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>

#include "base/clock.h"
#include "lib/cluster/nodelist.h"
#include "lib/daemon/cluster_request.h"
#include "lib/daemon/legs_ctl.h"
#include "lib/daemon/witness.h"

#define REQUEST_TIMEOUT_S	50
#define BUSY_WAIT_MS		15000U
#define WITH_FOREIGN		"foreign"	/* 0.4.0 gives the whole reply only with this */
#define RETRY_MS		100

/* ---- on every node ---- */

/* Returns false if the reply is full. */
static bool hex_add(struct work *w, uint64_t number)
{
	size_t len = strlen(w->note), room = MIN(sizeof(w->note), CVW_TEXT_BYTES) - len;

	return (size_t)snprintf(w->note + len, room, "%s%" PRIx64, len ? " " : "", number) < room;
}

static bool reply_print(struct work *w, bool is_running, const struct leg_record *record,
			const struct witness_summary *foreign)
{
	bool fits = hex_add(w, is_running) && hex_add(w, record->states.gen) &&
		    hex_add(w, record->states.current) && hex_add(w, record->states.live);

	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		fits &= hex_add(w, record->id[nr]);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		fits &= hex_add(w, record->states.min_gen[nr]);
	fits &= hex_add(w, foreign->gen);
	for (uint32_t nr = 0; foreign->gen && nr < LEGS_MAX; nr++)
		fits &= hex_add(w, foreign->id[nr]) && hex_add(w, foreign->stale_gen[nr]);
	return fits;
}

static int witness_tell(struct work *w, struct cm_errmsg *err)
{
	struct witness_summary foreign = { .gen = 0 };
	struct legs_report report;
	struct leg_record record;
	bool is_running;
	int r;

	if (!w->words || !cvw_dm_uuid_is_valid(w->words)) {
		cm_err_set(err, "invalid log uuid");
		return -EINVAL;
	}
	is_running = !legs_ctl_status(CMIRRORD_SOCKET, w->words, &report, err) &&
		     report.status.states.gen;
	if (is_running) {	/* a single log has no witness file */
		record.count = report.status.set.count;
		memcpy(record.id, report.status.set.id, sizeof(record.id));
		record.states = report.status.states;
	}
	r = is_running ? 0 : witness_read(WITNESS_DIRS, w->words, &record, err);
	if (!r && !is_running)
		r = witness_foreign_read(WITNESS_DIRS, w->words, &foreign, err);
	if (r || (!record.count && !foreign.gen) || reply_print(w, is_running, &record, &foreign))
		return r;
	cm_err_set(err, "its record is too long");
	return -EOVERFLOW;
}

const struct work_ops work_witness_ops = { .verb = "witness", .prepare = witness_tell };

/* ---- on the node that asks ---- */

struct hearing {
	const struct leg_set *set;
	struct testimony *testimony;
	struct nodelist silent;
	bool is_busy;
	char node[64];		/* whose reply is being read */
	long code;
};

static uint64_t hex_next(const char **text)
{
	char *end = NULL;
	uint64_t number = strtoull(*text, &end, 16);

	*text = end;
	return number;
}

static void record_take(struct hearing *hearing, const char *text)
{
	struct leg_record record = { .count = 0 };
	bool is_running = hex_next(&text);
	struct witness_summary foreign = { .gen = 0 };
	struct leg_states states;

	record.states.gen = hex_next(&text);
	record.states.current = (uint32_t)hex_next(&text);
	record.states.live = (uint32_t)hex_next(&text);
	while (*text && record.count < LEGS_MAX)
		record.id[record.count++] = (uint32_t)hex_next(&text);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++)
		record.states.min_gen[nr] = hex_next(&text);
	foreign.gen = hex_next(&text);
	for (uint32_t nr = 0; nr < LEGS_MAX; nr++) {
		foreign.id[nr] = (uint32_t)hex_next(&text);
		foreign.stale_gen[nr] = hex_next(&text);
	}
	witness_summary_testify(&foreign, hearing->set, &hearing->testimony->witnesses);
	leg_witnesses_add(&hearing->testimony->witnesses, hearing->set, &record);
	if (is_running && leg_record_map(&record, hearing->set, &states))
		hearing->testimony->in_use |= states.live;
}

static void node_heard(struct nodelist *silent, unsigned long nodeid)
{
	for (uint32_t i = 0; i < silent->count; i++)
		if (silent->node[i].id == nodeid)
			silent->node[i] = silent->node[--silent->count];
}

static void reply_line(void *ctx, const char *key, const char *value)
{
	struct hearing *hearing = ctx;

	if (!strcmp(key, "node"))
		(void)snprintf(hearing->node, sizeof(hearing->node), "%s", value);
	else if (!strcmp(key, "nodeid"))
		node_heard(&hearing->silent, strtoul(value, NULL, 10));
	else if (!strcmp(key, "code"))
		hearing->code = strtol(value, NULL, 10);
	else if (!strcmp(key, "text") && hearing->code)
		cm_err_set(&hearing->testimony->gap, "%s cannot tell (%s)", hearing->node, value);
	else if (!strcmp(key, "text"))
		record_take(hearing, value);
	hearing->is_busy |= hearing->code == -EBUSY;
}

static void provider_line(void *is_local, const char *key, const char *value)
{
	if (!strcmp(key, "provider"))
		*(bool *)is_local = !strcmp(value, "local");
}

static bool is_without_cluster(void)
{
	struct cm_errmsg ignored;
	bool is_local = false;

	return !ctl_client_call(CLVMD_SOCKET, "status", REQUEST_TIMEOUT_S, provider_line, &is_local,
				&ignored) && is_local;
}

/* Returns false if a clvmd was busy with other requests. */
static bool gather_once(const struct mir_live *live, struct testimony *testimony)
{
	struct hearing hearing = { .set = &live->legs.set, .testimony = testimony };
	struct cm_errmsg err, *gap = &testimony->gap;
	int r;

	memset(testimony, 0, sizeof(*testimony));
	testimony->witnesses.is_blank = true;
	if (nodelist_read(&hearing.silent) && !is_without_cluster())
		cm_err_set(gap, "corosync's nodelist cannot be read");
	r = cluster_request(REQUEST_TIMEOUT_S, reply_line, &hearing, &err,
			    "witness %s " WITH_FOREIGN, live->log_uuid);
	testimony->is_heard = !r && !hearing.is_busy;
	if (!r && !*gap->text && hearing.silent.count <= WIRE_NODES_MAX)
		for (uint32_t i = 0; i < hearing.silent.count; i++)
			testimony->absent[i] = hearing.silent.node[i].id;
	if (r)
		cm_err_set(gap, "the other nodes cannot be asked (%s)", err.text);
	else if (hearing.silent.count)
		cm_err_set(gap, "%s, which would know, is not running clvmd",
			   hearing.silent.node[0].name);
	testimony->witnesses.is_complete = !*gap->text;
	if (!*gap->text && testimony->witnesses.is_blank)
		cm_err_set(gap, "no node has a record of its last use");
	return r != -EAGAIN && !hearing.is_busy;
}

void witnesses_gather(const struct mir_live *live, struct testimony *testimony)
{
	uint64_t end_ms = cm_clock_ms() + BUSY_WAIT_MS;

	while (!gather_once(live, testimony) && cm_clock_ms() < end_ms)
		(void)poll(NULL, 0, RETRY_MS);
}
