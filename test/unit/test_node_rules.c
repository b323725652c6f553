/* SPDX-License-Identifier: GPL-2.0-only */
/*
 * The rules for a node. Each case begins with the facts of a node where all is well, changes some,
 * and names every finding of the doctor that is not "ok" then: nothing else may be blamed. Whatever
 * health finds in the same facts, the doctor must have with the same verdict, text and advice.
 */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/sysmacros.h>

#include "lib/report/rules/rules.h"
#include "test/lib/tap.h"
#include "tools/ctl/ctl_doctor.h"

static struct node_facts *f;
static char printed[1 << 16];
static bool was_raised[FINDING_END], health_has_raised[FINDING_END];

#define CLUSTER		f->corosync.cluster
#define PROCESS(id)	f->kernel.process[DAEMON_##id]
#define DEVICES		f->files.fencing
#define NAME_ADD(owner, array, name) \
	fact_text_set(APPEND_TO(owner, array)->text, FACT_NAME_BYTES, name)

static void section_lose(enum fact_section section, int result, const char *why)
{
	struct section_place place = section_place(section);

	memset((char *)f + place.offset, 0, place.bytes);
	node_facts_note(f, section, result, why);
}

#define STUCK(id)	section_lose(SECTION_##id, -ETIMEDOUT, NULL)
#define ABSENT(id)	section_lose(SECTION_##id, -ECONNREFUSED, NULL)
#define FAILS(id, why)	section_lose(SECTION_##id, -EIO, why)
#define ENDS(daemon, section) (PROCESS(daemon) = (struct process_facts){}, ABSENT(section))

static void cluster_is_well(void)
{
	const struct daemon_facts daemon = {
		.version = CM_VERSION, .is_clustered = true, .is_quorate = true, .nodeid = 1,
		.peer_count = 3, .peer = { { 1, "n1", 2, CM_VERSION, "a1" },
			{ 2, "n2", 2, CM_VERSION, "a2" }, { 3, "n3", 2, CM_VERSION, "a3" } },
	};

	CLUSTER = (struct membership){
		.name = "rig", .token_ms = 3650, .partition_ms = 8030, .is_authenticated = true,
		.has_votequorum = true, .own_id = 1, .expected = 3, .is_quorate = true, .votes = 3,
		.quorum = 2, .node_count = 3, .node = { { 1, "n1", true, false, 1, 1 },
			{ 2, "n2", true, false, 1, 1 }, { 3, "n3", true, false, 1, 1 } },
	};
	DEVICES = (struct fence_devices){
		.agent_count = 1, .agent = { { "fence_ipmilan", .is_found = true } },
		.connection_count = 3, .connection = { { .nodeid = 1 }, { .nodeid = 2 },
						       { .nodeid = 3 } },
	};
	f->dlm.is_quorum_lockspace_off = true;
	*APPEND_TO(&f->kernel, lockspace) = (struct lockspace_facts){ .name = "cmirror" };
	*APPEND_TO(&f->kernel, lockspace) = (struct lockspace_facts){ .name = "lvm_vg" };
	f->cmirrord = (struct cmirrord_facts){ daemon, "n1", .protocol = 2, .has_module = true };
	f->clvmd.daemon = daemon;
	FACT_SET(f->view.summary, "3 nodes, 2 arrays, 1 mirror");
}

static void host_is_well(void)
{
	for (enum daemon_id id = 0; id < DAEMON_COUNT; id++)
		f->kernel.process[id] = (struct process_facts){ 100 + (int)id, 'S', 41276, 41264,
								.is_oom_protected = true };
	FACT_SET(f->kernel.release, "6.1.0-9");
	FACT_SET(f->kernel.module_version, CM_VERSION);
	FACT_SET(f->module_files.version, CM_VERSION);
	f->module_files.has_stock = f->kernel.has_systemd = f->files.has_corosync_conf = true;
	for (enum unit_id unit = 0; unit <= UNIT_CLVMD; unit++)
		f->files.unit[unit] = unit == UNIT_DLMD ? UNIT_DISABLED : UNIT_ENABLED;
	conf_defaults(&f->files.conf);
	f->host = (struct host_facts){
		.has_holder = true, .is_memory_known = true, .is_run_known = true,
		.run_has_inodes = true, .available_kib = 300000, .run_free_kib = 200000,
		.command_count = 2, .command = { { "lvcreate", "/usr/sbin/lvcreate", true },
						 { "lvchange", "/usr/sbin/lvchange", true } },
	};
	f->witness.is_usable = true;
}

static void storage_is_well(void)
{
	FACT_SET(f->lvm_version.text, "2.03.16(2) (2022-05-18)");
	f->lvm_conf = (struct lvm_conf_facts){ true, .activation = true, .monitoring = true };
	*APPEND_TO(&f->pvs, vg) = (struct vg_facts){ "vg", "1.0.0:rig",
		"east,cmirror_io_deadline=40", .lock_type = LOCK_TYPE_DLM };
	*APPEND_TO(&f->pvs, vg) = (struct vg_facts){ "own", .missing_count = 1 };
	*APPEND_TO(&f->pvs, pv) = (struct pv_facts){ makedev(8, 0), "/dev/a", .vg = "vg" };
	*APPEND_TO(&f->pvs, pv) = (struct pv_facts){ makedev(8, 16), "/dev/b", .vg = "vg" };
	*APPEND_TO(&f->queueing, disk) = (struct disk_facts){ makedev(8, 0), 0, false };
	*APPEND_TO(&f->queueing, disk) = (struct disk_facts){ makedev(8, 16), 30, false };
	*APPEND_TO(&f->queueing, disk) = (struct disk_facts){ makedev(8, 32), 180, true };
	*APPEND_TO(&f->queueing, controller) = (struct controller_facts){ .name = "nvme1" };
	*APPEND_TO(&f->clvmd, mirror) = (struct clvmd_mirror){ .name = "vg/data" };
	*APPEND_TO(&f->devices, mirror) = (struct mirror_device){ .name = "vg/data" };
	*APPEND_TO(&f->devices, use) = (struct use_facts){ USE_MOUNT, "vg/data", "/srv", "gfs2",
							   true, false, true };
	*APPEND_TO(&f->devices, use) = (struct use_facts){ USE_FSTAB, "vg/data", "/srv", "gfs2",
							   true, false, true };
	f->volumes.are_mirrors_known = true;
	f->volumes.mirror_count = 1;
}

