#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# doc/repair.md, word for word, without the packages and the file system of 735-guide.sh.
# long
# breaks its node
# subjects: arrays manual repair
# rig: pair-arrays --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"
. "$RIG_SRC/test/shell/lib/guide.sh"

# lun NAME DISK MIB: starts 1 MiB into the disk, so LVM finds no label on the disk itself.
lun() { on_all dmsetup create "$1" --table "0 $(($3 * 2048)) linear /dev/ubd$2 2048"; }

# For the scenes, in place of the writers of a file system.
fs_goes_on() {
	on_all dd if=/dev/zero of=/dev/vg/data bs=4k seek=8000 count=1 oflag=direct status=none
}

lun array1 a 64
lun array2 b 64
lun logdisk c 16
lun array3 d 64
lun logdisk2 e 16
on 1 vgcreate --shared vg /dev/mapper/{array1,array2,logdisk}
on_all vgchange --lock-start vg
on 1 lvcreate -m1 -L 32M -n data vg /dev/mapper/{array1,array2,logdisk}
on 1 lvs -a -o lv_name,devices vg
scene_is_healthy
writers_start /dev/vg/data 900 4000 2
typed_document "$RIG_SRC/doc/repair.md"
sed -n '/^## From the first release/,/^## /p' "$RIG_SRC/doc/upgrade.md" > "$RIG_DIR/upgrade.md"
typed_document "$RIG_DIR/upgrade.md"
on_all pkill -TERM -x verify
writers_wait 60
scene_is_healthy
writers_check 2 /dev/vg/data
check_legs vg/data
