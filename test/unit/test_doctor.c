/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The verdicts of cmirrorctl doctor. Each case begins with a node where all is well, changes what
 * some sources answer, and names every finding that is not "ok" then: nothing else may be blamed.
 */
#include <stdlib.h>
#include <string.h>

#include "lib/daemon/paths.h"
#include "test/lib/tap.h"
#include "test/unit/doctor_facts.h"
#include "tools/doctor/doctor_ask.h"
#include "tools/doctor/doctor_judge.h"

static char text[SOURCE_COUNT][8192];
static int status[SOURCE_COUNT];
static char printed[1 << 16];
static bool was_raised[FINDING_END];

static void well(void)
{
	for (size_t i = 0; i < SOURCE_COUNT; i++) {
		snprintf(text[i], sizeof(text[i]), "%s", doctor_well[i]);
		status[i] = 0;
	}
}

/* The first @from becomes @to. */
static void edit(enum source source, const char *from, const char *to)
{
	char *at = strstr(text[source], from);

	CM_ASSERT(at && strlen(text[source]) + strlen(to) < sizeof(text[source]));
	memmove(at + strlen(to), at + strlen(from), strlen(at + strlen(from)) + 1);
	memcpy(at, to, strlen(to));
}

static void answers(enum source source, int exit_status, const char *words)
{
	status[source] = exit_status;
	snprintf(text[source], sizeof(text[source]), "%s", words);
}

#define EDIT(source, from, to)		edit(SOURCE_##source, from, to)
#define ANSWERS(source, status, words)	answers(SOURCE_##source, status, words)
#define STUCK(source)			answers(SOURCE_##source, ASK_STUCK, "")

static void judged(struct findings *findings)
{
	struct facts facts = { .of = { { .state = FACT_STUCK } } };

	for (size_t i = 0; i < SOURCE_COUNT; i++)
		CM_ASSERT(!facts_take(&facts, i, status[i], text[i]));
	*findings = (struct findings){ .count = 0 };
	CM_ASSERT(!doctor_judge(&facts, findings));
	for (size_t i = 0; i < findings->count; i++)
		was_raised[findings->at[i].id] = true;
	facts_free(&facts);
	well();
}

/* @columns 1: as JSON. */
static void print(const struct findings *findings, unsigned int columns, bool has_colour)
{
	FILE *out = fmemopen(printed, sizeof(printed), "w");
	const struct screen screen = { out, columns, has_colour, .columns = columns };

	if (columns == 1)
		findings_print_json(out, findings);
	else
		findings_print(&screen, findings);
	fclose(out);
}

/* @blamed: checks, each behind ! for a problem, ? for a warning, - for skipped. */
static void finds(const char *blamed, const char *words)
{
	int name_len = (int)strcspn(words, "\n");
	struct findings findings;
	char got[512] = "";
	size_t len = 0;

	judged(&findings);
	for (const struct finding *f = findings.at; f < findings.at + findings.count; f++)
		if (f->verdict != VERDICT_OK)
			len += (size_t)snprintf(got + len, sizeof(got) - len, "%s%c%s",
						len ? " " : "", " -?!"[f->verdict], f->check);
	print(&findings, 0, false);
	IS_STR(got, blamed, "%.*s: verdicts", name_len, words);
	IS_STR(strstr(printed, words) ? words : printed, words, "%.*s: said", name_len, words);
	findings_free(&findings);
}

static void corosync_ends(void)
{
	EDIT(PROCESSES, "=corosync", "=x");
	ANSWERS(CMAP, 1, "Failed to initialize the cmap API. Error CS_ERR_LIBRARY\n");
	ANSWERS(QUORUM, 1, "Cannot initialize CMAP service\n");
}

static void test_corosync(void)
{
	char node[64];

	finds("", "0 problems, 0 warnings\n");
	corosync_ends();
	finds("!corosync -quorum -nodes", "left lockspaces in the kernel -> reboot");
	corosync_ends();
	ANSWERS(LOCKSPACES, 0, "");
	finds("!corosync -quorum -nodes", "corosync does not run -> systemctl start corosync");
	STUCK(CMAP);
	finds("!corosync -quorum -nodes", "corosync does not answer ->");
	EDIT(CMAP, "cluster_name", "x");
	finds("!corosync", "has no name");
	EDIT(CMAP, "= 3650", "= 999");
	finds("?corosync", "pauses for 999 ms");
	EDIT(CMAP, "sha256", "none");
	finds("?corosync", "not authenticated");
	EDIT(CMAP, "crypto_hash", "x");
	finds("?corosync", "not authenticated");
	EDIT(CMAP, "10.77.0.1", "127.0.1.1");
	finds("?corosync", "n1 has a loopback address");
	for (unsigned int nr = 3; nr < 32; nr++) {
		snprintf(node, sizeof(node), "nodelist.node.%u.ring0_addr (str) = a%u\nq", nr, nr);
		EDIT(CMAP, "q", node);
	}
	EDIT(QUORUM, "Expected votes:   3", "Expected votes: 32");
	EDIT(DLM_CONF, "for_all=0", "for_all=1");
	finds("?corosync ?quorum", "32 nodes, and a mirror can be active on 31");
}

static void two_nodes(const char *flags)
{
	EDIT(CMAP, "node.2.name", "x");
	EDIT(QUORUM, "Expected votes:   3", "Expected votes: 2");
	EDIT(QUORUM, "Total votes:      3", "Total votes: 2");
	EDIT(QUORUM, "Quorate \n", flags);
}

