#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Node 1 changes LVs that node 2 has active exclusively, although the nodes name a PV differently.
# long
# subjects: activation changes commands pvmove snapshots
# rig: pair-arrays --module all
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper
is_moving() { [[ $(get_lv 1 vg/guest lv_tags) == *cmirror_move* ]]; }
status_of() { on 1 "$* > /dev/null 2>&1; echo \$?"; }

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
bg 1 nightly 'lvcreate -s -L4M -n snap vg/guest'
wait_for 60 'the temporary activation' on 1 'until [ -e /dev/vg/guest ]; do sleep 0.05; done
	pkill -STOP -x lvcreate'
bg 2 start 'lvchange -aey vg/guest 2> /tmp/said'
wait_for 60 'the wait' on 2 grep Waiting /tmp/said
on 1 'pkill -CONT -x lvcreate'
bg_wait start 60
bg_wait nightly 60
holds 2 snap new
on_all vgchange -an vg
arrays=(a b c)
arrays_remove
