# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Arrays that lose their unflushed writes in a power cut, for a rig with one node. Sourced first.
#
# The cache of an array is the node's page cache below a buffered loop device. Background writeback
# is off, so only a flush or FUA write reaches the disk, and it takes the whole cache of that array
# along. Nothing else may write much: memory pressure would empty the caches too.
. "$RIG_SRC/test/shell/lib/modes.sh"

write_through=''	# the arrays without a cache, as in 'a c'
large_sectors=''	# those with sectors of 4096 bytes

array_loop() { echo "loop$((36#$1 + 10))"; }

# Replaces the function of arrays.sh. A cache outlives array_fail, as when only a path is lost.
array_restore() {
	local loop bytes=512 cache=back direct=off
	loop=$(array_loop "$1")
	[[ $large_sectors != *$1* ]] || bytes=4096
	[[ $write_through != *$1* ]] || cache=through direct=on
	on 1 "[ ! -e /sys/block/$loop/loop ] || exit 0
		sysctl -qw vm.dirty_{writeback_centisecs=0,background_ratio=80,ratio=90} &&
		losetup -b $bytes --direct-io=$direct /dev/$loop /dev/ubd$1 &&
		echo write $cache > /sys/block/$loop/queue/write_cache"
	array_target "$1" "linear /dev/$loop $array_offset"
}

# Replaces that of modes.sh.
array_slow() {
	local disk
	disk="/dev/$(array_loop "$1") $array_offset"
	array_target "$1" "delay $disk 0 $disk $2"
}

# array_destage ARRAY: it writes its cache back by itself.
array_destage() { on 1 sync "/dev/ubd$1"; }

# power_cut [ARRAY...]: the node and all caches lose power. It boots with these arrays, or all.
power_cut() {
	[ $# != 0 ] || set -- "${arrays[@]}"
	arrays_power_cycle "$@"
}

# array_stable_sum ARRAY: of what a power cut would leave now.
array_stable_sum() { cksum < "$RIG_DIR/mem/disk-$1"; }

# arrays_are_clean ARRAY...: a power cut would lose nothing. A direct read would empty the cache.
arrays_are_clean() {
	local array stable
	for array; do
		stable=$(array_stable_sum "$array")
		[ "$(on 1 "cksum < /dev/ubd$array")" = "$stable" ] ||
			check_say "array $array has unflushed writes" || return
	done
}

# array_flushes ARRAY: their number since the boot. A FUA write counts as one.
array_flushes() { on 1 cat "/sys/block/$(array_loop "$1")/stat" | awk '{ print $16 }'; }

# data_put LV NAME MIB [dd OPTIONS]: writes 1 MiB of new data at that offset.
data_put() {
	head -c 1M /dev/urandom > "$RIG_DIR/data-$2"
	on 1 dd if="/host/data-$2" of="/dev/vg/$1" bs=1M seek="$3" oflag=direct status=none "${@:4}"
}
# Each takes LV NAME MIB.
data_sync() { data_put "$@" conv=fsync; }
data_is() {
	on 1 "dd if=/dev/vg/$1 bs=1M skip=$3 count=1 iflag=direct status=none |
		cmp -s - /host/data-$2" || check_say "vg/$1 lacks the data '$2' at $3 MiB"
}
