#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvconvert --repair and vgreduce --removemissing remove failed legs with their log copies.
# long
# subjects: arrays repair
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/log-copies.sh"

is_clean() { [ "$(get_status 1 marks)" = 0 ]; }
# Such a small mirror may be copied before in_sync looks.
full_resync_count() {
	awk '/all regions out of sync/ { n++ } END { print n + 0 }' "$RIG_DIR"/log/syslog-*
}

arrays_vg a b c d
gives abc/abc lvcreate -y -m2 -l2 --nosync -n data vg
stamp first

echo "== the first leg is lost while the mirror is idle"
wait_for 60 "the dirty bit to be cleared" is_clean
array_fail a
resyncs=$(full_resync_count)
gives bc/bc lvconvert -f --repair vg/data
check_stamp first
in_sync "the repair"
[ "$(full_resync_count)" = "$resyncs" ] || die "the repair has discarded the bitmap"
array_replace a

echo "== a leg fails on a PV that LVM still uses"
on 1 lvcreate -qq -an -Zn -l1 -n other vg /dev/mapper/b
on_all "printf '%s\n' '0 2048 linear /dev/ubdb $array_offset' \
	'2048 $((array_sectors - 2048)) error' | dmsetup load b && dmsetup resume --noflush b"
stamp second
gives cd/cd lvconvert -y -i1 --repair vg/data /dev/mapper/{b,d}
check_stamp second
check_legs vg/data
array_restore b

echo "== a separate log copy is lost"
gives cd/cda lvconvert --mirrorlog mirrored vg/data /dev/mapper/a
array_fail a
stamp third
gives cd/cd vgreduce --removemissing --force vg
in_sync "the repair"

echo "== the first leg is lost while the mirror is inactive"
on 1 lvchange -an vg/data
array_fail c
gives d/ vgreduce --removemissing --force vg
check_inactive vg/data "1 2"
on 1 lvchange -aey vg/data
check_stamp third
arrays_remove