static void quorum_goes(void)
{
	EDIT(CMAP, "2.status (str) = joined", "2.status (str) = left");
	EDIT(CMAP, "3.status (str) = joined", "3.status (str) = left");
	EDIT(QUORUM, "Yes", "No");
	EDIT(QUORUM, "Total votes:      3", "Total votes: 1");
	status[SOURCE_QUORUM] = 2;
	EDIT(CMIRRORD, "quorate=1", "quorate=0\nwarning=the cluster has no quorum");
}

static void test_quorum(void)
{
	quorum_goes();
	finds("!quorum", "no quorum: 1 of 3 votes, 2 needed -> bring back n2, n3,");
	EDIT(CMAP, "3.status (str) = joined", "3.status (str) = left");
	EDIT(QUORUM, "Total votes:      3", "Total votes: 2");
	finds("?quorum", "none to spare -> bring back n3\n");
	EDIT(QUORUM, "Expected votes:   3", "Expected votes: 4");
	finds("?quorum", "3 of 4 votes, 2 needed -> bring back the quorum device");
	EDIT(CMAP, "corosync_votequorum", "");
	finds("!quorum", "counts no votes");
	STUCK(QUORUM);
	finds("?quorum", "cannot examine the votes: no answer in time");
	two_nodes("Quorate\n");
	finds("?quorum", "set quorum.two_node: 1");
	two_nodes("Quorate AutoTieBreaker\n");
	finds("", "2 of 2 votes");
	two_nodes("2Node Quorate\n");
	finds("?quorum", "without wait_for_all");
	two_nodes("2Node Quorate WaitForAll\n");
	finds("", "2 of 2 votes");
	EDIT(CMAP, "quorum.pro", "nodelist.node.1.quorum_votes (u32) = 3\nquorum.pro");
	finds("?quorum", "3 votes are expected, and the nodes have 5");
	EDIT(CMAP, "quorum.pro", "nodelist.node.1.quorum_votes (u32) = 3\nquorum.pro");
	EDIT(QUORUM, "Quorate \n", "LastManStanding\n");
	finds("", "3 of 3 votes");
}

static void test_dlm(void)
{
	EDIT(PROCESSES, "=dlm_controld", "=x");
	ANSWERS(DLM_CONFIG, 0, "\n");
	finds("-fencing !dlm", "dlm_controld has exited, and left lockspaces");
	EDIT(LOCKSPACES, "is_running=1", "is_running=0");
	finds("?dlm", "no lock is granted in cmirror while nodes join");
	EDIT(LOCKSPACES, "is_running=1", "is_running=0");
	EDIT(DLM_STATUS, "node 1", "fence 2 nodedown\nnode 1");
	quorum_goes();
	finds("!quorum !dlm", "they wait for quorum");
	EDIT(LOCKSPACES, "is_running=1", "is_running=0");
	EDIT(DLM_STATUS, "node 1", "fence 3 nodedown pid 7 actor 1 fail 9 fence 0 now 11\nnode 1");
	finds("!fencing !dlm", "cmirrorctl force-quorum\n");
	EDIT(DLM_CONFIG, "quorum_fencing=1", "quorum_fencing=0");
	finds("?dlm ?dlm", "enable_quorum_lockspace is 0");
	EDIT(DLM_CONFIG, "lockspace=0 (set_config)", "lockspace=1 (dlm.conf)");
	EDIT(LOCKSPACES, "is_running=1", "is_running=0");
	quorum_goes();
	finds("!quorum !dlm", "they wait for quorum");
	EDIT(LOCKSPACES, "is_running=1", "is_running=0");
	quorum_goes();
	finds("!quorum ?dlm", "while nodes join or leave");
	for (unsigned int i = 0; i < 40; i++)
		EDIT(LOCKSPACES, "", "lockspace=lvm_many\nis_running=1\n\n");
	finds("", "lvm_many, lvm_many, ...\n");
}

static void test_fencing(void)
{
	finds("", "on, by fence_ipmilan (not tried)");
	EDIT(DLM_CONFIG, "enable_fencing=1", "enable_fencing=0 (dlm.conf)");
	EDIT(DLM_CONFIG, "lockspace=0 (set_config)", "lockspace=1");
	finds("!fencing", "enable_fencing is 0: no mirror is activated");
	EDIT(DLM_CONFIG, "enable_fencing=1", "enable_fencing=0 (dlm.conf)");
	EDIT(DLM_CONFIG, "(set_config)", "(dlm.conf)");
	finds("!fencing ?dlm", "enable_quorum_lockspace is 0");
	EDIT(DLM_CONFIG, "startup_fencing=1", "startup_fencing=0");
	EDIT(MACHINE, "kernel=", "pacemaker_has_fenced=1\nkernel=");
	finds("", "on, by fence_ipmilan");
	EDIT(DLM_CONFIG, "startup_fencing=1", "startup_fencing=0");
	EDIT(CONF, "fencing=0", "fencing=1");
	STUCK(PEERS);
	finds("!fencing ?cmirror.conf -versions", "enable_startup_fencing is 0: a node that hangs");
	EDIT(DLM_CONF, "is_found=1", "is_found=0");
	finds("!fencing", "fence_ipmilan is not installed");
	EDIT(DLM_CONF, "is_found=1", "helper=ipmitool\nhas_helper=0\nis_found=1");
	finds("!fencing", "fence_ipmilan needs ipmitool");
	EDIT(DLM_CONF, "is_found=1", "helper=ipmitool\nhas_helper=1\nis_found=1");
	finds("", "on, by fence_ipmilan");
	EDIT(DLM_CONF, "fence_ipmilan", "/bin/true");
	finds("!fencing", "/bin/true stops no node");
	EDIT(DLM_CONF, "connect=2", "connect=22");
	finds("!fencing", "no fence device is connected to n2 ");
	ANSWERS(DLM_CONF, 0, "agent=dlm_stonith\nis_found=1\nis_for_all=1\n");
	finds("!fencing", "left to Pacemaker, which does not run");
	ANSWERS(DLM_CONF, 0, "agent=dlm_stonith\nis_found=1\nis_for_all=1\n");
	EDIT(PROCESSES, "process=", "process=pacemaker-fence\n\nprocess=");
	finds("", "on, by dlm_stonith");
	ANSWERS(DLM_CONF, 1, "/etc/dlm/dlm.conf: Input/output error\n");
	finds("?fencing", "dlm.conf: Input/output error");
}

