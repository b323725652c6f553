#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# lvm removes a shared snapshot as lvremove does. After plain LVM has removed one, no command reuses
# its extents until every node has stopped it.
# long
# subjects: snapshots
# rig: pair
. "$RIG_SRC/test/shell/lib/aux.sh"

store=/dev/ubdb:0-1
sum() {
	on 1 'set -o pipefail
		dd if=/dev/vg/next bs=1M iflag=direct status=none | cksum'
}
has_store() { on 1 lvs -a -o seg_pe_ranges vg | has -F $store; }

# reuse COMMAND...: it creates vg/next on the store's extents, which node 2 must leave alone.
reuse() {
	local before
	on 1 "$* -y -l2 -n next vg $store"
	fails on 2 dmsetup info vg-snap-cow
	on 1 dd if=/dev/urandom of=/dev/vg/next bs=1M count=8 oflag=direct status=none
	before=$(sum)
	on 2 dd if=/dev/urandom of=/dev/vg/data bs=1M count=2 oflag=direct status=none
	[ "$(sum)" = "$before" ] || die "node 2 has written to vg/next"
	on 1 lvremove -y vg/next
}

on 1 'lvcreate -y -asy -l3 -n data vg /dev/ubda && lvcreate -m1 -l1 -n m vg /dev/ubd{a,c}'
on 2 "lvchange -asy vg/data && lvm lvcreate -s -l2 -n snap vg/data $store"

echo "lvm, its scripts and its shell"
bg 2 reader 'exec 3< /dev/vg/snap; touch /tmp/open; while [ -e /tmp/open ]; do sleep 1; done'
wait_for 10 "the reader" on 2 test -e /tmp/open
on 1 'printf "#!/sbin/lvm\nlvremove -f vg/snap\n" > /tmp/script'
for command in 'lvm lvremove -f vg/snap' 'lvm /tmp/script' '! lvm < /tmp/script' \
	'LVM_ERR_FD=7 LVM_REPORT_FD=7 lvm lvremove -f --config "log{}" vg/snap 7>&2 2>/tmp/e'; do
	check_refusal 1 'n2: .* in use' "$command"
done

echo "plain LVM on an active node"
check_refusal 1 'locked' lvm.plain lvreduce -f -l1 vg/snap
on 1 lvm.plain lvconvert --merge vg/snap || :
has_store
reuse 'lvm.plain lvremove -f vg/snap && lvm.plain lvcreate'
on 2 rm /tmp/open
bg_wait reader 10

echo "plain LVM on an inactive node, while clvmd cannot follow"
on 1 lvchange -aln vg/data
on 2 lvcreate -s -l2 -n snap vg/data $store
check_refusal 1 'locked' lvm.plain lvreduce -f -l1 vg/snap
monitor=$(on 2 'pgrep -of "worker [m]onitor"')
on 2 kill -STOP "$monitor"
on 1 /sbin/lvm lvremove -f vg/snap
check_refusal 1 'node 2 still writes' lvextend -l+1 vg/m
bg 1 plain "lvm.plain lvcreate -an -Zn -l2 -n next vg $store"
sleep 5
bg_runs plain
fails has_store
on 2 kill -CONT "$monitor"
bg_wait plain 60
fails on 2 dmsetup info vg-snap-cow
on 1 lvremove -y vg/next

echo "a merge that plain LVM schedules frees nothing"
on 2 lvcreate -s -l2 -n snap vg/data $store
on 1 lvm.plain lvconvert --merge vg/snap
check_refusal 1 'locked' lvm.plain lvchange -aey vg/data
sleep 3
has_store
reuse '/sbin/lvm lvremove -f vg/snap && lvcreate'
