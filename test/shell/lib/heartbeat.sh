# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# cmirror-dlmd on nodes with "# rig: bare --disks 6". The cluster regions
# are /dev/mapper/hb1 to hb3 on the last three disks; hb4 and hb5 are spare. Node N has the O2CB
# number N - 1. NODES is a list such as "1 3", by default all running nodes.

: "${hb_threshold:=$((10 * RIG_EMULATED))}"
hb_dead_s=$((2 * hb_threshold))
hb_devices=$(echo /dev/mapper/hb{1,2,3})
hb_places=('' '/dev/ubdd 0' '/dev/ubde 0' '/dev/ubdf 0' '/dev/ubdd 4096' '/dev/ubde 4096')

die() { rig_say "$*"; exit 1; }

# The next script gets fresh nodes and blank disks.
hb_cleanup() {
	local status=$? n
	trap - EXIT ERR
	set +e
	[ $status = 0 ] || { on_all timeout 10 cmirrorctl region status; collect_logs; }
	for n in $(rig_live); do crash "$n"; done
	exit $status
}

hb_map() { # hb_map [NODES]
	local i maps=
	for i in 1 2 3 4 5; do maps+="${maps:+;}hb$i,,,,0 2048 linear ${hb_places[i]}"; done
	on_each "${1:-$(rig_live)}" dmsetup create --concise "$maps"
}

# Under UML, softdog gets number 1, because UML's own unusable driver has /dev/watchdog.
hb_softdog='modprobe softdog nowayout=0; [ -e /dev/watchdog0 ] || ln -s watchdog1 /dev/watchdog0'

# hb_prepare [NODES]: what a node needs after each boot.
hb_prepare() {
	hb_map "${1-}"
	on_each "${1:-$(rig_live)}" "set -e
		modprobe ocfs2_nodemanager; $hb_softdog
		mkdir -p /etc/ocfs2; cp /host/cluster.conf /etc/ocfs2
		echo O2CB_HEARTBEAT_THRESHOLD=$hb_threshold > /etc/default/o2cb"
}

hb_create() {
	local n
	[ "$RIG_IP" = 4 ] || { echo "o2cb knows IPv4 only"; exit 77; }
	trap hb_cleanup EXIT
	for n in $(rig_ids); do
		echo node:
		printf '\t%s\n' "name = n$n" "number = $((n - 1))" "cluster = rig" \
			"ip_address = $RIG_NET$n" "ip_port = 7777"
	done > "$RIG_DIR/cluster.conf"
	on 1 'for disk in /dev/ubd[a-f]; do blkdiscard -fz -l 5M $disk 2> /dev/null; done'
	hb_prepare
	on 1 "cmirrorctl region create $hb_devices"
}

hb_command="cmirror-dlmd -w /dev/watchdog0 $hb_devices"
hb_start() { on_each "${1:-$(rig_live)}" "$hb_command"; }
hb_stop() { on_each "${1:-$(rig_live)}" 'pkill -x cmirror-dlmd; pidwait -x cmirror-dlmd || :'; }
hb_boot() { start "$1" && hb_prepare "$1" && hb_start "$1"; }

hb_target() { # hb_target NUMBER TARGET [NODES]
	on_each "${3:-$(rig_live)}" "dmsetup load hb$1 --table '0 2048 $2' &&
		dmsetup resume --noflush --nolockfs --noudevsync hb$1"
}
hb_fail() { hb_target "$1" error "${2-}"; }
hb_restore() { hb_target "$1" "linear ${hb_places[$1]}" "${2-}"; }

# hb_says NODE COMMAND REGEX: whatever its exit status. Runs of blanks count as one.
hb_says() {
	local said
	said=$(on "$1" "$2" 2>&1 | tr -s ' ') || :
	grep -qE -- "$3" <<< "$said" || { echo "n$1# $2: no '$3' in: $said"; return 1; }
}
hb_shows() { hb_says "$1" 'cmirrorctl region status' "$2"; }
hb_refuses() { hb_says "$1" "said=\$($2 2>&1) || echo \"\$said\"" "$3"; }

# hb_wait_log NODE REGEX. The logs cost the nodes no time.
hb_wait_log() {
	wait_for $((hb_dead_s + 10)) "'$2' on node $1" grep -qE "$2" "$RIG_DIR/log/syslog-$1"
}
hb_forget_logs() { truncate -s 0 "$RIG_DIR"/log/syslog-*; }
hb_wait_reset() { wait_for $((2 * hb_dead_s)) "the reset of node $1" node_gone "$1"; }

hb_build_locks() {
	[ -x "$RIG_DIR/locks" ] || "${CC:-cc}" -O2 -D_GNU_SOURCE -o "$RIG_DIR/locks" \
		"$RIG_SRC/test/shell/locks.c" -ldlm_lt
}
hb_is_granted() { grep -qsx granted "$RIG_DIR/log/bg-$1"; }

# hb_hang NUMBER [NODES]: I/O waits until hb_restore.
hb_hang() { on_each "${2:-$(rig_live)}" dmsetup suspend --noflush --nolockfs --noudevsync "hb$1"; }

# Until O2CB knows the other nodes, and has had time to see their heartbeats and to connect.
hb_settle() {
	wait_for 30 "O2CB's nodes" on_all 'ls -d /sys/kernel/config/cluster/rig/node/n{1,2}'
	sleep 10
}

# hb_survives SECONDS NODE...
hb_survives() {
	local n
	sleep "$1"
	for n in "${@:2}"; do
		! node_gone "$n" || die "node $n was reset: $(tail -n 5 "$RIG_DIR/log/console-$n")"
	done
}

hb_wait_region() { # hb_wait_region NUMBER MEMBERS
	local n
	for n in $(rig_live); do
		wait_for 30 "region $1 on node $n" hb_shows "$n" "/hb$1 active $2\$"
	done
}

# hb_lose_site SITE fail|hang: node SITE of two fails with region SITE. The other node, which shares
# the lockspace "work", must outlast o2net's usual idle timeout and the quorum delay.
hb_lose_site() {
	local survivor=$((3 - $1))
	echo "site $1 is lost, and its region ${2}s"
	"hb_$2" "$1"
	crash "$1"
	hb_survives $(((hb_dead_s > 30 ? hb_dead_s : 30) + hb_dead_s + 10)) $survivor
	hb_shows $survivor "^work running [0-9]+ n$survivor\$"
	on $survivor 'dlm_tool join other && dlm_tool leave other'
}
