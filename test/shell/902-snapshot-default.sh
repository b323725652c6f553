#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The snapshot of a mirror is mirrored in every state of its origin and of the arrays, or refused.
# long
# subjects: arrays policy snapshots
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/stores.sh"

pv=/dev/mapper
take() { on 1 lvcreate -qq -s -L2M -n "$@"; }
remove() { on 1 lvremove -qq -y "${@/#/vg/}"; }
risk_is_named() { sleep 1; on 1 'cmirrorctl health --cluster || :' | has "vg/$1"; }

arrays_vg a b
on 1 vgchange -qq -s 1M vg
on 1 'lvcreate -qq -y -m1 -L2M -n data vg && lvcreate -qq -y -aey -L2M -n line vg'
word_fill data old 2
wait_sync vg/data

echo "== exclusive, inactive, run by plain LVM, and a set"
for activate in 'lvchange -aey' 'lvchange -an' 'CMIRROR_EXCLUSIVE=plain lvchange -aey'; do
	on 1 "$activate vg/data"
	take snap vg/data
	store_is_on snap a b
	remove snap
done
take set vg/data vg/line
store_is_on data_set a b
store_is_on line_set a
remove data_set line_set
on 1 'lvchange -an vg/data && lvchange -ay vg/data'

echo "== a percentage covers both legs"
extents_leave 3 b
on 1 lvcreate -qq -s -l100%FREE -n snap vg/data
store_is_on snap a b
remove snap

echo "== without room"
refusal_keeps lv_layout 'mirror.*-m0' lvcreate -s -L2M vg/data $pv/a
on 1 cmirrorctl policy vg --mirrors 1 > /dev/null
refusal_keeps lv_layout 'mirror.*-m0' lvcreate -s -L2M vg/data vg/line
take snap vg/line
store_is_on snap a b
refusal_keeps lv_layout 'mirror.*-m0' lvcreate -s -L2M vg/data
on 1 cmirrorctl policy vg --mirrors 0 > /dev/null
refusal_keeps lv_layout 'mirror.*-m0' lvcreate -s -L2M vg/data
take bare -m0 vg/data
on 1 cmirrorctl policy vg --snapshot-mirrors no > /dev/null
take older vg/data
for name in bare older; do store_is_on $name a; done
all_healed

echo "== health and --apply ask for the mirror of an existing snapshot, without a policy"
on 1 cmirrorctl policy vg --snapshot-mirrors default > /dev/null
wait_for 60 "the warning" risk_is_named older
check_refusal 1 'vg/older.*not mirrored' cmirrorctl policy vg --apply
remove snap filler_b
on 1 cmirrorctl policy vg --apply > /dev/null
store_is_on older a b
store_is_on bare a
remove bare older line

echo "== an array is offline, and then the other one fails"
on 1 cmirrorctl leg offline $pv/b
take offline vg/data
store_is_on offline a b
word_fill data new 1
on 1 cmirrorctl leg online $pv/b
all_healed
array_fail a
word_check vg/offline old 2 2
on 1 lvcreate -qq -s -L3M -n failed vg/data
word_fill data two 1
array_restore a
all_healed
array_fail b
word_check vg/offline old 2 2
word_check vg/failed new 1 2
array_restore b
all_healed
remove offline failed
arrays_remove
