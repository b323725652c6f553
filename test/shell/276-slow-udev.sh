#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The first snapshot needs a new lockspace. Its suspended origin must not wait for udev.
# long
# rig: --nodes 2 --two-node --module all
. "$RIG_SRC/test/shell/lib/aux.sh"

on 1 lvcreate -qq -y -m1 -L4M -n data vg
wait_sync vg/data
pid=$(on 2 cat /run/csnapd.pid)
fails on 2 test -e /sys/kernel/dlm/csnapd
on 2 "mkdir -p /run/udev/rules.d
	echo 'ACTION==\"add\", KERNEL==\"dlm_csnapd\", PROGRAM=\"/bin/sleep 170\"' \
		> /run/udev/rules.d/10-slow.rules
	udevadm control --reload"
on 1 lvcreate -s -l1 -n snap vg/data
wait_for 20 'the delayed event' on 2 "pkill -xf '/bin/sleep 170'"
on 2 "grep -q csnapd /proc/$pid/cmdline && cmp /dev/vg/data /dev/vg/snap"
on 2 'rm /run/udev/rules.d/10-slow.rules && udevadm control --reload'
on 1 lvremove -y vg/snap vg/data
