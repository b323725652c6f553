#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A leg is added to an inactive mirror without plain LVM's temporary mirror, which cannot be shared.
# long
# subjects: arrays changes
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

inactive_mirror() { # inactive_mirror LOG
	on 1 lvcreate -qq -y -m1 -l2 --mirrorlog "$1" -n data vg
	stamp "$1"
	wait_sync vg/data
	on 1 lvchange -an vg/data
}
check_three_legs() { # check_three_legs STAMP
	check_inactive vg/data "1 2"
	on 2 lvchange -asy vg/data
	[ "$(get_lv 1 vg/data stripes)" = 3 ] || die "the layout is $(get_layout)"
	wait_sync vg/data
	check_legs vg/data
	check_stamp "$1"
	on 1 lvremove -qq -y vg/data
}

arrays_vg a b c d
for form in 'disk -m2' 'disk --type mirror -m+1' 'core -m2 --mirrorlog disk'; do
	echo "== $form"
	inactive_mirror "${form%% *}"
	on 1 "lvconvert -y ${form#* } vg/data"
	check_three_legs "${form%% *}"
done

echo "== after plain LVM, the refusal says how to finish"
inactive_mirror disk
on 1 lvm.plain lvconvert -y -m2 vg/data
check_refusal 1 'being converted by plain LVM' lvchange -asy vg/data
on 1 'lvm.plain lvchange -aey --poll n vg/data && lvm.plain lvconvert vg/data &&
	lvchange -an vg/data'
check_three_legs disk
arrays_remove
