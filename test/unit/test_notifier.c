/* SPDX-License-Identifier: GPL-2.0-only */
/* Three notifiers in a simulated cluster: what is announced, how often, and by which node. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "test/lib/tap.h"
#include "tools/notify/message.h"

#define NODES	3U
#define ROUND_S	15U
#define HOUR_S	3600U

static struct node {
	struct notifier notifier;
	json_t *published;
	unsigned int side, attempts;
	int64_t skew_s;
	bool is_off, is_stopped, is_silent, is_blind, fails;
} nodes[NODES];
static json_t *problems;
static uint64_t now_s;
static char sent[65536];
static unsigned int sent_count;

static void service_start(struct node *node)
{
	json_auto_t *stored = json_incref(doc_get(node->published, "ledger"));

	notifier_free(&node->notifier);
	notifier_init(&node->notifier, "mail", stored, now_s * 1000);
	node->notifier.delay_ms = 30000;
	node->is_off = node->is_stopped = false;
	json_decref(node->published);
	node->published = notifier_state(&node->notifier);
}

static json_t *problem_make(const char *kind, const char *severity, const char *name)
{
	return json_pack("{ss ss ss ss s[s] ss}", "kind", kind, "severity", severity, "class",
			 strcmp(kind, "resyncing") ? "fault" : "routine", "subject", "node",
			 "names", name, "text", kind);
}

static void begin(const char *kind, const char *severity, const char *name)
{
	doc_set(problems, name, problem_make(kind, severity, name));
}

static void end(const char *name)
{
	(void)json_object_del(problems, name);
}

static bool sees(const struct node *self, const struct node *other)
{
	return self == other || (!self->is_blind && !other->is_blind && !other->is_off &&
				 self->side == other->side);
}

static void observe(const struct node *self, json_t *answers, json_t *view)
{
	unsigned int members = 0;

	for (const struct node *other = nodes; other < nodes + NODES; other++)
		members += !other->is_off && other->side == self->side;
	for (unsigned int i = 0; i < NODES; i++) {
		unsigned int nr = ((unsigned int)(self - nodes) + i) % NODES;
		const struct node *other = &nodes[nr];
		bool has_report = sees(self, other) && !other->is_silent && !other->is_blind;
		json_t *answer = json_pack("{si}", "id", nr + 1);

		if (has_report)
			doc_set(answer, "report", json_pack("{sb s{sb s{sO}}}", "quorate",
				members > 1, "notify", "is_running", !other->is_stopped,
				"channels", "mail", other->published));
		if (sees(self, other))
			doc_append(answers, json_incref(answer));
		json_decref(answer);
		if (!has_report && !other->is_off && (members < 2 || other->side == self->side))
			doc_append(doc_array(view, "nodes"), json_pack("{ss}", "state", "unknown"));
	}
	if (self->is_blind)
		doc_append(doc_array(view, "problems"),
			   problem_make("daemon-down", "critical", "self"));
	else if (members < 2)
		doc_append(doc_array(view, "problems"),
			   problem_make("no-quorum", "critical", "self"));
	else
		doc_set(view, "problems", doc_sorted(problems));
}

static void deliver(struct node *node, const struct changes *changes, uint64_t time_s)
{
	node->attempts += changes->change_count > 0;
	if (node->fails && changes->change_count) {
		notifier_failed(&node->notifier, now_s * 1000);
		return;
	}
	EACH_OF(change, changes, change) {
		json_auto_t *names = doc_sorted(change->names);
		size_t used = strlen(sent);

		(void)snprintf(sent + used, sizeof(sent) - used, "%s%d %s %s", used ? "; " : "",
			       (int)(node - nodes) + 1, change_event_word(change->event),
			       doc_list(names, 8).text);
		sent_count++;
		notifier_delivered(&node->notifier, change, time_s);
	}
}

/* All nodes read the same reports, which is the worst case for an election. */
static void round_run(void)
{
	now_s += ROUND_S;
	for (struct node *node = nodes; node < nodes + NODES; node++) {
		json_auto_t *answers = json_array(), *view = json_object();
		uint64_t time_s = now_s + 1000000000 + (uint64_t)node->skew_s;
		struct changes changes;

		if (node->is_off || node->is_stopped)
			continue;
		observe(node, answers, view);
		changes = notifier_round(&node->notifier, answers, view, now_s * 1000, time_s);
		deliver(node, &changes, time_s);
		changes_drop(&changes, changes.change_count);
	}
	for (struct node *node = nodes; node < nodes + NODES; node++) {
		json_decref(node->published);
		node->published = notifier_state(&node->notifier);
	}
}

/* Returns what was delivered in that time. */
static const char *pass(unsigned int seconds)
{
	*sent = '\0';
	for (unsigned int i = 0; i < seconds / ROUND_S; i++)
		round_run();
	return sent;
}

