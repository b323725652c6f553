# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Six stores under verified writes from three nodes, each stopped at another step of a copy-out:
#
#   1 reading the origin     3 flushing the store        5 committed, but not answered
#   2 writing the data       4 writing the exception     6 requested, but not begun
. "$RIG_SRC/test/shell/lib/csnap.sh"
stores=(1 2 3 4 5 6)

# Node 1 is the server, node 2 its successor, and node 3 writes the probes.
failover_setup() {
	local node n
	stores_define 6
	at 1 up "${stores[@]}"
	at_each "2 3" up "${stores[@]}"
	all_are 3 server 1
	for node in 1 2 3; do
		for n in "${stores[@]}"; do
			bg "$node" "write$node-$n" "verify write $(writer_options "$node" "$n") \
				--seconds 600 --rate 4 & echo \$! >> /run/writers; wait \$!"
		done
	done
	wait_for 20 "the writers" grep -q '^a ' "$RIG_DIR/log/bg-write3-6"
}

writer_options() {
	echo "--dev /dev/mapper/o$2 --seed $1$2 --area $(($1 * 512 - 512)):$(($1 * 512))"
}

# Leaves the server stopped with SIGSTOP.
stop_at_each_step() {
	local n
	at 1 hold read1 data2 flush3 commit4 commit5
	for n in 1 2 3 4 5; do probe_start 3 "$n"; done
	sleep 1
	for n in real1 cow2 cow3 cow4 cow5; do wait_for 10 "held I/O in $n" at 1 is_busy "$n"; done
	at 1 signal STOP
	at 1 release commit5
	probe_start 3 6
}

# The old server can still write, so no other node may serve.
check_no_takeover() {
	local n
	wait_for 30 "node 2 to ask for the locks" all_are 2 role candidate
	sleep 2
	all_are 2 role candidate
	all_are 3 role standby
	for n in "${stores[@]}"; do bg_runs "probe$n" || die "store $n: a write went through"; done
}

# Prints how long after TIME, a date(1) string, each probe completed.
probes_wait() { # probes_wait TIME EVENT
	local n times=()
	for n in "${stores[@]}"; do
		wait_for 30 "the write to store $n" test -s "$RIG_DIR/bg/probe$n.rc"
		times+=($(($(date -r "$RIG_DIR/bg/probe$n.rc" +%s%3N) - $(date -d "$1" +%s%3N))))
		bg_wait "probe$n"
		[ "${times[-1]}" -ge 0 ] || die "store $n: a write went through before $2"
	done
	echo "writes resumed ${times[*]} ms after $2"
	all_are 3 server 2
}

probes_wait_for_fencing() {
	wait_for 40 "fencing of node 1" fenced 1
	probes_wait "$(awk '/fenced node 1 / { at = $1 } END { print at }' "$RIG_DIR/log/fence")" \
		fencing
}

failover_check() {
	local node n
	on_all 'xargs kill < /run/writers; rm /run/writers'
	for n in "${stores[@]}"; do
		for node in $(rig_live); do bg_wait "write$node-$n" > /dev/null; done
		for node in 1 2 3; do
			on 3 "verify check $(writer_options "$node" "$n") \
				--from /host/log/bg-write$node-$n" > /dev/null
		done
	done
	at_each "$(rig_live)" unchanged "${stores[@]}"
	at 3 unchanged_for_stock "${stores[@]}"
	all_are 2 health valid
	at_each "$(rig_live)" down "${stores[@]}"
	aux_vgs_remove > /dev/null
}
