#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The write rate of three nodes during a scrub, against their rate without one. Fails below 0.9,
# and unless the scrub reads in each of its turns and in no other. Needs an idle host.
#
#	test/rig/rig run --vg --size 64G --module all --install DIR THIS_FILE [ROUNDS] [SECONDS]
#
# The writers run throughout, and short turns alternate, because the host's speed varies. Each turn
# with a scrub is compared with the mean of the turns before and after it.
# rig: --vg --size 64G
rounds=${1:-21} seconds=${2:-2}

# Prints the writes per second of all nodes, those of node 1, which scrubs, and its MiB/s.
turn() {
	on_all "for pause in $seconds 0; do
			read -r now _ < /proc/uptime
			read -r _ _ _ _ writes _ < /tmp/mirror-stat
			read -r _ _ sectors _ < /sys/block/ubda/stat
			printf '%s ' \$now \$writes \$sectors
			sleep \$pause
		done; echo" |
		awk '{ s = $5 - $2; rate = ($6 - $3) / s; all += rate }
			$1 ~ /1/ { first = rate; mib = ($7 - $4) / 2048 / s }
			END { printf "%.0f %.0f %.1f\n", all, first, mib }'
}
is_running() { on 1 cmirrorctl scrub status | grep -q 'running.* on node 1'; }
has_stopped() { on 1 flock -sn /run/cmirror/scrub-running true; }

# The median of the input, and its 95% interval from the binomial distribution.
median() {
	sort -n | awk '{ value[NR] = $1 } END {
		low = int((NR + 1) / 2 - 0.98 * sqrt(NR)); if (low < 1) low = 1
		print value[int((NR + 1) / 2)], "(" value[low], "to", value[NR + 1 - low] ")" }'
}
ratio() { # ratio COLUMN
	awk -v column="$1" '{ r[NR] = $column }
		NR > 1 && NR % 2 { printf "%.3f\n", 2 * r[NR - 1] / (r[NR - 2] + r[NR]) }' \
		"$RIG_DIR/rates" | median
}

on 1 lvcreate -qq -y -m1 --nosync -L60G -n data vg /dev/ubd{a,b}
# shellcheck disable=SC2016 # expanded in the node
on_all 'ln -s "/sys/block/$(basename "$(readlink /dev/vg/data)")/stat" /tmp/mirror-stat'
for n in $(rig_live); do
	bg "$n" "fio$n" fio --name=writer --filename=/dev/vg/data --rw=randwrite --bs=4k \
		--direct=1 --offset="${n}G" --size=32M --time_based --runtime=1h --thread
done
sleep 5
echo "writes/s, those of node 1, and MiB/s scrubbed, without and with a scrub in turn:"
{
	turn
	for ((round = 0; round < rounds; round++)); do
		on 1 cmirrorctl scrub start vg/data > /dev/null
		wait_for 30 'the scrub' is_running >&2
		turn
		is_running
		on 1 cmirrorctl scrub cancel > /dev/null
		wait_for 30 'the end of the scrub' has_stopped >&2
		sleep 1.5	# a cancellation makes each node look for other scrubs
		turn
	done
} | tee "$RIG_DIR/rates"
for n in $(rig_live); do bg_runs "fio$n"; done
echo "all nodes: $(ratio 1); the scrubbing node: $(ratio 2)"
echo "MiB/s scrubbed: $(awk '!(NR % 2) { print $3 }' "$RIG_DIR/rates" | median)"
awk '($3 >= 1) == NR % 2 { exit 1 }' "$RIG_DIR/rates"
ratio 1 | awk '{ exit $1 < 0.9 }'
