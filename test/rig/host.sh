# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Inside the rig's namespaces: network, nodes, proof of death. Used by rig, fenced.sh and lib.sh.
# All state is in files under $RIG_DIR, so that any process of the rig can call this:
#
#   rig.env          the options, also read in the nodes (there: /host/rig.env)
#   nodes/N.pid      exists as long as anything of node N lives (kept by rig-box)
#   nodes/N.pidns    pid namespace of node N's present or last life
#   nodes/N.boots    how often it was started
#   nodes/N.system   a link to the root that it boots instead of the host's
#   silence          a FIFO that is never written
#   mem/             tmpfs of the rig's own, for disks
#   mem/ram/         another one, for the nodes' memory
#   log/             what is kept when a run fails

rig_say() { echo "rig: $*" >&2; }

rig_die() {
	rig_say "$*"
	exit 1
}

# rig_ids: 1 .. N
rig_ids() {
	local n
	for ((n = 1; n <= RIG_NODES; n++)); do echo $n; done
}

node_lives() { [ -e "$RIG_DIR/nodes/$1.pid" ]; }

# The ids of the nodes that run.
rig_live() {
	local n
	for n in $(rig_ids); do
		if node_lives "$n"; then echo "$n"; fi
	done
}

node_known() { [[ ${1-} =~ ^[1-9][0-9]*$ ]] && [ "$1" -le "$RIG_NODES" ]; }

rig_need_node()
{
	node_known "${1-}" || { rig_say "no node '${1-}' (1 .. $RIG_NODES)"; return 2; }
}

. "$RIG_BASE/limits.sh"
. "$RIG_BASE/engine-qemu.sh"

# --- network ---------------------------------------------------------------------------------

# One bridge for the cluster; a link of its own between the host and each node for commands, which
# a partition does not touch and over which the nodes cannot see each other.
net_up() {
	local n
	ip link set lo up
	ip link add br0 type bridge stp_state 0 forward_delay 0 mcast_snooping 0
	ip link set br0 up
	for n in $(rig_ids); do
		ip tuntap add dev "tap$n" mode tap
		ip link set "tap$n" master br0 up
		net_link_up "$n"
	done
}

net_link_up() {
	ip tuntap add dev "ctl$1" mode tap
	ip addr add "10.78.$1.1/30" dev "ctl$1"
	ip link set "ctl$1" up
}

# net_place N BRIDGE: moves the node's cluster link to that bridge, made when needed.
net_place() {
	if ! ip link show "$2" > /dev/null 2>&1; then
		ip link add "$2" type bridge stp_state 0 forward_delay 0 mcast_snooping 0
		ip link set "$2" up
	fi
	ip link set "tap$1" master "$2"
}

# --- disks -----------------------------------------------------------------------------------

# A tmpfs that only the rig's mount namespace has: gone with the rig, however it ends.
disks_make() {
	local i
	mount -t tmpfs -o size=90% tmpfs "$RIG_DIR/mem"
	# Each host process of a node maps the node's memory, which huge pages make cheap.
	mount -m -t tmpfs -o size=90%,huge=always tmpfs "$RIG_DIR/mem/ram"
	for ((i = 0; i < RIG_DISKS; i++)); do
		truncate -s "$RIG_SIZE" "$(disk_file $i)"
	done
}

disk_letter() { local letters=abcdefghijklmnop; echo "${letters:$1:1}"; }
disk_file() { echo "$RIG_DIR/mem/disk-$(disk_letter "$1")"; }

# --- nodes -----------------------------------------------------------------------------------

# --kernel: another than the packaged one, with its modules.
engine_uml_check() {
	need linux.uml user-mode-linux
	need taskset util-linux
	RIG_UML=$(command -v linux.uml) RIG_EMULATED=1
	RIG_CPUS=$(cpus_allowed "$RIG_CPU")
	[ -n "$RIG_KERNEL" ] || return 0
	if [[ $RIG_KERNEL =~ ^(quick|debug)$ ]]; then
		RIG_KERNEL=$("$RIG_BASE/../../scripts/kernel-tree" "$RIG_KERNEL") || exit
	fi
	RIG_KERNEL=$(realpath "$RIG_KERNEL")
	RIG_UML=$RIG_KERNEL/linux
	[ -x "$RIG_UML" ] && [ -d "$RIG_KERNEL/root" ] ||
		bad "--kernel: no linux and root/ in $RIG_KERNEL (scripts/kernel-tree debug)"
}

engine_uml_prepare() { :; }

