#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# LVM-activate starts and stops a mirror while clvmd restarts or is stopped, also at a shutdown.
# long
# subjects: systemd activation
# rig: pair --systemd
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/agent.sh"

agent_parameters=(activation_mode=exclusive)
crash() { on 1 systemctl kill -s KILL --kill-who=main clvmd; }
starts() { agent 1 start && on 1 'grep -qx phase=2 /run/cmirror/clvmd/LVM-*'; }
stops() { agent 1 stop && on 1 test ! -e /sys/kernel/dlm/lvm_vg; }
# crashing_in ACTION WORKER: clvmd dies while that worker waits for the mirror's lock file.
crashing_in() {
	bg 1 crash "flock $record.lock sh -c ': > /run/held
		until pgrep -f \"[-]-worker $2 \"; do sleep 0.1; done
		systemctl kill -s KILL --kill-who=main clvmd'"
	wait_for 20 'the lock file' on 1 rm /run/held
	"$1"
	bg_wait crash
}

on_all systemctl start cmirror-active
on 1 lvcreate -qq -y -m1 --nosync -aey -L 4M -n data vg
record=/run/cmirror/clvmd/$(on 1 dmsetup info -c --noheadings -o uuid vg-data)
on 1 'lvchange -qq --setautoactivation n vg/data && lvcreate -qq -y -L 4M -n linear vg'

echo '== clvmd has crashed'
crash
stops
crash
starts

echo '== it crashes in the middle of the request'
crashing_in stops deactivate
crashing_in starts activate

echo '== the daemons were stopped by hand'
on 1 systemctl stop clvmd csnapd cmirrord
check_refusal 1 'clvmd does not run' lvchange -an vg/data
stops

echo '== no mirror is active, so clvmd stays stopped'
on 1 systemctl stop clvmd
agent 1 start lvname=linear
stops
fails on 1 systemctl is-active clvmd
starts

echo '== at a shutdown, where systemd starts no unit'
# The unit stands in for pacemaker.service.
on 1 "systemctl stop clvmd
	systemd-run -q -u manager -p RemainAfterExit=yes -p Type=oneshot -p KillMode=process \
		-p 'After=cmirror-active.service clvmd.service' -E OCF_ROOT=/usr/lib/ocf \
		-E OCF_RESOURCE_INSTANCE=data -E OCF_RESKEY_vgname=vg \
		-E OCF_RESKEY_vg_access_mode=lvmlockd \
		-p 'ExecStop=/usr/lib/ocf/resource.d/heartbeat/LVM-activate stop' true"
shut_down 1
journal 1 | sed -n '/Stopping manager.service/,$p' | has 'vg: deactivated successfully'
went_down_well 1

echo "== the stop of lvmlockd's agent finds a mirror and no clvmd"
on 2 'lvchange -aey vg/data && systemctl stop clvmd'
on 2 /usr/local/libexec/cmirror/pacemaker lvmlockctl true
on 2 test ! -e /sys/kernel/dlm/lvm_vg
on 2 'systemctl start clvmd && vgchange -qq --lock-start vg'
boot 1
nobody_fenced
