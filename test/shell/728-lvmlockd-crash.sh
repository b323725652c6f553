#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After a crash of lvmlockd, an active LV keeps its lock, and the advised reboot is a clean one.
# long
# subjects: systemd
# rig: pair --systemd
. "$RIG_SRC/test/shell/lib/words.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

on 1 systemctl start cmirror-active
on 1 lvcreate -qq -y -m1 -aey -L 4M -n data vg
word_fill data old 4
on 1 'kill -KILL "$(< /run/lvmlockd.pid)"'
on 1 'cmirrorctl doctor || :' | has 'reboot the node'
on 1 /usr/local/libexec/cmirror/leave-lockspaces
fails on 2 lvchange -aey vg/data
on 1 'systemctl start lvmlockd; vgchange --lock-start; cmirrorctl doctor || :' |
	has 'reboot the node'
shut_down 1
journal 1 | fails has 'timed out'
on 2 lvchange -aey vg/data
word_check vg/data old 4 2
on 2 lvchange -an vg/data
boot 1

echo "== a healthy lvmlockd keeps its lockspaces"
on 2 '/usr/local/libexec/cmirror/leave-lockspaces && ls -d /sys/kernel/dlm/lvm_{vg,global}'
nobody_fenced

echo "== dlm_controld outlives a stop of its unit"
is_reported() { on 2 'cmirrorctl health --cluster || :' | has 'dlm.service has failed'; }
fails is_reported
on 2 'mkdir -p /run/systemd/system/dlm.service.d &&
	printf "[Service]\nTimeoutStopSec=1\n" > /run/systemd/system/dlm.service.d/short.conf &&
	systemctl daemon-reload && systemctl stop cmirror-stop-check && systemctl stop dlm
	systemctl is-failed dlm'
wait_for 20 'the warning' is_reported
