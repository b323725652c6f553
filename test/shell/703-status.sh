#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What status, its JSON and the metrics say in each state; they answer when things hang; watch
# outlives cmirrord and gives the terminal back.
# long
# subjects: health
# rig: trio --module none
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"

# metric NODE SAMPLE: its value, by the parsers of Prometheus's own client, the older one too.
metric() {
	on "$1" cmirrorctl stats --openmetrics --output /host/cmirror.prom || return
	/usr/bin/python3 - "$RIG_DIR/cmirror.prom" <<- 'END' || return
		import sys
		from prometheus_client import parser
		from prometheus_client.openmetrics import parser as open_parser
		for p in parser, open_parser:
		    assert list(p.text_string_to_metric_families(open(sys.argv[1]).read()))
	END
	awk -v sample="cmirror_$2" '$1 == sample { print $2 }' "$RIG_DIR/cmirror.prom"
}
metric_is() { [ "$(metric "$1" "$2")" = "$3" ] || die "$2 is not $3: $(cat "$RIG_DIR"/*.prom)"; }
health_is() {
	ctl_wait "$1" .health "$2" 60
	ctl_says "$1" 0 "^vg/data +48 MiB +$log +$2 " status
	metric_is "$1" "mirror_health{mirror=\"vg/data\",health=\"$2\"}" 1
}
log_is() { log=$1; on 1 lvconvert --mirrorlog "$log" vg/data; }
write() { bg "$1" write dd if=/dev/zero of=/dev/vg/data bs=4k seek="$2" count=1 oflag=direct; }

log=disk
mirror data 48M -R 64k --mirrorlog $log
mirror a-long--name 8M --mirrorlog core
ctl_says 1 0 '^vg/a-long--name +8 MiB +core' status vg/a-long--name
! has vg/data <<< "$ctl_said" || die "not only the one: $ctl_said"
ctl_says 1 1 'draws one mirror: name it' map --svg -
ctl_says 1 0 'With a core log, the dirty regions of other nodes' map vg/a-long--name
on 1 lvremove -y vg/a-long--name
health_is 2 in-sync
ctl_must 2 '[.legs[] | .name, .disks, .health] + [.log.disks] | join(" ")' \
	'data_mimage_0 /dev/ubda ok data_mimage_1 /dev/ubdb ok /dev/ubdc'
ctl_must 2 '[.members[] | .name + ":" + .client] | join(" ")' 'n1:stock n2:stock n3:stock'
metric_is 2 'mirror_size_bytes{mirror="vg/data"}' 50331648
before=$(get_stat 2 requests) said=$(metric 2 'mirror_requests_total{mirror="vg/data"}')
[ "$before" -le "$said" ] && [ "$said" -le "$(get_stat 2 requests)" ] || die "requests: $said"
ctl_says 1 1 'n. runs it without the kernel module' resync pause
ctl_says 1 0 'not paused' resync resume
! on 1 cmirrorctl status | has $'\e' || die "colours in a pipe"
ctl_screen 1 80 24 'cmirrorctl status' | has $'\e\\[32min-sync' || die "no colours on a terminal"
! ctl_screen 1 80 24 'NO_COLOR=1 cmirrorctl status' | has $'\e' || die "colours with NO_COLOR"

# A log device that hangs holds up no picture.
on 2 dmsetup suspend vg-data_mlog
ctl_says 2 0 'the log device cannot be read' map
on 2 dmsetup resume vg-data_mlog

log_is core	# 840-leg-status.sh has the failure of a leg with a disk log
table=$(part_table data_mimage_1)
# clvmd would give the leg its table back if LVM found the PV.
disk=$(get_lv 1 vg/data_mimage_1 devices) disk=${disk%(*}
on 2 "cp /etc/lvm/lvm.conf /run; echo 'devices/global_filter = \"r|$disk\$|\"' >> /etc/lvm/lvm.conf"
part_is 2 data_mimage_1 "0 $(part_sectors data_mimage_1) error"
write 2 0
bg_wait write 90
health_is 2 leg-failed
health_is 1 leg-failed
metric_is 2 'mirror_leg_failed{mirror="vg/data",leg="data_mimage_1"}' 1
ctl_picture leg-failed 2 status
ctl_says 1 1 'a leg has failed: repair that first' check vg/data
part_is 2 data_mimage_1 "$table"
on 2 mv /run/lvm.conf /etc/lvm/lvm.conf
health_is 1 in-sync

log_is disk
table=$(part_table data_mlog)
part_is 3 data_mlog "0 $(part_sectors data_mlog) error"
write 3 5000
health_is 1 log-failed
metric_is 1 'mirror_log_failed{mirror="vg/data"}' 1
part_is 3 data_mlog "$table"
bg_wait write 90
health_is 1 in-sync

fence_mode hold
crash 3
health_is 1 node-lost
metric_is 1 'node_up{node="n3"}' 0
ctl_picture node-lost 1 status
fence_mode ok
ctl_wait 2 '$all.nodes[2].state' fenced 90
health_is 2 in-sync
[[ "$(ctl_events 2)" =~ leg-failed2.*log-failed3.*node-lost3\ node-fenced3 ]] ||
	die "events: $(ctl_events 2)"
start 3
cluster_up
vg_up
ctl_wait 2 '$all.nodes[2].state' up

# watch says that cmirrord is dead, and goes on; q and a signal leave the terminal as it was.
watch_says() { sed -n "$1,\$p" "$RIG_DIR/log/bg-watch" | has "$2"; } # watch_says FROM TEXT
bg 2 watch cmirrorctl watch
wait_for 20 "the first picture of watch" watch_says 1 'vg/data .*in-sync'
daemon_kill 2
wait_for 20 "watch to miss cmirrord" watch_says 1 'cmirrord is not running'
metric_is 2 up 0
daemon_start 2
wait_for 60 "watch to go on" watch_says '/cmirrord is not running/' 'vg/data .*in-sync'
on 2 pkill -x cmirrorctl
bg_wait watch > /dev/null || [ $? = 143 ] || die "watch has not ended by the signal"
ctl_says 2 0 ^MIRROR watch --count 2
[ "$(grep -c ^MIRROR <<< "$ctl_said")" = 2 ] || die "not two pictures: $ctl_said"
for how in '(sleep 2; echo q) | script -qec "stty -g; cmirrorctl top; stty -g" /dev/null' \
	'sleep 5 | script -qc "stty -g; timeout --foreground 2 cmirrorctl watch
		stty -g" /dev/null'; do
	on 1 "TERM=xterm; export TERM; $how" > "$RIG_DIR/screen"
	has $'\e\\[?1049l' "$RIG_DIR/screen" &&
		[ "$(grep -oE '[0-9a-f]+(:[0-9a-f]+){20,}' "$RIG_DIR/screen" | uniq -c | xargs |
		     sed 's/ .*//')" = 2 ] || die "$how: $(cat -v "$RIG_DIR/screen")"
done

fence_mode hold
cut 2
health_is 2 no-quorum
crash 2
fence_mode ok
wait_for 40 "fencing of node 2" fenced 2
heal 2
start 2
cluster_up
vg_up
