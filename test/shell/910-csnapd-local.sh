#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# csnapd on one node: refusals, restarts, and stores that fill up or hang.
# long
# subjects: snapshots
# rig: bare --nodes 1 --corosync none
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/csnap.sh"

on 1 'modprobe dm-log-cmirror && mkdir -p /etc/cmirror &&
	printf "%s\n" "no_path_timeout = 11" "snapshot_extend_wait = 2" > /etc/cmirror/cmirror.conf
	csnapd --cluster local'
memory_is_unlocked() { on 1 "grep 'VmLck:\s*0 kB' /proc/\$(cat /run/csnapd.pid)/status"; }
memory_is_unlocked
stores_define 5
at 1 up 1 2 3 4
fails memory_is_unlocked
probe 1 1

echo "Refusals"
rejects 'already running' on 1 csnapd
rejects 'vg/s1 already has an agent' at 1 attach 1
rejects '/dev/mapper/cow5' at 1 attach 5
rejects 'is not attached' at 1 request wait 5
at 1 load 5 640
rejects 'chunk size' at 1 attach 5 24
equal "$(on 1 ls /run/cmirror/csnapd | wc -l)" 4

echo "Connections that do not authenticate are closed, and delay nothing"
on 1 "exec 3<> /dev/tcp/127.0.0.1/$(value 1 2 port); printf %032d 0 >&3
	timeout $((20 * RIG_SLOW)) cat <&3"
logged 1 'vg/s2: rejected a connection from 127.0.0.1:.*magic'
bg 1 idle "for _ in {1..30}; do exec {fd}<> /dev/tcp/127.0.0.1/$(value 1 1 port); done; cat <&\$fd"
probe 1 1
bg_wait idle 20
logged 1 'vg/s1: rejected .*too many unauthenticated'
equal "$(grep -c 'vg/s1: rejected' "$RIG_DIR/log/syslog-1")" 1

echo "A store fills up, is extended, and overflows when no further extension comes in time"
at 1 attach 5
at 1 write_chunks 5 0 14
logged 1 'vg/s5: the snapshot is 80% full'
at 1 grow 5 1280
wait_for 10 "the new size" value_is 1 5 store_chunks 40
at 1 write_chunks 5 14 14
at 1 unchanged 5
at 1 write_chunks 5 28 14
value_is 1 5 cause full
logged 1 'vg/s5: the store is full, and writes .* wait'
logged 1 'vg/s5: the snapshot is invalid'

echo "Only a hung store is given up, not a suspended one or one whose origin waits"
at 1 hold read1 cow2 data3 flush3 commit3
for n in 1 2 3; do probe_start 1 "$n"; done
probe 1 4
bg_wait probe3 30
value_is 1 3 hung 1
value_is 1 3 health invalid
logged 1 'vg/s1: a copy has waited 10 s'
bg_runs probe1
bg_runs probe2
at 1 request detach 1
at 1 attach 1
at 1 release read1 cow2
bg_wait probe1
bg_wait probe2
at 1 unchanged 1 2 4

echo "A restart finds the stores, except those that were detached or replaced meanwhile"
daemon_end 1 KILL
probe_start 1 1
at 1 request detach 2
at 1 unload 4
at 1 load 4
on 1 csnapd --cluster local
bg_wait probe1
logged 1 'vg/s4: cannot attach: .* is now a different device'
logged 1 'vg/s3: cannot attach yet'
at 1 release data3 flush3 commit3
wait_for 20 "store 3 to be invalid again" value_is 1 3 health invalid
equal "$(values 1 lv | sort | xargs)" "s1 s3 s5"
daemon_end 1 TERM
on 1 csnapd --cluster local
probe 1 1
at 1 unchanged 1

at 1 down 1 2 3 4 5
wait_for 10 "unlocked memory" memory_is_unlocked
equal "$(on 1 ls /run/cmirror/csnapd)" ""
daemon_end 1 TERM
on 1 rm /etc/cmirror/cmirror.conf
