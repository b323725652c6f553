/* SPDX-License-Identifier: GPL-2.0-only */
/* test_overview.c - the cluster view from the reports of three nodes with two arrays. */
#include <stdlib.h>
#include <string.h>

#include "lib/report/overview/merge.h"
#include "lib/report/overview/packing.h"
#include "test/lib/tap.h"
#include "tools/ctl/ctl_cluster.h"

#define NODES 3
#define EACH_NODE(n) for (int (n) = 0; (n) < NODES; (n)++)

static json_t *answers, *view;

/* JSON with single quotes. */
static json_t *parse(const char *text)
{
	char *copy = strdupa(text);
	json_t *value;

	for (char *c = copy; (c = strchr(c, '\''));)
		*c = '"';
	value = json_loads(copy, JSON_DECODE_ANY, NULL);
	CM_ASSERT(value);
	return value;
}

#define PARSE(...) parse(merge_key(__VA_ARGS__).text)

/* "nodes.0.name" */
static json_t *at(json_t *value, const char *path)
{
	for (char *rest = strdupa(path), *key; (key = strsep(&rest, ".")) && *key;)
		value = json_is_array(value) ? json_array_get(value, strtoul(key, NULL, 10)) :
					       doc_get(value, key);
	return value;
}

static json_t *report(int n, const char *path)
{
	return at(doc_get(json_array_get(answers, n), "report"), path);
}

static void set(int n, const char *path, const char *members)
{
	CM_ASSERT(!json_object_update_new(report(n, path), parse(members)));
}

static void cluster(int mirrors)
{
	json_decref(answers);
	answers = json_array();
	EACH_NODE(n) {
		doc_append(answers, PARSE("{'id':%d, 'name':'n%d', 'report':{'format':2,"
			"'quorate':true, 'mirror_count':1, 'lists_all_vgs':true, 'findings':[],"
			"'mirrors':{}, 'peers':{'3':{'id':3, 'name':'n3'}},"
			"'vgs':{'V':{'name':'vg', 'uuid':'V', 'seqno':5, 'pvs':{"
			"'A':{'domain':'east', 'reach':'ok'}, 'B':{'domain':'west', 'reach':'ok'}"
			"}}}}}", n + 1, n + 1));
		for (int m = 0; m < mirrors; m++)
			doc_set(report(n, "mirrors"), merge_key("%d", m).text,
				PARSE("{'name':'vg/m%d', 'vg':'V', 'legs':["
				      "{'pvs':['A'], 'state':'current'},"
				      "{'pvs':['B'], 'state':'current'}],"
				      "'live':{'health':'in-sync', 'sync_percent':100.0}}", m));
	}
}

static json_t *finding(int n, const char *kind, const char *severity, const char *lv)
{
	return doc_append(report(n, "findings"),
			  PARSE("{'kind':'%s', 'severity':'%s', 'lv':'%s', 'text':'bad',"
				"'advice':'fix %s'}", kind, severity, lv, lv));
}

static void east_legs(const char *state, const char *kind, const char *severity)
{
	EACH_NODE(n) {
		DOC_EACH_MEMBER(lv, report(n, "mirrors")) {
			doc_set_text(at(lv, "legs.0"), "state", state);
			doc_set_text(at(lv, "live"), "health", "leg-failed");
			doc_set(finding(n, kind, severity, doc_text(lv, "name")), "pvs",
				parse("['A']"));
		}
	}
}

static void east_down(void)
{
	EACH_NODE(n)
		set(n, "vgs.V.pvs.A", "{'reach':'unreachable'}");
}

static void deactivate(int n)
{
	set(n, "mirrors.0", "{'live':null, 'legs':[{'pvs':['A']}, {'pvs':['B']}]}");
}

static void merge(void)
{
	json_decref(view);
	view = overview_merge(answers, 0);
}

/* @want: the health, and the kinds of the problems. */
static void verdict(const char *want, const char *name)
{
	json_auto_t *before = json_deep_copy(answers);
	struct merge_key got;

	merge();
	CM_ASSERT(json_equal(before, answers));
	got = merge_key("%s", doc_text(view, "health"));
	DOC_EACH(problem, doc_get(view, "problems"))
		got = merge_key("%s %s", got.text, doc_text(problem, "kind"));
	IS_STR(got.text, want, "%s", name);
}

static void shows(const char *path, const char *want)
{
	json_auto_t *value = parse(want);
	char *got = json_dumps(at(view, path) ?: json_null(), JSON_ENCODE_ANY);

	OK(json_equal(at(view, path) ?: json_null(), value), "%s is %s", path, got);
	free(got);
}

/* Returns the rows that the text fills on a terminal with 80 columns. */
static size_t text_rows(bool shows_all, enum plugin_state *state)
{
	struct screen screen = { .is_terminal = true, .columns = 80 };
	size_t bytes, rows = 0;
	char *text;

	screen.out = open_memstream(&text, &bytes);
	print_cluster(&screen, view, shows_all);
	(void)fflush(screen.out);
	for (const char *line = text; *line; line = strchr(line, '\n') + 1)
		rows += 1 + strcspn(line, "\n") / 81;
	*state = print_cluster_plugin(screen.out, view);
	(void)fclose(screen.out);
	free(text);
	return rows;
}

