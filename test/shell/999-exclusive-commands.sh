#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Commands that plain LVM accepts for an exclusive mirror and its snapshots.
# long
# breaks its node
# subjects: activation commands pvmove snapshots
# rig: single-arrays --size 96M --script-time 1800
. "$RIG_SRC/test/shell/lib/words.sh"

pv=/dev/mapper
create() {
	on 1 lvcreate -qq -y -aey -m1 -L8M -n "$@" vg $pv/{a,b}
	word_fill "$1" old 8
	wait_sync "vg/$1"
}
snapshot() { on 1 lvcreate -qq -s -m0 -L16M -n "$@" vg/m $pv/c; }

arrays_vg a b
lun_add c d
on 1 'pgrep -x lvmpolld > /dev/null || lvmpolld'
create m

echo "== lvmdbusd hears of a change after the resume"
cat > "$RIG_DIR/bus.py" <<'END'
import fcntl, os, socket
lock = open("/var/lock/lvm/lvmdbusd", "w")
fcntl.lockf(lock, fcntl.LOCK_EX)
os.makedirs("/run/dbus", exist_ok=True)
bus = socket.socket(socket.AF_UNIX)
bus.bind("/run/dbus/system_bus_socket")
bus.listen()
client = bus.accept()
os.system("dmsetup info -c --noheadings -o suspended vg-m; blockdev --getsize64 /dev/vg/m")
os.unlink(bus.getsockname())
END
bg 1 bus python3 /host/bus.py
wait_for 30 'the bus' on 1 test -S /run/dbus/system_bus_socket
on 1 lvextend -qq -L12M --lockopt skiplv vg/m
same "$(bg_wait bus 60 | xargs)" "Active $((12 << 20))" 'the mirror at the notification'
wait_sync vg/m

echo "== a split leg is active; metadata is restored"
create k
on 1 lvconvert -qq -y --splitmirrors 1 -n copy vg/k
word_check vg/copy old 8
on 1 'vgcfgbackup -qq -f /tmp/b vg && vgcfgrestore -qq -y -f /tmp/b vg'
on 1 lvm vgmknodes --refresh vg
on 1 lvremove -qq -y vg/{k,copy}

echo "== snapshots are numbered, reduced and moved"
snapshot s -an
snapshot numbered -My --minor 78
same "$(get_lv 1 vg/numbered lv_kernel_minor)" 78 'the minor number'
word_fill m new 6
on 1 'udevadm settle; lvreduce -qq -f -L8M vg/s'
word_check vg/s old 8
on 1 "udevadm settle; pvmove -qq -i1 -n s $pv/c $pv/d"
same "$(get_lv 1 vg/s devices)" "$pv/d(0)" 'the store'
word_check vg/s old 8
on 1 'udevadm settle; lvremove -qq -y vg/numbered'
word_check vg/m new 6

echo "== a refresh starts a delayed merge"
on 1 'exec 7< /dev/vg/m; lvconvert --merge vg/s 7<&-'
word_check vg/m new 6
array_slow d 1000
on 1 'udevadm settle; lvchange --refresh vg/m'
word_check vg/m old 8

echo "== a change waits for it"
is_merging m
on 1 lvextend -qq -L16M vg/m
array_restore d
word_fill m end 2
on 1 'udevadm settle; lvchange -an vg/m && lvchange -aey vg/m'
word_check vg/m end 2
wait_sync vg/m

echo "== the policies repair an unmonitored mirror"
on 1 lvcreate -qq -y -aey -m1 --monitor n -L8M -n quiet vg $pv/{a,d}
wait_sync vg/quiet
array_fail d
word_fill quiet one 8
on 1 lvconvert --repair --use-policies vg/quiet
same "$(get_lv 1 vg/quiet lv_layout)" linear 'the repaired LV'
word_check vg/quiet one 8
on 1 vgreduce -qq --removemissing vg

echo "== more arguments than LVM's library takes"
on 1 lvcreate -qq -y -aey -m1 -L4M -n many --addtag={1..20} vg $pv/{a,b}:{0..21}
on 1 cmirrorctl status | has '^vg/many '

echo "== vgremove leaves no device"
snapshot s
on 1 "vgremove -qq -f vg && pvremove -qq $pv/a $pv/b"
no_devices
arrays_unmap
