/* SPDX-License-Identifier: GPL-2.0-only */
#include "lib/report/corosync_state.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/timed_call.h"

#define STATUS_NO_QUORUM	2	/* of corosync-quorumtool */
#define VOTES_LABEL		"Total votes:"

/* Returns its output, or NULL. The caller frees it. */
static char *tool_run(char *const *argv, struct time_limit *limit, int *status)
{
	struct timed_call call = { .how = {
		PROCESS_FDS(PROCESS_NULL, TIMED_CALL_OUTPUT(0), PROCESS_NULL),
		.orphan_signal = SIGKILL } };

	if (timed_call_fork(&call)) {
		(void)execv(argv[0], argv);
		timed_call_return(&call, 1);
	}
	(void)timed_call_finish(&call, limit);
	*status = call.result == -ECHILD && WIFEXITED(call.status) ? WEXITSTATUS(call.status) : -1;
	return call.output[0].text;
}

/* Returns what follows "@prefix NUMBER ." in @key, or NULL. */
static const char *numbered_key(const char *key, const char *prefix, unsigned long *number)
{
	char *end;

	if (strncmp(key, prefix, strlen(prefix)) != 0)
		return NULL;
	*number = strtoul(key + strlen(prefix), &end, 10);
	return *end == '.' ? end + 1 : NULL;
}

/* The keys are sorted, so the nodes come before the members, and a name before an address. */
static void key_take(struct corosync_state *state, const char *key, const char *value)
{
	unsigned long nr = 0;
	const char *field = numbered_key(key, "nodelist.node.", &nr);

	if (field && nr < COROSYNC_STATE_NODES) {
		struct corosync_state_node *node = &state->node[nr];

		state->node_count = MAX(state->node_count, (uint32_t)nr + 1);
		if (!strcmp(field, "nodeid"))
			node->id = (uint32_t)strtoul(value, NULL, 10);
		if (!strcmp(field, "name") || (!strcmp(field, "ring0_addr") && !*node->name))
			(void)snprintf(node->name, sizeof(node->name), "%s", value);
	} else if (numbered_key(key, "runtime.members.", &nr) && !strcmp(value, "joined")) {
		for (uint32_t i = 0; i < state->node_count; i++)
			state->node[i].is_member |= state->node[i].id == nr;
	} else if (!strcmp(key, "totem.cluster_name")) {
		(void)snprintf(state->cluster, sizeof(state->cluster), "%s", value);
	} else if (!strcmp(key, "quorum.two_node")) {
		state->is_two_node = !strcmp(value, "1");
	}
}

void corosync_state_read(struct corosync_state *state, unsigned int limit_ms)
{
	static char *const keys[] = { "/usr/sbin/corosync-cmapctl", "nodelist.node.",
		"quorum.two_node", "runtime.members.", "totem.cluster_name", NULL };
	static char *const quorum[] = { "/usr/sbin/corosync-quorumtool", "-s", "-i", NULL };
	struct time_limit limit = { .end_ms = cm_clock_ms() + limit_ms };
	int status;
	char *text = tool_run(keys, &limit, &status), key[256], value[256];

	*state = (struct corosync_state){};
	for (char *rest = text; rest;)
		if (sscanf(strsep(&rest, "\n"), "%255s (%*[^)]) = %255[^\n]", key, value) == 2)
			key_take(state, key, value);
	free(text);
	text = state->node_count ? tool_run(quorum, &limit, &status) : NULL;
	state->lacks_quorum = text && status == STATUS_NO_QUORUM;
	if (text && strstr(text, VOTES_LABEL))
		state->votes = (uint32_t)strtoul(strstr(text, VOTES_LABEL) + strlen(VOTES_LABEL),
						 NULL, 10);
	free(text);
}
