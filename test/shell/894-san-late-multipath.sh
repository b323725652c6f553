#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# LVM finds a PV on one path before multipathd has claimed it. Under writes, the legs and logs move
# to the map, so that the deadline applies and the loss of a path costs no leg.
# long
# subjects: arrays san
# rig: pair-arrays --san 2 --size 64M --token 20000 --disks 0
. "$RIG_SRC/test/shell/lib/outage.sh"
. "$RIG_SRC/test/shell/lib/stalls.sh"

portal() { on 2 iscsiadm -m node -T "$(san_iqn b)" -p "$(san_portal b "$1")" "$2" > /dev/null; }
subs_on_path_are() {
	local count
	count=$(on 2 dmsetup table | grep -c '^vg-.* linear 8:') || :
	[ "$count" = "$1" ] || check_say "$count sub-LVs are on a path"
}
paths_of_b() { on 2 "multipathd show paths raw format '%m %d'" | sed -n 's/^b //p'; }

# Nothing shows the end of a search. One that is late only makes the case easier.
search_force() {
	on 2 "echo add > /sys/block/$(paths_of_b)/uevent"
	sleep 20
}

# path_rejoins COMMAND: it runs while vg/core is on a path that multipathd has given up.
path_rejoins() {
	local path
	path=$(paths_of_b | sed -n 1p)
	on 2 lvchange -qq -aln vg/core
	on 2 "multipathd del path $path && : > /etc/multipath/wwids && udevadm settle"
	printf 'devices { global_filter = [ "a|/%s$|", "a|/mapper/a$|", "r|.*|" ] }\n' "$path" \
		> "$RIG_DIR/lvmlocal.conf"
	on 2 'cp /host/lvmlocal.conf /etc/lvm/ && lvchange -qq -aly vg/core'
	subs_on_path_are 1
	"$1"
	on 2 "rm /etc/lvm/lvmlocal.conf && multipathd add path $path"
	wait_for 10 "the leg on the map" subs_on_path_are 0
	san_paths_wait b 2
}

outage_mirror 16M
on 1 lvcreate -qq -y -m1 --mirrorlog core -L 4M -n core vg
wait_sync vg/core
on 1 cmirrorctl policy vg --io-deadline 30
guards_wait 6

echo "== node 2 has never seen the LUN, and its multipathd is late"
on 2 vgchange -qq -aln vg
portal 2 --logout
on 2 pkill -x multipathd
wait_for 30 "the end of multipathd" on 2 '! pgrep -x multipathd'
on 2 'udevadm settle && dmsetup remove --retry b && multipath -W'
on 2 vgchange -qq -aly vg
subs_on_path_are 3
load_start
on 2 multipathd
portal 2 --login
san_paths_wait b 2
wait_for 30 "legs on the map" subs_on_path_are 0
guards_wait 6

echo "== without a deadline, the map gains a path that is in use, and no disk is new"
deadline_remove
path_rejoins :
echo "== the same, after clvmd too has taken that path for the PV"
path_rejoins search_force

echo "== a path fails"
san_unplug b 2 1
san_paths_wait b 1 2
load_continues
san_plug b 2 1
san_paths_wait b 2
load_stop
! grep 'leg . has failed' "$RIG_DIR"/log/syslog-[12] || die "a leg has failed"
check_legs vg/core
on 1 lvremove -qq -y vg/core
healed_check
arrays_remove