static void test_many(void)
{
	enum plugin_state state;

	cluster(1024);
	verdict("ok", "a healthy cluster");
	shows("summary", "'3 nodes, 2 arrays, 1024 mirrors'");
	shows("mirrors.10.name", "'vg/m10'");
	east_down();
	east_legs("failed", "leg-failed", "critical");
	verdict("critical array-down", "1024 failed legs on 3 nodes are one problem");
	shows("summary", "'array east: down, unreachable from n1, n2, n3; affects 1024 mirrors'");
	shows("arrays.0.legs", "{'failed':1024}");
	shows("arrays.1.state", "'ok'");
	OK(text_rows(false, &state) <= 24, "the text fits a screen");
	OK(text_rows(true, &state) > 1024, "unless all is asked for");
	IS_INT(state, PLUGIN_CRITICAL, "the exit status");
	finding(1, "io-held", "critical", "vg/m1");
	doc_set(finding(1, "leg-failed", "critical", "vg/m2"), "pvs", parse("['B']"));
	verdict("critical array-down io-held leg-failed", "the array hides no other problem");
}

static void test_arrays(void)
{
	cluster(2);
	set(1, "vgs.V.pvs.A", "{'reach':'hung'}");
	set(2, "", "{'vgs':{}}");
	verdict("critical array-unreachable", "an array hangs on one node, and no leg has failed");
	shows("arrays.0.reach", "{'n1':'ok', 'n2':'hung', 'n3':'unused'}");
	set(1, "vgs.V.pvs.A", "{'reach':null}");
	verdict("unknown array-unknown", "a PV without a probe");
	set(1, "vgs.V.pvs.A", "{'reach':'unused'}");
	verdict("ok", "a PV that has just left the VG");

	cluster(2);
	east_legs("failed", "leg-refused", "critical");
	EACH_NODE(n)
		set(n, "vgs.V.pvs", "{'C':{'domain':'east', 'reach':'unreachable'}}");
	verdict("critical array-unreachable leg-refused", "a lost PV explains only its own legs");
	shows("arrays.0.reach.n1", "'partial'");
	shows("problems.1.text", "'vg/m0 and 1 more on n1, n2, n3, array east: bad'");
	shows("problems.1.advice", "'fix vg/m0 (likewise for the others)'");

	cluster(2);
	east_legs("offline", "leg-offline", "warning");
	east_down();
	verdict("warning array-offline", "planned maintenance");
	EACH_NODE(n)
		set(n, "mirrors.1.legs.0", "{'state':'current'}");
	verdict("critical array-down leg-offline", "but one leg was still in use");

	cluster(0);
	EACH_NODE(n)
		set(n, "vgs.V.pvs", "{'C':{'reach':'hung'}, 'D':{'reach':'hung', 'device':'/y'}}");
	set(1, "vgs.V.pvs.C", "{'device':'/x'}");
	verdict("critical array-down", "PVs without a domain fail together");
	shows("summary", "'arrays /y, C: down, not responding on n1, n2, n3'");
	EACH_NODE(n)
		set(n, "", "{'vgs':{}}");
	verdict("warning no-vg", "no lockspace has started");
}

static void test_nodes(void)
{
	static const char *const unusable[] = {
		"'error':'silent'", "'error':'refused'", "'report':7", "'report':{'format':2}",
		"'report':{'format':3, 'findings':[]}",
	};
	enum plugin_state state;

	cluster(1);
	EACH_NODE(n)
		deactivate(n);
	for (size_t i = 0; i < CM_ARRAY_COUNT(unusable); i++) {
		(void)json_array_set_new(answers, 2, PARSE("{'id':3,'name':'n3',%s}", unusable[i]));
		verdict("unknown node-unknown", unusable[i]);
	}
	shows("mirrors.0.health", "'unknown'");
	shows("arrays.0.reach.n3", "'unknown'");
	(void)text_rows(false, &state);
	IS_INT(state, PLUGIN_UNKNOWN, "the exit status");

	(void)json_array_remove(answers, 2);
	verdict("warning node-down not-redundant", "a node is off");
	shows("mirrors.0.health", "'inactive'");
	set(1, "peers.3", "{'member':true}");
	verdict("critical daemon-down", "it runs without clvmd");
	set(1, "peers.3", "{'member':false, 'lost':true}");
	doc_set_number(finding(1, "node-lost", "critical", "vg/m0"), "node", 3);
	verdict("critical node-lost", "it awaits fencing");
	shows("problems.0.lvs", "['vg/m0']");
	set(0, "peers.3", "{'fence_error':'Login failed'}");
	verdict("critical node-lost", "another node runs the fence agent");
	shows("problems.0.text", "'n3: left the cluster, awaiting fencing; the fence agent says: "
	      "Login failed; affects 1 mirror'");
	(void)json_array_remove(answers, 1);
	set(0, "", "{'quorate':false}");
	finding(0, "resyncing", "warning", "vg/m0");
	finding(0, "no-quorum", "critical", "vg/m0");
	verdict("critical no-quorum node-unknown resyncing", "a minority knows nothing of it");

	cluster(1);
	finding(2, "novel", "novel", "vg/m0");
	verdict("unknown novel", "a finding of a later release");
}

