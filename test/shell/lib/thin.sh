# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Thin pools in the VG "vg", on the arrays of arrays.sh. Sourced first.
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/ctl.sh"

# pool_nodes POOL: those that have its device, such as "2".
pool_nodes() {
	local n
	for n in $(rig_live); do
		! on "$n" dmsetup info "vg-$1-tpool" &> /dev/null || echo "$n"
	done | xargs
}
pool_runs_on() { [ "$(pool_nodes "$1")" = "$2" ] || check_say "$1 runs on '$(pool_nodes "$1")'"; }

# lv_is LV FIELD VALUE
lv_is() {
	local found
	found=$(get_lv "$(first_node)" "vg/$1" "$2")
	[ "$found" = "$3" ] || check_say "$2 of $1 is '$found', not '$3'"
}

# holds_zeros NODE LV MIB: the 4 MiB from there on.
holds_zeros() {
	on "$1" "dd if=/dev/vg/$2 bs=1M skip=$3 count=4 iflag=direct status=none |
		cmp -n 4M - /dev/zero"
}

# pool_check POOL: no node runs it, its legs are equal, and its metadata is consistent.
pool_check() {
	local node part
	node=$(first_node)
	pool_runs_on "$1" ''
	on "$node" lvchange -ay "vg/$1"
	for part in tdata tmeta; do
		wait_sync "vg/$1_$part"
		check_legs "vg/$1_$part"
	done
	on "$node" thin_check -q "/dev/mapper/vg-$1_tmeta"
	on "$node" lvchange -an "vg/$1"
}

# Nothing is left of any pool: no device, and no record.
pools_are_gone() {
	local left
	left=$(on_all 'dmsetup ls | grep "^vg-"; ls /run/cmirror/pools 2> /dev/null; :')
	[ -z "$left" ] || check_say "left over: $left"
}

alarm_kinds_are() { ctl_is "$1" '[$all.alarms[].kind] | join(" ")' "$2"; }
alarm_kinds_wait() { wait_for 60 "the alarms '$2' on node $1" alarm_kinds_are "$@"; }
