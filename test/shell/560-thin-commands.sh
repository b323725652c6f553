#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# LVM's commands work on a thin pool on mirrors, from either node, and plain LVM can take it over.
# long
# subjects: thin commands
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/thin.sh"

arrays_vg a b
echo '== a pool and a volume'
on 1 lvcreate -T -m1 -L 64M vg/web
lv_is web segtype thin-pool
lv_is web_tdata segtype mirror
on 1 lvcreate -T -V 1G -n disk vg/web
pool_runs_on web 1
holds_zeros 1 disk 512
fill 1 disk monday
lv_is disk data_percent 0.39
ctl_must 1 '$all.pools[] | [.name, .state, .virtual_bytes, .data_used_bytes]' \
	'["vg/web","running",1073741824,4194304]'
ctl_says 1 0 '^vg/web .* 6.25% .* running' status vg/web
wait_for 60 'good health' on 1 cmirrorctl health

echo '== snapshots, also from the other node'
on 1 lvcreate -s -n mon vg/disk
fill 1 disk tuesday
on 2 lvcreate -s -n tue vg/disk
fill 1 disk wednesday
on 1 lvchange -K -ay vg/mon vg/tue
holds 1 mon monday
holds 1 tue tuesday
check_refusal 2 'uses its pool|locked by other host' lvchange -K -ay vg/mon
pool_runs_on web 1

echo '== a rollback leaves the other snapshot'
on 2 lvconvert --merge vg/mon
holds 1 disk monday
holds 1 tue tuesday
fails on 1 lvs vg/mon

echo '== sizes, names and properties'
on 2 lvextend -L 2G vg/disk
[ "$(on 1 blockdev --getsize64 /dev/vg/disk)" = $((2 << 30)) ]
on 2 lvextend -L +16M vg/web
on 1 dmsetup table vg-web-tpool | has "^0 $((80 << 11)) thin-pool"
on 1 lvrename vg/disk root
holds 1 root monday
on 1 lvchange -pr --addtag kept vg/tue
[ "$(on 1 blockdev --getro /dev/vg/tue)" = 1 ]
lv_is tue lv_tags kept

echo '== refusals'
check_refusal 1 'cannot be reduced' lvreduce -y -L -4M vg/web
check_refusal 1 'two legs' lvconvert -y -m0 vg/web
check_refusal 1 'mirrored log' lvconvert -y --mirrorlog core vg/web
check_refusal 1 'not supported' lvchange -Zn vg/web
check_refusal 1 'writes to it' lvchange -pr vg/web_tdata
check_refusal 1 'exists' lvcreate -T -V 1G -n root vg/web
check_refusal 2 'locked by other host' lvm.plain lvchange -aey vg/root
device_hold 1 /dev/vg/root
fails on 2 lvremove -y vg/root
device_release 1
holds 1 root monday

echo '== discards free the pool'
on 1 lvremove -y vg/tue
on 1 blkdiscard -f /dev/vg/root
on 1 dmsetup status vg-web-tpool	# which commits
lv_is web data_percent 0.00
holds_zeros 1 root 0

echo '== clones of one template on two nodes'
on 1 lvcreate -y -m1 -L 8M -n debian vg
fill 1 debian template
check_refusal 1 'read-only' lvcreate -s --thinpool vg/web -n clone vg/debian
on 1 lvchange -pr vg/debian
on 1 lvcreate -s --thinpool vg/web -n one vg/debian
on 2 lvcreate -T -m1 -L 16M vg/mail
on 2 lvcreate -s --thinpool vg/mail -n two vg/debian
fill 1 one changed
holds 1 one changed
holds 2 two template
on 2 lvextend -L +8M vg/two
holds_zeros 2 two 8
check_refusal 1 'template of thin clones' lvremove -y vg/debian
check_refusal 1 'two legs' lvconvert -y -m0 vg/debian

echo '== plain LVM reads it after a hand-over'
on 1 lvchange -an vg/one vg/root vg/web
on 2 lvchange -an vg/two vg/mail
on 1 lvchange -an vg/debian
pools_are_gone
pool_check web
on 2 lvm.plain lvchange -aey vg/one
holds 2 one changed
on 2 lvm.plain lvchange -an vg/one vg/web vg/debian

echo '== a snapshot set over two pools'
on 1 lvchange -ay vg/one vg/two
on 2 lvcreate -s -n night vg/one vg/two
on 1 cmirrorctl snapshot-sets vg | has -E ' complete( +(one|two)_night){2}'
fill 1 one later
fill 1 two later
on 2 lvconvert --merge @cmirror_set=vg/night
holds 1 one changed
holds 1 two template
on 1 lvchange -an vg/one vg/two

echo '== the policy gives each LV a pool, and removes it again'
on 1 cmirrorctl policy vg --mirrors 1 --thin yes
on 1 lvcreate -y -L 16M -n guest vg
lv_is guest segtype thin
is_active_on guest '1 2'
fill 2 guest policy
on 1 lvextend -L 32M vg/guest
on_all 'test $(blockdev --getsize64 /dev/vg/guest) = 33554432'
holds 1 guest policy
on 1 lvremove -y vg/guest
fails on 1 lvs vg/pool0

echo '== removal'
on 2 lvrename vg/web www
on 2 lvchange -ay vg/one
holds 2 one changed
on 1 lvremove -y vg/www
on 1 lvremove -y vg
[ -z "$(on 1 lvs -a --noheadings vg)" ]
pools_are_gone
arrays_remove
