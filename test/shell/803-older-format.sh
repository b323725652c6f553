#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Node 1 is upgraded although both nodes set log_format = 1. What node 2 would do with that format
# is refused by name. Once the setting is gone there, the mirrors convert without a resync.
# A core log, also that of a moving linear LV, is refused as long as node 2 has that release.
# long
# release
# subjects: log releases
# rig: bare --nodes 2 --two-node --disks 3 --size 128M
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/release.sh"
. "$RIG_SRC/test/shell/lib/leg-tables.sh"

objection='n2 runs release 0.4.0, and could use log format 1 .*sets log_format = 1'
core_objection='n2 runs release 0.4.0, which cannot share a core log'
has_format() { get_table "$1" "$3" | has " gen=$2 "; } # has_format NODE FORMAT VG/LV

version_copy '1 2' release
conf_set '1 2' 'log_format = 1'
cluster_up
vg_up
mirror data 16M -R 1m
mirror idle 4M
wait_sync vg/data
wait_sync vg/idle
format_is 1
on 1 'lvchange -an vg/idle && lvcreate -qq -y -asy -L4M -n linear vg'
plant 1 vg/data_mimage_1 12
on 1 'lvcreate -qq -y -an -m1 --mirrorlog core -L4M -n core vg && lvchange -aln vg/data'
writers_start /dev/vg/data 600 256 20 2

echo "== node 1 is upgraded, and does not join a log of format 1"
version_copy 1 current
for daemon in cmirrord clvmd; do
	daemon_stop 1 $daemon
	on 1 $daemon
done
on 1 clvmd --await-quorum
check_daemons 1 current cmirrord clvmd
has 'log_format is ignored' "$RIG_DIR/log/syslog-1"
check_refusal 1 'n2 runs it with log format 1' lvchange -aly vg/data
check_inactive vg/data 1
load_continues 2

echo "== the nodes never start one log with two formats"
for n in 1 2; do
	check_refusal $n "$objection" lvchange -asy vg/idle
	check_inactive vg/idle '1 2'
done
on 2 lvchange -asy vg/linear
check_refusal 2 "$objection" lvconvert -y -b --type mirror -m1 vg/linear
[ "$(get_lv 1 vg/linear segtype)" = linear ]
on_all dd if=/dev/zero of=/dev/vg/linear bs=4k count=1 oflag=direct status=none

echo "== the releases share no core log"
check_refusal 1 'module is that of release 0.4.0' lvchange -aly vg/core
for daemon in clvmd cmirrord; do daemon_stop 1 $daemon; done
on 1 'rmmod dm-log-cmirror && modprobe dm-log-cmirror && cmirrord && clvmd && clvmd --await-quorum'
check_refusal 1 "$core_objection" lvchange -aly vg/core
check_inactive vg/core '1 2'
pv=$(get_lv 1 vg/linear devices)
# The pvmove of 0.4.0 fails while the new leg of an earlier change exists.
wait_for 60 "the removal of that leg" fails on 2 lvs vg/linear_newleg_0
for n in 2 1; do check_refusal $n "$core_objection" pvmove -n linear "${pv%(*}"; done
[ "$(get_lv 1 vg/linear segtype)" = linear ]

echo "== node 2 follows a log that node 1 has converted, and cannot convert it back"
for n in 1 2; do on $n lvchange -aly vg/idle; done
format_is 2 vg/idle
check_refusal 2 "$objection" lvchange --refresh vg/idle
on 2 lvextend -qq -L+4M vg/idle
format_is 2 vg/idle

echo "== without the setting, node 2 converts its active mirror, and chooses format 2"
conf_set 2
wait_for 90 "the conversion" has_format 2 2 vg/data
on 1 lvchange -aly vg/data
format_is 2
on 2 lvconvert -y -b --type mirror -m1 --mirrorlog disk vg/linear
format_is 2 vg/linear
writers_finish 2
for n in 1 2; do writers_check $n /dev/vg/data; done
wait_sync vg/data
planted 1 || die "a clean region was resynchronized"
wait_sync vg/linear
wait_sync vg/idle
on 1 lvremove -qq -f vg/data
