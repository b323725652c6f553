#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# vgcfgrestore brings back legs that have missed writes, beside a log that calls them current.
# long
# subjects: identity metadata pvmove
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

restore='vgcfgrestore -y -f /tmp/before vg'
backup() { on 1 vgcfgbackup -qq -f /tmp/before vg; }

# restored_has WORD
restored_has() {
	on_all vgchange -qq -an vg
	on 1 "$restore 2>&1" | has 'vg/data has changed since the backup'
	on 1 lvchange -asy vg/data
	block_is 2 "$1"
	wait_sync vg/data
	check_legs vg/data
	block_is 1 "$1"
}

# undone WORD COMMAND: the word is written after the command, and survives its undoing.
undone() {
	echo "== $2"
	backup
	on 1 "$2"
	block_write 1 "$1"
	restored_has "$1"
}

arrays_vg a b c
on 1 lvcreate -y -m1 -L 16M -n data vg /dev/mapper/{a,b}
wait_sync vg/data
undone linear 'lvconvert -y -m0 vg/data /dev/mapper/a'
undone moved 'pvmove -i 1 /dev/mapper/b /dev/mapper/c'
on 1 lvconvert -y -i 1 -m2 vg/data
wait_sync vg/data
undone fewer 'lvconvert -y -m1 vg/data /dev/mapper/a'
on 1 lvconvert -y -m1 vg/data /dev/mapper/a

echo "== an unchanged mirror keeps its log"
backup
on 1 'lvrename vg/data renamed && vgchange -qq -an vg'
on 1 "$restore 2>&1" | fails has WARNING

echo "== another LV has used the first leg of a removed mirror"
on 1 'lvremove -y vg/data && lvcreate -y -L 16M -n linear vg /dev/mapper/b'
on 1 'yes | dd of=/dev/vg/linear bs=1M count=16 iflag=fullblock oflag=direct status=none'
restored_has fewer

echo "== or of a reduced one"
backup
on 1 'lvreduce -f -L 8M vg/data && lvcreate -y -L 8M -n linear vg /dev/mapper/c:2-3'
on 1 'yes | dd of=/dev/vg/linear bs=1M count=8 iflag=fullblock oflag=direct status=none'
restored_has fewer

echo "== a restore that would keep only a stale leg is refused"
on 1 lvconvert -y -m0 vg/data /dev/mapper/c
on 1 lvcreate -qq -an -Zn -L 4M -n linear vg /dev/mapper/b
backup
on 1 lvconvert -y -i 1 -m1 vg/data /dev/mapper/c
wait_sync vg/data
on 1 'cmirrorctl leg offline /dev/mapper/b && lvchange -an vg/data'
check_refusal 1 'no leg of data that is known to be current' vgcfgrestore -y -f /tmp/before vg
on 1 'lvchange -asy vg/data && cmirrorctl leg online /dev/mapper/b'
legs_wait 'current current'
arrays_remove
