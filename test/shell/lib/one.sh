# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Helpers for the 1xx scripts, which run inside one node: loop devices, `cmirrord --cluster local`,
# and tables made with dmsetup. Sourced first; runs under set -e.
#
# Everything a script makes has the prefix cmt (device names) or lies in $T; the EXIT trap removes
# it.
set -euE -o pipefail
# shellcheck source=test/rig/limits.sh
. "$(dirname "${BASH_SOURCE[0]}")/../../rig/limits.sh"
T=$(mktemp -d "${TMPDIR:-/tmp}/cmt.XXXXXX")
loops=()
daemon_pid=
export LVM_SUPPRESS_FD_WARNINGS=1

say() { echo "one: $*"; }
die() { say "$*"; exit 1; }
skip() { say "$*"; exit 77; }
fails() { if "$@"; then die "should have failed: $*"; fi; }

# until_true SECS WHAT COMMAND...
until_true() {
	local secs=$(($1 * RIG_SLOW)) what=$2 end=$((SECONDS + $1 * RIG_SLOW))
	shift 2
	until "$@"; do
		[ $SECONDS -lt $end ] || die "waited $secs s in vain for: $what"
		sleep 0.2
	done
}

# resync_throttle PERCENT: of its time the kernel copies that much at most, until the test ends.
throttle=/sys/module/dm_mirror/parameters/raid1_resync_throttle
resync_throttle() {
	echo "$1" | tee /sys/module/dm_*mirror/parameters/*resync_throttle > /dev/null
}

one_cleanup() {
	local status=$? m d
	trap - EXIT ERR
	set +e
	[ ! -e $throttle ] || resync_throttle 100
	# Without its daemon a mirror answers nothing, neither status nor removal.
	daemon_up && kill -CONT "$daemon_pid" || daemon_start || true
	if [ $status != 0 ] && [ $status != 77 ]; then
		timeout 5 dmsetup table
		timeout 5 dmsetup status
		timeout 5 cmirrorctl status
		timeout 5 cmirrorctl dump
		timeout 5 cmirrorctl log | tail -n 60
		tail -n 40 "$T"/*.log
		dmesg | tail -n 15
	fi > "$T/state" 2>&1
	[ ! -s "$T/state" ] || cat "$T/state"
	dmsetup resume -S 'name =~ ^cmt && suspended = Suspended' 2> /dev/null
	# Mirrors before what they stand on.
	dmsetup ls --target mirror 2> /dev/null | awk '/^cmt/ { print $1 }' |
		xargs -r dmsetup remove --retry 2> /dev/null
	dmsetup remove --retry -S 'name =~ ^cmt && open = 0' 2> /dev/null
	for m in $(dmsetup ls 2> /dev/null | awk '/^cmt/ { print $1 }'); do
		dmsetup remove --retry "$m" 2> /dev/null
	done
	daemon_stop
	as_rebooted_undo
	for d in "${loops[@]}"; do losetup -d "$d"; done
	rm -rf "$T"
	exit $status
}
trap one_cleanup EXIT
trap 'say "failed (status $?): line $LINENO: $BASH_COMMAND"' ERR

# --- the daemon ------------------------------------------------------------------------------

# daemon_start [OPTIONS]: cmirrord in the background, serving when this returns.
daemon_start() {
	modprobe -q dm-log-userspace || true
	modprobe -q dm-mirror || true
	[ -z "${RIG_MODULE-}" ] || modprobe dm-log-cmirror
	cmirrord --cluster local "$@" >> "$T/cmirrord.log" 2>&1 || {
		say "cmirrord does not start: $(tail -n 3 "$T/cmirrord.log")"
		return 1
	}
	daemon_pid=$(cat /run/cmirrord.pid)
}

daemon_up() { [ -n "$daemon_pid" ] && kill -0 "$daemon_pid" 2> /dev/null; }

daemon_kill9() {
	kill -KILL "$daemon_pid"
	until_true 10 "the end of cmirrord" eval "! kill -0 $daemon_pid 2> /dev/null"
}

daemon_stop() {
	daemon_up || return 0
	kill -TERM "$daemon_pid"
	until_true 10 "the end of cmirrord" eval "! kill -0 $daemon_pid 2> /dev/null"
	daemon_pid=
}

# as_after_reboot: a daemon that finds another boot id and nothing of the former one under /run:
# to it, what the log device says is running died with the machine.
as_after_reboot() {
	daemon_stop
	as_rebooted_undo
	cat /proc/sys/kernel/random/uuid > "$T/boot_id"
	mount --bind "$T/boot_id" /proc/sys/kernel/random/boot_id
	rm -rf /run/cmirror
	daemon_start
}
as_rebooted_undo() {
	! mountpoint -q /proc/sys/kernel/random/boot_id || umount /proc/sys/kernel/random/boot_id
}

ask() { # ask REQUEST: the whole answer
	python3 - "$1" <<- 'EOF'
		import socket, sys
		s = socket.socket(socket.AF_UNIX)
		s.connect("/run/cmirror/cmirrord.sock")
		s.sendall(sys.argv[1].encode() + b"\n")
		while data := s.recv(65536):
		    sys.stdout.write(data.decode())
	EOF
}
answers() { # answers REQUEST PATTERN: its first line
	local line
	line=$(ask "$1" | head -n 1)
	[[ $line == $2 ]] || die "$1: \"$line\", not \"$2\""
}

# daemon_stat KEY: a counter, or the sum of a counter over all logs.
daemon_stat() { cmirrorctl stats | awk -F= -v k="$1" '$1 == k { s += $2 } END { print s + 0 }'; }

# daemon_kib: the memory that it has allocated, and its files in /run. daemon_code_kib: program and
# libraries, which it locks, too, but shares with others.
daemon_kib() { echo $(($(daemon_rss_kib Anon) + $(daemon_rss_kib Shmem) - $(counters_kib))); }
# What a build for coverage has mapped.
counters_kib() {
	awk '/^[0-9a-f]+-/ { is_ours = /\.profraw/ } is_ours && /^Rss:/ { sum += $2 }
		END { print sum + 0 }' "/proc/$daemon_pid/smaps"
}
daemon_code_kib() { daemon_rss_kib File; }
daemon_rss_kib() { awk -v key="Rss$1:" '$1 == key { print $2 }' "/proc/$daemon_pid/status"; }

# --- devices ---------------------------------------------------------------------------------

# disk NAME SIZE: a loop device; its path in $NAME.
disk() {
	local dev
	truncate -s "$2" "$T/$1.img"
	dev=$(losetup -f --show "$T/$1.img")
	loops+=("$dev")
	printf -v "$1" %s "$dev"
}

majmin() { printf '%d:%d' "0x$(stat -L -c %t "$1")" "0x$(stat -L -c %T "$1")"; }
sectors() { blockdev --getsz "$1"; }

# leg_words LOG [COUNT]: the log arguments that name two legs, or COUNT, and a single log. LOG is
# major:minor, or "core". Another log device gets another id.
leg_words() {
	local count=${2-2} ids logs
	ids=$(seq -s , "$count")
	logs=${ids//[0-9]/-}
	[ "$1" = core ] || ids+=,${1/:/f} logs+=,$1
	echo "images=$count ids=$ids logs=$logs"
}

# preflight_of UUID LOG: a preflight request without its geometry. LOG is as for leg_words.
preflight_of() {
	local type="type=clustered-disk logdev=$2"
	[ "$2" != core ] || type=type=clustered-core
	echo "preflight uuid=$1 $type gen=2 leg_args=\"$(leg_words "$2")\""
}

# table_ours UUID LOG REGION_SECT LEG... [-- WORD...]: the line of a clustered mirror as long as
# its first leg. LOG: a device, or "core". WORDs after -- go behind the region size: nosync, or
# other arguments than those of leg_words.
table_ours() {
	local uuid=$1 log=$2 region=$3 legs=() words=() args leg line type=userspace
	shift 3
	while [ $# -gt 0 ] && [ "$1" != -- ]; do legs+=("$1"); shift; done
	[ $# = 0 ] || { shift; words=("$@"); }
	[ "$log" = core ] || log=$(majmin "$log")
	# shellcheck disable=SC2207 # words
	[[ ${words[*]} == *ids=* ]] || words+=($(leg_words "$log" ${#legs[@]}))
	words+=(gen=2)
	if [ -n "${RIG_MODULE-}" ] && [ "$log" = core ]; then
		args=("$uuid" "$region" "${words[@]}")
		type=cmirror-core
	elif [ -n "${RIG_MODULE-}" ]; then
		args=("$uuid" "$log" "$region" "${words[@]}")
		type=cmirror-disk
	elif [ "$log" = core ]; then
		args=("$uuid" integrated_flush clustered-core "$region" "${words[@]}")
	else
		args=("$uuid" integrated_flush clustered-disk "$log" "$region" "${words[@]}")
	fi
	line="0 $(sectors "${legs[0]}") ${RIG_MODULE:+c}mirror $type ${#args[@]} ${args[*]}"
	line+=" ${#legs[@]}"
	for leg in "${legs[@]}"; do line+=" $(majmin "$leg") 0"; done
	echo "$line 1 handle_errors"
}

# table_stock LOG REGION_SECT LEG...: the same mirror with the kernel's own log.
table_stock() {
	local log=$1 region=$2 line leg
	shift 2
	line="0 $(sectors "$1") mirror disk 2 $(majmin "$log") $region $#"
	for leg in "$@"; do line+=" $(majmin "$leg") 0"; done
	echo "$line 1 handle_errors"
}

mirror_make() { dmsetup create "$1" --table "$2"; }
mirror_remove() { dmsetup remove --retry "$1"; }

# mirror_load NAME TABLE: a new table under a running mirror, noflush as LVM does.
mirror_load() {
	dmsetup load "$1" --table "$2"
	dmsetup suspend --noflush --nolockfs "$1"
	dmsetup resume "$1"
}

# mirror_after_crash NAME TABLE LOG IMAGE: the mirror again, after a reboot that has found this copy
# of its log. Returns when what was marked there is out of sync; the image is gone then.
mirror_after_crash() {
	dd if="$4" of="$3" bs=1M oflag=direct status=none
	rm "$4"
	as_after_reboot
	mirror_make "$1" "$2"
	until_true 60 "the merge" eval 'cmirrorctl dump | grep -x unproven=0 > /dev/null'
	# As clvmd would: the stock client may have heard that all is in sync (hazard L1).
	dmsetup suspend --noflush --nolockfs "$1"
	dmsetup resume "$1"
}

# synced NAME: "in sync / all" of its regions.
synced() { dmsetup status "$1" | grep -oE '[0-9]+/[0-9]+' | sed -n 1p; }
is_synced() { local s; s=$(synced "$1"); [ "${s%/*}" = "${s#*/}" ]; }
wait_synced() { until_true "${2:-60}" "sync of $1, now $(synced "$1")" is_synced "$1"; }

# fill DEV: contents nothing else has.
fill() {
	dd if=/dev/urandom of="$1" bs=1M oflag=direct iflag=fullblock status=none \
		count="$(($(blockdev --getsize64 "$1") >> 20))"
}

legs_equal() { verify compare "$@"; }
