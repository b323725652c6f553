#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Near the limit of mirrors, snapshots are created whole or refused before anything changes.
# long
# subjects: scale snapshots
# rig: single-arrays --mem 3G --token 30000 --script-time 1800
. "$RIG_SRC/test/shell/lib/stores.sh"
. "$RIG_SRC/test/shell/lib/many-mirrors.sh"

maximum=1024

arrays_vg a b
on 1 vgchange -qq -s 1M vg
for lv in one two; do
	on 1 lvcreate -qq -y -m1 -L2M -n $lv vg
	word_fill $lv old 2
done

echo "== room for one more"
on 1 "dmsetup create --concise 'void0,,,,0 128 zero;void1,,,,0 128 zero'"
legs=$(on 1 dmsetup info -c --noheadings -o devno void0 void1 | sed 's/$/ 0/' | xargs)
udev_stop
# These are tables of moves, which start without a question to clvmd.
on 1 "for i in {1..$((maximum - 3))}; do
		echo other\$i,,,,0 128 cmirror cmirror-core 7 other\$i 128 nosync \
			gen=2 images=2 'ids=a\,ffffffff' 'logs=-\,-' 2 $legs 1 handle_errors
	done | paste -sd ';' | xargs -d '\\n' dmsetup create --concise"
udev_start
refusal_keeps lv_layout 'so 2 more do not fit.*-m0' lvcreate -s -L3M -n set vg/one vg/two
on 1 lvchange -an vg/two
on 1 lvcreate -qq -s -L3M -n snap vg/one
refusal_keeps lv_layout "[(]-m0.*$maximum mirrors are active" lvcreate -s -L3M -n late vg/two

echo "== room for the set"
on 1 'lvremove -qq -y vg/snap && dmsetup remove other1 && lvchange -ay vg/two'
on 1 lvcreate -qq -s -L3M -n set vg/one vg/two
for lv in one two; do
	word_fill $lv new 2
	word_check vg/${lv}_set old 2
done
udev_stop
on 1 "dmsetup remove -S 'name =~ ^other' && dmsetup remove void0 void1"
udev_start
on 1 lvremove -qq -y @cmirror_set=vg/set
arrays_remove
