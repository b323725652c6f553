# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Scenarios that need iSCSI arrays and multipath.

finding_queueing() {
	daemon_end 2 TERM clvmd
	on 2 'sed -i /^no_path_timeout/d /etc/cmirror/cmirror.conf && clvmd'
	raised 'holds the I/O without a time limit'
	advises 'set no_path_timeout in cmirror.conf and restart clvmd'
	consult_doctor 2 '^warning queueing'
	daemon_end 2 TERM clvmd
	on 2 'echo "no_path_timeout = 10" >> /etc/cmirror/cmirror.conf && clvmd'
	ended
}

finding_leg_refused() {
	mirror extra 4M --nosync
	san_fill b
	rewrite extra
	raised 'leg . .*has failed: its array' 1
	advises space
	san_grow b
	wait_sync vg/extra 150
	ended
	check_legs vg/extra
}
