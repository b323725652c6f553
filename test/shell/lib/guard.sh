# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For the 32x tests of the checks around vg/m. Sourced after aux.sh.

# layout: the mirror's identity, sub-LVs and extents in the metadata, and node 1's tables.
layout() {
	on 1 "lvm.plain pvs --nolocking --noheadings -S 'vg_name=vg && lv_parent=m' \
		-O lv_name --separator , \
		-o vg_uuid,vg_lock_type,pv_uuid,lv_name,lv_uuid,pvseg_start,pvseg_size 2> /dev/null
		dmsetup table | grep '^vg-m[_:]' | sort
		dmsetup info -c --noheadings -o name,attr | grep '^vg-m[_:]' | sort"
}

alarm_is_raised() { on "${1:-1}" 'cmirrorctl status --json || :' | has table-mismatch; }
alarm_is_clear() { ! alarm_is_raised "$@"; }

# put NODE TEXT, check_text NODE TEXT: the first 512-byte sector of the mirror.
put() {
	on "$1" "echo $2 |
		timeout $((30 * RIG_SLOW)) dd of=/dev/vg/m bs=512 conv=sync \
			oflag=direct status=none"
}
check_text() {
	local got
	got=$(on "$1" 'dd if=/dev/vg/m bs=512 count=1 iflag=direct status=none | tr -d "\0"')
	[ "$got" = "$2" ] || check_say "node $1 reads '$got' instead of '$2'"
}
