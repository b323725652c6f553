#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Stalls begin at random moments, under a loop of lvs, lvextend and snapshots. No writer waits for
# more than the deadline and 10 s, every command ends, and the leg heals.
# CM_STALLS: their number. CM_SEED repeats the choices, but not the timing.
# long
# subjects: arrays latency module snapshots stalls
# rig: pair-arrays --script-time 3600
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

seed=${CM_SEED:-$((SRANDOM % 100000))}
echo "CM_SEED=$seed"
RANDOM=$seed

# Any of them may fail in a stall.
commands_loop() { # commands_loop NODE COMMAND...
	local node=$1 command script=''
	for command in "${@:2}"; do
		script+="[ -e /host/stop ] && exit; echo + $command; $command; "
	done
	bg "$node" "loop$node" "while :; do $script done; exit 0"
}

stall() { # stall ARRAY NODES MS
	rm -f "$RIG_DIR/stop"
	load_start
	commands_loop 1 'lvextend -qq -L +4M vg/data' 'lvcreate -qq -s -L 8M -n snap vg/data' \
		'lvremove -qq -y vg/snap' 'lvreduce -qq -y -L 16M vg/data'
	commands_loop 2 'lvs --noheadings -o lv_size vg/data' 'sleep 0.2'
	sleep "$(($3 / 1000)).$(printf %03d $(($3 % 1000)))"
	array_hang "$1" "$2"
	touch "$RIG_DIR/stop"
	bg_wait loop1 40 | has_no_timeout | tail -n 8
	bg_wait loop2 40 > /dev/null
	legs_wait "$(without "$1")"
	load_continues
	soon 2 'lvchange --addtag stall vg/data && lvchange --deltag stall vg/data'
	load_stop
	writers_latency_check "1 2" $(((deadline_s + 10) * 1000))

	array_continue "$1" "$2"
	legs_wait 'current current'
	wait_for 60 "the removal of the snapshot" on 1 '! lvs vg/snap || lvremove -y vg/snap'
	wait_sync vg/data
	writers_check 1 /dev/vg/data > /dev/null
	check_legs vg/data
	metadata_healed_wait
	wait_for 90 "good health" on_all cmirrorctl health
}

outage_mirror 16M
stalls_prepare a b
on 1 cmirrorctl policy vg --io-deadline $deadline_s
guards_wait 4
node_sets=('1 2' '1 2' 1 2)
for ((round = 1; round <= ${CM_STALLS:-2}; round++)); do
	choice=("${stalling[RANDOM % 2]}" "${node_sets[RANDOM % 4]}" $((RANDOM % 3000)))
	echo "== stall $round: array ${choice[0]} on ${choice[1]}, after ${choice[2]} ms"
	stall "${choice[@]}"
done
deadline_remove
healed_check
stalls_remove
