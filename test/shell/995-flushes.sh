#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Each flush and FUA write reaches its array. The metadata, each leg, the log and the store have an
# array of their own, so no flush can stand in for another. See also flush-mutants.
# CM_SECTIONS: only these, separated by spaces.
# long
# subjects: log metadata module snapshots
# rig: single-arrays --disks 5 --size 32M --script-time 900
. "$RIG_SRC/test/shell/lib/power.sh"

pv=/dev/mapper failures=0
sections='arrays commands clvmd hung log mirror idle snapshot cache store degraded'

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
has_no_dirty_bit() { [ "$(get_status 1 marks)" = 0 ]; }
# scramble ARRAY: so that each write to its first extents changes something.
scramble() {
	on 1 dd if=/dev/urandom of="$pv/$1" bs=1M seek=1 count=8 oflag=direct conv=fsync status=none
}
mirror_create() { on 1 lvcreate -qq -y -m1 --mirrorlog disk -Zn -L8M -n data "$@" vg $pv/{b,c,d}; }
store_is_erased() {
	cmp -s -n 4096 -i $((array_offset * 512 + (1 << 20))):0 "$RIG_DIR/mem/disk-e" /dev/zero
}
claims_cache() {
	on 1 "grep -q back /sys/block/\$(basename \$(realpath $pv/vg-$1))/queue/write_cache"
}
caches_set() {
	local array
	for array in b c d; do
		on 1 "echo write $1 > /sys/block/$(array_loop $array)/queue/write_cache"
		array_restore $array
	done
}
# commits NAME COMMAND...
commits() {
	on 1 "${@:2}" -qq
	expect "$1" arrays_are_clean a
}

section_arrays() {
	on 1 lvcreate -qq -y -l1 -n data vg $pv/b
	data_put data first 0
	fails arrays_are_clean b
	[ "$(flushes_of b /dev/vg/data count=20 oflag=direct,dsync)" -ge 20 ] ||
		die "the array counts no flushes"
	arrays_are_clean b
}

section_commands() {
	commits lvcreate lvcreate -an -Zn -l2 -n plain vg $pv/b
	commits lvchange lvchange --addtag tag vg/plain
	commits vgcfgrestore vgcfgrestore vg
	on 1 vgreduce -qq vg $pv/e
	expect vgreduce arrays_are_clean a e
	on 1 vgextend -qq vg $pv/e
	expect vgextend arrays_are_clean a e
	commits plain-lvextend lvm.plain lvextend -l3 vg/plain $pv/b
	commits lvrename lvrename vg/plain data
	commits pvchange pvchange --addtag tag $pv/b
	commits lvremove lvremove -y vg/data
}

section_clvmd() {
	mirror_create -an --nosync
	on 1 lvm.plain lvchange -qq --addtag unflushed vg/data
	fails arrays_are_clean a
	commits activation lvchange -aey vg/data
	commits online-commit lvrename vg/data other
}

# Array e answers reads, but no flush.
section_hung() {
	local i
	mirror_create -an --nosync
	array_slow e 600000
	for i in 1 2; do
		on 1 "lvchange -an vg/data && lvm.plain lvchange -qq --addtag tag$i vg/data"
		commits beside-hung timeout $((30 * RIG_SLOW)) lvchange -aey vg/data
	done
	same "$(on 1 "ps -LC cm-flush -o stat= | grep -c ^D")" 1 "hanging flushes"
	commits commit-beside-hung timeout $((30 * RIG_SLOW)) lvrename vg/data other
	array_restore e
}

section_log() {
	mirror_create -an --nosync
	expect log-header arrays_are_clean d
	on 1 'lvchange -aey vg/data && lvchange -an vg/data && lvchange -qq -y --resync vg/data'
	expect inactive-resync arrays_are_clean d
}

section_degraded() {
	on 1 pvchange -qq -xn $pv/{a,d,e}
	array_fail c
	on 1 lvcreate -qq -y -m1 -an -Zn -l1 -n data vg
	expect first-record arrays_are_clean b
	array_restore c
	wait_for 120 "clean metadata" metadata_is_clean
	on 1 pvchange -qq -xy $pv/{a,d,e}
}

