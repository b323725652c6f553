# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Helpers for the 2xx and 3xx scripts, which run on the rig's host side (test/rig/README) with a
# cluster and a shared VG `vg` up on every node. Sourced first.
. "$RIG_SRC/test/shell/lib/get.sh"
. "$RIG_SRC/test/shell/lib/check.sh"

die() { rig_say "$*"; exit 1; }
skip() { echo "$*"; exit 77; }

# Whatever a script has done, stock lvm can go on with what it leaves.
aux_handover() {
	local vgs vg
	vgs=$(on "$(first_node)" vgs --noheadings -o vg_name) || return 1
	for vg in $vgs; do check_handover "$vg" || return 1; done
}

has_module() { [[ ,$RIG_MODULE, =~ ,(all|$1), ]]; } # has_module NODE

# conf_set "NODES" [LINE...]: their cmirror.conf has these lines, and the client that the rig chose.
conf_set() {
	local n lines
	for n in $1; do
		lines=("${@:2}")
		has_module "$n" || lines=('client = "connector"' "${lines[@]}")
		on "$n" "mkdir -p /etc/cmirror && printf '%s\n' ${lines[*]@Q} |
			sed '/^\$/d' > /etc/cmirror/cmirror.conf"
	done
}

# resync_compare 0|1: until the script ends. With 0, the module writes everything that it copies, so
# that a copy of zeros can be counted, delayed or failed.
resync_compare() {
	aux_resync_compare=$1
	on_all "file=/sys/module/dm_log_cmirror/parameters/resync_compare
		[ ! -e \$file ] || echo $1 > \$file"
}

# A script that failed may leave nodes that can only be switched off; the next one gets fresh ones.
aux_cleanup() {
	local status=$? n
	trap - EXIT ERR
	set +e
	[ $status != 0 ] || [ "${aux_resync_compare-1}" = 1 ] || resync_compare 1 || status=1
	[ $status != 0 ] || aux_handover || status=1
	if [ $status != 0 ] && [ $status != 77 ]; then
		collect_logs
		for n in $(rig_live); do crash "$n"; done
	fi
	exit $status
}
trap aux_cleanup EXIT

# Each node runs the client it is to run: the flavours of these scripts are what they say.
aux_clients_check() {
	local n want has
	for n in $(rig_live); do
		want=connector
		! has_module "$n" || want=kmod
		has=$(get_status "$n" client)
		[ "$has" = $want ] || die "node $n: the client is '$has', not $want"
	done
}
[ "$RIG_CLUSTER" = 0 ] || aux_clients_check

# disks_renew: the VG has all disks of the rig again.
disks_renew() {
	on "$(first_node)" 'for disk in /dev/ubd[a-z]; do
		pvs -qq $disk > /dev/null 2>&1 || vgextend -qq -y vg $disk; done'
}

# What an earlier script left in the VG, or took out of it (disk_dies).
aux_vg_clean() {
	local first pvs lvs
	first=$(first_node)
	read -r pvs lvs <<< "$(on "$first" vgs --noheadings -o pv_count,lv_count vg 2> /dev/null)"
	# A linear LV may be active on several nodes, which stock lvm takes down one by one.
	[ "${lvs:-0}" = 0 ] || on "$first" lvremove -ff vg ||
		{ on_all vgchange -qq -an vg && on "$first" lvremove -ff vg; }
	[ "${pvs:-$RIG_DISKS}" = "$RIG_DISKS" ] ||
		{ on "$first" vgreduce -qq --removemissing vg && disks_renew; }
}
aux_vg_clean

# For scripts that make their own VGs.
aux_vgs_remove() {
	local first n vg
	first=$(first_node)
	for vg in $(on "$first" vgs --noheadings -o vg_name 2> /dev/null); do
		on_all vgchange -q -q --lock-start "$vg"
		on "$first" lvremove -qq -ff "$vg"
		for n in $(rig_live); do
			[ "$n" = "$first" ] || on "$n" vgchange -q -q --lock-stop "$vg"
		done
		on "$first" vgremove -qq -ff "$vg"
	done
}
[ "$RIG_VG" = 1 ] || aux_vgs_remove

