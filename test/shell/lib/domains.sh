# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Failure domains on the arrays of arrays.sh. Sourced first.
. "$RIG_SRC/test/shell/lib/outage.sh"

# domain TAG ARRAY...
domain() {
	local members=("${@:2}")
	on 1 pvchange -qq --addtag "$1" "${members[@]/#//dev/mapper/}"
	on 1 vgchange -qq --addtag "cmirror_domain=$1" vg
}

# check_domains LV PATTERN: the PV tags of its legs, sorted, such as "east east+west".
check_domains() {
	local found
	found=$(on 1 pvs --noheadings -o lv_name,pv_tags 2> /dev/null | sed 's/,ssd\|ssd,//' |
		sort -u | awk -v leg="^.$1_mimage" '$1 ~ leg { tags[$1] = tags[$1] "+" $2 }
			END { for (lv in tags) print substr(tags[lv], 2) }' | sort | xargs)
	# shellcheck disable=SC2053 # a pattern is meant
	[[ $found == $2 ]] || check_say "the legs of $1 are in '$found', not '$2'"
}

# active_on LV: the nodes, such as "1 2", also those where it is active temporarily.
active_on() {
	local n
	for n in $(rig_live); do
		! on "$n" test -e "/dev/mapper/vg-$1" -o -e "/dev/mapper/clvmd:vg-$1" || echo "$n"
	done | xargs
}
is_active_on() { [ "$(active_on "$1")" = "$2" ] || check_say "$1 runs on '$(active_on "$1")'"; }
