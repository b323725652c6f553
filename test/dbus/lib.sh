# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For test/dbus/part-*.sh. Each is the first process of namespaces of its own (test/build/dbus.sh):
# the machine's own configuration of the system bus with our files as they are installed in $1, a
# user cmirror, an empty /run. All that it starts ends with it.
set -u
export LC_ALL=C ASAN_OPTIONS=detect_leaks=0:quarantine_size_mb=1
unset DBUS_SYSTEM_BUS_ADDRESS NOTIFY_SOCKET
here=$CM_TOP_SRCDIR/test/dbus
. "$CM_TOP_SRCDIR/test/lib/tap.sh"
dest=$1
NAME=org.cmirror.ClusterMirror1 top=/org/cmirror/ClusterMirror1
data=Mirror/LVM_2ddata
mirror=$top/$data
fake=/run/fake

installed() { find "$dest" -type f -name "$1"; }
dbusd=$(installed cmirror-dbusd)

# cover FOLDER FILE...: it has only these.
cover() {
	local new
	new=$(mktemp -d -p /run) && chmod 755 "$new" && { [ $# = 1 ] || cp "${@:2}" "$new"; } &&
		mount --bind "$new" "$1"
}

box_make() {
	mount -t tmpfs -o mode=755 none /run && mkdir -p /run/{dbus,root/etc,fake} &&
		cp /etc/{passwd,group} /run/root/etc &&
		systemd-sysusers --root=/run/root - < "$(installed cmirror-dbusd.conf)" &&
		mount --bind {/run/root,}/etc/passwd && mount --bind {/run/root,}/etc/group &&
		cover /usr/share/dbus-1/system.d "$(installed $NAME.conf)" \
			/usr/share/dbus-1/system.d/org.freedesktop.PolicyKit1.conf &&
		cover /usr/share/dbus-1/system-services &&
		cover /usr/share/polkit-1/actions "$(installed $NAME.policy)" &&
		cover /etc/polkit-1/rules.d
}
out=$(box_make 2>&1) || { echo "Bail out! no place for a bus of our own: $out"; exit 1; }
# What bash says of the killed is no news; the logs are, after a failure.
exec 2> /run/shell.log
trap '[ $? = 0 ] || tail -n 10 /run/*.log | cut -c -200' EXIT
cd /run || exit 1

# Not $SECONDS, which follows steps of the wall clock, while the service's timers do not.
uptime_s() { echo $(($(now_ms) / 1000)); }

# within SECONDS COMMAND...: until it succeeds.
within() {
	local end=$(($(uptime_s) + $1 * RIG_SLOW))
	until "${@:2}"; do
		[ "$(uptime_s)" -le $end ] || return 1
		sleep 0.2
	done
}
soon() { ok "$1" within 10 "${@:2}"; }
has_ended() { ! grep -qs '^State:.[^Z]' "/proc/$1/status"; }
status_of() { sed -n "s/^$2:\t *//p" "/proc/$1/status" | xargs; }

client() { "$dest/client" "$@"; }
as() { setpriv --reuid "$1" --regid 65534 --clear-groups "${@:2}"; }

bus_start() {
	rm -f /run/dbus/system_bus_socket
	dbus-daemon --system --nofork --nopidfile --nosyslog 2>> bus.log &
	bus_pid=$!
	within 10 test -S /run/dbus/system_bus_socket
}
# Not busctl status: that fails where there are no control groups.
bus_tells() {
	busctl call org.freedesktop.DBus / org.freedesktop.DBus "$1" s "$2" | xargs | cut -c 3-
}
has_owner() { [ "$(bus_tells NameHasOwner "$1")" = true ]; }

service_start() {
	"$dbusd" -f --socket $fake/socket 2>> service.log &
	service_pid=$!
	within 15 has_owner $NAME || { echo "Bail out! $(cat service.log bus.log)"; exit 1; }
	reader_pid=$(pgrep -o -P $service_pid)
}

fake_start() {
	rm -f $fake/socket
	"$here/fake-cmirrord" $fake &
	fake_pid=$!
	within 10 test -S $fake/socket
}
asked() { grep -c "$1" $fake/asked; }

# report [SED-SCRIPT [MORE]]: what cmirrord says from now on: data/report, changed, and MORE.
report() {
	{ sed -e "${1-}" "$here/data/report"; printf '%b' "${2-}"; } > $fake/new
	mv $fake/new $fake/report
}

all_start() { report "$@" && fake_start && bus_start && service_start; }

# shows LINE: of "client tree".
shows() { client tree | grep -qxF "$1"; }

# call USER PATH INTERFACE.METHOD ARGUMENT...: what gdbus says; our own interfaces begin with a dot.
call() {
	as "$1" gdbus call --system --dest $NAME --object-path "$2" --method "${3/#./$NAME.}" \
		"${@:4}" 2>&1
}
