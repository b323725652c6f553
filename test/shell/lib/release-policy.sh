# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Two nodes of an older release with a policy, a scrub record, and a mirror that was created while
# array a was missing. Sourced first.
. "$RIG_SRC/test/shell/lib/policy.sh"
. "$RIG_SRC/test/shell/lib/scrub.sh"
. "$RIG_SRC/test/shell/lib/release.sh"

policy_get() {
	on "$1" cmirrorctl policy --json vg | jq -ce '[.mirrors, .activation] | select(all)'
}

# For healed_check: the tag of the policy stays.
metadata_is_clean() {
	local said
	said=$(on 1 lvs --noheadings -o lv_tags,vg_tags,lv_skip_activation vg 2>&1)
	[[ ${said//cmirror_mirrors=1/} != *[![:space:]]* ]] || check_say "lvs: $said"
}

# Leaves both nodes writing to vg/data.
release_policy_up() {
	local n
	version_copy '1 2' release
	cluster_up
	for n in 1 2; do check_version $n release release; done
	arrays_vg a b
	on 1 cmirrorctl policy vg --mirrors 1
	on 1 lvcreate -qq -L 32M -n data vg
	wait_sync vg/data
	syncaction 1 check data '.result == "clean"'
	scrub_wait 2 data '.result == "clean"'
	old_scrub=$(scrub_get 1 data)
	old_policy=$(policy_get 1)
	load_start
	array_fail a
	legs_wait 'failed current'
	mark_wait
	on 2 lvcreate -qq -L 4M -n late vg
	fill 2 late degraded
	load_continues
}

stored_check() { # stored_check NODE
	[ "$(policy_get "$1")" = "$old_policy" ] || die "the policy is now $(policy_get "$1")"
	scrub_wait "$1" data "contains($old_scrub)"
	holds "$1" late degraded
}

# policy_create NODE LV: the policy gives it two legs and a mirrored log.
policy_create() {
	on "$1" lvcreate -qq -L 4M -n "$2" vg
	on "$1" lvs -a -o lv_name vg | has "$2_mlog_mimage_1"
}

# The writers use the first 8 MiB of vg/data. A full copy would hide a log that was not understood.
array_returns() {
	local before kib
	resync_compare 0
	before=$(array_written_kib a)
	array_restore a
	healed_check
	legs_wait 'current current' vg/late
	check_legs vg/late
	kib=$(($(array_written_kib a) - before))
	((kib > 4096 && kib < 28672)) || die "$kib KiB were copied to array a"
}