# mirror NAME SIZE [OPTIONS]: lvcreate, -m1 unless OPTIONS begin with another -m, on the first
# running node.
mirror() {
	local name=$1 size=$2 m=-m1
	shift 2
	[[ "${1-}" != -m* ]] || { m=$1; shift; }
	on "$(first_node)" lvcreate -y "$m" -L "$size" -n "$name" "$@" vg
}

has_no_dirty_bit() {
	on "$1" cmirrorctl dump | awk -F= '$1 == "marks" { n++; sum += $2 } END { exit !n || sum }'
}
dirty_bits_wait() { wait_for 60 "cleared dirty bits on node $1" has_no_dirty_bit "$1"; }

# clvmd_ask NODE REQUEST: prints the first line of the reply.
clvmd_ask() {
	on "$1" python3 -c 'import socket, sys
s = socket.socket(socket.AF_UNIX)
s.connect("/run/cmirror/clvmd.sock")
s.sendall(sys.argv[1].encode() + b"\n")
print(s.makefile().readline())' "$2"
}

# bg_open NODE NAME REDIRECTIONS COMMAND: like bg, but returns only when those files are open.
bg_open() {
	bg "$1" "$2" "exec $3; echo \$\$ > /run/$2.pid; touch /run/$2.open; $4"
	wait_for 20 "the open of $3" on "$1" "rm /run/$2.open 2> /dev/null"
}

# device_hold NODE DEVICE: it is open there, until device_release NODE.
device_hold() { bg_open "$1" "hold$1" "< $2" 'exec sleep infinity'; }
device_release() {
	on "$1" "kill \$(< /run/hold$1.pid)"
	bg_wait "hold$1" 20 || [ $? = 143 ]
}

# memory_leave NODE KIB: it has only that much memory available, until its /mnt is unmounted.
memory_leave() {
	on "$1" "mount -t ramfs none /mnt &&
		head -c \$(awk '/MemAvailable/ { print \$2 - $2 }' /proc/meminfo)K /dev/zero \
			> /mnt/used"
}

# healing_pause NODES: their clvmd activates no mirror by itself, until healing_resume NODES.
healing_pause() { on_each "$1" 'printf zzzzzzzz > /run/cmirror/heal-pause'; }
healing_resume() { on_each "$1" rm -f /run/cmirror/heal-pause; }

# wait_sync VG/LV [SECS] [NODE]
wait_sync() {
	local lv=$1 secs=${2:-120} node=${3:-$(first_node)}
	wait_for "$secs" "sync of $lv" check_synced "$lv" "$node"
}

# crash_fenced N: power off, and the cluster has had it fenced; a node started earlier would be
# fenced again.
crash_fenced() {
	local before
	before=$(fencings "$1")
	crash "$1"
	wait_for 40 "fencing of node $1" fenced_since "$1" "$before"
}
fencings() { grep -c "fenced node $1 " "$RIG_DIR/log/fence" || true; }
fenced_since() { [ "$(fencings "$1")" -gt "$2" ]; }

