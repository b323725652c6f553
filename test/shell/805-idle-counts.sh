#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An idle node's forks and disk reads do not grow with the number of mirrors, healthy or degraded.
# A monitor that hangs is replaced.
# long
# subjects: scale
# rig: single-arrays --size 1G --mem 1500M --disks 3
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

many=${CM_MIRRORS:-16} window_s=10

counters() {
	on 1 "awk '/^cpu / { print \$2 + \$3 + \$4 + \$7 + \$8 }
		/^processes/ { print \$2 }' /proc/stat
		awk '{ print \$1 }' /sys/block/ubdb/stat" | xargs
}

# The least of three windows, because a periodic LVM command may fall into one.
measure() {
	local before after least=(9999 9999 9999) i
	for _ in 1 2 3; do
		read -ra before <<< "$(counters)"
		sleep $window_s
		read -ra after <<< "$(counters)"
		for i in 0 1 2; do
			after[i]=$((after[i] - before[i]))
			[ "${after[i]}" -ge "${least[i]}" ] || least[i]=${after[i]}
		done
	done
	echo "$count mirrors, $1: $((least[0] / window_s))% of a processor," \
		"${least[1]} forks and ${least[2]} reads in $window_s s"
	forks[$1,$count]=${least[1]} reads[$1,$count]=${least[2]}
}

all_in_sync() { [ "$(on 1 'sleep 1; cmirrorctl status' | grep -c ' in-sync ')" = "$count" ]; }
marks_are() { [ "$(on 1 lvs -o lv_tags vg 2> /dev/null | grep -c cmirror_stale)" = "$1" ]; }

declare -A forks reads
arrays_vg a b
for count in 1 "$many"; do
	on 1 vgchange -qq -an vg
	mirrors_generate "$count"
	on 1 vgchange -qq -ay vg
	wait_for $((60 + count)) "the first copy" all_in_sync
	measure healthy
	array_fail a
	wait_for $((60 + 3 * count)) "the stale marks" marks_are "$count"
	measure degraded
	[ "$count" != 1 ] || on 1 "pkill -STOP -o -f '^clvmd --worker monitor'"
	array_restore a
	wait_for $((150 + 3 * count)) "the end of the marks" marks_are 0
	wait_for 60 "metadata without a missing PV" check_stock vg
done
for state in healthy degraded; do
	[ "${reads[$state,1]}" -gt 0 ] || die "no read was counted"
	# A window can hold one more round of probes.
	[ "${forks[$state,$many]}" -le $((${forks[$state,1]} + 4)) ] || die "$state: more forks"
	[ "${reads[$state,$many]}" -le $((${reads[$state,1]} + 4)) ] || die "$state: more reads"
done
on 1 lvremove -qq -y vg
arrays_remove
