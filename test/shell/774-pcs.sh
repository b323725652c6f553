#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A cluster as the guides of Red Hat and SUSE make it, with pcs, controld, lvmlockd and the devices
# file, runs GFS2 and an active/passive PostgreSQL on linear LVs. It gets our package, and follows
# doc/pacemaker.md through standby, a crash, an array's loss and replacement, and a stop. No commit
# or file is lost, no action of Pacemaker fails, and only the crashed node is fenced.
# long
# subjects: manual systemd clients arrays
# rig: bare --systemd --packages --nodes 2 --two-node --mem 1G --size 512M
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/modes.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/postgresql.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"
fs_dir=/srv/data
pg_dir=/srv/pg pg_lv=dbvg/pg pg_rate=5
runs=0	# of the database's clients

# ---- the cluster before cmirror ----

# Array a has the LUNs a1 and a2, and so on. Each boot maps them, unless /etc/dead names the array.
luns_up() {
	on_all 'cat > /etc/luns <<-"END"
		for array in a b c; do
			for lun in "1 327680 8192" "2 655360 344064"; do
				set -- $lun
				target="linear /dev/ubd$array $3" verb=create
				! grep -qs $array /etc/dead || target=error
				[ ! -e /dev/mapper/$array$1 ] || verb=load
				dmsetup $verb $array$1 --table "0 $2 $target"
				dmsetup resume --noflush --nolockfs $array$1
			done
		done
	END
	printf "%s\n" [Unit] Before=corosync.service [Service] Type=oneshot \
		"ExecStartPre=udevadm settle" "ExecStart=sh -e /etc/luns" \
		[Install] WantedBy=multi-user.target > /etc/systemd/system/luns.service
	systemctl -q enable --now luns
	echo "devices { use_devicesfile = 1 }" > /etc/lvm/lvmlocal.conf
	mkdir -p /etc/lvm/devices && touch /etc/lvm/devices/system.devices'
}

settle() { on "$(first_node)" crm_resource --wait --timeout $((300 * RIG_SLOW))s; }
all_online() { on 1 'sleep 3; crm_mon -1' | has -F 'Online: [ n1 n2 ]'; }

cluster_make() {
	local password=$SRANDOM$SRANDOM
	on_all "sed -i /^fence_all/d /etc/dlm/dlm.conf; cp /src/test/shell/lib/fence_rig /usr/sbin
		rm -f /etc/corosync/corosync.conf /var/lib/man-db/auto-update
		mkdir -p $fs_dir $pg_dir; echo hacluster:$password | chpasswd
		echo 'default_request_timeout = $((100 * RIG_SLOW))' \
			>> /usr/lib/python3/dist-packages/pcs/settings.py
		SYSTEMCTL_SKIP_SYSV=1 systemctl -q enable --now pcsd"
	# Through pcsd, the setup lists all unit files, for which systemctl allows only 25 s.
	on_all "set -e; pcs host auth n1 n2 -u hacluster -p $password
		pcs cluster setup rig n1 addr=${RIG_NET}1 n2 addr=${RIG_NET}2 transport udpu \
			totem token=$((3 * RIG_TOKEN_MS)) seqno_unchanged_const=4 \
			--corosync_conf /etc/corosync/corosync.conf"
	on 1 pcs cluster start --all
	wait_for 200 'Pacemaker on both nodes' all_online
	configure <<-END
	stonith create power fence_rig pcmk_host_list=n1,n2
	property set no-quorum-policy=freeze
	resource defaults update resource-stickiness=100
	resource create dlm ocf:pacemaker:controld $(operations) --group locking
	resource create lvmlockd ocf:heartbeat:lvmlockd $(operations) --group locking
	resource clone locking interleave=true
	END
}

# The guides' operations, with limits for a busy machine.
operations() {
	local limit=timeout=$((90 * RIG_SLOW))s
	echo "op start $limit stop $limit monitor interval=30s on-fail=fence $limit"
}

# The arguments of one pcs command in each line of the input.
configure() {
	{
		echo 'set -e; pcs cluster cib /tmp/cib'
		sed 's,^,pcs -f /tmp/cib ,'
		echo 'pcs cluster cib-push /tmp/cib --config'
	} | on 1 -i 'bash -c "$(cat)"'
	settle
}

