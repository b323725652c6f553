#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirrorctl resync pause, resume and rate hold on all nodes, over restarts and changes; and what
# status, map, watch and top show meanwhile.
# long
# subjects: health log
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"
MiB=1048576
left() { ctl_get 1 .resync.left_bytes; }

throttle 1
# After --resync, only the first leg is current.
mirror data 200M -R 128k -an
on 1 'lvchange -y --resync vg/data && lvchange -asy vg/data'
ctl_says 2 0 'paused on all nodes' resync pause vg/data
throttle 100
for n in 1 2 3; do ctl_must $n .health paused; done
ctl_wait 1 '.resync.claims | length' 0
paused_at=$(left)
[ "$paused_at" -gt $((100 * MiB)) ] || die "the pause came too late for this test: $paused_at"
ctl_says 3 0 'limited to 2 MiB/s' resync rate 2M

# Each daemon is a new one, a node has been away, and the mirror has another shape.
for n in 1 2 3; do
	pid=$(on $n cat /run/cmirrord.pid)
	daemon_kill $n
	wait_for 20 "the end of cmirrord" on $n "! kill -0 $pid 2> /dev/null"
	daemon_start $n
	ctl_wait $n '[.health, (.members[] | .state)] | join(" ")' 'paused active active active' 60
done
on 3 lvchange -aln vg/data
on 3 lvchange -aly vg/data
on 2 lvextend -L+8M vg/data
for n in 1 2 3; do
	ctl_wait $n '[.health, .resync.limit_bytes_per_second]' "[\"paused\",$((2 * MiB))]"
done
sleep 2
[ "$(left)" = $((paused_at + 8 * MiB)) ] || die "copied in the pause: $paused_at, now $(left)"
ctl_says 1 0 'to copy; resync is limited to 2 MiB/s; paused until' status

# The limit is that of all nodes together, and status tells what is measured here.
ctl_says 1 0 'not paused' resync resume
sleep 3
before=$(left) from_ms=$(now_ms)
sleep 15
rate=$(((before - $(left)) * 1000 / ($(now_ms) - from_ms)))
said=$(ctl_get 2 .resync.bytes_per_second)
echo "# limit $((2 * MiB)) B/s: measured $rate, status says $said"
for r in $rate $said; do
	[ "$r" -gt $((2 * MiB * 70 / 100)) ] && [ "$r" -lt $((2 * MiB * 125 / 100)) ] ||
		die "that is not the limit"
done
ctl_must 2 '.resync | .left_seconds == (.left_bytes / .bytes_per_second | ceil)' true

# Nodes 1 and 2 write the first 16 MiB, 8 each; the copies are slow enough to be seen.
writers_start /dev/vg/data 40 2048 5 "1 2"
throttle 1
ctl_says 3 0 'limited to 3 MiB/s' resync rate 3M
sleep 4
ctl_says 3 0 '^Aa n1.* dirty$' map
has -E '^ +0 [#.+]*a[#a.+]*b[#b.+]*$' <<< "$ctl_said" || die "not dirty by node: $ctl_said"
wait_for 30 "a copy in the map" eval 'on 3 cmirrorctl map | has -E "^ +[0-9.]+ MiB [^ ]*[ABC]"'
on 3 cmirrorctl map --svg /host/map.svg vg/data
xmllint --noout "$RIG_DIR/map.svg"
[ -z "${CM_PICTURES-}" ] || cp "$RIG_DIR/map.svg" "$CM_PICTURES"
ctl_picture map 3 map
ctl_picture watch 1 'watch --count 1'
ctl_picture top 1 'top --count 1'
ctl_picture status 1 status
ctl_says 1 0 '^vg/data +[0-9.]+ .?i?B +[0-9.]+ .?i?B +[0-9.]+ KiB +[0-9]+ +[1-9]' top --count 3
# Node 3 writes nothing itself, and shows the load and latency of the two that do.
ctl_says 3 0 '^vg/data .* [1-9][0-9]* +[0-9.]+ ms  n1.*n2' top --count 3
ctl_says 1 0 'paused' resync pause
writers_wait

# Nothing that was not copied is read from the second leg, however long the pause is.
# Only a read is to fail, which is no event. Marks that are still to be cleared would flush the leg.
ctl_wait 1 '.resync.claims | length' 0
[ "$(left)" -gt $((8 * MiB)) ] || die "the pause came too late for this test: $(left)"
wait_for 60 "node 2 without marks" eval '[ "$(get_status 2 marks)" = 0 ]'
throttle 100
table=$(part_table data_mimage_0)
part_is 2 data_mimage_0 "0 $(part_sectors data_mimage_0) error"
read_end=(dd if=/dev/vg/data of=/dev/null bs=1M skip=207 count=1 iflag=direct status=none)
bg 2 read "${read_end[@]}"
ctl_wait 2 '[.health, .legs[].state] | join(" ")' 'cut-off current syncing'
bg_runs read || die "the read was not held"
part_is 2 data_mimage_0 "$table"
bg_wait read 30
ctl_wait 2 '[.health, .legs[].health] | join(" ")' 'paused ok ok' 90

# A command waits for the end of a short suspend, such as that of an online change.
on 2 'dmsetup suspend --noflush vg-data || exit
	{ sleep 1; dmsetup resume vg-data; } &
	cmirrorctl resync rate unlimited vg/data && wait $!' | has 'not limited'
ctl_says 2 0 'not paused' resync resume vg/data
for n in 1 2 3; do ctl_wait $n .health in-sync 120; done
events="node-lost2 node-lost3 resync-started resync-finished leg-changed[123]"
[[ $(ctl_events 1) =~ ^$events$ ]] || die "events: $(ctl_events 1)"
writers_check 3 /dev/vg/data
check_legs vg/data