section_mirror() {
	local clean_log with_fua
	with_fua=$(flushes_of e $pv/e seek=256 count=20 oflag=direct,dsync)
	scramble b
	mirror_create -aey
	wait_sync vg/data
	expect resync wait_for 2 "the flush of the copy" arrays_are_clean b c
	expect log-write wait_for 2 "the last write to the log" arrays_are_clean d
	array_destage d
	clean_log=$(array_stable_sum d)
	data_put data first 0
	expect dirty-bit log_has_changed "$clean_log"
	data_sync data first 0
	expect mirror-flush arrays_are_clean b c
	expect mirror-fua \
		[ "$(flushes_of c /dev/vg/data count=20 oflag=direct,dsync)" -ge "$with_fua" ]
	data_put data first 0
	on 1 lvchange -an vg/data
	expect deactivation arrays_are_clean b c
}

# The writer sends no flush, so the legs can differ until the mirror sends its own.
section_idle() {
	mirror_create -aey --nosync
	data_put data first 0
	fails has_no_dirty_bit
	wait_for 60 "cleared dirty bits" has_no_dirty_bit
	expect cleared-bit arrays_are_clean b c
}

section_snapshot() {
	local count mode=e	# plain LVM's dm-snapshot shows that the checks are right
	[ "$(get_status 1 client)" != kmod ] || mode=s
	on 1 lvcreate -qq -y -a${mode}y -L8M -n data vg $pv/b
	data_put data first 0
	on 1 lvcreate -qq -s -l1 -c4k -n snap vg/data $pv/e
	[ $mode = e ] || expect new-snapshot arrays_are_clean b
	flushes_of e /dev/vg/data count=1 oflag=direct > /dev/null
	# One flush precedes the exception, and the exception is a FUA write.
	count=$(flushes_of e /dev/vg/data count=1 seek=1500 oflag=direct)
	expect exception arrays_are_clean e
	expect copy-before-exception [ "$count" -ge 2 ]
	data_sync data first 0
	expect origin-flush arrays_are_clean b
	data_sync snap second 0
	expect snapshot-flush arrays_are_clean e
}

# The targets of the module pass flushes on, even if no device below them has a cache yet.
section_cache() {
	local lv
	[ "$(get_status 1 client)" = kmod ] || return 0
	caches_set through
	mirror_create -aey --nosync
	expect mirror-cache claims_cache data
	on 1 "lvcreate -qq -y -asy -l1 -n plain vg $pv/b && lvcreate -qq -s -l1 vg/plain $pv/c"
	expect origin-cache claims_cache plain
	on 1 lvcreate -qq -y -m1 --mirrorlog core -aey -l1 -n core vg $pv/{b,c}
	caches_set back
	for lv in core data_mimage_{0,1} data_mlog plain-real lvol0-cow; do
		expect "gained-by-$lv" wait_for 20 "the reload of $lv" claims_cache "$lv"
	done
	data_sync data first 0
	expect flush-after-gain arrays_are_clean b c
}

section_store() {
	local pid
	scramble e
	mirror_create -aey --nosync
	array_slow a 500	# the new header follows the commit
	on 1 lvcreate -qq -s -m0 -l1 -c64k -n snap vg/data $pv/e &
	pid=$!
	while kill -0 $pid 2> /dev/null && ! store_is_erased; do sleep 0.1; done
	expect new-store store_is_erased
	wait $pid
	array_restore a
	on 1 dd if=/dev/urandom of=/dev/vg/data bs=1M count=5 oflag=direct status=none
	on 1 lvchange -an vg/data
	expect invalid-header arrays_are_clean e
}

arrays_vg a
expect vgcreate arrays_are_clean a
lun_add b c d e
for section in ${CM_SECTIONS:-$sections}; do
	echo "== $section"
	"section_$section"
	on 1 lvremove -qq -ff vg
done
[ $failures = 0 ] || die "$failures checks have failed"
arrays_remove