#define REGION(n) "\nregion=cluster:" n "\narray=a" n "\nis_cluster_region=1\nstate=active\n" \
	"members=n1\n"

static void uses_heartbeat(void)
{
	EDIT(PROCESSES, "=dlm_controld", "=cmirror-dlmd");
	EDIT(UNITS, "=dlm.", "=cmirror-dlmd.");
	ANSWERS(DLM_CONFIG, 0, "");
	ANSWERS(HEARTBEAT, 0, "cluster=rig\nstate=member\nthreshold=31\nnetwork_ms=20666\n"
		"cluster_regions=3\nhas_duplicate=0\n" REGION("1") REGION("2") REGION("3")
		"\nconf_threshold=31\n");
}

static void test_heartbeat(void)
{
	static const char *const cases[][4] = {
		{ "", "", "", "in the regions cluster:1 (n1), cluster:2 (n1), cluster:3 (n1)" },
		{ "=a3", "=a1", "?fencing", "a1 holds 2 of 3 cluster regions" },
		{ "regions=3", "regions=5", "?fencing", "uses only 3 of 5" },
		{ "duplicate=0", "duplicate=1", "!fencing", "using this node's number" },
		{ "=31", "=7", "!fencing", "but 7 in the running cluster" },
		{ "=20666", "=3000", "?fencing", "the side with quorum may be reset" },
		{ "state=member", "watchdog_identity=Software Watchdog\nstate=member", "?fencing",
		  "softdog cannot reset" },
		{ "\nconf_", "\nnode=n2\nhas_watchdog=0\n\nconf_", "!fencing",
		  "n2 has no watchdog" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		uses_heartbeat();
		EDIT(HEARTBEAT, cases[i][0], cases[i][1]);
		finds(cases[i][2], cases[i][3]);
	}
	uses_heartbeat();
	EDIT(PROCESSES, "", "process=dlm_controld\n\n");
	finds("!dlm", "conflicts with cmirror-dlmd");
}

static void test_lvm_conf(void)
{
	ANSWERS(LVM_CONF, 4, "  Parse error at byte 9\n  Failed to load config file lvm.conf\n\n");
	finds("!lvm.conf -vgs", "Failed to load config file lvm.conf -> lvmconfig");
	EDIT(LVM_CONF, "use_lvmlockd=1", "use_lvmlockd=0");
	finds("!lvm.conf", "use_lvmlockd is 0");
	EDIT(LVM_CONF, "test=0", "test=1");
	EDIT(LVM_CONF, "activation=1", "activation=0");
	EDIT(LVM_CONF, "read_only=0", "read_only=1");
	finds("!lvm.conf !lvm.conf !lvm.conf", "global/test is 1");
	EDIT(LVM_CONF, "locking_type=1", "locking_type=3");
	finds("?lvm.conf", "an LVM 2.02 setting");
	EDIT(LVM_CONF, "monitoring=1", "monitoring=0");
	finds("?lvm.conf", "monitoring is 0");
	EDIT(LVM_CONF, "scan_lvs=0", "scan_lvs=1");
	EDIT(LVM_CONF, "mirrors=1", "mirrors=0");
	finds("?lvm.conf", "ignore_lvm_mirrors to 1");
	EDIT(LVM_CONF, "scan_lvs=0", "scan_lvs=1\nvolume_list=[\"vg\"]");
	finds("", "volume_list limits");
}

static void test_lvm_version(void)
{
	finds("", "2.03.16 is tested; lvreduce does not check the size of the file system\n");
	EDIT(LVM_VERSION, ".16", ".31");
	finds("", "2.03.31 is tested\n");
	EDIT(LVM_VERSION, ".16", ".36");
	finds("?lvm-version", "LVM 2.03.36 is untested with this release of cmirror -> run");
	EDIT(LVM_VERSION, ".16", ".99");
	finds("?lvm-version", "; cmirrorctl status does not list events of plain LVM commands ->");
	STUCK(LVM_VERSION);
	finds("?lvm-version", "no answer in time");
}

static void test_vgs(void)
{
	EDIT(PROCESSES, "=lvmlockd", "=x");
	ANSWERS(LVMLOCKD, 255, "Cannot connect to lvmlockd.\n");
	finds("!lvmlockd", "lvmlockd does not run, and a new one cannot take over");
	EDIT(PROCESSES, "=lvmlockd", "=x");
	ANSWERS(LVMLOCKD, 255, "Cannot connect to lvmlockd.\n");
	EDIT(MACHINE, "has_stock=0\n", "has_stock=0\npacemaker_owns_locks=1\n");
	finds("!lvmlockd", "lvmlockd does not run -> it is a resource of Pacemaker");
	ANSWERS(LVMLOCKD, ASK_ABSENT, "lvmlockctl: No such file or directory\n");
	finds("!lvmlockd", "cannot query lvmlockd: lvmlockctl: No such");
	EDIT(LVMLOCKD, "vg_name=vg", "vg_name=");
	finds("!lvmlockd", "reboot this node");
	EDIT(LVMLOCKD, "vg_name=vg", "vg_name=");
	EDIT(LOCKSPACES, "lvm_vg", "lvm_global");
	finds("!lvmlockd", "vgchange --lockstart vg\n");
	EDIT(LVMLOCKD, "kill_vg=0", "thread_stop=1");
	finds("!lvmlockd", "vgchange --lockstart vg\n");
	EDIT(LVMLOCKD, "kill_vg=0", "thread_stop=1");
	EDIT(PROCESSES, "process=", "process=pacemakerd\n\nprocess=");
	EDIT(MACHINE, "has_stock=0\n", "has_stock=0\n\npacemaker_vg=a\n\npacemaker_vg=vg\n");
	finds("-boot", "Pacemaker runs");
	EDIT(LVMLOCKD, "kill_vg=0", "thread_stop=1");
	EDIT(PROCESSES, "process=", "process=pacemakerd\n\nprocess=");
	EDIT(MACHINE, "has_stock=0\n", "has_stock=0\n\npacemaker_vg=a\n");
	finds("!lvmlockd -boot", "vgchange --lockstart vg\n");
	EDIT(LVMLOCKD, "kill_vg=0", "kill_vg=1");
	finds("!lvmlockd", "lvmlockctl --drop vg");
	EDIT(LVMLOCKD, "create_done=1", "create_done=0");
	finds("?lvmlockd", "still being started");
	STUCK(VGS);
	finds("!vgs", "no answer from a disk");
	ANSWERS(VGS, 5, "  Out of memory.\n");
	finds("?vgs", "volume groups: Out of memory.");
	EDIT(VGS, "TYPE= ", "TYPE=sanlock ");
	finds("?vgs", "VG own has sanlock locks");
	EDIT(VGS, ":rig", ":rig2");
	finds("!vgs", "VG vg belongs to cluster rig2, but this is rig");
	EDIT(PVS, "/dev/a", "[unknown]");
	EDIT(PVS, "/dev/b", "[unknown]");
	finds("!vgs", "does not see 2 of the disks of VG vg");
	EDIT(VGS, "COUNT=0", "COUNT=1");	/* it has returned, and is still flagged */
	finds("", "shared: vg");
	STUCK(PVS);
	finds("!vgs", "no answer from a disk");
	EDIT(PVS, "/dev/a", "[unknown]");
	ANSWERS(HEALTH, 0, "summary=\n\nproblem=array-offline\nseverity=warning\ntext=offline\n"
		"advice=leg online\n");
	finds("?health", "leg online");
	ANSWERS(VGS, 0, "");
	finds("!vgs", "sees none of the disks of VG vg");
	ANSWERS(VGS, 0, "");
	EDIT(LVMLOCKD, "vg_name=vg", "vg_name=");
	finds("?vgs", "sees no shared VG");
	ANSWERS(HALF_MADE, 0, "  LVM2_LV_FULL_NAME=vg/new\n");
	finds("?vgs", "vg/new is incomplete");
}

static void test_conf(void)
{
	ANSWERS(CONF, 1, "cmirror.conf: clinet: unknown\n");
	finds("!cmirror.conf", "clinet: unknown -> correct the file");
	STUCK(CONF);
	finds("?cmirror.conf", "no answer in time");
	ANSWERS(CONF, 0, "words=allow_no_fencing=1 daemon_return_timeout=0 self_fence=log "
		"repair_delay=0\n");
	ANSWERS(PEERS, 0, "peer=1\nabout=release=" CM_VERSION " repair_delay=30\n");
	finds("?cmirror.conf ?cmirror.conf ?cmirror.conf ?cmirror.conf", "self_fence is \"log\"");
	EDIT(CONF, "client", "is_newer=cmirrord\n\nis_newer=clvmd\n\nclient");
	finds("?cmirror.conf", "changed after the start of cmirrord, clvmd");
	EDIT(PEERS, "repair_delay=30", "repair_delay=300");
	finds("?cmirror.conf", "repair_delay is 300 on n2, and 30 here");
	EDIT(MACHINE, "=good", "=bad");
	finds("!machine-id", "holds no id");
	EDIT(MACHINE, "=good", "=volatile");
	finds("?machine-id", "is in memory");
	EDIT(PEERS, "machine=a2", "machine=a3");
	finds("?machine-id", "n2 and n3 have the same");
	EDIT(PEERS, "machine=a2", "");
	EDIT(PEERS, "machine=a3", "");
	finds("", "no node is known to share it");
}

static void cmirrord_hangs(const char *state)
{
	STUCK(CMIRRORD);
	EDIT(PROCESSES, "cmirrord\nstate=S", state);
}

static void test_daemons(void)
{
	EDIT(PROCESSES, "=cmirrord", "=x");
	ANSWERS(CMIRRORD, ASK_ABSENT, "cmirrord.sock: Connection refused\n");
	EDIT(MACHINE, "module=" CM_VERSION, "module=");
	finds("!cmirrord -nodes -module -memory !mirrors",
	      "active without cmirrord: vg/data");
	EDIT(PROCESSES, "locked_kib=41264", "locked_kib=0");
	ANSWERS(CMIRRORD, ASK_ABSENT, "cmirrord.sock: Connection refused\n");
	finds("!cmirrord -nodes -memory !mirrors", "if it is not just starting");
	cmirrord_hangs("cmirrord\nstate=T");
	finds("!cmirrord -nodes !mirrors", "kill -CONT 131\n");
	cmirrord_hangs("cmirrord\nstate=D");
	finds("!cmirrord -nodes !mirrors", "does not answer, and waits in the kernel");
	cmirrord_hangs("cmirrord\nstate=Z");
	finds("!cmirrord -nodes !mirrors", "its process is still there");
	EDIT(CMIRRORD, "=corosync", "=local");
	finds("!cmirrord -nodes", "cmirrord runs without the cluster");
	EDIT(CMIRRORD, "members", "warning=this node is stopped: reboot it\nmembers");
	finds("!cmirrord", "this node is stopped: reboot it");
	EDIT(CLVMD, "version=", "version=0.0.");
	finds("?clvmd", "is installed -> systemctl restart clvmd");
	EDIT(PROCESSES, "clvmd\n", "clvmd\nis_replaced=1\n");
	finds("?clvmd", "was replaced");
	EDIT(PROCESSES, "=cm-holder", "=x");
	finds("?cmirrord", "cm-holder does not run");
	STUCK(CLVMD);
	STUCK(PEERS);
	finds("!clvmd -nodes -versions -logs -health", "but none of its workers");
}

static void test_peers(void)
{
	EDIT(CMIRRORD, "1,2,3", "1,22,3");
	finds("!nodes", "cmirrord does not run on n2");
	EDIT(CLVMD, "1,2,3", "1,2");
	finds("!nodes", "clvmd does not run on n3");
	EDIT(CMIRRORD, "1,2,3", "1,3");
	EDIT(CLVMD, "1,2,3", "1,3");
	finds("?nodes", "neither cmirrord nor clvmd runs on n2");
	EDIT(PEERS, "release=", "release=9.\033[2J");
	finds("?versions", "n2 runs 9.?[2J");
	EDIT(PEERS, "about=", "about=\nx=");
	finds("?versions", "n2 runs a release too old");
	EDIT(CMIRRORD, "n3\nprotocol_max=2", "n3\nprotocol_max=1");
	finds("?versions", "cmirrord on n3 runs an older release");
	EDIT(CMIRRORD, "n3\nprotocol_max=2", "n3\nprotocol_max=3");
	finds("?versions", "cmirrord on n3 runs a newer release");
}

static void module_goes(void)
{
	EDIT(MACHINE, "module=" CM_VERSION, "module=");
	ANSWERS(MODULE, 1, "modinfo: ERROR: Module dm-log-cmirror not found.\n");
}

static void test_module(void)
{
	EDIT(MACHINE, "module=" CM_VERSION, "module=");
	finds("!module", "installed, but not loaded");
	module_goes();
	finds("!module", "not installed for kernel 6.1.0-9: no mirror can be activated here -> "
			 "install cmirror-dkms " CM_VERSION " and the kernel's headers; or set "
			 "client = \"connector\"");
	module_goes();
	EDIT(CONF, "auto", "module");
	finds("!module", "requires it for cmirrord");
	module_goes();
	EDIT(CONF, "auto", "connector");
	finds("", "not used, as cmirror.conf says");
	module_goes();
	EDIT(CONF, "auto", "connector");
	ANSWERS(STOCK_MODULE, 1, "");
	finds("!module", "dm-log-userspace, which this kernel lacks");
	ANSWERS(MODULE, 1, "");
	finds("?module", "the next boot is without it");
	EDIT(MACHINE, "module=", "module=0.0.");
	finds("?module", "the programs are version " CM_VERSION " -> reboot");
	EDIT(MACHINE, "module=", "module=0.0.");
	EDIT(MODULE, CM_VERSION, "0.0.0");
	finds("?module", "the programs are version " CM_VERSION " -> install");
	EDIT(CMIRRORD, "client=kmod", "client=connector");
	finds("?module", "not used by vg/data");
}

static void test_machine(void)
{
	EDIT(PROCESSES, "locked_kib=41264", "locked_kib=4096");
	finds("!memory", "cmirrord is not locked");
	EDIT(PROCESSES, "cmirrord\n", "cmirrord\noom=0\n");
	finds("?memory", "OOMScoreAdjust");
	EDIT(PROCESSES, "locked_kib=41200", "locked_kib=0");
	finds("?memory", "corosync is not locked");
	EDIT(MACHINE, "=300000", "=9000");
	finds("?memory", "8 MiB are available");
	EDIT(MACHINE, "=200000", "=60");
	finds("!run", "/run is full");
	EDIT(MACHINE, "inodes=1", "inodes=0");
	finds("!run", "/run is full");
	EDIT(MACHINE, "=200000", "=600");
	finds("?run", "600 KiB free");
	EDIT(COMMANDS, "lvchange\nis_ours=1", "lvchange\nis_ours=0");
	finds("?commands", "lvchange in PATH is not ours: /usr/sbin/lvchange ->");
	ANSWERS(COMMANDS, 0, "command=lvcreate\n\ncommand=lvchange\n");
	finds("?commands", "lvcreate in PATH is not found; so are related");
	EDIT(MACHINE, "systemd=1", "systemd=0");
	finds("-boot", "no systemd");
	EDIT(UNITS, "=enabled", "=disabled");
	finds("?boot", "not enabled: corosync.service -> unless");
	EDIT(UNITS, "=enabled", "=disabled");
	EDIT(PROCESSES, "process=", "process=pacemakerd\n\nprocess=");
	finds("-boot", "Pacemaker runs");
	EDIT(UNITS, "cmirrord.service\nActiveState=", "cmirrord.service\nActiveState=in");
	finds("?boot", "started by hand");
	EDIT(UNITS, "Id=", "Id=dlm.service\nActiveState=failed\nUnitFileState=enabled\n\nId=");
	finds("?boot", "dlm.service has failed");
}

static void test_mirrors(void)
{
	EDIT(CMIRRORD, "log_failed=0", "log_failed=1");
	finds("!mirrors", "lvconvert --repair vg/data\n");
	EDIT(CMIRRORD, "n3\ngone=0", "n3\ngone=1");
	finds("?mirrors", "because n3 left");
	EDIT(CMIRRORD, "resume=0", "resume=1");
	finds("?mirrors", "waits for clvmd on n1");
	EDIT(CMIRRORD, "active\nwhy=", "refused\nwhy=no slot");
	finds("!mirrors", "vg/data is refused, and its writes wait: no slot");
	EDIT(CMIRRORD, "active\nwhy=", "joining\nwhy=waits");
	finds("?mirrors", "vg/data is joining: waits");
	EDIT(CMIRRORD, "why=", "warning=writes are held here until");
	finds("!mirrors", "lvchange --refresh vg/data");
	EDIT(CMIRRORD, "in_sync_count=16", "in_sync_count=15");
	finds("?mirrors", "1 of 16 regions are not in sync");
	EDIT(CMIRRORD, "why=", "wait_cause=machine-replaced\nwait_reason=n2 was\nwait_remedy=x");
	finds("!mirrors", "vg/data: recovery waits: n2 was");
	EDIT(CMIRRORD, "why=", "wait_cause=joining\nwait_reason=n2 is\nwait_remedy=x");
	finds("?mirrors", "vg/data: recovery waits: n2 is");
	EDIT(CMIRRORD, "in_sync_count=16", "paused=1");
	finds("?mirrors", "cmirrorctl resync resume");
	EDIT(DEVICES, "suspended=0", "suspended=1");
	EDIT(CMIRRORD, "=active", "=idle");
	finds("?mirrors", "all I/O waits: vg/data");
	EDIT(DEVICES, "suspended=0", "suspended=1");
	EDIT(CLVMD, "parked=0", "parked=1");
	finds("!mirrors", "because a disk is missing");
	EDIT(CLVMD, "active=1", "active=0");
	finds("?mirrors", "active on other nodes, and not here");
	EDIT(CMIRRORD, "log=LVM-a1", "x=");
	finds("", "none is active here");
	EDIT(CLVMD, "active=1\nscope=all", "active=0\nscope=local");
	finds("", "1 active here");
}

static void test_mounts(void)
{
	finds("", "on mirrors: /srv\n");
	EDIT(DEVICES, "/srv", "/var");
	finds("!mounts", "/var is on vg/data");
	EDIT(DEVICES, "use=mount\nwhere=/srv\ntype=gfs2", "use=swap\nwhere=/dev/dm-9\ntype=swap");
	finds("!mounts", "swap /dev/dm-9 is on vg/data");
	EDIT(DEVICES, "gfs2", "ext4");
	finds("?mounts", "/srv (ext4) on vg/data locks nothing");
	EDIT(DEVICES, "gfs2", "ext4");
	EDIT(CLVMD, "parked=0", "exclusive=1\nparked=0");
	finds("", "on mirrors: /srv");
	EDIT(DEVICES, "=rw", "=rw,lockproto=lock_nolock");
	finds("?mounts", "/srv (gfs2) on vg/data locks nothing");
	ANSWERS(HEALTH, 0, "summary=OK\n\nnever_fences=vg\n");
	finds("?mounts", "cmirrorctl policy vg --fence-after 60");
	EDIT(DEVICES, "fstab\ntype=gfs2", "fstab\ntype=xfs");
	finds("?mounts", "without _netdev");
	EDIT(DEVICES, "fstab\ntype=gfs2", "fstab\ntype=xfs\noptions=_netdev");
	finds("", "on mirrors: /srv\n");
}

static void test_extremes(void)
{
	corosync_ends();
	EDIT(MACHINE, "corosync_conf=1", "corosync_conf=0");
	EDIT(CMIRRORD, "=corosync", "=local");
	EDIT(CLVMD, "=corosync", "=local");
	EDIT(LVM_CONF, "use_lvmlockd=1", "use_lvmlockd=0");
	EDIT(UNITS, "=enabled", "=disabled");
	EDIT(DEVICES, "gfs2", "ext4");
	ANSWERS(LVMLOCKD, 1, "");
	ANSWERS(VGS, 0, "");
	finds("?corosync -quorum -fencing -dlm -lvmlockd -nodes -versions -health",
	      "this node is alone");
	for (size_t i = 0; i < SOURCE_COUNT; i++)
		answers(i, ASK_STUCK, doctor_well[i]);
	finds("!corosync -quorum ?fencing !dlm -lvm-version "
	      "!lvm.conf !lvmlockd -vgs ?cmirror.conf -machine-id "
	      "!cmirrord !clvmd -nodes -versions ?module ?memory -run ?commands -boot -mirrors "
	      "?mounts -logs ?witness ?snapshots ?queueing -health",
	      "6 problems, 9 warnings; begin with corosync\n");
}

static void test_print(void)
{
	struct findings findings;

	EDIT(CONF, "reboot", "log");
	STUCK(PEERS);
	judged(&findings);
	print(&findings, 80, false);
	OK(strstr(printed, "ok       vgs           shared: vg\n"
		  "warning  cmirror.conf  self_fence is \"log\": a node that was cut off stays up\n"
		  "                       and hangs\n"
		  "                       -> remove it, unless an operator is always on call\n"),
	   "on a terminal");
	print(&findings, 80, true);
	OK(strstr(printed, "\n\033[1;35mwarning\033[m  cmirror.conf  self"), "in colours");
	print(&findings, 1, false);
	OK(strstr(printed, "{\"format\":1,\"verdict\":\"warning\",\"findings\":["
		  "{\"check\":\"corosync\","
		  "\"verdict\":\"ok\",\"text\":\"cluster rig, token 3650 ms, authenticated\","
		  "\"cure\":\"\"},{") == printed && strstr(printed, "is \\\"log\\\": a") &&
	   !strcmp(strchr(printed, '\n') - 3, "}]}\n"), "as JSON");
	findings_free(&findings);

	for (unsigned int i = 0; i < 9; i++)
		EDIT(HALF_MADE, "", "LVM2_LV_FULL_NAME=vg/new\n");
	EDIT(VGS, "TYPE= ", "TYPE=sanlock ");
	EDIT(LVMLOCKD, "vg_name= ", "vg_name=lost ");
	judged(&findings);
	print(&findings, 0, false);
	OK(strstr(printed, "VG lost") && strstr(printed, " and 4 more (--json)\nok ") &&
	   strstr(printed, "\n1 problem, 10 warnings\n"), "many of one kind hide no other");
	IS_INT(findings_worst(&findings), VERDICT_PROBLEM, "the worst");
	findings_free(&findings);
}

#define VIEW(entry, kind, risk) "summary=x\n\n" entry "=" kind "\nseverity=warning\ntext=" \
	"in the view\nadvice=y\n" kind ":" risk "=1\n"

static void test_setup(void)
{
	EDIT(DLM_CONF, "", "changed=2\nhad_device=0\n\n");
	finds("!fencing", "has started without a fence device for n2");
	EDIT(DLM_CONF, "", "unverified=1\n\n");
	finds("?fencing", "dlm.conf is newer");
	EDIT(DLM_CONF, "connect=1", "");
	finds("", "on, by fence_ipmilan");
	ANSWERS(DLM_PORTS, 0, "blocked=3\nport=21064\n");
	finds("?dlm", "cannot reach n3 on TCP port 21064");
	ANSWERS(DLM_PORTS, 0, "blocked=3\nport=21064\n");
	EDIT(DLM_STATUS, "node 1", "fence 3 nodedown\nnode 1");
	finds("!fencing", "n3 is not fenced yet");
	EDIT(CONF, "delay=30", "delay=30 proxy_witness=1");
	EDIT(PEERS, "delay=30", "delay=30 proxy_witness=0");
	finds("?cmirror.conf", "proxy_witness is 0 on n2, and 1 here");

	ANSWERS(MODULE, 1, "");
	ANSWERS(HEALTH, 0, VIEW("problem", "module-missing", "1"));
	finds("?module -health", "loaded, but not installed");
	ANSWERS(HEALTH, 0, VIEW("problem", "module-missing", "2"));
	finds("?health", "in the view");
	ANSWERS(HEALTH, 0, VIEW("notice", "boot-manual", "2"));
	finds("?health", "in the view");
	ANSWERS(MODULE, 1, "");
	ANSWERS(HEALTH, 0, VIEW("accepted_notice", "module-missing", "1")
		"\naccepted=module-missing:1\n");
	finds("", "accepted: loaded, but not installed");
	ANSWERS(MODULE, 1, "");
	ANSWERS(HEALTH, 0, "summary=x\n\naccepted=module-missing:2\n");
	finds("?module", "loaded, but not installed");
}

static void test_legs(void)
{
	ANSWERS(HEALTH, 0, "problem=log-at-risk\nseverity=warning\ntext=one log\nadvice=mirror it");
	finds("?logs -health", "one log -> mirror it");
	ANSWERS(HEALTH, 0, "summary=x\n\ndoubt=VG vg: not read\n");
	finds("-logs -health", "VG vg: not read");
	ANSWERS(HEALTH, 0, "problem=array-down\nseverity=critical\ntext=east\nadvice=restore it");
	finds("!health", "east -> restore it");
	ANSWERS(ALARMS, 0, "alarm=duplicate-pv\nlv=vg\ntext=a clone\nremedy=hide it");
	finds("?mirrors", "vg: a clone -> hide it");
	STUCK(LEGS);
	finds("?mirrors", "cannot examine the legs");
	ANSWERS(WITNESS, 1, "Read-only file system\n");
	finds("?witness", "may be refused: Read-only file system -> make /");
	EDIT(LEGS, "degraded=", "degraded=LVM-a1");
	finds("?mirrors", "vg/data: a leg is rebuilding");
	EDIT(LEGS, "degraded=",
	     "degraded=LVM-a1\n\nadvised=vg/data\nkind=leg-failed\nseverity=critical\n"
	     "text=it failed\nadvice=fix it");
	EDIT(CMIRRORD, "leg_failed=0", "leg_failed=1");
	EDIT(CMIRRORD, "why=", "wait_cause=leg-failed");
	finds("!mirrors", "vg/data: it failed -> fix it");
}

static void test_snapshots(void)
{
	ANSWERS(SNAPSHOTS, 0, "snapshot=vg/s\nseverity=ok\ntext=\nadvice=\n");
	finds("", "1 active here, valid");
	ANSWERS(SNAPSHOTS, 0, "snapshot=vg/s\nseverity=warning\ntext=filling\nadvice=extend\n");
	finds("?snapshots", "vg/s: filling -> extend");
	ANSWERS(SNAPSHOTS, 0, "snapshot=vg/s\nseverity=critical\ntext=invalid\nadvice=remove\n");
	finds("!snapshots", "vg/s: invalid -> remove");
}

static void test_queueing(void)
{
	EDIT(QUEUEING, "12 chk", "on");
	finds("?queueing", "without a limit on east:");
	EDIT(QUEUEING, "12 chk", "-");
	EDIT(QUEUEING, "7 sec", "");
	finds("?queueing", "without a limit on east, west:");
	EDIT(QUEUEING, "12 chk", "on");
	EDIT(CONF, "words", "no_path_timeout=20\nwords");
	finds("", "lacks a time limit");
	EDIT(QUEUEING, "12 chk", "on");
	EDIT(QUEUEING, "kernel_timeout=0", "kernel_timeout=30");
	finds("", "lacks a time limit");
	EDIT(QUEUEING, "tmo=0", "tmo=off");
	EDIT(CONF, "words", "no_path_timeout=20\nwords");
	finds("?queueing", "fast_io_fail_tmo is off on nvme1:");
	EDIT(QUEUEING, "tmo=0", "tmo=off");
	EDIT(QUEUEING, "loss_tmo=off", "loss_tmo=off\n\ncontroller=nvme1\nfast_io_fail_tmo=off");
	finds("?queueing", "fast_io_fail_tmo is off on nvme1:");
	EDIT(QUEUEING, "tmo=0", "tmo=off");
	EDIT(QUEUEING, "loss_tmo=off", "loss_tmo=60");
	finds("?queueing", "ctrl_loss_tmo is set on nvme1:");
	EDIT(QUEUEING, "loss_tmo=off", "loss_tmo=600");
	finds("?queueing", "ctrl_loss_tmo is set on nvme1:");
	EDIT(PVS, "deadline=40", "deadline=30");
	finds("?queueing", "the deadline of vg is 30 s, but the kernel repeats a lost command");
	EDIT(QUEUEING, "command_timeout=30", "command_timeout=60");
	finds("?queueing", "cmirrorctl policy vg --io-deadline 70");
	EDIT(PVS, "deadline=40", "deadline=30,cmirror_fence_after=60");
	finds("?queueing", "--io-deadline 40 --fence-after 80");
	EDIT(PVS, "deadline=40", "deadline=0");
	finds("", "lacks a time limit");
	EDIT(PVS, "deadline=40", "deadline=5");
	EDIT(QUEUEING, "command_timeout=30", "command_timeout=0");
	finds("", "lacks a time limit");
	EDIT(QUEUEING, "8:16\nfails_at_once=0", "8:16\nfails_at_once=1");
	finds("?queueing", "multipath does not queue I/O on /dev/b:");
}

static void prints(unsigned int columns, const char *words, const char *name)
{
	struct findings findings;

	judged(&findings);
	print(&findings, columns, false);
	IS_STR(strstr(printed, words) ? words : printed, words, "%s", name);
	findings_free(&findings);
}

static void test_acceptance(void)
{
	EDIT(CMAP, "sha256", "none");
	ANSWERS(HEALTH, 0, "accepted=no-authentication:all\n");
	finds("", "ok       corosync      accepted: messages are not authenticated");
	EDIT(CMAP, "= 3650", "= 999");
	EDIT(CMAP, "sha256", "none");
	ANSWERS(HEALTH, 0, "accepted=no-authentication:all\n");
	finds("?corosync", "accepted: messages are not");

	EDIT(DEVICES, "gfs2", "ext4");
	ANSWERS(HEALTH, 0, "accepted=local-file-system:vg/data\n");
	finds("", "accepted: /srv (ext4) on vg/data");
	EDIT(DEVICES, "gfs2", "ext4");
	ANSWERS(HEALTH, 0, "accepted=local-file-system:vg/other\n");
	finds("?mounts", "/srv (ext4) on vg/data");
	EDIT(LVM_VERSION, ".16", ".37");
	ANSWERS(HEALTH, 0, "accepted=lvm-untested:2.03.36\n");
	finds("?lvm-version", "LVM 2.03.37 is untested");

	EDIT(MACHINE, "=200000", "=60");
	ANSWERS(HEALTH, 0, "accepted=run-full:all\n");
	finds("!run", "/run is full");
	EDIT(DLM_CONFIG, "enable_fencing=1", "enable_fencing=0");
	ANSWERS(HEALTH, 0, "accepted=fencing-off:enable_fencing\n");
	EDIT(DLM_CONFIG, "lockspace=0 (set_config)", "lockspace=1");
	finds("!fencing", "no mirror is activated");
}

static void test_kinds(void)
{
	struct names unraised = { .count = 0 };

	EDIT(MACHINE, "=200000", "=60");
	prints(1, "alone\",\"kind\":\"run-full\"}", "JSON has the kind of a fault");
	EDIT(CMAP, "sha256", "none");
	prints(1, "\"kind\":\"no-authentication\",\"risk\":\"open\"}", "of a risk");
	EDIT(CMAP, "sha256", "none");
	ANSWERS(HEALTH, 0, "accepted=no-authentication:all\n");
	prints(1, "\"kind\":\"no-authentication\",\"risk\":\"accepted\"}", "of an accepted one");
	ANSWERS(HEALTH, 0, "problem=later\nkind=later\nseverity=critical\ntext=x\nadvice=y");
	prints(1, "\"problem\",\"text\":\"x\",\"cure\":\"y\",\"kind\":\"later\"}",
	       "and of a later release's");
	ANSWERS(HEALTH, 0, "problem=later\nkind=later\nseverity=critical\ntext=x");
	finds("!health", "x -> see cmirrorctl cluster");
	EDIT(LVM_CONF, "locking_type=1", "locking_type=3");
	EDIT(LVM_CONF, "monitoring=1", "monitoring=0");
	EDIT(MACHINE, "=200000", "=60");
	prints(80, "accept-risk:\n         lvm.conf      lvm-setting\n\n1 problem",
	       "a terminal gets each kind that can be accepted");
	EDIT(LVM_CONF, "monitoring=1", "monitoring=0");
	prints(0, "1 mirror\n\n0 problems", "and a program does not");

	for (enum finding_id id = FINDING_DOCTOR_FIRST; id < FINDING_END; id++)
		if (!was_raised[id])
			names_add(&unraised, finding_kind(id));
	IS_STR(unraised.text, "", "each row of the doctor has a case");
}

int main(void)
{
	well();
	test_corosync();
	test_legs();
	test_snapshots();
	test_queueing();
	test_quorum();
	test_dlm();
	test_fencing();
	test_heartbeat();
	test_lvm_conf();
	test_lvm_version();
	test_vgs();
	test_conf();
	test_daemons();
	test_peers();
	test_module();
	test_machine();
	test_mirrors();
	test_mounts();
	test_extremes();
	test_print();
	test_setup();
	test_acceptance();
	test_kinds();
	return tap_done();
}