static void test_volumes(void)
{
	cluster(1);
	deactivate(0);
	finding(0, "inactive-stale", "warning", "vg/m0");
	set(2, "mirrors.0.live", "{'health':'resyncing', 'map':'09', 'left_bytes':25}");
	finding(2, "resyncing", "warning", "vg/m0");
	set(0, "mirrors.0", "{'move':{'from':'A', 'to':'B', 'size_bytes':100}}");
	verdict("warning resyncing", "a mirror that runs only on other nodes");
	shows("mirrors.0.active_on", "['n2', 'n3']");
	shows("mirrors.0.map", "'09'");
	shows("moves.0.percent", "75.0");
	shows("moves.0.to", "'west'");

	cluster(1);
	EACH_NODE(n)
		deactivate(n);
	verdict("ok", "an inactive mirror");
	set(0, "mirrors.0", "{'log':{'behind':0, 'age_ms':9}}");
	set(1, "mirrors.0", "{'log':{'behind':2, 'age_ms':5}}");
	verdict("warning inactive-unsynced", "deactivated during its first copy");
	shows("mirrors.0.legs.1.state", "'stale'");
	set(2, "mirrors.0", "{'log':{'behind':0, 'age_ms':1}}");
	verdict("ok", "another node has completed it");
	set(0, "mirrors.0.legs.0", "{'state':'stale'}");
	finding(0, "inactive-stale", "warning", "vg/m0");
	verdict("warning inactive-stale", "with a stale leg");
	east_down();
	verdict("critical array-down", "on an array that is down");

	cluster(1);
	EACH_NODE(n)
		deactivate(n);
	set(1, "vgs.V", "{'seqno':6}");
	set(1, "", "{'mirrors':{}, 'snapshots':{'S':{'name':'vg/s', 'vg':'V', 'invalid':true}}}");
	verdict("critical snapshot-invalid", "the newest metadata counts");
	shows("mirrors", "[]");
}

static void outdated_is(const char *want)
{
	json_auto_t *got = overview_outdated_vgs(answers), *value = parse(want);

	OK(json_equal(got, value), "the outdated VGs are %s", want);
}

static void test_provisional(void)
{
	cluster(1);
	OK(!overview_is_provisional(answers), "good health is final");
	EACH_NODE(n)
		deactivate(n);
	set(0, "mirrors.0", "{'unfinished':true, 'core_log':true}");
	verdict("warning inactive-unsynced log-at-risk", "a mirror whose command has died");
	OK(!overview_is_provisional(answers), "which is final");
	set(0, "vgs.V", "{'is_outdated':true}");
	OK(overview_is_provisional(answers), "unless the VG has changed since");
	set(2, "", "{'creating':{'1':1}}");
	verdict("warning inactive-unsynced log-at-risk", "another creation is no excuse");
	set(2, "", "{'creating':{'0':1}}");
	verdict("ok", "its command still runs, on any node");

	cluster(1);
	set(0, "mirrors.0", "{'without_log':2}");
	verdict("warning log-at-risk", "a mirror runs with a single log");
	set(0, "mirrors.0", "{'unfinished':true}");
	verdict("ok", "unless the listing is from before lvcreate added the other");

	cluster(1);
	EACH_NODE(n) {
		set(n, "", "{'activation_mode':'degraded'}");
		set(n, "mirrors.0", "{'without_log':2}");
	}
	set(0, "vgs.V", "{'seqno':4, 'is_outdated':true}");
	set(0, "mirrors.0", "{'vg':null, 'legs':[{'pvs':[]}, {'pvs':[]}]}");
	verdict("warning log-at-risk", "a node runs a mirror that it has yet to read about");
	shows("doubts", "['VG vg: clvmd has not read its last change']");
	outdated_is("{'V':{'name':'vg', 'seqno':4}}");
	set(1, "vgs.V", "{'is_outdated':true}");
	outdated_is("{'V':{'name':'vg', 'seqno':4}}");
	set(0, "vgs.V", "{'seqno':6, 'is_outdated':false}");
	outdated_is("{'V':{'name':'vg', 'seqno':5}}");
	set(1, "vgs.V", "{'seqno':6, 'is_outdated':false}");
	outdated_is("{}");

	cluster(1);
	set(2, "", "{'creating':{'0':1}}");
	finding(0, "vg-unknown", "unknown", "");
	verdict("unknown vg-unknown", "a VG has yet to be read");
	shows("mirrors.0.health", "'in-sync'");
	OK(overview_is_provisional(answers), "which is worth waiting for");
	east_down();
	OK(!overview_is_provisional(answers), "but not beside a critical problem");

	cluster(1);
	set(1, "vgs.V.pvs.A", "{'reach':'unknown'}");
	OK(overview_is_provisional(answers), "so is a PV that has not answered");
}

