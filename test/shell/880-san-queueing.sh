#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An array with several LUNs dies while multipath queues forever. no_path_timeout frees LVM commands
# and repairs, whatever a LUN holds, but spares swap and what LVM does not scan. The doctor warns if
# nothing limits the queueing.
# long
# subjects: arrays san
# rig: pair-arrays --san 2 --token 20000 --script-time 900 --disks 0
. "$RIG_SRC/test/shell/lib/outage.sh"

doctor_says() {
	local said
	said=$(on 1 cmirrorctl doctor | grep ' queueing ') || :
	has -E "$1" <<< "$said" || check_say "the doctor: $said"
}
no_path_retry() {
	on 1 "sed -i 's/no_path_retry.*/no_path_retry $1/' /etc/multipath.conf
		multipathd reconfigure"
}

# b2 holds a log. b3 is a spare PV. b4 is no PV: it is swap on node 1, and filtered on node 2.
san_luns_add b 2 3 4
arrays_vg a b b2 b3
on 1 lvcreate -qq -m1 -L 16M -n data vg /dev/mapper/{a,b}
on 1 lvcreate -qq -m1 --mirrorlog core -L 4M -n core vg /dev/mapper/{b,a}
on 1 lvcreate -qq -m1 --mirrorlog disk -L 4M -n single vg /dev/mapper/{a,b,b2}
on 1 'mkswap -q /dev/mapper/b4 1024 && swapon /dev/mapper/b4'
on 2 "echo 'devices { global_filter = [ \"r|/b4|\" ] }' > /etc/lvm/lvmlocal.conf"

echo "== the doctor"
doctor_says '^ok'
on 1 cp /etc/cmirror/cmirror.conf /tmp
conf_set 1
doctor_says '^warning .* without a limit on (((a|b|b2|b3)[,:]) ){4}a failed'
no_path_retry 12
wait_for 60 "a limit in multipathd" doctor_says '^ok'
queues a
no_path_retry queue
wait_for 60 "no limit in multipathd" doctor_says '^warning'
on 1 mv /tmp/cmirror.conf /etc/cmirror

echo "== array b dies"
for lv in data core single; do wait_sync vg/$lv; done
load_start
san_kill b
san_paths_wait b4 0
load_continues
wait_for 60 "errors on the spare PV" on_all 'sleep 1; ! dmsetup table b3 | grep queue_if'
sleep 15
queues b4
on 1 swapoff /dev/mapper/b4
for n in 1 2; do finishes $n lvs vg; done
legs_wait 'current failed'
mark_wait
write='dd if=/dev/zero bs=4k count=1 oflag=direct status=none'
finishes 2 "$write of=/dev/vg/single"	# after an automatic repair
finishes 2 "$write of=/dev/vg/core"
! grep 'queues I/O again' "$RIG_DIR"/log/syslog-* || die "a dead map queued during a repair"
queues b4 2

echo "== it returns"
san_start b
for map in b b2 b3 b4; do wait_for 90 "queueing on $map" queues $map; done
load_stop
on_all lvchange -aln vg/core vg/single
on 1 lvremove -y vg/core vg/single
healed_check
arrays_remove
