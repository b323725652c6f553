#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The life of the package on nodes with systemd, under writers: installed, upgraded, one node
# rebooted, corosync restarted, all rebooted, one crashed, removed. What is orderly costs no copy
# and no fencing.
# long
# subjects: systemd
# rig: bare --systemd --packages --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
dev=/dev/vg/data
writers_blocks=256	# all three in the first region, and behind them what is planted

# A service that needs the mirror, as one on a file system with _netdev would. A shutdown ends it.
writers_run() {
	local n
	for n; do
		writers_seed[n]=$SRANDOM
		echo "$n" >> "$RIG_DIR/writers"
		on "$n" systemd-run -q --unit writer -p After=remote-fs.target \
			-p "StandardOutput=truncate:/host/log/bg-write$n" \
			verify write --dev $dev --seed "${writers_seed[n]}" --seconds 3000 \
			--rate 20 --area "$(((n - 1) * writers_blocks)):$((n * writers_blocks))"
	done
	for n; do wait_for 30 "the mark of node $n" log_says "$n" "node $n, running, 1 marked"; done
}
log_says() {
	on "$1" cmirror-logdump show /dev/mapper/vg-data_mlog_mimage_0 | has -E "$2"
}
all_write() { for n in 1 2 3; do on $n systemctl -q is-active writer; done; }
comes_back() {
	units_active "$1" cmirror-active
	check_active vg/data "$1"
}
nothing_copied() {
	check_synced vg/data
	planted 1 || die "the writers' region was copied"
	nobody_fenced
}

# before VERB DONE N UNIT...: on node N each unit was DONE before systemd began to VERB the next.
before() {
	local unit lines=()
	for unit in "${@:4}"; do lines+=("$1 $unit.service" "$2 $unit.service"); done
	in_order "$3" "${lines[@]}"
}
stopped_in_order() {
	went_down_well "$1"
	before Stopping Stopped "$1" writer cmirror-active clvmd lvmlocks cmirrord dlm corosync
	before Stopping Stopped "$1" lvmlocks lvmlockd cmirrord
	before Stopping Stopped "$1" cmirror-active blk-availability cmirrord
}
started_in_order() {
	before Starting Started "$1" corosync dlm cmirrord lvmlockd clvmd
	in_order "$1" {'Finished lvmlocks','Starting clvmd','Finished cmirror-active'}.service
}

