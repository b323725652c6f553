# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig-outage-many.sh SAMPLES ROUNDS CONTENDER MIRRORS: test/bench/outage -m. Each mirror gets four
# writes a second from one of two nodes.
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"
trap - EXIT	# removing the mirrors would take long
samples=$1 rounds=$2 contender=$3 mirrors=$4

all_in_sync() { [ "$(on 1 'sleep 1; cmirrorctl status' | grep -c ' in-sync ')" = "$mirrors" ]; }

writers_run() { # writers_run NODE
	local i jobs=()
	for ((i = $1; i <= mirrors; i += 2)); do jobs+=("--name=m$i" "--filename=/dev/vg/m$i"); done
	bg "$1" "fio$1" fio --thread --rw=randwrite --direct=1 --rate_iops=4 \
		--ramp_time=3 --runtime=10 --time_based --group_reporting --output-format=json \
		"--output=/host/fio$1" "${jobs[@]}"
}

measure_array() { # measure_array ARRAY
	local n slowest_ms
	wait_for 400 "all mirrors in sync" all_in_sync
	wait_for 400 "clean metadata" metadata_is_clean
	for n in 1 2; do writers_run $n; done
	sleep 8
	array_fail "$1"
	for n in 1 2; do bg_wait fio$n 120; done
	slowest_ms=$(sed -sn '/^{/,$p' "$RIG_DIR"/fio[12] |
		jq -s 'map(.jobs[0].write.lat_ns.max) | max / 1e6 | ceil')
	printf '%s\t%s\t%s\t%s\n' "slowest-io-ms-of-$mirrors" "$contender" "$1" "$slowest_ms" \
		>> "$samples"
	array_restore "$1"
}

arrays_vg a b
mirrors_generate "$mirrors"
on 1 vgchange -qq -ay vg
for ((round = 0; round < rounds; round++)); do
	for array in a b; do measure_array $array; done
done
