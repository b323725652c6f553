#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# LVs are created, get a snapshot, move to the other node and are removed, CM_CYCLES times. Arrays
# and a node are away for part of that. Nothing grows between the first tenth and the end, and the
# loss of a site then needs no force.
# long
# subjects: arrays scale snapshots
# rig: pair-arrays --module all --mem 512M --script-time 60000
. "$RIG_SRC/test/shell/lib/stored.sh"

cycles=${CM_CYCLES:-20}
[[ $cycles =~ ^[1-9][0-9]*0$ ]] || die "CM_CYCLES: a multiple of 10, not '$cycles'"
tenth=$((cycles / 10))
cycle=0

# timed NAME NODE COMMAND...
timed() {
	local start=${EPOCHREALTIME/./}
	on "${@:2}"
	echo "$1 $(((${EPOCHREALTIME/./} - start) / 1000))" >> "$RIG_DIR/times"
}

times_report() {
	echo "mean times in ms, $1: $(awk '{ sum[$1] += $2; n[$1]++ }
		END { for (name in n) printf "%s %d\n", name, sum[name] / n[name] }' \
		"$RIG_DIR/times" | sort | xargs)"
}

# lv_cycle FROM TO: as a guest that migrates. They are the same node while the other is down.
lv_cycle() {
	local lv=disk$((++cycle))
	timed create "$1" lvcreate -qq -y -L 4M -n $lv vg
	fill "$1" $lv "old$cycle"
	timed snapshot "$1" lvcreate -qq -s -L 4M -n nightly$cycle vg/$lv
	on "$1" "dd if=/dev/urandom of=/dev/vg/$lv bs=64k count=1 oflag=direct status=none"
	timed activate "$2" lvchange -qq -ay vg/$lv
	[ "$1" = "$2" ] || timed deactivate "$1" lvchange -qq -an vg/$lv
	holds "$2" nightly$cycle "old$cycle"
	timed remove-snapshot "$2" lvremove -qq -y vg/nightly$cycle
	timed remove "$2" lvremove -qq -y vg/$lv
}

# cycles_run COUNT
cycles_run() {
	local i from
	: > "$RIG_DIR/times"
	for ((i = 0; i < $1; i++)); do
		from=$((1 + cycle % 2))
		if alive 2; then lv_cycle $from $((3 - from)); else lv_cycle 1 1; fi
	done
	echo "$cycle of $cycles cycles"
}

# outage ARRAY COUNT
outage() {
	array_fail "$1"
	fill 1 guest "without $1"
	mark_wait vg/guest
	cycles_run "$2"
	array_restore "$1"
	outage_nodes=1 legs_wait 'current current' vg/guest
	wait_for 90 'clean metadata' is_whole
}
is_whole() { is_healed vg/guest && check_stock vg; }

# Runs in a node, and prints lines of a name, its value, and by how much that may vary.
usage_print() {
	local dir name pid
	for dir in /var/lib/cmirror /run/cmirror /run/lvm /run/lock /run/udev /dev; do
		# The note of a flagged PV lasts ten minutes.
		echo "files:$dir $(find "$dir" -xdev ! -type d ! -name 'flagged-*' | wc -l) 2"
	done
	echo "archives $(find /etc/lvm/archive -type f | wc -l) 10"
	echo "metadata-bytes $(vgcfgbackup -qq -f /tmp/text vg && wc -c < /tmp/text) 128"
	echo "lvm-locks $(lvmlockctl --info | grep -c '^L[KW] ') 0"
	echo "dm-devices $(dmsetup ls | wc -l) 0"
	echo "proxy-logs $(cmirrorctl dump | sed -n 's/^proxy_logs=//p') 0"
	echo "tcp-listeners $(awk '$4 == "0A"' /proc/net/tcp* | wc -l) 0"
	echo 1 > /sys/kernel/slab/dlm_lkb/shrink
	echo "dlm-locks $(cut -d' ' -f1 /sys/kernel/slab/dlm_lkb/objects) 16"
	for name in cmirrord clvmd monitor csnapd lvmlockd corosync dlm_controld; do
		pid=$(pgrep -ox $name || pgrep -of "^clvmd --worker $name")
		echo "descriptors:$name $(find "/proc/$pid/fd" -type l | wc -l) 4"
		echo "threads:$name $(find "/proc/$pid/task" -maxdepth 1 | wc -l) 16"
		echo "kib:$name $(awk '$1 == "RssAnon:" { print $2 }' "/proc/$pid/status") 3072"
	done
	echo 3 > /proc/sys/vm/drop_caches
	echo "kib:kernel $(awk '/^(SUnreclaim|VmallocUsed):/ { kib += $2 } END { print kib }' \
		/proc/meminfo) 3072"
}

usage_read() {
	local n
	for n in 1 2; do on $n "$(declare -f usage_print); usage_print" | sed "s/^/n$n:/"; done
}

has_only_guest() {
	[ "$(witnesses 1 | wc -l) $(witnesses 2 | wc -l) $(proxy_logs 2)" = '1 0 1' ] &&
		! on_all ls /run/cmirror/clvmd | grep '^LVM-' | grep -vF "$guest_id" | has .
}

has_not_grown() {
	local grown
	usage_read > "$RIG_DIR/usage-end"
	grown=$(awk 'NR == FNR { first[$1] = $2; next }
		NF != 3 || !($1 in first) || $2 > first[$1] + $3 {
			print $1, first[$1], "->", $2 }' \
		"$RIG_DIR"/usage-{first,end})
	[ -z "$grown" ] || check_say "grown: $grown"
}

# LVM keeps its archives for 30 days, which the test does not last.
settings() {
	on_each "$1" "echo 'backup { retain_days = 0 }' >> /etc/lvm/lvmlocal.conf"
	proxy_on "$1"
}

settings '1 2'
arrays_vg a b
on 1 'cmirrorctl policy vg --mirrors 1 --activation local && lvcreate -qq -L 4M -n guest vg'
guest_id=$(on 1 lvs --noheadings -o lv_uuid vg/guest | tr -d ' -')

echo "== the first tenth, after an outage that creates what a node needs once for it"
outage b 2
cycle=0
cycles_run $tenth
times_report 'first tenth'
wait_for 120 'the end of the removed LVs' has_only_guest
usage_read > "$RIG_DIR/usage-first"

echo "== outages"
cycles_run $tenth
outage b $tenth
cycles_run $tenth
crash_fenced 2
cycles_run $((2 * tenth))
arrays_boot 2 a b
settings 2
cycles_run $tenth
outage a $tenth
cycles_run $tenth

echo "== the last tenth"
cycles_run $tenth
times_report 'last tenth'
wait_for 120 'the end of the removed LVs' has_only_guest
wait_for 20 'the usage of the first tenth' has_not_grown
join <(sort "$RIG_DIR/usage-first") <(sort "$RIG_DIR/usage-end") | awk '{ print $1, $2, $4 }'
wait_for 30 'good health' on 2 cmirrorctl health --cluster

echo "== node 1 and its array are lost"
fill 1 guest last
crash_fenced 1
array_fail a
on 2 lvchange -ay vg/guest
holds 2 guest last
array_restore a
legs_wait 'current current' vg/guest
wait_for 90 'clean metadata' is_whole
