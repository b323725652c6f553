#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvconvert --merge restores the origin on all legs and returns it to shared mode, also after it
# was killed. A leg may be stale. An open origin and an invalid snapshot are refused.
# long
# subjects: snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/snapshot-commands.sh"

while_open() {
	bg 2 opener 'exec 3< /dev/vg/data; touch /tmp/open
		while [ -e /tmp/open ]; do sleep 1; done'
	wait_for 20 'the open' on 2 test -e /tmp/open
	check_refusal 1 'n2.*in use' lvconvert --merge vg/one
	on 2 rm /tmp/open
	bg_wait opener 20
}

with_stale_leg() {
	on 1 cmirrorctl leg offline vg/data_mimage_0 vg/data
	check_refusal 1 'stale leg|not in sync' env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/data
	on 2 lvconvert --merge -i 1 vg/one
	on 1 cmirrorctl leg online vg/data_mimage_0 vg/data
	wait_for 60 'the rebuild' on 1 cmirrorctl health
}

beside_another() {
	check_legs vg/data
	lvs_are data two
	holds data first
	holds two second
	on_all cmirrorctl health vg/data vg/two
}

killed() {
	# shellcheck disable=SC2016 # expanded on the node
	on 1 'setsid lvconvert --merge vg/two &
		until dmsetup table | grep -q snapshot-merge; do kill -0 $! || exit; done
		kill -KILL -- -$!'
	check_refusal 2 'exclusively' lvchange -asy vg/data
	on 1 lvchange -asy vg/data
	lvs_are data
	check_active vg/data "1 2"
	holds data second
	wait_sync vg/data
	check_legs vg/data
}

linear() {
	on 1 'lvremove -y vg/data && lvcreate -y -an -L 8M -n data vg'
	on_all lvchange -asy vg/data
	on 1 lvcreate -s -L 4M -n full vg/data
	overwrite 2 5120
	check_refusal 1 invalid lvconvert --merge vg/full
	stamp 1 first
	on 1 'lvremove -y vg/full && lvcreate -s -L 4M --addtag undo vg/data'
	stamp 2 second
	on 1 lvconvert --merge -i 1 @undo
	on 2 lvchange -asy vg/data
	holds data first
}

in_background() {
	on 1 lvcreate -s -L 4M -n undo vg/data
	stamp 2 second
	on 1 lvconvert --merge --background -i 1 vg/undo
	on 1 lvchange -asy vg/data
	on 2 lvchange -asy vg/data
	lvs_are data
	holds data first
}

mirror data 8M
wait_sync vg/data
stamp 1 first
on 1 lvcreate -s -L 4M -n one vg/data
stamp 2 second
on 2 lvcreate -s -L 4M -n two vg/data
stamp 1 third
step while_open
step with_stale_leg
step beside_another
step killed
step linear
step in_background
steps_end