static void test_hidden(void)
{
	static const char *const faults[] = { "unreadable", "unsynced" };

	for (size_t i = 0; i < CM_ARRAY_COUNT(faults); i++) {
		cluster(1);
		deactivate(0);
		doc_set_text(doc_child(report(0, "mirrors.0"), "log"), "fault", faults[i]);
		verdict("ok", "the nodes that run a mirror know better than its log");
		deactivate(1);
		deactivate(2);
		verdict("warning inactive-unsynced", faults[i]);
	}
	set(0, "mirrors.0", "{'log':null, 'core_log':true}");
	verdict("warning inactive-unsynced log-at-risk", "a core log");
	set(1, "vgs.V", "{'seqno':6}");
	verdict("ok", "which newer metadata has replaced");

	cluster(1);
	set(1, "", "{'shared_vgs':{'V':{'name':'vg'}, 'W':{'name':'two', 'age_ms':9}}}");
	verdict("warning vg-stopped", "one of two VGs is stopped");
	shows("summary", "'VG two: not started on any node'");
	set(2, "", "{'shared_vgs':{'W':{'age_ms':5}}}");
	verdict("ok", "another node has removed it");
	finding(0, "locks-blocked", "warning", "");
	verdict("warning locks-blocked", "a lockspace recovers");
	(void)json_array_remove(answers, 2);
	set(1, "peers.3", "{'lost':true}");
	verdict("critical node-lost", "because a node awaits fencing");

	cluster(1);
	finding(0, "policy", "warning", "vg/a");
	finding(0, "policy", "warning", "two/a");
	set(0, "", "{'snapshots':{'S':{'name':'vg/s', 'vg':'V', 'pvs':['A']}}}");
	east_down();
	verdict("critical array-down policy policy", "each VG has its own policy");
	shows("problems.0.lvs", "['vg/m0', 'vg/s']");
	OK(strstr(doc_text(view, "summary"), "1 mirror and 1 snapshot"), "snapshots are counted");
}

static void test_missing_vgs(void)
{
	cluster(0);
	set(1, "", "{'vgs':{}, 'shared_vgs':{'V':{'name':'vg', 'age_ms':9}}}");
	verdict("ok", "one node has stopped the VG");
	set(1, "shared_vgs.V", "{'missing':true}");
	set(2, "", "{'shared_vgs':{'V':{'age_ms':1}}}");
	verdict("warning vg-missing", "it sees no PV of a VG that runs elsewhere");
	shows("summary", "'n2: no PV of VG vg is visible'");

	cluster(0);
	set(0, "", "{'shared_vgs':{'V':{'name':'vg', 'missing':true}}}");
	verdict("ok", "a node has started the VG since it missed it");
	set(0, "shared_vgs", "{'W':{'name':'two', 'missing':true, 'age_ms':5}}");
	verdict("warning vg-missing", "no node sees a stopped VG");
	set(1, "", "{'shared_vgs':{'W':{'name':'two', 'age_ms':7}}}");
	set(2, "", "{'shared_vgs':{'W':{'age_ms':9}}}");
	verdict("warning vg-missing vg-stopped", "one does, and it was imported after its export");
	set(2, "shared_vgs.W", "{'age_ms':1}");
	verdict("ok", "it was removed while a node was down");
}

static void test_unseen_pvs(void)
{
	cluster(0);
	set(0, "vgs.V.pvs.B", "{'device':'/dev/b'}");
	set(1, "", "{'vgs':{}, 'shared_vgs':{'V':{'name':'vg', 'unseen':{'B':'B'}}}}");
	verdict("warning vg-missing", "a node that has stopped the VG lacks a PV");
	shows("summary", "'n2: VG vg lacks the PV that n1 sees as /dev/b'");
	OK(strstr(doc_text(at(view, "problems.0"), "advice"), "--adddev"), "with advice");
	set(0, "vgs.V.pvs.B", "{'reach':'unreachable'}");
	set(2, "vgs.V.pvs.B", "{'reach':'unreachable'}");
	verdict("critical array-down", "a PV that no node sees is one problem");
	set(0, "vgs.V.pvs.B", "{'reach':'ok'}");
	set(2, "vgs.V", "{'seqno':6, 'pvs':{'A':{'reach':'ok'}}}");
	verdict("ok", "the PV has just been removed");
	set(1, "shared_vgs.V", "{'unseen':null}");
	set(2, "vgs.V.pvs", "{'B':{'reach':'ok'}}");
	verdict("ok", "or added, which the node has not read yet");
}

static void advises_resource(const char *path, const char *resources)
{
	const char *advice = doc_text(at(view, path), "advice");

	OK(strstr(advice, resources) && strstr(advice, "pcs status") && !strstr(advice, "vgchange"),
	   "the advice is: %s", advice);
}

static void test_resources(void)
{
	cluster(0);
	set(1, "", "{'shared_vgs':{'W':{'name':'db'}, 'X':{'name':'own'}}}");
	set(2, "", "{'setup':{'resources':{'db':{'db-b':'db-b', 'db-a':'db-a'}}}}");
	verdict("warning vg-stopped vg-stopped", "one of two stopped VGs is Pacemaker's");
	shows("problems.0.names", "['db']");
	advises_resource("problems.0", "db-a, db-b");
	OK(strstr(doc_text(at(view, "problems.1"), "advice"), "vgchange"), "the other is not");
	set(1, "", "{'shared_vgs':{'W':{'name':'db', 'missing':true}}}");
	verdict("warning vg-missing", "its PVs are missing");
	advises_resource("problems.0", "db-a, db-b");
	EACH_NODE(n)
		set(n, "", "{'vgs':{}}");
	verdict("warning no-vg", "no VG is started");
	advises_resource("problems.0", "db-a, db-b");
}

