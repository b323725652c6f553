# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Checks that an alarm appears in every status interface. Source this first.
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"

# alarms_are NODE LIST: the node has exactly these alarms, as "VG/LV:KIND ...".
alarms_are() { ctl_is "$1" "[\$all.alarms[] | .lv + \":\" + .kind] | join(\" \")" "$2"; }
alarms_wait() { wait_for 30 "the alarms '$2' on node $1" alarms_are "$@"; }

# alarm_is_shown NODE VG/LV KIND PATTERN: needs dbus_up NODE.
alarm_is_shown() {
	ctl_says "$1" 0 "WARNING: $2: $4" status
	ctl_says "$1" 0 "WARNING: $2: $4" status "/dev/$2"
	ctl_says "$1" 0 "^cmirror_alarm.lv=\"$2\",kind=\"$3\". 1" stats --openmetrics
	ctl_says "$1" 1 "problem.*$2: $4" doctor
	wait_for 20 "the alarm on D-Bus" dbus_shows "$1" "Manager Alarms=.*$2 $3 $4.*"
}
