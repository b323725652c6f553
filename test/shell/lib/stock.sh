# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The stock lvm program behind our back, on a mirror that is active in shared mode. Sourced after
# aux.sh.

# stock_state VG/LV: what must be the same afterwards: every node's table, and that it runs; and
# what the mirror is, by the metadata.
stock_state() {
	local n dm
	dm=$(get_dm "$1")
	for n in $(rig_live); do
		on "$n" "dmsetup table $dm && dmsetup info -c --noheadings \
			-o suspended,tables_loaded $dm" 2> /dev/null || echo "not on $n"
	done
	on "$(first_node)" lvs -a --noheadings -o lv_name,lv_size,devices,mirror_log "${1%/*}"
}

# stock_harmless VG/LV COMMAND...: whatever plain LVM says, nothing is changed. What it said is
# $stock_said, with its exit status as the last line.
stock_harmless() {
	local lv=$1 before
	shift
	before=$(stock_state "$lv")
	stock_said=$(on 1 "lvm.plain $* < /dev/null 2>&1; echo status \$?")
	echo "lvm.plain $*: $stock_said"
	[ "$(stock_state "$lv")" = "$before" ] ||
		die "lvm.plain $* changed $lv: $(diff <(echo "$before") <(stock_state "$lv"))"
}

# stock_refused VG/LV TEXT COMMAND...: besides, it fails, and says TEXT.
stock_refused() {
	local lv=$1 text=$2
	shift 2
	stock_harmless "$lv" "$@"
	[[ $stock_said != *"status 0" ]] && has -E "$text" <<< "$stock_said" ||
		die "lvm.plain $* should be refused with '$text'"
}

# stock_noted NODE TEXT: it is the last line of the status there.
stock_noted() {
	local said
	said=$(on "$1" cmirrorctl status)
	has -E "$2" <<< "${said##*$'\n'}" || die "status should end in '$2': $said"
}
