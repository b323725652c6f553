# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Switches nodes between two versions: "release" (see release-build.sh) and "current". A node always
# boots with the current one. Sourced after aux.sh, by scripts with the rig option --bare.
. "$RIG_SRC/test/shell/lib/release-build.sh"

versions=/usr/local/lib/cmirror-versions

version_dir() { echo "$versions/${1/release/$previous_release}"; }

# version_copy NODES VERSION: replaces the installed files, as a package manager does. Running
# daemons and a loaded module stay as they are.
version_copy() {
	on_each "$1" "set -e -o pipefail
		find $versions/* ! -type d -printf '/%P\\0' | xargs -0 rm -f
		tar -C $(version_dir "$2") -c . |
			tar -C / --keep-directory-symlink --no-overwrite-dir -x"
}

daemon_stop() { # daemon_stop NODE NAME
	on "$1" pkill -o -x "$2"
	wait_for 30 "the end of $2 on node $1" on "$1" "! pgrep -x $2"
}

check_daemons() { # check_daemons NODE VERSION NAME...
	local name
	for name in "${@:3}"; do
		on "$1" "cmp /proc/\$(pgrep -ox $name)/exe $(version_dir "$2")/usr/local/sbin/$name"
	done
}

# check_version NODE DAEMONS MODULE: the node runs these versions. MODULE may be "none".
check_version() {
	local client=kmod field loaded expected
	check_daemons "$1" "$2" cmirrord clvmd
	[ "$3" != none ] || client=connector
	[ "$(get_status "$1" client)" = $client ] || die "node $1 does not use the client $client"
	[ "$3" != none ] || return 0
	# Two releases can have the same module sources.
	for field in version srcversion; do
		loaded=$(on "$1" cat /sys/module/dm_log_cmirror/$field)
		expected=$(on "$1" \
			"modinfo -F $field \$(find $(version_dir "$3") -name dm-log-cmirror.ko)")
		[ "$loaded" = "$expected" ] || die "node $1 has module $loaded, not $expected ($3)"
	done
}

# check_cluster_version VERSION: nodes 1 and 2 have the module, and node 3 has none.
check_cluster_version() {
	check_version 1 "$1" "$1"
	check_version 2 "$1" "$1"
	check_version 3 "$1" none
}

release_cluster_up() {
	version_copy "$(rig_ids)" release
	cluster_up
	vg_up
	check_cluster_version release
}
