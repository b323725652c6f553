#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An LVM command that waits for its user under the VG lock gives way to the extension of a full
# snapshot, and otherwise keeps waiting. CM_PARTS selects the parts.
# long
# subjects: commands snapshots
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/extension.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

said=$RIG_DIR/log/bg-question

ask() {
	before=$(lv_list)
	on 1 lvcreate -qq -s -L1M -n snap vg/data
	question "$@"
}
# question NODE COMMAND: it gets its input from /tmp/input, and has asked when this returns.
question() {
	on "$1" 'rm -f /tmp/input; mkfifo /tmp/input'
	bg "$1" question "exec 0<> /tmp/input; $2"
	wait_for 30 "the question of $2" grep -q 'y/n' "$said"
}
line_create() { on 2 lvcreate -qq -y -m0 -aey -L2M -n line vg; }
lv_list() { on 1 lvs -o name,size,segtype vg; }
answer() { on "$1" "echo $2 > /tmp/input"; }
snapshot_fill() {
	on 1 "$(overwrite_command 0 2)"
	snapshots_end 2 snap
}

# gives_way [REASON]: and has changed nothing.
gives_way() {
	snapshot_fill
	fails bg_wait question
	has "Interrupting this command: it ${1:-waits for an answer} with the lock of vg" < "$said"
	same "$(lv_list)" "$before" "the LVs"
}

part_pipe() {
	ask 2 'lvremove vg/line'
	gives_way
}

# On the node that extends, the command also keeps clvmd from reading the metadata.
part_server() {
	local server
	on 1 lvcreate -qq -s -L1M -n snap vg/data
	logged 'vg/snap: the server is now on'
	server=$(sed -n 's/.*vg.snap: the server is now on n//p' "$RIG_DIR"/log/syslog-? | tail -1)
	on "$server" lvcreate -qq -y -m0 -aey -L1M -n beside vg
	question "$server" 'lvremove vg/beside'
	snapshot_fill
	fails bg_wait question
	on "$server" lvremove -qq -y vg/beside
}

part_terminal() {
	local create='lvcreate -m0 -L2M -n new vg /dev/mapper/b:30-31'
	on 2 "$create -qq -y && mkswap -q /dev/vg/new && lvremove -qq -y vg/new"
	ask 1 "python3 -c 'import os, pty, sys
sys.exit(os.waitstatus_to_exitcode(pty.spawn(sys.argv[1:])))' $create"
	gives_way
}

# LVM holds a ^Z back, and then stops between its lock file and its lock in lvmlockd.
part_stopped() {
	ask 2 'set -m; lvremove vg/line & echo $! > /tmp/pid; wait -f $!'
	on 2 'kill -TSTP $(cat /tmp/pid)'
	answer 2 n
	gives_way 'is stopped'
}

part_plain() {
	ask 2 'lvm.plain lvreduce -L1M vg/line'
	gives_way
}

part_forwarded() {
	ask 1 'lvconvert --type raid1 -m1 vg/line'
	gives_way
}

# It has only the lock file, on the node that extends.
part_test() {
	on 1 lvcreate -qq -y -m0 -L1M -n here vg
	ask 1 'lvconvert --test --type thin-pool vg/here'
	gives_way
}

# It has a shared lock, and commits nothing.
part_activation() {
	on 2 'lvm.plain lvcreate -qq -aey -L1M -n old vg &&
		lvm.plain lvcreate -qq -s -L1M -n of vg/old'
	ask 2 'CMIRROR_EXCLUSIVE=plain lvchange -an vg/of'
	gives_way
	on 2 lvm.plain lvremove -qq -y vg/old
}

part_tag() {
	on 2 'lvm.plain lvcreate -qq -aey -L1M -n old vg &&
		lvm.plain lvcreate -qq -s -L1M --addtag nightly -n of vg/old'
	ask 2 'CMIRROR_EXCLUSIVE=plain lvchange -an @nightly'
	gives_way
	on 2 lvm.plain lvremove -qq -y vg/old
}

# The store is above its threshold, and this question is about the room that it needs.
part_no_room() {
	local server
	on 1 lvcreate -qq -s -L1M -n snap vg/data
	on 1 lvm.plain lvcreate -qq -y -an -Zn -l100%FREE -n filler vg
	on 1 dd if=/dev/zero of=/dev/vg/data bs=64k count=13 seek=64 oflag=direct status=none
	logged 'vg/data are not extended'
	server=$(grep -l 'vg/data are not extended' "$RIG_DIR"/log/syslog-?)
	bg $((3 - ${server##*-})) question \
		'lvm.plain lvchange -aey vg/filler && (sleep 20; echo y) | lvremove vg/filler'
	bg_wait question 60
	has 'y/n' < "$said"
	on 1 lvremove -qq -y vg/snap
}

part_other_lock() {
	on 1 mkswap -q /dev/ubdd
	ask 1 'pvcreate /dev/ubdd'
	snapshot_fill
	bg_runs question || die "pvcreate has ended: $(cat "$said")"
	answer 1 n
	fails bg_wait question
	on 1 wipefs -qa /dev/ubdd
}

part_patient() {
	ask 2 'lvremove vg/line'
	sleep 10	# longer than a question lasts beside an extension
	answer 2 y
	bg_wait question
	fails on 1 lvs vg/line
	line_create
}

extension_begin
on 1 'vgchange -qq -s 1M vg && lvcreate -qq -y -m1 -L8M -n data vg'
line_create
word_fill data none 8	# an earlier script may have left "old" in these extents
word_fill data old 2
parts=$(sample_rows 4 server pipe terminal stopped plain forwarded test other_lock activation tag \
	no_room patient)
for part in ${CM_PARTS:-$parts}; do
	echo "== $part, after $SECONDS s"
	"part_$part"
done
on 2 lvremove -qq -y vg/line
extension_end
