#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# No command activates an inactive LV under its usual name, by which LVM-activate and Incus decide
# that it is theirs. A user's activation meanwhile gets that name, and lasts. The activation for a
# move in the background ends with that move, or gives way to a user's on another node.
# long
# subjects: activation changes pvmove snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"
. "$RIG_SRC/test/shell/lib/move.sh"

# unseen COMMAND: udev sees every device that exists for however short a time.
unseen() {
	echo "== $*"
	on 1 "udevadm settle; : > /run/names; $*"
	wait_for 90 'the deactivation' is_unused
	on 1 'udevadm settle; grep -q ^clvmd:vg- /run/names' || die 'it has activated nothing'
	on 1 '! grep ^vg- /run/names && ! ls /run/cmirror/private | grep .' ||
		die 'it has used these names'
}
create() { on 1 lvcreate -qq -y -an -Zn -L4M "$@"; }
is_unused() { on 1 '! dmsetup ls | grep vg-'; }

# as_command LV [OWN]: the activation that a command makes.
as_command() {
	local uuid
	uuid=LVM-$(on 1 lvs --noheadings -o vg_uuid,lv_uuid "vg/$1" | tr -d ' -')
	clvmd_ask 1 "activate scope=local own=${2:-command} vg=vg lv=$1 dm_uuid=$uuid"
	on 1 "test -b /dev/mapper/clvmd:vg-$1 && test ! -e /dev/vg/$1"
}

# takes_over LV OWN COMMAND: LV and its snapshot get their names.
takes_over() {
	echo "== $3"
	as_command "$1" "$2"
	on 1 "$3 && ls /dev/vg/$1 /dev/vg/$1_s && ! dmsetup ls | grep clvmd:vg-$1" ||
		die "$3 has not taken over"
	on 1 lvchange -an vg
}

is_moving() { on 1 lvs -a -o lv_name vg | has "$1_mimage_move"; }
have_moved() { on 1 '! lvs -a -o lv_name,lv_tags,devices vg | grep -e move -e mapper/b'; }

arrays_vg a b c
on 1 "echo 'KERNEL==\"dm-*\", RUN+=\"/bin/sh -c \\\"echo \$attr{dm/name} >> /run/names\\\"\"' \
	> /etc/udev/rules.d/99-names.rules && udevadm control --reload"
for lv in m other; do create -m1 --nosync -n $lv vg /dev/mapper/{a,b}; done
create -n linear vg /dev/mapper/a

unseen lvcreate -qq -y -an -Zy -m1 --nosync -L4M -n zeroed vg
unseen lvextend -qq -l+1 vg/m
unseen lvconvert -qq -y -m0 vg/zeroed
unseen 'cmirrorctl leg offline /dev/mapper/b vg/other &&
	cmirrorctl leg online /dev/mapper/b vg/other'
unseen pvmove -i1 -n other /dev/mapper/b /dev/mapper/c
unseen lvcreate -qq -s -m1 -L4M -n snap vg/m
unseen lvextend -qq -l+1 vg/snap
unseen lvcreate -qq -s -L4M -n set vg/other vg/linear
unseen lvconvert --merge -i1 @cmirror_set=vg/set
on 1 cmirrorctl policy vg --mirrors 1
unseen cmirrorctl policy vg --apply

echo "== a user's activation takes over, also of a linear LV"
on 1 'cmirrorctl policy vg --mirrors 0'
create -n plain vg
for lv in m plain; do
	as_command $lv
	on 1 "lvchange -aey vg/$lv && test -b /dev/vg/$lv"
done
on 1 'test -b /dev/vg/snap && ! dmsetup ls | grep clvmd:'

on 1 'rm /etc/udev/rules.d/99-names.rules && udevadm control --reload && lvremove -qq -y vg'

on 1 cmirrorctl policy vg --activation local
create -m1 --nosync -n disk vg /dev/mapper/{a,b}
create -n thick vg /dev/mapper/a
on 1 lvcreate -qq -s -m1 -L4M -n disk_s vg/disk /dev/mapper/{a,b}
on 1 lvcreate -qq -s -L4M -n thick_s vg/thick /dev/mapper/a
wait_for 90 'the deactivation' is_unused
takes_over disk command 'lvchange -y -ay vg/disk_s'
takes_over disk command-exclusive 'lvchange -y -asy vg/disk_s'
takes_over disk command 'vgchange -ay vg'
takes_over thick command 'lvchange -y -ay vg/thick_s'
takes_over thick command-exclusive 'lvchange -aay vg/thick'

echo "== a refresh, and an activation that skips the LV, leave it private; -an ends it"
create -n bare vg /dev/mapper/b
on 1 'lvchange --setautoactivation n vg/bare'
for lv in disk thick bare; do as_command $lv; done
on 1 'lvchange -aay vg/bare && lvchange --refresh vg/disk vg/disk_s vg/bare'
on 1 vgchange --refresh vg
on 1 '! dmsetup ls | grep ^vg- && ! ls /dev/vg/*' || die 'a private device has got its name'
on 1 lvchange -an vg/disk vg/thick vg/bare
is_unused

echo "== moves in the background outlast other commands, and leave nothing active"
on 1 lvcreate -qq -y -an -Zn -L32M -m1 --nosync -n guest vg /dev/mapper/{a,b}
on 1 lvcreate -qq -y -an -Zn -L32M -n small vg /dev/mapper/b
array_slow c
on 1 'pvmove -b /dev/mapper/b /dev/mapper/c &&
	cmirrorctl resync pause vg/guest && cmirrorctl resync pause vg/small'
on 1 lvchange --addtag any vg/thick vg/guest
on 1 'test -b /dev/mapper/clvmd:vg-guest && test -b /dev/mapper/clvmd:vg-small'
echo "== ... and give way to a guest on another node, where they go on"
for lv in guest small; do
	is_moving $lv
	on 2 "timeout 60 lvchange -aey vg/$lv && test -b /dev/vg/$lv"
done
array_fast c
for lv in guest small; do on 2 cmirrorctl resync resume vg/$lv; done
wait_for 120 'the end of the moves' have_moved
wait_for 60 'the end of the activations for the moves' is_unused
on 2 'test -b /dev/vg/guest && test -b /dev/vg/small && lvchange -aey vg/bare vg/disk'

echo "== a rollback waits for the activation that a command on another node has made"
on 2 lvchange -an vg
bg 2 snapshot lvcreate -qq -s -m0 -L4M -n later vg/disk
on 2 'timeout 60 sh -c "until [ -e /dev/mapper/clvmd:vg-disk_s ]; do sleep 0.05; done"'
on 1 lvconvert --merge vg/disk_s
bg_wait snapshot 90
on 1 lvchange -aey vg/disk
wait_for 90 'the merge' fails on 1 lvs vg/disk_s

on 1 lvremove -qq -y vg
arrays_remove