services_make() {
	on 1 "set -e; vgcreate --shared vg /dev/mapper/a1; vgcreate --shared dbvg /dev/mapper/a2
		lvcreate -y -asy -L 128M -n data vg; lvcreate -y -L 256M -n pg dbvg
		mkfs.gfs2 -q -K -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/vg/data"
	on 2 'lvm lvmdevices --adddev /dev/mapper/a1 && lvm lvmdevices --adddev /dev/mapper/a2 &&
		vgchange --lockstart'
	pg_create 1
	pg_stop
	on 1 vgchange -an
	configure <<-END
	resource create files-lv ocf:heartbeat:LVM-activate vgname=vg lvname=data \
		activation_mode=shared vg_access_mode=lvmlockd $(operations) --group files
	resource create files-fs ocf:heartbeat:Filesystem device=/dev/vg/data directory=$fs_dir \
		fstype=gfs2 options=noatime,statfs_quantum=$gfs2_quantum_s $(operations) \
		--group files
	resource clone files interleave=true
	resource create db-vg ocf:heartbeat:LVM-activate vgname=dbvg vg_access_mode=lvmlockd \
		$(operations) --group db
	resource create db-fs ocf:heartbeat:Filesystem device=/dev/$pg_lv directory=$pg_dir \
		fstype=ext4 $(operations) --group db
	resource create db-pg ocf:heartbeat:pgsql pgdata=$pg_dir/db pgctl=$pg_bin/pg_ctl \
		psql=$pg_bin/psql pghost=0.0.0.0 $(operations) --group db
	constraint order start locking-clone then files-clone
	constraint colocation add files-clone with locking-clone
	constraint order start locking-clone then db
	constraint colocation add db with locking-clone
	constraint location db prefers n1=1
	END
}

# ---- checks ----

no_action_failed() {
	! grep -E 'Unexpected result|Result of .*: (Timed Out|error)' "$RIG_DIR"/log/syslog-* ||
		die 'an action of Pacemaker has failed'
	! on_all systemctl --failed --no-legend | grep . || die 'a unit has failed'
}
stops() { cat "$RIG_DIR"/log/syslog-* | grep -c 'Result of stop operation' || :; }
resyncs() { cat "$RIG_DIR"/log/syslog-* | grep -cE 'bits of n. are merged: [1-9]' || :; }

# db_runs_on NODE: after a start. It has all commits of the former clients, and gets new ones.
db_runs_on() {
	settle
	on "$1" mountpoint -q $pg_dir || die "the database is not on node $1"
	pg_node=$1 PGHOST=10.78.$1.2
	[ $runs = 0 ] || { pg_load_end; pg_check "$(pg_acknowledged)"; }
	runs=$((runs + 1))
	pg_load_start run$runs
	no_action_failed
}

health_is() { # health_is NODE PATTERN [OPTION]
	on "$1" "cmirrorctl health ${3---cluster} || :" | tee "$RIG_DIR/log/health" | has "$2"
}
health_wait() {
	wait_for 100 "health '$2' on node $1" health_is "$@" || die "$(cat "$RIG_DIR/log/health")"
}

# Of the doctor's warnings, these are about the rig's corosync.
doctor_finds() { # doctor_finds NODE KINDS
	same "$(on "$1" 'cmirrorctl doctor --json || :' | tee "$RIG_DIR/log/doctor" |
		jq -r '.findings[] | select(.verdict == "warning" or .verdict == "problem") |
			"\(.verdict):\(.kind)"' | grep -v no-authentication | sort -u | xargs)" \
		"$2" "the doctor on node $1"
}

all_is_well() {
	health_wait 1 '^CMIRROR OK'
	pg_continues
	fs_goes_on "$1"
	no_action_failed
}

has_no_locks() {
	on "$1" '! pidof dlm_controld lvmlockd cmirrord csnapd clvmd && ! ls /sys/kernel/dlm/* &&
		! dmsetup ls | grep vg' 2> /dev/null || die "node $1 has not stopped everything"
}

# ---- the scenes of the document ----

# The agent would kill them.
scene_writers_stop() { fs_stop "$@"; }

scene_install() {
	apt_on '1 2' install "$(deb cmirror)"
	for n in 1 2; do units_active $n cmirrord csnapd clvmd cmirror-active; done
	aux_clients_check
	echo '== a PV that only one devices file lists'
	on 1 vgextend -qq vg /dev/mapper/c1
	check_refusal 1 'n2 does not see.*--adddev' lvconvert -y --type mirror -m1 vg/data
	health_wait 1 'unreachable from n2.*--adddev'
	on 1 'vgreduce -qq vg /dev/mapper/c1 && pvremove -qq /dev/mapper/c1'
}

