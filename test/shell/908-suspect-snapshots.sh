#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Snapshots that may hold the data of a damaged leg are named on all nodes, and not merged unasked.
# long
# subjects: scrub snapshots
# rig: pair-arrays --script-time 900
. "$RIG_SRC/test/shell/lib/good-leg.sh"

alarms_are() { # alarms_are NODE NAMES
	[ "$(ctl_get "$1" '[$all.alarms[] | select(.kind == "snapshot-suspect") | .lv[3:]] |
		join(" ")')" = "$2" ]
}
suspects_are() { # suspects_are NAME...
	local n tagged
	for n in 1 2; do wait_for 30 "the alarms for '$*' on node $n" alarms_are $n "$*"; done
	tagged=$(on 1 lvs --noheadings -o lv_name @cmirror_suspect | xargs)
	[ "$tagged" = "$*" ] || die "the tag is on '$tagged', not on '$*'"
}
snapshot() { on 1 lvcreate -s -m0 -L12M -n "$@"; }

arrays_vg a b c d
data_create a b

echo '== a write copies the damage, and hides it from the repair'
snapshot before vg/data $pv/c
damage a
ctl_says 1 3 differs scrub start --wait vg/data
suspects_are before
snapshot during vg/data $pv/c 2>&1 | has 'WARNING: The legs of vg/data differ'
data_write new
snapshot empty vg/data $pv/c
suspects_are before during empty
on 2 cmirrorctl scrub start --wait --repair --from $pv/b vg/data
on 1 grep -aq rot /dev/vg/before
suspects_are before during
snapshot after vg/data $pv/c
data_write newer
ctl_says 1 0 clean scrub start --wait vg/data
suspects_are before during
ctl_says 2 2 'vg/before: the snapshot may hold' health vg/data
ctl_says 2 2 'may hold data of a damaged leg' health --cluster
check_refusal 2 'may hold data of a damaged leg' lvconvert --merge vg/before

echo '== inactive, and after a reboot'
on 1 lvchange -an vg/data
arrays_power_cycle a b c d
suspects_are before during
check_refusal 1 'may hold data of a damaged leg' lvconvert --merge vg/during
on 1 lvchange -ay vg/data

echo '== the ways to end it'
ctl_says 2 0 dismissed dismiss vg/during
ctl_says 2 1 'nor a suspect snapshot' dismiss vg/after
suspects_are before
on 1 lvremove -y vg/{during,empty,after}
on 1 lvconvert --merge --force -i1 vg/before
suspects_are

echo '== repairs without an earlier alarm; a set'
on 1 lvcreate -qq -y -L4M -n other vg $pv/d
on 1 lvcreate -s -L12M -n set vg/data vg/other
data_write good
for repair in 'check --repair' 'scrub start --wait --repair'; do
	damage a
	on 1 "cmirrorctl $repair --from $pv/b vg/data"
	suspects_are data_set
	check_refusal 1 'vg/data_set: it may hold' lvconvert --merge @cmirror_set=vg/set
	on 1 cmirrorctl dismiss vg/data_set
	suspects_are
done
on 1 lvremove -y vg/data_set vg/other

echo '== the legs of a store differ'
snapshot stored -m1 vg/data $pv/c $pv/d
snapshot plain vg/data
data_write last
leg_spoil stored_mimage_1 1
ctl_says 1 3 differs scrub start --wait vg/stored
suspects_are stored
on 1 lvremove -y vg/stored
suspects_are
on 1 lvremove -y vg/data
arrays_remove
