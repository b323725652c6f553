#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# scripts/units/autostart.in with a fake LVM and systemd: a late VG revives a failed
# lvmlocks.service, which then starts no other VG. The boot undoes no deactivation.
set -u
: "${CM_TOP_SRCDIR:=$(cd "$(dirname "$0")/../.." && pwd)}"
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
units=$CM_TOP_SRCDIR/scripts/units
dir=$(mktemp -d) || exit 1
trap 'rm -rf "$dir"' EXIT
cd "$dir" && mkdir bin run dlm visible || exit 1

places() {
	sed "s#@\(sbin\|helper\)dir@#$dir/bin#; s#@CM_RUN_DIR@#$dir/run#; s#/sys/kernel/dlm#dlm#
		s#/sbin/lvm ##" "$1"
}
fake() { printf '#!/bin/sh\n%s\n' "$2" > "bin/$1"; }
places "$units/autostart.in" > bin/autostart
fake clvmd 'printf "vg %s\n" late later stopped'
# shellcheck disable=SC2016 # for the fake to expand
fake systemctl 'case $2 in is-failed) [ -e failed ] ;; start) : > queued ;; esac'
# shellcheck disable=SC2016 # likewise
fake vgchange '[ ! -e broken ] || exit 5
	for vg in ${4-$(ls visible)}; do [ -e "visible/$vg" ] && mkdir -p "dlm/lvm_$vg"; done'
chmod +x bin/*
PATH=$dir/bin:$PATH

# As systemd would, with the command of the drop-in or else with that of LVM's unit.
unit_start() {
	local command
	command=$(places "$units/lvmlocks.conf.in" | sed -n 's/^ExecStart=//p' | tail -n 1)
	rm -f queued failed
	# shellcheck disable=SC2086 # words
	if ${command:-vgchange --lock-start --lock-opt auto}; then
		autostart locks-started
	else
		SERVICE_RESULT=exit-code autostart locks-stopped
		: > failed
	fi
}
unit_stop() { rm -rf dlm/* && SERVICE_RESULT=success autostart locks-stopped; }
names() { find "$1" -mindepth 1 -printf '%f\n' | sort | xargs; }

touch broken visible/stopped
unit_start
is 'after a failure, all known VGs are pending' "$(names run/autostart)" 'late later stopped'
rm broken run/autostart/stopped		# as vgchange --lock-stop does

touch visible/late
ok 'a late VG starts' autostart resume late
ok 'and asks for the unit' test -e queued
unit_start
ok 'which becomes active' test ! -e failed
is 'without starting the stopped VG' "$(names dlm)" lvm_late
is 'now or later' "$(names run/autostart)" later

unit_stop
unit_start
is 'a restart by the administrator starts all' "$(names dlm)" 'lvm_late lvm_stopped'

# The unit's job is canceled before it runs, and the lockspaces are stopped.
touch failed visible/later
autostart resume later
rm -rf dlm/*
unit_start
is 'so does a start after a canceled one' "$(names dlm)" 'lvm_late lvm_later lvm_stopped'
# While the first VG is activated, an administrator deactivates a mirror of the second.
# shellcheck disable=SC2016 # for the fake to expand
fake lvs 'for vg; do :; done; echo "$vg 1 lv"'
# shellcheck disable=SC2016 # likewise
fake lvchange 'echo "$2" >> activated; echo "exclude LVM-${2%/*}1" >> "run/autostart/${2%/*}"
	[ "$2" != late/lv ] || echo exclude LVM-later1 >> run/autostart/later'
fake findmnt :
chmod +x bin/*
autostart request
ok 'the mirrors are activated' autostart mirrors
is 'but not one that was deactivated meanwhile' "$(xargs < activated)" 'late/lv stopped/lv'
tap_done
