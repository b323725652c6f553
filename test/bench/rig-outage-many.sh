# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig-outage-many.sh SAMPLES ROUNDS CONTENDER MIRRORS: test/bench/outage -m. Each mirror gets four
# writes a second from one of two nodes.
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"
trap - EXIT	# removing the mirrors would take long
samples=$1 rounds=$2 contender=$3 mirrors=$4

all_in_sync() { [ "$(on 1 'sleep 1; cmirrorctl status' | grep -c ' in-sync ')" = "$mirrors" ]; }

write_count() { # write_count NODE: to its last mirror, whose writer starts last
	on "$1" "cd /sys/block/\$(basename \$(readlink /dev/vg/m$((mirrors - (mirrors - $1) % 2))))
		cat stat" | awk '{ print $5 }'
}
has_written() { sleep 1 && (($(write_count "$1") >= $2)); }
failure_count() { grep -c 'has failed; the mirror continues' "$RIG_DIR/log/syslog-1" || :; }
have_failed() { (($(failure_count) >= $1)); }

writers_run() { # writers_run NODE
	local i jobs=()
	for ((i = $1; i <= mirrors; i += 2)); do jobs+=("--name=m$i" "--filename=/dev/vg/m$i"); done
	bg "$1" "fio$1" fio --thread --rw=randwrite --direct=1 --rate_iops=4 \
		--ramp_time=1 --runtime=600 --time_based --group_reporting --output-format=json \
		"--output=/host/fio$1" "${jobs[@]}"
}

measure_array() { # measure_array ARRAY
	local n slowest_ms failures writes=()
	wait_for 400 "all mirrors in sync" all_in_sync
	wait_for 400 "clean metadata" metadata_is_clean
	for n in 1 2; do
		writes[n]=$(write_count $n)
		writers_run $n
	done
	# fio takes seconds to start, and the whole failure must fall into its measurement.
	for n in 1 2; do wait_for 120 "the writers" has_written $n $((writes[n] + 12)); done
	failures=$(failure_count)
	array_fail "$1"
	wait_for 60 "the failure of every leg" have_failed $((failures + mirrors))
	sleep 3
	on_all pkill -INT -x fio
	for n in 1 2; do bg_wait fio$n 120 || :; done
	slowest_ms=$(sed -sn '/^{/,$p' "$RIG_DIR"/fio[12] |
		jq -es 'map(.jobs[0]) | select(map(.error) == [0, 0]) |
			map(.write.lat_ns.max) | max / 1e6 | ceil')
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