static void well(void)
{
	node_facts_free(&f);
	f = node_facts_new();
	f->is_patient = true;
	for (enum fact_section section = 0; section < SECTION_COUNT; section++)
		node_facts_note(f, section, 0, NULL);
	cluster_is_well();
	host_is_well();
	storage_is_well();
	ENDS(DLMD, HEARTBEAT);
}

/* Returns the findings of health, from the sections that it collects. */
static struct findings health_judge(void)
{
	static const enum fact_section sections[] = {
		SECTION_KERNEL, SECTION_FILES, SECTION_COROSYNC, SECTION_DLM, SECTION_HEARTBEAT,
		SECTION_LVMLOCKD, SECTION_CMIRRORD, SECTION_FSTAB,
	};
	NODE_FACTS_AUTO *quick = node_facts_new();

	for (size_t i = 0; i < CM_ARRAY_COUNT(sections); i++) {
		struct section_place place = section_place(sections[i]);

		quick->status[sections[i]] = f->status[sections[i]];
		memcpy((char *)quick + place.offset, (char *)f + place.offset, place.bytes);
	}
	return node_judge(quick, HEALTH_CHECKS);
}

/* Only the doctor waits long enough to know that these two last. */
static enum finding_id if_it_lasts(enum finding_id id)
{
	if (id == FINDING_DAEMON_SILENT)
		return FINDING_DAEMON_HUNG;
	return id == FINDING_LOCKS_BLOCKED ? FINDING_LOCKS_LOST : FINDING_NONE;
}

static bool doctor_agrees(const struct findings *doctor, const struct finding *wanted)
{
	EACH_OF(said, doctor, finding)
		if ((said->id && said->id == if_it_lasts(wanted->id)) ||
		    (said->id == wanted->id && strstr(said->text, wanted->text) &&
		     (said->verdict == VERDICT_OK || !strcmp(said->advice, wanted->advice))))
			return true;
	return false;
}

static struct findings judged(void)
{
	struct findings doctor = node_judge(f, CHECKS_ALL);
	FINDINGS_AUTO health = health_judge();

	EACH_OF(finding, &doctor, finding)
		was_raised[finding->id] = true;
	EACH_OF(finding, &health, finding) {
		if (!finding_is_for_health(finding))
			continue;
		health_has_raised[finding->id] = true;
		OK(doctor_agrees(&doctor, finding), "the doctor agrees with health: %s",
		   finding->text);
	}
	well();
	return doctor;
}

/* With 1 for @columns, it prints JSON. */
static void print(const struct findings *findings, unsigned int columns, bool has_colour)
{
	FILE *out = fmemopen(printed, sizeof(printed), "w");
	const struct screen screen = { out, columns, has_colour, .columns = columns };

	if (columns == 1)
		findings_print_json(out, findings);
	else
		findings_print(&screen, findings);
	(void)fclose(out);
}

/*
 * @blamed lists checks, each after ! for a problem, ? for a warning, ~ for a notice, or - for
 * skipped.
 */
static void finds(const char *blamed, const char *words)
{
	int name_len = (int)strcspn(words, "\n");
	FINDINGS_AUTO findings = judged();
	char got[512] = "";
	size_t len = 0;

	EACH_OF(finding, &findings, finding)
		if (finding->verdict != VERDICT_OK)
			len += (size_t)snprintf(got + len, sizeof(got) - len, "%s%c%s",
						len ? " " : "", " -~?!"[finding->verdict],
						check_name(finding->check));
	print(&findings, 0, false);
	IS_STR(got, blamed, "%.*s: verdicts", name_len, words);
	IS_STR(strstr(printed, words) ? words : printed, words, "%.*s: said", name_len, words);
}

static void relayed_set(struct relayed_finding *finding, const char *kind, enum severity severity,
			const char *text, const char *advice)
{
	finding->severity = severity;
	FACT_SET(finding->kind, kind);
	FACT_SET(finding->text, text);
	FACT_SET(finding->advice, advice);
}

