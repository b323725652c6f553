# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# The stock agent LVM-activate for the VG vg, called as Pacemaker calls it. Sourced after aux.sh.

# agent NODE ACTION [PARAMETER=VALUE...]: agent_parameters has the script's defaults.
agent() {
	local parameters=(vgname=vg vg_access_mode=lvmlockd CRM_meta_interval=0)
	parameters+=("${agent_parameters[@]}" "${@:3}")
	on "$1" env OCF_ROOT=/usr/lib/ocf OCF_RESOURCE_INSTANCE=data OCF_CHECK_LEVEL=10 \
		"${parameters[@]/#/OCF_RESKEY_}" /usr/lib/ocf/resource.d/heartbeat/LVM-activate "$2"
}

# check_stopped NODE [PARAMETER=VALUE...]: by the agent's probe. 7 is OCF_NOT_RUNNING.
check_stopped() {
	local status=0
	agent "$1" monitor "${@:2}" || status=$?
	[ $status = 7 ] || die "node $1: the probe says $status: $(on "$1" dmsetup ls)"
}

# clvmd_anew [OPTION...]: the agent refuses to start beside a process named clvmd.
clvmd_anew() {
	on_all "pid=\$(cat /run/clvmd.pid); kill \$pid
		while [ -e /proc/\$pid ]; do sleep 0.1; done; clvmd $* && clvmd --await-quorum"
}

# For the next script of this boot.
agents_forget() {
	on_all rm -rf /run/cmirror/agents
	clvmd_anew --name clvmd
}
