#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What a change leaves in the VG when it is cut short goes by itself, and nothing else does.
# long
# subjects: changes
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

exists() { on 3 lvs --nolocking "vg/$1" > /dev/null 2>&1; }
make_lv() { on 1 lvcreate -qq -an -Zn -l1 -n "$@" vg; }
cut_short() { # cut_short VICTIM: of a change that is held
	on 1 "$(victim_command "$1" -)"
	worker2_signal CONT
	fails bg_wait change 100 || die "the change has come through"
	wait_for 60 "the sweep" check_swept
}

mirror data 16M --mirrorlog disk
wait_sync vg/data

echo "new parts, and the device of a log"
on 1 lvconvert -m0 vg/data
for victim in commit1 workers1 clvmd1; do
	change_held lvconvert -m1 vg/data
	exists data_newleg_0
	exists data_newlog_0
	cut_short $victim
done

echo "taken back while the parts are being made, and before"
for moment in 'dmsetup info vg-data_mlog-new' "pgrep -f '^clvmd --worker commit'"; do
	ready_held lvconvert -m1 vg/data
	bg 1 stop "until $moment; do :; done > /dev/null 2>&1
		pkill -STOP -f '^clvmd --worker commit'"
	worker2_signal STOP
	ready_release
	bg_wait stop
	worker2_signal KILL
	fails bg_wait change 100 || die "the change has come through"
	sleep 4
	on 1 "pkill -CONT -f '^clvmd --worker commit'"
	wait_for 60 "its end" on 1 "! pgrep -f '^clvmd --worker commit'"
	wait_for 60 "the sweep" check_swept
done

echo "the command itself is not needed for the end"
change_held lvconvert -m1 vg/data
on 1 pkill -KILL -x lvconvert
worker2_signal CONT
bg_wait change || :
wait_sync vg/data
exists data_mlog
wait_for 60 "the end of it" check_swept

echo "a commit that has not reached one disk"
on 1 dd if=/dev/ubdd of=/tmp/older bs=1M count=1 iflag=direct status=none
# Two commits, because the monitor would make up for one.
for tag in newer newest; do on 1 lvchange --addtag $tag vg/data; done
change_held lvextend -l+1 vg/data
on 1 dd if=/tmp/older of=/dev/ubdd bs=1M oflag=direct status=none
on 3 lvs --nolocking 2>&1 | has Inconsistent
cut_short commit1

echo "nobody is left who knows: the next change, the next activation"
on 1 lvconvert -m0 vg/data
on 1 lvcreate -qq -an -Zn -l100%FREE -n data_newleg_0 --addtag cmirror_new vg
on 1 lvconvert -m1 --mirrorlog core vg/data
check_swept
on 1 lvchange -an vg/data
make_lv data_newleg_5
make_lv taken_out
on 1 'vgcfgbackup -qq -f /tmp/text vg; sed -i s/taken_out/data_mlog/ /tmp/text
	vgcfgrestore -qq -y -f /tmp/text vg'

echo "not by a node that would report a disk as missing"
on 2 "echo 'devices { global_filter = [ \"r|ubdd|\" ] }' > /etc/lvm/lvmlocal.conf"
refusals=$(said_count 2 'cleanup of vg/data: this node does not see all disks')
on 2 lvchange -aly vg/data
wait_for 60 "a try" said_more 2 'cleanup of vg/data: this node does not see all disks' "$refusals"
exists data_mlog
on 2 rm /etc/lvm/lvmlocal.conf
is_gone() { ! exists data_mlog; }
wait_for 60 "the next try" is_gone
exists data_newleg_5 || die "an LV of a user's is gone"
