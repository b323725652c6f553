#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A thin pool grows by itself, tells when it cannot, moves to a new array, and is repaired.
# long
# subjects: thin pvmove repair health
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/thin.sh"

write() { on 1 "yes | dd of=/dev/vg/disk bs=1M seek=$1 count=$2 iflag=fullblock oflag=direct"; }
pool_mib() { on 1 lvs --noheadings --nosuffix --units m -o lv_size vg/web | cut -d. -f1 | xargs; }

arrays_vg a b
on 1 lvcreate -T -m1 -L 8M -V 1G -n disk vg/web
fill 1 disk first

echo '== a writer never fails while the VG has room, also without an array'
write 4 6
array_fail b
before=$(pool_mib)
write 10 $((before - 8))
(($(pool_mib) > before))
check_refusal 1 'two legs' vgreduce --removemissing --force vg
array_restore b
outage_nodes=1 legs_wait 'current current' vg/web_tdata
outage_nodes=1 legs_wait 'current current' vg/web_tmeta
wait_for 60 'good health' on 1 cmirrorctl health

echo '== with a full VG, writes wait until there is room'
on 2 lvcreate -an -m1 -l 100%FREE -n filler vg
bg 1 writer "yes | dd of=/dev/vg/disk bs=1M seek=4 count=$(pool_mib) iflag=fullblock oflag=direct"
alarm_kinds_wait 1 pool-full
ctl_says 1 2 'vg/web.*is full' health
on 2 lvremove -y vg/filler
bg_wait writer
alarm_kinds_wait 1 ''

echo '== an array is replaced'
array_create c
on 2 cmirrorctl replace --yes vg /dev/mapper/b /dev/mapper/c
arrays+=(c)
on 1 pvs -S vg_name=vg | fails has /dev/mapper/b
holds 1 disk first

echo '== damaged metadata'
on 1 lvchange -an vg/disk
pool_check web
on 1 lvchange -ay vg/web
thin_metadata_damage 1 web
on 1 lvchange -an vg/web
check_refusal 1 'lvconvert --repair' lvchange -ay vg/disk
on 2 lvconvert -y --repair vg/web
lv_is web_meta0 segtype mirror
on 1 lvchange -ay vg/disk
holds 1 disk first
on 1 lvremove -y vg
pools_are_gone
arrays_remove
