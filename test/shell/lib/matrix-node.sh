# shellcheck shell=bash disable=SC2034,SC2154 # the rows use these, and matrix.sh sets $v and $lvm
# SPDX-License-Identifier: GPL-2.0-only
# The part of matrix.sh that runs in a node. The mirror has the tag "data", whatever its name.
a=/dev/mapper/a b=/dev/mapper/b c=/dev/mapper/c d=/dev/mapper/d e=/dev/mapper/e

report() { lvm.plain "$1" --nolocking --noheadings -o "${@:2}" 2> /dev/null; }
# shellcheck disable=SC2053 # a pattern is meant
matches() { [[ ${1// /} == $2 ]]; }
is() { matches "$(report lvs "$2" "$v/$1")" "$3"; }
pv_is() { matches "$(report pvs "$2" "$1")" "$3"; }

# All that a refused command must leave alone. clvmd writes its own tags at any time.
layout() {
	report pvs pv_uuid,pv_size,pv_tags,vg_name,vg_uuid,vg_exported,pvseg_all,lv_name,origin \
		-o+lv_size,lv_merging --separator , -S "vg_name=$v"
	report lvs lv_name,lv_read_ahead,lv_permissions "$v" --separator ,
}
is_new() { ! grep -qF "$(report pvs "$2" "$1" | xargs)" /tmp/layout; }
devices() { dmsetup info -c --noheadings -o lv_name,lv_layer,attr -S "vg_name=~$v\$" | sort; }

# Lines of a PV, an LV, and a number of extents that it has there.
extents() { report pvs pv_name,lv_name,pvseg_size -S "vg_name=$v" | tr -d '[]' | awk 'NF == 3'; }

# No PV has two legs, or log copies, of one mirror. An offline PV has gained only legs.
is_well_placed() {
	extents | awk '$2 ~ /_mimage_[0-9]+$/ && !seen[$1, $2]++ {
		mirror = $2; sub(/_mimage_[0-9]+$/, "", mirror)
		if (legs[$1, mirror]++) { print "two legs of", mirror, "on", $1; exit 1 }
	}' || return
	[ "$state" != offline ] || extents | awk -v pv="$a" -v before="$(< /tmp/used)" '
		$1 == pv { used += $3; if ($2 !~ /_mimage_/) other = $2 }
		END { if (used > before && other) { print other, "is on", pv; exit 1 } }'
}

leave_one_extent() {
	local free
	free=$(report vgs vg_free_count "$v")
	lvcreate -an -Zn -l$((free - 1)) -n rest "$v"
}

fill() { yes "$1" | dd of="/dev/$v/m" bs=1M count=2 iflag=fullblock oflag=direct status=none; }

# Chunks that are not adjacent are merged one by one.
scatter() {
	fio --name=w --filename="/dev/$v/m" --rw=randwrite --size=2M --direct=1 > /dev/null
}

in_sync() { report lvs copy_percent @data | grep -qE '100|^ *$'; }

# reads WORD DEVICE [MIB]
reads() {
	[ -e "/tmp/$1" ] || yes "$1" | head -c2M > "/tmp/$1"
	dd if="$2" bs=1M skip="${3:-0}" count=2 iflag=direct status=none | cmp - "/tmp/$1"
}

# holds WORD [SYNC]: activates the mirror if necessary. With SYNC, also compares the legs.
holds() {
	local lv=$v/m was_active=1 status=0
	[ -e "/dev/$lv" ] || read -r lv < <(report lvs lv_full_name @data)
	if [ ! -e "/dev/$lv" ]; then
		was_active=
		[ "$lv" = "$v/m" ] || lvm.plain vgchange -qq --lock-start "${lv%/*}"
		$lvm lvchange -Kaey "$lv" || return
	fi
	reads "$1" "/dev/$lv" || status=1
	if [ "${2-}" ]; then
		for _ in {1..100}; do in_sync && break; sleep 0.2; done
		in_sync || status=1
		! cmirrorctl status "$lv" 2>&1 | grep -q in-sync ||
			cmirrorctl check "$lv" || status=1
	fi
	[ "$was_active" ] || $lvm lvchange -an "$lv" || status=1
	return $status
}

# A command that waits for the merge gets a fast array.
run() {
	local pid status=0
	[ "$state" != offline ] || report pvs pv_pe_alloc_count "$a" > /tmp/used
	timeout $((300 * RIG_SLOW)) "$lvm" "$@" > /tmp/said 2>&1 < /dev/null &
	pid=$!
	while [ "$slow" ] && ! timeout 2 tail -s0.1 --pid=$pid -f /dev/null; do
		grep -q 'Merged: ' /tmp/said || continue
		dmsetup load c --table "$slow" && dmsetup resume --noflush --nolockfs c
		break
	done
	wait $pid || status=$?
	echo "$(< /tmp/said)"
	return $status
}
