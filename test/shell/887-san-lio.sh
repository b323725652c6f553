#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# On LIO arrays with ALUA and two LUNs each, the arrays are found, a controller failover costs no
# leg, and mirrors heal after an array is lost, stalls, or is absent at a boot.
# long
# subjects: arrays latency san stalls
# rig: pair-san --san-kind lio --script-time 1500
. "$RIG_SRC/test/shell/lib/controllers.sh"

arrays_are_found
on_all "multipathd show paths format '%m %p' | grep -cE '^a +(50|10) *$' | grep -qx 2" ||
	die "ALUA does not rank the paths"
# LIO reports the errors of read-only disks as those of a path, which multipathd keeps reinstating.
rows_run 2 failover_costs_no_leg "outage a 'san_kill a' 'san_start a'" \
	"outage b 'san_disks b read-only' 'san_disks b ok'" boots_without_array \
	stall_ends_at_deadline
arrays_remove
