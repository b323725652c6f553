#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# For how long does a change keep writers waiting? The same commands on a mirror that three nodes
# have active, and by stock lvm on one that a single node has, in one run: medians, and their ratio.
# long
# alone
# subjects: changes latency
# rig: trio --disks 4 --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"

rounds=3
stock=/usr/sbin

# The slowest write on node 1 while the command runs, in ms. It writes until that has ended.
pause() { # pause DEVICE COMMAND...
	local dev=$1 out=$RIG_DIR/log/bg-pause
	shift
	bg 1 pause verify write --dev "$dev" --seed 5 --area 0:2048 --seconds 600 --rate 100
	sleep 1
	on 1 "$@" > "$RIG_DIR/pause" 2>&1 || die "$*: $(cat "$RIG_DIR/pause")"
	bg_runs pause || die "the writer has ended before $*"
	on 1 pkill -TERM -x verify
	bg_wait pause 90 > "$RIG_DIR/pause" || die "a write failed during $*"
	sed -n 's/.*slowest \([0-9]*\) ms/\1/p' "$out"
}
median() { sort -n | sed -n "$(((rounds + 1) / 2))p"; }

# There and back, with neither a copy nor a layer in between: what stock lvm does in one step, too.
changes=("lvextend -L+4M" "lvreduce -y -L-4M" "lvconvert -y --mirrorlog core"
	"lvconvert -y --mirrorlog disk")

mirror data 40M
mirror alone 40M
wait_sync vg/data
on 1 lvchange -an vg/alone
on 1 env CMIRROR_EXCLUSIVE=plain lvchange -aey vg/alone
on 1 "until lvs --noheadings -o copy_percent vg/alone | grep 100.00; do sleep 1; done" > /dev/null
for ((i = 0; i < rounds; i++)); do
	for c in "${!changes[@]}"; do
		read -ra command <<< "${changes[c]}"
		pause /dev/vg/data "${command[@]}" vg/data >> "$RIG_DIR/clustered$c"
		pause /dev/vg/alone "$stock/${command[0]}" "${command[@]:1}" vg/alone \
			>> "$RIG_DIR/alone$c"
		wait_sync vg/data
	done
done
slow=0
for c in "${!changes[@]}"; do
	ours=$(median < "$RIG_DIR/clustered$c") theirs=$(median < "$RIG_DIR/alone$c")
	echo "${changes[c]}: $ours ms on three nodes, $theirs ms alone:" \
		"$((100 * ours / (theirs + 1))) %"
	[ "$ours" -le $((2 * theirs)) ] || [ "$ours" -le 1000 ] || slow=1
	rm "$RIG_DIR/clustered$c" "$RIG_DIR/alone$c"
done
[ $slow = 0 ] || die "a change took more than a second, and twice what it takes stock lvm"
