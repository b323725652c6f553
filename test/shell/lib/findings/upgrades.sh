# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The scenario for a daemon whose restart was deferred.

finding_restart_pending() {
	on 2 'cd /usr/sbin && cp -a corosync new && mv new corosync'
	raised 'n2: corosync has been upgraded'
	advises reboot
	crash_fenced 2
	node_return
	ended
}
