#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# A node without the module starts no mirror unless its cmirror.conf chooses dm-log-userspace. What
# runs there keeps running, and each remedy works without a restart.
# long
# subjects: activation clients module
# rig: pair --module 1
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/cluster-view.sh"

remedies='install cmirror-dkms .* or set client = "connector" in cmirror.conf'
refused() { check_refusal "$1" "mirrors need the kernel module.*$remedies" "${@:2}"; }
key_remove() { on 2 sed -i /^client/d /etc/cmirror/cmirror.conf; }
runs() { on 2 dmsetup table "vg-$1" | has -E " $2"; }

on 1 lvcreate -qq -m1 -L4M -n old vg
on 1 lvcreate -qq -m1 -an -Zn -L4M -n new vg
on 1 lvcreate -qq -an -Zn -L4M -n linear vg /dev/ubda

echo "== a running mirror outlasts the key, a restart of cmirrord and a change"
key_remove
on 2 'pkill -o -x cmirrord; while pgrep -x cmirrord > /dev/null; do sleep 0.1; done; cmirrord'
on 2 'echo kept | dd of=/dev/vg/old bs=4k conv=sync oflag=direct status=none'
wait_for 30 "the extension" on 1 lvextend -qq -l+1 vg/old
runs old 'mirror userspace'
view_wait 1 verdict 'critical module-missing'
fails on 2 cmirrorctl doctor | has 'no mirror can be activated on the node'

echo "== no other one starts"
refused 2 lvchange -aly vg/new
refused 2 lvchange -aey vg/new
check_refusal 1 "n2: .*$remedies.*-aly" lvchange -ay vg/new
refused 1 lvcreate -m1 -L4M -n third vg
on 2 lvchange -aey vg/linear
refused 2 lvconvert -y --type mirror -m1 vg/linear
on 2 'lvextend -qq -l+1 vg/linear && lvchange -asy vg/linear'
on 1 lvchange -asy vg/linear
refused 1 pvmove -n linear /dev/ubda /dev/ubdb
refused 1 lvconvert -y --type mirror -m1 vg/linear
on 1 lvchange -an vg/linear
left=$(on 1 lvs -a --noheadings -o name,segtype vg | grep -E 'third|linear[_ ].*[a-z]' |
	sort -u | xargs)
[ "$left" = 'linear linear' ] || die "the refusals have left: $left"
on 2 dmsetup ls | fails has -E 'new|third|mimage_move'
on 1 lvchange -aly vg/new
on 1 'lvcreate -qq -y -asy -L4M -n origin vg && lvcreate -qq -s -m1 -L4M -n snap vg/origin &&
	lvchange -y -an vg/origin'
refused 2 lvchange -aey vg/origin
on 1 lvs -o tags vg/snap | fails has invalid

echo "== the key takes effect at once"
conf_set 2
on 2 lvchange -aly vg/new
runs new 'mirror userspace'
view_wait 1 verdict ok

echo "== so does a module that is installed later"
on 2 lvchange -aln vg/new
key_remove
on 2 'rm /etc/modprobe.d/rig.conf && lvchange -asy vg/linear'
on 2 lvconvert -qq -y -b --type mirror -m1 vg/linear
runs linear 'mirror cmirror-'
on 2 lvchange -aly vg/new
runs new 'mirror cmirror-'
on 2 'lvchange -aln vg/old && lvchange -aly vg/old'
runs old 'mirror cmirror-'
on 2 head -c 4 /dev/vg/old | has kept
view_wait 1 verdict ok
on 2 lvchange -an vg/linear
on 1 lvremove -qq -y vg
on 2 'rmmod dm-log-cmirror && echo "blacklist dm_log_cmirror" > /etc/modprobe.d/rig.conf'
conf_set 2
