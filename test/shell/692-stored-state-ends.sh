#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node deletes its files of an LV or VG once no array can bring it back, and not before. That
# includes the witnesses of earlier releases, which do not name their VG.
# long
# subjects: arrays metadata
# rig: pair-arrays --script-time 1200
. "$RIG_SRC/test/shell/lib/stored.sh"

has_witnesses() { # NODE NAME...
	local name
	for name in "${@:2}"; do
		on "$1" test -s "/var/lib/cmirror/$name" -a -s "/run/cmirror/$name" ||
			die "node $1 has deleted $name"
	done
}
lacks_witness() { ! witnesses "$1" | has -x "$2"; }
deletion_wait() { wait_for 90 "the deletion of $2 on node $1" lacks_witness "$1" "$2"; }
proxy_logs_are() { [ "$(proxy_logs 1) $(proxy_logs 2)" = "$1 $1" ]; }
uuid_of() { on 1 "$1s" --noheadings -o "$1_uuid" "$2" | xargs; }

# As an earlier release has written it.
witness_age() {
	local file page
	for file in /var/lib/cmirror/"$1" /run/cmirror/"$1"; do
		for page in 1 9; do
			on 1 dd if=/dev/zero of="$file" seek=$page count=1 conv=notrunc status=none
		done
	done
}

proxy_on '1 2'
arrays_vg a b
for array in c d; do array_create $array; done
on 1 vgcreate -qq --shared other /dev/mapper/{c,d}
on 2 vgchange -qq --lock-start other
declare -A witness
for lv in vg/{kept,old,stale} other/{new,old}; do
	on 1 lvcreate -qq -m1 -L 4M -aly -n "${lv#*/}" "${lv%/*}"
	witness[$lv]=$(witness_of 1 "$lv")
done
on 1 lvcreate -qq -m1 -L 4M -n gone vg
witness[vg/gone]=$(witness_of 2 vg/gone)
gone_id=$(uuid_of lv vg/gone)
other_ids=$(uuid_of vg other; uuid_of pv /dev/mapper/c; uuid_of pv /dev/mapper/d)
on 1 'vgchange -qq -an vg other'
for lv in vg/{kept,old} other/old; do witness_age "${witness[$lv]}"; done

echo "== LVs are removed while node 2 is down, and while the arrays of another VG are away"
on_all vgchange -qq --lock-stop other
for array in c d; do array_fail $array; done
crash_fenced 2
on 1 lvremove -qq vg/old vg/gone
on 1 "touch -d '2 hours ago' /run/cmirror/text.{1,4000000}
	touch -d '100 days ago' /var/lib/cmirror/forked-old"
deletion_wait 1 "${witness[vg/gone]}"
wait_for 90 'the end of the other files' has_no_file_of 1 "$gone_id" text.4000000
has_witnesses 1 "${witness[vg/kept]}" "${witness[vg/old]}" "${witness[other/new]}" \
	"${witness[other/old]}"
on 1 rm /run/cmirror/text.1 /var/lib/cmirror/forked-old

echo "== they return, and node 2 deletes what it has"
for array in c d; do array_restore $array; done
arrays_boot 2 a b c d
proxy_on 2
on_all vgchange -qq --lock-start other
deletion_wait 2 "${witness[vg/gone]}"
deletion_wait 1 "${witness[vg/old]}"
has_witnesses 1 "${witness[vg/kept]}" "${witness[other/new]}" "${witness[other/old]}"
wait_for 30 'the proxies to forget both' proxy_logs_are 4

echo "== an LV is removed while an array that has its metadata is away"
on 1 lvchange -aly vg/stale
array_fail b
fill 1 stale newer
on 1 lvremove -qq -y vg/stale
on 1 'lvchange -aly other/new && lvremove -qq -y other/new'
deletion_wait 1 "${witness[other/new]}"
has_witnesses 1 "${witness[vg/stale]}"

echo "== that array returns, and the other VG is removed"
array_restore b
on 2 vgchange -qq --lock-stop other
on 1 vgremove -qq -y other
for lv in vg/stale other/old; do deletion_wait 1 "${witness[$lv]}"; done
# shellcheck disable=SC2086 # words
for n in 1 2; do wait_for 120 'the end of the VG' has_no_file_of $n $other_ids other; done
has_witnesses 1 "${witness[vg/kept]}"
[ "$(on 1 'ls /run/cmirror/luns/pv-* | wc -l')" = 2 ] || die 'a removed PV has a file'
wait_for 30 'the proxies to forget them' proxy_logs_are 1

echo "== vgcfgrestore brings back a mirror that was removed with a stale leg"
wait_for 60 'clean metadata' metadata_is_clean
on 1 'lvchange -aly vg/kept && vgcfgbackup -qq -f /tmp/backup vg'
outage_nodes=1 legs_wait 'current current' vg/kept
on 1 cmirrorctl leg offline /dev/mapper/a vg/kept
fill 1 kept newest
on 1 lvremove -qq -y vg/kept
wait_for 60 'a VG without a flagged PV' on 1 \
	'vgextend -qq --restoremissing vg /dev/mapper/a; lvm.plain vgck vg'
on 1 vgcfgrestore -f /tmp/backup vg 2>&1 | has 'resynchronized from its current leg'
on 2 lvchange -aly vg/kept
outage_nodes=2 legs_wait 'current current' vg/kept
holds 2 kept newest
on 2 cmirrorctl check vg/kept
