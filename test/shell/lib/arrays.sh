# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Storage arrays that can fail. Sourced first, by tests with a profile that has unused disks.
#
# Array a is /dev/mapper/a, a map over /dev/ubda, and so on. The map starts at an offset, so that
# LVM finds each label once. NODES is a list such as "1 3", by default all running nodes.
. "$RIG_SRC/test/shell/lib/aux.sh"

arrays=()
array_offset=8192
array_sectors=$(($(numfmt --from=iec "$RIG_SIZE") / 512 - array_offset))

# array_target ARRAY TARGET [NODES]: creates the map, or replaces its table.
array_target() {
	local table="0 $array_sectors $2"
	on_each "${3:-$(rig_live)}" "if [ -e /dev/mapper/$1 ]; then
		dmsetup load $1 --table '$table' && dmsetup resume --noflush --nolockfs $1
		else dmsetup create $1 --table '$table'; fi"
}

# Each takes ARRAY [NODES]. A node that has just booted has no arrays until array_restore.
array_restore() { array_target "$1" "linear /dev/ubd$1 $array_offset" "${2-}"; }
array_fail() { array_target "$1" error "${2-}"; }
array_refuse_writes() {
	array_target "$1" "flakey /dev/ubd$1 $array_offset 0 3600 1 error_writes" "${2-}"
}

# array_bad_sectors ARRAY SECTOR...: a node cannot read them until it has written them.
array_bad_sectors() {
	local sector
	array_target "$1" "dust /dev/ubd$1 $array_offset 512"
	for sector in "${@:2}"; do
		on_all dmsetup message "$1" 0 addbadblock $((array_offset + sector))
	done
	on_all dmsetup message "$1" 0 enable
}

# metadata_damage ARRAY header|text: zeroes a sector of its metadata area, whatever the map allows.
metadata_damage() {
	local byte=4096
	[ "$2" = header ] || byte=$((byte + 512 + $(on 1 pvck --dump headers "/dev/mapper/$1" |
		sed -n 's/^ *mda_header_1.raw_locn\[0\].offset \([0-9]*\).*/\1/p')))
	on 1 dd if=/dev/zero "of=/dev/ubd$1" seek=$((array_offset + byte / 512)) count=1 \
		oflag=direct status=none
}

# thin_metadata_damage NODE POOL: overwrites the index of its free metadata, which the superblock
# names at byte 208. The pool's mirrors are active on NODE, and no node runs the pool.
thin_metadata_damage() {
	on "$1" "meta=/dev/mapper/vg-$2_tmeta &&
		block=\$(dd if=\$meta bs=4k count=1 iflag=direct | od -An -tu8 -j208 -N8) &&
		printf damage | dd of=\$meta bs=4k seek=\$((block)) conv=sync oflag=direct"
}

# array_written_kib ARRAY: by the running nodes since they booted.
array_written_kib() {
	on_all "cat /sys/dev/block/\$(stat -Lc %Hr:%Lr /dev/ubd$1)/stat" |
		awk '{ sum += $8 } END { print int(sum / 2) }'
}

array_create() {
	on 1 dd if=/dev/zero of="/dev/ubd$1" bs=1M count=5 oflag=direct status=none
	array_restore "$1"
}

# arrays_vg ARRAY...: a new shared VG "vg" on these arrays.
arrays_vg() {
	local array
	arrays=("$@")
	for array; do array_create "$array"; done
	on 1 vgcreate -qq --shared vg "${arrays[@]/#//dev/mapper/}"
	on_all vgchange -qq --lock-start vg
}

# arrays_boot NODES ARRAY...: boots these nodes with only these arrays, and starts the VG's locks.
arrays_boot() {
	local n
	for n in $1; do node_boot "$n"; done
	for n in $1; do node_wait "$n"; done
	arrays_start "$@"
}

# arrays_start NODES ARRAY...: the same for nodes that run.
arrays_start() {
	local array
	for array in "${@:2}"; do array_restore "$array" "$1"; done
	[ -z "${hb_devices-}" ] || { hb_prepare "$1" && hb_start "$1"; }	# heartbeat.sh
	cluster_up
	on_each "$1" vgchange -qq --lock-start vg
}

# arrays_power_cycle ARRAY...: all nodes lose power, and boot with only these arrays.
arrays_power_cycle() {
	local n
	for n in $(rig_live); do crash "$n"; done
	arrays_boot "$(rig_ids)" "$@"
}

# Ends a test: plain LVM can take the mirrors over, and the next test finds unused disks.
arrays_remove() {
	wait_for 30 "metadata without a missing PV" check_stock vg
	check_handover vg
	aux_vgs_remove
	arrays_unmap
}
arrays_unmap() { on_all dmsetup remove --retry "${arrays[@]}"; }

[ "$RIG_SAN" = 0 ] || . "$RIG_SRC/test/shell/lib/san.sh"
