# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Starts a cluster with a quorum device. Sourced first, by a test with "# rig: bare" that has its
# rig to itself. corosync-qnetd runs in the rig's namespaces, and ends with them.
qnetd_address=${RIG_NET}254

qdevice_votes() { on_all 'corosync-quorumtool -s | grep -q "^Total votes: *3"'; }

# Replaces the rig's function, so that rebooted nodes use the device too.
cluster_up() {
	local conf=/etc/corosync/corosync.conf count
	local net="net {\\nhost: $qnetd_address\\nalgorithm: ffsplit\\ntls: off\\n}"
	count=$(rig_live | wc -l)
	on_all "sed -i '/expected_votes/d
		s/two_node.*/device {\\nmodel: net\\nvotes: 1\\n$net\\n}/' $conf"
	on_all /host/rig/node/up "$count" corosync
	if [ "$RIG_SYSTEMD" = 1 ]; then
		on_all 'SYSTEMCTL_SKIP_SYSV=1 systemctl -q enable --now corosync-qdevice'
	else
		on_all 'mkdir -p /run/corosync-qdevice
			pidof -q corosync-qdevice || corosync-qdevice'
	fi
	on_all /host/rig/node/up "$count"
	wait_for 60 "the vote of the quorum device" qdevice_votes
}

ip addr add "$qnetd_address/24" dev br0
corosync-qnetd -f -4 -s off -l "$qnetd_address" \
	-S "lock_file=$RIG_DIR/qnetd.pid,local_socket_file=$RIG_DIR/qnetd.sock" \
	> "$RIG_DIR/log/qnetd" 2>&1 &
cluster_up
