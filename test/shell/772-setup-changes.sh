#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl setup refuses what is wrong, and changes nothing then. It asks on a terminal, continues
# after interruptions, and adds a node and a LUN to a cluster that is in use.
# long
# subjects: san setup systemd
# rig: bare --systemd --san 2 --size 128M --mem 800M --script-time 1200
. "$RIG_SRC/test/shell/lib/setup.sh"

# refused SED PATTERN: the plan with this change.
refused() {
	local said
	said=$(on 1 "sed '$1' cluster.plan | cmirrorctl setup - 2>&1") && die "accepted: $1"
	echo "[$SECONDS s] $said"
	has -E "$2" <<< "$said" || die "expected: $2"
	has 'nothing was changed$' <<< "$said"
	fails grep -E 'secret|mistyped' <<< "$said"
}

# interrupted_at PATTERN: kills setup when it announces that step.
interrupted_at() {
	echo "[$SECONDS s] until $1"
	on 1 "mkfifo /run/said; cmirrorctl setup cluster.plan > /run/said & pid=\$!
		sed '/$1/q' < /run/said; kill -KILL \$pid; rm /run/said
		wait \$pid; [ \$? -gt 128 ]"
}

setup_nodes
ssh_up
setup_agent
before=$(setup_state)

echo "== the questions; the last answer declines"
printf '%s\n' alpha '' 'n1, n2' '' '1 7' '1 2' '' '' secret ip=bmc1 ip=bmc2 '' 96M '' '' n \
	> "$RIG_DIR/answers"
said=$(on 1 "script -qE never -c 'cmirrorctl setup' /dev/null < /host/answers") || :
echo "[$SECONDS s] $said"
for line in '7 is not in the list' 'password=\*\*\*' 'two_node: 1' 'ip=bmc1 delay=15' \
	'n1: vgcreate --shared --metadatasize 16m vg /dev/mapper/[ab] /dev/mapper/[ab]' \
	'nothing was changed'; do
	has -- "$line" <<< "$said" || die "the questions lack: $line"
done
fails grep secret <<< "$said"
on 1 '[ "$(stat -c %a cluster.plan)" = 600 ]'

echo "== refusals"
refused s/secret/mistyped/ 'power status of n1 for n2: Login failed with password=\*\*\*'
on 2 systemctl stop ssh
refused '' 'n2: cannot log in as root with ssh: .*Connection refused'
on 2 systemctl start ssh
on 2 'echo data | dd of=/dev/mapper/b bs=1M seek=120 conv=fsync status=none'
refused 's,/dev/mapper/a,/dev/sda,' '/dev/mapper/b on n1 holds data'
on 2 blkdiscard -z -o 120M -l 1M /dev/mapper/b
diff <(echo "$before") <(setup_state) || die "a refused run has changed something"

echo "== interruptions"
on 1 pvcreate /dev/mapper/b
interrupted_at 'dlm.conf'
interrupted_at 'start dlm'
interrupted_at 'fstab'
on 1 cmirrorctl setup cluster.plan
for n in 1 2; do fs_write $n; done

echo "== [$SECONDS s] a third node and a third LUN, from the new node"
RIG_SIZE=32M san_luns_add a 2
on 1 cmirrorctl policy vg --io-deadline 45
on 1 "sed 's/^nodes:.*/& n3/; s,^luns:.*,& /dev/mapper/a2,; \$a fence n3: ip=bmc3' cluster.plan" |
	on 3 -i 'cat > cluster.plan'
pids=$(on_each '1 2' pidof corosync dlm_controld)
check_refusal 3 'gfs2_jadd' cmirrorctl setup cluster.plan
on 1 gfs2_jadd -q -j 1 -J 32 /srv/data
check_refusal 3 'unmount and mount' cmirrorctl setup cluster.plan
for n in 1 2; do
	fs_stop $n
	on $n 'umount /srv/data && mount /srv/data'
done
on 3 cmirrorctl setup cluster.plan
[ "$pids" = "$(on_each '1 2' pidof corosync dlm_controld)" ] || die "a member has restarted"
for n in 1 2 3; do fs_write $n; done
fs_goes_on "with the third node"
fs_stop 1 2 3
on_all '! corosync-quorumtool -s | grep 2Node'
on 1 vgs -o pv_count,tags vg | has -E ' 3 .*cmirror_io_deadline=45' || die "wrong PVs or deadline"
on 1 vgs -o vg_mda_size --units k vg | has 17404 || die "a PV has a small metadata area"
wait_for 20 "a doctor without warnings" setup_doctor_is_content
setup_changes_nothing 3
refused '' 'the plan lacks n3, which is in the cluster'
nobody_fenced

echo "== a node with another key could not rejoin"
health_has() { { on 1 cmirrorctl health --cluster || :; } | has -E "$1"; }
on 2 'cp -p /etc/corosync/authkey /root/ && corosync-keygen'
wait_for 60 "a warning" health_has '^WARNING: .*authkey is hash .* on n2'
on 2 cp -p /root/authkey /etc/corosync/

echo "== [$SECONDS s] the old nodes can fence the new one"
crash 3
wait_for 100 "fencing of node 3" fenced 3
on_all "timeout $((60 * RIG_SLOW)) touch $fs_dir/recovered"
fs_verify
setup_gfs2_is_quiet
on_all umount $fs_dir
