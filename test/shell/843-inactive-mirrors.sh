#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# leg offline and online cover mirrors that are active elsewhere or nowhere. An inactive mirror
# heals by itself, and gives way to commands.
# long
# subjects: activation arrays
# rig: pair-arrays
. "$RIG_SRC/test/shell/lib/domains.sh"

health_has() { { on "$1" cmirrorctl health || :; } | has "$2"; }
seqno() { on 1 vgs --noheadings -o seqno vg 2> /dev/null; }
sum() { on "$1" "dd if=/dev/vg/$2 bs=1M iflag=direct status=none | md5sum"; }
is_healing() { [ -n "$(active_on "$1")" ]; }
all=(data shared own idle gone taken m7 m8)

arrays_vg a b
on 1 pvchange -qq --addtag west /dev/mapper/b
for lv in "${all[@]}"; do mirror "$lv" 4M --nosync -qq; done

echo '== the marks of eight mirrors take fewer than eight commits'
before=$(seqno)
array_fail b
on 1 "printf 'of=/dev/vg/%s ' ${all[*]} |
	xargs -P0 -n1 dd if=/dev/urandom bs=4M count=1 oflag=direct status=none"
for lv in "${all[@]}"; do mark_wait "vg/$lv"; done
(($(seqno) - before < 8)) || die "$(($(seqno) - before)) commits"
stock_skips=$(on 1 lvs --noheadings -o lv_skip_activation vg 2> /dev/null | grep -c skip)
[ "$stock_skips" = 8 ] || die "plain LVM skips $stock_skips mirrors"

echo '== inactive mirrors are named, and give way to commands'
expected=$(sum 1 idle)
on 1 lvchange -an vg/{idle,gone,taken}
for n in 1 2; do wait_for 30 "the alarm" health_has $n 'WARNING.* vg/idle: has a stale leg'; done
# The label and the metadata work, but the legs fail their tests: the activations last.
on_all "printf '%s\n' '0 2048 linear /dev/ubdb $array_offset' \
	'2048 $((array_sectors - 2048)) error' | dmsetup load b && dmsetup resume b"
healing_pause 1
for lv in gone taken; do wait_for 90 "the activation of $lv" is_healing $lv; done
is_active_on idle 2
healing_resume 1
on 1 'lvremove vg/gone < /dev/null'
on 2 lvchange -aey vg/taken
is_active_on taken 2
is_active_on idle ''

echo '== and heal'
array_restore b
wait_for 150 "clean metadata" metadata_is_clean
wait_for 30 "the deactivation" is_active_on idle ''
is_active_on taken 2
for n in 1 2; do wait_for 30 "the end of the alarm" health_has $n '^CMIRROR OK'; done
on 2 lvchange -aly vg/idle
[ "$(sum 2 idle)" = "$expected" ] || die "vg/idle has other data"
check_legs vg/idle 2
fails grep 'LV by LV' "$RIG_DIR"/log/syslog-[12]

echo '== maintenance by tag'
on 2 'lvremove -qq -y vg/taken vg/m7 vg/m8 && lvchange -an vg/idle && lvchange -aey vg/own'
on 1 lvchange -aln vg/shared
check_refusal 1 'neither' cmirrorctl leg offline @none
check_refusal 1 'vg/own: no current leg' cmirrorctl leg offline @west,/dev/mapper/a vg/own
said=$(on 1 cmirrorctl leg offline @west)
for lv in data shared own idle; do has "^vg/$lv: .* is offline" <<< "$said"; done
for lv in data shared own; do outage_nodes=2 legs_are 'current offline' vg/$lv; done
is_active_on idle ''
is_marked vg/idle
on 1 cmirrorctl leg online @west
wait_for 90 "clean metadata" metadata_is_clean
wait_for 45 "the deactivation" is_active_on idle ''
is_active_on shared 2
is_active_on own 2
on 2 lvchange -an vg/own
arrays_remove
