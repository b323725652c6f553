#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A shutdown waits for the users of shared LVs, and never leaves the other node waiting.
# long
# subjects: snapshots systemd
# rig: pair --systemd --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

on 1 lvcreate -qq -y -m1 --mirrorlog disk -L8M -n data vg
wait_sync vg/data
units_active 2 cmirror-active

echo "== lvm2-monitor, while /sbin/lvm is not diverted"
on 2 systemctl restart lvm2-monitor
journal 2 | fails has 'Monitoring mirror'

echo "== daemons restart during the activation"
on 2 "systemctl stop cmirror-active && kill -STOP \$(cat /run/cmirrord.pid)"
on 2 systemctl --no-block start cmirror-active
wait_for 30 "the activation" on 2 pgrep -f '^clvmd --worker activate'
on 2 "kill -KILL \$(cat /run/clvmd.pid /run/cmirrord.pid)"
units_active 2 cmirror-active
check_active vg/data 2

echo "== a slow service, a stray process, idle users of each kind, and stopped daemons"
on 2 'set -e
	lvcreate -qq -y -L4M -n plain vg
	lvcreate -qq -y -m1 -aey -L4M -n disk vg
	dmsetup create disk1 -u part1-disk --table "0 2048 linear /dev/vg/disk 0"
	losetup -f /dev/vg/disk
	lvcreate -qq -y -L8M -V8M -T vg/pool -n thin
	mkswap -q /dev/vg/thin && swapon /dev/vg/thin
	lvchange -aey vg/data
	mkfs.ext4 -q /dev/vg/data
	lvcreate -qq -s -L4M -n snap vg/data
	mount /dev/vg/data /mnt
	mkdir "/mnt/a b" /srv/image && mount -t tmpfs none "/mnt/a b"
	mkfs.ext4 -q /mnt/image 1M && mount /mnt/image /srv/image
	systemd-run -p KillMode=process sh -c "cd /mnt; sleep 999 < /dev/vg/disk &"
	echo "sleep 25; echo last | dd of=/mnt/file conv=fsync" > /run/stop
	systemd-run -p RequiresMountsFor=/mnt -p "ExecStop=/bin/sh /run/stop" \
		sh -c "exec sleep 999 < /dev/vg/plain"
	systemctl stop clvmd csnapd cmirrord'
shut_down 2
nobody_fenced
on 1 'lvchange -aey vg/data && debugfs -R "cat file" /dev/vg/data' | has -x last
on 1 lvremove -qq -y vg/snap vg/disk vg/plain vg/pool
boot 2

echo "== a lockspace stays in use"
units_active 2 cmirror-active
on_all dlm_tool join busy
shut_down 2
wait_for 60 "the fencing" fenced 2
journal 2 | has 'must be fenced'
on 1 'timeout $((60 * RIG_SLOW)) dlm_tool leave busy && timeout $((60 * RIG_SLOW)) lvs vg'
