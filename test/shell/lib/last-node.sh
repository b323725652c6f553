# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# A shutdown, node by node and without systemd.

left_cleanly() {
	on "$1" clvmd --deactivate-all
	on "$1" "for daemon in clvmd csnapd cmirrord; do
		[ ! -e /run/\$daemon.pid ] || kill \$(cat /run/\$daemon.pid)
		while [ -e /run/\$daemon.pid ]; do sleep 0.1; done
	done"
}
no_quorum() { on 3 cmirrorctl dump | has '^quorate=0'; }

# Node 3 remains.
others_shut_down() {
	left_cleanly 1
	left_cleanly 2
	crash 1
	crash 2
	wait_for 40 "loss of quorum on node 3" no_quorum
}
