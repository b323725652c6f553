#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# libvirt's logical pool creates, clones and deletes mirrors, as in doc/virtual-machines.md, and a
# QEMU process writes to one through the loss and the return of an array.
# long
# subjects: clients manual
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/guests.sh"
. "$RIG_SRC/test/shell/lib/libvirt.sh"

# A machine without processors, whose monitor issues the I/O.
qemu='qemu-system-x86_64 -M none -accel tcg,tb-size=1 -nodefaults -display none -monitor stdio'
qemu+=' -drive if=none,id=disk,file=/dev/vg/disk,format=raw,cache=none,aio=native'
qemu_log=$RIG_DIR/log/bg-qemu

# It writes each block once, with a pattern that its number gives.
qemu_start() {
	bg 2 qemu "rm -f /tmp/stop; for ((i = 0; i < 4096; i++)); do
		[ ! -e /tmp/stop ] || { echo quit; break; }
		echo qemu-io disk \\\"write -f -P \$((i % 255 + 1)) \$((i * 4))k 4k\\\"; sleep 0.2
		done | stdbuf -oL $qemu"
}
qemu_count() { grep -sc 'wrote 4096/4096' "$qemu_log" || :; }
qemu_reached() { [[ $(qemu_count) -ge $1 ]]; }
qemu_continues() { wait_for 60 "writes of QEMU" qemu_reached $(($(qemu_count) + 10)); }
qemu_stop() {
	on 2 touch /tmp/stop
	bg_wait qemu > /dev/null
	! grep -ai 'failed\|error' "$qemu_log" || die "QEMU has seen an error"
}
qemu_check() {
	perl -e 'print chr($_ % 255 + 1) x 4096 for 0 .. $ARGV[0] - 1' "$(qemu_count)" \
		> "$RIG_DIR/written"
	on_all "dd if=/dev/vg/disk bs=4k count=$(qemu_count) iflag=direct | cmp - /host/written"
}

scene_linear_volume() {
	on 1 lvm.plain lvcreate -y -l1 -n old vg
	scribble 1 old
	old_sum=$(sum_of 1 old)
}

guests_vg
libvirtd_start
typed_document "$RIG_SRC/doc/virtual-machines.md" "$(guide_line libvirt)"
check_sum 1 old "$old_sum"
check_synced vg/old
check_legs vg/old
on 1 lvremove -y vg/old
check_refusal 1 'sparse|virtualsize' virsh vol-create-as guests sparse 16M --allocation 4M
scribble 1 disk
sum=$(sum_of 1 disk)
on 1 virsh vol-clone --pool guests disk template
check_sum 2 template "$sum"

echo "== the array with the first leg is lost"
qemu_start
qemu_continues
first=$(get_lv 1 vg/disk_mimage_0 devices | sed 's,.*/,,; s/(.*//')
array_fail "$first"
legs_wait 'failed current' vg/disk
qemu_continues
on 2 virsh pool-refresh guests
on 2 virsh vol-clone --pool guests template clone
on 2 virsh vol-create-as guests new 4M
on 2 virsh vol-delete --pool guests template
check_gone vg/template
check_sum 1 clone "$sum"

echo "== one host restarts its pool, and cannot delete the disk of the other's guest"
on 1 virsh pool-destroy guests
check_active vg/clone 2
on 1 virsh pool-start guests
check_refusal 1 'in use' virsh vol-delete --pool guests disk
on 1 lvchange -aly vg/disk
qemu_continues

echo "== the array returns"
array_restore "$first"
for lv in disk clone new; do legs_wait 'current current' vg/$lv; done
qemu_continues
qemu_stop
qemu_check
check_sum 2 clone "$sum"
wait_for 60 "clean metadata" nothing_is_stale
for lv in disk clone new; do
	check_legs vg/$lv
	on 1 virsh vol-delete --pool guests $lv
done
on_all 'virsh pool-destroy guests && virsh pool-undefine guests'
libvirtd_stop
guests_end
