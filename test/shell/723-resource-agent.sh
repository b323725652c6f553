#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The stock agent LVM-activate, called as Pacemaker calls it: each start and stop is for its node
# alone, whatever the others do with the mirror.
# long
# subjects: systemd
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/agent.sh"

agent_parameters=(lvname=data activation_mode=shared)
# only_on "NODES" "OTHERS": for the agent, and in truth.
only_on() {
	local n
	check_active vg/data "$1"
	check_inactive vg/data "$2"
	for n in $1; do agent "$n" monitor; done
	for n in $2; do check_stopped "$n"; done
}
refuses() { # refuses TEXT NODE ACTION...
	local said
	! said=$(agent "${@:2}" 2>&1) && has -E "$1" <<< "$said" || die "${*:2}: not '$1': $said"
}

on 1 lvcreate -y -m1 -L 16M -n data vg /dev/ubd{a,b,c}
wait_sync vg/data
on 1 lvchange --setautoactivation n -an vg/data
refuses 'clvmd daemon is running unexpectedly' 1 start
clvmd_anew --name cm-lvmd

echo "one by one"
agent 1 start
sleep 4	# who follows the others does so after two
only_on 1 "2 3"
agent 2 start
agent 3 start lvname=
writers_start /dev/vg/data 600 1000 20 "2 3"
agent 1 stop
only_on "2 3" 1
refuses 'locked by other host' 1 start activation_mode=exclusive
only_on "2 3" 1
on_each "2 3" pkill -TERM -x verify
writers_wait
agent 3 stop lvname=
only_on 2 "1 3"

on 1 lvcreate -y -an -m1 --mirrorlog core -L 4M -n core vg /dev/ubd{a,b}

echo "the VG lacks a disk that is none of the mirror's"
on 2 dd if=/dev/zero of=/dev/ubdd bs=4k count=1 oflag=direct status=none
refuses 'has devices missing' 3 start
agent 3 start partial_activation=true
only_on "2 3" 1
writers_check 3 /dev/vg/data
for n in 2 3; do agent $n stop partial_activation=true; done
only_on "" "1 2 3"

echo "and one that is"
on 2 dd if=/dev/zero of=/dev/ubdb bs=4k count=1 oflag=direct status=none
agent 1 start partial_activation=true
only_on 1 "2 3"
writers_check 1 /dev/vg/data
agent 1 stop partial_activation=true
agent 1 start partial_activation=true lvname=core
check_active vg/core 1
agent 1 stop partial_activation=true lvname=core

on_all vgchange -qq --lock-start vg
on 1 'lvremove -ff vg && vgreduce --removemissing vg'
disks_renew
agents_forget
