#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# vgreduce --removemissing --force and vgcfgrestore ask for no lock of the LV: ours, and stock
# lvm's, while the mirror is written.
# long
# subjects: changes commands latency
# rig: trio --disks 4
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/faults.sh"
. "$RIG_SRC/test/shell/lib/change.sh"
. "$RIG_SRC/test/shell/lib/shape.sh"
. "$RIG_SRC/test/shell/lib/stock.sh"

lose() { # lose PART [NODES]
	wait_sync vg/data
	writers_start /dev/vg/data 600 2048 100 "${2-1 2 3}"
	sleep 1
	disk_dies "$1"
}
again() {
	check_stock
	disks_renew
	on 1 lvconvert -m1 --mirrorlog disk vg/data
	check_legs vg/data
}

on 1 lvcreate -y -L24M -asy -n data vg /dev/ubda
on_all lvchange -asy vg/data
on 1 vgcfgbackup -f /tmp/linear vg
step lvconvert -m2 -R2m --mirrorlog disk vg/data
on 1 vgcfgbackup -f /tmp/older vg
step lvconvert -m1 vg/data /dev/ubda
step lvconvert -R1m vg/data
on 1 vgcfgbackup -f /tmp/regions vg
step lvconvert -R2m vg/data
on 1 vgcfgbackup -f /tmp/newer vg
writers_start /dev/vg/data 600 2048 100
check_refusal 1 'active in shared mode' vgcfgrestore -y -f /tmp/older vg
on 1 vgcfgrestore --list -f /tmp/older vg
for text in linear regions older; do
	on 1 lvm.plain vgcfgrestore -y -f /tmp/$text vg
	check_refusal 2 'differs from its metadata' lvconvert -m+1 vg/data
	stock_noted 1 'vg: plain LVM vgcfgrestore.* has replaced the metadata'
	stock_noted 2 'vg/data: not changed: .*differs from its metadata'
done
on 1 lvm.plain vgcfgrestore -y -f /tmp/newer vg
step lvextend -l+1 vg/data
writers_good /dev/vg/data

lose data_mlog
step vgreduce --removemissing --force vg
check_shape vg/data 2 core
writers_stop /dev/vg/data
again
lose "$(get_lv 1 vg/data devices | sed "s/(.*//")"
step vgreduce --removemissing --force vg
check_shape vg/data 1 -
writers_stop /dev/vg/data
again

echo "stock lvm: where it is active, and where it is not"
on 3 lvchange -aln vg/data
on 3 'vgcfgbackup -f /tmp/now vg; pkill -KILL -o -x clvmd'
check_refusal 3 'clvmd does not run' vgcfgrestore -y -f /tmp/now vg
on 3 clvmd
lose data_mlog "1 2"	# writers wait for the only log
stock_harmless vg/data vgreduce --removemissing --force vg
on 3 lvm.plain vgreduce --removemissing --force vg
writers_stop /dev/vg/data
# Writes go on before the repair has ended and says so.
wait_for 30 "the repair's last word" grep -q 'done: plain LVM had removed the missing' \
	"$RIG_DIR"/log/syslog-[12]
on 3 lvchange -asy vg/data
check_shape vg/data 2 core
again
