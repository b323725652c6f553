# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# For scripts with "# rig: bare --systemd --packages". Sourced after aux.sh.

# apt_on "NODES" ARGUMENT...: apt-get, without questions; the machine's lists of packages, which a
# node would take long to read, are not needed.
apt_on() {
	on_each "$1" "DEBIAN_FRONTEND=noninteractive apt-get -qq --no-install-recommends \
		-o Dir::Etc::SourceList=/dev/null -o Dir::Etc::SourceParts=/dev/null \
		-o Dpkg::Use-Pty=0 ${*:2} > /dev/null"
}
# deb PACKAGE: cmirror comes with the module's source, on which it depends.
deb() {
	[ "$1" != cmirror ] || printf '%s ' "$(deb cmirror-dkms)"
	echo "/usr/local/share/debs/$1_*.deb"
}

# A cluster with a shared VG, and then our package on every node.
packages_up() {
	# Its index of all the machine's pages, made anew with every package.
	on_all 'rm -f /var/lib/man-db/auto-update'
	cluster_up
	vg_up
	apt_on "$(rig_ids)" install "$(deb cmirror)"
	for n in $(rig_ids); do units_active "$n" cmirrord csnapd clvmd cmirror-active; done
	aux_clients_check
}

units_active() { # units_active NODE UNIT...
	local unit
	for unit in "${@:2}"; do
		wait_for 100 "$unit on node $1" on "$1" systemctl is-active "$unit"
	done
}

# journal N: what node N has said in its present or last boot.
journal() { tail -n "+$((${journal_from[$1]-0} + 1))" "$RIG_DIR/log/syslog-$1"; }
journal_from=()

# boot N...: all at once; returns when they have come up without a unit that has failed.
boot() {
	local n
	for n; do
		journal_from[n]=$(wc -l < "$RIG_DIR/log/syslog-$n")
		node_boot "$n"
	done
	for n; do node_wait "$n"; done
	for n; do booted "$n"; done
}

# in_order N TEXT...: node N's journal has these lines of systemd, the last of each in this order.
in_order() {
	local n=$1 text line before=0
	shift
	for text; do
		line=$(journal "$n" | grep -nF "systemd[1]: $text" | tail -n 1) ||
			die "node $n has not said: $text"
		[ "${line%%:*}" -gt $before ] || die "node $n, too early: $text; wanted: $*"
		before=${line%%:*}
	done
}

# went_down_well N: no unit has failed or had to be waited for, and no daemon has found fault.
went_down_well() {
	! journal "$1" | sed -n '/Stopped target multi-user.target/,$p' |
		grep -E 'Failed with result|timed out| err: ' ||
		die "node $1 did not go down well"
}

# left_to_pacemaker N UNIT: systemd has not tried to stop that mount unit.
left_to_pacemaker() {
	! journal "$1" | grep -F "systemd[1]: Unmounting $2" ||
		die "systemd has not left $2 to Pacemaker on node $1"
}

nobody_fenced() { ! grep -s 'fenced node' "$RIG_DIR/log/fence" || die "a node was fenced"; }
