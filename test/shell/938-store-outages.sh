#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Mirrored snapshots keep their contents under writes from both nodes while each array fails: for
# a while, with the server's node, and for good. Nothing is typed but "replace".
# long
# subjects: arrays policy scrub snapshots
# rig: pair-arrays --script-time 2400
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/origins.sh"
. "$RIG_SRC/test/shell/lib/sample.sh"

outage_nodes=

server_of() { on 1 cmirrorctl status "vg/$1" | sed -n "s|^vg/$1 .* n\([12]\)\$|\1|p"; }

# A new snapshot, so that the writes during the fault need its store.
round_begin() {
	echo "== $2"
	load_start
	snapshot_take 2 "$1"
	store_is_on "$1" "${arrays[@]}"
}
round_end() {
	all_healed
	snapshot_check first "$@"
	on 1 cmirrorctl scrub start --wait
	on 1 lvremove -y "${@/#/vg/}"
}

short_outage() {
	local array=$1
	round_begin "short$array" "array $array fails for a while"
	array_fail "$array"
	load_continues
	legs_wait "$(without "$array")" "vg/short$array"
	snapshot_check first "short$array"
	snapshot_take 1 "during$array"
	array_restore "$array"
	load_verify
	all_healed
	store_is_on "during$array" a b
	round_end "short$array" "during$array"
}

site_outage() {
	local array=$1 server
	round_begin "site$array" "array $array fails with the server"
	server=$(server_of "site$array")
	array_fail "$array"
	crash_fenced "$server"
	load_lost "$server"
	load_continues
	snapshot_check first "site$array"
	load_verify
	array_restore "$array"
	arrays_boot "$server" a b
	wait_for 120 "the activation" stack_is first "site$array"
	round_end "site$array"
}

both_are_replaced() {
	local pair lost new
	for pair in ac bd; do
		lost=${pair:0:1} new=${pair:1}
		round_begin "lost$lost" "array $lost is lost"
		array_fail "$lost"
		load_continues
		array_create "$new"
		on 1 cmirrorctl replace --yes vg missing "/dev/mapper/$new"
		arrays=("${arrays[1]}" "$new")
		load_verify
		store_is_on first "${arrays[@]}"
		round_end "lost$lost"
	done
	arrays+=(a b)
}

outage_mirror 8M
on 1 cmirrorctl policy vg --mirrors 1
on 1 lvcreate -s -L 12M -n first vg/data
snapshot_check first
rows_run 2 {short,site}_outage\ {a,b} both_are_replaced
snapshots_remove
arrays_remove
