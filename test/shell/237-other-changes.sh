#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# What 290 leaves out of the changes under writers: a leg with stripes comes, and is split off;
# another name, regions of another size, the first leg gone, linear and back; then permission,
# read-ahead, a late refusal.
# long
# subjects: changes latency
# rig: pair --disks 4 --script-time 1200
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

# Its worker has ended before the leader's clvmd hears that it refuses. On a busy machine one may
# come and go unseen: then once more.
late_refusal() { # late_refusal TEXT COMMAND...
	local text=$1 commit='^clvmd --worker commit'
	shift
	wait_for 60 "a worker that is seen" on 1 sh -c "
		$* > /host/log/refused 2>&1 &
		until pgrep -f '$commit'; do kill -0 \$! || exit; done
		pkill -STOP -o -x clvmd
		while pgrep -f '$commit'; do sleep 0.1; done
		pkill -CONT -o -x clvmd
		! wait \$!"
	has "$text" "$RIG_DIR/log/refused" || die "another answer when clvmd is late"
}

# The leg that was split off has what was written before, whatever is written since.
split_off() {
	step lvconvert --splitmirrors 1 --name part vg/data
	in_sync "a leg split off"
	on 2 lvchange -aey vg/part
	on 2 verify check --dev /dev/vg/part --seed $seed --from /host/log/bg-before \
		--area 8000:9000
	on 2 lvremove -y vg/part
}

mirror data 40M
wait_sync vg/data
seed=$SRANDOM
bg 2 before verify write --dev /dev/vg/data --seed $seed --area 8000:9000 --seconds 2 --rate 200
bg_wait before 60
writers_start /dev/vg/data 1200 2048 100
sleep 1
step lvconvert -m+1 --stripes 2 vg/data
[ "$(get_lv 1 vg/data_mimage_2 stripes)" = 2 ] || die "the new leg has no stripes"
wait_sync vg/data
split_off
on 1 lvrename vg data other
check_tables vg/other
on_all '[ -b /dev/vg/other ] && [ ! -e /dev/vg/data ] && cmirrorctl status vg/other'
on_all '! dmsetup ls | grep vg-data' || die "devices with the old name"
step lvrename vg/other data
in_sync "another name"
step lvconvert -R 512k vg/data
in_sync "regions of another size"
[ "$(on 1 dmsetup table vg-data | grep -c ' 1024 ')" = 1 ] || die "no regions of 512 KiB"
on 1 lvconvert -m+1 -b vg/data
# The nodes reload one by one when the new leg becomes current.
wait_for 10 "equal tables" check_tables vg/data
step lvconvert -m-1 vg/data
wait_sync vg/data
kept=$(get_lv 1 vg/data_mimage_1 devices)
step lvconvert -m0 vg/data "$(first_pv 1 vg/data)"
[ "$(get_lv 1 vg/data devices)" = "$kept" ] || die "not the second leg was kept: $kept"
on 1 lvconvert -m0 vg/data 2>&1 | has 'already not mirrored' || die "twice linear"
step lvconvert --type mirror -m1 vg/data
writers_good /dev/vg/data
wait_sync vg/data
check_legs vg/data
check_stock

step lvchange -pr -r 2048 vg/data
on_all '[ "$(blockdev --getro --getra /dev/vg/data | tr "\n" " ")" = "1 2048 " ]'
step lvchange -prw vg/data
on_all '[ "$(blockdev --getro /dev/vg/data)" = 0 ]'
in_sync "another permission"

late_refusal 'Insufficient' lvextend -L+4G vg/data
check_tables vg/data
check_handover
on 1 lvremove -y vg/data
check_gone vg/data
