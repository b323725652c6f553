#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Rescue reads what each release has left on either array in a power cut, on a machine without a
# cluster. CM_PARTS selects the releases.
# long
# subjects: releases repair
# rig: bare --nodes 1 --disks 4 --size 128M --corosync none
. "$RIG_SRC/test/shell/lib/modes.sh"
. "$RIG_SRC/test/shell/lib/recording.sh"

# The releases before 2ae8b510 could not mirror the store of the snapshot that is being merged.
rescued_check() { # rescued_check RELEASE ARRAY LV
	case $2-$3,$1 in
	a-onb,* | b-ona,* | b-linear,*) grep "^vg/$3: lost" "$RIG_DIR/listed" ;;
	a-merged,7047565 | a-merged,6e8a77c) grep '^vg/merged: stale' "$RIG_DIR/listed" ;;
	*)
		torn_settle "$3" "/dev/mapper/rescue-vg-$3"
		contents_check 1 "$3" "/dev/mapper/rescue-vg-$3"
		;;
	esac
}

for release in $(releases_with mirrors); do
	recording_load "$release" mirrors
	for left in a b; do
		echo "== array $left"
		nodes_forget
		array_restore $left
		on 1 cmirrorctl rescue | tee "$RIG_DIR/listed"
		for lv in "$recording"/lvs/*; do rescued_check "$release" $left "${lv##*/}"; done
		cmp "$RIG_DIR/mem/disk-$left" "$recording/disk-$left"
		on 1 'cmirrorctl rescue convert --yes vg && vgchange -ay vg'
		for lv in stopped crashed; do contents_check 1 $lv; done
		on 1 "vgchange -an vg && dmsetup remove --retry $left"
	done
	echo "part: ok $release"
done