#define VIEW_HAS(kind, severity, ...) \
	relayed_set(APPEND_TO(&f->view, finding), kind, SEVERITY_##severity, __VA_ARGS__)
#define VOLUME_HAS(kind, severity, ...) \
	relayed_set(APPEND_TO(&f->volumes, finding), kind, SEVERITY_##severity, __VA_ARGS__)
#define ACCEPT(risk) NAME_ADD(&f->view, accepted, risk)

static void test_corosync(void)
{
	finds("", "0 problems, 0 warnings\n");
	ENDS(COROSYNC, COROSYNC);
	finds("!corosync -quorum -nodes", "cannot take over its lockspaces -> stop what uses");
	ENDS(COROSYNC, COROSYNC);
	f->kernel.lockspace_count = f->pvs.vg_count = 0;
	finds("!corosync -quorum ?vgs -nodes", "corosync is not running -> systemctl start corosy");
	STUCK(COROSYNC);
	finds("!corosync -quorum -nodes", "corosync does not answer ->");
	FAILS(COROSYNC, "no nodeid");
	finds("!corosync -quorum -nodes", "cannot query corosync: no nodeid");
	*CLUSTER.name = '\0';
	finds("!corosync", "has no name");
	CLUSTER.token_ms = 999;
	finds("?corosync", "pauses for 999 ms");
	CLUSTER.is_authenticated = false;
	finds("?corosync", "not authenticated");
	CLUSTER.node[0].has_loopback_address = true;
	finds("?corosync", "n1 has a loopback address");
	CLUSTER.links_down = 3;
	finds("?corosync ?corosync", "link 0 is down; locks hang");
	PROCESS(COROSYNC).is_replaced = true;
	finds("?corosync", "corosync has been upgraded, and still runs its old version -> reboot");
	for (CLUSTER.expected = 32; CLUSTER.node_count < 32; CLUSTER.node_count++)
		CLUSTER.node[CLUSTER.node_count].id = 1 + CLUSTER.node_count;
	DEVICES.is_for_all = true;
	finds("?corosync ?quorum", "32 nodes, and a mirror can be active on 31");
}

static void two_nodes(void)
{
	CLUSTER.node_count = CLUSTER.expected = CLUSTER.votes = 2;
}

static void node_goes(void)
{
	CLUSTER.node[--CLUSTER.votes].is_member = false;
}

static void quorum_goes(void)
{
	node_goes();
	node_goes();
	CLUSTER.is_quorate = f->cmirrord.daemon.is_quorate = false;
	FACT_SET(f->cmirrord.daemon.warning, "the cluster has no quorum");
}

static void test_quorum(void)
{
	quorum_goes();
	finds("!quorum", "no quorum: 1 of 3 votes, 2 needed; absent: n2, n3 -> start more nodes");
	OK(!strstr(printed, "force-quorum"), "a node that was running may be the minority");
	quorum_goes();
	f->kernel.lockspace_count = f->devices.mirror_count = 0;
	ENDS(LVMLOCKD, LVMLOCKD);
	ENDS(CMIRRORD, CMIRRORD);
	ENDS(CLVMD, CLVMD);
	finds("!quorum -lvmlockd -cmirrord -clvmd -nodes -versions -memory -mirrors -logs -health",
	      "force-quorum");
	quorum_goes();
	ENDS(CMIRRORD, CMIRRORD);
	f->devices.mirror_count = 0;
	finds("!quorum !cmirrord -nodes -memory -mirrors", "are off: cmirrorctl force-quorum");
	node_goes();
	finds("?quorum", "none to spare; absent: n3 -> start the node");
	CLUSTER.expected = 4;
	finds("?quorum", "3 of 4 votes, 2 needed -> bring back the quorum device");
	CLUSTER.has_votequorum = false;
	finds("!quorum", "counts no votes");
	CLUSTER.own_id = 0;
	finds("?quorum", "has not told the votes");
	two_nodes();
	finds("~quorum", "set quorum.two_node: 1");
	two_nodes();
	CLUSTER.has_tie_breaker = true;
	finds("", "2 of 2 votes");
	two_nodes();
	CLUSTER.is_two_node = true;
	finds("~quorum", "without wait_for_all");
	two_nodes();
	CLUSTER.is_two_node = CLUSTER.waits_for_all = true;
	finds("", "2 of 2 votes");
	CLUSTER.node[1].listed_votes = 3;
	finds("~quorum", "3 votes are expected, and the nodes have 5");
	CLUSTER.expected = 2;
	finds("", "3 of 2 votes");
	CLUSTER.node[1].listed_votes = 3;
	CLUSTER.may_shrink = true;
	finds("", "3 of 3 votes");
}

static void node_fails(void)
{
	node_goes();
	*APPEND_TO(&f->kernel, lock_holder) = 3;
}

static void test_dlm(void)
{
	ENDS(DLM_CONTROLD, DLM);
	finds("-fencing !dlm", "dlm_controld is not running, and a new one cannot take over");
	f->kernel.lockspace[0].is_recovering = true;
	finds("?dlm", "grants no lock in cmirror while it recovers");
	f->kernel.lockspace[1].is_recovering = true;
	finds("?dlm", "grants no lock in lvm_vg while it recovers");
	f->kernel.lockspace[0].is_recovering = true;
	*APPEND_TO(&f->kernel, lock_holder) = 2;
	quorum_goes();
	finds("!quorum !dlm", "they wait for quorum");
	f->kernel.lockspace[0].is_recovering = true;
	node_fails();
	finds("?quorum !fencing !dlm", "cmirrorctl force-quorum\n");
	f->fence_queue.nodeid = 3;
	finds("!fencing", "n3 is not fenced yet");
	for (uint32_t nodeid = 2; nodeid <= 3; nodeid++) {
		f->fence_queue.nodeid = 3;
		f->kernel.fence_error_nodeid = nodeid;
		FACT_SET(f->kernel.fence_error, "Login failed");
		finds("!fencing", nodeid == 3 ? "says: Login failed -> repair" : "recovery wait");
	}
	f->kernel.fence_error_nodeid = 3;
	finds("", "on, by fence_ipmilan");
	f->dlm.is_quorum_fencing_off = true;
	finds("?dlm ?dlm", "enable_quorum_lockspace is 0");
	f->dlm.is_quorum_lockspace_off = false;
	f->kernel.lockspace[0].is_recovering = true;
	quorum_goes();
	finds("!quorum !dlm", "they wait for quorum");
	f->kernel.lockspace[0].is_recovering = true;
	quorum_goes();
	finds("!quorum ?dlm", "while it recovers");
	for (unsigned int i = 0; i < 40; i++)
		*APPEND_TO(&f->kernel, lockspace) = (struct lockspace_facts){ .name = "gfs_many" };
	finds("", "gfs_many, gfs_many, ...\n");
	f->kernel.has_unmanaged_dlm = true;
	finds("?dlm", "dlm.service has failed");
	f->kernel.dlm_port = 21064;
	*APPEND_TO(&f->kernel, unreached) = 3;
	finds("?dlm", "cannot reach n3 on TCP port 21064");
	*APPEND_TO(&f->kernel, unreached) = 2;
	node_fails();
	finds("?quorum !fencing", "n3 is not fenced yet");
}

static void stonith_fences(void)
{
	DEVICES = (struct fence_devices){ .is_for_all = true, .agent_count = 1,
					  .agent = { { "dlm_stonith", .is_found = true } } };
}

static void test_fencing(void)
{
	finds("", "on, by fence_ipmilan (not tried)");
	f->dlm = (struct dlm_facts){ .is_fencing_off = true };
	finds("!fencing", "enable_fencing is 0: no mirror is activated");
	f->dlm.is_fencing_off = true;
	finds("!fencing ?dlm", "enable_quorum_lockspace is 0");
	f->dlm.is_startup_fencing_off = f->kernel.has_pacemaker_fenced = true;
	finds("", "on, by fence_ipmilan");
	f->dlm.is_startup_fencing_off = f->files.conf.allow_no_fencing = true;
	finds("!fencing ?cmirror.conf", "enable_startup_fencing is 0: a node that hangs");
	DEVICES.agent->is_found = false;
	finds("!fencing", "fence_ipmilan is not installed");
	DEVICES.agent->lacks_ipmitool = true;
	finds("!fencing", "fence_ipmilan needs ipmitool");
	FACT_SET(DEVICES.agent->path, "/bin/true");
	finds("!fencing", "/bin/true stops no node");
	DEVICES.connection[1].nodeid = 22;
	finds("!fencing", "no fence device is connected to n2 ");
	DEVICES.connection[0].nodeid = 22;
	finds("", "on, by fence_ipmilan");
	stonith_fences();
	finds("!fencing", "left to Pacemaker, which does not run");
	stonith_fences();
	f->kernel.has_pacemaker = true;
	finds("-boot", "on, by dlm_stonith");
	stonith_fences();
	CLUSTER.node_count = CLUSTER.expected = CLUSTER.votes = 1;
	finds("", "no other node to fence");
	FACT_SET(f->files.fencing_error, "Input/output error");
	finds("~fencing", "dlm.conf: Input/output error");
	*APPEND_TO(&DEVICES, change) = (struct fence_change){ 2, false };
	finds("!fencing", "has started without a fence device for n2");
	*APPEND_TO(&DEVICES, change) = (struct fence_change){ 2, true };
	finds("?fencing", "other fence devices for n2");
	DEVICES.is_unverified = true;
	finds("~fencing", "dlm.conf is newer");
}

static struct heartbeat_facts *heartbeat_runs(void)
{
	struct heartbeat_facts *beat = &f->heartbeat;

	PROCESS(DLMD) = PROCESS(DLM_CONTROLD);
	ENDS(DLM_CONTROLD, DLM);
	f->files.unit[UNIT_DLM] = UNIT_MASKED;
	f->files.unit[UNIT_DLMD] = UNIT_ENABLED;
	node_facts_note(f, SECTION_HEARTBEAT, 0, NULL);
	FACT_SET(beat->cluster, "rig");
	beat->is_member = true;
	beat->threshold = beat->conf_threshold = 31;
	beat->network_ms = 20666;
	beat->cluster_regions = 3;
	for (const char *nr = "123"; *nr; nr++)
		*APPEND_TO(beat, region) = (struct heartbeat_region){ { 'r', *nr }, "/dev/x",
			{ 'a', *nr }, "n1", .is_cluster_region = true };
	*APPEND_TO(beat, node) = (struct heartbeat_node){ .name = "n2" };
	return beat;
}

static void test_heartbeat(void)
{
	heartbeat_runs();
	finds("", "in the regions r1 (n1), r2 (n1), r3 (n1)");
	heartbeat_runs()->region[2].array[1] = '1';
	finds("?fencing", "a1 holds 2 of 3 cluster regions");
	heartbeat_runs()->cluster_regions = 5;
	finds("?fencing", "uses only 3 of 5");
	heartbeat_runs()->region->has_failed = true;
	finds("?fencing", "the heartbeat on /dev/x has failed: I/O hangs -> restore");
	heartbeat_runs()->has_duplicate = true;
	finds("!fencing", "using this node's number");
	heartbeat_runs()->threshold = 7;
	finds("!fencing", "but 7 in the running cluster");
	heartbeat_runs()->network_ms = 3000;
	finds("?fencing", "the side with quorum may be reset");
	heartbeat_runs()->has_softdog = true;
	finds("?fencing", "softdog cannot reset");
	heartbeat_runs()->node->lacks_watchdog = true;
	finds("!fencing", "n2 has no watchdog");
	heartbeat_runs()->node->state = PEER_AWAITING_FENCING;
	finds("!fencing", "n2 is not fenced yet");
	heartbeat_runs()->node->state = PEER_UNREACHABLE;
	finds("!fencing", "n2 is cut off");
	heartbeat_runs()->is_stopping = true;
	finds("?dlm", "will stop when its lockspaces are released");
	heartbeat_runs();
	PROCESS(DLM_CONTROLD).pid = 7;
	finds("!dlm", "conflicts with cmirror-dlmd");
	heartbeat_runs();
	ENDS(DLMD, HEARTBEAT);
	FACT_SET(f->kernel.dlmd_start_error, "no region");
	finds("-fencing !dlm", "cmirror-dlmd did not start: no region");
	heartbeat_runs();
	ENDS(DLMD, HEARTBEAT);
	f->files.unit[UNIT_DLMD] = UNIT_DISABLED;
	f->kernel.has_dlmd_socket = true;
	finds("-fencing !dlm ?boot", "cmirror-dlmd is not running");
}

static void test_lvm_conf(void)
{
	FAILS(LVM_CONF, "Failed to load config file lvm.conf");
	finds("!lvm.conf -vgs", "Failed to load config file lvm.conf -> lvmconfig");
	f->lvm_conf.use_lvmlockd = false;
	finds("!lvm.conf", "use_lvmlockd is 0");
	f->lvm_conf.test = f->lvm_conf.metadata_read_only = true;
	f->lvm_conf.activation = false;
	finds("!lvm.conf !lvm.conf !lvm.conf", "global/test is 1");
	f->lvm_conf.has_cluster_locking_type = true;
	finds("?lvm.conf", "an LVM 2.02 setting");
	f->lvm_conf.monitoring = false;
	finds("?lvm.conf", "monitoring is 0");
	f->lvm_conf.scans_mirrors = true;
	finds("?lvm.conf", "ignore_lvm_mirrors to 1");
	f->lvm_conf.has_volume_list = true;
	finds("", "volume_list limits");

	finds("", "2.03.16 is tested; lvreduce does not check the size of the file system\n");
	FACT_SET(f->lvm_version.text, "2.03.31(2)");
	finds("", "2.03.31 is tested\n");
	FACT_SET(f->lvm_version.text, "2.03.36(2)");
	finds("?lvm-version", "LVM 2.03.36 is untested with this release of cmirror -> run");
	FACT_SET(f->lvm_version.text, "2.03.99(2)");
	finds("?lvm-version", "; cmirrorctl status does not list events of plain LVM commands ->");
	STUCK(LVM_VERSION);
	finds("?lvm-version", "no answer in time");
}

static void resource_add(const char *vg)
{
	f->kernel.has_pacemaker = true;
	FACT_SET(f->files.resource[f->files.resource_count].volume.vg, vg);
	f->files.resource_count++;
}

static void test_locks(void)
{
	ENDS(LVMLOCKD, LVMLOCKD);
	finds("!lvmlockd", "lvmlockd is not running, and a new one cannot take over");
	ENDS(LVMLOCKD, LVMLOCKD);
	f->files.pacemaker_owns_locks = true;
	finds("!lvmlockd", "lvmlockd is not running -> it is a resource of Pacemaker");
	NAME_ADD(&f->lvmlockd, unserved, "vg");
	finds("!lvmlockd", "and reboot the node");
	f->kernel.lockspace_count = 1;
	finds("?lvmlockd", "are not started: no mirror of it can be activated on all nodes -> run");
	f->kernel.lockspace_count = 1;
	resource_add("a");
	resource_add("vg");
	finds("-boot", "Pacemaker runs");
	f->kernel.lockspace_count = 1;
	resource_add("a");
	finds("?lvmlockd -boot", "vgchange --lock-start");
}

static void test_vgs(void)
{
	STUCK(PVS);
	finds("!vgs", "no answer from a disk");
	FAILS(PVS, "Out of memory.");
	finds("?vgs", "volume groups: Out of memory.");
	f->pvs.vg[1].lock_type = LOCK_TYPE_SANLOCK;
	finds("?vgs", "VG own has sanlock locks");
	FACT_SET(f->pvs.vg->lock_args, "1.0.0:rig2");
	finds("!vgs", "VG vg belongs to cluster rig2, but this is rig");
	f->pvs.vg->missing_count = 2;
	finds("!vgs", "if they are lost for good: cmirrorctl replace vg missing");
	f->pvs.vg->missing_count = 1;
	VIEW_HAS("array-down", CRITICAL, "array east: down", "cmirrorctl replace vg @east");
	finds("!vgs -health", "array east: down -> cmirrorctl replace vg @east\n");
	f->pvs.vg->missing_count = 1;
	VIEW_HAS("array-offline", WARNING, "offline", "leg online");
	finds("?mirrors -health", "leg online");
	f->pvs.vg_count = 0;
	finds("!vgs", "sees none of the disks of VG vg");
	f->pvs.vg_count = 0;
	f->kernel.lockspace_count = 1;
	finds("?vgs", "sees no shared VG");
	*APPEND_TO(&f->lvs, lv) = (struct lv_facts){ "vg", "new", .is_incomplete = true };
	finds("?vgs", "vg/new is incomplete");
}

static void test_conf(void)
{
	FACT_SET(f->files.conf_error, "cmirror.conf: clinet: unknown");
	finds("?cmirror.conf -module", "clinet: unknown -> correct cmirror.conf");
	STUCK(FILES);
	finds("?fencing ?cmirror.conf -module ?boot", "no answer in time");
	f->files.conf = (struct conf){ .allow_no_fencing = true, .self_fence = CONF_FENCE_LOG };
	finds("?cmirror.conf ?cmirror.conf ?cmirror.conf ?cmirror.conf", "self_fence is \"log\"");
	FACT_SET(f->host.outdated_key[DAEMON_CLVMD], "repair_delay");
	finds("?cmirror.conf", "repair_delay has changed since clvmd read it -> systemctl restart");
	VIEW_HAS("settings-differ", OK, "repair_delay is 30 on n1, and 300 on n2", "make it equal");
	finds("~cmirror.conf", "and 300 on n2 -> make it equal");
	f->host.machine_id = MACHINE_ID_MISSING;
	finds("!machine-id", "holds no id");
	f->host.machine_id = MACHINE_ID_VOLATILE;
	finds("?machine-id", "is in memory");
	FACT_SET(f->clvmd.daemon.peer[1].machine, "a3");
	finds("?machine-id", "n2 and n3 have the same");
	*f->clvmd.daemon.peer[1].machine = *f->clvmd.daemon.peer[2].machine = '\0';
	finds("", "no node is known to share it");
}

static void cmirrord_hangs(char state)
{
	STUCK(CMIRRORD);
	PROCESS(CMIRRORD).state = state;
}

static void test_daemons(void)
{
	ENDS(CMIRRORD, CMIRRORD);
	*f->kernel.module_version = '\0';
	FAILS(MODULE_FILES, "");
	finds("!cmirrord -nodes !module -memory !mirrors", "active without cmirrord: vg/data");
	ABSENT(CMIRRORD);
	PROCESS(CMIRRORD).locked_kib = 0;
	finds("!cmirrord -nodes -memory !mirrors", "cmirrord is not running");
	cmirrord_hangs('T');
	finds("!cmirrord -nodes !mirrors", "kill -CONT 104\n");
	cmirrord_hangs('D');
	finds("!cmirrord -nodes !mirrors", "does not answer, and waits in the kernel");
	cmirrord_hangs('Z');
	finds("!cmirrord -nodes !mirrors", "its process is still there");
	f->cmirrord.daemon.is_clustered = false;
	finds("!cmirrord -nodes", "cmirrord runs without the cluster");
	FACT_SET(f->cmirrord.daemon.warning, "this node is stopped: reboot it");
	finds("!cmirrord", "this node is stopped: reboot it");
	FACT_SET(f->clvmd.daemon.version, "0.0.1");
	finds("?clvmd", "is installed -> systemctl restart clvmd");
	PROCESS(CLVMD).is_replaced = true;
	finds("?clvmd", "was replaced");
	f->host.has_holder = false;
	finds("?cmirrord", "cm-holder is not running");
	STUCK(CLVMD);
	finds("!clvmd -nodes -versions -logs -health", "but none of its workers");
	PROCESS(CSNAPD).pid = 0;
	VIEW_HAS("daemon-down", WARNING, "n1: csnapd is not running", "start it");
	finds("?snapshots -health", "csnapd is not running -> snapshots need it");
}

static void test_peers(void)
{
	f->cmirrord.daemon.peer[1].nodeid = 22;
	finds("!nodes", "n2: cmirrord is not running -> systemctl start cmirrord");
	f->clvmd.daemon.peer_count = 2;
	finds("!nodes", "n3: clvmd is not running");
	f->cmirrord.daemon.peer_count = f->clvmd.daemon.peer_count = 2;
	finds("?nodes", "neither cmirrord nor clvmd runs on n3");
	FACT_SET(f->clvmd.daemon.peer[1].release, "9.\033[2J");
	finds("?versions", "n2 runs 9.?[2J");
	f->cmirrord.daemon.peer[2].protocol = 1;
	finds("?versions", "cmirrord on n3 runs an older release");
	f->cmirrord.daemon.peer[2].protocol = 3;
	finds("?versions", "cmirrord on n3 runs a newer release");
}

static void module_goes(enum conf_client client)
{
	*f->kernel.module_version = *f->module_files.version = '\0';
	f->files.conf.client = client;
}

static void test_module(void)
{
	*f->kernel.module_version = '\0';
	finds("!module", "Linux 6.1.0-9 has not loaded the kernel module");
	module_goes(CONF_CLIENT_AUTO);
	finds("!module", "no mirror can be activated on the node -> install cmirror-dkms");
	module_goes(CONF_CLIENT_MODULE);
	finds("!module", "requires it for cmirrord");
	module_goes(CONF_CLIENT_CONNECTOR);
	finds("", "not used, as cmirror.conf says");
	module_goes(CONF_CLIENT_CONNECTOR);
	f->module_files.has_stock = false;
	finds("!module", "dm-log-userspace, which this kernel lacks");
	*f->module_files.version = '\0';
	finds("?module", "the next boot is without it");
	FACT_SET(f->files.unbuilt_kernel, "6.1.0-10");
	finds("?module", "DKMS has not built the kernel module for Linux 6.1.0-10");
	FACT_SET(f->kernel.module_version, "0.0.1");
	finds("?module", "the programs are version " CM_VERSION " -> reboot");
	FACT_SET(f->kernel.module_version, "0.0.1");
	FACT_SET(f->module_files.version, "0.0.1");
	finds("?module", "the programs are version " CM_VERSION " -> install");
	f->cmirrord.has_module = false;
	finds("?module", "cmirrord runs without the kernel module");
	NAME_ADD(&f->cmirrord, stock, "vg/data");
	finds("?module", "such as vg/data still run without");
}

static void test_machine(void)
{
	PROCESS(CMIRRORD).locked_kib = 4096;
	finds("!memory", "cmirrord is not locked");
	PROCESS(CMIRRORD).is_oom_protected = false;
	finds("?memory", "OOMScoreAdjust");
	PROCESS(COROSYNC).locked_kib = 0;
	finds("?memory", "corosync is not locked");
	f->host.available_kib = 9000;
	finds("?memory", "8 MiB are available");
	f->host.run_free_kib = 60;
	finds("!run", "/run is full");
	f->host.run_has_inodes = false;
	finds("!run", "/run is full");
	f->host.run_free_kib = 600;
	finds("?run", "600 KiB free");
	f->host.command[1].is_ours = false;
	finds("?commands", "lvchange in PATH is not ours: /usr/sbin/lvchange ->");
	f->host.command[0] = f->host.command[1] = (struct command_facts){ .name = "lvcreate" };
	finds("?commands", "lvcreate in PATH is not found; so are related");
	FAILS(WITNESS, "Read-only file system");
	finds("?witness", "may be refused: Read-only file system -> fix its local disk");
}

static void test_boot(void)
{
	static const enum unit_id units[] = {
		UNIT_COROSYNC, UNIT_DLM, UNIT_LVMLOCKD, UNIT_LVMLOCKS, UNIT_CMIRRORD, UNIT_CLVMD,
	};
	static const char *const cases[][2] = {
		{ "111011", "not enabled: lvmlocks.service -> so that" },
		{ "101111", "so that" }, { "011110", "so that" }, { "000000", "unless" },
		{ "001111", "unless" }, { "100000", "unless" }, { "011101", "unless" },
	};

	for (size_t i = 0; i < CM_ARRAY_COUNT(cases); i++) {
		for (size_t u = 0; u < CM_ARRAY_COUNT(units); u++)
			f->files.unit[units[u]] = cases[i][0][u] == '1' ? UNIT_ENABLED :
									  UNIT_DISABLED;
		finds(strcmp(cases[i][1], "unless") ? "?boot" : "~boot", cases[i][1]);
	}
	f->kernel.has_qdevice = true;
	finds("?boot", "not enabled: corosync-qdevice.service -> so that");
	f->kernel.has_systemd = false;
	finds("-boot", "no systemd");
	f->files.unit[UNIT_COROSYNC] = UNIT_DISABLED;
	f->kernel.has_pacemaker = true;
	finds("-boot", "Pacemaker runs");
	f->units.is_inactive[UNIT_CMIRRORD] = true;
	finds("?boot", "started by hand");
}

static void test_volumes(void)
{
	finds("", "1 active here, in sync");
	VOLUME_HAS("leg-failed", CRITICAL, "vg/data: it failed", "fix it");
	finds("!mirrors", "vg/data: it failed -> fix it");
	VOLUME_HAS("leg-failed", CRITICAL, "vg/data: it failed", "fix it");
	VIEW_HAS("array-down", CRITICAL, "array east: down", "cmirrorctl replace vg @east");
	finds("!vgs -mirrors -health", "array east: down -> cmirrorctl replace vg @east\n");
	VOLUME_HAS("leg-offline", WARNING, "vg/data: leg 1 was taken offline", "online vg/leg_1");
	finds("?mirrors", "vg/data: leg 1 was taken offline -> online vg/leg_1");
	VOLUME_HAS("leg-offline", WARNING, "vg/data: leg 1 was taken offline", "online vg/leg_1");
	VIEW_HAS("array-offline", WARNING, "array /dev/b: offline", "online UUID");
	finds("?mirrors -health", "array /dev/b: offline -> online UUID");
	VOLUME_HAS("leg-offline", WARNING, "vg/data: leg 1 was taken offline", "online vg/leg_1");
	VIEW_HAS("leg-offline", WARNING, "vg/data on n1: leg 1 was taken offline", "online it");
	f->host.run_free_kib = 60;
	finds("!run ?mirrors -health", "vg/data on n1: leg 1 was taken offline -> online it");
	VOLUME_HAS("duplicate-pv", WARNING, "vg: a clone", "hide it");
	finds("?mirrors", "vg: a clone -> hide it");
	f->devices.mirror->is_suspended = true;
	finds("?mirrors", "all I/O waits: vg/data");
	f->devices.mirror->is_suspended = f->clvmd.mirror->is_parked = true;
	finds("!mirrors", "because a disk is missing");
	f->clvmd.mirror->is_active_elsewhere = true;
	finds("?mirrors", "active on other nodes, and not here");
	f->volumes.mirror_count = 0;
	finds("", "mirrors       none is active here");
	f->volumes.are_mirrors_known = false;
	finds("?mirrors", "has not described the mirrors");
	STUCK(VOLUMES);
	finds("?mirrors ?snapshots", "cannot examine the mirrors");
	f->volumes.snapshot_count = 1;
	finds("", "1 active here, valid");
	VOLUME_HAS("snapshot-filling", WARNING, "vg/s: filling", "extend");
	finds("?snapshots", "vg/s: filling -> extend");
	VOLUME_HAS("snapshot-invalid", CRITICAL, "vg/s: invalid", "remove");
	finds("!snapshots", "vg/s: invalid -> remove");
}

static void type_set(struct use_facts *use, const char *type)
{
	FACT_SET(use->type, type);
	use->is_clustered_type = false;
}

static void test_mounts(void)
{
	finds("", "on mirrors: /srv\n");
	FACT_SET(f->devices.use->where, "/var");
	finds("!mounts", "/var is on vg/data");
	f->devices.use[0] = (struct use_facts){ USE_SWAP, "vg/data", "/dev/dm-9", .type = "swap" };
	finds("!mounts", "swap /dev/dm-9 is on vg/data");
	type_set(f->devices.use, "ext4");
	finds("?mounts", "/srv (ext4) on vg/data locks nothing");
	type_set(f->devices.use, "ext4");
	f->clvmd.mirror->is_exclusive = true;
	finds("", "on mirrors: /srv");
	f->devices.use->has_nolock = true;
	finds("?mounts", "/srv (gfs2) on vg/data locks nothing");
	NAME_ADD(&f->view, unfenced_vg, "v");
	NAME_ADD(&f->view, unfenced_vg, "vg");
	finds("?mounts", "cmirrorctl policy vg --fence-after 60");
	type_set(&f->devices.use[1], "xfs");
	finds("?mounts", "without _netdev");
	type_set(&f->devices.use[1], "xfs");
	f->devices.use[1].waits_at_boot = false;
	finds("", "on mirrors: /srv\n");
	NAME_ADD(&f->fstab, unmounted, "/mnt");
	finds("?mounts", "/mnt is in /etc/fstab, and not mounted");
	NAME_ADD(&f->fstab, unmounted, "/mnt");
	quorum_goes();
	finds("!quorum", "no quorum");
}

static void test_queueing(void)
{
	NAME_ADD(&f->queueing, unlimited_map, "east");
	NAME_ADD(&f->queueing, unlimited_map, "west");
	finds("?queueing", "without a limit on east, west:");
	NAME_ADD(&f->queueing, unlimited_map, "east");
	f->files.conf.no_path_timeout_s = 20;
	finds("", "lacks a time limit");
	f->queueing.controller->queues = true;
	f->files.conf.no_path_timeout_s = 20;
	finds("?queueing", "fast_io_fail_tmo is off on nvme1:");
	f->queueing.controller->gives_up = true;
	finds("?queueing", "ctrl_loss_tmo is set on nvme1:");
	FACT_SET(f->pvs.vg->tags, "cmirror_io_deadline=30");
	finds("?queueing", "the deadline of vg is 30 s, but the kernel repeats a lost command");
	f->queueing.disk[1].command_timeout_s = 60;
	finds("?queueing", "cmirrorctl policy vg --io-deadline 70");
	FACT_SET(f->pvs.vg->tags, "cmirror_io_deadline=30,cmirror_fence_after=60");
	finds("?queueing", "--io-deadline 40 --fence-after 80");
	FACT_SET(f->pvs.vg->tags, "cmirror_io_deadline=0");
	finds("", "lacks a time limit");
	FACT_SET(f->pvs.vg->tags, "cmirror_io_deadline=5");
	f->queueing.disk[1].command_timeout_s = 0;
	finds("", "lacks a time limit");
	f->queueing.disk[1].fails_at_once = true;
	finds("?queueing", "multipath does not queue I/O on /dev/b:");
}

static void test_view(void)
{
	VIEW_HAS("log-at-risk", WARNING, "one log", "mirror it");
	finds("?logs -health", "one log -> mirror it");
	NAME_ADD(&f->view, doubt, "VG vg: not read");
	finds("-logs -health", "VG vg: not read");
	VIEW_HAS("boot-manual", OK, "n2: not enabled", "enable it");
	finds("~health", "n2: not enabled");
	f->cmirrord.has_module = false;
	VIEW_HAS("module-missing", WARNING,
		 "n1: cmirrord runs without the kernel module, which mirrors need", "load it");
	finds("?module -health", "see above");
	f->host.run_free_kib = 60;
	VIEW_HAS("resyncing", WARNING, "an effect", "wait");
	VIEW_HAS("policy", WARNING, "a risk", "apply it");
	finds("!run ?health", "a risk -> apply it");
	VIEW_HAS("later", CRITICAL, "x", "");
	finds("!health", "x -> see cmirrorctl cluster");
}

static void test_extremes(void)
{
	ENDS(COROSYNC, COROSYNC);
	ENDS(LVMLOCKD, LVMLOCKD);
	f->files.has_corosync_conf = f->lvm_conf.use_lvmlockd = false;
	f->cmirrord.daemon.is_clustered = f->clvmd.daemon.is_clustered = false;
	f->files.unit[UNIT_COROSYNC] = UNIT_DISABLED;
	type_set(f->devices.use, "ext4");
	f->pvs.vg_count = f->kernel.lockspace_count = 0;
	finds("?corosync -quorum -fencing -dlm -lvmlockd -nodes -versions -health",
	      "this node is alone");
	for (enum fact_section section = 0; section < SECTION_COUNT; section++)
		section_lose(section, -ETIMEDOUT, NULL);
	finds("!corosync -quorum ?fencing !dlm -lvm-version "
	      "!lvm.conf !lvmlockd -vgs ?cmirror.conf -machine-id "
	      "!cmirrord !clvmd -nodes -versions ?module ?memory -run ?commands -boot -mirrors "
	      "?mounts -logs ?witness ?snapshots ?queueing -health",
	      "6 problems, 9 warnings; begin with corosync\n");
}

static void test_print(void)
{
	FINDINGS_AUTO findings = {};

	f->files.conf.self_fence = CONF_FENCE_LOG;
	findings = judged();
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
		*APPEND_TO(&f->lvs, lv) = (struct lv_facts){ "vg", "new", .is_incomplete = true };
	f->pvs.vg[1].lock_type = LOCK_TYPE_SANLOCK;
	*APPEND_TO(&f->kernel, lockspace) = (struct lockspace_facts){ .name = "lvm_lost" };
	findings = judged();
	print(&findings, 0, false);
	OK(strstr(printed, "VG lost") && strstr(printed, " and 4 more (--json)\nok ") &&
	   strstr(printed, "\n1 problem, 10 warnings\n"), "many of one kind hide no other");
	IS_INT(findings_worst(&findings), VERDICT_PROBLEM, "the worst");
}

static void test_acceptance(void)
{
	CLUSTER.is_authenticated = false;
	ACCEPT("no-authentication:all");
	finds("", "ok       corosync      accepted: messages are not authenticated");
	CLUSTER.token_ms = 999;
	CLUSTER.is_authenticated = false;
	ACCEPT("no-authentication:all");
	finds("?corosync", "accepted: messages are not");
	*f->module_files.version = '\0';
	ACCEPT("module-missing:1");
	finds("", "accepted: loaded, but not installed");
	*f->module_files.version = '\0';
	ACCEPT("module-missing:2");
	finds("?module", "loaded, but not installed");

	type_set(f->devices.use, "ext4");
	ACCEPT("local-file-system:vg/data");
	finds("", "accepted: /srv (ext4) on vg/data");
	type_set(f->devices.use, "ext4");
	ACCEPT("local-file-system:vg/other");
	finds("?mounts", "/srv (ext4) on vg/data");
	FACT_SET(f->lvm_version.text, "2.03.37(2)");
	ACCEPT("lvm-untested:2.03.36");
	finds("?lvm-version", "LVM 2.03.37 is untested");

	f->host.run_free_kib = 60;
	ACCEPT("run-full:all");
	finds("!run", "/run is full");
	f->dlm = (struct dlm_facts){ .is_fencing_off = true };
	ACCEPT("fencing-off:enable_fencing");
	finds("!fencing", "no mirror is activated");
}

static void prints(unsigned int columns, const char *words, const char *name)
{
	FINDINGS_AUTO findings = judged();

	print(&findings, columns, false);
	IS_STR(strstr(printed, words) ? words : printed, words, "%s", name);
}

static void test_kinds(void)
{
	f->host.run_free_kib = 60;
	prints(1, "alone\",\"kind\":\"run-full\"}", "JSON has the kind of a fault");
	CLUSTER.is_authenticated = false;
	prints(1, "\"kind\":\"no-authentication\",\"risk\":\"open\"}", "of a risk");
	CLUSTER.is_authenticated = false;
	ACCEPT("no-authentication:all");
	prints(1, "\"kind\":\"no-authentication\",\"risk\":\"accepted\"}", "of an accepted one");
	VIEW_HAS("later", CRITICAL, "x", "y");
	prints(1, "\"problem\",\"text\":\"x\",\"cure\":\"y\",\"kind\":\"later\"}",
	       "and of a later release's");
	VIEW_HAS("boot-manual", OK, "x", "y");
	prints(0, "\nnotice   health        x -> y\n\n0 problems, 0 warnings, 1 notice\n",
	       "a notice is no warning");
	VIEW_HAS("boot-manual", OK, "x", "y");
	prints(1, "\"verdict\":\"warning\",\"text\":\"x\",\"cure\":\"y\",\"kind\":\"boot-manual\","
	       "\"severity\":\"ok\"}", "but JSON keeps the verdict that it has always had");
	VIEW_HAS("boot-manual", OK, "x", "y");
	prints(1, "{\"format\":1,\"verdict\":\"warning\"", "also as the worst");
	VIEW_HAS("vg-unknown", UNKNOWN, "x", "y");
	prints(1, "\"vg-unknown\",\"severity\":\"unknown\"}", "an unknown state");
	f->lvm_conf.has_cluster_locking_type = true;
	f->lvm_conf.monitoring = false;
	f->host.run_free_kib = 60;
	prints(80, "accept-risk:\n         lvm.conf      lvm-setting\n\n1 problem",
	       "a terminal gets each kind that can be accepted");
	f->lvm_conf.monitoring = false;
	prints(0, "1 mirror\n\n0 problems", "and a program does not");
}

static void test_coverage(void)
{
	static const enum finding_id of_health[] = {
		FINDING_LINK_DOWN, FINDING_DAEMON_DOWN, FINDING_CSNAPD_DOWN, FINDING_DAEMON_SILENT,
		FINDING_LOCKS_BLOCKED, FINDING_HEARTBEAT, FINDING_HEARTBEAT_LOST,
		FINDING_RESTART_PENDING, FINDING_CONF_INVALID, FINDING_FENCING_MISSING,
		FINDING_FENCING_OUTDATED, FINDING_FENCING_UNVERIFIED, FINDING_VOTE_MISSING,
		FINDING_QUORUM_RULES, FINDING_MODULE_MISSING, FINDING_MODULE_REQUIRED,
		FINDING_BOOT_INCOMPLETE, FINDING_BOOT_MANUAL, FINDING_PORT_BLOCKED,
		FINDING_NOT_MOUNTED,
	};
	struct names unraised = {}, unreported = {};

	for (enum finding_id id = FINDING_DOCTOR_FIRST; id < FINDING_END; id++)
		if (!was_raised[id])
			names_add(&unraised, finding_kind(id));
	IS_STR(unraised.text, "", "each row of the doctor has a case");
	for (size_t i = 0; i < CM_ARRAY_COUNT(of_health); i++)
		if (!health_has_raised[of_health[i]])
			names_add(&unreported, finding_kind(of_health[i]));
	IS_STR(unreported.text, "", "and so has each that health makes from these facts");
}

int main(void)
{
	well();
	test_corosync();
	test_quorum();
	test_dlm();
	test_fencing();
	test_heartbeat();
	test_lvm_conf();
	test_locks();
	test_vgs();
	test_conf();
	test_daemons();
	test_peers();
	test_module();
	test_machine();
	test_boot();
	test_volumes();
	test_mounts();
	test_queueing();
	test_view();
	test_extremes();
	test_print();
	test_acceptance();
	test_kinds();
	test_coverage();
	node_facts_free(&f);
	return tap_done();
}
