# shellcheck shell=bash disable=SC2154
# SPDX-License-Identifier: GPL-2.0-only
# rig-scattered.sh: the log writes, the speed and the copy after a crash under random writes, of
# default mirrors and of Cluster MD. Both run at once, on disks of 1 ms: sda for the legs, whose
# data it does not keep, and sdb for the logs. Nine minutes.
#
#     test/rig/rig run --nodes 1 --cluster --disks 2 --size 3000G --mem 2G --time 1500 \
#         --module all --install DESTDIR test/bench/rig-scattered.sh
. "$RIG_SRC/test/shell/lib/arrays.sh"
trap - EXIT
cases=({1,4,16,60,256,1024}_{50,200})	# GiB, and writes per second
head_sect=16384				# of an MD member, with its bitmap

# Moves the legs to sda, and the log copies to sdb from the sector FIRST.
array_slow_down() { # ARRAY LEG FIRST
	on 1 dmsetup table | awk -v leg="$2" '$1 ~ "_mimage_" leg ":" { print $6, $3, $1 }' |
		sort -n | awk -v disk="/dev/ubd$1" -v skip="$array_offset" -v end="$array_sectors" \
		-v free="$3" -v script="$RIG_DIR/move" '
		function keep(to) {
			if (at < to)
				printf "%.0f %.0f linear %s %.0f\n", at, to - at, disk, at + skip
		}
		{ keep($1); at = $1 + $2 }
		!/_mlog_/ { print $1, $2, "linear /dev/sda 0" }
		/_mlog_/ {
			print $1, $2, "linear /dev/sdb", free
			printf "dd if=%s of=/dev/sdb bs=1M skip=%.0f seek=%d count=%d %s\n", disk,
				($1 + skip) / 2048, free / 2048, $2 / 2048,
				"iflag=direct oflag=direct status=none" > script
			free += $2
		}
		END { keep(end) }' > "$RIG_DIR/table"
	on 1 "dmsetup load $1 /host/table && dmsetup suspend $1 && sh -e /host/move &&
		dmsetup resume $1"
}

md_create() { # NUMBER CASE
	local leg
	for leg in 0 1; do
		on 1 "dmsetup create head$2_$leg --table \
			'0 $head_sect linear /dev/sdb $(((2 * $1 + leg + 1) * head_sect))' &&
			echo '0 $head_sect linear /dev/mapper/head$2_$leg 0
				$head_sect $((${2%_*} << 21)) linear /dev/sda 0' |
			dmsetup create member$2_$leg"
	done
	on 1 "mdadm -q --create /dev/md$1 --run --bitmap=clustered -n2 -l1 --assume-clean \
		--data-offset=$((head_sect / 2))K /dev/mapper/member$2_[01]"
}

cc -O2 -D_GNU_SOURCE -o "$RIG_DIR/scatter" "$RIG_SRC/test/bench/scatter.c" -lm -pthread
on 1 'modprobe -a raid1 md-cluster sd_mod && modprobe scsi_debug add_host=2 per_host_store=1 \
	dev_size_mb=448 virtual_gb=1025 vpd_use_hostno=1 ndelay=1000000'
wait_for 60 "the slow disks" on 1 'ls /dev/sd{a,b} > /dev/null 2>&1'
# Without a write cache, no flush counts as a write.
on 1 "echo 'write through' | tee /sys/block/{ubd,sd}?/queue/write_cache > /dev/null"
arrays_vg a b
for name in "${cases[@]}"; do
	on 1 lvcreate -qq -y -m1 --nosync -L "${name%_*}G" -n "m$name" vg /dev/mapper/{a,b}
done
array_slow_down a 0 $((208 << 11))
array_slow_down b 1 $((328 << 11))
for i in "${!cases[@]}"; do md_create "$i" "${cases[i]}"; done

# In groups, because all writers together would need more than the node's processor.
measure() {
	on 1 udevadm control --stop-exec-queue	# it would probe every device after the warm-up
	on 1 python3 /src/test/bench/scattered.py "$@"
	on 1 udevadm control --start-exec-queue
	sleep 12	# both sides clear their bits
}

echo healthy
measure {1,4,16,60,256,1024}_50 1_200
measure {4,16,60,256,1024}_200
on 1 cmirrorctl leg offline /dev/mapper/b > /dev/null
for i in "${!cases[@]}"; do on 1 mdadm -q "/dev/md$i" --fail "/dev/mapper/member${cases[i]}_1"; done
sleep 10	# clvmd records the stale legs
echo degraded
measure {4,16,60,256,1024}_200
