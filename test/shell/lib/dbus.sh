# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-dbusd on the system bus of nodes. Sourced after aux.sh. test/dbus/client.c says what its
# lines look like; here the path of a mirror is written M, and that of a job Job.
NAME=org.cmirror.ClusterMirror1 TOP=/org/cmirror/ClusterMirror1
"$RIG_SRC/test/dbus/build-client" "$RIG_DIR/bin/dbus-client"

# dbus_up N: bus and service, and a subscriber whose lines are log/bg-heardN.
dbus_up() {
	on "$1" 'systemd-sysusers cmirror-dbusd.conf 2> /dev/null; mkdir -p /run/dbus
		rm -f /run/dbus/pid; dbus-daemon --system && cmirror-dbusd'
	dbus_listen "$1"
}
dbus_listen() {
	[ ! -e "$RIG_DIR/bg/heard$1.pid" ] || bg_wait "heard$1" 10 > /dev/null || :
	bg "$1" "heard$1" /host/bin/dbus-client listen
	wait_for 20 "a subscriber on node $1" grep -q 'Manager State=' "$RIG_DIR/log/bg-heard$1"
	dbus_seen[$1]=0
}
dbus_down() {
	local n
	on_all 'for p in cmirror-dbusd dbus-client polkitd dbus-daemon; do pkill -x $p; done; :'
	for n in $(rig_ids); do
		[ ! -e "$RIG_DIR/bg/heard$n.pid" ] || bg_wait "heard$n" 10 > /dev/null || :
	done
}

dbus_owner() {
	on "$1" busctl call org.freedesktop.DBus / org.freedesktop.DBus GetNameOwner s "$2"
}
dbus_short() { sed -E 's|Mirror/LVM_2d[A-Za-z0-9]+|M|g; s|Job/[0-9]+|Job|g'; }
dbus_tree() { on "$1" /host/bin/dbus-client tree; }
dbus_shows() { dbus_tree "$1" | dbus_short | has -xE "$2"; }

# dbus_mirror N VG/LV: its path.
dbus_mirror() {
	on "$1" busctl call $NAME $TOP/Manager $NAME.Manager LookUpByLvmId s "$2" |
		grep -o '/org[^"]*'
}

# dbus_call N PATH METHOD SIGNATURE [ARGUMENT]: an action, without options.
dbus_call() { on "$1" busctl call $NAME "$2" $NAME.Mirror "$3" "${4-}a{sv}" "${@:5}" 0; }

# dbus_signals N: our own since dbus_forget, without their times.
dbus_signals() {
	tail -n +$((dbus_seen[$1] + 1)) "$RIG_DIR/log/bg-heard$1" | dbus_short |
		sed -nE 's/ [0-9]{16}$//; s/ Manager / /; s/ $//; /^(L|N|R|C)/p'
}
dbus_forget() { dbus_seen[$1]=$(wc -l < "$RIG_DIR/log/bg-heard$1"); }

# dbus_agrees N: what the signals have told is what is there.
dbus_agrees() {
	diff <("$RIG_SRC/test/dbus/replay" "$RIG_DIR/log/bg-heard$1") \
		<(dbus_tree "$1" | LC_ALL=C sort)
}
