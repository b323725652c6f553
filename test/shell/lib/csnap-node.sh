#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# csnap-node.sh FUNCTION ARGUMENTS: the node's side of csnap.sh.
#
# Store N lies on /dev/ubdb, with the origin oN and the snapshot sN. Each step of a copy-out passes
# through a device of its own, which a test can suspend: readN, dataN, flushN and commitN.
set -eu -o pipefail
origin_sect=16384 chunk_sect=32 slot_sect=40960
dm=/dev/mapper

store_id() { sed -n "$1p" /host/store-ids; }
# The UUID keeps LVM from scanning it.
create() {
	dmsetup create --noudevrules --noudevsync --verifyudev -u "LVM-test-$1" "$1" <<< "$2"
}
reload() {
	dmsetup load "$1" <<< "$2"
	dmsetup resume --noudevrules --noudevsync --nolockfs "$1"
}
hold() { dmsetup suspend --noudevsync --nolockfs "$@"; }
release() { dmsetup resume --noudevrules --noudevsync "$@"; }
remove() { dmsetup remove --retry --noudevsync --verifyudev "$@"; }
store_map() { echo "0 20480 linear /dev/ubdb $(($1 * slot_sect + origin_sect))"; }

# The header and the only metadata area are the first two chunks.
cow_table() { # cow_table N SECTORS
	local head=$((2 * chunk_sect))
	echo "0 $head delay $dm/commit$1 0 0 $dm/commit$1 0 0 $dm/flush$1 0 0"
	echo "$head $(($2 - head)) delay $dm/data$1 $head 0 $dm/data$1 $head 0 $dm/flush$1 0 0"
}

format() {
	local n
	for n; do
		dd if=/dev/zero of=/dev/ubdb bs=4k count=1 oflag=direct status=none \
			seek=$(((n * slot_sect + origin_sect) / 8))
		dd if=/host/pattern of=/dev/ubdb bs=1M seek=$((n * slot_sect / 2048)) \
			oflag=direct status=none
	done
}

attach() { # attach N [CHUNK_SECT]
	csnapd --attach "store=$(store_id "$1") origin_uuid=$(printf %032d "$1") vg=vg lv=s$1
		origin=o$1 store_dev=$dm/cow$1 origin_dev=$dm/real$1 origin_sect=$origin_sect
		chunk_sect=${2-$chunk_sect}"
}
request() { csnapd "--$1" "$(store_id "$2")"; }

load() { # load N [STORE_SECTORS]
	local step
	create "read$1" "0 $origin_sect linear /dev/ubdb $(($1 * slot_sect))"
	create "real$1" "0 $origin_sect linear $dm/read$1 0"
	for step in data flush commit; do create "$step$1" "$(store_map "$1")"; done
	create "cow$1" "$(cow_table "$1" "${2-20480}")"
	create "o$1" "0 $origin_sect csnap-origin $dm/real$1 1 $(store_id "$1") $chunk_sect"
	create "s$1" "0 $origin_sect csnap $dm/real$1 $dm/cow$1 P $chunk_sect $(store_id "$1")"
}
unload() { remove {s,o,cow,real,read,data,flush,commit}"$1"; }

up() {
	local n
	for n; do
		load "$n"
		attach "$n"
	done
	for n; do request wait "$n"; done
}

down() {
	local n
	for n; do
		request detach "$n"
		unload "$n"
	done
}

grow() {
	reload "cow$1" "$(cow_table "$1" "$2")"
	request resize "$1"
}

write_chunks() { # write_chunks N CHUNK [COUNT]
	dd if=/dev/zero of="$dm/o$1" bs=$((chunk_sect * 512)) seek="$2" count="${3-1}" \
		oflag=direct conv=nocreat status=none
}

is_busy() { grep -q '[1-9]' "/sys/dev/block/$(stat -Lc %Hr:%Lr "$dm/$1")/inflight"; }
has_pattern() { dd if="$dm/$1" bs=1M iflag=direct status=none | cmp - /host/pattern; }

unchanged() {
	local n
	for n; do has_pattern "s$n"; done
}

# The kernel's own dm-snapshot reads the same bytes.
unchanged_for_stock() {
	local n
	for n; do
		create stock "0 $origin_sect snapshot $dm/real$n $dm/cow$n P $chunk_sect"
		has_pattern stock
		remove stock
	done
}

is_gone() { ! pgrep -x csnapd > /dev/null; }
# Without dlm_controld the kernel never closes a lockspace, so an empty process remains.
has_exited() { ! grep -qs . "/proc/$(cat /run/csnapd.pid)/cmdline"; }
signal() { kill "-$1" "$(cat /run/csnapd.pid)"; }

"$@"
