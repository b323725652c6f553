#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each flush and FUA write reaches its array. The metadata, each leg, the log and the store have an
# array of their own, so no flush can stand in for another. See also flush-mutants.
# long
# rig: --nodes 1 --cluster --disks 5 --size 32M --token 10000 --script-time 900
. "$RIG_SRC/test/shell/lib/power.sh"

pv=/dev/mapper failures=0

# expect NAME COMMAND...: goes on after a failure.
expect() {
	"${@:2}" || { echo "flush check failed: $1"; failures=$((failures + 1)); }
}
# flushes_of ARRAY DEVICE dd OPTIONS...: how many the array gets for these writes.
flushes_of() {
	local before
	before=$(array_flushes "$1")
	on 1 dd if=/dev/urandom of="$2" bs=4k status=none "${@:3}"
	echo $(($(array_flushes "$1") - before))
}
log_has_changed() { [ "$(array_stable_sum d)" != "$1" ] && arrays_are_clean d; }

arrays_vg a
lun_add b c d e

echo "== the arrays"
on 1 lvcreate -qq -y -l1 -n plain vg $pv/b
expect lvm-commit arrays_are_clean a
data_put plain first 0
fails arrays_are_clean b
with_fua=$(flushes_of b /dev/vg/plain count=20 oflag=direct,dsync)
arrays_are_clean b
[ "$with_fua" -ge 20 ] || die "the array counts no flushes"
on 1 lvremove -qq -y vg/plain
expect checked-commit arrays_are_clean a

echo "== a mirror"
on 1 dd if=/dev/urandom of=$pv/b bs=1M seek=1 count=8 oflag=direct conv=fsync status=none
on 1 lvcreate -qq -y -m1 --mirrorlog disk -an -Zn -L8M -n data vg $pv/{b,c,d}
expect new-log arrays_are_clean a d
on 1 'lvm.plain lvchange -qq --addtag unflushed vg/data'
fails arrays_are_clean a
on 1 lvchange -aey vg/data
expect activation arrays_are_clean a
wait_sync vg/data
expect resync wait_for 2 "the flush of the copy" arrays_are_clean b c
expect log-write wait_for 2 "the last write to the log" arrays_are_clean d
array_destage d
clean_log=$(array_stable_sum d)
data_put data first 0
expect dirty-bit log_has_changed "$clean_log"
data_sync data first 0
expect mirror-flush arrays_are_clean b c
expect mirror-fua [ "$(flushes_of c /dev/vg/data count=20 oflag=direct,dsync)" -ge "$with_fua" ]
data_put data first 0
on 1 lvchange -an vg/data
expect deactivation arrays_are_clean b c
on 1 'lvchange -aey vg/data && lvrename -qq vg/data origin'
expect online-commit arrays_are_clean a
on 1 lvremove -qq -y vg/origin

echo "== a snapshot"
mode=e	# plain LVM's dm-snapshot shows that the checks are right
[ "$(get_status 1 client)" != kmod ] || mode=s
on 1 lvcreate -qq -y -a${mode}y -L8M -n data vg $pv/b
on 1 lvcreate -qq -s -l1 -c4k -n snap vg/data $pv/e
flushes_of e /dev/vg/data count=1 oflag=direct > /dev/null
# One flush precedes the exception, and the exception is a FUA write.
count=$(flushes_of e /dev/vg/data count=1 seek=1500 oflag=direct)
expect exception arrays_are_clean e
expect copy-before-exception [ "$count" -ge 2 ]
data_sync data first 0
expect origin-flush arrays_are_clean b
data_sync snap second 0
expect snapshot-flush arrays_are_clean e

[ $failures = 0 ] || die "$failures checks have failed"
on 1 lvremove -qq -ff vg/data
arrays_remove
