#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Activations in a large VG share one read by LVM, but never use outdated metadata.
# long
# rig: --nodes 1 --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"
cache=/run/cmirror/metadata/vg

# activate AGE_S: prints whether the cache was used. A negative age allows for a slow node.
activate() {
	on 1 "lvchange -an vg/data && ln -f $cache $cache.before && touch -d '$1 sec ago' $cache &&
		lvchange -ay vg/data &&
		if [ $cache -ef $cache.before ]; then echo hit; else echo miss; fi"
}
has_mib() { [ "$(on 1 blockdev --getsize64 /dev/vg/data)" = $(($1 << 20)) ]; }

# Tags make the metadata as large as many mirrors would.
on 1 "lvm.plain lvcreate -qq -an -Zn -l1 -n filler $(printf -- '--addtag %0500d ' {1..70}) vg"
mirror data 4M --mirrorlog disk
[ "$(activate -4)" = hit ] || die "LVM has read an unchanged VG again"
[ "$(activate 6)" = miss ] || die "an old entry was used"
on 1 "dd if=/dev/zero of=$cache bs=8 seek=2 count=1 conv=notrunc status=none" # its creation time
[ "$(activate -4)" = miss ] || die "an entry in constant use does not expire"

on 1 'lvchange -an vg/data && vgcfgbackup -qq -f /tmp/small vg &&
	lvm.plain lvextend -qq -l+1 vg/data'
[ "$(activate -4)" = miss ] || die "a commit was not noticed"
has_mib 8

echo "other metadata with the same seqno"
seqno=$(get_lv 1 vg/data vg_seqno)
on 1 "lvchange -an vg/data && sed -i 's/seqno = .*/seqno = $((seqno - 1))/' /tmp/small &&
	vgcfgrestore -qq -f /tmp/small vg"
[ "$(get_lv 1 vg/data vg_seqno)" = "$seqno" ] || die "the seqno has changed"
[ "$(activate -4)" = miss ] || die "vgcfgrestore was not noticed"
has_mib 4

echo "an activation waits for a command that holds the VG lock"
on 1 'lvchange -an vg/data && lvm.plain lvchange -aey vg/filler'
bg 1 prompt '{ until [ -e /tmp/answer ]; do sleep 0.2; done; echo y; } |
	lvm.plain lvremove vg/filler'
wait_for 20 "the question" grep -q 'Do you really' "$RIG_DIR/log/bg-prompt"
bg 1 activation "touch -d '4 sec' $cache && lvchange -ay vg/data"
wait_for 20 "a read by LVM" on 1 'pgrep -f "^lvm vgcfgbackup.* vg$"'
check_inactive vg/data 1
on 1 touch /tmp/answer
bg_wait prompt
bg_wait activation
has_mib 4
