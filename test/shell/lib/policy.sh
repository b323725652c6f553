# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# A VG with two failure domains, for the tests of its policy. Sourced first.
. "$RIG_SRC/test/shell/lib/domains.sh"

policy_vg() {
	arrays_vg a b c d
	domain east a b
	domain west c d
}

# policy_is FILTER VALUE: a jq filter on the JSON of cmirrorctl policy.
policy_is() {
	local found
	found=$(on 1 cmirrorctl policy --json vg | jq -r "$1")
	[ "$found" = "$2" ] || check_say "$1 is '$found', not '$2'"
}
state_is() { policy_is ".lvs[] | select(.name == \"$1\").state" "$2"; }
is_healed() { sleep 2; ! is_marked "$1"; }	# each look runs LVM

# Both take NODE LV WORD, and concern the first 4 MiB.
fill() {
	on "$1" "yes $3 | dd of=/dev/vg/$2 bs=4M count=1 iflag=fullblock oflag=direct status=none"
}
holds() {
	[ "$(on "$1" "dd if=/dev/vg/$2 bs=4M count=1 iflag=direct status=none | cksum")" = \
	  "$(head -c 4M < <(yes "$3") | cksum)" ] || check_say "$2 does not hold '$3'"
}