static void test_groups(void)
{
	cluster(0);
	finding(0, "inactive-stale", "warning", "vg/a");
	finding(0, "inactive-stale", "warning", "vg/b");
	verdict("warning inactive-stale inactive-stale", "stale legs with different remedies");

	cluster(0);
	finding(0, "novel", "warning", "vg/b");
	finding(0, "novel", "critical", "vg/c");
	finding(0, "novel", "warning", "vg/a");
	verdict("critical novel novel", "a warning does not lend its text to a critical problem");
	shows("problems.0.advice", "'fix vg/c'");
}

static void test_sharing(void)
{
	json_auto_t *shared = NULL;
	json_auto_t *unpacked = NULL;
	char *text;

	cluster(1024);
	set(0, "mirrors.7.legs.0", "{'state':'failed'}");
	doc_set(finding(0, "leg-slow", "warning", "vg/m0"), "more", parse("['vg/m5']"));
	shared = json_deep_copy(report(0, ""));
	doc_share(shared);
	IS_U64(json_array_size(at(shared, "shared")), 4, "mirrors that are alike share values");
	text = doc_pack(shared);
	unpacked = doc_unpack(text);
	OK(json_equal(unpacked, report(0, "")), "unpacking restores them");
	free(text);
	merge();
	shows("problems.0.lvs", "['vg/m0', 'vg/m5']");
}

static void test_events(void)
{
	cluster(0);
	set(0, "", "{'events':[{'time':10,'text':'a'}, {'time':11,'text':'a'}]}");
	set(1, "", "{'events':[{'time':12,'text':'a'}, {'time':12,'text':'b'}]}");
	merge();
	shows("events", "[{'time':12,'text':'b'}, {'time':11,'text':'a'}, {'time':10,'text':'a'}]");
}

static void set_all(const char *path, const char *members)
{
	EACH_NODE(n)
		set(n, path, members);
}

/* @want: the cause for each LV, the worst first, with "-" for one that continues. */
static void predicts(const char *losses, const char *want)
{
	char *word[8] = { NULL }, *rest = strdupa(losses);
	struct merge_key got = { "" };
	json_auto_t *answer = NULL;
	struct cm_errmsg err;

	for (int i = 0; rest && *rest; i++)
		word[i] = strsep(&rest, " ");
	answer = overview_what_if(answers, word, &err);
	DOC_EACH(lv, doc_get(answer, "lvs"))
		got = merge_key("%s %s", got.text, json_string_value(doc_get(lv, "cause")) ?: "-");
	IS_STR(answer ? got.text + 1 : "error", want, "without '%s': %s", losses, want);
}

static void voting_cluster(void)
{
	cluster(1);
	set_all("", "{'quorum':{'votes':3, 'needed':2}, 'peers':{'1':{'votes':1}, '2':{'votes':1},"
		"'3':{'votes':1}}}");
}

static size_t doubt_count(void)
{
	struct cm_errmsg err;
	json_auto_t *answer = overview_what_if(answers, (char *[]){ "@east", NULL }, &err);

	return json_array_size(doc_get(answer, "doubts"));
}

static void test_survival(void)
{
	voting_cluster();
	set(1, "", "{'activation_mode':'degraded'}");
	IS_U64(doubt_count(), 2, "a node whose activation mode is unknown is a doubt");
	set_all("", "{'activation_mode':'degraded'}");
	IS_U64(doubt_count(), 0, "and no other");
	voting_cluster();
	predicts("@east n1", "-");
	predicts("@east @west", "no-copy");
	predicts("@eats", "error");
	predicts("n1 2", "no-quorum");
	set_all("quorum", "{'votes':4, 'needed':3, 'tie_breaker':3}");
	predicts("n1 n2", "-");
	set_all("mirrors.0.legs.1", "{'state':'rebuilding'}");
	predicts("A", "stale-leg");
	verdict("warning not-redundant", "a state that no finding explains");
	EACH_NODE(n)
		deactivate(n);
	predicts("@east", "-");
	predicts("@east n1", "no-witness");
	set(1, "", "{'proxy_for':{'1':'1'}}");
	predicts("@east n1", "-");
	set_all("mirrors.0", "{'dropped':1}");
	predicts("@east n3", "-");
	set_all("mirrors.0", "{'without_log':2, 'dropped':0}");
	east_down();
	verdict("critical array-down log-at-risk cannot-start", "the only log is away");

	voting_cluster();
	set(2, "", "{'queueing':{'A':1}}");
	predicts("@east", "queueing");
	predicts("@east n3", "-");
	set_all("vgs.V.pvs.A", "{'lacks_metadata':true}");
	predicts("@west", "-");
	verdict("warning queueing metadata-at-risk", "it would run on, and not start again");
	set_all("vgs.V", "{'accepted':{'m0':{'queueing':1}}}");
	verdict("warning metadata-at-risk", "one accepted risk hides no other");

	voting_cluster();
	set_all("", "{'snapshots':{'S':{'name':'vg/s', 'vg':'V', 'origin':'vg/m0', 'pvs':['A']}}}");
	predicts("@east", "no-copy -");
	verdict("ok", "an unmirrored snapshot without a policy");
	shows("unprotected", "1");
	set_all("snapshots.S", "{'merging':true}");
	predicts("@east", "no-copy merge");
	verdict("warning store-at-risk", "its merge");
	set_all("vgs.V", "{'plain':[{'names':['raid'], 'sets':[{'needed':1, 'parts':[['A'], ['B']]}"
		"]}, {'names':['linear'], 'sets':[{'needed':1, 'parts':[['A', 'B']]}]}]}");
	predicts("@west", "no-copy - - -");

	voting_cluster();
	set_all("vgs.V", "{'plain':[{'names':['raid'], 'sets':[{'raid':'r', 'first_image':2, "
		"'needed':1, 'parts':[['A'], ['B']]}]}], 'raid':{'r':'AAAD'}}");
	predicts("@east", "stale-leg -");
	predicts("@west", "- -");
	set_all("vgs.V.raid", "{'r':'AAaA'}");
	predicts("@west", "stale-leg -");
	set_all("vgs.V.raid", "{'r':'aaaa'}");
	predicts("@west", "- -");
}

