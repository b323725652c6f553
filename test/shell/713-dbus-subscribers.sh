#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# For ten minutes (CM_DEAF_S) a subscriber on each node reads nothing, while all nodes write, and
# mirrors come, are copied and go. Other clients flood or are killed, and a bus stands still.
# No write waits for any of it, the service does not grow, and another subscriber misses nothing.
# It is the stock client whose writes go through cmirrord.
# long
# subjects: dbus latency
# rig: trio --module none --script-time 1200
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/dbus.sh"
deaf_s=${CM_DEAF_S:-600} client=/host/bin/dbus-client all='1 2 3'

# Of both processes. Pages of files come and go as the node likes.
memory_kib() { on "$1" 'p=$(pgrep -x cmirror-dbusd)
	for p in $p $(pgrep -P $p); do cat /proc/$p/status; done' |
	awk '/^RssAnon/ { kib += $2 } END { print kib }'; }
heard() { grep -cE "$2" "$RIG_DIR/log/bg-heard$1" || :; }

mirror data 24M
wait_sync vg/data
for n in $all; do
	dbus_up "$n"
	bg "$n" "deaf$n" $client deaf
	wait_for 20 "the deaf one of node $n" grep -q deaf "$RIG_DIR/log/bg-deaf$n"
	owners[n]=$(dbus_owner "$n" $NAME) before_kib[n]=$(memory_kib "$n")
done
writers_start /dev/vg/data $((deaf_s + 600)) 2048 20
begin=$SECONDS

for ((round = 0; SECONDS < begin + deaf_s; round++)); do
	n=$((round % 3 + 1))
	throttle 1
	mirror busy 160M > /dev/null
	calls=$(on $n $client flood 10)
	[ "$calls" -gt 100 ] || die "node $n: of a flood $calls calls were answered"
	on $n "for verb in listen deaf 'flood 9'; do
		timeout -s KILL 2 $client \$verb > /dev/null & done; wait" 2> /dev/null
	sleep 25
	throttle 100
	on 2 pkill -STOP -x dbus-daemon
	for n in $all; do wait_sync vg/busy 120 "$n"; done
	sleep 10
	on 2 pkill -CONT -x dbus-daemon
	on 1 lvremove -qy vg/busy > /dev/null
done
took_s=$((SECONDS - begin))

for n in $all; do
	bg_runs "deaf$n" || die "node $n: the deaf one has not lasted"
	awk '{ bytes[NR] = $2 } END { exit !($2 > 50000 && $2 == bytes[int(NR / 2)]) }' \
		"$RIG_DIR/log/bg-deaf$n" || die "node $n: its socket has not been full for long"
	[ "$(dbus_owner "$n" $NAME)" = "${owners[n]}" ] || die "node $n: it has lost the bus"
	wait_for 20 "the end of the last mirror on node $n" dbus_shows "$n" 'Manager Mirrors=\[M\]'
	wait_for 20 "the subscriber of node $n" dbus_agrees "$n"
	kib=$(memory_kib "$n") count=$(heard "$n" '^PropertiesChanged Mirror/\w+$')
	echo "node $n: $round resyncs, $count changes in $took_s s; ${before_kib[n]} KiB, then $kib"
	[ "$kib" -le $((before_kib[n] + 2048)) ] || die "node $n: the service has grown"
	[ "$count" -ge $((2 * round)) ] || die "node $n: too little has changed"
	for signal in ^Resync{Started,Finished} '^Completed .* true' 'Removed Mirror/\w+$'; do
		count=$(heard "$n" "$signal")
		[ "$count" = $round ] || die "node $n: $count times $signal"
	done
done
writers_good /dev/vg/data
dbus_down
for n in $all; do bg_wait "deaf$n" > /dev/null || :; done
