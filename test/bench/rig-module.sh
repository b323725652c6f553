# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
. "$RIG_SRC/test/bench/lib.sh"

# mirror NAME LOG: dm-mirror by hand, on the legs NAME0 and NAME1.
mirror() {
	echo "dmsetup create $1 --table '0 $size_sect mirror $2 2 /dev/vg/${1}0 0 /dev/vg/${1}1 0 \
		1 handle_errors'"
}

linear_on_md="dmsetup create md-lv --table '0 $size_sect linear /dev/md/equal 0'"

# The local log on disk stays with node 1.
devices_up() {
	vg_of_three
	on "$1" "vgchange -qq -asy vg && modprobe md-cluster &&
		$(mirror core "core 2 $region_sect nosync") &&
		mdadm --assemble --quiet /dev/md/equal /dev/ubdd /dev/ubde &&
		mdadm --assemble --quiet /dev/md/usual /dev/ubdf /dev/ubdg"
	# Until its first write it would not copy what a dead node has left.
	on "$1" mdadm --readwrite /dev/md/equal
	on "$1" "$linear_on_md"
}

vg_of_three
ours data $size_mib -R 512k /dev/ubd{a,b}
ours small $area_mib -R 512k /dev/ubd{a,b}
ours usual $size_mib /dev/ubd{a,b}
plain leg /dev/ubda
for leg in core disk; do plain ${leg}0 /dev/ubda; plain ${leg}1 /dev/ubdb; done
plain log /dev/ubdc 4
on 1 "$(mirror core "core 2 $region_sect nosync")"
on 1 "$(mirror disk "disk 3 /dev/vg/log $region_sect nosync")"
on 1 modprobe md-cluster
cluster_md equal "/dev/ubdd /dev/ubde" --bitmap-chunk=$((region_sect / 2))
cluster_md usual "/dev/ubdf /dev/ubdg"
on 1 "$linear_on_md"
devices_up 2
devices_up 3
fill /dev/vg/{data,small,leg} /dev/mapper/{core,disk} /dev/md/equal
area_mib=$size_mib fill /dev/{vg,md}/usual
serve "$1"
