#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# CM_CYCLES LVs are created, get a snapshot, move to the other node and are removed. Three in ten
# are shared mirrors with mirrored snapshots; the others are linear and exclusive, in a second VG.
# Arrays and a node are away for part of that. Nothing grows between the first tenth and the end,
# and the loss of a site then needs no force.
# long
# subjects: arrays scale snapshots
# rig: pair-arrays --script-time 60000
. "$RIG_SRC/test/shell/lib/stored.sh"

cycles=${CM_CYCLES:-20}
[[ $cycles =~ ^[1-9][0-9]*0$ && $cycles != 10 ]] ||
	die "CM_CYCLES: a multiple of 10 from 20, not '$cycles'"
tenth=$((cycles / 10))
disks=5		# of a guest, at most
cycle=0

# timed NAME NODE COMMAND...
timed() {
	local start=${EPOCHREALTIME/./}
	on "${@:2}" || return
	echo "$kind-$1 $(((${EPOCHREALTIME/./} - start) / 1000))" >> "$RIG_DIR/times"
}

times_report() {
	echo "mean times in ms, $1: $(awk '{ sum[$1] += $2; n[$1]++ }
		END { for (name in n) printf "%s %d\n", name, sum[name] / n[name] }' \
		"$RIG_DIR/times" | sort | xargs)"
}

# These run in a node, and take WORD VG/LV...
blocks_write() {
	local lv
	for lv in "${@:2}"; do
		dd of="/dev/$lv" bs=4k conv=sync oflag=direct status=none <<< "$1 $lv" || return
	done
}
snapshots_hold() {
	local lv text
	for lv in "${@:2}"; do
		read -r text < <(dd if="/dev/${lv}_nightly" bs=4k count=1 iflag=direct status=none)
		[ "$text" = "$1 $lv" ] || { echo "the snapshot of $lv has '$text'"; return 1; }
	done
}
in_node() { on "$1" "$(declare -f "$2"); ${*:2}"; }

