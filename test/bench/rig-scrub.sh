#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The write rate of three nodes during a scrub, against their rate without one. Fails below 0.9.
#
#	test/rig/rig run --vg --size 64G --module all --install DIR THIS_FILE [ROUNDS] [SECONDS]
#
# The writers run throughout, and the turns alternate. Each turn with a scrub is compared with the
# mean of the turns before and after it.
# rig: --vg --size 64G
rounds=${1:-7} seconds=${2:-15}

# The time in microseconds, the writes to the mirror, and the sectors read from the first leg.
sample() {
	# shellcheck disable=SC2016 # expanded in the node
	on_all 'echo $(cat "/sys/block/$(basename "$(readlink /dev/vg/data)")/stat") \
		$(cat /sys/block/ubda/stat)' |
		awk -v now="${EPOCHREALTIME/./}" '{ writes += $6; read += $21 }
			END { print now, writes, read }'
}

turn() {
	{ sample; sleep "$seconds"; sample; } | xargs |
		awk '{ s = ($4 - $1) / 1e6
			printf "%.0f %.0f\n", ($5 - $2) / s, ($6 - $3) / 2048 / s }'
}
is_running() { on 1 cmirrorctl scrub status | grep -q running; }

on 1 lvcreate -qq -y -m1 --nosync -L60G -n data vg /dev/ubd{a,b}
for n in $(rig_live); do
	bg "$n" "fio$n" fio --name=writer --filename=/dev/vg/data --rw=randwrite --bs=4k \
		--direct=1 --offset="${n}G" --size=32M --time_based --runtime=1h --thread
done
sleep 5
{
	turn
	for ((round = 0; round < rounds; round++)); do
		on 1 cmirrorctl scrub start vg/data > /dev/null
		wait_for 30 'the scrub' is_running >&2
		turn
		is_running
		on 1 cmirrorctl scrub cancel > /dev/null
		sleep 2
		turn
	done
} > "$RIG_DIR/rates"
for n in $(rig_live); do bg_runs "fio$n"; done
echo "writes/s and MiB/s scrubbed, without and with a scrub in turn:"
cat "$RIG_DIR/rates"
awk '{ rate[NR] = $1 }
	NR > 1 && NR % 2 { printf "%.3f\n", 2 * rate[NR - 1] / (rate[NR - 2] + $1) }' \
	"$RIG_DIR/rates" | sort -n | awk '{ ratio[NR] = $1 } END {
		median = ratio[int((NR + 1) / 2)]
		print "median ratio:", median, "range:", ratio[1], "to", ratio[NR]
		exit median < 0.9 }'
