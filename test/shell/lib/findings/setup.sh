# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for the setup of the nodes. Both have the module.
dlm_conf=/etc/dlm/dlm.conf

# shellcheck disable=SC2154 # of the scenario that runs
notice_ended() { view_wait 1 ".notices | any(.kind == \"$kind\" and (.accepted | not))" false; }

finding_fencing_missing() {
	on 2 mount --bind /dev/null /host/rig/node/fence
	raised 'fence agent /host/rig/node/fence is not installed'
	advises 'install it'
	on 2 umount /host/rig/node/fence
	ended
}

finding_fencing_outdated() {
	on 2 "cp $dlm_conf /tmp/ && sed -i '1i plock_debug=0' $dlm_conf && dlm_tool reload_config"
	view_wait 1 'verdict, (.notices | any(.kind | startswith("fencing")))' 'ok false'
	on 2 sed -i '/^fence_all/s/$/ password=secret/' $dlm_conf
	raised 'other fence devices for n1 than dlm_controld has loaded'
	on_all 'cmirrorctl cluster --json; cmirrorctl doctor' | fails has secret
	advises 'only when it starts'
	on 2 cp /tmp/dlm.conf $dlm_conf
	ended
}

# As if clvmd had first started after the change.
finding_fencing_unverified() {
	on 2 "touch $dlm_conf && rm /run/cmirror/fence-devices"
	raised 'dlm.conf is newer than dlm_controld'
	follow 1 'cmirrorctl accept-risk'
	notice_ended
	on 2 cmirrorctl doctor | has '^ok *fencing *accepted: '
	ended
}

# These two need a cluster without two_node.
finding_vote_missing() {
	on 1 corosync-quorumtool -e 3
	raised '2 of 3 votes'
	follow 1 corosync-quorumtool 's/$/ 2/'
	ended
}

finding_quorum_rules() {
	raised 'the other has no quorum'
	advises 'set quorum.two_node: 1'
	on_all sed -i 's/two_node: 0/two_node: 1/' /etc/corosync/corosync.conf
	on 1 corosync-cfgtool -R
	notice_ended
	ended
}

# client_switch NODE CLIENT: cmirror.conf keeps no trace of it.
client_switch() {
	on "$1" lvchange -aln vg/data
	conf_set "$1" "client = \"$2\""
	daemon_end "$1" TERM cmirrord
	on "$1" cmirrord
	wait_for 30 "vg/data on node $1" on "$1" lvchange -aly vg/data
	conf_set "$1"
}

finding_module_missing() {
	client_switch 2 connector
	raised 'n2: cmirrord runs without the kernel module'
	advises 'install cmirror-dkms .* or set client = "connector"'
	conf_set 2 'client = "connector"'
	view_wait 1 verdict ok
	conf_set 2
	view_wait 1 verdict 'warning module-missing'
	on 2 cmirrorctl accept-risk module-missing
	view_wait 1 'verdict, .accepted_risks' 'ok module-missing:2'
	on 1 cmirrorctl health --cluster | has '^ACCEPTED: n2: '
	check_refusal 1 'no present risk' cmirrorctl accept-risk port-blocked
	on 1 cmirrorctl accept-risk --delete module-missing
	view_wait 1 verdict 'warning module-missing'
	client_switch 2 auto
	ended
}

finding_port_blocked() {
	local n
	trap 'nft flush table bridge wall' EXIT
	nft 'table bridge wall { chain forward {
		type filter hook forward priority 0; tcp dport 21064 drop; }; }'
	for n in 1 2; do bg $n locks$n lvs vg; done
	raised 'the DLM cannot reach n[12] on TCP port 21064'
	advises 'open that port'
	nft flush table bridge wall
	for n in 1 2; do bg_wait locks$n 120; done
	ended
}

finding_settings_conflict() {
	conf_set 2 'proxy_witness = 1'
	raised 'proxy_witness is 0 on n1, and 1 on n2'
	advises 'make proxy_witness the same'
	conf_set 2
	ended
	on 2 "sed -i 's/use_lvmlockd = 1/use_lvmlockd = 0/' /etc/lvm/lvm.conf"
	raised 'use_lvmlockd is 1 on n1, and 0 on n2'
	on 2 "sed -i 's/use_lvmlockd = 0/use_lvmlockd = 1/' /etc/lvm/lvm.conf"
	ended
}

finding_settings_differ() {
	on 2 sed -i 's/token: .*/&0/' /etc/corosync/corosync.conf
	raised 'token is [0-9]+ on n1, and [0-9]+ on n2'
	advises 'make token the same'
	on 2 sed -i '/token: /s/0$//' /etc/corosync/corosync.conf
	notice_ended
	ended
}

# These two need systemd.
finding_boot_incomplete() {
	on 2 systemctl -q disable --no-reload lvmlocks
	raised 'not enabled: lvmlocks.service'
	follow 2 systemctl
	ended
	on 2 'mkdir /run/corosync-qdevice
		SYSTEMCTL_SKIP_SYSV=1 systemctl -q disable --no-reload corosync-qdevice'
	raised 'not enabled: corosync-qdevice.service'
	on 2 rmdir /run/corosync-qdevice
	ended
}

finding_boot_manual() {
	on 2 'SYSTEMCTL_SKIP_SYSV=1 systemctl -q disable --no-reload corosync dlm'
	raised 'not enabled: corosync.service dlm.service'
	follow 2 systemctl
	notice_ended
	ended
}
