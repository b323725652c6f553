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

fio_begin() { # fio_begin NODE OPTIONS...: of its jobs the last one counts
	bg "$1" "fio$1" fio --thread --filename="$device" --direct=1 --ioengine=libaio \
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

each_region() { echo "--rw=write:508k --bs=4k --io_size=$(($1 * 8))k"; } # each_region MIB

# Writes find every region marked.
hot_begin() { # hot_begin NODE FIRST_MIB MIB RW BLOCK DEPTH
	local warm=
	[[ $4 != *write ]] || warm="--name=warm --iodepth=16 $(each_region "$3")"
	# shellcheck disable=SC2086 # words
	fio_begin "$1" --offset="$2M" --size="$3M" $warm --name=x --stonewall --rw="$4" --bs="$5" \
		--iodepth="$6" --time_based --runtime="$secs" --ramp_time=300ms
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

# measure_interleaved MODE DEPTH CONTENDERS: see interleave.c. $device has one for each
# contender; both lists have commas.
measure_interleaved() {
	local node mib=$((area_mib / nodes)) start_us devices each
	IFS=, read -ra devices <<< "$device"
	if [ "$1" = cold ]; then
		mib=$size_mib
		for each in "${devices[@]}"; do device=$each cool; done
	fi
	start_us=$((${EPOCHREALTIME/./} + nodes * 200000))
	for node in $(seq "$nodes"); do
		bg "$node" "turns$node" interleave "$1" $start_us "$secs" "$2" \
			$((mib * (node - 1))) "$mib" "${devices[@]}"
	done
	for node in $(seq "$nodes"); do bg_wait "turns$node" 600 >&2; done
	awk '{ rate[FNR] += $1; switches[FNR] += $1 * $2 }
		END { for (i = 1; i <= FNR; i++) print "-\tI/Os per s\t" rate[i] "\t-\t-"
		      for (i = 1; i <= FNR; i++)
			print ".switches\tper I/O\t" switches[i] / rate[i] "\t-\t-" }' \
		"$RIG_DIR"/log/bg-turns[1-"$nodes"] >&3
	[ "$1" = cold ] || return 0
	while read -r _ _ each; do row .log 'disk writes' "$each"; done < "$RIG_DIR/log/bg-turns1"
	on 1 $copying wake /dev/md/usual
}

cool() { [[ $device == /dev/mapper/* ]] || on_all $copying cool "$device"; }

# measure_cold DEPTH: one write to each region, none of which is marked.
measure_cold() {
	cool
	# shellcheck disable=SC2046 # words
	fio_begin 1 --name=x --iodepth="$1" --size="${size_mib}M" $(each_region "$size_mib")
	fio_row '' 1
}

# ---- where the time goes ----

# Of node 1: its time, turns between its threads, and I/Os of the contender.
counters() {
	on 1 "echo \$EPOCHREALTIME; awk '/^ctxt/ { print \$2 }' /proc/stat
		awk '{ print \$1 + \$5 }' /sys/block/\$(basename \$(realpath $device))/stat" | xargs
}

# node_record FILE SECS: perf does not begin when one of the processes that it is given has ended.
node_record() {
	local pids try
	for try in 1 2 3 4 5; do
		pids=$(pgrep -d, --nslist pid --ns "$(pgrep -o -f '^[^ ]*linux.uml .* umid=n1 ')")
		! perf record -q -g -e cpu-clock -F 2000 --synth=no -p "$pids" -o "$1" \
			-- sleep "$2" || return 0
	done
	echo "perf record has failed $try times" >&2
	return 1
}

# measure_profile RW BLOCK DEPTH: node 1 as the machine sees it, whose processes its kernel, disks
# and programs are. A row for each part that `profile` knows.
measure_profile() {
	local secs=$((secs + 3)) dir=$RIG_DIR/profile before after part unit value
	mkdir -p "$dir"
	on 1 cat /proc/kallsyms > "$dir/kallsyms"
	hot_begin 1 0 $area_mib "$@"
	sleep 1.5
	before=$(counters)
	node_record "$dir/data" $((secs - 3))
	after=$(counters)
	bg_wait fio1 60 > /dev/null
	# shellcheck disable=SC2086 # three words each
	perf script -i "$dir/data" -F period,ip |
		"$RIG_SRC/test/bench/profile" "$dir/kallsyms" $((secs - 3)) $before $after \
		> "$dir/rows"
	while IFS=$'\t' read -r part unit value; do
		row ".$part" "$unit" "$value"
	done < "$dir/rows"
}

# ---- resync ----

# has_it y|n: nodes 2 and 3, where they are to be left out. Cluster MD copies on one in any case.
has_it() {
	[[ $nodes == 1 && $RIG_NODES != 1 && $device == /dev/vg/* ]] || return 0
	on_each '2 3' "lvchange -qq -al$1 ${device#/dev/}"
}

# A mirror that was written to a moment ago is copied at the pace for writers. One that has been
# active nowhere does not know of them.
writes_forget() {
	[[ $device == /dev/vg/* ]] || return 0
	on 1 "lvchange -qq -aln ${device#/dev/} && lvchange -qq -aly ${device#/dev/}"
}

# rate_row JOB: of what `copying rate` has printed; sets when that began and ended, in ms.
rate_row() {
	local said rate msgs mib
	said=$(bg_wait "$1" 700) || { echo "$said" >&2; return 1; }
	read -r rate first_ms last_ms msgs mib <<< "$said"
	row '' 'MiB per s' "$rate"
	[ "$msgs" != 0 ] || return 0
	row .msgs 'per region' "$(awk "BEGIN { print $msgs / ($mib * 2048 / $region_sect) }")"
}

# measure_resync: all of it, and nobody writes. Watched from before: the command that begins it may
# take as long as the copy.
measure_resync() {
	local first_ms last_ms
	has_it n
	[ "$nodes" != 1 ] || writes_forget
	bg 1 rate $copying rate "$device" 0.1
	on 1 $copying begin "$device"
	rate_row rate
	on 1 $copying await "$device"
	has_it y
}

logged_writers_start() { # logged_writers_start NODES [OPTION...]
	local node
	rm -f "$RIG_DIR"/writes?_*.log
	for node in $1; do
		fio_begin "$node" --name=x --rw=randwrite --bs=4k --time_based \
			--runtime=900 --disable_clat=1 --disable_slat=1 --log_unix_epoch=1 \
			--log_entries=1000000 --write_lat_log="/host/writes$node" "${@:2}"
	done
	wait_for 30 "the writers" on_each "$1" \
		"ls -l /proc/\$(pgrep -x fio)/fd | grep -q \$(realpath $device)"
	sleep 1
}

logged_writers_stop() { # logged_writers_stop NODES
	local node
	on_each "$1" pkill -x fio
	for node in $1; do bg_wait "fio$node" 120 > /dev/null || true; done
}

# window_row SUFFIX FIRST_MS LAST_MS: of their writes in that time.
window_row() {
	local figures
	figures=$("$RIG_SRC/test/bench/report" window "$2" "$3" "$RIG_DIR"/writes?_lat.1.log)
	# shellcheck disable=SC2086 # three words
	row "$1" 'I/Os per s' $figures
}

# measure_resync_loaded: nodes 2 and 3 write all over it, one write at a time: ".writes" in all of
# the resync, ".after" when it is over. The pause of the command that begins it is in neither.
measure_resync_loaded() {
	local first_ms last_ms after_ms
	logged_writers_start '2 3'
	bg 1 rate $copying rate "$device" 0.2	# first: the copy may end before the command
	on 1 $copying begin "$device" $md_loaded_mib
	rate_row rate
	on 1 $copying await "$device"
	sleep 1.5	# clvmd updates the metadata, which would lower the baseline
	after_ms=$(date +%s%3N)
	sleep "$secs"
	logged_writers_stop '2 3'
	window_row .writes "$first_ms" "$last_ms"
	window_row .after "$after_ms" $((after_ms + secs * 1000))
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
	cool
	before=$(written_sect 3)
	fio_begin 3 --name=x --rw=randwrite --bs=4k --size=${crash_mib}M --time_based --runtime=600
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
