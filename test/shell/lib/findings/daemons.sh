# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios for daemons that are down, silent or set up wrongly. Node 2 runs without the module.

finding_daemon_down() {
	daemon_end 2 KILL clvmd
	raised 'clvmd is not running' 2
	follow 2 systemctl
	ended

	# With an active mirror, a node without cmirrord is fenced after a while.
	on 2 lvchange -aln vg/data
	daemon_end 2 KILL cmirrord
	raised 'cmirrord is not running' 2
	follow 2 systemctl
	ended
	on 2 lvchange -aly vg/data
}

finding_csnapd_down() {
	daemon_end 2 TERM csnapd
	raised 'n2: csnapd is not running'
	follow 2 systemctl
	ended
}

finding_module_required() {
	on 2 "cp /etc/cmirror/cmirror.conf /tmp/ && sed -i /^client/d /etc/cmirror/cmirror.conf"
	raised 'n2: Linux .* has not loaded the kernel module'
	advises 'or set client = "connector"'
	on 2 cp /tmp/cmirror.conf /etc/cmirror/
	ended
}

finding_conf_invalid() {
	on 2 "mkdir -p /etc/cmirror && echo 'repair_delay = 10m' >> /etc/cmirror/cmirror.conf"
	raised 'n2: .*cmirror.conf.*repair_delay'
	advises 'correct cmirror.conf'
	on 2 sed -i /10m/d /etc/cmirror/cmirror.conf
	ended
}

finding_capacity() {
	on 2 "mkdir -p /etc/cmirror && echo 'capacity_warning = 3' >> /etc/cmirror/cmirror.conf"
	raised 'n2: the metadata area of vg is [0-9]+% full'
	advises 'remove LVs, or add a PV'
	problem_find capacity 'n2: 2 of at most 31 nodes run one mirror'
	on 2 sed -i /capacity_warning/d /etc/cmirror/cmirror.conf
	ended
}

finding_not_mounted() {
	on 2 "echo '/dev/vg/data /mnt gfs2 defaults 0 0' >> /etc/fstab"
	raised 'n2: /mnt is in /etc/fstab, and not mounted'
	advises 'mount /mnt; .* the option noauto'
	on 2 sed -i '/gfs2/s/defaults/noauto/' /etc/fstab
	ended
}

finding_vg_full() {
	on_all "mkdir -p /etc/cmirror && echo 'capacity_warning = 90' >> /etc/cmirror/cmirror.conf"
	on 1 lvcreate -qq -an -Zn -l 100%FREE -n filler vg
	raised 'VG vg: 100% of its space'
	advises 'add a LUN on each array'
	on 1 cmirrorctl stats --openmetrics | has '^cmirror_array_free_bytes{array=.*,vg="vg"} 0$'
	on 1 lvremove -qq -y vg/filler
	ended
	on_all sed -i /capacity_warning/d /etc/cmirror/cmirror.conf
}

finding_daemon_silent() {
	signal 2 STOP cmirrord
	raised 'n2: cmirrord does not answer'
	# An exception that keeps a released exit code: on its own node, this is critical.
	ctl_says 2 2 '^CMIRROR CRITICAL' health
	consult_doctor 2 'cmirrord is stopped'
	follow 2 kill
	ended
}

finding_locks_blocked() {
	on 2 lvchange -aln vg/data
	daemon_end 2 KILL lvmlockd
	cluster_up
	raised 'n2: lvmlockd does not serve'
	advises reboot
	crash 2
	node_return
	ended
}

monitor_signal() { on 2 pkill "-$1" -o -f '^clvmd --worker monitor'; }

# A suspended table does not contact the new cmirrord, and the monitor would resume it.
finding_not_reconnected() {
	monitor_signal STOP
	signal 2 STOP cmirrord
	on 2 pkill -KILL -x 'cmirrord|cm-holder'
	device_hang 2 vg-data
	on 2 cmirrord
	raised 'not reconnected to cmirrord' 2
	consult_doctor 2 'suspended.*vg/data'
	on 2 dmsetup resume vg-data
	monitor_signal CONT
	ended
}

finding_warning() {
	daemon_end 2 TERM clvmd
	leg_spoil data_mimage_1 1
	ctl_says 1 0 'marked out of sync' check --repair vg/data
	raised 'recovery waits( for clvmd on|:) n2' 1
	advises 'start (clvmd on that node|it there)'
	on 2 clvmd
	ended
}

# Without the module, a node stops using a failed leg only when clvmd reloads its table.
reload_block() {
	monitor_signal STOP
	array_fail b 1
	rewrite_start data
}
reload_unblock() {
	monitor_signal CONT
	rewrite_wait
	array_restore b 1
}

finding_commit_waiting() {
	reload_block
	raised 'the change of leg states waits for n2' 1
	advises 'doctor on n2'
	consult_doctor 2 'clvmd has yet to reload'
	reload_unblock
	ended
}

finding_reload_waiting() {
	reload_block
	raised 'clvmd has yet to reload' 2
	consult 2 systemctl '^T.*monitor'
	reload_unblock
	ended
}
