#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/heartbeat.md word for word, with the packages, systemd and the default times. Then a reboot.
# long
# subjects: heartbeat manual systemd
# rig: bare --systemd --packages --disks 6 --mem 700M --script-time 900
. "$RIG_SRC/test/shell/lib/heartbeat.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"

all_have_joined() { [ "$(on 1 cmirrorctl region status | grep -c 'active  n1 n2 n3$')" = 3 ]; }
scene_all_have_joined() { wait_for 20 "all nodes in all regions" all_have_joined; }
scene_is_reset() {
	wait_for 11 "the reset of node $1" node_gone "$1"
	wait_for 62 "its fencing" grep -q "n$1 failed and is fenced" "$RIG_DIR/log/syslog-1"
}

attach_hardware() { # attach_hardware NODES
	hb_map "$1"
	on_each "$1" "$hb_softdog
		dmsetup create array1 --table '0 500000 linear /dev/ubda 2048'"
}

[ "$RIG_IP" = 4 ] || { echo "o2cb knows IPv4 only"; exit 77; }
trap hb_cleanup EXIT
attach_hardware "1 2 3"
on_all "rm -f /var/lib/man-db/auto-update /etc/apt/sources.list{,.d/*} /var/lib/apt/lists/*_*
	cp $(deb cmirror-o2cb) /root && dpkg -i $(deb cmirror) > /dev/null"
typed_document "$RIG_SRC/doc/heartbeat.md"

echo "a shutdown is a clean leave, and the node joins again when its devices appear"
# A service that is slow to stop keeps the LV in use when the shutdown begins.
on 2 systemd-run -q -p WorkingDirectory=/mnt -p 'ExecStop=/bin/sleep 15' sleep infinity
shut_down 2
hb_shows 1 '^n2 2 left$'
on 1 touch /mnt/file
start 2
attach_hardware 2
wait_for 90 "the return of node 2" grep -q 'cluster alpha: n2 rebooted' "$RIG_DIR/log/syslog-1"
