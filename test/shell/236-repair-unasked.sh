#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A disk is lost for good while all nodes write, and nobody types anything: after repair_delay one
# node repairs the mirror, for all of them. A path that a single node has lost is no reason.
# Writers wait for that only after the loss of the only log.
# long
# subjects: repair
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"

configure() { # configure LINE: the rest of cmirror.conf
	conf_set "$(rig_ids)" "$1"
	on_all "pkill -x clvmd; while pgrep -x clvmd > /dev/null; do sleep 0.1; done; clvmd"
}
journals_have() { cat "$RIG_DIR"/log/syslog-* | grep -cE "$1" || :; }
is_said() { [ "$(journals_have "$1")" != 0 ]; }
journal_says() { wait_for 60 "a line in the journal" is_said "$1"; }
repairs() { journals_have 'repair vg/data: done'; }
has_repairs() { [ "$(repairs)" -ge "$1" ]; }
# lvs shows a repair before clvmd has ended it and said so.
check_repairs() { # check_repairs DISKS
	wait_for 30 "the last word of repair $1" has_repairs "$1"
	[ "$(repairs)" = "$1" ] || die "$(repairs) repairs of $1 lost disks"
}
is_linear() { [ "$(get_lv 1 vg/data segtype)" = linear ]; }
has_new_log() { [ "$(get_lv 1 vg/data mirror_log,lv_health_status | tr -d '[] ')" = data_mlog ]; }

configure 'repair_delay = 5'
mirror data 40M --mirrorlog core
wait_sync vg/data
writers_start /dev/vg/data 20 2048 100
disk=$(first_pv 1 vg/data) table=$(part_table data_mimage_0)
on 2 "cp /etc/lvm/lvm.conf /run; echo 'devices/global_filter = \"r|$disk\$|\"' >> /etc/lvm/lvm.conf"
part_is 2 data_mimage_0 "0 81920 error"
# Each node has its turn, and then waits a minute. The path returns in that pause.
all_have_tried() { [ "$(journals_have 'is not repaired: .*sees the disk of .*_mimage_0')" -ge 3 ]; }
wait_for 60 "the refusal on each node" all_have_tried
part_is 2 data_mimage_0 "$table"
on 2 mv /run/lvm.conf /etc/lvm/lvm.conf
[ "$(get_lv 1 vg/data stripes)" = 2 ] || die "a leg is gone that only one node had lost"
writers_end /dev/vg/data
wait_sync vg/data
writers_start /dev/vg/data 20 2048 100
disk_dies data_mimage_0
wait_for 60 "the repair" is_linear
writers_end /dev/vg/data
check_tables vg/data
check_repairs 1

# The log is replaced.
on 1 vgreduce --removemissing vg
check_stock
on 1 lvconvert --type mirror -m1 --mirrorlog disk vg/data
wait_sync vg/data
writers_start /dev/vg/data 20 2048 100
on 2 lvchange --monitor n vg/data
disk_dies data_mlog
journal_says 'is not repaired: .*n2: vg/data is not monitored'
on 2 vgchange --monitor y vg
wait_for 120 "the repair" has_new_log
writers_end /dev/vg/data
check_repairs 2
wait_sync vg/data
check_legs vg/data
check_tables vg/data
on 1 vgreduce --removemissing vg
check_stock

# The only leg with all data stays, whatever the policy says.
on 1 lvremove -y vg/data
throttle 1
mirror data 160M --mirrorlog core -R 128k
disk=$(first_pv 1 vg/data) table=$(part_table data_mimage_0)
on 1 "dd if=$disk of=/host/head bs=4k count=1 iflag=direct status=none"
# While it is away nothing has the data for a read.
writers_blind=1 writers_start /dev/vg/data 20 2048 100
disk_dies data_mimage_0
wait_for 60 'the loss' on 1 'cmirrorctl status | grep cut-off'
sleep 15	# three times repair_delay
[ "$(get_lv 1 vg/data stripes)" = 2 ] || die "the only complete leg is gone"
on 1 "dd if=/host/head of=$disk bs=4k count=1 oflag=direct conv=notrunc status=none"
part_is "$(rig_live)" data_mimage_0 "$table"
throttle 100
writers_end /dev/vg/data
wait_sync vg/data
check_legs vg/data
configure ''
