#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# On a cluster that Pacemaker fences, cmirrorctl setup adds only LVM's settings, our daemons and the
# VG. corosync and Pacemaker keep their configuration, and keep running.
# long
# subjects: setup systemd
# rig: bare --nodes 2 --two-node --systemd --disks 2 --size 48M
. "$RIG_SRC/test/shell/lib/setup.sh"

theirs() {
	on_all 'pidof corosync pacemakerd; cat /etc/corosync/*.conf /etc/dlm/*; ls /etc/corosync'
	on 1 cibadmin -Q -o configuration
}

on_all 'sed -i /^fence_all/d /etc/dlm/dlm.conf && cp /src/test/shell/lib/fence_rig /usr/sbin &&
	sed -i "s/use_lvmlockd = 1/use_lvmlockd = 0/" /etc/lvm/lvm.conf &&
	SYSTEMCTL_SKIP_SYSV=1 systemctl -q enable --now corosync pacemaker'
ssh_up
printf '%s\n' 'cluster: rig' 'nodes: n1 n2' 'luns a: /dev/ubda' 'luns b: /dev/ubdb' \
	'fence: pacemaker' | on 1 -i 'cat > cluster.plan'
wait_for 100 "Pacemaker on both nodes" on 1 'sleep 3; crm_mon -1 | grep -F "Online: [ n1 n2 ]"'

echo "== [$SECONDS s] Pacemaker cannot fence"
check_refusal 1 'fence device in Pacemaker: none is configured' cmirrorctl setup cluster.plan
on 1 -i cibadmin -C -o resources -p <<-'END'
	<primitive id="power" class="stonith" type="fence_rig"><instance_attributes id="args">
	<nvpair id="hosts" name="pcmk_host_list" value="n1,n2"/></instance_attributes></primitive>
END
for property in stonith-enabled fencing-enabled; do
	on 1 crm_attribute -n $property -v false
	check_refusal 1 "$property is off" cmirrorctl setup cluster.plan
	on 1 crm_attribute -n $property -D
done

echo "== [$SECONDS s] setup"
before=$(theirs)
on 1 cmirrorctl setup cluster.plan
diff <(echo "$before") <(theirs) || die "setup has changed corosync, the DLM or Pacemaker"
on 1 lvcreate -y -L 8M -n data vg
check_active vg/data '1 2'
wait_sync vg/data
setup_changes_nothing 1
nobody_fenced

echo "== [$SECONDS s] their corosync has no key, which is accepted once for all nodes"
verdict_is() { # verdict_is NODE 'VERDICT RISK'
	on "$1" cmirrorctl doctor --json | jq -r '.findings[] | select(.check == "corosync") |
		"\(.kind) \(.verdict) \(.risk)"' | has -x "no-authentication $2"
}
verdict_is 2 'warning open'
check_refusal 1 'no present risk' cmirrorctl accept-risk softdog
on 1 cmirrorctl accept-risk no-authentication
wait_for 30 "the acceptance" verdict_is 2 'ok accepted'
on 2 cmirrorctl accept-risk --delete no-authentication
wait_for 30 "the warning" verdict_is 1 'warning open'

echo "== [$SECONDS s] the DLM fences through Pacemaker"
crash 2
wait_for 100 "fencing of node 2" fenced 2
wait_for 100 "the DLM's recovery" on 1 'sleep 1; dlm_tool status | grep "^node 2 .* fence [1-9]"'
on 1 dd if=/dev/zero of=/dev/vg/data bs=1M count=8 oflag=direct status=none
