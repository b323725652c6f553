# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The tests 315-*-rescue.sh. The first release has neither snapshots nor moves.
. "$RIG_SRC/test/shell/lib/rescue.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

version_copy 1 release
cluster_up
check_version 1 release release
arrays_vg a b c
on 1 vgchange -qq -s 1M vg
on 1 lvcreate -y --type mirror -m1 -L 16M -n data vg $pv/a $pv/b
wait_sync vg/data
if ! is_first_release; then
	for lv in origin merged moved; do mirror_fill $lv; done
	for array in a b; do on 1 lvcreate -s -L 5M -n on$array vg/origin $pv/$array; done
	word_fill origin new 4
	if release_mirrors_snapshots; then
		on 1 lvcreate -s -m1 -L 5M -n undo vg/merged $pv/a $pv/b
	else
		on 1 lvcreate -s -L 5M -n undo vg/merged $pv/b
	fi
	on 1 lvchange -y -aey vg/merged
fi
load_start
is_first_release || move_and_merge_begin

for left in a b; do
	echo "== array $left"
	fresh_machine $left
	[ $left = b ] || load_lost 1
	sums=$(cksum "$RIG_DIR"/mem/disk-?)
	on 1 cmirrorctl rescue | tee "$RIG_DIR/listed"
	writers_check 1 $pv/rescue-vg-data
	if ! is_first_release; then
		word_check mapper/rescue-vg-origin new 4
		for lv in on$left moved; do word_check "mapper/rescue-vg-$lv" old 4; done
		if [ $left = b ] || release_mirrors_snapshots; then
			word_check mapper/rescue-vg-merged old 4
		else
			grep -q '^vg/merged: stale' "$RIG_DIR/listed"
		fi
	fi
	same "$(cksum "$RIG_DIR"/mem/disk-?)" "$sums" "the disks"
	on 1 'cmirrorctl rescue convert --yes vg && vgchange -ay vg'
	writers_check 1 /dev/vg/data
done
trap - EXIT
crash 1
