#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# The copy rate of pvmove on LVs that all nodes share, against plain LVM on one node:
#
#	test/rig/rig run --vg --disks 3 --size 600M --module all --install DIR THIS_FILE [ROUNDS]
#
# The rate is that of the writes to the destination on all nodes, between 10% and 90% of the copy.
mib=512 rounds=${1:-3}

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

measure() { # measure NAME COMMAND...
	local round n from=ubda to=ubdc start_us
	for ((round = 0; round < rounds; round++)); do
		for n in $(rig_live); do bg "$n" "sampler$n" bash /host/sampler "$to"; done
		start_us=${EPOCHREALTIME/./}
		on 1 "${@:2}" -i1 -n data "/dev/$from" "/dev/$to" > /dev/null
		echo -n "$1: command $(((${EPOCHREALTIME/./} - start_us) / 1000)) ms, "
		on_all touch /tmp/stop
		for n in $(rig_live); do bg_wait "sampler$n"; done
		for n in $(rig_live); do on "$n" cat /tmp/samples; done | sort -n |
			awk -v mib=$mib '
			$3 in last { sum += ($2 - last[$3]) / 2048 }
			{ last[$3] = $2 }
			!from && sum >= 0.1 * mib { from = $1; base = sum }
			!to && sum >= 0.9 * mib { to = $1; copied = sum - base }
			END { printf "copy %.0f MiB/s\n", copied * 1e6 / (to - from) }'
		read -r from to <<< "$to $from"
	done
	on_all lvchange -aln vg/data
	on 1 lvremove -qq -f vg/data
}

# The disks are sparse files, whose first write is slower.
for disk in a b c; do
	on 1 dd if=/dev/zero of=/dev/ubd$disk bs=4M seek=1 count=$((mib / 4)) oflag=direct \
		status=none
done
on 1 lvmpolld
on 1 lvcreate -qq -y -L$mib -n data vg /dev/ubda
measure 'plain linear' lvm pvmove
on 1 lvcreate -qq -y -asy -L$mib -n data vg /dev/ubda
on_all lvchange -asy vg/data
measure 'shared linear' pvmove
on 1 lvcreate -qq -y -m1 --nosync -L$mib -n data vg /dev/ubd{a,b}
measure 'shared mirror' pvmove