static void cluster_new(void)
{
	json_decref(problems);
	problems = json_object();
	for (struct node *node = nodes; node < nodes + NODES; node++) {
		notifier_free(&node->notifier);
		json_decref(node->published);
		*node = (struct node){};
		service_start(node);
	}
	(void)pass(60);
	sent_count = 0;
}

static void test_times(void)
{
	cluster_new();
	begin("array-down", "critical", "a");
	IS_STR(pass(30), "", "nothing is sent before the delay");
	IS_STR(pass(15), "1 begin a", "one node announces a finding");
	IS_STR(pass(HOUR_S), "", "and only once");
	begin("array-down", "critical", "b");
	begin("array-down", "critical", "c");
	IS_STR(pass(60), "1 begin b, c", "when it spreads, the new names make one change");
	end("b");
	IS_STR(pass(60), "1 end b", "each name ends by itself");
	begin("stopped", "warning", "d");
	(void)pass(30);
	end("d");
	IS_STR(pass(HOUR_S), "", "a short finding is not announced");
	begin("resyncing", "warning", "e");
	begin("vg-unknown", "unknown", "f");
	IS_STR(pass(300), "", "an unknown state waits 5 minutes");
	IS_STR(pass(4 * HOUR_S - 300), "1 begin f", "and routine work 4 hours");
	IS_STR(pass(15), "1 begin e", "but no longer");
	end("a");
	IS_STR(pass(HOUR_S), "", "nothing ends while a state is unknown");
	end("f");
	IS_STR(pass(60), "1 end a; 1 end f", "but afterwards");
}

static void leg_fail(const char *lv, const char *kind, const char *array)
{
	begin(kind, "critical", lv);
	doc_set_text(doc_get(problems, lv), "array", array);
}

static void test_array_return(void)
{
	cluster_new();
	begin("array-down", "critical", "a");
	(void)pass(60);
	end("a");
	leg_fail("vg/x", "leg-failed", "a");
	IS_STR(pass(180), "", "the legs of an array that has returned are no new fault");
	leg_fail("vg/y", "leg-failed", "b");
	leg_fail("vg/z", "leg-refused", "a");
	IS_STR(pass(60), "1 begin vg/y; 1 begin vg/z", "unlike another array's, or refused writes");
	end("vg/x");
	IS_STR(pass(60), "1 end a", "the fault of the array ends when its legs are back");
	leg_fail("vg/x", "leg-failed", "a");
	IS_STR(pass(60), "1 begin vg/x", "after which a failed leg is news again");
}

static void test_deaths(void)
{
	cluster_new();
	begin("array-down", "critical", "a");
	(void)pass(60);
	begin("array-down", "critical", "b");
	(void)pass(15);
	nodes[0].is_off = true;
	IS_STR(pass(60), "2 begin b", "the next node sends what a dead one has not, and no more");
	end("a");
	IS_STR(pass(60), "2 end a", "and ends what that one began");
	service_start(&nodes[0]);
	end("b");
	IS_STR(pass(HOUR_S), "2 end b", "a node that returns neither takes over nor repeats");
	begin("array-down", "critical", "c");
	(void)pass(60);
	for (struct node *node = nodes; node < nodes + NODES; node++)
		service_start(node);
	IS_STR(pass(HOUR_S), "", "a restart of all nodes repeats nothing");
	begin("array-down", "critical", "d");
	for (unsigned int i = 0; i < 6; i++) {
		service_start(&nodes[0]);
		(void)pass(30);
	}
	IS_INT((int)sent_count, 6, "a node that keeps restarting blocks no other");
	nodes[1].is_stopped = true;
	end("d");
	IS_STR(pass(60), "3 end d", "nor does one whose service is stopped");
}

static void test_silence(void)
{
	cluster_new();
	begin("array-down", "critical", "a");
	for (unsigned int i = 0; i < 20; i++) {
		nodes[0].is_silent = !nodes[0].is_silent;
		(void)pass(15);
	}
	IS_INT((int)sent_count, 1, "a busy sender that answers every other time sends once");
	nodes[0].is_silent = true;
	begin("array-down", "critical", "b");
	IS_STR(pass(HOUR_S), "2 begin b", "one that stays silent is replaced");

	cluster_new();
	begin("array-down", "critical", "a");
	(void)pass(60);
	nodes[0].is_blind = true;
	IS_STR(pass(285), "", "a node without clvmd waits for the others");
	IS_STR(pass(HOUR_S), "1 begin self", "then reports it, and ends nothing");
}

static void test_partition(void)
{
	cluster_new();
	begin("array-down", "critical", "a");
	(void)pass(60);
	nodes[0].side = 1;
	begin("node-lost", "critical", "n1");
	IS_STR(pass(HOUR_S), "1 begin self; 2 begin n1", "each side reports what it sees, once");
	nodes[0].side = 0;
	end("n1");
	IS_STR(pass(HOUR_S), "1 end self; 1 end n1", "one node ends the findings of both");
}

