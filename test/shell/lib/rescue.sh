# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# One node with the arrays a, b and c, which becomes a machine without a cluster. Sourced first.
. "$RIG_SRC/test/shell/lib/stores.sh"

pv=/dev/mapper

mirror_fill() { # mirror_fill LV [OPTION...]
	on 1 lvcreate -y -m1 -L 4M -n "$@" vg $pv/a $pv/b
	word_fill "$1" old 4
	wait_sync "vg/$1"
}
fresh_machine() {
	crash 1
	start 1
	for array; do array_restore "$array"; done
	on 1 "rm -rf /var/lib/cmirror/*; sed -i '/^\s*use_lvmlockd/s/1/0/' /etc/lvm/lvm.conf"
}

# Of vg/moved, and of vg/undo into vg/merged.
move_and_merge_begin() {
	on 1 'seq 0 7 1023 | shuf | perl -e "open F, q(+</dev/vg/merged);
		for (<STDIN>) { sysseek F, \$_ * 4096, 0; syswrite F, q(x) x 4096; F->sync }"'
	on 1 "cmirrorctl resync pause vg/moved && pvmove -b -n moved $pv/a $pv/c"
	array_target b "delay /dev/ubdb $array_offset 50"
	on 1 lvconvert --merge -b vg/undo
	sleep 2
	is_merging merged || die "the merge has ended"
}
