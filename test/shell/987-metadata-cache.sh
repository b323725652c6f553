#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Activations run no LVM command, but never use outdated metadata or devices.
# long
# subjects: commands metadata scale
# rig: single
. "$RIG_SRC/test/shell/lib/aux.sh"

# Prints whether LVM has run. Each of its commands connects to lvmlockd under its own name.
# A given command runs first. The monitor may then read the VG before the activation does.
activate() {
	on 1 lvchange -an vg/data || return
	lvm_reads > "$RIG_DIR/before"
	[ $# = 0 ] || on 1 "$@" || return
	on 1 lvchange -ay vg/data || return
	if lvm_reads | cmp -s "$RIG_DIR/before"; then echo hit; else echo miss; fi
}
lvm_reads() { on 1 'lvmlockctl --dump | grep "vgcfgbackup.*lock.vg" | tail -n 1'; }
has_mib() { [ "$(on 1 blockdev --getsize64 /dev/vg/data)" = $(($1 << 20)) ]; }

on 1 lvm.plain lvcreate -qq -an -Zn -l1 -n filler vg
mirror data 4M --mirrorlog disk
[ "$(activate)" = hit ] || die "LVM has read an unchanged VG again"
[ "$(activate touch /etc/lvm/lvm.conf)" = miss ] ||
	die "a change of LVM's configuration was not noticed"
[ "$(activate dmsetup create new-map --table '0 8 error')" = miss ] ||
	die "a new device was not noticed"
on 1 dmsetup remove --retry new-map
activate

on 1 'lvchange -an vg/data && vgcfgbackup -qq -f /tmp/small vg &&
	lvm.plain lvextend -qq -l+1 vg/data'
[ "$(activate)" = hit ] || die "a commit needs LVM"
has_mib 8

echo "other metadata with the same seqno"
on 1 lvchange -an vg/data
seqno=$(get_lv 1 vg/data vg_seqno)
on 1 "sed -i 's/seqno = .*/seqno = $((seqno - 1))/' /tmp/small &&
	vgcfgrestore -qq -f /tmp/small vg"
[ "$(get_lv 1 vg/data vg_seqno)" = "$seqno" ] || die "the seqno has changed"
activate
has_mib 4

echo "an activation waits for a command that holds the VG lock"
on 1 'lvchange -an vg/data && lvm.plain lvchange -aey vg/filler'
bg 1 prompt '{ until [ -e /tmp/answer ]; do sleep 0.2; done; echo y; } |
	lvm.plain lvremove vg/filler'
wait_for 20 "the question" grep -q 'Do you really' "$RIG_DIR/log/bg-prompt"
bg 1 activation lvchange -ay vg/data
wait_for 20 "a read by LVM" on 1 'pgrep -f "^lvm vgcfgbackup.* vg$"'
check_inactive vg/data 1
on 1 touch /tmp/answer
bg_wait prompt
bg_wait activation
has_mib 4