static void test_failures(void)
{
	cluster_new();
	nodes[0].fails = nodes[1].fails = true;
	begin("array-down", "critical", "a");
	IS_STR(pass(120), "3 begin a", "a failed delivery goes on to the next node");
	nodes[2].fails = true;
	begin("array-down", "critical", "b");
	(void)pass(HOUR_S);
	OK(nodes[2].attempts > 3 && nodes[2].attempts < 12, "all fail: %u attempts in an hour",
	   nodes[2].attempts);
	end("b");
	(void)pass(600);
	nodes[1].fails = false;
	IS_STR(pass(HOUR_S), "2 begin b; 2 end b", "a finding that is over is still announced");
}

static unsigned int flap(unsigned int present_s, unsigned int absent_s)
{
	cluster_new();
	for (unsigned int at = 0; at < 6 * HOUR_S; at += present_s + absent_s) {
		begin("array-down", "critical", "a");
		(void)pass(present_s);
		end("a");
		(void)pass(absent_s);
	}
	(void)pass(2 * HOUR_S);
	return sent_count;
}

static void test_flapping(void)
{
	IS_INT((int)flap(15, 15), 2, "a finding that flaps fast begins and ends once");
	IS_INT((int)flap(60, 60), 4, "one that flaps each minute, twice");
	IS_INT((int)flap(300, 300), 6, "and one that flaps every five, three times");
	IS_INT((int)flap(60, 3 * HOUR_S), 4, "separate failures are each announced");
}

static void test_clocks(void)
{
	cluster_new();
	nodes[0].skew_s = 30LL * 86400;
	begin("array-down", "critical", "a");
	(void)pass(60);
	nodes[0].is_off = true;
	end("a");
	IS_STR(pass(HOUR_S), "2 end a", "a finding from a clock that is ahead ends once");
	cluster_new();
	begin("array-down", "critical", "a");
	(void)pass(60);
	end("a");
	(void)pass(60);
	now_s += LEDGER_RETENTION_S;
	(void)pass(60);
	IS_U64(json_object_size(doc_get(nodes[1].published, "ledger")), 0,
	       "the ledger forgets after a week");
}

/* Nodes of every release must make the same keys and entries, or they repeat each other. */
static void test_formats(void)
{
	static const char stored[] = "{\"daemon-down critical node a clvmdisnotrunning\":{\"time\":"
		"1000,\"kind\":\"daemon-down\",\"severity\":\"critical\",\"subject\":\"node\","
		"\"text\":\"a: clvmd is not running; so\",\"name\":\"a\"}}";
	json_auto_t *ledger = json_loads(stored, 0, NULL);

	cluster_new();
	begin("daemon-down", "critical", "a");
	doc_set_text(doc_get(problems, "a"), "text", "a: clvmd is not running; so");
	nodes[0].skew_s = 1000 - 1000000045 - (int64_t)now_s;
	(void)pass(45);
	OK(json_equal(doc_get(nodes[0].published, "ledger"), ledger), "the ledger of 0.4.0");
}

static unsigned int random_below(uint64_t *seed, unsigned int limit)
{
	*seed = *seed * 6364136223846793005ULL + 1442695040888963407ULL;
	return (unsigned int)(*seed >> 33) % limit;
}

static void fault_inject(uint64_t *seed)
{
	struct node *node = &nodes[random_below(seed, NODES)];
	bool *flags[] = { &node->is_off, &node->is_stopped, &node->is_silent, &node->is_blind,
			  &node->fails };
	unsigned int choice = random_below(seed, 12);

	if (choice < 5)
		*flags[choice] = true;
	else if (choice == 5)
		node->side = 1;
	else if (choice < 8)
		service_start(node);
	else
		node->side = node->is_silent = node->is_blind = node->fails = false;
}

/* Whatever has happened, the last message about a finding tells the truth once the faults end. */
static bool heals(uint64_t seed)
{
	bool is_told = false, is_present = false;

	cluster_new();
	for (unsigned int step = 0; step <= 40; step++) {
		fault_inject(&seed);
		is_present ^= !random_below(&seed, 5);
		if (is_present)
			begin("array-down", "critical", "x");
		else
			end("x");
		for (struct node *node = nodes; step == 40 && node < nodes + NODES; node++) {
			node->side = node->is_silent = node->is_blind = node->fails = false;
			if (node->is_off || node->is_stopped)
				service_start(node);
		}
		(void)pass(step == 40 ? 2 * HOUR_S : 15 * random_below(&seed, 8));
		for (const char *at = strstr(sent, " x"); at; at = strstr(at + 1, " x"))
			is_told = at[-1] == 'n';
	}
	return is_told == is_present && !*pass(600);
}

int main(void)
{
	uint64_t seed = 0;

	test_times();
	test_array_return();
	test_deaths();
	test_silence();
	test_partition();
	test_failures();
	test_flapping();
	test_clocks();
	test_formats();
	while (seed < 50 && heals(seed))
		seed++;
	IS_U64(seed, 50, "after random faults, the last message is true");
	return tap_done();
}
