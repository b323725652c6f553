# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig-outage.sh SAMPLES ROUNDS CONTENDER...: the measurements of test/bench/outage. Our mirror lies
# on arrays a and b, Cluster MD on c and d. Both have regions of 2 MiB.
# shellcheck disable=SC2154 # of outage.sh
. "$RIG_SRC/test/shell/lib/outage.sh"
trap - EXIT	# the run ends with a site lost
samples=$1 rounds=$2
shift 2
declare -A device=([module]=/dev/vg/data [stock]=/dev/vg/data [md]=/dev/md0)
declare -A legs=([module]='a b' [stock]='a b' [md]='c d')

row() { printf '%s\t%s\t%s\t%s\n' "$@" >> "$samples"; }

md_create() {
	array_restore c
	array_restore d
	on_all 'modprobe raid1 && modprobe md-cluster'
	on 1 "mdadm -q --create /dev/md0 --run --bitmap=clustered --bitmap-chunk=2M -n2 -l1 \
		--size=160M --assume-clean /dev/mapper/[cd]"
	for n in 2 3; do on $n 'mdadm -q --assemble /dev/md0 /dev/mapper/[cd]'; done
}

measure_array() { # measure_array CONTENDER ARRAY
	local before intact
	rm -f "$RIG_DIR/writers"
	writers_start "${device[$1]}" 3600 "$outage_blocks" 50
	sleep 2
	array_fail "$2"
	load_continues
	sleep 3
	row slowest-io-ms "$1" "$2" "$(load_stop | awk '{ print $5 }' | sort -n | tail -n 1)"
	resync_compare 0
	before=$(array_written_kib "$2")
	if [ "$1" = md ]; then
		array_restore "$2"
		on 1 mdadm /dev/md0 --remove "/dev/mapper/$2" --re-add "/dev/mapper/$2"
		wait_for 60 "the recovery of MD" on_all grep -qF '[UU]' /proc/mdstat
	else
		# This ends the delay that grows with each round.
		on 1 cmirrorctl leg offline "/dev/mapper/$2"
		array_restore "$2"
		on 1 cmirrorctl leg online "/dev/mapper/$2"
		legs_wait 'current current'
		wait_for 60 "clean metadata" metadata_is_clean
	fi
	row copied-mib-for-24 "$1" "$2" $((($(array_written_kib "$2") - before + 512) / 1024))
	intact=$(writers_check 2 "${device[$1]}" | grep -c ', 0 wrong$') || :
	row intact-writers-of-3 "$1" "$2" "$intact"
	[[ $intact == 3 || $1 == md ]] || die "acknowledged writes are lost"
}

# Each survivor completes a write that needs the dead node's journal to be replayed.
pause_measure() { # pause_measure CONTENDER
	local n pause fenced_ms
	for n in 2 3; do
		bg $n "$1$n" "dd if=/dev/zero of=/mnt/$1/held bs=4k seek=$n count=1 \
			conv=notrunc,fsync status=none"
	done
	if bg_wait "${1}2" 30 && bg_wait "${1}3" 30; then
		fenced_ms=$(date +%s%3N -d "$(awk '/fence result 1 / { print $1; exit }' \
			"$RIG_DIR"/log/syslog-[23])")
		pause=$(($(date +%s%3N) - fenced_ms))
	fi
	row gfs2-after-fencing-ms "$1" site "${pause:-failed}"
}

# All contenders lose node 1 and their first array in the same event.
measure_site() {
	local name n jobs=()
	for name; do
		on 1 mkfs.gfs2 -qOK -p lock_dlm -t "rig:$name" -j 3 -J 8 -r 32 "${device[$name]}"
		for n in 1 2 3; do
			on $n "mkdir /mnt/$name && mount -t gfs2 ${device[$name]} /mnt/$name"
		done
	done
	for name; do on 1 dd if=/dev/zero of="/mnt/$name/held" bs=4k count=8 conv=fsync; done
	crash 1
	for name; do array_fail "${legs[$name]% *}"; done
	for name; do
		pause_measure "$name" &
		jobs+=($!)
	done
	wait "${jobs[@]}"
}

outage_mirror 160M --nosync -R 2M
[[ $* != *md* ]] || md_create
for ((round = 0; round < rounds; round++)); do
	for name; do
		for array in ${legs[$name]}; do measure_array "$name" "$array"; done
	done
done
measure_site "$@"
