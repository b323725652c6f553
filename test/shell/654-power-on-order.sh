#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# After a power cut, the name server and the arrays come up one by one, long after the nodes.
# Lockspaces, mirrors and mounts start by themselves, except those that were stopped or are taken.
# long
# subjects: activation arrays systemd
# rig: pair-arrays --systemd --script-time 900
. "$RIG_SRC/test/shell/lib/arrays.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

has_lockspace() { on "$1" test -d "/sys/kernel/dlm/lvm_$2"; }
runs() { on "$1" test -e "/dev/vg/$2"; }
has_said() { journal "$1" | has -F "$2"; }
is_complete() { on "$1" '[ -z "$(ls /run/cmirror/autostart)" ]'; }

arrays_vg a b
array_create c
on 1 vgcreate -qq --shared two /dev/mapper/c
on_all vgchange -qq --lock-start two
for lv in data stopped unused taken manual; do
	on 1 lvcreate -qq -y -m1 --nosync -L 4M -n $lv vg
done
on 1 'lvchange -qq --setautoactivation n vg/manual && mkfs.ext4 -q /dev/vg/data'
for n in 1 2; do wait_for 30 'the list of VGs' on $n grep -q two /var/lib/cmirror/shared-vgs; done
on 2 "sed -i 's/addr: ${RIG_NET}1\$/addr: first.invalid/' /etc/corosync/corosync.conf"
on_all "echo 'activation { activation_mode = \"complete\" }' >> /etc/lvm/lvmlocal.conf"
drop_in=/etc/systemd/system/lvmlocks.service.d/fails-at-boot.conf
on 2 "mkdir -p ${drop_in%/*} && printf '[Service]\nExecStartPre=test -e /run/works\n' > $drop_in"
shut_down 1 2

echo '== the name server is late'
for n in 1 2; do journal_from[n]=$(wc -l < "$RIG_DIR/log/syslog-$n"); node_boot $n; done
for n in 1 2; do node_wait $n; done
wait_for 60 'the wait for the name' has_said 2 'until the name first.invalid can be resolved'
on 2 "echo '${RIG_NET}1 first.invalid' >> /etc/hosts"
units_active 1 lvmlocks cmirror-active
units_active 2 cmirror-active
on 2 'systemctl is-failed lvmlocks && touch /run/works'
# The rig empties fstab at each boot.
on 2 'mkdir /srv/data /srv/not && cat > /etc/fstab << END && systemctl daemon-reload
/dev/vg/data /srv/data ext4 _netdev,nofail,x-systemd.device-timeout=2
/dev/vg/data /srv/not ext4 _netdev,noauto
END'
fails on 2 systemctl start srv-data.mount

echo '== node 1 gets one array, with which the mirrors are refused'
array_restore a 1
wait_for 60 'the lockspace' has_lockspace 1 vg
wait_for 60 'the refusal' has_said 1 'VG vg has not started completely'
fails runs 1 data
on 1 lvchange -qq -an vg/stopped
# As an attempt that has chosen its mirrors before that command.
fails on 1 'CMIRROR_AUTOSTART=1 lvchange -aay vg/stopped 2>&1' | has 'deactivated meanwhile'

echo '== and the others'
for array in b c; do array_restore $array 1; done
wait_for 90 'the start of node 1' is_complete 1
runs 1 data
has_lockspace 1 two
on 1 vgchange -qq --lock-stop two
on 1 'lvchange -qq -aln vg/taken && lvm.plain lvchange -qq -aey vg/taken'

echo '== a deactivation also applies to the start of node 2, unless it is refused'
on 1 'lvchange -qq -aln vg/unused && lvchange -qq -an vg/unused'
fails on 1 '{ lvchange -qq -an vg/data 2>&1 3<&-; exit; } 3< /dev/vg/data' | has 'in use'

echo '== node 2 gets the arrays; its failed lvmlocks.service recovers without the stopped VG'
fails on 2 vgchange -qq --lock-stop two	# LVM does not see it yet
for array in c a b; do array_restore $array 2; done
wait_for 90 'the start of node 2' is_complete 2
wait_for 30 'the mount' on 2 mountpoint -q /srv/data
fails on 2 mountpoint -q /srv/not
units_active 2 lvmlocks
is_complete 2
for n in 1 2; do fails has_lockspace $n two; done
fails runs 2 taken
for n in 1 2; do
	for lv in stopped unused manual; do fails runs $n $lv; done
done
on 1 'lvchange -qq -an vg/taken && vgchange -qq --lock-start two'
on_all 'sed -i "/activation_mode = .complete/d" /etc/lvm/lvmlocal.conf'
wait_for 60 'a healthy cluster' on 1 cmirrorctl health --cluster
nobody_fenced
on 2 "umount /srv/data && rm $drop_in && systemctl daemon-reload"
on 1 vgremove -qq two
arrays_remove
