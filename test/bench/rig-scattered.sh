# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# rig-scattered.sh: log writes per 100 random writes, and the copy after a crash, of default mirrors
# and of Cluster MD. All cases run at once, on legs that discard their data. Five minutes.
#
#     test/rig/rig run --nodes 1 --cluster --disks 3 --size 3T --mem 1G --time 1500 \
#         --module all --install DESTDIR test/bench/rig-scattered.sh
. "$RIG_SRC/test/shell/lib/arrays.sh"
trap - EXIT
cases=({1,4,16,60,256,1024}_{50,200})	# GiB, and writes per second
head_sect=16384				# of an MD member, with its bitmap

# Only the parts of an array outside the legs keep their data.
array_hollow() { # ARRAY LEG
	on 1 dmsetup table | awk -v leg="$2" '$1 ~ "[0-9]_mimage_" leg ":" { print $6, $3 }' |
		sort -n | awk -v disk="/dev/ubd$1" -v skip="$array_offset" -v end="$array_sectors" '
		function keep(to) {
			if (at < to)
				printf "%.0f %.0f linear %s %.0f\n", at, to - at, disk, at + skip
		}
		{ keep($1); print $1, $2, "zero"; at = $1 + $2 }
		END { keep(end) }' > "$RIG_DIR/table"
	on 1 "dmsetup load $1 /host/table && dmsetup resume $1"
}

md_create() { # NUMBER CASE
	local leg
	for leg in 0 1; do
		on 1 "dmsetup create head$2_$leg --table \
			'0 $head_sect linear /dev/ubdc $(((2 * $1 + leg + 1) * head_sect))' &&
			echo '0 $head_sect linear /dev/mapper/head$2_$leg 0
				$head_sect $((${2%_*} << 21)) zero' | dmsetup create member$2_$leg"
	done
	on 1 "mdadm -q --create /dev/md$1 --run --bitmap=clustered -n2 -l1 --assume-clean \
		--data-offset=$((head_sect / 2))K /dev/mapper/member$2_[01]"
}

# Without a write cache, no flush counts as a write.
on 1 "echo 'write through' | tee /sys/block/ubd?/queue/write_cache > /dev/null &&
	modprobe -a raid1 md-cluster dm-zero"
arrays_vg a b
for name in "${cases[@]}"; do
	on 1 lvcreate -qq -y -m1 --nosync -L "${name%_*}G" -n "m$name" vg /dev/mapper/{a,b}
done
array_hollow a 0
array_hollow b 1
for i in "${!cases[@]}"; do md_create "$i" "${cases[i]}"; done

echo healthy
on 1 python3 /src/test/bench/scattered.py "${cases[@]}"
sleep 20	# both sides clear their bits
on 1 cmirrorctl leg offline /dev/mapper/b > /dev/null
for i in "${!cases[@]}"; do on 1 mdadm -q "/dev/md$i" --fail "/dev/mapper/member${cases[i]}_1"; done
echo degraded
on 1 python3 /src/test/bench/scattered.py "${cases[@]}"
