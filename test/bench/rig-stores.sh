# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig-stores.sh SAMPLES ROUNDS: two mirrored origins on disks of 1 ms, under a mirror policy. One
# has a snapshot with a mirrored store, and the other one with an unmirrored store.
samples=$1 rounds=$2
origin_mib=$((rounds * 8))
names=(mirrored-store single-store)

row() { printf '%s\t%s\t%s\tI/Os per s\t%s\t-\t-\n' "$@" >> "$samples"; }

# measure WORKLOAD randwrite|randread DEPTH OFFSET_MIB MIB [LOOPS]: each round has its own 8 MiB.
measure() {
	local round name rate jobs=()
	for ((round = 0; round < rounds; round++)); do
		for name in "${names[round % 2]}" "${names[1 - round % 2]}"; do
			jobs+=(--name="$((round + 1)):$name" --filename="/dev/vg/$name"
				--offset=$((round * 8 + $4))M --stonewall)
		done
	done
	on 1 fio --thread --direct=1 --ioengine=libaio --bs=4k --gtod_reduce=1 --minimal \
		--rw="$2" --iodepth="$3" --size="$5M" --loops="${6:-1}" "${jobs[@]}" |
		awk -F '[;:]' '{ print $3, $4, $9 + $50 }' |
		while read -r round name rate; do row "$round" "$1" "$name" "$rate"; done
}

# Without a write cache, because scsi_debug takes 50 ms for a flush.
on 1 "modprobe sd_mod && modprobe scsi_debug add_host=2 per_host_store=1 vpd_use_hostno=1 \
	dev_size_mb=$((4 * origin_mib + 32)) ndelay=1000000 opts=0x1000"
wait_for 60 "the disks" on 1 'ls /dev/sd{a,b} > /dev/null 2>&1'
on 1 'vgcreate -qq --shared vg /dev/sd{a,b} && cmirrorctl policy vg --mirrors 1 > /dev/null'
for i in 0 1; do
	on 1 "lvcreate -qq -y -L $origin_mib -n ${names[i]} vg && lvconvert -qq -i 1 vg/${names[i]}
		lvcreate -qq -s -m $((1 - i)) -l 100%ORIGIN -n snap$i vg/${names[i]}"
done
on 1 udevadm control --stop-exec-queue
measure store-first-write-16 randwrite 16 0 7
measure store-first-write-1 randwrite 1 7 1
measure store-write-16 randwrite 16 0 7 8
measure store-read-16 randread 16 0 7 8
# An invalid snapshot would have made every write fast.
on 1 cmirrorctl health | grep '3 mirrors in sync, 2 snapshots valid' > /dev/null || die "unhealthy"
