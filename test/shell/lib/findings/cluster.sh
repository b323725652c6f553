# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The cluster of the scenarios: two nodes run the mirror vg/data on array a in the domain east, and
# array b in west. Array c is a spare outside the VG. A scenario may leave vg/extra behind.
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/scrub.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

# rewrite LV [NODE]: gives it new known data, which `intact LV [NODES]` expects.
rewrite() {
	echo "$SRANDOM" > "$RIG_DIR/word-$1"
	fill "${2:-1}" "$1" "$(< "$RIG_DIR/word-$1")"
}
intact() {
	local n
	for n in ${2:-1}; do holds "$n" "$1" "$(< "$RIG_DIR/word-$1")"; done
}

# rewrite_start LV [NODE], rewrite_wait: for a write that the fault holds.
rewrite_start() {
	rewrite "$@" &
	writer=$!
}
rewrite_wait() {
	wait_for 90 'the end of the write' test ! -e "/proc/$writer"
	wait "$writer"
}

# extra_create ARGUMENTS...: of lvcreate.
extra_create() {
	on 1 lvcreate -qq -y -L 4M -n extra vg "$@"
	rewrite extra
	[ "$1" != -m1 ] || wait_sync vg/extra
}
extra_remove() {
	[ -e "$RIG_DIR/word-extra" ] || return 0
	on 1 'test -e /dev/vg/extra || lvchange -ay vg/extra'
	intact extra
	on 1 lvremove -qq -y vg/extra
	rm "$RIG_DIR/word-extra"
}

# spare_add [DOMAIN]
spare_add() { on 1 "vgextend -qq vg /dev/mapper/c ${1:+&& cmirrorctl domain vg $1 /dev/mapper/c}"; }
spare_remove() {
	extra_remove
	on 1 vgreduce -qq vg /dev/mapper/c
}

vg_create() {
	rm -f "$RIG_DIR"/word-*
	array_create c
	arrays_vg a b
	arrays+=(c)
	on 1 'cmirrorctl domain vg east /dev/mapper/a &&
		cmirrorctl domain vg west /dev/mapper/b' > /dev/null
	mirror data 8M -qq -R 64k
	rewrite data
	view_wait 1 'verdict, lv("data").active_on' 'ok n1 n2'
}

# For a scenario whose remedy has moved vg/data.
vg_renew() {
	intact data '1 2'
	aux_vgs_remove
	vg_create
}

cluster_prepare() {
	cluster_up
	dbus_up 1
	vg_create
}

cluster_renew() {
	power_cycle
	mend
	[ "$RIG_SAN" = 0 ] || { cluster_up && aux_vgs_remove; }
	[ -z "${hb_devices-}" ] || heartbeat_prepare
	cluster_prepare
}

node_return() {
	arrays_boot 2 a b c
	wait_for 90 'vg/data on node 2' on 2 test -b /dev/vg/data
}

# daemon_end NODE SIGNAL DAEMON
daemon_end() {
	on "$1" "pid=\$(< /run/$3.pid) && kill -$2 \$pid &&
		timeout $((30 * RIG_SLOW)) tail -s 0.1 --pid \$pid -f /dev/null"
}

# device_hang NODES NAME...: until dmsetup resume.
device_hang() { on_each "$1" dmsetup suspend --noflush --nolockfs "${@:2}"; }