# uml_cpu N: the processor node N is kept on. A UML kernel and its processes never run at the same
# time, they hand over to each other at every system call and page fault: on one processor that is
# a switch, between two an interrupt and a wakeup; a fork in the node then takes several times as
# long.
uml_cpu() {
	local cpus
	read -ra cpus <<< "$RIG_CPUS"
	echo "${cpus[($1 - 1) % ${#cpus[@]}]}"
}

# cpus_allowed FIRST: the processors this process may run on, beginning with the FIRST-th (0 ...,
# round and round).
cpus_allowed() {
	taskset -cp $$ | sed 's/.*: //' | tr , '\n' | awk -F- -v first="$1" '
		{ for (i = $1; i <= $NF; i++) cpu[count++] = i }
		END { for (i = 0; i < count; i++) printf "%d ", cpu[(first + i) % count] }'
}

# engine_ENGINE_command N: the words of the command that is the node, one per line.
engine_uml_command() {
	local system=$RIG_DIR/nodes/$1.system
	if [ -e "$system" ]; then
		local RIG_UML=/usr/bin/linux.uml RIG_KERNEL='' RIG_INSTALL=/srv/rig-install
		printf '%s\n' "$RIG_BASE/system-enter" "$(realpath "$system")" "$RIG_DIR" "$RIG_SRC"
	fi
	# UML would treat the random gap before its heap as up to 1 GiB of further memory.
	printf '%s\n' taskset -c "$(uml_cpu "$1")" setarch --addr-no-randomize \
		env "LD_PRELOAD=$RIG_DIR/bin/uml-shim.so" "$RIG_UML"
	uml_args "$1" | tr ' ' '\n'
}

# Also those of an array. With lpj, the kernel does not time its delay loop.
uml_common_args() {
	echo "umid=n$1" "uml_dir=$RIG_DIR/uml/" root=/dev/root rootfstype=hostfs \
		rootflags=/ ro quiet noreboot con=null con0=null,fd:1 lpj=25000000 \
		"init=$RIG_DIR/rig/node/init" \
		"rig_node=$1" "hostdir=$RIG_DIR" "rig_src=$RIG_SRC" \
		"vec1:transport=tap,ifname=ctl$1,depth=64,gro=1,mac=52:54:00:78:00:0$1"
}

uml_args() {
	local n=$1 i
	echo "mem=$RIG_MEM" "vec0:transport=tap,ifname=tap$n,depth=64,gro=1,mac=52:54:00:77:00:0$n"
	uml_common_args "$n"
	[ -z "$RIG_INSTALL" ] || echo "rig_install=$RIG_INSTALL"
	# What it reports must neither end with the first nor be pushed out by what follows.
	[ -z "$RIG_KERNEL" ] ||
		echo "rig_kernel=$RIG_KERNEL/root" kasan_multi_shot log_buf_len=8M
	# d, c: no lock on the file and no copy of it, so that nodes can share it
	for ((i = 0; i < RIG_DISKS; i++)); do
		echo "ubd${i}dc=$(disk_file $i)"
	done
}

# node_boot N: starts the machine and returns; node_wait tells when it takes commands.
node_boot() {
	local n=$1 boots command
	node_lives "$n" && { rig_say "node $n runs already"; return 1; }
	read -r boots < "$RIG_DIR/nodes/$n.boots"
	echo $((boots + 1)) > "$RIG_DIR/nodes/$n.boots"
	echo "--- boot $((boots + 1)) at $(date +%T)" >> "$RIG_DIR/log/console-$n"
	mapfile -t command < <("engine_${RIG_ENGINE}_command" "$n")
	# Sessions of their own: ^C at the rig must not reach the node, nor what a panic sends to
	# its process group anybody else.
	TMPDIR=$RIG_DIR/mem/ram setsid "$RIG_DIR/bin/rig-box" -s -p "$RIG_DIR/nodes/$n.pid" \
		"${command[@]}" \
		< /dev/null >> "$RIG_DIR/log/console-$n" 2>&1 9>&- &
	disown
	rig_until 10 node_started "$n" ||
		{ rig_say "node $n did not start, see $RIG_DIR/log/console-$n"; return 1; }
}

# The namespace is recorded while the node lives: afterwards it can no longer be asked for.
node_started() {
	local pid ns
	{ read -r pid < "$RIG_DIR/nodes/$1.pid"; } 2> /dev/null || return 1
	ns=$(readlink "/proc/$pid/ns/pid") || return 1
	[ "$ns" != "$(readlink /proc/self/ns/pid)" ] || return 1
	echo "$ns" > "$RIG_DIR/nodes/$1.pidns"
}

