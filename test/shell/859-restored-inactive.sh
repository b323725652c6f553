#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A LUN is restored while its LVs are inactive, and no node sees it fail. No LV serves old data, no
# snapshot changes, and the mirrors heal.
# long
# subjects: identity snapshots
# rig: pair-small
. "$RIG_SRC/test/shell/lib/restore.sh"

seqno() { get_lv 1 vg/data vg_seqno; }
is_invalid() { [[ $(get_lv 1 "vg/$1" lv_tags) == *cmirror_invalid* ]]; }
snapshot_word() { on 1 "dd if=/dev/vg/$1 bs=4k count=1 iflag=direct status=none" | tr -d '\0'; }

spare=d checkpoint='/var/lib/cmirror/checkpoint-*'
arrays_vg a b c
on 1 lvcreate -qq -y -m1 -L8M -n data vg /dev/mapper/{a,b}
wait_sync vg/data
word_put 1 data 0 old
before=$(seqno)
on 1 'lvchange -an vg/data && lvchange -asy vg/data'
[ "$(seqno)" = "$before" ] || die "a checkpoint for a mirror with a log copy on each PV"
on 1 lvextend -qq -L+8M vg/data /dev/mapper/{c,b}
on 1 lvcreate -qq -y -m1 -L8M --mirrorlog disk -n single vg /dev/mapper/{c,b}
wait_sync vg/data
wait_sync vg/single

echo '== a LUN without a log copy, and an activation right after the start of the locks'
snapshot_take c
word_put 2 data 12 new
word_put 2 single 4 new
before=$(seqno)
on 1 vgchange -qq -an vg
(($(seqno) <= before + 4)) || die "more than one checkpoint for each node"
on_all vgchange -qq --lock-stop vg
snapshot_restore c
on_all vgchange -qq --lock-start vg
on 1 vgchange -qq -asy vg
word_check data 12 new
word_check single 4 new
wait_for 60 "clean metadata" metadata_is_clean

echo '== a commit comes first, and overwrites the old metadata'
snapshot_take c
word_put 1 single 4 newer
on 1 lvchange -an vg/single vg/data
snapshot_restore c
on 2 lvrename -qq vg/single vg/renamed
on 1 lvchange -asy vg/renamed
word_check renamed 4 newer
on 1 lvremove -qq -y vg/renamed

echo '== the old leg is no source, and does not start alone'
on 1 lvchange -asy vg/data
word_check data 12 new
wait_for 60 "clean metadata" metadata_is_clean
snapshot_take c
word_put 1 data 12 newest
on 1 lvchange -an vg/data
snapshot_restore c
check_refusal 1 'stale|current' lvchange -y --resync vg/data
array_fail b
check_refusal 1 'stale' lvchange -asy vg/data
array_restore b
on 1 lvchange -asy vg/data
word_check data 12 newest
wait_for 60 "clean metadata" metadata_is_clean
on 1 lvremove -qq -y vg/data

echo '== snapshot stores'
for lv in data idle; do
	on 1 lvcreate -qq -y -m1 -L8M -n $lv vg /dev/mapper/{a,b}
	wait_sync vg/$lv
	word_put 1 $lv 0 old
	on 1 "lvchange -an vg/$lv && lvchange -aey vg/$lv"
	on 1 lvcreate -qq -s -m0 -L4M -n ${lv}_a vg/$lv /dev/mapper/a
done
on 1 lvcreate -qq -s -m0 -L4M -n data_b vg/data /dev/mapper/b
word_put 1 idle 0 new
on 1 lvchange -an vg/idle
snapshot_take a
word_put 1 data 0 new
on 1 lvchange -an vg/data
snapshot_restore a
wait_for 60 "the invalid snapshot" is_invalid data_a
mark_wait
on 1 lvchange -aey vg/data vg/idle
[ "$(snapshot_word data_a 2> /dev/null || :)" = '' ] || die "vg/data_a can still be read"
[ "$(snapshot_word data_b)" = old ] || die "vg/data_b was on another array"
[ "$(snapshot_word idle_a)" = old ] || die "vg/idle_a had lost no write"
on 1 lvremove -qq -y vg/{data_a,data_b,idle_a,idle}
on 1 'lvchange -an vg/data && lvchange -asy vg/data'
word_check data 0 new
wait_for 60 "clean metadata" metadata_is_clean

echo '== a restored store is not merged'
on 1 lvcreate -qq -y -aey -m1 -L8M -n merged vg /dev/mapper/{a,b}
wait_sync vg/merged
for mib in 0 1; do word_put 1 merged $mib old; done
on 1 lvcreate -qq -s -L4M -n store --addtag cmirror_exempt vg/merged /dev/mapper/c
word_put 1 merged 0 new
snapshot_take c
word_put 1 merged 1 new
on 1 'lvchange -an vg/merged && lvconvert -qq --merge --force vg/store'
snapshot_restore c
check_refusal 1 'lvremove vg/store' lvchange -aey vg/merged
on 1 'lvremove -qq -y vg/store && lvchange -asy vg/merged'
for mib in 0 1; do word_check merged $mib new; done
on 1 lvremove -qq -y vg/merged
wait_for 60 "clean metadata" metadata_is_clean

echo '== both legs go back, to different moments, and another node starts them'
on 1 lvchange -an vg/data
on 1 lvcreate -qq -y -m1 -L8M --mirrorlog disk -n both vg /dev/mapper/{a,b,c}
wait_sync vg/both
word_put 1 both 0 for-a
snapshot_take a
word_put 1 both 0 for-b
spare=e snapshot_take b
word_put 1 both 0 new
before=$(on 1 "cat $checkpoint")
vg_lock_hold 2 8
clvmd_ask 1 'deactivate vg=vg lv=both scope=local'	# lvchange would wait for the lock itself
[ "$(on 1 "cat $checkpoint")" != "$before" ] || die "a slow command has canceled the checkpoint"
bg_wait vg-lock
on 1 'lvchange -an vg/both && lvchange -qq --addtag stopped vg/both'
on_all vgchange -qq --lock-stop vg
[ "$(on 1 "cat $checkpoint")" = "$(on 2 "cat $checkpoint")" ] || die "node 2 lacks the checkpoint"
on 2 "rm $checkpoint"	# as if it had been down
snapshot_restore a
spare=e snapshot_restore b
checkpoint_delay 1 8
on 2 'vgchange -qq --lock-start vg && lvchange -aly vg/both'
bg_wait lease
on 1 'vgchange -qq --lock-start vg && vgchange -qq -asy vg'
word_check both 0 for-a
on 1 lvremove -qq -y vg/both
wait_for 60 "clean metadata" metadata_is_clean

echo '== an inactive mirror heals by itself'
snapshot_take a
word_put 2 data 4 last
on 1 lvchange -an vg/data
snapshot_restore a
mark_wait
wait_for 120 "clean metadata" metadata_is_clean
on 1 lvchange -asy vg/data
word_check data 4 last
arrays_remove
