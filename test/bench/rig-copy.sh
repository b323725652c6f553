#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The resync rate of this module against another build of it, on one idle node:
#
#	test/rig/rig run --nodes 1 --corosync none --size 600M --mem 512M --module all \
#		--install DIR THIS_FILE OTHER.ko [ROUNDS]
#
# The builds take turns. Each copies random data over other data, then over the same data, and then
# zeros over zeros. A blank log is the worst case: the module must find out that the legs differ.
mib=512 rounds=${2:-9}
cp "$1" "$RIG_DIR/other.ko"

# Runs in the node, and prints MiB/s.
cat > "$RIG_DIR/copy" << END
set -e
exec 3<> <(:)
sparse=/sys/module/dm_log_cmirror/parameters/sparse_device
[ ! -e \$sparse ] || echo "\$(< /sys/block/ubdb/dev) \$(< /sys/block/ubdb/diskseq)" > \$sparse
[ -e /dev/mapper/log ] || dmsetup create log --table '0 2048 linear /dev/ubdc 0'
dd if=/dev/zero of=/dev/mapper/log bs=1M count=1 oflag=direct status=none
log=\$(dmsetup info -c --noheadings -o devno log)
dmsetup create --notable copy
dmsetup load copy --table "0 $((mib * 2048)) cmirror cmirror-disk 7 copy \$log 4096 \
	gen=2 images=2 ids=a,b,c logs=-,-,\$log 2 /dev/ubda 0 /dev/ubdb 0 1 handle_errors"
from=\${EPOCHREALTIME/./}
dmsetup resume --noudevsync copy
until read -r a b < /sys/block/ubda/inflight && ((a + b == 0)) &&
	read -r a b < /sys/block/ubdb/inflight && ((a + b == 0)) &&
	to=\${EPOCHREALTIME/./} && [[ \$(dmsetup status copy) == *' $((mib / 2))/'* ]]; do
	read -r -t 0.01 -u 3 || :
done
printf '%s ' \$(($mib * 1000000 / (to - from)))
dmsetup remove --retry copy
END

head -c 8M /dev/urandom > "$RIG_DIR/random"
fill() { # fill DISK FILE
	local i
	for ((i = 0; i < mib; i += 8)); do
		dd if="$2" of="$RIG_DIR/mem/disk-$1" bs=1M count=8 seek=$i conv=notrunc status=none
	done
}

measure() { # measure COMMAND...: that loads the module
	on 1 "modprobe dm-log-cmirror && rmmod dm-log-cmirror && $*"
	on 1 cmirrord --cluster local
	fill a "$RIG_DIR/random"
	on 1 'bash /host/copy && bash /host/copy'
	fill a /dev/zero
	fill b /dev/zero
	on 1 bash /host/copy
	# shellcheck disable=SC2016 # expanded in the node
	on 1 'kill $(< /run/cmirrord.pid); while pidof -q cmirrord; do sleep 0.1; done'
}

median_ratio() { # median_ratio COLUMN
	awk -v n="$1" '{ printf "%.2f\n", $(n + 3) / $n }' "$RIG_DIR/rates" | sort -n |
		sed -n "$(((rounds + 1) / 2))p"
}

fill b /dev/zero	# the first write to a sparse file is slower
for ((round = 0; round < rounds; round++)); do
	measure insmod /host/other.ko
	measure modprobe dm-log-cmirror
	echo
done > "$RIG_DIR/rates"
echo "MiB/s for new data, equal data and zeros; the other module, then this one:"
cat "$RIG_DIR/rates"
echo "median ratios: new data $(median_ratio 1), equal $(median_ratio 2), zeros $(median_ratio 3)"
awk "BEGIN { exit !($(median_ratio 1) >= 0.9) }"
