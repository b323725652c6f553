#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# On NVMe/TCP arrays with native multipath and two namespaces each, the arrays are found, a
# controller failover costs no leg, and mirrors heal after an array is lost, stalls, is absent at a
# boot, or returns under other device names. The doctor warns of the kernel's default timeouts.
# long
# subjects: arrays latency san stalls
# rig: pair-san --san-kind nvme --script-time 1500
. "$RIG_SRC/test/shell/lib/controllers.sh"

# timeout_set NAME SECONDS
timeout_set() { on_all "echo $2 | tee /sys/class/nvme/*/$1 > /dev/null"; }
doctor_says() { on 1 'cmirrorctl doctor || :' | has -E "$1"; }
rule_apply() { on_all udevadm trigger --settle --subsystem-match=nvme; }

defaults_are_reported() {
	timeout_set fast_io_fail_tmo -1
	timeout_set ctrl_loss_tmo 600
	doctor_says '^warning .* fast_io_fail_tmo is off on (nvme[0-9]+[,:] ){4}a failed'
	doctor_says '^warning .* ctrl_loss_tmo is set on (nvme[0-9]+[,:] ){4}after'
	view_wait 1 '[.problems[].kind] | unique' queueing 150
	rule_apply
	doctor_says '^ok  *queueing'
	view_wait 1 verdict ok 150
}

controllers_are_deleted() {
	timeout_set ctrl_loss_tmo 4
	san_kill a
	wait_for 90 "the end of the namespaces" on_all test ! -e /dev/mapper/a
}
controllers_are_connected() {
	san_start a
	san_paths_wait a 2
	rule_apply
}

arrays_are_found
defaults_are_reported
rows_run 2 failover_costs_no_leg "outage a 'san_kill a' 'san_start a'" \
	"outage b 'san_disks b read-only' 'san_disks b ok'" \
	'outage a controllers_are_deleted controllers_are_connected' boots_without_array \
	stall_ends_at_deadline
arrays_remove
