#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# 1,024 mirrors run, are reported, and survive a restart of the daemons and the loss of an array.
# The next one is refused. CM_SCALE_MIRRORS: only that many, which leaves out the refusal.
# long
# subjects: scale
# rig: single-arrays --size 2G --mem 4G --token 30000 --script-time 3600 --disks 3
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"
maximum=1024
count=${CM_SCALE_MIRRORS:-$maximum}
[[ $count =~ ^[1-9][0-9]{0,3}$ && $count -ge 2 && $count -le $maximum ]] ||
	die "CM_SCALE_MIRRORS: 2 to $maximum, not '$count'"
extra=m$((count + 1))

slowly() {
	bg 1 slow "$@"
	bg_wait slow 1500
}
marks_counted() {
	sleep 15
	[ "$(on 1 'vgcfgbackup -qq --nolocking -f /tmp/vg vg; grep -c _stale_ /tmp/vg')" = "$1" ]
}
all_write() {
	slowly "for i in {1..$count}; do echo $1 > /dev/mapper/vg-m\$i || exit; done
		[ \$(grep -lam1 $1 /dev/mapper/vg-m{1..$count} | wc -l) = $count ]"
}

arrays=(a b)
for array in a b; do array_create $array; done
on 1 vgcreate -qq --shared --metadatasize 8m vg /dev/mapper/{a,b}
udev_stop
mirrors_generate $((count + 1))
slowly lvchange -ay -S "lv_name != $extra" vg

echo "== $count mirrors of at most $maximum"
wait_for 200 "current legs" legs_counted current $((2 * count))
if ((count == maximum)); then
	seqno=$(get_lv 1 vg/m1 vg_seqno)
	check_refusal 1 "$count mirrors are active, the maximum" lvchange -ay vg/$extra
	check_refusal 1 "$count mirrors are active, the maximum" lvcreate -m1 -l1 -n new vg
	fails on 1 "dmsetup ls | grep $extra"
	[ "$(get_lv 1 vg/m1 vg_seqno)" = "$seqno" ] || die "a refusal has changed the metadata"
fi
on 1 "lvchange -an vg/m1 && lvchange -aey vg/$extra && lvchange -an vg/$extra && lvchange -ay vg/m1"
[ "$(on 1 cat /proc/sys/fs/aio-nr)" -le 16384 ] || die "too few AIO events are left for others"

echo "== restarts"
for daemon in cmirrord clvmd; do
	slowly "pkill -KILL -x $daemon
		while pgrep -x $daemon > /dev/null; do sleep 1; done; $daemon"
done
wait_for 200 "current legs" legs_counted current $((2 * count))

echo "== an array fails, and the metadata changes, which exceeds 1 MiB at the maximum"
array_fail a
all_write degraded
wait_for 200 "failed legs" legs_counted failed "$count"
wait_for 600 "the stale marks" marks_counted "$count"
slowly lvextend -l +1 vg/m2

echo "== it returns"
array_restore a
wait_for 900 "current legs" legs_counted current $((2 * count))
wait_for 900 "the end of the marks" marks_counted 0
check_legs vg/m2

echo "== the end"
slowly vgchange -an vg
wait_for 300 "metadata without a missing PV" check_stock vg
mirrors_generate 1
udev_start
arrays_remove