# node_run N [rig-on options --] COMMAND...
node_run() {
	local n=$1
	shift
	local opts=()
	while [[ ${1-} == -[itw]* ]]; do
		opts+=("$1")
		[ "$1" != -w ] || { opts+=("$2"); shift; }
		shift
	done
	"$RIG_DIR/bin/rig-on" "${opts[@]}" "10.78.$n.2" "$RIG_DIR/nodes/$n.pid" "$@"
}

node_wait() { node_run "$1" -w $((60 * RIG_SLOW)) true; }

# node_kill N...: ends the nodes like a power switch. Returns 0 only when they are proven gone.
node_kill() {
	local n
	node_power_off "$@" || return
	for n; do node_left_nothing "$n" || return; done
}

node_power_off() {
	local n pid
	for n; do
		{ read -r pid < "$RIG_DIR/nodes/$n.pid"; } 2> /dev/null || continue
		# In a paused node, only the process that kills the others continues.
		{ kill -USR1 "$pid" && kill -CONT "$pid"; } 2> /dev/null || true
	done
	for n; do
		rig_until 20 node_gone "$n" || { rig_say "node $n does not die"; return 1; }
	done
}

node_gone() { ! node_lives "$1"; }

# The pid namespaces of the nodes and arrays that run.
ns_live() {
	local file
	for file in "$RIG_DIR"/nodes/*.pid; do [ ! -e "$file" ] || cat "${file}ns"; done
}

# The kernel's word (the pid file vanished) is checked against what /proc shows: no process in the
# node's pid namespace, and a disk open only in a pid namespace of a node that runs. Each look at
# /proc must also find what is known to be there, so that a look that fails is no proof.
node_left_nothing() {
	local n=$1 ns left
	{ read -r ns < "$RIG_DIR/nodes/$n.pidns"; } 2> /dev/null || return 0
	[ -n "$(ns_pids "$(readlink /proc/self/ns/pid)")" ] ||
		{ rig_say "cannot look into /proc"; return 1; }
	# The kernel gives a namespace's number away again when nothing of it is left.
	left=''
	grep -qxF "$ns" <<< "$(ns_live)" || left=$(ns_pids "$ns" | xargs)
	[ -z "$left" ] || { rig_say "node $n is dead but left processes: $left"; return 1; }
	[ "$RIG_DISKS" = 0 ] || disks_open_in_nodes_only ||
		{ rig_say "no proof that node $n is dead"; return 1; }
}

# find fails whenever a process ends meanwhile.
# ns_pids NS: the processes in that pid namespace.
ns_pids() {
	{ find /proc/[0-9]*/ns/pid -maxdepth 0 -printf '%l %p\n' 2> /dev/null || true; } |
		awk -F '[ /]' -v ns="$1" '$1 == ns { print $4 }'
}

disk_users() {
	{ find /proc/[0-9]*/fd -lname "$RIG_DIR/mem/disk-*" -printf '%h\n' 2> /dev/null || true; } |
		awk -F / '{ print $3 }' | sort -u
}

# In a subshell: a script's $! stays.
disks_open_in_nodes_only() (
	local live pid ns fd known users strangers=''
	live=$(ns_live)
	exec {fd}< "$(disk_file 0)"
	sleep 60 &
	known=$!
	exec {fd}<&-
	users=$(disk_users)
	kill "$known"
	wait "$known" 2> /dev/null || true
	grep -qxF "$known" <<< "$users" ||
		{ rig_say "cannot see who has the disks open"; return 1; }
	for pid in $users; do
		[ "$pid" != "$known" ] || continue
		ns=$(readlink "/proc/$pid/ns/pid") || ns=gone
		if grep -qxF "$ns" <<< "$live"; then continue; fi
		# The nodes' short-lived processes may have ended since: who has, has nothing open.
		if [ "$ns" = gone ] && ! disk_users | grep -qxF "$pid"; then continue; fi
		strangers+=" $pid"
	done
	[ -z "$strangers" ] ||
		{ rig_say "somebody outside has the disks open:$strangers"; return 1; }
)

# rig_deadline VARIABLE SECS: by the uptime, because a step of the wall clock moves $SECONDS.
rig_deadline() {
	local uptime_s
	IFS=. read -r uptime_s _ < /proc/uptime
	printf -v "$1" %d $((uptime_s + $2 * RIG_SLOW))
}

rig_is_before() { # rig_is_before DEADLINE
	local now_s
	rig_deadline now_s 0
	[ "$now_s" -lt "$1" ]
}

# rig_until SECS COMMAND...: polls; 1 when the time is over. Seconds of a machine that is not
# emulated.
rig_until() {
	local end
	rig_deadline end "$1"
	shift
	until "$@"; do
		rig_is_before "$end" || return 1
		read -r -t 0.05 <> "$RIG_DIR/silence" || :	# a sleep without a new process
	done
}
