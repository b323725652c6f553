#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After a crash of lvmlockd, an active LV keeps its lock, and the advised reboot is a clean one.
# long
# packaged kernel
# rig: --systemd --nodes 2 --two-node --token 15000 --module all
. "$RIG_SRC/test/shell/lib/words.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

on 1 systemctl start cmirror-active
on 1 lvcreate -qq -y -m1 -aey -L 4M -n data vg
word_fill data old 4
on 1 'kill -KILL "$(< /run/lvmlockd.pid)"'
on 1 'cmirrorctl doctor || :' | has 'reboot this node'
on 1 /usr/local/libexec/cmirror/leave-lockspaces
fails on 2 lvchange -aey vg/data
on 1 'systemctl start lvmlockd; vgchange --lock-start; cmirrorctl doctor || :' |
	has 'reboot this node'
shut_down 1
journal 1 | fails has 'timed out'
on 2 lvchange -aey vg/data
word_check vg/data old 4 2
on 2 lvchange -an vg/data
boot 1

echo "== a healthy lvmlockd keeps its lockspaces"
on 2 '/usr/local/libexec/cmirror/leave-lockspaces && ls -d /sys/kernel/dlm/lvm_{vg,global}'
nobody_fenced
