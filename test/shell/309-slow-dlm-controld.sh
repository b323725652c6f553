#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A busy dlm_controld closes the connection to a failed node long before it stops the lockspaces.
# The kernel would lose a request in between, and panic when it is canceled.
# long
# breaks its node
# subjects: cluster
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"

# Node 2 takes over their locks, some of which the DLM has placed on node 1.
lvs=(a b c d e f)
for lv in "${lvs[@]}"; do on 1 lvcreate -qq -y -m1 -L4M -aly -n "$lv" vg; done
on 2 lvchange -qq -aly vg

pid=$(on 2 pgrep -ox dlm_controld)
bg 2 slow "exec strace -qq -p $pid -e rmdir -e inject=rmdir:delay_exit=5s:when=1"
wait_for 30 strace on 2 "grep -q 'TracerPid:.[1-9]' /proc/$pid/status"
crash_fenced 1
on 2 pkill -x strace
bg_wait slow || :	# it ends by the signal
has 'comms/1.*DELAYED' "$RIG_DIR/log/bg-slow" || die "dlm_controld was not delayed"
for lv in "${lvs[@]}"; do
	on 2 dd if=/dev/zero of="/dev/vg/$lv" bs=4k count=1 oflag=direct status=none
done
on 2 'lvchange -qq -an vg && lvchange -qq -ay vg && lvremove -qq -y vg'
# A request in the gap fails if the kernel knows the lock's master, and is lost if it does not.
fails has 'No buffer space' "$RIG_DIR/log/syslog-2"
