#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# No command forks the metadata, whether the storage link splits or the arrays fail in turn.
# long
# subjects: arrays metadata
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

seqno() { on "$1" vgs --noheadings -o vg_seqno vg 2> /dev/null; }
# Without those that clvmd adds and removes while a PV is missing.
tags() {
	on 1 vgs --noheadings -o vg_tags vg 2> /dev/null | xargs |
		sed 's/cmirror_missing_[^,]*,//g'
}
write='dd if=/host/data bs=1M oflag=direct conv=nocreat,fsync status=none'

arrays_vg a b
array_restore c
on 1 'pvcreate -qq /dev/mapper/c && lvcreate -qq -an -Zn -L 4M -n idle vg'
on 1 lvchange -qq --addtag cmirror_legs_wanted_2 vg/idle
head -c 4M /dev/urandom > "$RIG_DIR/data"
for n in 1 2; do
	mirror m$n 4M
	wait_sync vg/m$n
	on $n lvchange -aey vg/m$n
done

echo "== each site has one mirror, and sees only its own array"
on 1 dmsetup suspend --noflush --nolockfs b
on 2 dmsetup suspend --noflush --nolockfs a
array_fail b 1
on 1 "$write of=/dev/vg/m1"
array_fail a 2
check_refusal 1 'storage of vg is split' lvconvert -f --repair vg/m1
check_refusal 2 'not recorded as failed' lvconvert -f --repair vg/m2
check_refusal 2 'storage of vg is split' vgchange --addtag t vg
bg 2 held "$write of=/dev/vg/m2"	# the first site has won
for command in 'lvchange --addtag t vg/idle' 'lvchange --addtag t vg/m1' 'vgchange --addtag t' \
	'lvremove -y -S lv_name=idle' 'vgreduce --removemissing vg' 'vgck --updatemetadata vg' \
	'vgextend vg /dev/mapper/c' 'cmirrorctl dismiss vg/idle' \
	'cmirrorctl force-metadata --yes vg /dev/mapper/a'; do
	check_refusal 1 'storage of vg is split' "$command"
done
on 1 'lvchange -aey vg/idle && lvchange --monitor y vg/idle && lvchange -an vg/idle'
on 2 'pkill -x clvmd; while pgrep -x clvmd; do sleep 0.2; done'
check_refusal 1 'n2 does not say' vgchange --addtag t vg
check_refusal 2 'clvmd is not running' vgchange --addtag t vg
on 2 'clvmd && clvmd --await-quorum'
bg_runs held
array_restore b 1
array_restore a 2
bg_wait held 60
on 1 cmirrorctl dismiss vg/idle
for n in 1 2; do
	outage_nodes=$n legs_wait 'current current' vg/m$n
done
wait_for 90 "clean metadata" metadata_is_clean
for n in 1 2; do
	on $n lvchange -asy vg/m$n
	on_all "dd if=/dev/vg/m$n bs=1M iflag=direct status=none | cmp - /host/data"
	check_legs vg/m$n
done
on 1 lvremove -y vg

echo "== a node with a broken path commits where all nodes see it"
array_fail b 1
on 1 vgchange --addtag first vg

echo "== the arrays fail in turn, and all nodes restart"
arrays_power_cycle b
before=$(seqno 2)
check_refusal 2 'has seen newer metadata' vgchange --addtag second vg
[ "$(seqno 2)" = "$before" ]
array_restore a
check_refusal 2 'has seen newer metadata' vgchange --devices /dev/mapper/b --addtag second vg
on 2 vgchange --addtag second vg
[ "$(tags)" = first,second ]

echo "== the array with the newer metadata is given up"
array_fail b
on 1 vgchange --addtag lost vg
array_fail a
array_restore b
check_refusal 1 'has seen newer metadata' vgreduce --removemissing vg
on 2 cmirrorctl force-metadata --yes vg /dev/mapper/b
on 1 vgchange --addtag third vg
[ "$(tags)" = first,second,third ]
array_restore a
check_refusal 1 'has forked' vgchange --addtag t vg
on 1 cmirrorctl force-metadata --yes vg /dev/mapper/b
[ "$(tags)" = first,second,third ]
on 1 vgck --updatemetadata vg
wait_for 10 "the end of the lock proxy" on_all '! ls /run/cmirror/lock-proxy.*'
arrays_remove
