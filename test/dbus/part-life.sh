# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Start, privileges and end; cmirrord, the reader and the bus fail.
. "$CM_TOP_SRCDIR/test/dbus/lib.sh"
refused() { # refused WHAT PATTERN COMMAND...
	local out
	out=$(timeout $((20 * RIG_SLOW)) "${@:3}" 2>&1)
	is "$1: exit status, lines" "$? $(wc -l <<< "$out")" '1 1'
	like "$1" "$out" "^cmirror-dbusd: $2"
}
refused 'no bus' 'no system bus: ' "$dbusd"
refused 'not root' 'must be started by root' setpriv --reuid 65534 "$dbusd"
grep -v ^cmirror: /etc/passwd > passwd
refused 'no user' 'there is no user cmirror: run systemd-sysusers' \
	unshare -m sh -c "mount --bind passwd /etc/passwd && exec $dbusd"
mv /usr/share/dbus-1/system.d/$NAME.conf .
bus_start
refused 'no policy' "the system bus refused the name .*: install $NAME.conf" "$dbusd" -f
mv $NAME.conf /usr/share/dbus-1/system.d
sed "s|^Exec=|&$dest|" "$(installed $NAME.service)" \
	> /usr/share/dbus-1/system-services/$NAME.service
busctl call org.freedesktop.DBus / org.freedesktop.DBus ReloadConfig

is 'the first call starts it, and is answered' \
	"$(as 65534 busctl get-property $NAME $top/Manager $NAME.Manager State 2>&1)" \
	's "not-running"'
refused 'a second one' 'another cmirror-dbusd has the name' "$dbusd"
kill "$(bus_tells GetConnectionUnixProcessID $NAME)"
soon 'none of them has left a process' eval '! pgrep ^cmirror-'

report
service_start
ids=$(id -u cmirror) none=0000000000000000
is 'on the bus it is user cmirror' "$(status_of $service_pid '\(Uid\|Groups\)')" \
	"$ids $ids $ids $ids"
is 'and its group' "$(status_of $service_pid Gid | tr ' ' '\n' | uniq)" "$(id -g cmirror)"
is 'without capabilities, for good' "$(status_of $service_pid '\(CapPrm\|CapEff\|NoNewPrivs\)')" \
	"$none $none 1"
admin=0000000000200000
kill -STOP $service_pid	# so that the reader is not at work
sleep 1
is 'the reader has one' "$(status_of "$reader_pid" '\(CapPrm\|CapBnd\|NoNewPrivs\)')" \
	"$admin $admin 1"
is 'and no socket but that to the other' "$(find "/proc/$reader_pid/fd" -lname 'socket:*')" \
	"/proc/$reader_pid/fd/3"
kill -CONT $service_pid
like 'without cmirrord nobody knows which mirrors there are' \
	"$(call 0 $top/Manager .Manager.LookUpByLvmId vg/data)" 'Unavailable: cmirrord is not'
like 'without clvmd the cluster view says so, to any user' \
	"$(call 65534 $top/Manager .Manager.GetClusterView)" '"critical".*clvmd is not running'
client listen > heard &
within 10 grep -q State=not-running heard
fake_start
soon 'all that a new cmirrord tells is news' grep -q ^LegFailed heard

report 's/region_count=3000/region_count=0/'
soon 'cmirrord talks nonsense' shows 'Manager State=error'
report
soon 'and sense' shows "$data InSync=true"

kill -STOP $fake_pid
like 'it is silent: an action' "$(call 0 $mirror .Mirror.PauseResync '{}')" 'Timeout|Unavailable'
soon 'that is said' shows 'Manager State=silent'
is 'and nothing else' "$(client tree | grep -vE '=(|0|false|\[\])$' | cut -d = -f 1 | xargs)" \
	'Manager Version Manager State Manager StateReason'
report 's/event_last=1/event_last=2/' 'event=2\nkind=node-lost\nnodeid=1\n'
kill -CONT $fake_pid
soon 'what has happened meanwhile is signalled' grep -q ^NodeLost heard

kill -KILL $bus_pid
soon 'the bus dies' grep -q 'has closed the connection: trying again' service.log
bus_start
soon 'it is on the next one' shows "$data InSync=true"
kill -KILL "$reader_pid"
soon 'it ends with its reader' has_ended $service_pid
wait $service_pid
is 'as a failure' "$? $(grep -c 'the reader has died: Killed' service.log)" '1 1'
service_start
kill -KILL $service_pid
soon 'and the reader with it' has_ended "$reader_pid"
service_start
kill $service_pid
wait $service_pid
is 'SIGTERM' $? 0
tap_done
