#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvmdbusd, while the other node writes to the mirror. With plain LVM as /sbin/lvm, a lock refuses
# its changes. With the diversion, it extends the mirror and takes a snapshot.
# long
# subjects: clients
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/stock.sh"

name=com.redhat.lvmdbus1
bus="env LVMDBUSD_USE_SESSION=1 DBUS_SESSION_BUS_ADDRESS=unix:path=/run/bus"

call() { # call OBJECT INTERFACE METHOD SIGNATURE ARGUMENT...
	on 1 "$bus busctl --user --timeout=100 call -- $name $1 $name.$2 $3 '$4' ${*:5} 2>&1"
}
object() { call /com/redhat/lvmdbus1/Manager Manager LookUpByLvmId s "$1" | grep -o '/com[^"]*'; }

refused() { # refused OBJECT INTERFACE METHOD SIGNATURE ARGUMENT...: without time-out and options
	local before said
	before=$(stock_state vg/data)
	! said=$(call "$1" "$2" "$3" "$4ia{sv}" "${@:5}" -1 0) || die "$3 was done"
	echo "$2.$3: $said"
	has -E 'locked (by other host|with incompatible mode)' <<< "$said" || die "$3: by no lock"
	[ "$(stock_state vg/data)" = "$before" ] || die "$3 has changed the mirror"
}
table() {
	refused "$lv" Lv Remove ''
	refused "$lv" Lv Rename s other
	refused "$lv" Lv Resize 'ta(ott)' $((32 << 20)) 0
	refused "$lv" Lv Resize 'ta(ott)' $((16 << 20)) 0
	refused "$lv" Lv Snapshot st snap $((4 << 20))
	refused "$lv" Lv Activate t 2	# exclusively
	refused "$vg" Vg Remove ''
}

mirror data 24M
wait_sync vg/data
bus_pid=$(on 1 dbus-daemon --session --address=unix:path=/run/bus --fork --print-pid)
# lvmdbusd 2.03.16 loses what lvm writes just before its end, and dies of half a report.
on 1 'printf "#!/bin/sh\n/sbin/lvm \"\$@\"; s=\$?; sleep 1; exit \$s\n" > /run/lvm-slow
	chmod +x /run/lvm-slow'
bg 1 lvmdbusd "$bus LVM_BINARY=/run/lvm-slow lvmdbusd"
wait_for 100 "lvmdbusd (package lvm2-dbusd)" object vg/data
lv=$(object vg/data) vg=$(object vg)
writers_start /dev/vg/data 600 1000 20 2
table
on 1 lvchange -aln vg/data
table

on 1 'lvchange -aly vg/data && /src/scripts/hooks/divert-lvm add /usr/local/sbin/lvm.cmirror'
call "$lv" Lv Resize 'ta(ott)ia{sv}' $((32 << 20)) 0 -1 0
on_all "blockdev --getsize64 /dev/vg/data | grep -x $((32 << 20))"
call "$lv" Lv Snapshot 'stia{sv}' snap $((36 << 20)) -1 0
on_all test -b /dev/vg/snap
call "$(object vg/snap)" Lv Remove 'ia{sv}' -1 0
on_all test ! -e /dev/vg/snap
on 1 /src/scripts/hooks/divert-lvm remove
writers_stop /dev/vg/data
on 1 "pkill -KILL -x lvmdbusd; kill $bus_pid"
