#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Node 1 changes LVs that node 2 has active exclusively, although the nodes name a PV differently.
# long
# subjects: activation changes commands pvmove snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper
is_moving() { [[ $(get_lv 1 vg/guest lv_tags) == *cmirror_move* ]]; }
status_of() { on 1 "$* > /dev/null 2>&1; echo \$?"; }

# start_during COMMAND LV START: node 2 runs START while node 1 has activated LV for COMMAND.
start_during() {
	on 2 rm -f /tmp/said
	bg 1 nightly "$1"
	wait_for 60 'the temporary activation' on 1 "
		until [ -e /dev/mapper/clvmd:vg-$2 ]; do sleep 0.05; done
		pkill -STOP -x lvcreate"
	bg 2 start "$3 2> /tmp/said"
	wait_for 60 'the wait' on 2 grep Waiting /tmp/said
	on 1 'pkill -CONT -x lvcreate'
	bg_wait start 60
	bg_wait nightly 60
	on 2 test -e "/dev/vg/$2"
}

arrays_vg a b
array_create c
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 1 lvcreate -y -aey -L4M -n own vg
on 2 "lvcreate -y -aey -L4M -n guest vg && lvcreate -y -m0 -L4M -n linear vg $pv/b"
fill 2 guest old
fill 2 linear plain

echo '== output, exit codes and questions'
on 1 'lvcreate -s -L8M -n snap vg/guest 2> /dev/null' | has '"snap" created'
fill 2 guest new
check_refusal 1 'already exists' 'lvcreate -s -L4M -n snap vg/guest > /dev/null'
[ "$(status_of lvextend -l+999 vg/guest) $(status_of lvextend -Lx vg/guest)" = '5 3' ]
on 1 'lvextend -L8M vg/guest && lvresize -L8M vg/linear'
[ "$(on 2 blockdev --getsz /dev/vg/{guest,linear} | xargs)" = '16384 16384' ]
check_refusal 1 'not removed' 'lvremove vg/snap < /dev/null'
on 1 'printf "n\nrest\n" | { lvremove vg/snap; cat; }' | has rest
holds 2 snap old

echo '== nothing is taken from node 2'
for command in 'lvresize -L4M' 'lvreduce -L4M' lvremove 'lvconvert --type thin-pool'; do
	fails on 1 "$command -y vg/linear"
done

echo '== an interrupted move goes on, and can be aborted'
on 1 vgextend vg $pv/c
on 2 'dmsetup rename c other && cmirrorctl resync pause vg/guest'
bg 1 move "echo \$\$ > /tmp/pid; exec pvmove -i1 -n guest $pv/b $pv/c"
wait_for 60 'the move' is_moving
on 1 'pkill -TERM -F /tmp/pid'
fails bg_wait move 60
bg 1 follow pvmove -i1
wait_for 30 'the command on node 2' on 2 "pgrep -f '^forwarded vg pvmove'"
on 2 "pkill -KILL -f '^clvmd --worker command'"
fails bg_wait follow 60
is_moving
on 1 pvmove --abort
fails is_moving
on 2 cmirrorctl resync resume vg/guest

echo '== one replace moves all'
on 1 cmirrorctl replace vg $pv/b $pv/c
on 1 pvs -S vg_name=vg | fails has $pv/b
on 2 dmsetup rename other c
holds 2 guest new
holds 2 snap old
holds 2 linear plain
on 1 'echo y | lvremove vg/snap'
on 1 lvconvert -y -i1 -m1 vg/linear
check_legs vg/linear 2
is_active_on linear 2

echo '== an activation waits for a command of the other node'
on 2 lvchange -an vg/guest
start_during 'lvcreate -s -L4M -n snap vg/guest' guest 'lvchange -aey vg/guest'
holds 2 snap new

echo '== a merge runs there, and waits for an open origin'
on 1 lvextend -L8M vg/snap
fill 2 guest spoiled
on 1 lvconvert --merge -i1 vg/snap | has 'Merged: 100'
holds 2 guest new
on 1 "lvcreate -y -m0 -an -Zn -L4M -n disk vg $pv/a"
on 2 'pgrep -x lvmpolld > /dev/null || lvmpolld; lvchange -aey vg/disk'
fill 2 disk old
on 1 lvcreate -s -m0 -L4M -n undo vg/disk
bg 2 reader 'exec 3< /dev/vg/disk; touch /tmp/open; while [ -e /tmp/open ]; do sleep 1; done'
wait_for 10 'the reader' on 2 test -e /tmp/open
on 1 lvconvert --merge vg/undo | has 'next activation'
on 1 lvextend -L8M vg/undo
fill 2 disk spoiled
on 2 rm /tmp/open
bg_wait reader 10
on 2 'udevadm settle; lvchange -an vg/disk && lvchange -aey vg/disk'
holds 2 disk old
wait_for 60 'the end of the merge' on 2 '! dmsetup info vg-undo-cow'

echo '== so do changes of the RAID level, and thin snapshots'
on 1 lvconvert -y --type raid1 -m1 vg/disk
[ "$(get_lv 2 vg/disk segtype)" = raid1 ]
holds 2 disk old
on_all "echo 'global { thin_check_executable = \"\" }' >> /etc/lvm/lvmlocal.conf"
on 2 lvcreate -y --addtag cmirror_exempt -T -L8M -V4M -n thin --poolmetadataspare n vg/pool
fill 2 thin old
on 1 lvcreate -s --addtag cmirror_exempt -n undo vg/thin
fill 2 thin spoiled
on 1 'lvconvert --merge vg/undo'
holds 2 thin old
on 2 'udevadm settle; lvremove -y vg/disk vg/pool'
on_all 'sed -i /thin_check_executable/d /etc/lvm/lvmlocal.conf'

echo '== plain LVM activates a linear LV after a command of the other node'
on 1 lvcreate -y -m0 -an -Zn -L4M -n disk vg
on 1 lvcreate -y -m0 -an -Zn -L4M -n wal vg
start_during 'lvcreate -s -m0 -L4M vg/disk vg/wal' disk 'lvchange -aey vg/disk'
[ "$(on 2 grep -c locked /tmp/said || :)" = 0 ]
on 2 'udevadm settle; lvchange -an vg/disk'
start_during 'lvcreate -s -L4M -n late vg/disk' disk 'lvchange -aay vg/disk'
on 2 dmsetup table vg-late-cow | has mirror
on_all vgchange -an vg
arrays=(a b c)
arrays_remove
