#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# No allocation uses an offline array, even if LVM still sees it. PVs can be changed while it is
# away, and policy --apply mirrors an LV that lies on both arrays.
# long
# subjects: arrays policy snapshots
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/policy.sh"

pv=/dev/mapper
pv_field() { on 1 pvs --noheadings -o "$2" "$pv/$1" 2> /dev/null | xargs; }
extents_sum() { on 1 "dd if=$pv/b bs=1M skip=1 iflag=direct status=none | cksum"; }
is_healthy() { sleep 2; on 1 cmirrorctl health --cluster; }

arrays_vg a b
full=$(pv_field a pv_pe_count)
on 1 pvresize -y --setphysicalvolumesize 50M $pv/a
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 2 lvcreate -y -L4M -n guest vg
on 1 lvcreate -y -m0 -L4M -n scratch vg $pv/b
wait_sync vg/guest 60 2

echo '== offline'
on 1 cmirrorctl leg offline $pv/b
before=$(extents_sum)
on 1 'lvcreate -y -L4M -n new vg && lvcreate -y -m0 -L4M -n linear vg'
on 1 'lvextend -L8M vg/scratch && lvextend -L8M vg/new'
on 1 cmirrorctl status vg/new | has 'b: offline'
check_refusal 1 Insufficient lvconvert -y -m1 vg/linear
fill 1 new data
fill 1 linear data
on 1 dd if=/dev/urandom of=/dev/vg/scratch bs=4M seek=1 count=1 oflag=direct
[ "$(extents_sum)" = "$before" ] || die 'the offline array was written'
on 1 lvchange -an vg/scratch

echo '== switched off'
array_fail b
check_refusal 1 'can only grow' pvresize -y --setphysicalvolumesize 20M $pv/a
on 1 "pvresize $pv/a && pvchange -xn --addtag fast $pv/a"
[ "$(pv_field a pv_pe_count,pv_attr,pv_tags)" = "$full u-- fast" ]
on 1 pvchange -xy --deltag @fast $pv/a
array_restore b
on 1 cmirrorctl leg online $pv/b
[ "$(pv_field b pv_tags)$(pv_field a pv_tags)" = '' ]
wait_for 120 'good health' is_healthy
wait_for 60 'a complete VG' check_stock vg
check_legs vg/new
holds 1 new data

echo '== gathered'
on 1 "lvremove -y vg/linear vg/scratch && cmirrorctl policy vg --snapshot-mirrors no"
on 1 "lvcreate -s -L4M -n snap vg/new $pv/a && lvextend -L8M vg/snap $pv/b"
fill 1 new later
on 1 cmirrorctl policy vg --apply
state_is snap snapshot
policy_is .snapshot_mirrors false
on 1 cmirrorctl policy vg --snapshot-mirrors yes --apply
[ "$(on 1 cmirrorctl status --json | jq -r '.mirrors[] | select(.snapshot_store).name')" = vg/snap ]
holds 1 snap data
check_refusal 1 'snapshot-mirrors no' lvcreate -L240M vg
on_all vgchange -an vg
arrays_remove
