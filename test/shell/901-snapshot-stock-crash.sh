#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A snapshot passes from plain LVM to the cluster and back, each time by a power failure during
# copy-outs. It keeps its contents, and plain lvs reports it in either mode.
# long
# subjects: snapshots
. "$RIG_SRC/test/shell/lib/origins.sh"
lvm=lvm.plain

# Slow enough to be still copying at the crash, and different for each SEED.
scatter_start() { # scatter_start NODE SEED
	bg "$1" "scatter$2" verify write --dev /dev/vg/data --seed "$2" --area 0:8192 \
		--seconds 600 --rate 200
}

has_written() { [ "$(grep -c '^a ' "$RIG_DIR/log/bg-scatter$1")" -ge 300 ]; }
reads_pattern() { [ "$(on "$1" "$(sum_command one)")" = "$(cksum < "$RIG_DIR/pattern")" ]; }
report() { on "$1" $lvm lvs --noheadings -o lv_attr,origin,data_percent vg/one | xargs; }

snapshot_write() { # snapshot_write NODE SECTOR
	local options=(bs=512 "seek=$2" "conv=notrunc,sync,fsync" status=none)
	on "$1" "echo changed | dd of=/dev/vg/one oflag=direct ${options[*]}"
	echo changed | dd of="$RIG_DIR/pattern" "${options[@]}"
}

restart() {
	mend
	cluster_up
	vg_up
}

head -c 32M /dev/urandom > "$RIG_DIR/pattern"
on 3 $lvm lvcreate -y -aey -L 32M -n data vg
on 3 dd if=/host/pattern of=/dev/vg/data bs=1M oflag=direct status=none
on 3 $lvm lvcreate -s -L 28M -n one vg/data
snapshot_write 3 11
scatter_start 3 4
wait_for 60 "writes through dm-snapshot" has_written 4
crash 3
restart

echo "the cluster reads dm-snapshot's store"
on_all lvchange -asy vg/data
stack_is one
for n in 1 2 3; do reads_pattern $n || die "node $n reads other data"; done
[[ $(report 2) =~ ^swi-a.s---\ data\ [1-9][0-9]?\. ]] || die "lvs shows $(report 2)"
snapshot_write 2 40001
for n in 1 2 3; do scatter_start $n $n; done
for n in 1 2 3; do wait_for 60 "writes of node $n" has_written $n; done
crash 1 2 3
restart

echo "dm-snapshot reads the cluster's store"
on 2 $lvm lvchange -aey vg/data
fails on 2 dmsetup message vg-one 0 table
reads_pattern 2 || die "dm-snapshot reads other data"
usage=$(report 2)
on 2 $lvm lvchange -an vg/data
on_all lvchange -asy vg/data
reads_pattern 1 || die "the cluster reads other data"
[[ $(report 1) == *" ${usage#* }" ]] || die "lvs shows $(report 1), but $usage with dm-snapshot"

echo "both agree that a full store is invalid"
on 3 dd if=/dev/zero of=/dev/vg/data bs=1M count=32 oflag=direct status=none
[[ $(report 3) == swi-I* ]] || die "lvs shows $(report 3)"
on_all lvchange -aln vg/data
on 2 $lvm lvchange -aey vg/data
[[ $(report 2) == swi-I* ]] || die "with dm-snapshot, lvs shows $(report 2)"
on 2 $lvm lvremove -y vg/data
