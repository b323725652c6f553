# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# What anybody can read, with busctl and gdbus; introspection; calls that are wrong.
. "$CM_TOP_SRCDIR/test/dbus/lib.sh"
all_start 's/in_sync_count=3000/in_sync_count=2999/; s/since_s=0/since_s=1000/
	s/^coordinator=1/&\nclaim=2 1 2999 3000\nwarning=so \xff it is\nwhy=for nothing/
	/^member=2/a copied_bytes=4096\ncopy_bytes_s=1024'

legs="$data/Leg $data/Leg/0 $data/Leg/1"
is 'the tree' "$(as 65534 busctl tree --list $NAME | sed "s|^$top/||" | xargs)" \
	"/ /org /org/cmirror $top Job Job/1 Manager Mirror $data $legs Node Node/1 Node/2"
is 'all values' "$(as 65534 "$dest/client" tree | grep -v ' Version=\| ExpectedEndTime=' |
	sed "s|$data|M|")" "$(cat "$here/data/tree")"
is 'the version' "$(busctl get-property $NAME $top/Manager $NAME.Manager Version)" \
	"s \"$(cat "$CM_TOP_SRCDIR/VERSION")\""
read -r _ end < <(busctl get-property $NAME $top/Job/1 $NAME.Job ExpectedEndTime)
left=$((end / 1000000 - $(date +%s)))
ok "512 KiB at 1 KiB/s end in $left s" test $left -gt 500 -a $left -le 512
is 'one region short is not 100' \
	"$(as 65534 busctl get-property $NAME $mirror $NAME.Mirror SyncPercent InSync | xargs)" \
	'd 99.96 b false'
like 'the counters' "$(call 65534 $mirror .Mirror.GetStats)" \
	"'WriteBytes': 0, 'Requests': [1-9][0-9]*, 'LogWrites': 12, 'MessagesSent': 13"

props=org.freedesktop.DBus.Properties
for key in vg/data /dev/vg/data /dev/mapper/vg-data LVM-data; do
	is "look up $key" "$(call 65534 $top/Manager .Manager.LookUpByLvmId $key)" \
		"(objectpath '$mirror',)"
done
is 'look up another' "$(call 0 $top/Manager .Manager.LookUpByLvmId vg/dat)" "(objectpath '/',)"
like 'GetAll of any interface' "$(call 0 $top/Node/1 $props.GetAll '')" "'Name': <'one'>"
is 'GetAll of a standard one' "$(call 0 $top/Node/1 $props.GetAll $props)" '(@a{sv} {},)'
is 'Ping' "$(call 65534 $mirror org.freedesktop.DBus.Peer.Ping)" '()'

"$dbusd" --introspect | "$here/members" > program
is 'the manual has all members, and no other' "$("$here/members" "$CM_TOP_SRCDIR/man/$NAME.5")" \
	"$(cat program)"
like 'that is not nothing' "$(cat program)" '^Leg property Health s$'
for o in Manager $data Node/1 Job/1; do
	xml=$(gdbus introspect --system --xml --dest $NAME --object-path "$top/$o")
	is "$o: introspection" "$("$here/members" <<< "$xml")" "$(grep "^${o%/*} " program)"
	is "$o: the standard interfaces" "$(grep -o 'DBus\.[A-Za-z]*' <<< "$xml" | xargs)" \
		'DBus.Peer DBus.Introspectable DBus.Properties'
	# busctl prints the types that it finds in the values, not those of the XML.
	is "$o: each value is of its type" "$(
		busctl --json=short call $NAME "$top/$o" $props GetAll s "$NAME.${o%/*}" |
			grep -oE '"\w+":\{"type":"[^"]+' | sed -E 's/"(\w+)".*"/\1 /')" \
		"$(sed -n "s/^${o%/*} property //p" program)"
done
like 'gdbus understands all of it' \
	"$(gdbus introspect --system --recurse --dest $NAME --object-path / 2>&1)" \
	'^ *InterfacesRemoved\(o object_path,$'

wrong() { like "$1: ${*:2}" "$(call 65534 "${@:2}")" "DBus\.Error\.$1: "; }
wrong UnknownObject $top/Mirror/other $props.GetAll ''
wrong UnknownObject /org/cmirror/Cluster org.freedesktop.DBus.Introspectable.Introspect
wrong UnknownInterface $top/Manager .Mirror.GetStats
wrong UnknownInterface $top/Manager $props.Get $NAME.Mirror Name
wrong UnknownMethod $top/Job/1 .Job.Cancel
wrong UnknownProperty $mirror $props.Get $NAME.Mirror name
wrong UnknownProperty $mirror $props.Get $props Name
wrong PropertyReadOnly $mirror $props.Set $NAME.Mirror ResyncPaused '<true>'
like 'InvalidArgs' "$(busctl call $NAME $mirror $NAME.Mirror SetResyncRate u 1 2>&1)" \
	'SetResyncRate takes "ta\{sv\}", not "u"'

# The examples of the manual, as they stand there.
sed -n '/^.SH EXAMPLES/,/^.EE/p' "$CM_TOP_SRCDIR/man/$NAME.5" |
	sed '/^\./d; s/\\-/-/g; s/\\(dq/"/g; s/\\e/\\/g' > example
like 'the example' "$(bash -e example 2>&1)" '^s "resyncing"$'
ok 'it has set the rate' shows "$data ResyncRateLimit=10485760"
tap_done
