#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Changes in a VG that LVM-activate runs leave nothing on the passive node, so the VG fails over.
# They also work while a node is in standby.
# long
# subjects: systemd activation
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/agent.sh"

agent_parameters=(activation_mode=exclusive)
# change COMMAND: on node 1, and the agent finds nothing on node 2.
change() {
	on 1 "$1"
	check_stopped 2
}
# changes NAME ACTIVATION
changes() {
	change "lvcreate -qq -y $2 -L4M -n $1 vg /dev/mapper/a"
	change "lvconvert -qq -y -i1 --type mirror -m1 vg/$1 /dev/mapper/[ab]"
	change "lvcreate -qq -y -s -L4M -n $1_snap vg/data && lvextend -qq -L+4M vg/$1_snap"
	change "lvremove -qq -y vg/$1_snap && lvextend -qq -L+4M vg/$1"
	change "pvmove -qq -i1 -n $1 /dev/mapper/a /dev/mapper/c"
	change "lvrename -qq vg $1 $1_new && lvchange -y --resync vg/$1_new"
	change "lvremove -qq -y vg/$1_new"
}

clvmd_anew --name cm-lvmd
arrays_vg a b c

echo '== a VG with only a linear LV gets mirrors'
on 1 lvcreate -qq -an -Zn -L4M -n linear vg
agent 1 start
change 'lvcreate -qq -y -m1 -L4M -n data vg'
[ "$(get_lv 1 vg/data lv_active_exclusively)" ] || die "vg/data is not exclusive"
check_refusal 2 'exclusive|locked' lvchange -aly vg/data
change 'lvcreate -qq -y -asy -m1 -L4M -n shared vg'
change 'lvcreate -qq -y -aay -m1 -L4M -n auto vg'
change 'lvchange -an vg/shared && lvchange -ay vg/shared'
change 'cmirrorctl policy vg --mirrors 1 --apply && lvcreate -qq -y -L4M -n ruled vg'
change 'cmirrorctl policy vg --mirrors 0'
changes one -aey

echo '== it fails over'
agent 1 stop
agent 2 start
for lv in linear data shared auto ruled; do is_active_on $lv 2; done
check_stopped 1

echo '== the passive node loses an array'
is_warned() {
	on 2 'cmirrorctl health --cluster || :' |
		has 'WARNING: n1: VG vg lacks the PV that n2 sees as /dev/mapper/b\.'
}
fails is_warned
array_fail b 1
wait_for 60 'the warning' is_warned
on 1 'cmirrorctl doctor || :' | has 'VG vg lacks the PV that n2 sees'
array_restore b 1
wait_for 60 'its end' fails is_warned
agent 2 stop

echo '== the advice for a stopped resource'
on 1 -i 'mkdir -p /var/lib/pacemaker/cib && cat > /var/lib/pacemaker/cib/cib.xml' <<-END
<primitive id="db-vg" class="ocf" type="LVM-activate"><instance_attributes>
<nvpair name="vgname" value="vg"/><nvpair name="vg_access_mode" value="lvmlockd"/>
</instance_attributes></primitive>
END
# clvmd recognizes Pacemaker by the name of a socket.
bg 1 fencer 'python3 -c "import socket, time; s = socket.socket(socket.AF_UNIX)
s.bind(\"/run/stonith-ng\"); time.sleep(600)" &
	until [ -e /run/advised ]; do sleep 0.3; done; kill $!; rm /run/advised /run/stonith-ng'
is_advised() { on 2 'cmirrorctl health --cluster || :' | has 'let Pacemaker start db-vg'; }
wait_for 30 'the advice' is_advised
on 1 'rm /var/lib/pacemaker/cib/cib.xml && touch /run/advised'
bg_wait fencer

echo '== a node is in standby'
agent_parameters=(activation_mode=shared lvname=data)
agent 1 start
fails on 2 test -e /sys/kernel/dlm/lvm_vg
change 'lvcreate -qq -y -m1 -L4M -n more vg'
change 'lvchange -asy vg/shared'
changes two -asy
agent 2 start
is_active_on data '1 2'
agent 2 start lvname=more
is_active_on more '1 2'

echo '== an agent for one LV leaves the others to the cluster'
on 1 lvcreate -qq -y -m1 -L4M -n last vg
is_active_on last '1 2'
arrays_remove
agents_forget
