# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# One measurement of one contender, in the script of its rig. measure_HOW takes the ARGUMENTS of a
# line of `workloads`; $secs, $device, $copy and $nodes are those of serve() in lib.sh.
area_mib=256		# of the device, for I/O that is hot
crash_mib=16		# what the node that dies has written to
md_loaded_mib=40	# per second: how fast Cluster MD copies while others write
copying=/src/test/bench/copying

# row SUFFIX UNIT VALUE [P99_MS SLOWEST_MS]: SUFFIX goes behind the name of the workload.
row() { printf '%s\t%s\t%s\t%s\t%s\n' "${1:--}" "$2" "$3" "${4:--}" "${5:--}" >&3; }

# ---- I/O ----

fio_begin() { # fio_begin NODE OPTIONS...
	bg "$1" "fio$1" fio --thread --name=x --filename="$device" --direct=1 --ioengine=libaio \
		--lat_percentiles=1 --output-format=json --randrepeat=0 --norandommap "${@:2}"
}

fio_row() { # fio_row SUFFIX NODE...
	local node figures files=()
	for node in "${@:2}"; do
		files+=("$RIG_DIR/log/bg-fio$node")
		bg_wait "fio$node" 600 > /dev/null || { cat "${files[-1]}" >&2; return 1; }
	done
	figures=$("$RIG_SRC/test/bench/report" fio "${files[@]}")
	# shellcheck disable=SC2086 # three words
	row "$1" 'I/Os per s' $figures
}

hot_begin() { # hot_begin NODE FIRST_MIB MIB RW BLOCK DEPTH
	fio_begin "$1" --offset="$2M" --size="$3M" --rw="$4" --bs="$5" --iodepth="$6" \
		--time_based --runtime="$secs" --ramp_time=500ms
}

# measure_io RW BLOCK DEPTH: as fio has them. Each node has its own part.
measure_io() {
	local node mib=$((area_mib / nodes))
	for node in $(seq "$nodes"); do hot_begin "$node" $((mib * (node - 1))) $mib "$@"; done
	# shellcheck disable=SC2046 # numbers
	fio_row '' $(seq "$nodes")
}

# measure_shared RW BLOCK DEPTH: all nodes in the same part.
measure_shared() {
	local node
	for node in $(seq "$nodes"); do hot_begin "$node" 0 $area_mib "$@"; done
	# shellcheck disable=SC2046 # numbers
	fio_row '' $(seq "$nodes")
}

# measure_cold DEPTH: one write to each region. `run` has waited until none is marked.
measure_cold() {
	fio_begin 1 --rw=write:508k --bs=4k --iodepth="$1" --size="${size_mib}M" \
		--io_size=$((size_mib * 8))k
	fio_row '' 1
}

# ---- resync ----

# has_it y|n: nodes 2 and 3, where they are to be left out. Cluster MD copies on one in any case.
has_it() {
	[ "$nodes" = 1 ] && [[ $device == /dev/vg/* ]] || return 0
	on_each '2 3' "lvchange -qq -al$1 ${device#/dev/}"
}

rate_begin() { bg 1 rate $copying rate "$device" "$1"; } # rate_begin SECS

rate_row() {
	local rate
	rate=$(bg_wait rate 700) || { echo "$rate" >&2; return 1; }
	row '' 'MiB per s' "$rate"
}

# measure_resync: all of it, and nobody writes. Watched from before: the command that begins it may
# take as long as the copy.
measure_resync() {
	has_it n
	rate_begin 600
	on 1 $copying begin "$device"
	rate_row
	on 1 $copying await "$device"
	has_it y
}

writers_begin() { # writers_begin SECS
	local node
	for node in 2 3; do
		fio_begin $node --rw=randwrite --bs=4k --size="${size_mib}M" --time_based \
			--runtime="$1"
	done
}

# measure_resync_loaded: nodes 2 and 3 write all over it, one write at a time: ".writes", and
# ".after" when it is in sync. The writers that are there while it begins keep it from being over
# at once; they are not measured, for the pause of that command is not one of the resync.
measure_resync_loaded() {
	writers_begin 600
	on 1 $copying begin "$device" $md_loaded_mib
	on_each '2 3' pkill -x fio
	bg_wait fio2 > /dev/null || true
	bg_wait fio3 > /dev/null || true
	writers_begin "$secs"
	rate_begin "$secs"
	fio_row .writes 2 3
	if on 1 $copying is_over "$device"; then
		echo "the resync of $device was over before the writers: fewer seconds (-s)" >&2
		return 1
	fi
	rate_row
	on 1 $copying await "$device"
	writers_begin "$secs"
	fio_row .after 2 3
}

# written_sect NODE...: by these, to the second leg.
written_sect() {
	local node
	for node; do on "$node" cat "/sys/block/$copy/stat"; done |
		awk '{ sum += $7 } END { print sum }'
}

has_written() { [ $(($(written_sect "${@:3}") - $1)) -ge "$2" ]; } # SINCE_SECT SECT NODE...

# measure_crash: node 3 loses its power while it writes; how much do the others copy? In whole
# regions: Cluster MD writes its bitmaps to that disk, too.
measure_crash() {
	local before now last
	before=$(written_sect 3)
	fio_begin 3 --rw=randwrite --bs=4k --size=${crash_mib}M --time_based --runtime=600
	wait_for 60 "writes of node 3" has_written "$before" $((crash_mib * 2048)) 3
	before=$(written_sect 1 2) last=$before
	crash 3
	bg_wait fio3 60 > /dev/null || true
	wait_for 120 "fencing of node 3" fenced 3
	wait_for 120 "a copy" has_written "$before" "$region_sect" 1 2
	while now=$(written_sect 1 2) && [ "$now" != "$last" ]; do last=$now && sleep 5; done
	on 1 $copying await "$device"
	row '' 'MiB copied' $(((now - before) / region_sect * region_sect / 2048))
	start 3
	cluster_up
	devices_up 3
}
