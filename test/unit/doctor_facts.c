/* SPDX-License-Identifier: GPL-2.0-only */
#include "test/unit/doctor_facts.h"

#include "lib/daemon/paths.h"

#define WORDS	"allow_no_fencing=0 daemon_return_timeout=default self_fence=reboot repair_delay=30"
#define PROCESS(name, pid, locked)                                                                 \
	"process=" name "\nstate=S\npid=" pid "\nlocked_kib=" locked "\nsize_kib=41276\n"          \
	"oom=-1000\nis_replaced=0\n\n"
#define NODE(nr, id)                                                                               \
	"nodelist.node." nr ".name (str) = n" id "\nnodelist.node." nr ".nodeid (u32) = " id "\n"  \
	"runtime.members." id ".ip (str) = r(0) ip(10.77.0." id ") \n"                             \
	"runtime.members." id ".status (str) = joined\n"
#define PEER(id)	"peer=" id "\nname=n" id "\nprotocol_max=2\n"
#define ABOUT(id)	"about=release=" CM_VERSION " machine=a" id " " WORDS "\n\n"
#define MEMBER(id, client)                                                                         \
	"\nmember=" id "\nlog=LVM-a1\nname=n" id "\ngone=0\nneeds_resume=0\nleg_failed=0\n"        \
	"log_failed=0\nclient=" client "\n"
#define UNIT(name)	"Id=" name ".service\nActiveState=active\nUnitFileState=enabled\n\n"