/* The origin's writes wait until the metadata marks its lost snapshot invalid. */
static void test_lost_store(void)
{
	voting_cluster();
	set_all("", "{'snapshots':{'S':{'name':'vg/s', 'vg':'V', 'origin':'vg/m0', 'pvs':['A']}}}");
	set_all("vgs.V.pvs.B", "{'lacks_metadata':true}");
	predicts("@east", "no-copy no-metadata");
	set_all("vgs.V.pvs", "{'C':{'name':'C', 'reach':'ok'}}");
	predicts("@east", "no-copy -");
	set(2, "", "{'queueing':{'C':1}}");
	predicts("C", "- -");
	predicts("@east C", "no-copy no-metadata");
	set_all("vgs.V.pvs.B", "{'lacks_metadata':false}");
	predicts("@east C", "no-copy queueing");
}

/* Likewise, the writes to a mirror with a core log wait for the stale mark. */
static void test_core_log_loses_leg(void)
{
	voting_cluster();
	set_all("mirrors.0", "{'core_log':true}");
	predicts("@east", "-");
	set_all("vgs.V.pvs.B", "{'lacks_metadata':true}");
	predicts("@east", "no-metadata");
	predicts("@west", "-");
}

static void test_busy_nodes(void)
{
	voting_cluster();
	OK(!overview_has_slow_node(answers) && !overview_eviction(answers, NULL).is_partial,
	   "prompt");
	CM_ASSERT(!json_object_update_new(json_array_get(answers, 1),
					  parse("{'error':'slow', 'age_ms':6200}")));
	verdict("ok", "a recent report stands in");
	shows("nodes.1.age_seconds", "7");
	shows("nodes.0.age_seconds", "null");
	OK(strstr(doc_text(view, "summary"), "; n2 is busy, and its report is 7 s old"), "its age");
	OK(overview_has_slow_node(answers), "waiting would help");
	(void)json_object_del(json_array_get(answers, 1), "report");
	verdict("unknown node-unknown", "without one, the node is unknown");

	voting_cluster();
	set_all("vgs.V", "{'fence_after':60}");
	set_all("peers.2", "{'member':true, 'id':2, 'name':'n2'}");
	set(0, "vgs.V.pvs.A", "{'reach':'unreachable'}");
	set(0, "vgs.V.pvs.B", "{'reach':'unreachable'}");
	IS_INT(overview_eviction(answers, NULL).limit_s, 60, "a node is cut off");
	doc_set_text(json_array_get(answers, 1), "error", "slow");
	IS_INT(overview_eviction(answers, NULL).limit_s, 0, "a recent report fences nobody");
	doc_set(json_array_get(answers, 1), "error", NULL);
	set(0, "vgs.V.pvs.B", "{'reach':'unknown'}");
	OK(overview_eviction(answers, NULL).is_partial, "a late probe does not end the count");
}

/* The limit for node 1 if its newest probes have these @pvs, and a second VG stays cut off. */
static uint32_t limit_after_probes(const char *pvs)
{
	json_auto_t *probes = PARSE("{'is_cut_off':true, 'vgs':{'vg':{'pvs':{%s}}, "
				    "'two':{'pvs':{'C':{'reach':'hung'}, 'D':{'reach':'ok'}}}}}",
				    pvs);

	return overview_eviction(answers, probes).limit_s;
}

static void test_paths_return_during_view(void)
{
	voting_cluster();
	set_all("vgs.V", "{'fence_after':60}");
	set_all("peers.2", "{'member':true, 'id':2, 'name':'n2'}");
	set(0, "vgs.V.pvs.A", "{'reach':'unreachable'}");
	set(0, "vgs.V.pvs.B", "{'reach':'hung'}");
	IS_INT(limit_after_probes("'A':{'reach':'unreachable'}, 'B':{'reach':'unknown'}"), 60,
	       "the newest probes confirm the view");
	IS_INT(limit_after_probes("'A':{'reach':'unreachable'}, 'B':{'reach':'ok'}"), 0,
	       "a path that has returned since keeps the node");
}

