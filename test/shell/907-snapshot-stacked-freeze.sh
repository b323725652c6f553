#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot freezes the file systems on every kind of device above its origin, and thaws them.
# long
# subjects: clients snapshots
# rig: pair --size 300M --script-time 900
. "$RIG_SRC/test/shell/lib/aux.sh"

# fs_create NODE DEVICE NAME: an ext4 at /run/fs/NAME.
fs_create() {
	on "$1" "mkfs.ext4 -q -J size=1 -b 1024 $2 && mkdir -p /run/fs/$3 && mount $2 /run/fs/$3"
}

# fs_is_clean DEVICE TEXT: on node 1. Only a frozen or unmounted ext4 needs no recovery.
fs_is_clean() {
	on 1 dumpe2fs -h "$1" | fails has needs_recovery || die "$1 was not frozen"
	[ "$(on 1 "debugfs -R 'cat /unsynced' $1 2> /dev/null")" = "$2" ] || die "$1 lacks a write"
}

# Also one that only another mount namespace has.
all_are_thawed() {
	on_all 'for fs in /run/fs/* $(sed "s,.*,/proc/&/root/run/fs/hidden," /run/hidden); do
		timeout $((30 * RIG_SLOW)) touch $fs/probe || exit; done'
	wait_for 30 "the end of the freezes" on_all '! ls /run/cmirror/clvmd | grep "^fs-\|frozen"'
}

on_all 'modprobe -a dm-crypt loop; mkdir -p /run/fs; : > /run/hidden'
echo -n key > "$RIG_DIR/key"

echo "== partitions with GFS2 on LUKS, ext4, a loop device and no file system"
mirror data 96M --nosync
on 1 "printf '%s\n' ,64M ,8M ,8M ,4M | sfdisk -q --no-reread --no-tell-kernel /dev/vg/data"
on_all kpartx -as -p p /dev/mapper/vg-data
part=/dev/mapper/vg-datap
on 1 cryptsetup luksFormat -q --type luks1 --pbkdf-force-iterations 1000 ${part}1 /host/key
on_all cryptsetup open -d /host/key ${part}1 secret
on 1 mkfs.gfs2 -q -O -p lock_dlm -t rig:data -j 2 -J 8 -r 32 /dev/mapper/secret
on_all 'mkdir /run/fs/gfs2 && mount -t gfs2 /dev/mapper/secret /run/fs/gfs2'
# Node 1 freezes GFS2 for both, and node 2 still has to freeze these.
fs_create 2 ${part}2 plain
loop=$(on 2 losetup -f --show ${part}3)
fs_create 2 "$loop" hidden
bg 2 container "echo \$\$ > /run/hidden; exec unshare -m sleep 900"
wait_for 30 "the namespace" on 2 'grep -qx sleep /proc/$(cat /run/hidden)/comm'
on 2 umount /run/fs/hidden
bg 2 raw "exec 3<> ${part}4; echo raw >&3; echo \$\$ > /run/raw; exec sleep 900"
wait_for 30 "the raw write" on 2 test -s /run/raw
on_all 'echo $HOSTNAME > /run/fs/gfs2/$HOSTNAME'
on 2 'echo plain > /run/fs/plain/unsynced
	echo hidden > /proc/$(cat /run/hidden)/root/run/fs/hidden/unsynced'
on 1 lvcreate -s -n snap -L 32M vg/data
all_are_thawed
on 1 kpartx -as -p p /dev/mapper/vg-snap
on 1 cryptsetup open -d /host/key /dev/mapper/vg-snapp1 copy
on 1 fsck.gfs2 -n /dev/mapper/copy 2>&1 | tee "$RIG_DIR/fsck" || :
has -i 'complete' < "$RIG_DIR/fsck"
fails has 'is dirty' < "$RIG_DIR/fsck"
fs_is_clean /dev/mapper/vg-snapp2 plain
fs_is_clean /dev/mapper/vg-snapp3 hidden
[ "$(on 1 head -c 3 /dev/mapper/vg-snapp4)" = raw ] || die "a cached write is missing"
on 1 'cryptsetup close copy && dmsetup remove --retry vg-snapp{1..4}'

echo "== the worker dies with its child; the administrator's freeze stays"
on 2 fsfreeze -f /run/fs/plain
cat > "$RIG_DIR/kill-freezer" <<'SH'
child=$(lslocks -nro PID,PATH | awk '/\.frozen$/ { print $1 }')
ls /run/cmirror/clvmd/fs-* && kill -KILL $child $(ps -o ppid= $child)
SH
# The freeze can be over before a program of ordinary priority has started.
bg 2 victim chrt --fifo 99 atphase vg-data suspended sh /host/kill-freezer
on 1 lvcreate -s -n second -L 32M vg/data || :
bg_wait victim 60
wait_for 60 "the recovery" on 2 '! ls /run/cmirror/clvmd | grep "frozen\|change$"'
on 2 fsfreeze -u /run/fs/plain
all_are_thawed
on 2 'kill $(cat /run/hidden /run/raw); : > /run/hidden; rm -r /run/fs/hidden'
bg_wait container 30 || :
bg_wait raw 30 || :
on_all 'umount /run/fs/* && rmdir /run/fs/* && cryptsetup close secret'
on 2 losetup -d "$loop"
on_all 'dmsetup remove --retry vg-datap{1..4}'
on 1 lvremove -y vg/data

echo "== a set, with one file system on a nested VG over both LVs"
for lv in left right; do on 1 lvcreate -qq -y -asy -L 8M -n $lv vg; done
on 2 lvchange -asy vg/left vg/right
nested="--config devices/scan_lvs=1 --devices /dev/vg/left,/dev/vg/right"
on 2 "lvm.plain vgcreate $nested -qq -s 1M inner /dev/vg/{left,right} &&
	lvm.plain lvcreate $nested -qq -y -l 100%FREE -n both inner"
fs_create 2 /dev/inner/both both
on 2 'echo both > /run/fs/both/unsynced'
on 1 lvcreate -s -n set -L 8M vg/left vg/right
on 2 'timeout $((30 * RIG_SLOW)) touch /run/fs/both/probe'
on 1 "printf '%s\n' '0 14336 linear /dev/vg/left_set 2048' \
	'14336 14336 linear /dev/vg/right_set 2048' | dmsetup create copy"
fs_is_clean /dev/mapper/copy both
on 1 dmsetup remove --retry copy
on 2 'umount /run/fs/both && rmdir /run/fs/both && dmsetup remove --retry inner-both'
on 2 lvchange -an vg/left vg/right
on 1 lvremove -y vg/left vg/right
