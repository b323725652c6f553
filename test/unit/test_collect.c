/* SPDX-License-Identifier: GPL-2.0-only */
/* test_collect.c - the parsers that turn recorded files and answers into the facts of a node. */
#include "lib/report/collect/collect.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>
#include <unistd.h>

#include "lib/report/rules/judge.h"
#include "test/lib/tap.h"

static void devices_parse(const char *text, struct fence_devices *devices)
{
	FILE *file = fmemopen((char *)text, strlen(text), "r");

	*devices = (struct fence_devices){};
	fence_devices_parse(file, devices);
	(void)fclose(file);
}

/* @want is a part of what the check "fencing" finds on node 1 of 3, or "" for nothing. */
static void fencing_finds(const char *name, const char *conf, bool has_pacemaker, const char *want)
{
	NODE_FACTS_AUTO *facts = node_facts_new();
	FINDINGS_AUTO findings = {};
	char said[4096] = "";

	facts->corosync.cluster = (struct membership){
		.own_id = 1, .node_count = 3, .node = { { 1, "n1" }, { 2, "n2" }, { 3, "n3" } },
	};
	facts->status[SECTION_FILES].state = facts->status[SECTION_KERNEL].state = FACT_KNOWN;
	facts->files.has_corosync_conf = true;
	facts->kernel.has_pacemaker = has_pacemaker;
	devices_parse(conf, &facts->files.fencing);
	findings = node_judge(facts, CHECK_BIT(FENCING));
	EACH_OF(finding, &findings, finding)
		if (finding->id)
			(void)snprintf(said + strlen(said), sizeof(said) - strlen(said), "%s: %s;",
				       finding->kind, finding->text);
	IS_STR(*want && strstr(said, want) ? want : said, want, "%s", name);
}

#define DEVICE(name)		"device " name " sh password=secret\n"
#define CONNECT(name, node)	"connect " name " node=" #node " port=1\n"
#define BOTH			DEVICE("d") CONNECT("d", 2) CONNECT("d", 3)