# snapshots_take NODE VG/LV...: one by one; mirrors on node 2 get a set.
snapshots_take() {
	local lv
	if [[ $kind = mirror && $1 = 2 && $# -gt 2 ]]; then
		timed snapshot-set "$1" lvcreate -qq -s -L 4M -n nightly "${@:2}"
		return
	fi
	for lv in "${@:2}"; do
		timed snapshot "$1" lvcreate -qq -s -L 4M -n "${lv#*/}_nightly" "$lv" || return
	done
}

# guest_move FROM TO VG/LV...: live if the LVs are shared. One node is both while the other is down.
guest_move() {
	[ "$kind" = mirror ] || timed deactivate "$1" lvchange -qq -an "${@:3}" || return
	timed activate "$2" lvchange -qq -ay "${@:3}" || return
	[[ $kind = linear || $1 = "$2" ]] || timed deactivate "$1" lvchange -qq -an "${@:3}"
}

# guest_cycle FROM TO VG/LV...
guest_cycle() {
	local lv lvs=("${@:3}")
	for lv in "${lvs[@]}"; do
		timed create "$1" lvcreate -qq -y -L 4M -n "${lv#*/}" "${lv%/*}" || return
	done
	in_node "$1" blocks_write old "${lvs[@]}" &&
		snapshots_take "$1" "${lvs[@]}" &&
		in_node "$1" blocks_write new "${lvs[@]}" &&
		guest_move "$@" &&
		in_node "$2" snapshots_hold old "${lvs[@]}" &&
		timed remove-snapshots "$2" lvremove -qq -y "${lvs[@]/%/_nightly}" &&
		timed remove "$2" lvremove -qq -y "${lvs[@]}"
}

# guests_run VG NODE LVS. A failure counts at the end, so that it does not cost hours of the test.
guests_run() {
	local first from=$2 to lvs kind=${1/vg/mirror}
	for ((first = cycle + 1; first <= cycle + $3; first += disks)); do
		mapfile -t -n $disks lvs <<< "$(seq -f "$1/disk%.0f" $first $((cycle + $3)))"
		to=$((3 - from))
		alive 2 || from=1 to=1
		guest_cycle "$from" $to "${lvs[@]}" || {
			echo "$(date +%T) FAILED: the cycle of ${lvs[*]}" | tee -a "$RIG_DIR/failed"
			on_all lvchange -qq -an "${lvs[@]}" || :
			on 1 lvremove -qq -y "${lvs[@]}" || :
		}
		from=$to
	done
}

# cycles_run COUNT: in both VGs at the same time.
cycles_run() {
	local other mirrors=$((($1 * 3 + 9) / 10))
	: > "$RIG_DIR/times"
	guests_run linear 2 $(($1 - mirrors)) &
	other=$!
	guests_run vg 1 $mirrors
	wait $other
	cycle=$((cycle + $1))
	echo "$(date +%T) $cycle of $cycles cycles"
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
	local dir name pid kib
	for dir in /var/lib/cmirror /run/cmirror /run/lvm /run/lock /run/udev /dev; do
		# The note of a flagged PV lasts ten minutes.
		echo "files:$dir $(find "$dir" -xdev ! -type d ! -name 'flagged-*' | wc -l) 2"
	done
	echo "archives $(find /etc/lvm/archive -type f | wc -l) 10"
	echo "metadata-bytes $(vgcfgbackup -qq -f /tmp/text-%s && cat /tmp/text-* | wc -c) 256"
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
		kib=3072
		# It allocates up to two reassembly buffers for each node on demand, and keeps them.
		[ $name != corosync ] || kib=$((kib + 4 * 1028))
		echo "kib:$name $(awk '$1 == "RssAnon:" { print $2 }' "/proc/$pid/status") $kib"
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
	on_all 'lvmlockctl --info > /tmp/locks && [ $(grep -c "^LK LV" /tmp/locks) -le 2 ]' &&
		[ "$(witnesses 1 | wc -l) $(witnesses 2 | wc -l) $(proxy_logs 2)" = '1 0 1' ] &&
		! on_all ls /run/cmirror/clvmd | grep LVM- | grep -vF "$guest_id" | has .
}

settle() {
	wait_for 120 'the end of the removed LVs' has_only_guest
	wait_for 30 'good health' on_all cmirrorctl health --cluster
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
array_create c
on 1 vgcreate -qq --shared linear /dev/mapper/c
on 2 vgchange -qq --lock-start linear
on 1 cmirrorctl policy vg --mirrors 1 --activation local
on 1 lvcreate -qq -L 4M -n guest vg
guest_id=$(on 1 lvs --noheadings -o lv_uuid vg/guest | tr -d ' -')

echo "== the first tenth, after an outage that creates what a node needs once for it"
outage b 2
cycle=0
cycles_run $tenth
times_report 'first tenth'
settle
usage_read > "$RIG_DIR/usage-first"

echo "== outages"
cycles_run $tenth
outage b $tenth
cycles_run $tenth
crash_fenced 2
cycles_run $((2 * tenth))
arrays_boot 2 a b c
on 2 vgchange -qq --lock-start linear
settings 2
cycles_run $tenth
outage a $tenth
cycles_run $tenth

echo "== the last tenth"
cycles_run $tenth
times_report 'last tenth'
settle
(wait_for 20 'the usage of the first tenth' has_not_grown) || echo growth >> "$RIG_DIR/failed"
join <(sort "$RIG_DIR/usage-first") <(sort "$RIG_DIR/usage-end") | awk '{ print $1, $2, $4 }'

echo "== node 1 and its array are lost"
fill 1 guest last
crash_fenced 1
array_fail a
on 2 lvchange -ay vg/guest
holds 2 guest last
array_restore a
legs_wait 'current current' vg/guest
wait_for 90 'clean metadata' is_whole
[ ! -e "$RIG_DIR/failed" ] || die "$(< "$RIG_DIR/failed")"
