#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Ordinary systemctl commands, and an upgrade with a bad cmirror.conf, cost no mirror and no node.
# long
# subjects: snapshots systemd
# rig: bare --systemd --packages --nodes 2 --two-node --module none --script-time 1500
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"

packages_up
on 1 lvcreate -qq -y -m1 --mirrorlog disk -L4M -n data vg
wait_sync vg/data

echo "== lvm2-monitor leaves the mirror alone"
on 2 'systemctl restart lvm2-monitor && systemctl restart lvm2-monitor'
journal 2 | fails has -E 'Monitoring mirror|Selection syntax|resource busy'

echo "== it monitors what plain LVM runs in a shared VG"
on 2 'lvm.plain lvcreate -qq -y -L4M -n plain vg &&
	lvm.plain lvcreate -qq -s -L4M --ignoremonitoring -n snap vg/plain'
on 2 lvs -o seg_monitor vg/snap | has 'not monitored'
on 2 systemctl restart lvm2-monitor
on 2 lvs -o seg_monitor vg/snap | has '^ *monitored'
on 2 lvremove -qq -y vg/plain

echo "== an upgrade keeps the daemons if they could not start"
pid=$(on 2 cat /run/cmirrord.pid)
on 2 "mkdir -p /etc/cmirror && echo 'repair_delay = 10m' >> /etc/cmirror/cmirror.conf"
fails on 2 "dpkg --force-confold -i $(deb cmirror) 2>&1" | has "old daemons keep running"
on 2 kill -0 "$pid"
on 2 "sed -i /10m/d /etc/cmirror/cmirror.conf && dpkg --configure -a"
fails on 2 kill -0 "$pid"
check_active vg/data 2

echo "== an upgrade stops where mirrors run without the module, unless that was chosen"
if ! has_module 2; then
	on 2 "sed -i 's/^client/# client/' /etc/cmirror/cmirror.conf"
	said=$(fails on 2 "dpkg --force-confold -i $(deb cmirror) 2>&1")
	has -E 'without the kernel module \(vg-data\)' <<< "$said"
	has 'Install cmirror-dkms' <<< "$said"
	has 'Set client = "connector"' <<< "$said"
	# dpkg rolls back with the postinst of the installed package, which restarts the daemons.
	on 2 cmp /sbin/lvm /sbin/lvm.cmirror
	check_active vg/data 2
	conf_set 2
	on 2 "dpkg --force-confold -i $(deb cmirror) > /dev/null"
	check_active vg/data 2
fi

echo "== an upgrade from a release before 0.4.0 stops while a mirror is active"
on 2 "printf '#!/bin/sh\necho cmirrord 0.3.0\n' | install /dev/stdin /usr/local/sbin/cmirrord"
said=$(fails on 2 "PATH=/usr/local/sbin:\$PATH dpkg --force-confold -i $(deb cmirror) 2>&1")
[ "$(grep -c 'not upgraded: this node has cmirror 0.3.0' <<< "$said")" = 2 ] || die "$said"
on 2 rm /usr/local/sbin/cmirrord
check_active vg/data 2

echo "== the enabled units bring the mirror back"
on 2 'vgchange -aln vg && systemctl stop corosync && systemctl start corosync dlm lvmlocks clvmd'
units_active 2 cmirror-active
check_active vg/data 2

echo "== isolating the default target keeps it"
on 2 systemctl isolate multi-user.target
on 2 systemctl is-active cmirror-active
check_active vg/data 2

echo "== a shutdown without cmirror-active"
on 2 'systemctl stop cmirror-active && lvchange -aly vg/data'
shut_down 2
went_down_well 2
nobody_fenced
boot 2
