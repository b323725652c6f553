#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Changes of inactive mirrors follow the rules of active ones, and clvmd finishes what was begun.
# long
# breaks its node
# subjects: activation changes commands snapshots
# rig: trio-arrays --nodes 2 --disks 3 --size 96M --script-time 1800
. "$RIG_SRC/test/shell/lib/words.sh"

pv=/dev/mapper
create() { on 1 lvcreate -qq -y -m1 -aly -n "$1" -L "$2" vg $pv/{a,b}; }
is_healthy() { on 1 cmirrorctl health --cluster; }
heal_wait() { wait_for 120 'good health' is_healthy; }

arrays_vg a b
lun_add c

echo "== a mirror that shrinks and grows gets equal legs"
create m 16M
wait_sync vg/m
on 1 "lvchange -an vg/m && lvreduce -qq -f -L8M vg/m && lvcreate -qq -y -L8M -n other vg $pv/b"
word_fill other foe 8
on 1 'lvremove -qq -y vg/other && lvextend -qq -L16M vg/m && lvchange -aly vg/m'
wait_sync vg/m
check_legs vg/m

echo "== an idle node changes it, and stays idle"
on 2 'lvextend -qq -L20M vg/m && lvrename -qq vg m n && lvrename -qq vg n m'
same "$(on 1 blockdev --getsize64 /dev/vg/m)" $((20 << 20)) 'the size'
check_inactive vg/m 2
wait_sync vg/m

echo "== a failed lookup leaves nothing to plain LVM"
on 1 lvchange -an vg/m
fails on 1 lvchange -aey --config 'report/lvs_sort="none"' -S lv_name=m
check_inactive vg/m 1
on 1 lvchange -aey -S "vg_name=\"vg\" && lv_name=~'^m\$'"
on 1 cmirrorctl status | has '^vg/m '

echo "== only a merge that has not begun can be canceled"
word_fill m old 8
on 1 lvcreate -qq -s -m0 -L12M -n s vg/m $pv/c
on 1 lvcreate -qq -s -m0 -L12M -n canceled vg/m $pv/c
scatter m	# the merge then needs too many commits to end during the activation
word_fill m new 8
on 1 'udevadm settle; lvchange -an vg/m && lvconvert -qq --merge vg/canceled'
on 2 lvremove -qq -y vg/canceled
on 1 lvchange -aey vg/m
word_check vg/m new 8
on 1 'udevadm settle; lvchange -an vg/m && lvconvert -qq --merge vg/s'
array_slow c 2000
on 1 'lvchange -aey vg/m && udevadm settle && lvchange -an vg/m'
array_restore c
check_refusal 2 merge lvremove -y vg/s
check_refusal 2 merge lvconvert -y -m0 vg/m
on 1 lvchange -aey vg/m
wait_for 60 'the merge' is_merged m
word_check vg/m old 8

echo "== a killed lvcreate goes, and an interrupted --resync stays"
on 1 'udevadm settle; lvchange -an vg/m && lvm.plain lvchange -qq --addtag cmirror_new vg/m'
array_slow c 3000
on 1 "setsid lvcreate -qq -y -m1 -L8M -n killed vg $pv/a $pv/c & pid=\$!
	until lvm.plain lvs --nolocking vg/killed &> /dev/null; do kill -0 \$pid || exit; done
	kill -9 -\$pid"
array_restore c
wait_for 60 'the removal' check_gone vg/killed
fails is_healthy
on 1 'lvchange -qq -y --resync vg/m && lvchange -aly vg/m'
word_check vg/m old 8
lvs_remove

echo "== the first copy of a stopped mirror ends"
on 1 "dd if=/dev/urandom of=$pv/c bs=1M seek=1 count=64 oflag=direct status=none"
array_slow c 1000
on 1 "lvcreate -qq -y -m1 -aly -L64M -n m vg $pv/a $pv/c && lvchange -an vg/m"
array_restore c
fails is_healthy
heal_wait
wait_for 60 'the end of the temporary activation' no_devices
lvs_remove

echo "== a conversion ends its own activation, but not a user's"
on 1 'lvcreate -qq -an -Zn -L4M -n m vg && lvconvert -qq -y --type mirror -m1 vg/m'
check_inactive vg/m 1
on 1 'lvcreate -qq -an -Zn -L4M -n used vg
	lvconvert -qq -y --type mirror -m1 vg/used &
	until [ -e /dev/mapper/clvmd:vg-used ]; do sleep 0.05; done
	lvchange -asy vg/used && wait $! && test -b /dev/vg/used'
lvs_remove

echo "== legs on one PV are reported; a change needs no clvmd on idle nodes"
on 1 lvcreate -y -m1 --alloc anywhere -an --nosync -L4M -n m vg $pv/a 2>&1 | has 'every leg'
wait_for 60 'the warning' on 1 'cmirrorctl health --cluster | grep "every leg"'
# shellcheck disable=SC2016 # expanded in the node
on 2 'kill $(pgrep -x clvmd); while pgrep -x clvmd; do sleep 0.5; done'
on 1 lvextend -qq -L8M vg/m
cluster_up
lvs_remove

echo "== a removal during an outage can be undone"
create m 8M
wait_sync vg/m
array_fail a
word_fill m out 8
wait_for 60 'the stale mark' has_tag cmirror_stale
on 1 'vgcfgbackup -qq -f /tmp/before vg && lvremove -qq -y vg/m'
array_restore a
wait_for 60 'clean metadata' check_stock vg
on 1 'vgcfgrestore -y -f /tmp/before vg && lvchange -aly vg/m'
word_check vg/m out 8
heal_wait

echo "== stores are discarded, and an absent array when it returns"
on_all "echo 'devices { issue_discards = 1 }' >> /etc/lvm/lvmlocal.conf"
word_fill m key 8
on 1 lvcreate -qq -s -m0 -L12M -n s vg/m $pv/c
word_fill m own 8
word_check mapper/c key 8
on 1 lvremove -qq -y vg/s
word_check mapper/c key 0
on 1 lvcreate -qq -y -L4M -n linear vg $pv/a
word_fill linear own 4
array_fail a
on 1 'lvremove -qq -y vg/m && lvremove -qq -y vg/linear'
has_tag cmirror_discard_
array_restore a
wait_for 90 'the discards' lacks_tag cmirror_discard_
word_check mapper/a own 0
wait_for 60 'clean metadata' check_stock vg

echo "== a late discard spares extents in use"
create m 8M
word_fill m use 8
uuid=$(on 1 pvs --noheadings -o pv_uuid $pv/a | xargs)
on 1 lvm.plain vgchange -qq --addtag "cmirror_discard_$uuid:0+20" vg
wait_for 90 'the discards' lacks_tag cmirror_discard_
word_check mapper/a use 8

echo "== a lost store does not take its origin along, whatever LVM scans"
wait_sync vg/m
on 1 lvcreate -qq -s -m0 -L4M -n s vg/m $pv/b
on 1 "echo 'devices { scan = [ \"/dev/mapper\" ] }' > /etc/lvm/lvmlocal.conf"
array_fail b
word_fill m end 8
wait_for 60 'the stale mark' has_tag cmirror_stale
on 1 'lvchange -an vg/m && vgreduce --removemissing --force vg && lvchange -ay vg/m'
word_check vg/m end 8
lvs_remove
arrays_remove