static void test_devices(void)
{
	static const char *const cases[][3] = {
		{ "one agent for all", "log_debug=1\nfence_all sh a=b\n", "" },
		{ "a device", BOTH "# comment\nunfence d\n", "" },
		{ "two devices", DEVICE("d") CONNECT("d", 2) "\n" DEVICE("e") CONNECT("e", 3), "" },
		{ "no device", "# fence_all sh\n", "fencing-missing: " },
		{ "a missing agent", "fence_all /no/such\n", "/no/such is not installed" },
		{ "a dummy", "fence_all true\n", "stops no node" },
		{ "a forgotten node", DEVICE("d") CONNECT("d", 2), "is connected to n3;" },
		{ "indented lines", DEVICE("d") " " CONNECT("d", 2), "is connected to n2, n3;" },
		{ "a gap", DEVICE("d") "\n" CONNECT("d", 2), "is connected to n2, n3;" },
		{ "no gap", DEVICE("d") CONNECT("d", 2) DEVICE("e"), "from line 3 " },
		{ "an option in a section", BOTH "log_debug=1\n", "from line 4 " },
		{ "a misspelt device", DEVICE("d") CONNECT("e", 2), "from line 2 " },
		{ "both forms", BOTH "\nfence_all sh\n", "from line 5 " },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		fencing_finds(cases[i][0], cases[i][1], false, cases[i][2]);
	fencing_finds("Pacemaker fences a node without a device", DEVICE("d") CONNECT("d", 2), true,
		      "");
}

static void test_helpers(void)
{
	OK(fence_agent_needs_ipmitool("/x/fence_idrac", "password=y"), "IPMI needs its tool");
	OK(!fence_agent_needs_ipmitool("/x/fence_ipmilan", "ipmitool_path=/opt/i"),
	   "unless the line names one");
}

static void test_named(void)
{
	OK(fence_devices_are_named("log_debug=1\n" BOTH), "a device is named");
	OK(fence_devices_are_named("fence_all dlm_stonith\n"), "and so is an agent for all nodes");
	OK(!fence_devices_are_named(NULL) && !fence_devices_are_named("") &&
	   !fence_devices_are_named("#" DEVICE("d")), "the default is not");
	OK(!fence_devices_are_named("device d\n") && !fence_devices_are_named("fence_all\n"),
	   "nor is a line without an agent");
}

/* These addresses read the same in both byte orders. */
#define PEER		"10.0.0.10"
#define ROW(local, remote, state, retransmits) \
	"   1: 01000001:" local " " remote " " state " 00000000:00000000 01:00000019 0000000" \
	retransmits "     0        0 0 2\n"
#define OUT(state, retransmits) ROW("9C40", "0A00000A:5248", state, retransmits)

static void test_links(void)
{
	static const struct {
		const char *name, *table;
		enum dlm_link want;
	} cases[] = {
		{ "an outgoing one", "  sl  local_address\n" OUT("01", "0"), DLM_LINK_WORKS },
		{ "an incoming one", ROW("5248", "0A00000A:9C40", "01", "1"), DLM_LINK_WORKS },
		{ "another port", ROW("0016", "0A00000A:9C40", "01", "9"), DLM_LINK_NONE },
		{ "another node", ROW("5248", "0B00000B:9C40", "01", "9"), DLM_LINK_NONE },
		{ "a first attempt", OUT("02", "0"), DLM_LINK_NONE },
		{ "dropped attempts", OUT("02", "2"), DLM_LINK_STUCK },
		{ "one of two hangs", OUT("01", "7") OUT("01", "0"), DLM_LINK_STUCK },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++)
		IS_INT(dlm_link_state(cases[i].table, PEER, 21064), cases[i].want, "%s",
		       cases[i].name);
	IS_INT(dlm_link_state(ROW("5248", "FD0000FD000000000000000001000001:9C40", "01", "0"),
			      "fd00:fd::100:1", 21064), DLM_LINK_WORKS, "IPv6");
}

static void test_lvm(void)
{
	char pvs[] = "  WARNING: a line of stderr.\n"
		"  LVM2_PV_NAME=/dev/a LVM2_PV_MAJOR=8 LVM2_PV_MINOR=16 LVM2_PV_FREE=4096 "
		"LVM2_PV_TAGS=east,b LVM2_VG_NAME=vg LVM2_VG_LOCK_TYPE=dlm "
		"LVM2_VG_LOCK_ARGS=1.0.0:rig LVM2_VG_TAGS=a=1,b LVM2_VG_EXTENT_SIZE=1024\n"
		"  LVM2_PV_NAME=[unknown] LVM2_PV_MAJOR=0 LVM2_PV_MINOR=0 LVM2_VG_NAME=vg\n"
		"  LVM2_PV_NAME=/dev/c LVM2_VG_NAME=own LVM2_VG_LOCK_TYPE=sanlock\n"
		"  LVM2_PV_NAME=/dev/d LVM2_PV_MAJOR=8 LVM2_PV_MINOR=48 LVM2_VG_NAME=\n";
	char lvs[] =
		"  LVM2_VG_NAME=vg LVM2_LV_NAME=a LVM2_LV_TAGS=x,cmirror_new LVM2_LV_SIZE=512\n"
		"  LVM2_VG_NAME=vg LVM2_LV_NAME=b LVM2_LV_TAGS=cmirror_newer LVM2_LV_SIZE=9\n\n";
	NODE_FACTS_AUTO *facts = node_facts_new();
	const struct vg_facts *vg = facts->pvs.vg;
	const struct pv_facts *pv = facts->pvs.pv;

	pvs_parse(pvs, &facts->pvs);
	lvs_parse(lvs, &facts->lvs);
	OK(facts->pvs.vg_count == 2 && facts->pvs.pv_count == 3, "two VGs, and three visible PVs");
	OK(vg->lock_type == LOCK_TYPE_DLM && !strcmp(vg->lock_args, "1.0.0:rig") &&
	   !strcmp(vg->tags, "a=1,b") && vg->extent_bytes == 1024 && vg->missing_count == 1,
	   "a shared VG with a missing PV");
	OK(facts_vg(facts, "own")->lock_type == LOCK_TYPE_SANLOCK, "one with sanlock");
	OK(facts_pv(facts, makedev(8, 16)) == pv && pv->free_bytes == 4096 &&
	   !strcmp(pv->tags, "east,b") && !strcmp(pv->vg, "vg"), "a PV");
	IS_STR(facts_pv(facts, makedev(8, 48))->vg, "", "one without a VG");
	OK(facts->lvs.lv_count == 2 && facts->lvs.lv[0].is_incomplete &&
	   facts->lvs.lv[0].size_bytes == 512 && !facts->lvs.lv[1].is_incomplete, "the LVs");
}

/* The pairs of @text have a ";" after them, and so do its objects. */
static struct reply reply_of(const char *text)
{
	struct reply reply = {};

	for (char *rest = strdupa(text); rest;) {
		char *value = strsep(&rest, ";");
		const char *key = strsep(&value, "=");

		reply_add(&reply, key, value ?: "");
	}
	return reply;
}

static void test_answers(void)
{
	REPLY_AUTO dlmd = reply_of("cluster=c;state=member;threshold=31;network_ms=9;"
		"cluster_regions=3;watchdog_identity=Software Watchdog;;node=n2;"
		"state=awaiting-fencing;has_watchdog=0;;node=n3;state=unreachable;;region=-;"
		"device=/dev/x;state=failed;;lockspace=l;waiting_for=n2");
	REPLY_AUTO status = reply_of("clvmd=1;version=9;provider=corosync;nodeid=1;quorate=1;"
		"members=1,22;;mirror=x;vg=v;lv=m;active=0;scope=all;parked=1");
	REPLY_AUTO peers = reply_of("peer=1;name=n1;about=release=8 machine=ab repair_delay=1");
	NODE_FACTS_AUTO *facts = node_facts_new();
	const struct heartbeat_facts *beat = &facts->heartbeat;
	const struct daemon_facts *clvmd = &facts->clvmd.daemon;

	heartbeat_parse(&dlmd, &facts->heartbeat);
	OK(beat->is_member && beat->has_softdog && beat->threshold == 31 &&
	   beat->network_ms == 9 && beat->cluster_regions == 3, "the heartbeat's cluster");
	OK(beat->node[0].state == PEER_AWAITING_FENCING && beat->node[0].lacks_watchdog &&
	   beat->node[1].state == PEER_UNREACHABLE && !beat->node[1].lacks_watchdog, "its nodes");
	OK(beat->region_count == 1 && beat->region->is_unread && beat->region->has_failed &&
	   !strcmp(beat->lockspace->waiting_for, "n2"), "its regions and lockspaces");
	clvmd_parse(&status, &peers, &facts->clvmd);
	OK(clvmd->is_clustered && clvmd->is_quorate && clvmd->nodeid == 1, "clvmd");
	OK(clvmd->peer_count == 2 && !strcmp(clvmd->peer[0].release, "8") &&
	   !strcmp(clvmd->peer[0].machine, "ab") && clvmd->peer[1].nodeid == 22,
	   "its peers, with a member that has not spoken yet");
	OK(!strcmp(facts->clvmd.mirror->name, "v/m") && facts->clvmd.mirror->is_parked &&
	   facts->clvmd.mirror->is_active_elsewhere, "its mirrors");
}

static void changed_key_is(const char *dir, const struct conf *conf, const char *daemon,
			   const char *want, const char *name)
{
	IS_STR(conf_changed_key(dir, daemon, conf) ?: "", want, "%s", name);
}

static void test_start_keys(void)
{
	char dir[] = "/tmp/cmirror-keys.XXXXXX";
	struct conf conf;

	CM_ASSERT(mkdtemp(dir));
	conf_defaults(&conf);
	conf_record(dir, "clvmd", &conf);
	conf_record(dir, "cmirrord", &conf);
	FACT_SET(conf.notify.mail, "ops@example.com");
	FACT_SET(conf.preferred_pv_tag, "east");
	conf.scrub_percent = conf.capacity_warning_percent = 50;
	changed_key_is(dir, &conf, "clvmd", "", "keys that are read while running need no restart");
	conf.no_path_timeout_s = 20;
	changed_key_is(dir, &conf, "clvmd", "no_path_timeout", "this one does");
	changed_key_is(dir, &conf, "cmirrord", "", "but not of a daemon that ignores it");
	changed_key_is(dir, &conf, "csnapd", "", "nor of one without a record");
	conf.daemon_return_timeout_module_s = conf.daemon_return_timeout_s;
	changed_key_is(dir, &conf, "cmirrord", "daemon_return_timeout", "a default that is set");
	CM_ASSERT(!chdir(dir) && !unlink("clvmd.conf") && !unlink("cmirrord.conf") && !rmdir(dir));
}

static void test_states(void)
{
	NODE_FACTS_AUTO *facts = node_facts_new();
	struct cm_errmsg err;
	TEXT_AUTO *missing = NULL, *failing = NULL;

	IS_INT(program_read(ARGV("cm-no-such-program"), &missing, &err), -ECONNREFUSED,
	       "a missing program");
	node_facts_note(facts, SECTION_PVS, program_read(ARGV("sh", "-c",
			"echo one; echo '  the cause' >&2; echo; exit 5"), &failing, &err),
			err.text);
	OK(facts->status[SECTION_PVS].state == FACT_FAILED, "one that fails");
	IS_STR(facts->status[SECTION_PVS].why, "the cause", "is explained by its last line");
}

int main(void)
{
	test_devices();
	test_helpers();
	test_named();
	test_links();
	test_lvm();
	test_answers();
	test_start_keys();
	test_states();
	return tap_done();
}
