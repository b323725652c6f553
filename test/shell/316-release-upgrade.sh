#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A cluster is upgraded from the previous release node by node under verified writes: first the
# tools and daemons of a node, then its kernel module. Node 3 has no module. Halfway, the old
# module, the new module and dm-log-userspace share one mirror, which is changed and recovers from a
# crash. In the end it continues without its first leg.
# long
# release
# subjects: releases
# rig: bare --module 1,2 --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/release.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

device=/dev/vg/data

writer_start() { writers_start $device 3600 1024 50 "$1"; }
writer_stop() {
	on "$1" pkill -TERM -x verify
	writers_wait 60 "$1"
}
write_count() { grep -c '^a ' "$RIG_DIR/log/bg-write$1" || true; }
wrote_since() { [ "$(write_count "$1")" -gt "$2" ]; }

# Every node is in sync and completes new writes.
check_progress() {
	local n
	for n in $(rig_live); do
		wait_sync vg/data 60 "$n"
		bg_runs "write$n" || die "writer $n has ended: $(bg_wait "write$n" | tail -n 3)"
		wait_for 60 "a write of node $n" wrote_since "$n" "$(write_count "$n")"
	done
}

# The legs can be compared only without writes. Doing so after each stage keeps later writes and
# resyncs from hiding a difference.
stop_and_verify() { # stop_and_verify WRITING_NODE...
	local n
	for n; do writer_stop "$n"; done
	for n in $(rig_live); do writers_check "$n" $device; done
	check_legs vg/data
	for n in $(rig_live); do dirty_bits_wait "$n"; done
}

# check_target NODE...: exactly these nodes run the module's own mirror target.
check_target() {
	local n nodes=()
	for n in 1 2 3; do ! on $n grep -qs leg=0 /proc/cmirror || nodes+=("$n"); done
	[ "${nodes[*]}" = "$*" ] || die "the target runs on nodes '${nodes[*]}', not '$*'"
}

upgrade_programs() { # upgrade_programs NODE
	local daemon
	echo "== node $1: tools and daemons"
	version_copy "$1" current
	for daemon in cmirrord clvmd; do
		daemon_stop "$1" $daemon
		on "$1" $daemon
	done
	check_progress
}

upgrade_module() { # upgrade_module NODE
	echo "== node $1: kernel module"
	writer_stop "$1"
	on "$1" lvchange -aln vg/data
	daemon_stop "$1" clvmd
	daemon_stop "$1" cmirrord
	daemon_stop "$1" csnapd
	on "$1" 'rmmod dm-log-cmirror && modprobe dm-log-cmirror && cmirrord && csnapd && clvmd'
	on "$1" lvchange -aly vg/data
	stop_and_verify $(($1 % 3 + 1)) $((($1 + 1) % 3 + 1))
	writer_start "1 2 3"
	check_progress
}

# change NODE COMMAND...: afterwards, every kernel has the size and the legs of the metadata.
change() {
	local n bytes legs
	echo "== node $1: ${*:2}"
	on "$@" vg/data
	read -r bytes legs < <(on "$1" lvs --noheadings --units b -o lv_size,stripes vg/data)
	for n in 1 2 3; do
		on $n dmsetup status vg-data | has -E "^0 $((${bytes%B} / 512)) .* A{$legs} " ||
			die "node $n runs $(on $n dmsetup status vg-data)"
	done
	check_progress
}

release_cluster_up
mirror data 16M -R 256k
wait_sync vg/data
writer_start "1 2 3"
check_progress

upgrade_programs 1
check_version 1 current release
change 1 lvextend -L+4M
upgrade_module 1

check_version 1 current current
check_version 2 release release
check_version 3 release none
check_target 1 2
on_all cmirrorctl status
change 2 lvextend -L+4M
change 1 lvconvert -b -m2
change 3 lvconvert -m1
change 2 lvconvert -y --mirrorlog disk
check_target 1 2

echo "== the old nodes recover the dirty regions of the new one"
crash_fenced 1
fails bg_wait write1 > /dev/null
start 1
cluster_up
vg_up
on 1 lvchange -aly vg/data
for n in 1 2 3; do wait_sync vg/data 60 $n; done
stop_and_verify 2 3
writer_start "1 2 3"
change 1 lvconvert -y --mirrorlog mirrored

upgrade_programs 3
upgrade_programs 2
check_version 2 current release
change 3 lvextend -L+4M
upgrade_module 2

check_cluster_version current
change 2 lvextend -L+4M
check_active vg/data "1 2 3"
check_target 1 2

echo "== the PV of the first leg is lost, and returns"
disk=$(get_lv 1 vg/data_mimage_0 devices | sed 's/(.*//;q')
on 1 "dd if=$disk of=/tmp/label bs=4k count=1 iflag=direct &&
	dd if=/dev/zero of=$disk bs=4k count=1 oflag=direct"
on_all dmsetup wipe_table --force --noflush --nolockfs vg-data_mimage_0
conditions_wait 'failed current'
for n in 1 2 3; do wait_for 30 "a write of node $n" wrote_since $n $(($(write_count $n) + 20)); done
conditions_are 'failed current'
on 1 dd if=/tmp/label of="$disk" bs=4k oflag=direct
conditions_wait 'current current'
wait_for 60 "metadata without a missing PV" check_stock vg
stop_and_verify 1 2 3