const char *const doctor_well[SOURCE_COUNT] = {
	[SOURCE_PROCESSES] = PROCESS("corosync", "91", "41200") PROCESS("dlm_controld", "109", "0")
		PROCESS("lvmlockd", "118", "0") PROCESS("cmirrord", "131", "41264")
		PROCESS("cm-holder", "132", "0") PROCESS("clvmd", "142", "0"),
	[SOURCE_MACHINE] = "kernel=6.1.0-9\nhas_corosync_conf=1\nhas_systemd=1\n"
		"available_kib=300000\nrun_free_kib=200000\nrun_has_inodes=1\nmachine_id=good\n"
		"module=" CM_VERSION "\nhas_stock=0\n",
	[SOURCE_CONF] = "client=auto\nwords=" WORDS "\n",
	[SOURCE_DLM_CONF] = "agent=fence_ipmilan\nis_found=1\nis_for_all=0\n\nconnect=1\n\n"
		"agent=fence_ipmilan\nis_found=1\nis_for_all=0\n\nconnect=2\n\nconnect=3\n\n",
	[SOURCE_COMMANDS] = "command=lvcreate\npath=/usr/sbin/lvcreate\nis_ours=1\n\n"
		"command=lvchange\npath=/usr/sbin/lvchange\nis_ours=1\n\n",
	[SOURCE_DEVICES] = "mirror=vg-data\nis_suspended=0\n\n"
		"use=mount\nwhere=/srv\ntype=gfs2\noptions=rw\non=vg-data\n\n"
		"use=fstab\ntype=gfs2\nwhere=/srv\noptions=defaults\non=vg-data\n\n",
	[SOURCE_CMIRRORD] = "cmirrord=1\nversion=" CM_VERSION "\nprovider=corosync\nnodeid=1\n"
		"node_name=n1\nquorate=1\nprotocol_max=2\nmembers=1,2,3\n\n"
		PEER("1") "\n" PEER("2") "\n" PEER("3") "\n"
		"log=LVM-a1\nname=vg-data\nstate=active\nwhy=\nregion_count=16\nin_sync_count=16\n"
		MEMBER("1", "kmod") MEMBER("2", "connector") MEMBER("3", "kmod"),
	[SOURCE_CLVMD] = "clvmd=1\nversion=" CM_VERSION "\nprovider=corosync\nnodeid=1\nquorate=1\n"
		"members=1,2,3\n\nmirror=LVM-b2\nvg=vg\nlv=data\nactive=1\nscope=all\nparked=0\n",
	[SOURCE_PEERS] = PEER("2") ABOUT("2") PEER("1") ABOUT("1") PEER("3") ABOUT("3"),
	[SOURCE_CMAP] = NODE("0", "1") NODE("1", "2") NODE("2", "3")
		"quorum.provider (str) = corosync_votequorum\n"
		"runtime.config.totem.token (u32) = 3650\ntotem.cluster_name (str) = rig\n"
		"totem.crypto_hash (str) = sha256\ntotem.version (u32) = 2\n",
	[SOURCE_QUORUM] = "Quorum information\n------------------\n"
		"Date:             Sat Dec 26 23:43:40 2026\n"
		"Quorum provider:  corosync_votequorum\n"
		"Quorate:          Yes\n\nVotequorum information\n----------------------\n"
		"Expected votes:   3\nHighest expected: 3\nTotal votes:      3\n"
		"Quorum:           2  \nFlags:            Quorate \n",
	[SOURCE_DLM_CONFIG] = "post_join_delay=15 (dlm.conf)\nenable_fencing=1\n"
		"enable_startup_fencing=1\nenable_quorum_fencing=1\n"
		"enable_quorum_lockspace=0 (set_config)\n",
	[SOURCE_DLM_STATUS] = "cluster nodeid 1 quorate 1 ring seq 9 9\n"
		"daemon now 24 fence_pid 0 \n"
		"node 1 M add 5 rem 0 fail 0 fence 0 at 0 0\n",
	[SOURCE_LOCKSPACES] = "lockspace=cmirror\nis_running=1\n\nlockspace=lvm_vg\nis_running=1\n",
	[SOURCE_LVMLOCKD] = "info=structs unused_action_count=31\n"
		"info=ls ls_name=lvm_global vg_name= vg_uuid= lm_type=dlm\n"
		"info=ls ls_name=lvm_vg vg_name=vg create_fail=0 create_done=1 "
		"kill_vg=0 drop_vg=0\n",
	[SOURCE_LVM_CONF] = "global {\n\tuse_lvmlockd=1\n\ttest=0\n\tactivation=1\n"
		"\tlocking_type=1\n\tmetadata_read_only=0\n}\nactivation {\n\tmonitoring=1\n}\n"
		"devices {\n\tscan_lvs=0\n\tignore_lvm_mirrors=1\n}\n",
	[SOURCE_LVM_VERSION] = "  LVM version:     2.03.16(2) (2022-05-18)\n",
	[SOURCE_VGS] = "  WARNING: a line of stderr.\n"
		"  LVM2_VG_NAME=vg LVM2_VG_LOCK_TYPE=dlm LVM2_VG_LOCK_ARGS=1.0.0:rig "
		"LVM2_VG_MISSING_PV_COUNT=0\n"
		"  LVM2_VG_NAME=own LVM2_VG_LOCK_TYPE= LVM2_VG_LOCK_ARGS= "
		"LVM2_VG_MISSING_PV_COUNT=1\n",
	[SOURCE_PVS] = "  LVM2_VG_NAME=vg LVM2_PV_NAME=/dev/a LVM2_PV_MAJOR=8 LVM2_PV_MINOR=0 "
		"LVM2_VG_LOCK_TYPE=dlm LVM2_VG_TAGS=east,cmirror_io_deadline=40\n"
		"  LVM2_VG_NAME=vg LVM2_PV_NAME=/dev/b LVM2_PV_MAJOR=8 LVM2_PV_MINOR=16\n"
		"  LVM2_VG_NAME=own LVM2_PV_NAME=[unknown]\n",
	[SOURCE_ALARMS] = "",
	[SOURCE_LEGS] = "mirror=vg/data\ndegraded=\n",
	[SOURCE_HEALTH] = "summary=3 nodes, 2 arrays, 1 mirror\n",
	[SOURCE_HEARTBEAT] = "",
	[SOURCE_DLM_PORTS] = "",
	[SOURCE_QUEUEING] = "map=east\nretry=12 chk\n\nmap=west\nretry=7 sec\n\n"
		"controller=nvme1\nfast_io_fail_tmo=0\nctrl_loss_tmo=off\n\nkernel_timeout=0\n"
		"\ndisk=8:0\ncommand_timeout=0\nfails_at_once=0\n"
		"\ndisk=8:16\nfails_at_once=0\ncommand_timeout=30\n"
		"\ndisk=8:32\nfails_at_once=1\ncommand_timeout=180\n",
	[SOURCE_WITNESS] = "",
	[SOURCE_SNAPSHOTS] = "",
	[SOURCE_HALF_MADE] = "",
	[SOURCE_MODULE] = "filename:       /lib/modules/x.ko\nversion:        " CM_VERSION "\n",
	[SOURCE_STOCK_MODULE] = "filename:       /lib/modules/y.ko\n",
	[SOURCE_UNITS] = UNIT("corosync") UNIT("dlm") UNIT("cmirrord") UNIT("clvmd"),
};