# plant NODE VG/LEG MIB: writes a mark straight to the disk, MIB into the hidden LV VG/LEG, past
# the mirror; it stays only while nothing is copied over it. planted NODE: is it still there?
plant() {
	local ranges pe
	# "/dev/ubdb:0-3": extents of 4 MiB, the first at 1 MiB
	ranges=$(get_lv "$1" "$2" seg_pe_ranges)
	pe=${ranges##*:}
	planted_disk=${ranges%%:*} planted_block=$(((1 + ${pe%-*} * 4 + $3) * 256))
	on "$1" "{ echo planted; head -c 4088 /dev/zero; } | dd of=$planted_disk bs=4k status=none \
		seek=$planted_block iflag=fullblock oflag=direct conv=notrunc"
	planted "$1"
}
planted() {
	[ "$(on "$1" "dd if=$planted_disk bs=4k skip=$planted_block count=1 iflag=direct \
		status=none | head -c 7 | tr -d '\\0'")" = planted ]
}

# Everybody who is there writes to $1 (device) at once, $2 seconds, in areas of $3 blocks each:
# node N has area [(N-1)*$3, N*$3). Journals are log/bg-writeN. $4: writes per second of each. $5:
# these nodes only. Each has a seed of its own: else what an earlier writer has left in a block
# would stand in for a write that is lost. With writers_blind=1 they read nothing back, and
# with writers_flush=1 they flush each write.
writers_start() {
	local dev=$1 secs=$2 blocks=$3 rate=${4:-100} n
	for n in ${5-$(rig_live)}; do
		writers_seed[n]=$SRANDOM
		bg "$n" "write$n" verify write --dev "$dev" --seed "${writers_seed[n]}" \
			--area "$(((n - 1) * blocks)):$((n * blocks))" \
			--seconds "$secs" --rate "$rate" ${writers_blind:+--blind} \
			${writers_flush:+--flush}
		echo "$n" >> "$RIG_DIR/writers"
	done
	writers_blocks=$blocks
}

# writers_wait [SECS] [NODES]: all of them (of those nodes) end well.
writers_wait() {
	local n
	for n in ${2-$(sort -u "$RIG_DIR/writers")}; do
		bg_wait "write$n" "${1:-60}" | tail -n 3 || die "writer of node $n failed"
	done
}

load_count() { grep -sc '^a ' "$RIG_DIR/log/bg-write$1" || :; }
load_reached() { [[ $(load_count "$1") -ge $2 ]] || ! bg_runs "write$1"; }

# load_continues [NODES]: each completes further writes, and has seen no error.
load_continues() {
	local n goal=()
	for n in ${1:-$(rig_live)}; do goal[n]=$(($(load_count "$n") + 25)); done
	for n in "${!goal[@]}"; do
		wait_for 45 "writes on node $n" load_reached "$n" "${goal[n]}"
		bg_runs "write$n" || die "node $n: $(grep -v '^a ' "$RIG_DIR/log/bg-write$n")"
	done
}

# writers_finish [NODES]: they have outlasted a fault, and end now.
writers_finish() {
	local nodes=${1:-$(rig_live)}
	load_continues "$nodes"
	on_each "$nodes" pkill -TERM -x verify
	writers_wait 180 "$nodes"
}

# writers_latency_check NODES BOUND_MS [EXCUSED_MS]: of writers that have ended.
writers_latency_check() {
	local n ms
	for n in $1; do
		ms=$(sed -n 's/.*slowest \([0-9]*\) ms/\1/p' "$RIG_DIR/log/bg-write$n")
		latency_check "slowest write of node $n" "$ms" "${@:2}" || return
	done
}

# throttle PERCENT: of its time each kernel copies that much at most.
throttle() {
	on_all "modprobe dm-mirror
		echo $1 | tee /sys/module/dm_*mirror/parameters/*resync_throttle > /dev/null"
}

power_cycle() {
	local n
	for n in $(rig_live); do crash "$n"; done
	for n in $(rig_ids); do node_boot "$n"; done
	for n in $(rig_ids); do node_wait "$n"; done
}

# writers_check NODE DEV: what they were told is written is there, seen from NODE.
writers_check() {
	local node=$1 dev=$2 n
	for n in $(sort -u "$RIG_DIR/writers"); do
		on "$node" verify check --dev "$dev" --seed "${writers_seed[n]}" \
			--from "/host/log/bg-write$n" \
			--area "$(((n - 1) * writers_blocks)):$((n * writers_blocks))"
	done
}
rm -f "$RIG_DIR/writers"