static void test_reported_arrays(void)
{
	cluster(1);
	set_all("vgs.V.pvs.A", "{'ids':'iscsi:a address:1 '}");
	set_all("vgs.V.pvs.B", "{'ids':'iscsi:b address:1 '}");
	verdict("ok", "declared domains win");
	set_all("vgs.V.pvs.B", "{'ids':'iscsi:a address:1 '}");
	verdict("warning legs-share-array", "but not over one target");
	set_all("vgs.V", "{'accepted':{'m0':{'legs-share-array':1}}}");
	verdict("ok", "unless that is accepted, as for a gateway");
	shows("mirrors.0.risks", "{'legs-share-array':'accepted'}");
	set_all("vgs.V", "{'accepted':null}");
	set_all("vgs.V.pvs.B", "{'ids':'iscsi:b address:1 '}");
	set_all("vgs.V", "{'domains':{'east':1, 'West':1}}");
	set_all("vgs.V.pvs.B", "{'domain':null}");
	verdict("warning domain-unused domain-missing legs-share-array", "a misspelled one");
	set_all("vgs.V", "{'domains':null}");
	set_all("vgs.V.pvs.A", "{'domain':null}");
	verdict("warning legs-share-array", "two targets at one address");
	shows("arrays.0.basis", "'presumed'");
	shows("arrays.0.selector", "'@address:1'");
	set_all("vgs.V.pvs", "{'A':{'ids':'fc:1 '}, 'B':{'ids':'fc:2 '}, 'C':{'ids':'fc:1 fc:2'}}");
	merge();
	shows("arrays.0.basis", "'reported'");
	shows("arrays.0.selector", "'@fc:1'");
	cluster(1);
	set_all("vgs.V.pvs.A", "{'ids':'fc:1 '}");
	set_all("", "{'regions':[{'ids':'fc:1 '}, {'ids':'fc:1 '}, {'ids':'fc:3 '}]}");
	predicts("@east", "no-heartbeat");
	predicts("A", "-");
	predicts("@west", "-");
}

/* Gives each member below @value every type in turn. Returns the number of merges. */
static unsigned int types_vary(json_t *value)
{
	json_auto_t *others = parse("[null, -1, 'x', [[1]], {'k':{'k':1}}]");
	enum plugin_state state;
	unsigned int count = 0;

	DOC_EACH(element, value)
		count += types_vary(element);
	DOC_EACH_MEMBER(member, value) {
		count += types_vary(json_incref(member));
		DOC_EACH(other, others) {
			doc_set(value, DOC_KEY(member), json_incref(other));
			merge();
			count += text_rows(true, &state) > 0;
		}
		doc_set(value, DOC_KEY(member), member);
	}
	return count;
}

static void test_damage(void)
{
	json_auto_t *unpacked = NULL;
	size_t accepted = 0;
	char *text;

	cluster(1);
	east_down();
	east_legs("failed", "leg-failed", "critical");
	OK(types_vary(answers) > 500, "values of the wrong type do no harm");
	text = doc_pack(answers);
	unpacked = doc_unpack(text);
	OK(json_equal(unpacked, answers), "packing keeps a document");
	for (size_t len = strlen(text); len--;) {
		text[len] = '\0';
		accepted += doc_unpack(text) != NULL;
	}
	IS_U64(accepted, 0, "a truncated one is refused");
	free(text);
}

static void setup_is(const char *want, const char *notices, const char *name)
{
	struct merge_key got = { "" };

	verdict(want, name);
	DOC_EACH(notice, doc_get(view, "notices"))
		got = merge_key("%s%s;", got.text, doc_text(notice, "text"));
	OK(*notices ? strstr(got.text, notices) != NULL : !*got.text, "its notices: %s", got.text);
}

#define NO_MODULE "'findings':[{'kind':'module-missing', 'severity':'warning', " \
	"'text':'cmirrord runs without the kernel module', 'advice':'load it'}]"

static void test_setup(void)
{
	cluster(1);
	EACH_NODE(n)
		set(n, "", "{'setup':{" NO_MODULE ", 'settings':{'token':'1'}}}");
	setup_is("warning module-missing", "", "no node has the module");
	set(0, "setup", "{'findings':[]}");
	set(1, "setup", "{'findings':null}");
	setup_is("warning module-missing", "", "only one lacks it");
	EACH_NODE(n)
		set(n, "vgs.V", "{'accepted_setup':{'module-missing:3':'module-missing:3'}}");
	setup_is("ok", "n3: cmirrord runs without", "that is accepted");
	set(1, "setup", "{" NO_MODULE "}");
	setup_is("warning module-missing", "n3: cmirrord", "but not for another node");
	set(1, "setup", "{'findings':[]}");
	set(0, "vgs.V", "{'seqno':6, 'accepted_setup':null}");
	setup_is("warning module-missing", "", "nor after newer metadata has dropped it");

	set(2, "setup", "{'findings':[], 'settings':{'token':'2'}}");
	setup_is("ok", "token is 1 on n1, n2, and 2 on n3", "a harmless difference");
	shows("notices.0.kind", "'settings-differ'");
	set(0, "setup", "{'settings':{'proxy_witness':'0'}}");
	set(1, "setup", "{'settings':{'proxy_witness':'0'}}");
	doc_set(doc_get(doc_get(doc_get(json_array_get(answers, 1), "report"), "setup"),
			"settings"), "proxy_witness", json_null());
	setup_is("ok", "", "a setting that one node could not read in time");
	set(1, "setup", "{'settings':{'proxy_witness':'1'}}");
	setup_is("warning settings-conflict", "", "one that defeats the setting");

	cluster(1);
	set(0, "", "{'setup':{'findings':[{'kind':'port-blocked', 'severity':'warning',"
	    "'node':3}]}}");
	setup_is("warning port-blocked", "", "a closed port");
	doc_set(json_array_get(answers, 2), "report", NULL);
	setup_is("unknown node-unknown", "", "is left out while its node is silent");
}

