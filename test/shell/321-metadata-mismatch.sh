#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Stock commands that cannot be refused change a mirror that is active on node 1. Node 1 raises an
# alarm, node 2 cannot join, and the documented remedy loses no write.
# long
# subjects: metadata pvmove
# rig: pair --disks 5 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/guard.sh"

says() { on 1 'cmirrorctl status || :' | has -E "differs from the metadata: .*$1"; }
expect_alarm() { wait_for 60 "the alarm '$1'" says "$1"; }
restore() {
	on 1 lvm.plain vgcfgrestore -y -f /host/vg.txt vg
	wait_for 60 "the end of the alarm" alarm_is_clear
}
join_is_refused() {
	check_refusal 2 "n1 runs it $1" lvchange -aly vg/m
	check_inactive vg/m 2
}
extents_forget() {
	on 1 'pkill -KILL -o -x clvmd; sed -i /^extents=/d /run/cmirror/clvmd/LVM-*'
	wait_for 30 "the end of the workers" on 1 '! pgrep -x cm-worker'
	on 1 'rm /run/cmirror/alarms/*; clvmd'
}
# The labels and metadata areas, for damage that vgcfgrestore cannot undo by itself.
headers_restore() {
	local disk
	for disk in a b c d e; do
		on 1 dd if=/tmp/header-$disk of=/dev/ubd$disk bs=1M oflag=direct status=none
	done
	on_all 'pvscan --cache > /dev/null 2>&1 || :'
	wait_for 60 "the end of the alarm" alarm_is_clear
}

on 1 'vgreduce vg /dev/ubde && vgcreate --shared second /dev/ubde'
on 2 vgchange --lockstart second
on 1 lvcreate -y -m1 --mirrorlog disk -L 8M -n m vg /dev/ubd{a,b,c}
wait_sync vg/m
on 2 lvchange -aln vg/m
on 1 vgcfgbackup -f /host/vg.txt vg
on_all 'pgrep -x lvmpolld > /dev/null || lvmpolld'
put 1 old

on 2 'lvm.plain pvmove -i1 -n m_mimage_0 /dev/ubda /dev/ubdd && lvm.plain lvchange -an vg/m'
put 1 new
join_is_refused 'on other extents'
expect_alarm 'm_mimage_0 is on other extents'
on 1 cmirrorctl stats --openmetrics | has -E '^cmirror_alarm\{.*table-mismatch.*\} 1'
check_refusal 1 'differs from its metadata' lvextend -l+1 vg/m
check_refusal 1 'n1 runs it on other extents' lvchange -asy vg/m

echo "a mirror that the first release activated has no extents in its record"
extents_forget
expect_alarm 'm_mimage_0 is on other extents'
join_is_refused 'on other extents'
restore
on 2 lvchange -aly vg/m
check_text 2 new
on 2 lvchange -aln vg/m

echo "the log at another offset of the same PV"
sed 's/"pv2", 0/"pv2", 3/' "$RIG_DIR/vg.txt" > "$RIG_DIR/moved.txt"
on 2 lvm.plain vgcfgrestore -y -f /host/moved.txt vg
expect_alarm 'm_mlog is on other extents'
fails on 2 lvchange -aly vg/m
restore

for disk in a b c d e; do
	on 1 dd if=/dev/ubd$disk of=/tmp/header-$disk bs=1M count=1 iflag=direct status=none
done
while IFS='|' read -ru 3 command alarm; do
	on 2 lvchange -aln vg/m	# after a refused activation, it joins as soon as it can
	on 2 "lvm.plain $command"
	expect_alarm "$alarm"
	case $command in
	lvchange*) ;;
	vgsplit*)
		check_refusal 1 'n1 runs it in another volume group' lvchange -aly second/m
		check_refusal 2 'n1 runs it in another volume group' lvchange -aly second/m
		extents_forget
		expect_alarm "$alarm"
		check_refusal 2 'n1 runs it in another volume group' lvchange -aly second/m
		;;
	*) fails on 2 lvchange -asy vg/m ;;
	esac
	check_inactive vg/m 2
	headers_restore
done 3<<'END'
lvchange -pr vg/m|read-only
pvremove -ff -y /dev/ubdb|m_mimage_1 has lost its PV label
pvcreate -ff -y /dev/ubdb|m_mimage_1 is on other extents
vgsplit -n m vg second|no longer in this VG
vgchange -u vg|another UUID
vgchange -y --locktype none --lockopt force vg|no longer shared
END

echo "a new PV UUID moves no data"
on 2 lvm.plain pvchange -u /dev/ubda
wait_for 60 "node 2 to join" on 2 lvchange -aly vg/m
wait_for 30 "no alarm" alarm_is_clear
check_text 2 new

echo "extents of a mirror that stock lvm has deactivated block nothing"
on_all lvm.plain lvchange -an vg/m
on 2 'lvchange -aey vg/m && pvmove -i1 -n m /dev/ubda /dev/ubdd && lvchange -asy vg/m'
check_text 1 new
on 2 vgchange --lockstop second
on 1 'vgremove second && vgextend vg /dev/ubde'
on_all pkill -x lvmpolld
