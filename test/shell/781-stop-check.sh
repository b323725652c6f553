#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# systemctl cannot stop or restart the lock daemons under a shared LV that would stay active, and
# the refusal stops nothing else. Users that stop with corosync, and a shutdown, are no obstacle.
# long
# subjects: systemd
# rig: pair --systemd --script-time 900
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
units=(corosync dlm lvmlockd lvmlocks cmirrord csnapd clvmd cmirror-active)

invocations() { on 2 systemctl show --value -p InvocationID,ActiveState "${units[@]}"; }
# is_refused VERB UNIT LV
is_refused() {
	local before
	before=$(invocations)
	check_refusal 2 canceled systemctl "$1" "$2"
	units_active 2 cmirror-stop-check
	[ "$(invocations)" = "$before" ] || die "systemctl $1 $2 has stopped a unit"
	journal 2 | has "$2 is not stopped, because $3 would lose"
}
user_start() { # user_start PROPERTY...
	on 2 systemd-run -q --unit user -p StandardInput=file:/dev/vg/data "${@/#/-p}" sleep 900
}

mirror data 4M -qq
units_active 2 cmirror-active cmirror-stop-check
wait_sync vg/data

echo "== an active mirror needs its locks"
for unit in lvmlockd lvmlocks dlm; do is_refused restart $unit vg/data; done

echo "== also when one command follows the other at once"
before=$(invocations)
on 2 'for verb in restart restart stop stop restart; do
	if systemctl $verb lvmlockd; then exit 1; fi; done'
units_active 2 cmirror-stop-check
[ "$(invocations)" = "$before" ] || die "a repeated command has stopped a unit"

echo "== an open one needs corosync"
user_start
for verb in restart stop; do is_refused $verb corosync vg/data; done
on 2 systemctl stop user

echo "== so does an LV of plain LVM"
on 2 lvcreate -qq -y -L4M -n plain vg
is_refused restart corosync vg/plain
on 2 lvremove -qq -y vg/plain

echo "== a user that stops with corosync, as Pacemaker does, is awaited"
user_start Requires=corosync.service After=corosync.service 'ExecStop=/bin/sleep 8' \
	'ExecStopPost=/bin/touch /run/user-stopped'
on 2 'systemctl stop corosync && test -e /run/user-stopped'
check_inactive vg/data 2

echo "== the advised start of clvmd brings back what has stopped with it"
on 2 'systemctl start corosync && systemctl start clvmd'
units_active 2 cmirror-active cmirror-stop-check
check_active vg/data 2

echo "== lockspaces that were started by hand do not hold up its stop"
on 2 'lvchange -aln vg/data && systemctl stop lvmlocks && vgchange --lockstart vg'
on 2 timeout $((60 * RIG_SLOW)) systemctl stop corosync
on 2 systemctl start corosync dlm lvmlocks clvmd
units_active 2 cmirror-active cmirror-stop-check
check_active vg/data 2

echo "== corosync restarts under a mirror that is not open"
on 2 systemctl restart corosync
units_active 2 cmirror-active cmirror-stop-check
check_active vg/data 2

echo "== a shutdown is not refused"
user_start
shut_down 2
went_down_well 2
nobody_fenced
