# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For the 14x scripts: the mirror cmt with a mirrored log, on arrays 0 and 1 that can fail. The
# script plays clvmd's part. Sourced first.
# shellcheck source=test/shell/lib/one.sh
. "$(dirname "$(realpath "${BASH_SOURCE[0]}")")/one.sh"
uuid=cmt-$(cat /proc/sys/kernel/random/uuid)
dm=/dev/mapper
client=${RIG_MODULE:+kmod}
leg0='' leg1=''
for part in log0:4M log1:4M leg0:16M leg1:16M; do
	name=${part%:*}
	disk "$name" "${part#*:}"
	dmsetup create "cmt-$name" --table "0 $(sectors "${!name}") linear ${!name} 0"
done
# No I/O may go to the positional log device.
dmsetup create cmt-log --table "0 8192 error"
leg_args=(images=2 "ids=0000000a,0000000b" "logs=$(majmin $dm/cmt-log0),$(majmin $dm/cmt-log1)")

part_set() { # part_set NAME linear|error
	local target=error
	[ "$2" = error ] || target="linear ${!1} 0"
	mirror_load "cmt-$1" "0 $(sectors "${!1}") $target"
}
array_set() { part_set "leg$1" "$2" && part_set "log$1" "$2"; }

key() { cmirrorctl dump | sed -n "s/^$1=//p"; }
key_is() { [ "$(key "$1")" = "$2" ]; }
# replies REQUEST LINE...: the reply has all of these lines.
replies() {
	local reply line
	reply=$(ask "$1")
	for line in "${@:2}"; do
		grep -qx "$line" <<< "$reply" || die "$1: no $line in: $reply"
	done
}
pin_request="pin uuid=$uuid client=${client:-connector}"

table_of() { # table_of FIRST SECOND [WORD]
	table_ours "$uuid" $dm/cmt-log 1024 "$dm/cmt-$1" "$dm/cmt-$2" -- "${leg_args[@]}" "${@:3}"
}

# The table for the layout that the pin was given.
layout_load() {
	local legs source write_only first second
	legs=$(key layout_legs) source=$(key layout_source) write_only=$(key layout_write_only)
	first=leg$source second=leg$((legs == 3 ? 1 - source : source))
	if [ "$write_only" != 0 ]; then
		[ -e "$dm/cmt-a-$second" ] || dmsetup create "cmt-a-$second" \
			--table "0 32768 delay $dm/cmt-$first 0 0 $dm/cmt-$second 0 0"
		second=a-$second
	fi
	dmsetup load cmt --table "$(table_of "$first" "$second" "layout=$legs,$source,$write_only")"
}

table_load() { dmsetup create cmt --notable && dmsetup load cmt --table "$(table_of leg0 leg1)"; }

pin_and_resume() { # pin_and_resume [ARGUMENT...]
	replies "$pin_request wants_layout=$((${#client} == 0)) timeout_ms=30000 $*" pin=ready
	[ -n "$client" ] || layout_load
	dmsetup resume cmt
}

table_update() {
	key_is needs_table 1 || return 0
	[ -z "$client" ] || die "the module's table needs a reload"
	replies "$pin_request" ok
	dmsetup suspend --noflush --nolockfs cmt
	pin_and_resume missing=0
}

legs_are() { key_is legs_conditions "$1" && key_is is_committed 1 && key_is needs_table 0; }
legs_become() {
	local end=$((SECONDS + 60 * RIG_SLOW))
	until legs_are "$1"; do
		[ $SECONDS -lt $end ] || die "the legs are $(key legs_conditions), not $1"
		table_update
		sleep 0.2
	done
}

# A write goes to $T/expected too.
region_write() {
	dd if=/dev/urandom of="$T/expected" bs=512k seek="$1" count=1 conv=notrunc status=none
	dd if="$T/expected" of=$dm/cmt bs=512k skip="$1" seek="$1" count=1 oflag=direct status=none
}
holds_data() { dd if="$1" bs=1M iflag=direct status=none | cmp - "$T/expected"; }
legs_hold_data() { holds_data "$leg0" && holds_data "$leg1"; }

leg_return() { # leg_return ARRAY
	array_set "$1" linear
	replies "legs-reachable uuid=$uuid legs=$((1 << $1))" ok
	legs_become "current current"
	legs_hold_data
}

truncate -s 16M "$T/expected"
daemon_start --log-level info
table_load
pin_and_resume missing=0
legs_become "current current"
