#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The first snapshot needs a new lockspace. Its suspended origin must not wait for udev.
# The removal of the last one succeeds although udev delays one node.
# long
# subjects: changes snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"

# udev_delay MATCH SECONDS
udev_delay() {
	on 2 "mkdir -p /run/udev/rules.d
		echo '$1, PROGRAM=\"/bin/sleep $2\"' > /run/udev/rules.d/10-slow.rules
		udevadm control --reload"
}

on 1 lvcreate -qq -y -m1 -L4M -n data vg
wait_sync vg/data
pid=$(on 2 cat /run/csnapd.pid)
fails on 2 test -e /sys/kernel/dlm/csnapd
udev_delay 'ACTION=="add", KERNEL=="dlm_csnapd"' 170
on 1 lvcreate -s -l1 -n snap vg/data
wait_for 20 'the delayed event' on 2 "pkill -xf '/bin/sleep 170'"
on 2 "grep -q csnapd /proc/$pid/cmdline && cmp /dev/vg/data /dev/vg/snap"

udev_delay 'KERNEL=="dm-*"' 40
bg 1 remove lvremove -y vg/snap
wait_for 60 'the resume on node 1' on 1 '! dmsetup ls | grep vg-data-real'
on 2 "pkill -STOP -f 'clvmd --[w]orker change' && sleep 20 &&
	pkill -CONT -f 'clvmd --[w]orker change'"
bg_wait remove 60
on 2 'rm /run/udev/rules.d/10-slow.rules && udevadm control --reload
	pkill -xf "/bin/sleep 40"; udevadm settle'
on 1 lvremove -y vg/data