static void test_previews(void)
{
	cluster(1);
	EACH_NODE(n)
		set(n, "", "{'activation_mode':'degraded'}");
	merge();
	shows("doubts", "[]");
	shows("arrays.1.offline_refusals", "[]");
	finding(1, "scrub", "critical", "vg/m0");
	set(0, "vgs.V", "{'is_outdated':true}");
	merge();
	shows("doubts", "['vg/m0 on n2: bad', 'VG vg: clvmd has not read its last change']");

	cluster(1);
	east_legs("offline", "leg-offline", "warning");
	merge();
	shows("arrays.0.offline_refusals", "[]");
	shows("arrays.1.offline_refusals", "['vg/m0: no current leg would remain']");
	EACH_NODE(n)
		deactivate(n);
	merge();
	shows("arrays.1.offline_refusals", "[]");

	cluster(1);
	set(0, "mirrors.0", "{'without_log':2}");
	merge();
	OK(strstr(doc_string(at(view, "arrays.0.offline_refusals.0")), "no current log copy"),
	   "the array with the only log");
	set(2, "mirrors.0.live", "{'health':'node-lost'}");
	merge();
	OK(strstr(doc_string(at(view, "arrays.1.offline_refusals.0")), "neither back nor fenced"),
	   "any array while a node awaits fencing");
}

static void test_marks(void)
{
	cluster(1);
	set(0, "vgs.V.pvs.A", "{'marked_missing':true, 'device':'/dev/a'}");
	verdict("warning pv-marked-missing", "a PV works, and is still marked as missing");
	OK(strstr(doc_string(at(view, "problems.0.advice")), "--restoremissing vg /dev/a"),
	   "the advice names it");
	east_down();
	verdict("critical array-down", "while it is away, its array is the problem");

	cluster(1);
	set(0, "vgs.V.pvs.A", "{'damaged_metadata':true}");
	verdict("warning metadata-damaged metadata-at-risk", "one of two copies is damaged");

	cluster(1);
	set_all("mirrors.0", "{'one_pv':true}");
	set_all("mirrors.0.legs.1", "{'pvs':['A']}");
	verdict("warning legs-share-pv", "both legs are on one PV");

	cluster(1);
	set_all("mirrors.0", "{'move':{'from':'A', 'to':'B', 'plain':true}}");
	verdict("ok", "a move that runs");
	EACH_NODE(n)
		deactivate(n);
	verdict("warning move-stopped", "and one that no node runs");
}

static void space_says(const char *want, const char *name)
{
	char text[4096] = "";
	struct screen screen = { .out = fmemopen(text, sizeof(text), "w") };
	char *line;

	set_all("vgs.V", "{'mirror_free_bytes':1048576}");
	merge();
	print_cluster(&screen, view, false);
	(void)fclose(screen.out);
	line = strstr(text, "Space for mirrors: ");
	IS_STR(line ? line + strlen("Space for mirrors: ") : text, want, "%s", name);
}

#define WITH_EAST \
	"1 MiB in vg\n  This counts east: a new mirror with a leg there starts degraded.\n"

static void test_space_and_load(void)
{
	cluster(1);
	space_says("1 MiB in vg\n", "the space for mirrors");
	east_legs("offline", "leg-offline", "warning");
	space_says(WITH_EAST, "with an array that is offline");
	cluster(1);
	east_down();
	space_says(WITH_EAST, "or down");

	cluster(1);
	set(0, "vgs.V", "{'used_percent':93, 'is_nearly_full':true}");
	set(0, "vgs.V.pvs.A", "{'free_bytes':4096}");
	verdict("warning vg-full", "a VG that is nearly full");
	shows("problems.0.text", "'VG vg: 93% of its space for mirrors and snapshots is in use'");
	shows("arrays.0.pvs.0.free_bytes", "4096");
	set(0, "vgs.V", "{'accepted_setup':{'vg-full:vg':'vg-full:vg'}}");
	verdict("ok", "can be meant to be");

	set(0, "", "{'load':{'vg/a':{'reads':10.0, 'read_us':1000.0}}}");
	set(1, "", "{'load':{'vg/a':{'writes':30.0, 'write_bytes':512.0, 'write_us':7000.0},"
		   "'vg/b':{'writes':1.0, 'write_us':9000.0}}}");
	merge();
	shows("load.0.name", "'vg/b'");
	shows("load.1", "{'name':'vg/a', 'nodes':['n1', 'n2'], 'reads':10, 'read_bytes':0,"
			"'writes':30, 'write_bytes':512, 'latency_us':200}");
}

int main(void)
{
	test_many();
	test_arrays();
	test_nodes();
	test_volumes();
	test_provisional();
	test_hidden();
	test_missing_vgs();
	test_unseen_pvs();
	test_resources();
	test_groups();
	test_sharing();
	test_events();
	test_busy_nodes();
	test_paths_return_during_view();
	test_reported_arrays();
	test_survival();
	test_lost_store();
	test_core_log_loses_leg();
	OK(types_vary(answers) > 500, "no value of the wrong type harms a prediction");
	test_damage();
	test_setup();
	test_previews();
	test_marks();
	test_space_and_load();
	return tap_done();
}
