# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Signals: all that changes or happens, once, in order, and nothing else.
. "$CM_TOP_SRCDIR/test/dbus/lib.sh"
all_start
as 65534 "$dest/client" listen > heard &
as 65534 gdbus monitor --system --dest $NAME > gdbus.out &
as 65534 dbus-monitor --system type=signal,interface=$NAME.Manager > monitor.out 2> /dev/null &
within 10 grep -q State=running heard
within 10 grep -q 'is owned by' gdbus.out
within 10 grep -q NameAcquired monitor.out
seen=0 events=''

event() { events+="event=$1\nkind=$2\ntime_s=$((100 + $1))\nnodeid=$3\nuuid=${4-}\n\n"; }
signals() { sed -n 's/ $//; /^[A-Z]/p' heard | tail -n +$((seen + 1)); }
agrees() { [ "$("$here/replay" heard)" = "$(client tree | sort)" ]; }
# heard WHAT LINES: these have come since it was last called.
heard() {
	within 10 eval "signals | grep -qF '${2##*$'\n'}'"
	is "$1" "$(signals)" "$2"
	seen=$((seen + $(signals | wc -l)))
	soon "$1: the subscriber has all values" agrees
}
reports_pass() { within 10 eval "[ \$(asked ^report) -gt $(($(asked ^report) + $1)) ]"; }

reports_pass 2
is 'none of counters, nor of what was before the service' "$(signals)" ''

resync='s/in_sync_count=3000/in_sync_count=1000/; s/since_s=0/since_s=102/'
event 2 log-failed 2 LVM-data; event 3 leg-failed 1 LVM-data; event 4 node-lost 1
event 5 node-fenced 1; event 6 resync-started 0 LVM-data
report "$resync; s/event_last=1/event_last=6/; 0,/state=up/s//state=fenced/" "$events"
heard 'five things within a second' "InterfacesAdded Job/1
PropertiesChanged Manager
PropertiesChanged $data
PropertiesChanged Node/1
LogFailed Manager $data vg/data 2 two 102000000
LegFailed Manager $data vg/data 1 one 103000000
NodeLost Manager 1 one 104000000
NodeFenced Manager 1 one 105000000
ResyncStarted Manager $data vg/data 106000000"
like 'gdbus monitor' "$(cat gdbus.out)" \
	"^$top/Manager: $NAME.Manager.NodeLost \(uint32 1, 'one', uint64 104000000\)"
is 'dbus-monitor' "$(sed -n 's/.*Manager; member=//p' monitor.out | xargs)" \
	'LogFailed LegFailed NodeLost NodeFenced ResyncStarted'

event 7 resync-finished 0 LVM-data; event 8 resync-started 0 LVM-data
report "$resync; s/event_last=1/event_last=8/; /^peer=1/,/^\$/d" "$events"
heard 'one resync ends and the next begins; a node leaves' "InterfacesAdded Job/2
PropertiesChanged Manager
PropertiesChanged $data
ResyncFinished Manager $data vg/data 107000000
ResyncStarted Manager $data vg/data 108000000
Completed Job/1 true
InterfacesRemoved Job/1
InterfacesRemoved Node/1"

event 9 log-failed 2 LVM-data
report 's/event_last=1/event_last=9/; /^peer=1/,/^$/d; /^\(log\|member\)=/,/^$/d' "$events"
heard 'the mirror fails and is deactivated' "PropertiesChanged Manager
LogFailed Manager $data vg/data 2 two 109000000
Completed Job/2 false the mirror is not active here any more
InterfacesRemoved Job/2
InterfacesRemoved $data
InterfacesRemoved $data/Leg/0
InterfacesRemoved $data/Leg/1"

report "$resync; s/life=7/life=8/"
heard 'another cmirrord counts anew' "InterfacesAdded Job/3
InterfacesAdded $data
InterfacesAdded $data/Leg/0
InterfacesAdded $data/Leg/1
InterfacesAdded Node/1
PropertiesChanged Manager
LegFailed Manager $data vg/data 1 one 100000000"

# Each report differs from the one before, and a client asks for all it can.
report "$resync; s/life=7/life=8/; s/in_sync_count=1000/in_sync_count=COUNT/"
before=$(asked ^report) begin=$(uptime_s)
calls=$(as 65534 "$dest/client" flood 5)
changes=$(signals | grep -c "Changed $data") reports=$(($(asked ^report) - before))
most=$(($(uptime_s) - begin + 1))
ok "$calls calls are answered in $most s" test "$calls" -gt 100
ok "they cost $reports reports" test $reports -le $most
ok "and $changes changes are signalled" test "$changes" -ge 2 -a "$changes" -le $most
is 'of no other object' "$(signals | sort -u)" "PropertiesChanged Job/3
PropertiesChanged $data"
report "$resync; s/life=7/life=8/"
within 10 shows "$data InSyncRegions=1000"
within 10 agrees
seen=$((seen + $(signals | wc -l)))

# The second leg fails, and node 1 still lacks it.
legs='s/legs_gen=3/legs_gen=4/; s/legs_live=3/legs_live=1/; s/legs_current=3/legs_current=1'
legs+='\nlegs_since_s=0 103\nlegs_missed=0 2\nlegs_unreached_by=0 1/'
events=''
event 2 leg-failed 1 LVM-data; event 3 leg-changed 0 'LVM-data\nleg=1\ncondition=failed'
report "$resync; s/life=7/life=8/; s/event_last=1/event_last=3/; $legs" "$events"
heard 'a leg fails' "PropertiesChanged $data
PropertiesChanged $data/Leg/1
LegFailed Manager $data vg/data 1 one 102000000
LegStateChanged Manager $data vg/data 1 failed 103000000"
for value in '/Leg/0 State=current' '/Leg/1 '{State=failed,StateSince=103000000} \
	'/Leg/1 '{MissedBytes=1048576,UnreachableFrom=1,Health=write-failed} \
	' '{Degraded=true,Health=leg-failed,LogFormat=2} \
	' LogCopies=[(0 log_0 [] current 0 0),(1 log_1 [] failed 103000000 1)]'; do
	ok "then$value" grep -qxF "$data$value" <(client tree)
done

touch "$fake/die"
heard 'cmirrord dies during a request' "PropertiesChanged Manager
Completed Job/3 false cmirrord is not running
InterfacesRemoved Job/3
InterfacesRemoved $data
InterfacesRemoved $data/Leg/0
InterfacesRemoved $data/Leg/1
InterfacesRemoved Node/1
InterfacesRemoved Node/2"
tap_done
