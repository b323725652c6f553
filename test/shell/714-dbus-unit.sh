#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-dbusd under systemd, as the manual says to set it up: the first call starts it, the unit's
# hardening leaves it all that it needs, and it comes back when it is killed.
# long
# subjects: dbus systemd
# rig: trio --systemd --nodes 2
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"
unit() { on 1 systemctl show -P "$1" cmirror-dbusd; }
nobody=(setpriv --reuid nobody --regid nogroup --clear-groups)

mirror data 16M
wait_sync vg/data
on 1 'systemd-sysusers && systemctl start dbus && systemctl reload dbus'
[ "$(unit ActiveState)" = inactive ] || die "it runs before anybody has called"
path=$(dbus_mirror 1 vg/data)
[ "$(unit ActiveState)" = active ] || die "not its unit has answered"
[ "$(on 1 ps -o user= -p "$(unit MainPID)")" = cmirror ] || die "it is on the bus as another user"
dbus_shows 1 'M/Leg/1 Health=ok' || die "device-mapper cannot be asked: $(dbus_tree 1)"
dbus_shows 1 'M/Leg/1 Disks=\[/dev/.+\]' || die "sysfs cannot be read: $(dbus_tree 1)"
dbus_call 1 "$path" Dump | has -F name=vg-data || die "no dump"
said=$(on 1 "${nobody[@]}" gdbus call --system --dest $NAME --object-path "$path" \
	--method $NAME.Mirror.Dump {} 2>&1) && die "anybody may have a dump"
has InteractiveAuthorizationRequired <<< "$said" || die "polkit was not started for it: $said"

on 1 systemctl enable --now cmirror-dbusd
on 1 'pkill -KILL -o -x cmirror-reader'
wait_for 30 'its restart' eval '[ "$(unit NRestarts) $(unit ActiveState)" = "1 active" ]'
dbus_shows 1 'M InSync=true' || die "after the restart: $(dbus_tree 1)"
on 1 systemctl disable --now cmirror-dbusd
[ "$(unit Result)" = success ] || die "its stop: $(unit Result)"
fails on 1 pgrep -x 'cmirror-(dbusd|runner|reader)'
