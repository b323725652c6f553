#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot set is one instant of all its LVs, whether they are shared, exclusive or inactive. If
# one of them cannot have its snapshot, none gets one.
# long
# subjects: policy snapshots
# rig: pair --script-time 900
. "$RIG_SRC/test/shell/lib/sets.sh"

echo '== a mirror, a linear LV and a mirror with a core log, which both nodes write'
mirror data 4M
mirror core 4M --mirrorlog core
on 1 lvcreate -qq -an -L4M -n line vg
on_all lvchange -asy vg/line
for lv in data core; do wait_sync vg/$lv; done
alternate_start '1 2' data line core
on 1 cmirrorctl resync pause vg/core
on 1 lvcreate -s -L4M -n one vg/data vg/line /dev/vg/core
check_synced vg/core
on 1 cmirrorctl resync resume vg/core
set_is one core_one data_one line_one
is_instant one

echo '== two sets at once, in opposite orders'
bg 2 other lvcreate -s -m0 -L4M vg/core vg/line vg/data /dev/ubdc
on 1 lvcreate -s -l100%ORIGIN -n two vg/data vg/line vg/core
bg_wait other 120
reached=("${alternate_reached[@]}")
is_instant two
alternate_reached=(0 "${reached[@]}")
is_instant set0
[[ $(get_lv 1 vg/line_set0 devices) == /dev/ubdc* ]]
set_remove two
set_remove set0

echo '== separate snapshots are no instant'
on 1 'for lv in data line core; do lvcreate -qq -s -L4M -n ${lv}_apart vg/$lv; done'
fails is_instant apart
on 1 lvremove -qq -y vg/{data,core}_apart

echo '== all or none'
refused 1 'line_apart.* already exists' lvcreate -s -L4M -n apart vg/data vg/line
on 1 lvremove -qq -y vg/line_apart
refused 1 'set vg/one already exists' lvcreate -s -L4M -n one vg/data vg/line
refused 1 'named twice' lvcreate -s -L4M vg/data /dev/mapper/vg-data
refused 1 'Failed to find' lvcreate -s -L4M vg/data vg/typo
refused 1 'not a linear' lvcreate -s -L4M vg/data vg/line_one
set_remove one
last=$(($(on 1 pvs --noheadings -o pv_pe_count /dev/ubdc) - 1))
refused 1 '[Ii]nsufficient' lvcreate -s -l1 vg/data vg/line "/dev/ubdc:$last-$last"
before=$(vg_state)
on 1 lvcreate --test -s -L4M vg/data vg/line
state_is_still "$before"
on 1 dmsetup suspend vg-data
refused 1 'vg/data is suspended on this node' lvcreate -s -L4M vg/core vg/data
on 1 dmsetup resume vg-data
alternate_continues
alternate_stop

echo '== exclusive on node 2: a mirror, and LVs that plain LVM runs, one with a snapshot'
on_all lvchange -an vg/line
on 2 'lvchange -aey vg/data vg/line && lvcreate -qq -L4M -n old vg &&
	lvcreate -qq -s -L4M -n plain vg/old && lvcreate -qq -L8M -n fs vg &&
	mkfs.ext4 -q /dev/vg/fs && mount /dev/vg/fs /mnt && echo cached > /mnt/file'
alternate_start 2 data line old core
on 1 lvcreate -s -L4M -n guest vg/{core,data,line,old,fs} | has 'tag cmirror_set=vg/guest'
is_instant guest
on 2 'echo later > /mnt/file && umount /mnt && e2fsck -fn /dev/vg/fs_guest &&
	debugfs -R "cat file" /dev/vg/fs_guest' | has -x cached
on 1 lvcreate -qq -L4M -n own vg
refused 1 'on one node' lvcreate -s -L4M vg/own vg/data
set_remove guest
alternate_continues
alternate_stop
fails on 1 lvchange -asy vg/line

echo '== inactive LVs, under a policy'
on 1 cmirrorctl policy vg --mirrors 1
fill 2 data first
fill 2 line second
on 2 lvchange -an vg/{data,line}
on 1 lvcreate -s -L4M -n cold vg/data vg/line
on_all '! dmsetup ls | grep -E "^vg-(data|line)"'
for lv in data line; do [ "$(get_lv 1 vg/${lv}_cold_mimage segtype)" = mirror ]; done
on 2 lvchange -aey vg/{data,line}
holds 2 data_cold first
holds 2 line_cold second
set_remove cold
on 1 cmirrorctl policy vg --mirrors 0
on_all vgchange -qq -an vg
