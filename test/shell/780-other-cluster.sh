#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Two clones of one machine are each a cluster of their own. Neither activates a mirror that the
# other runs, but one takes over when the other is dead. A node's own crash costs no wait.
# long
# subjects: activation cluster
# rig: bare --nodes 2 --disks 3 --size 64M --script-time 900
. "$RIG_SRC/test/shell/lib/words.sh"
refusal='is active in another cluster, on its node 1'

alone_up() {
	on "$1" "echo 0123456789abcdef0123456789abcdef > /etc/machine-id
		sed -i '/expected_votes/d; /^nodelist/,\$d' /etc/corosync/corosync.conf
		printf 'nodelist {\nnode {\nnodeid: 1\nring0_addr: 127.0.0.1\n}\n}\n' \
			>> /etc/corosync/corosync.conf
		/host/rig/node/up 1"
}
waits() { grep -c 'to see whether it still runs' "$RIG_DIR/log/syslog-$1" || :; }

for n in 1 2; do alone_up $n; done
on 1 vgcreate -qq --shared vg /dev/ubda /dev/ubdb
for lv in data more; do mirror $lv 4M -qq; done
word_fill data old 4
wait_sync vg/data

echo "== the second activation is refused"
on 2 vgchange --lock-start vg
check_refusal 2 "vg/data $refusal" lvchange -ay vg/data
check_refusal 2 "vg/data $refusal" lvchange -aey vg/data
check_inactive vg/data 2
word_fill data new 4

echo "== also on disks whose label fills the first sector"
on_all 'losetup --direct-io=on --sector-size 4096 --sizelimit 32M /dev/loop1 /dev/ubdc
	losetup --direct-io=on --sector-size 4096 --offset 32M /dev/loop2 /dev/ubdc
	sed -i "/^devices/a global_filter = [ \"r|ubdc|\" ]" /etc/lvm/lvm.conf'
on 1 'vgcreate -qq --shared big /dev/loop1 /dev/loop2 && lvcreate -qq -y -m1 -L4M -n data big'
on 2 vgchange --lock-start big
check_refusal 2 "big/data $refusal" lvchange -ay big/data
on 2 vgchange --lock-stop big
on 1 'vgck big && vgremove -qq -y big'

echo "== a mirror that the other has deactivated starts at once"
before=$(waits 2)
on 1 vgchange -qq -an vg
on 2 vgchange -qq -ay vg
[ "$(waits 2)" = "$before" ] || die "node 2 has waited for a clean log"
check_refusal 1 "vg/more $refusal" lvchange -ay vg/more

echo "== the mirrors of a dead machine start after one wait"
crash 2
before=$(waits 1)
for lv in data more; do on 1 lvchange -ay vg/$lv; done
[ "$(waits 1)" = $((before + 1)) ] || die "node 1 has waited $(($(waits 1) - before)) times"
word_check vg/data new 4 1
for lv in data more; do wait_sync vg/$lv; done

echo "== and after the node's own crash, without one"
crash 1
before=$(waits 1)
start 1
alone_up 1
on 1 'vgchange --lock-start vg && vgchange -ay vg'
[ "$(waits 1)" -le "$before" ] || die "node 1 has waited for itself"
word_check vg/data new 4 1
wait_sync vg/data
check_legs vg/data