scene_is_strict() { health_wait 2 'set partial_activation=true for the resource db-vg'; }

scene_is_mirrored() {
	settle
	all_is_well 'on mirrors'
	for n in 1 2; do doctor_finds $n ''; done
	echo '== the agent has taken dbvg before the installation'
	on 1 lvcreate -qq -y -m1 -L4M -n more dbvg
	on 2 dmsetup ls | fails has dbvg
	echo '== no resource stops this mirror, which all nodes run'
	on 2 lvcreate -qq -y -m1 -L4M -n spare vg
	on 1 test -b /dev/vg/spare
	same "$(stops)" 0 'resources that were stopped'
}

scene_is_standby() {
	has_no_locks "$1"
	db_runs_on 2
	on 2 test -b /dev/dbvg/more
	health_wait 2 '^CMIRROR WARNING - n1: Pacemaker has not started'
	health_is 1 '^CMIRROR UNKNOWN - n1: Pacemaker has not started'
	health_is 1 '^CMIRROR WARNING - Pacemaker has not started' vg/data
	for n in 1 2; do doctor_finds $n warning:node-down; done
	on 2 'lvextend -qq -L+4M vg/spare && lvcreate -qq -y -m1 -L4M -n new vg'
	echo '== an upgrade does not start the daemons'
	apt_on "$1" install --reinstall "$(deb cmirror)"
	has_no_locks "$1"
}

scene_is_online() {
	fs_write "$1"
	all_is_well 'after the standby'
	on "$1" 'test ! -e /dev/vg/spare && test ! -e /dev/dbvg'
	on 2 lvremove -qq -y vg/spare vg/new dbvg/more
	doctor_finds "$1" ''
}

joins() {
	boot "$1"
	on "$1" pcs cluster start
	wait_for 200 "the file system on node $1" on "$1" "sleep 3; mountpoint -q $fs_dir"
	fs_write "$1"
}

scene_crashes() {
	same "$(resyncs)" 0 'resyncs before the crash'
	keep_root "$1"
	crash "$1"
	wait_for 200 "the fencing of node $1" fenced "$1"
	bg_wait "files${fs_writer[$1]}" > /dev/null || :
	db_runs_on 1
	fs_goes_on "without node $1"
	gfs2_replayed
	joins "$1"
	all_is_well 'after the crash'
	resyncs_before=$(resyncs)
}

scene_array_dies() {
	on_all 'echo a > /etc/dead && sh -e /etc/luns'
	pg_continues
	fs_goes_on 'without array a'
	health_wait 2 '^CMIRROR CRITICAL'
	fs_stop 1
	on 1 pcs node standby n1
	db_runs_on 2
	on 1 pcs node unstandby n1
	settle
	fs_write 1
}

scene_is_replaced() {
	all_is_well 'on array c'
	on_all pvs 2>&1 | fails has -iE 'missing|not found|unknown'
}

scene_is_stopped() { for n in 1 2; do has_no_locks $n; done; }

scene_is_started() {
	wait_for 200 'Pacemaker on both nodes' all_online
	db_runs_on 1
	for n in 1 2; do fs_write $n; done
	all_is_well 'after the start'
}

luns_up
cluster_make
services_make
db_runs_on 1
for n in 1 2; do fs_write $n; done

typed_chapter "$RIG_SRC/doc/pacemaker.md" 'Lock daemons as resources'

echo '== a shutdown'
fs_stop 1 2
shut_down 1
went_down_well 1
left_to_pacemaker 1 srv-data.mount
db_runs_on 2
joins 1
fs_stop 1
fs_verify
same "$(resyncs)" "$resyncs_before" 'resyncs after the crash'
same "$(grep -c 'fenced node' "$RIG_DIR/log/fence")" 1 'fenced nodes'

on 2 pcs resource disable db-fs files-fs
settle
pg_load_end
no_action_failed
gfs2_fsck 2
on 2 e2fsck -fn "/dev/$pg_lv"
for lv in vg/data $pg_lv; do check_legs "$lv" 2; done

# For the hand-over to plain LVM, on node 1.
on 2 pcs resource disable db-vg files-lv
settle
on_all vgchange --lockstart
