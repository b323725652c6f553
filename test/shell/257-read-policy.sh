#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# long
# Which legs the nodes read: balanced, write-mostly, by site, and after a node failure. The second
# leg is given other data behind the mirror's back, so a read shows where it was served.
# subjects: arrays module
. "$RIG_SRC/test/shell/lib/aux.sh"
conf=/etc/cmirror/cmirror.conf

# legs_read NODE: "0", "1" or "01".
legs_read() {
	on "$1" 'for mib in $(seq 1 15); do
		dd if=/dev/vg/data bs=4k skip=$((mib * 256)) count=1 iflag=direct status=none
	done | tr -s 01 | fold -w 1 | sort -u | tr -d "\n"'
}
reads() { [ "$(legs_read "$1")" = "$2" ]; }
expect() { wait_for 20 "node $1 to read legs $2" reads "$@"; }
legs() { on "$1" cmirrorctl status --json | jq -c "[.mirrors[0].legs[] | $2]"; }
refused() { # refused TEXT ARGS...
	local said seqno
	seqno=$(get_lv 1 vg/data vg_seqno)
	! said=$(on 1 lvchange "${@:2}" vg/data 2>&1) || die "accepted: ${*:2}"
	[[ $said == *"$1"* && $(get_lv 1 vg/data vg_seqno) == "$seqno" ]] || die "$said"
}

on 1 lvcreate -y -m1 -L 16M -n data vg /dev/ubd{a,b,c}
wait_sync vg/data
[ "$(get_lv 2 vg/data lv_attr,copy_percent | xargs)" = 'mwi-a-m--- 100.00' ] || die "$(on 2 lvs)"
for leg in 0 1; do
	on 1 "head -c 15M /dev/zero | tr '\\0' $leg | dd of=/dev/mapper/vg-data_mimage_$leg bs=1M \
		seek=1 iflag=fullblock oflag=direct status=none"
done
expect 2 01
[ "$(legs 2 '.reads > 0 and .read_latency_us != null and .read_errors == 0')" = '[true,true]' ] ||
	die "$(legs 2 .)"

refused 'no leg on /dev/ubdc' --writemostly /dev/ubda --writemostly /dev/ubdc
refused 'no leg on /dev/ubda:x' --writemostly /dev/ubda:x
refused 'at least one leg' --writemostly /dev/ubda --writemostly /dev/ubdb
on 3 'lvchange -aln vg/data && lvchange --writemostly /dev/ubda vg/data && lvchange -aly vg/data'
expect 1 1
expect 3 1
on 2 cmirrorctl status | tee /dev/stderr | has 'leg 0 /dev/ubda: .*reads .*, writemostly$'
on 1 lvchange --writemostly /dev/ubda:t --raidwritemostly /dev/ubdb:t vg/data
expect 2 0
on 1 lvchange --writemostly /dev/ubdb:n vg/data
[ -z "$(get_lv 1 vg/data lv_tags)" ] || die "tags are left: $(get_lv 1 vg/data lv_tags)"

on 1 'pvchange --addtag east /dev/ubda && pvchange --addtag west /dev/ubdb'
on_all "mkdir -p ${conf%/*} && touch $conf"
on 1 "echo 'preferred_pv_tag = \"east\"' >> $conf"
on 2 "echo 'preferred_pv_tag = \"@west\"' >> $conf"
on 3 lvchange --refresh vg/data
expect 1 0
expect 2 1
expect 3 01
on 1 lvextend -L 20M vg/data
wait_sync vg/data
expect 2 1

# The DLM does not wait for cmirrord, so the module must not either.
on 2 'kill -STOP $(pgrep -ox cmirrord)'
crash_fenced 3
reads 2 0 || die "node 2 reads legs $(legs_read 2) before the failed node's dirty bits are merged"
on 2 'kill -CONT $(pgrep -ox cmirrord)'
expect 2 1

on_all "sed -i /preferred_pv_tag/d $conf"
on 1 'lvremove -y vg/data && pvchange --deltag east --deltag west /dev/ubda /dev/ubdb'
