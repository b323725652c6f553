#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Four nodes shut down with GFS2 mounted on a mirror that has a snapshot: one by one, and all at
# once. The nodes that remain without quorum write, take over the snapshot, unmount and stop.
# long
# breaks its node
# subjects: cluster snapshots systemd
# rig: trio --systemd --nodes 4 --size 256M --script-time 1800
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

mount_all() { on_all systemd-mount -q -t gfs2 -o noatime,_netdev /dev/vg/data /mnt; }
# Without fsync, so that the shutdown has to write it.
files_write() {	# NAME
	local n
	for n in $(rig_live); do
		bg "$n" "$1-$n" "cp /host/data /mnt/$1-$n.synced && sync /mnt/$1-$n.synced &&
			cp /host/data /mnt/$1-$n"
		bg_wait "$1-$n" 30
		files+=("$1-$n" "$1-$n.synced")
	done
}
snapshot_sum() { on "$1" 'dd if=/dev/vg/snap bs=1M iflag=direct status=none | cksum'; }
goes_down() {
	local n
	shut_down "$@"
	for n; do went_down_well "$n"; done
	nobody_fenced
}
has_no_quorum() { on 4 cmirrorctl dump | has -x quorate=0; }
log_save() {
	local extent=${log_disk##*:}
	dd if="$RIG_DIR/mem/disk-${log_disk:8:1}" of="$RIG_DIR/mlog" bs=1M count=4 status=none \
		skip=$((1 + ${extent%-*} * 4))
}
all_come_back() {
	local n file
	log_save
	boot 1 2 3 4
	on 1 cmirror-logdump show /host/mlog | has 'deactivated cleanly'
	for n in 1 2 3 4; do units_active $n cmirror-active; done
	mount_all
	for file in "${files[@]}"; do on 1 cmp /host/data "/mnt/$file"; done
	[ "$(snapshot_sum 2)" = "$sum" ] || die "the snapshot has changed"
}

files=()
head -c 256k /dev/urandom > "$RIG_DIR/data"
mirror data 64M
wait_sync vg/data
log_disk=$(get_lv 1 vg/data_mlog_mimage_0 seg_pe_ranges)
on 1 mkfs.gfs2 -q -O -K -p lock_dlm -t rig:data -j 4 -J 8 -r 32 /dev/vg/data
on 1 lvcreate -qq -s -m1 -L 32M -n snap vg/data
sum=$(snapshot_sum 1)
mount_all
on 1 dlm_tool dump_config | has '^enable_quorum_lockspace=0'
{ on 1 cmirrorctl doctor || :; } | has -E '^ok +dlm '

echo "== one by one"
files_write all
goes_down 1
goes_down 2
wait_for 30 'the end of quorum' has_no_quorum
files_write two
goes_down 3
files_write one
[ "$(snapshot_sum 4)" = "$sum" ] || die "the last node reads another snapshot"
goes_down 4
all_come_back

echo "== all at once"
files_write again
goes_down 1 2 3 4
all_come_back
on_all umount /mnt
