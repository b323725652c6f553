#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Repairs and resyncs copy from the leg that the administrator names, or else from the majority.
# long
# subjects: repair scrub
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/good-leg.sh"

# Each command finds the damage on what is then the first leg.
repairs_by_name() { # repairs_by_name FIRST SECOND
	damage "$1"
	ctl_says 2 0 '^1 marked' check --repair --from "$pv/$2" vg/data
	check_good a b
	damage "$2"
	ctl_says 2 0 'repaired' scrub start --wait --repair --from "@site_$1" vg/data
	check_good a b
}
resyncs_by_name() { # resyncs_by_name FIRST SECOND
	damage "$1"
	on 1 cmirrorctl resync start --yes --from "$pv/$2" vg/data
	on 1 lvchange -asy vg/data
	wait_sync vg/data
	check_good a b
}

arrays_vg a b c d
for array in a b; do on 1 pvchange -qq --addtag site_$array --addtag both $pv/$array; done
data_create a b

echo '== wrong names'
ctl_says 1 1 'has no leg on' check --repair --from $pv/c vg/data
ctl_says 1 1 'has several legs on' scrub start --repair --from @both vg/data
ctl_says 1 1 'Failed to find' resync start --yes --from $pv/a vg/none
ctl_says 1 1 'nothing was copied' resync start --from $pv/b vg/data

echo '== active'
repairs_by_name a b
resyncs_by_name a b

echo '== a repair still counts when another node takes over its scrub'
on 1 lvchange -aln vg/data
on 2 cmirrorctl resync pause vg/data
damage a
bg 2 scrub cmirrorctl scrub start --wait --repair vg/data
wait_for 60 'the repair' on 2 'dmsetup status vg-data | grep -qw 3/4'
on 1 lvchange -aly vg/data
on 2 cmirrorctl resync resume vg/data
bg_wait scrub 120
scrub_is 1 data '.result == "repaired" and .repaired_bytes == 512'
check_good a b

echo '== inactive'
on 1 lvchange -an vg/data
repairs_by_name b a
wait_for 60 'the deactivation' check_inactive vg/data '1 2'
resyncs_by_name b a

echo '== with a core log'
on 1 lvconvert --mirrorlog core vg/data
resyncs_by_name a b
on 1 lvchange -an vg/data
resyncs_by_name b a

echo '== a scrub is for the mirror that has the name now'
on 1 lvcreate -qq -y -m1 -L8M -n other vg $pv/c $pv/d
for round in 1 2 3; do
	on 1 'lvrename -qq vg/data swap && lvrename -qq vg/other data && lvrename -qq vg/swap other'
	ctl_says 2 0 'clean' scrub start --wait vg/data
	scrub_is 2 data '.result == "clean"' || check_say "in round $round"
done
on 1 lvremove -qq -y vg/other

echo '== each of three legs is wrong in another sector of one block'
on 1 lvremove -qq -y vg/data
data_create a b c
for repair in 'check --repair' 'scrub start --wait --repair'; do
	damage a 9000
	damage b 9001
	damage c 9002
	on 2 "cmirrorctl $repair vg/data"
	check_good a b c
done
scrub_is 1 data '.repaired_bytes == 1536'

echo '== a named leg overrules the majority'
for repair in 'check --repair' 'scrub start --wait --repair'; do
	damage a
	damage b
	on 1 "cmirrorctl $repair --from $pv/c vg/data"
	check_good a b c
done

echo '== replacing the third leg would copy the damaged first over the second'
damage c
ctl_says 1 3 differs scrub start --wait vg/data
check_refusal 2 'legs that stay may differ' lvconvert -y --replace $pv/b vg/data $pv/d
on 2 cmirrorctl scrub start --wait --repair vg/data
on 2 lvconvert -y -i1 --replace $pv/b vg/data $pv/d
check_good a c d
arrays_remove
