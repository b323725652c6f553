#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The copy rate of pvmove on LVs that all nodes share, against plain LVM on one node:
#
#	test/rig/rig run --vg --disks 3 --size 1600M --module all --install DIR THIS_FILE [ROUNDS]
#
# The rate is that of the writes to the destination on all nodes, between 10% and 90% of the copy.
mib=512 rounds=${1:-7}

# Runs in a node: prints the time in microseconds and the sectors written to disk $1.
cat > "$RIG_DIR/sampler" << 'END'
exec 3<> <(:)
until [ -e /tmp/stop ]; do
	read -r _ _ _ _ _ _ sectors _ < "/sys/block/$1/stat"
	echo "${EPOCHREALTIME/./} $sectors $HOSTNAME"
	read -r -t 0.02 -u 3 || :
done > /tmp/samples
rm /tmp/stop
END

# measure LV COMMAND...: moves it from $from to $to, and prints MiB/s.
measure() {
	local n
	for n in $(rig_live); do bg "$n" "sampler$n" bash /host/sampler "$to"; done
	on 1 "${@:2}" -i1 -n "$1" "/dev/$from" "/dev/$to" > /dev/null
	on_all touch /tmp/stop
	for n in $(rig_live); do bg_wait "sampler$n"; done
	for n in $(rig_live); do on "$n" cat /tmp/samples; done | sort -n |
		awk -v mib=$mib '
		$3 in last { sum += ($2 - last[$3]) / 2048 }
		{ last[$3] = $2 }
		!from && sum >= 0.1 * mib { from = $1; base = sum }
		!to && sum >= 0.9 * mib { to = $1; copied = sum - base }
		END { printf "%.0f ", copied * 1e6 / (to - from) }'
}

median_ratio() { # median_ratio COLUMN
	awk -v column="$1" '{ printf "%.2f\n", $column / $1 }' "$RIG_DIR/rates" | sort -n |
		sed -n "$(((rounds + 1) / 2))p"
}

# The disks are sparse files, whose first write is slower.
for disk in a b c; do
	on 1 dd if=/dev/zero of=/dev/ubd$disk bs=4M seek=1 count=$((3 * mib / 4)) oflag=direct \
		status=none
done
on_all 'echo 0 > /sys/module/dm_log_cmirror/parameters/resync_compare'	# the data is zeros
on 1 lvmpolld
on 1 lvcreate -qq -y -L$mib -n plain vg /dev/ubda
on 1 lvcreate -qq -y -asy -L$mib -n linear vg /dev/ubda
on_all lvchange -asy vg/linear
on 1 lvcreate -qq -y -m1 --nosync -L$mib -n mirrored vg /dev/ubd{a,b}
from=ubda to=ubdc
for ((round = 0; round < rounds; round++)); do
	measure plain lvm.plain pvmove
	measure linear pvmove
	measure mirrored pvmove
	echo
	read -r from to <<< "$to $from"
done > "$RIG_DIR/rates"
echo "MiB/s of plain LVM, a shared linear LV and a shared mirror:"
cat "$RIG_DIR/rates"
echo "median ratio to plain LVM: linear $(median_ratio 2), mirror $(median_ratio 3)"
