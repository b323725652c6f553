#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Three nodes write files to GFS2 on iSCSI through the kinds of fault that the walk has, in a random
# order (CM_SEED). Every synced file is intact, and fsck.gfs2 finds no damage.
# CM_KILLS: only that many faults.
# long
# subjects: arrays clients san
# rig: trio-arrays --san 2 --token 15000 --script-time 2400 --disks 0
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/gfs2.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

fs_mount() { on "$1" mount -t gfs2 -o noatime,statfs_quantum=$gfs2_quantum_s /dev/vg/data /mnt; }
fs_check() { gfs2_fsck 1; }

degraded_check() {
	legs_wait "$(without "$array")"
	fs_goes_on "without array $array"
}

# The faults strike $node, $array or both. recover() ends them.
array_fails() { array_fail "$array" && degraded_check; }
path_fails() { array_fail "$array" "$node" && degraded_check; }
array_hangs() {
	san_freeze "$array"
	degraded_check
	san_thaw "$array"
}
array_is_restored() {
	cp "$(san_pool "$array")/1" "$RIG_DIR/mem/backup"
	fs_goes_on "after the array's snapshot"
	array_fails
	mv "$RIG_DIR/mem/backup" "$(san_pool "$array")/1"
}
all_arrays_fail() {
	for array in a b; do array_fail $array; done
	for array in a b; do san_paths_wait $array 0; done
	sleep 15
}
all_paths_fail() {
	for array in a b; do array_fail $array "$node"; done
	for array in a b; do san_paths_wait $array 0 "$node"; done
	sleep 15
}
storage_link_splits() {
	array_fail a "$node"
	array_fail b "$(rig_ids | grep -vx "$node")"
	legs_wait '*failed*'
}
daemons_restart() {
	local daemon
	for daemon in cmirrord clvmd; do
		on "$node" "kill -KILL \$(< /run/$daemon.pid)"
		wait_for 30 "a new $daemon" on "$node" $daemon
	done
}
network_stutters() { cut "$node" && sleep 2 && heal; }
node_freezes() { pause "$node" && sleep 2 && resume "$node"; }

node_is_lost() { # node_is_lost COMMAND...
	local before
	before=$(fencings "$node")
	"$@"
	wait_for 90 "the fencing of node $node" fenced_since "$node" "$before"
	gfs2_replayed
	fs_goes_on "without node $node"
	dead=$node
}
node_crashes() { node_is_lost crash "$node"; }
node_is_isolated() { node_is_lost cut "$node"; }
site_fails() {
	array_fail "$array"
	node_crashes
}
power_fails() {
	dead=$(rig_ids)
	for node in $dead; do crash "$node"; done
}

recover() {
	local n
	heal
	for array in a b; do array_restore $array; done
	[ -z "$dead" ] || arrays_boot "$dead"
	for n in $dead; do
		bg_wait "files${fs_writer[n]}" > /dev/null || :
		on "$n" vgchange -qq -aay vg
		fs_mount "$n"
		gfs2_counts_add "$n"
		fs_write "$n"
	done
	for array in a b; do san_paths_wait $array 2; done
	# A leg that keeps failing waits for up to two minutes.
	wait_for 240 'two current legs' legs_are 'current current'
	wait_sync vg/data
	fs_goes_on "afterwards"
	on_all dmesg --read-clear | fails grep -iE 'gfs2.*(withdraw|fatal|error)'
}

seed=${CM_SEED:-$RANDOM}
RANDOM=$seed
echo "CM_SEED=$seed"
outage_mirror 128M
on 1 mkfs.gfs2 -q -K -O -p lock_dlm -t rig:data -j 3 -J 8 -r 32 /dev/vg/data
for n in 1 2 3; do fs_mount $n; done
for n in 1 2 3; do fs_write $n; done
fs_goes_on "at first"
for fault in $(printf '%s\n' array_{fails,hangs,is_restored} path_fails all_{arrays,paths}_fail \
	storage_link_splits daemons_restart network_stutters node_{freezes,crashes,is_isolated} \
	site_fails power_fails | sample "${CM_KILLS:-99}" "$seed"); do
	node=$((1 + RANDOM % 3)) array=${arrays[RANDOM % 2]} dead=
	echo "== $fault: node $node, array $array"
	$fault
	recover
done
fs_end
