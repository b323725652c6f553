#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An origin activates with a damaged and a foreign store. Those snapshots are invalid, their stores
# are not written, and the third is unharmed.
# long
# subjects: snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/origins.sh"

# header_of NAME: its 4 KiB block on /dev/ubda.
header_of() { on 1 dmsetup table "vg-$1-cow" | awk '{ print $5 / 8 }'; }
stores_sum() {
	on 1 "for block in $damaged $foreign; do
		dd if=/dev/ubda bs=4k skip=\$block count=64 iflag=direct status=none; done | cksum"
}

on 1 lvcreate -y -an -L 8M -n data vg
on_all lvchange -asy vg/data
for name in good damaged foreign; do on 1 lvcreate -s -n $name -L 12M vg/data /dev/ubda; done
snapshot_check good
good=$(header_of good) damaged=$(header_of damaged) foreign=$(header_of foreign)
on_all lvchange -aln vg/data

overwrite='dd of=/dev/ubda bs=4k count=1 oflag=direct status=none'
on 1 "$overwrite seek=$damaged if=/dev/urandom
	$overwrite seek=$foreign if=/dev/ubda iflag=direct skip=$good"
before=$(stores_sum)
on_all lvchange -asy vg/data
load_start
is_invalid damaged
is_invalid foreign
snapshot_check good
[ "$(stores_sum)" = "$before" ] || die "a store that is not ours was written"
on 2 lvremove -y vg/damaged vg/foreign
stack_is good
load_verify
