#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A clone of a LUN without a WWID is reported, and never takes the place of an active leg.
# long
# subjects: identity
# rig: pair-small
. "$RIG_SRC/test/shell/lib/clones.sh"

outage_mirror 8M
word_write 1 old
for array in a b; do on 1 lvcreate -qq -an -Zn -L4M -n on_$array vg /dev/mapper/$array; done
disk_clone a c
sum=$(disk_sum c)

echo "== the reports name the clone"
array_restore c 2
refusal_wait 2 c 'is a duplicate'
for report in '2 status' '2 health' '2 doctor' '1 health --cluster'; do
	on "${report%% *}" "cmirrorctl ${report#* } || :" | grep -A2 '/dev/mapper/c is not used'
done
fails on 1 cmirrorctl health --cluster

echo "== one node loses the LUN"
array_fail a 2
word_write 2 one
legs_wait 'failed current'
mark_wait
check_refusal 2 'is a duplicate' lvchange --addtag x vg/data
check_refusal 2 'is a duplicate' pvchange --addtag x /dev/mapper/b
check_refusal 2 'is a duplicate' lvchange -ay vg/on_a
on 2 'lvchange -ay vg/on_b && lvchange -an vg/on_b'
check_refusal 2 'is a duplicate' cmirrorctl accept-pv --yes vg /dev/mapper/c
array_restore a 2
heals_on a one
on 1 lvremove -qq -y vg/on_a vg/on_b

echo "== all nodes lose it, and see the clone"
array_fail a
array_restore c
word_write 1 two
refusal_wait 1 c 'another LUN'
mark_wait
legs_are 'failed current'

echo "== it returns under a new number, beside the clone"
array_target new "linear /dev/ubda $array_offset"
heals_on new two
on_all dmsetup remove --retry c
for n in 1 2; do wait_for 45 "the end of the alarm" has_no_duplicate $n; done

echo "== a mark proves a path that sysfs does not explain"
array_fail new 2
word_write 2 three
array_target new "striped 1 8 /dev/ubda $array_offset" 2
heals_on new three

echo "== the device of a failed leg leads to the clone"
array_fail new 1
word_write 1 four
array_target new "linear /dev/ubdc $array_offset" 1
refusal_wait 1 new
mark_wait
legs_are 'failed current'
array_target new "linear /dev/ubda $array_offset" 1
heals_on new four
[ "$(disk_sum c)" = "$sum" ] || die "the clone was written"

echo "== that of a current leg does"
array_target new "linear /dev/ubdc $array_offset" 1
legs_wait 'failed current'
fails leg_is_on new 1
word_write 1 five
array_target new "linear /dev/ubda $array_offset" 1
heals_on new five
arrays+=(new)
arrays_remove
