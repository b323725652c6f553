#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# On one system bus with lvmdbusd and polkitd: the two services agree, and the manual's rule works.
# long
# subjects: dbus
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"
lvm=com.redhat.lvmdbus1

lvm_object() {
	on 1 busctl --auto-start=no call $lvm /com/redhat/lvmdbus1/Manager $lvm.Manager \
		LookUpByLvmId s "$1" | grep -o '/com[^"]*'
}
value() { on 1 busctl get-property "$@" | sed 's/^. //; s/"//g'; }
same() { [ "$2" = "$3" ] || die "$1: lvmdbusd says $2, we $3"; echo "$1: $2"; }
as() { on 1 setpriv --reuid nobody --regid nogroup "$@"; }

throttle 1
mirror data 200M
dbus_up 1
dbus_up 2
path=$(dbus_mirror 1 vg/data)
sed -n '/^polkit.addRule/,/^});/p' "$RIG_SRC/man/cmirror-dbusd.8" > "$RIG_DIR/50-cmirror.rules"
on 1 cp /host/50-cmirror.rules /etc/polkit-1/rules.d/
bg 1 polkitd /usr/lib/polkit-1/polkitd
wait_for 60 'polkitd (package polkitd)' dbus_owner 1 org.freedesktop.PolicyKit1
pause=(busctl --allow-interactive-authorization=no call "$NAME" "$path" "$NAME.Mirror" PauseResync
	'a{sv}' 0)
said=$(as --clear-groups "${pause[@]}" 2>&1) && die "anybody may pause"
has 'polkit wants a password' <<< "$said" || die "nobody: $said"
on 1 usermod -aG operator nobody
as --init-groups "${pause[@]}"
on 1 'gpasswd -d nobody operator; rm /etc/polkit-1/rules.d/50-cmirror.rules'
wait_for 10 'the pause on node 2' dbus_shows 2 'M Health=paused'
throttle 100
wait_for 30 'the end of all copies' dbus_shows 1 'M Claims=\[\]'

# lvmdbusd 2.03.16 loses what lvm writes just before its end, and dies of half a report.
on 1 'printf "#!/bin/sh\n/sbin/lvm \"\$@\"; s=\$?; sleep 1; exit \$s\n" > /run/lvm-slow
	chmod +x /run/lvm-slow'
bg 1 lvmdbusd 'LVM_BINARY=/run/lvm-slow lvmdbusd'
wait_for 100 'lvmdbusd (package lvm2-dbusd)' lvm_object vg/data
theirs=("$lvm" "$(lvm_object vg/data)" "$lvm.LvCommon") ours=("$NAME" "$path" "$NAME.Mirror")
same size "$(value "${theirs[@]}" SizeBytes)" "$(value "${ours[@]}" SizeBytes)"
percent=$(value "${ours[@]}" SyncPercent)
# lvm counts whole extents, of which there are 50.
same percent "$(value "${theirs[@]}" SyncPercent)" $((${percent%.*} / 2 * 2))
same 'its path leads to' "$(dbus_mirror 1 "$(value "${theirs[@]}" Path)")" "$path"

# Our commands are seen by both, and neither stands in their way.
dbus_call 2 "$path" ResumeResync
wait_sync vg/data
on 1 lvrename vg/data other
wait_for 20 'the new name' dbus_shows 1 'M Name=vg/other'
on 1 busctl --timeout=100 call $lvm /com/redhat/lvmdbus1/Manager $lvm.Manager Refresh
theirs[1]=$(lvm_object vg/other) ours[1]=$(dbus_mirror 1 vg/other)
same name "vg/$(value "${theirs[@]}" Name)" "$(value "${ours[@]}" Name)"
same percent "$(value "${theirs[@]}" SyncPercent)" "$(value "${ours[@]}" SyncPercent)"
on 1 pkill -KILL -x lvmdbusd
for n in 1 2; do wait_for 10 "the subscriber of node $n" dbus_agrees $n; done
dbus_down
for job in lvmdbusd polkitd; do bg_wait $job > /dev/null || :; done