# All are off. The log is read where it lies, before any node can touch it.
all_boot_clean() {
	local extent=${log_disk##*:} said
	dd if="$RIG_DIR/mem/disk-${log_disk:8:1}" of="$RIG_DIR/mlog" bs=1M count=4 status=none \
		skip=$((1 + ${extent%-*} * 4))
	said=$("$CM_TOP_BUILDDIR/tools/cmirror-logdump" show "$RIG_DIR/mlog")
	echo "$said"
	has -E '^out of sync +0 of' <<< "$said"
	# A last node without a quorum may not turn it into the kernel's own format.
	has 'deactivated cleanly' <<< "$said" || { has -E '^to copy +0 of' <<< "$said" &&
		[ "$(grep -c '^slot .*, left cleanly$' <<< "$said")" = 3 ]; } || die "not clean"
	boot 1 2 3
	for n in 1 2 3; do comes_back $n; done
	nothing_copied
}

echo "installed: the commands are ours by any path"
packages_up
on 1 /sbin/lvcreate -y -m1 -R 4m -L 16M -n data vg
check_active vg/data "1 2 3"
wait_sync vg/data
on 2 /usr/sbin/lvextend -L 24M vg/data
check_refusal 3 'locked' lvm.plain lvextend -L 32M vg/data
wait_sync vg/data
plant 1 vg/data_mimage_1 3
log_disk=$(get_lv 1 vg/data_mlog_mimage_0 seg_pe_ranges)
writers_run 1 2 3

echo "cmirror-dbus works as it is installed"
apt_on 3 install "$(deb cmirror-dbus)"
on_bus() {
	on 3 busctl call org.cmirror.ClusterMirror1 /org/cmirror/ClusterMirror1 \
		org.freedesktop.DBus.ObjectManager GetManagedObjects | has -F '"vg/data"'
}
units_active 3 cmirror-dbusd
wait_for 30 "the mirror on the bus" on_bus

echo "upgraded: new daemons, the same holder, the mirror stays"
pids() { on "$1" 'echo $(pgrep -x cm-holder; cat /run/cmirrord.pid /run/clvmd.pid)'; }
for n in 1 2; do
	read -ra old <<< "$(pids $n)"
	apt_on $n install --reinstall "$(deb cmirror)"
	read -ra new <<< "$(pids $n)"
	[[ ${#new[@]} = 3 && ${new[0]} = "${old[0]}" && ${new[1]} != "${old[1]}" &&
		${new[2]} != "${old[2]}" ]] || die "holder, cmirrord, clvmd: ${old[*]}, ${new[*]}"
	! journal $n | grep 'Stopping cmirror-active' || die "the mirrors were to be taken down"
done
all_write
nothing_copied

echo "not removed while a mirror is active"
said=$(fails apt_on 1 remove cmirror)
has -F 'clustered mirrors are active on this node (vg-data)' <<< "$said" || die "$said"
units_active 1 cmirrord clvmd cmirror-active
on 1 "dpkg -s cmirror | grep '^Status: .* installed'"

echo "one node reboots"
shut_down 1
stopped_in_order 1
log_says 2 '^out of sync +0 of'
! log_says 2 'node 1, .*marked' || die "node 1 has left marks"
boot 1
comes_back 1
started_in_order 1
nothing_copied
writers_run 1
all_write

echo "corosync is restarted, as by an upgrade, on a node that does not use the mirror"
on 2 'systemctl stop writer && systemctl restart corosync'
booted 2
comes_back 2
nothing_copied

echo "the cluster software is stopped and started, as cmirror-active.service(8) says"
on 2 'systemctl stop corosync &&
	for units in corosync dlm "lvmlockd lvmlocks"; do systemctl restart $units; done'
on 2 systemctl start corosync dlm lvmlocks cmirror-active
booted 2
check_active vg/data 2
nothing_copied
writers_run 2

echo "all reboot"
all_write
shut_down 1 2 3
for n in 1 2 3; do stopped_in_order $n; done
all_boot_clean
writers_check 3 $dev

echo "all go down one by one, the last without a quorum"
writers_run 1 2 3
for n in 1 2 3; do
	shut_down $n
	stopped_in_order $n
done
all_boot_clean
writers_check 1 $dev

echo "an activation waits for the quorum"
shut_down 1 2
on 3 systemctl --no-block restart cmirror-active
wait_for 30 "its word" eval 'journal 3 | has "waiting for a quorum"'
check_inactive vg/data 3
boot 1 2
for n in 1 2 3; do comes_back $n; done
nothing_copied

echo "a crash, on the other hand, is fenced and costs the copy"
writers_run 3
crash_fenced 3
wait_for 60 "the copy" fails planted 1
boot 3
comes_back 3
wait_sync vg/data
check_legs vg/data

echo "removed from one node, purged from another"
on_each "2 3" clvmd --deactivate-all
apt_on 2 remove cmirror
apt_on 3 purge cmirror cmirror-dbus
# Not the kernel's threads: the module's is called cmirror, and the rig has loaded that.
on_each "2 3" '! ps -N --ppid 2 -o comm= | grep ^c[lm] && [ "$(readlink /sbin/lvcreate)" = lvm ] &&
	[ -z "$(dpkg-divert --list cmirror)" ] && ! dlm_tool ls | grep -E "cmirror|clvmd"'
for n in 2 3; do booted $n; done
on 1 "dd if=/dev/zero of=$dev bs=4k count=1 oflag=direct status=none"
[ "$(grep -c 'fenced node' "$RIG_DIR/log/fence")" = 1 ] || die "another node was fenced"

echo "and installed again"
apt_on "2 3" install "$(deb cmirror)"
for n in 2 3; do comes_back $n; done
