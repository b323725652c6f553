#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The packages of the cluster's daemons are reinstalled under writers, and their restarts are
# deferred. A node that boots at once after a crash waits until it can rejoin. The token is long, so
# that even a slow boot ends before the other node has noticed the crash.
# long
# subjects: releases systemd
# rig: bare --systemd --packages --nodes 2 --two-node --token 60000 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

same() { [ "$1" = "$2" ] || die "$3: '$1', expected '$2'"; }
daemons() { on "$1" pidof corosync dlm_controld lvmlockd; }
pending_is() {
	same "$(on 1 'cmirrorctl cluster --json || :' |
		jq '[.problems[] | select(.kind == "restart-pending") | .nodes[]] | length')" \
		"$1" 'pending restarts'
}

mkdir "$RIG_DIR/debs"
env -C "$RIG_DIR/debs" dpkg-repack --deb-option=-Znone lvm2 lvm2-lockd corosync dlm-controld
packages_up
mirror data 16M
wait_sync vg/data
writers_start /dev/vg/data 3000 256 20
for n in 1 2; do
	echo "== node $n is upgraded"
	before=$(daemons $n)
	ours=
	if [ $n = 2 ]; then	# as from a release without the hook
		on $n rm /etc/dpkg/dpkg.cfg.d/cmirror
		ours=$(deb cmirror)
	fi
	bg $n dpkg "dpkg --no-triggers --force-confold -i /host/debs/*.deb $ours"
	bg_wait dpkg 300
	same "$(daemons $n)" "$before" 'the daemons'
	same "$(on $n systemctl show -P RefuseManualStop corosync)" no 'the refusal afterwards'
	on $n lvextend -qq -L+4M vg/data
	wait_for 30 'the warnings' pending_is $((3 * n))
done
on_all pkill -TERM -x verify
writers_wait 60 | grep '^#'
for n in 1 2; do writers_check $n /dev/vg/data; done
nobody_fenced

echo "== a reboot ends the warning, and needs no wait"
shut_down 2
boot 2
units_active 2 cmirror-active
wait_for 30 'the end of the warnings' pending_is 3
journal 2 | fails has 'until the other nodes'
nobody_fenced

echo "== a crash, and a boot before node 1 has noticed it"
keep_root 2
fence_mode fail
crash 2
boot 2
journal 2 | has 'until the other nodes'
units_active 2 cmirror-active
fence_mode ok
on 2 lvextend -qq -L+4M vg/data
wait_sync vg/data
check_legs vg/data
