# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# What the nodes store about LVs and VGs. Sourced first.
. "$RIG_SRC/test/shell/lib/policy.sh"

# proxy_on NODES
proxy_on() {
	on_each "$1" "mkdir -p /etc/cmirror; echo 'proxy_witness = 1' >> /etc/cmirror/cmirror.conf
		pid=\$(pgrep -ox cmirrord); kill -KILL \$pid
		while kill -0 \$pid 2> /dev/null; do sleep 0.2; done
		cmirrord && clvmd --await-quorum"
}

# witnesses NODE: the names of the stored and the cached files.
witnesses() {
	on "$1" find /var/lib/cmirror /run/cmirror -maxdepth 1 -name 'witness-*' -printf '%f\n' |
		sort -u
}

# witness_of NODE VG/LV
witness_of() {
	local id
	id=$(on "$1" lvs -a --noheadings -o lv_uuid "$2_mlog" | tr -d ' -')
	on "$1" "cd /var/lib/cmirror && grep -l '$id' witness-*"
}

# proxy_logs NODE: the entries in its table of witnesses.
proxy_logs() { on "$1" cmirrorctl dump | sed -n 's/^proxy_logs=//p'; }

# has_no_file_of NODE ID...: no name has one of these UUIDs, with or without dashes.
has_no_file_of() {
	local id found
	found=$(on "$1" find /var/lib/cmirror /run/cmirror |
		grep -F -f <(for id in "${@:2}"; do printf '%s\n' "$id" "${id//-/}"; done)) || :
	[ -z "$found" ] || check_say "node $1 still has $found"
}
