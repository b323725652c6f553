#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After an outage, each inactive mirror is healed by one node only, and a PV that has missed a
# commit gets it as soon as it accepts writes again. A damaged copy is replaced. Healing waits for
# every current leg.
# long
# subjects: arrays metadata
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/outage.sh"
count=12

seqno_on() {
	on 1 pvck --dump metadata "/dev/mapper/$1" | awk '$1 == "seqno" { print $3; exit }'
}
pvs_agree() { [ "$(seqno_on a)" = "$(seqno_on b)" ]; }
copies_are_whole() { on 1 'for pv in a b; do pvck --dump metadata /dev/mapper/$pv || exit; done'; }
all_are_marked() { [ "$(on 1 lvs -o lv_tags vg 2>&1 | grep -c cmirror_stale)" = $count ]; }
activations() { cat "$RIG_DIR"/log/syslog-[12] | grep -c 'vg/once.*activated until' || :; }
half_is_healing() { grep 'vg/half: activated until' "$RIG_DIR"/log/syslog-[12]; }
refusals() { cat "$RIG_DIR"/log/syslog-[12] | grep -E 'rejects writes|committed again'; }

arrays_vg a b

echo '== an array fails while the healing of an unfinished copy waits for another node'
resync_compare 0
array_target b "delay /dev/ubdb $array_offset 0 /dev/ubdb $array_offset 300" 1
on 1 'lvcreate -qq -y -aey -m1 -n half -L 160M vg && cmirrorctl resync pause vg/half &&
	lvchange -an vg/half'
array_restore b 1
resync_compare 1
wait_for 60 'the plan to heal it' on 1 grep -qx vg/half /run/cmirror/healing
on 2 pkill -STOP -o -x clvmd
healing_resume 1
sleep 25	# node 1 begins after 15 s
array_fail b
on 2 pkill -CONT -o -x clvmd
sleep 15
fails half_is_healing
array_restore b
wait_for 200 'the healing' half_is_healing
on 1 lvremove -qq -y vg/half
wait_for 60 'clean metadata' metadata_is_clean

echo '== a PV rejects a commit, and would reject the next'
array_refuse_writes b
on 1 vgck --updatemetadata vg || :
fails pvs_agree
wait_for 60 'an attempt to commit again' refusals
array_restore b
wait_for 30 'the same metadata on both PVs' pvs_agree

echo '== damaged copies, of which LVM notices a text only on the first PV that it reads'
for damage in 'a header' 'b header' 'a text' 'b text'; do
	metadata_damage "${damage% *}" "${damage#* }"
	fails copies_are_whole
	[ "${damage#* }" = header ] ||
		on 2 'vgchange -qq --addtag x vg && vgchange -qq --deltag x vg'
	wait_for 30 "the repair of $damage" copies_are_whole
	wait_for 30 'the same metadata on both PVs' pvs_agree
done

echo '== healing'
on 1 "for i in \$(seq $count); do lvcreate -qq -y -m1 --nosync -L 4M -n once\$i vg || exit; done"
array_fail b
wait_for 90 'the stale marks' all_are_marked
on 1 vgchange -qq -an vg
array_restore b
wait_for 200 'the end of the healing' metadata_is_clean
wait_for 60 'the last deactivation' on_all '! ls /dev/vg 2> /dev/null'
[ "$(activations)" = $count ] || die "$(activations) activations for $count mirrors"
arrays_remove
