# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Three nodes without corosync write files to a shared LV, and fail in turn. The failing node holds
# an exclusive lock for which another waits. The script supplies the functions that fs.sh names,
# and fs_recovered. CM_FAULTS chooses among the faults.
. "$RIG_SRC/test/shell/lib/get.sh"
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

fault_power() { crash "$1"; }
fault_disks() { on "$1" dmsetup wipe_table --noflush --nolockfs --noudevsync hb1 hb2 hb3; }
fault_network() { cut "$1"; }
fault_daemon() { on "$1" pkill -KILL -x cmirror-dlmd; }

activate() { # activate NODES
	on_each "$1" 'vgchange -qq --lock-start vg && lvm.plain lvchange -asy vg/data &&
		dlm_tool join test > /dev/null'
}

survivors_write() {
	local n want=()
	for n in $(rig_live); do want[n]=$(($(fs_steps "$n") + 1)); done
	for n in $(rig_live); do wait_for 60 "steps of node $n" fs_has_steps "$n" "${want[n]}"; done
}

episode() { # episode FAULT NODE
	local victim=$2 heir=$(($2 % 3 + 1)) begin lock_ms write_ms
	bg "$victim" "old-$1" /host/locks hold test /dev/ubdb
	wait_for 20 "the lock" hb_is_granted "old-$1"
	bg $heir "new-$1" /host/locks hold test /dev/ubdb
	fs_goes_on "before node $victim loses its $1"
	begin=$(now_ms)
	"fault_$1" "$victim"
	wait_for $((2 * hb_dead_s)) "the lock of node $victim" hb_is_granted "new-$1"
	lock_ms=$(($(now_ms) - begin))
	! alive "$victim" || die "node $victim runs, and its lock was granted to node $heir"
	survivors_write
	write_ms=$(($(now_ms) - begin))
	echo "$1: dead time $hb_dead_s s, lock after $lock_ms ms, files after $write_ms ms"
	latency_check "recovery from $1" $write_ms 5000 $((hb_dead_s * 1000)) || too_late+=" $1"
	[ "$(rig_live | wc -l)" = 2 ] || die "a second node was reset"
	fs_goes_on "without node $victim"
	# shellcheck disable=SC2046 # nodes are words
	fs_stop $(rig_live)
	fails grep 'two holders' "$RIG_DIR"/log/bg-{old,new}-"$1"
	on $heir pkill -x locks
	fs_recovered
	heal
	hb_boot "$victim"
	on "$victim" lvmlockd
	activate "$victim"
	fs_mount "$victim"
	for n in 1 2 3; do fs_write "$n"; done
}

failures_story() {
	local n fault count=0 too_late=
	hb_build_locks
	hb_create
	hb_start
	on_all lvmlockd
	on 1 'vgcreate -qq --shared vg /dev/ubda &&
		lvm.plain lvcreate -qq -an -Zn -L 128M -n data vg'
	activate "1 2 3"
	fs_make
	for n in 1 2 3; do fs_mount $n; done
	[ "$(on 1 /host/locks posix /mnt/posix | uniq)" = ENOLCK ] || die "POSIX locks must fail"
	for n in 1 2 3; do fs_write $n; done
	for fault in ${CM_FAULTS:-$(printf '%s\n' network power disks daemon | sample_kills)}; do
		episode "$fault" $((count++ % 3 + 1))
	done
	fs_goes_on "with all nodes again"
	fs_stop 1 2 3
	fs_verify
	on_all 'umount /mnt && ! pidof corosync dlm_controld'
	fs_check
	[ -z "$too_late" ] || die "recovery took over 5 s more than the dead time:$too_late"
}
