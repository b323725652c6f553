# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
. "$RIG_SRC/test/bench/lib.sh"

# Cluster MD, in sync from the start.
cluster_md() { # cluster_md NAME DISKS [OPTIONS...]
	local name=$1 disks=$2
	shift 2
	on 1 "mdadm --create /dev/md/$name --run --quiet --level=1 --raid-devices=2 --nodes=4 \
		--bitmap=clustered --assume-clean --size=$((size_sect / 2)) $* $disks"
}

# mirror NAME LOG: dm-mirror by hand, on the legs NAME0 and NAME1.
mirror() {
	echo "dmsetup create $1 --table '0 $size_sect mirror $2 2 /dev/vg/${1}0 0 /dev/vg/${1}1 0 \
		1 handle_errors'"
}

# The local log on disk stays with node 1.
devices_up() {
	vg_of_three
	on "$1" "vgchange -qq -asy vg && modprobe md-cluster &&
		$(mirror core "core 2 $region_sect nosync") &&
		mdadm --assemble --quiet /dev/md/equal /dev/ubdd /dev/ubde &&
		mdadm --assemble --quiet /dev/md/usual /dev/ubdf /dev/ubdg"
	# Until its first write it would not copy what a dead node has left.
	on "$1" mdadm --readwrite /dev/md/equal
}

vg_of_three
ours
plain leg /dev/ubda
for leg in core disk; do plain ${leg}0 /dev/ubda; plain ${leg}1 /dev/ubdb; done
plain log /dev/ubdc 4
on 1 "$(mirror core "core 2 $region_sect nosync")"
on 1 "$(mirror disk "disk 3 /dev/vg/log $region_sect nosync")"
on 1 modprobe md-cluster
cluster_md equal "/dev/ubdd /dev/ubde" --bitmap-chunk=$((region_sect / 2))
cluster_md usual "/dev/ubdf /dev/ubdg"
devices_up 2
devices_up 3
fill /dev/vg/{data,leg} /dev/mapper/{core,disk} /dev/md/{equal,usual}
serve "$1"
