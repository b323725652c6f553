# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# rig-snapshots.sh SAMPLES ROUNDS: the measurements of test/bench/snapshots. Node 1 is the server,
# and all I/O comes from node 2. Origins lie on one disk and stores on the other. Chunks are 4 KiB.
samples=$1 rounds=$2
round_mib=18	# 16 for first writes at depth 16, and 2 for those at depth 1
origin_mib=$(((rounds * round_mib + 3) / 4 * 4))
sectors=$((origin_mib * 2048))
origin=/dev/mapper/csnap

volumes_create() {
	local name disk options=(-qq -an -Zn)
	# The disks are sparse files, whose holes are quick to read and slow to write.
	for disk in /dev/ubd{a,b}; do
		on 1 "dd if=/dev/zero of=$disk bs=1M count=\$(blockdev --getsize64 $disk) \
			iflag=count_bytes oflag=direct status=none"
	done
	vg_up
	for name in shared local; do
		on 1 lvcreate "${options[@]}" -L $origin_mib -n $name vg /dev/ubda
		on 1 lvcreate "${options[@]}" -L $((origin_mib + rounds)) -n ${name}cow vg /dev/ubdb
	done
	on_all vgchange -qq -asy vg
}

create() { on 2 dmsetup create --noudevrules "$1" --table "0 $sectors $2"; }
uuids() { on 1 lvs --noheadings -o "$1" "vg/$2" | tr -d ' -'; }

# The same stacks that lvcreate builds, but with a known server and without udev's reads.
snapshots_create() {
	local id node
	id=$(uuids vg_uuid,lv_uuid sharedcow)
	for node in 1 2; do
		on $node csnapd --attach "store=$id origin_uuid=$(uuids lv_uuid shared) vg=vg
			lv=sharedcow origin=shared store_dev=/dev/vg/sharedcow chunk_sect=8
			origin_dev=/dev/vg/shared origin_sect=$sectors"
		on $node csnapd --wait "$id"
	done
	create csnap-view "csnap /dev/vg/shared /dev/vg/sharedcow P 8 $id"
	create csnap "csnap-origin /dev/vg/shared 1 $id 8"
	create dm-snapshot-view "snapshot /dev/vg/local /dev/vg/localcow P 8"
	create dm-snapshot "snapshot-origin /dev/vg/local"
	on 2 dmsetup mknodes
	on_all udevadm control --stop-exec-queue
}

row() { printf '%s\t%s\t%s\t%s\t%s\t-\t-\n' "$@" >> "$samples"; }

# first_writes WORKLOAD DEPTH OFFSET_MIB MIB: each round writes every chunk of its own part once,
# in random order. The contenders take turns to begin.
first_writes() {
	local round name rate names=(csnap dm-snapshot) jobs=()
	for ((round = 0; round < rounds; round++)); do
		for name in "${names[round % 2]}" "${names[1 - round % 2]}"; do
			jobs+=(--name="$((round + 1)):$name" --filename="/dev/mapper/$name"
				--offset=$((round * round_mib + $3))M --stonewall)
		done
	done
	on 2 fio --thread --direct=1 --ioengine=libaio --bs=4k --gtod_reduce=1 --minimal \
		--rw=randwrite --iodepth="$2" --size="$4M" "${jobs[@]}" |
		awk -F '[;:]' '{ print $3, $4, $50 }' |
		while read -r round name rate; do
			row "$round" "$1" "$name" 'I/Os per s' "$rate"
		done
}

# passing WORKLOAD hot|read DEPTH: through the origin target, and directly on the LV below it.
passing() {
	local round rates
	for ((round = 1; round <= rounds; round++)); do
		read -ra rates < <(on 2 interleave "$2" 0 1 "$3" 0 $((rounds * round_mib)) \
			$origin /dev/vg/shared | xargs)
		row $round "$1" csnap 'I/Os per s' "${rates[0]}"
		row $round "$1" plain 'I/Os per s' "${rates[3]}"
	done
}

counters() {
	on 2 dmsetup message csnap 0 stats | grep -oE '(requests|sends)=[0-9]+'
	on 1 csnapd --status | grep -E '^(copies|commits)='
}

counted() { # counted FUNCTION WORKLOAD ARGUMENTS...
	local before name first last
	before=$(counters)
	"$@"
	paste -d= <(echo "$before") <(counters) | while IFS='=' read -r name first _ last; do
		[[ $name != requests && $last == "$first" ]] ||
			row 1 "$2.$name" csnap 'in all rounds' $((last - first))
	done
}

volumes_create
snapshots_create
printf 'round\tworkload\tcontender\tunit\tvalue\tp99_ms\tslowest_ms\n' > "$samples"
counted first_writes first-write-16 16 0 16
counted first_writes first-write-1 1 16 2
for depth in 1 16; do
	counted passing origin-write-$depth hot $depth
	counted passing origin-read-$depth read $depth
done
# An invalid snapshot would have made every write fast.
for name in csnap-view dm-snapshot-view; do
	[[ $(on 2 dmsetup status $name) == *' snapshot '[0-9]* ]] || die "$name is invalid"
done
on 2 csnapd --status | grep -x server=1 > /dev/null || die "node 1 is not the server"
