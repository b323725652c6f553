#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A cluster's life under verified GFS2 writes. Each step is one command, after at most an edit of
# the plan that the cluster keeps, and the doctor has no warning after it.
# long
# subjects: san setup systemd
# rig: bare --systemd --packages --san 2 --size 512M --mem 800M --script-time 1800
. "$RIG_SRC/test/shell/lib/setup.sh"

step() { echo "== [$SECONDS s] $1"; }
is_clean() { wait_for 30 "a doctor without warnings" setup_doctor_is_content; }

# changed NODE SED [OPTION]
changed() {
	on "$1" "umask 077; cmirrorctl setup show | sed '$2' > next.plan &&
		cmirrorctl setup ${3-} next.plan" | tee "$RIG_DIR/said"
	has '^Cluster alpha is ready' "$RIG_DIR/said"
}

setup_nodes
ssh_up
setup_agent
keep_root 3
shut_down 3

step 'build, with the address as the name of the first node'
on 1 "install -m 600 /dev/stdin cluster.plan << END
cluster: alpha
nodes: ${RIG_NET}1 n2
luns: /dev/mapper/a /dev/mapper/b
fence: fence_ipmilan lanplus=1 username=admin password=secret
fence ${RIG_NET}1: ip=bmc1
fence n2: ip=bmc2
gfs2 data: 160M /srv/data
END
cmirrorctl setup cluster.plan"
on 2 'cmirrorctl setup show | tee /dev/stderr | grep -q "password=\*\*\*"'
for n in 1 2; do fs_write $n; done

step 'change the password, and fence with it'
echo other > "$RIG_DIR/bmc-password"
changed 2 's/password=.*/password=other/'
fs_stop 2
keep_root 2
{ wait_for 300 "fencing of node 2" fence_killed 2 && start 2; } &
on 1 cmirrorctl setup fence-test --yes /etc/cmirror/vg.plan n2
wait $!
fs_write 2
fs_goes_on "after the fencing"

step 'add a node, and grow'
start 3
wait_for 60 "the LUNs on node 3" on 3 'ls /dev/mapper/[ab]'
changed 1 's/^nodes:.*/& n3/; s/160M/320M/; $a fence n3: ip=bmc3'
[ "$(on 1 df -m --output=size $fs_dir | tail -n 1)" -gt 300 ]
fs_write 3
fs_goes_on "with the third node"
is_clean

step 'remove a node'
fs_stop 3
changed 1 's/ n3$//; /^fence n3/d' --yes
on 3 '! pidof corosync dlm_controld lvmlockd && ! grep gfs2 /etc/fstab /proc/mounts'
on 1 corosync-quorumtool -s | has -E '^Quorum: +1'
crash 3
fs_goes_on "without the third node"
is_clean

step 'go on alone'
fs_stop 1 2
keep_root 1
keep_root 2
shut_down 1 2
start 1
waits_for_n2() {
	local said
	said=$(on 1 cmirrorctl health --cluster) || :
	has force-quorum <<< "$said" && has -w n2 <<< "$said" && ! has 'start clvmd' <<< "$said"
}
wait_for 60 "health's advice" waits_for_n2
check_refusal 1 'n2 says that it is switched on' cmirrorctl force-quorum --yes
touch "$RIG_DIR/off-2"
before=$(fencings 2)
on 1 cmirrorctl force-quorum --yes
wait_for 120 "the file system" on 1 mountpoint -q $fs_dir
fs_verify
[ "$(fencings 2)" = "$before" ] || die "the agent was asked to reset a node that is off"
rm "$RIG_DIR/off-2"
start 2
wait_for 120 "the second node" on 2 mountpoint -q $fs_dir
is_clean

step 'take down, and build again'
on 1 cmirrorctl setup take-down --yes /etc/cmirror/vg.plan
on_all '! pidof corosync dlm_controld lvmlockd && ! grep gfs2 /etc/fstab /proc/mounts'
on 2 cmirrorctl setup /etc/cmirror/vg.plan
fs_verify
is_clean
setup_gfs2_is_quiet

step 'erase, and build with a second link and all the space'
on 1 cmirrorctl setup take-down --yes --erase /etc/cmirror/vg.plan
for n in 1 2; do on $n ip address add 10.79.0.$n/24 dev vec0; done
changed 1 "s/320M/all/; \$a link ${RIG_NET}1: 10.79.0.1\nlink n2: 10.79.0.2"
on 1 "touch $fs_dir/new" && on 2 "ls $fs_dir" | has -x new
[ "$(on 1 df -m --output=size $fs_dir | tail -n 1)" -gt 464 ]
on 1 corosync-cfgtool -s | has 'LINK ID 1'
on_all umount $fs_dir
