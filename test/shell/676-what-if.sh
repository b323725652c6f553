#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# what-if predicts the fate of each of 144 seeded layouts and states, and the loss confirms it.
# CM_SEED repeats a run, and CM_ROUNDS selects rounds of test/walk/predictions.py.
# CM_KILLS: a sample of them.
# long
# subjects: health policy walk
# rig: bare --disks 4 --size 96M --mem 768M --script-time 3600
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

seed=${CM_SEED:-$SRANDOM} failed=''
echo "seed $seed"
rounds=${CM_ROUNDS:-$(seq 0 7 | sample_kills)}
for round in $rounds; do
	# An automatic repair would end some waits while they are being observed.
	on_all "mkdir -p /etc/cmirror; printf '%s\n' 'repair_delay = 0' \
		'proxy_witness = $((round == 2))' > /etc/cmirror/cmirror.conf"
	cluster_up
	arrays_vg a b c d
	on 1 vgchange -qq -s 1M vg
	python3 -B "$RIG_SRC/test/walk/predictions.py" "$seed" "$round" || failed+=" $round"
	for n in $(rig_live); do crash "$n"; done
	truncate -s 0 "$RIG_DIR"/mem/disk-?
	truncate -s "$RIG_SIZE" "$RIG_DIR"/mem/disk-?
	for n in $(rig_ids); do node_boot "$n"; done
	for n in $(rig_ids); do node_wait "$n"; done
done
[ -z "$failed" ] || die "wrong predictions with seed $seed in the rounds$failed"
