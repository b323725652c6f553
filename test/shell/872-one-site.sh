#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# When the storage link splits, all mirrors keep the preferred site, although the other site writes
# first. That includes a mirror that is active only there. The preferred site can still fail.
# long
# subjects: arrays cluster
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"

write() { echo "dd if=/dev/urandom of=/dev/vg/$1 bs=4k count=1 oflag=direct status=none"; }
knows_preference() {
	[ "$(on "$1" cmirrorctl dump | grep -c '^preferred_domain=[1-9]')" = "$2" ]
}
is_cut_off() { [ "$(on 1 cmirrorctl status --json "vg/$1" | jq .mirrors[0].cut_off_node)" = 1 ]; }
all_heal() {
	legs_wait 'current current' vg/data
	legs_wait 'current current' vg/more
	outage_nodes=1 legs_wait 'current current' vg/own
}

arrays_vg a b c d
on 1 'pvchange -qq --addtag east /dev/mapper/[ac] && pvchange -qq --addtag west /dev/mapper/[bd]'
on 1 lvcreate -qq -m1 -L 4M -n data vg /dev/mapper/{a,b}
on 1 lvcreate -qq -m1 -L 4M -n more vg /dev/mapper/{c,d}
on 1 lvcreate -qq -m1 -L 4M -n own -aey vg /dev/mapper/{a,d}
on 1 vgchange -qq --addtag cmirror_domain=east --addtag cmirror_prefer=west vg
wait_for 30 "the preference on node 1" knows_preference 1 3
wait_for 30 "the preference on node 2" knows_preference 2 2
all_heal

echo "== node 1 is in the east, and node 2 in the west"
on 2 dmsetup suspend --noflush --nolockfs a c
on 1 dmsetup suspend --noflush --nolockfs b d
for array in b d; do array_fail $array 1; done
for lv in data more own; do bg 1 $lv "$(write $lv)"; done
for lv in data more own; do wait_for 30 "node 1 to hold vg/$lv" is_cut_off $lv; done
for array in a c; do array_fail $array 2; done
for lv in data more; do
	bg 2 west "$(write $lv) seek=1"
	bg_wait west 30
	legs_are 'failed current' vg/$lv
done
outage_nodes=1 legs_are 'current current' vg/own
for array in a b c d; do array_restore $array; done
for lv in data more own; do bg_wait $lv 60; done
all_heal

echo "== the preferred site's arrays fail"
for array in b d; do array_fail $array; done
bg 1 east "$(write data) && $(write more) && $(write own)"
bg_wait east 10
on 2 cmirrorctl status vg/data | has 'failed since .* .no-path.,'
for array in b d; do array_restore $array; done
all_heal
for lv in data more own; do on 1 cmirrorctl check vg/$lv; done
arrays_remove
