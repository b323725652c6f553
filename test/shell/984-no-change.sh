#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# With two nodes: --test, activations that change nothing, and the LV that -m0 leaves.
# long
# subjects: changes commands
# rig: pair --disks 5
. "$RIG_SRC/test/shell/lib/aux.sh"

# clvmd has lvmlockd forget the unheld locks of removed LVs, at any time.
state() { on_all 'vgs -o seqno vg; dmsetup table; lvmlockctl -i | grep "^LK LV [^u]"' | sort; }
operations() { grep -c 'activate vg/data: ready' "$RIG_DIR/log/syslog-1"; }
needs_no_operation() {
	local before
	before=$(operations)
	on 1 "$@" && [ "$(operations)" = "$before" ]
}

mirror data 8M --nosync
before=$(state)
for command in 'lvcreate -m1 -l1 vg' 'lvextend -l+1 vg/data' 'lvreduce -f -l1 vg/data' \
	'lvconvert -m+1 vg/data' 'lvconvert -m0 vg/data' 'lvrename vg/data other' \
	'lvchange -aey vg/data' 'lvchange -pr vg/data' 'lvchange -y --resync vg/data' \
	'vgchange -an vg' 'lvremove -f vg/data' 'vgreduce --removemissing -f vg' \
	'lvcreate -aey -m1 -l1 vg' 'vgremove -f vg'; do
	on 1 "$command --test"
done
[ "$(state)" = "$before" ] || die "--test has changed something"

needs_no_operation vgchange -ay vg
for command in 'lvchange -aln' 'lvm.plain lvchange -an'; do
	on 2 "$command vg/data"
	on 1 vgchange -ay vg
	check_active vg/data "1 2"
done
on 1 'cmirrorctl status "$(realpath /dev/vg/data)" && cd /dev/vg && cmirrorctl status ./data'
on 1 'lvchange -aln vg/data && vgchange -an vg'
on_all test ! -e /dev/vg/data
needs_no_operation vgchange -an vg

echo "a former mirror stays active where it is open"
on 1 'lvchange -ay vg/data && lvconvert -m0 vg/data && lvremove --test -f vg/data'
on 2 'mkfs.ext4 -q /dev/vg/data && mount /dev/vg/data /mnt'
check_refusal 1 'n2: .*in use' lvremove -f vg/data
on_all test -e /dev/vg/data
on 1 'lvchange -an vg/data && test ! -e /dev/vg/data'
on 2 umount /mnt
on 1 lvchange -an vg/data
on_all test ! -e /dev/vg/data

echo "once activated by plain LVM, it is an ordinary shared LV"
on 1 'lvremove vg/data && lvcreate -y -m1 -l1 --nosync -n data vg && lvconvert -m0 vg/data'
on 2 'lvchange -aln vg/data && lvchange -asy vg/data'
on 1 lvchange -an vg/data
on 2 test -e /dev/vg/data

on 2 'lvconvert -i1 -m1 vg/data && lvchange -ay vg/data && lvconvert -m0 vg/data'
on 2 lvremove -f vg/data
check_gone vg/data
