#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Incus's lvmcluster driver manages block volumes and containers on two nodes, as in
# doc/virtual-machines.md: with both arrays, and again with one away.
# long
# packaged kernel
# subjects: clients manual
# rig: pair-arrays --mem 1G --token 20000 --script-time 3600 --disks 3
. "$RIG_SRC/test/shell/lib/guests.sh"
. "$RIG_SRC/test/shell/lib/incus.sh"

[ -x $incusd ] || skip "Incus is not installed (scripts/bootstrap --incus)"
declare -A sums=()

volume() { incus "$1" storage volume "${@:2}"; }
lv_of() { echo "custom_default_$1.block"; }

# with_lv NODE LV COMMAND [ARGUMENT]: activated as Incus does for a virtual machine.
with_lv() {
	on "$1" lvchange --activate sy --ignoreactivationskip "/dev/vg/$2"
	"$3" "$1" "$2" "${@:4}"
	on "$1" lvchange --activate n --ignoreactivationskip "/dev/vg/$2"
}
write_known() { on "$1" dd if=/host/known "of=/dev/vg/$2" bs=1M oflag=direct status=none; }
check_mirror() {
	wait_sync "vg/$2" 60 "$1"
	check_legs "vg/$2" "$1"
}

# volume_round VOLUME NEW_NAME: Incus relies on zeros where it has written nothing.
volume_round() {
	head -c 2M /dev/urandom > "$RIG_DIR/known"
	sums[$2]=$(cat "$RIG_DIR/known" <(head -c 10M /dev/zero) | cksum)
	with_lv 1 "$(lv_of "$1")" write_known
	volume 2 set guests "$1" size=12MiB
	volume 1 snapshot create guests "$1" before
	with_lv 2 "$(lv_of "$1")" scribble
	volume 1 rename guests "$1" "$2"
	volume 2 snapshot restore guests "$2" before
	with_lv 1 "$(lv_of "$2")" check_sum "${sums[$2]}"
	volume 1 snapshot delete guests "$2" before
}

# A file in the running container. "incus exec" would leave the node's chroot.
note_path() { echo "/proc/$(on "$1" pgrep -x init)/root/note"; }
note_write() { on "$1" "echo $2 | dd of=$(note_path "$1") conv=fsync status=none"; }
check_note() {
	[ "$(on "$1" dd "if=$(note_path "$1")" bs=4k iflag=direct status=none)" = "$2" ] ||
		die "the container on node $1 lacks the note '$2'"
}

# container_round NAME FROM TO MIB: it runs on node FROM, and afterwards on node TO.
container_round() {
	note_write "$2" "kept$4"
	incus "$2" config device set "$1" root "size=$4MiB"
	incus "$2" snapshot create "$1" "at$4"
	note_write "$2" undone
	incus "$2" stop -f "$1"
	incus "$2" move "$1" --target "n$3"
	incus "$3" snapshot restore "$1" "at$4"
	incus "$3" start "$1"
	check_note "$3" "kept$4"
	check_inactive "vg/containers_$1" "$2"
}

guests_vg
incus_start
typed_document "$RIG_SRC/doc/virtual-machines.md" 1 "$(guide_line libvirt)"
incus_image_import

echo "== with both arrays"
volume_round disk first
# A node runs in a chroot, which has no user namespaces.
incus 1 launch tiny web -s guests -d root,size=16MiB --target n1 -c security.privileged=true
container_round web 1 2 20

for lost in b a; do
	echo "== array $lost is lost, and a volume returns to a snapshot from before"
	volume 1 snapshot create guests first "before-$lost"
	with_lv 2 "$(lv_of first)" scribble
	array_fail $lost
	volume 2 snapshot restore guests first "before-$lost"
	with_lv 1 "$(lv_of first)" check_sum "${sums[first]}"
	volume 1 snapshot delete guests first "before-$lost"
	[ $lost = b ] || break
	array_restore $lost
	wait_for 240 "clean metadata" nothing_is_stale
done
check_note 2 kept20
container_round web 2 1 24
incus 1 snapshot delete web at20
volume 2 create guests new --type block size=8MiB
volume_round new second
volume 1 copy guests/first guests/copy
volume 2 delete guests first

echo "== it returns, and unused volumes catch up too"
array_restore "$lost"
wait_for 240 "clean metadata" nothing_is_stale
check_note 1 kept24
incus 1 stop -f web
for lv in containers_web "$(lv_of copy)" "$(lv_of second)"; do
	[ -n "$(get_lv 1 "vg/$lv" lv_skip_activation)" ] || die "$lv has lost Incus's skip flag"
	with_lv 1 "$lv" check_mirror
done
with_lv 2 "$(lv_of copy)" check_sum "${sums[first]}"
with_lv 2 "$(lv_of second)" check_sum "${sums[second]}"
incus 2 delete web
for name in copy second; do volume 1 delete guests $name; done
incus_stop
on_all vgchange -qq --lock-start vg # Incus stops the lockspace when it shuts down
guests_end
