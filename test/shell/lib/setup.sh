# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# Nodes as cmirrorctl setup finds them: Debian's packages have just been installed, and the nodes
# have sshd and iSCSI. For "# rig: bare --systemd --san N --module all". Sourced first.
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/fs.sh"
. "$RIG_SRC/test/shell/lib/packages.sh"
. "$RIG_SRC/test/shell/lib/typed.sh"
fs_dir=/srv/data

# The rig's power switch behind the arguments of IPMI. A wrong password is repeated in the error.
setup_agent() {
	echo secret > "$RIG_DIR/bmc-password"
	cat > "$RIG_DIR/fence_ipmilan" <<-'END'
		#!/bin/bash
		args=$(cat) node=$(hostname)
		victim=$(sed -n 's/^ip=bmc//p' <<< "$args")
		grep -qx username=admin <<< "$args" &&
			grep -qx "password=$(< /host/bmc-password)" <<< "$args" ||
			{ echo "Login failed with" $(grep password <<< "$args") >&2; exit 1; }
		if grep -qx action=status <<< "$args"; then
			[ ! -e "/host/off-$victim" ] || exit 2
			exit 0
		fi
		RIG_NODE=${node#n} /host/rig/node/fence <<< "node=$victim"
	END
	on_all 'rm -f /usr/sbin/fence_ipmilan && install /host/fence_ipmilan /usr/sbin'
}

# setup_nodes [PACKAGE...]: with --packages, these are installed besides cmirror.
# shellcheck disable=SC2120 # most callers name none
setup_nodes() {
	local package debs=
	cp /etc/lvm/lvm.conf /etc/corosync/corosync.conf "$RIG_DIR/"
	! dpkg -V lvm2 corosync | grep -E '/(lvm|corosync)\.conf$' ||
		skip "this machine's lvm.conf or corosync.conf is not Debian's"
	for package in cmirror "$@"; do debs+=" $(deb "$package")"; done
	on_all 'set -e; /host/rig/node/san
		cp /host/lvm.conf /etc/lvm; cp /host/corosync.conf /etc/corosync
		rm -rf /etc/dlm /etc/cmirror /var/lib/man-db/auto-update
		sed -i "s/.* $(hostname)$/127.0.1.1 $(hostname)/" /etc/hosts
		SYSTEMCTL_SKIP_SYSV=1 systemctl -q enable --now corosync dlm lvmlockd lvmlocks'
	on_all "if [ -d /usr/local/share/debs ]; then dpkg -i $debs > /dev/null
		else systemctl -q enable --now cmirrord csnapd clvmd; fi"
	echo "[$SECONDS s] the packages are installed"
}

# setup_aliases OLD=NEW...: gives the rig's multipath maps the names of the manual.
setup_aliases() {
	local pair script=
	for pair; do script+="s/^alias ${pair%=*}\$/alias ${pair#*=}/;"; done
	on_all "sed -i '$script' /etc/multipath.conf && multipathd reconfigure > /dev/null"
	wait_for 60 "the new names" on_all "cd /dev/mapper && ls ${*#*=}"
}

# setup_doctor_is_content [PATTERN]: no notice or warning on any node, except one that matches.
# shellcheck disable=SC2120 # most callers give none
setup_doctor_is_content() {
	local said
	said=$(on_all cmirrorctl doctor) || { grep -v '^n.: ok' <<< "$said"; return 1; }
	! grep -E '^n[0-9]: (notice|warning|problem)' <<< "$said" | grep -vE "${1:-^$}"
}

# What setup could change on the nodes and the arrays.
setup_state() {
	on_all 'find /etc/{corosync,dlm,cmirror,ocfs2,default,systemd/system,fstab,lvm/lvm.conf*} \
			-printf "%p %s %T@\n" 2> /dev/null | sort | md5sum
		pidof -s corosync dlm_controld lvmlockd || :'
	on 1 'lvm.plain vgs --readonly --shared --config global/use_lvmlockd=0 -o name,seqno'
}

setup_changes_nothing() { # setup_changes_nothing NODE
	local before said
	before=$(setup_state)
	said=$(on "$1" cmirrorctl setup cluster.plan)
	has '^Nothing to change' <<< "$said" || die "a second run: $said"
	diff <(echo "$before") <(setup_state) || die "a second run has changed something"
}

setup_gfs2_is_quiet() {
	! on_all dmesg | grep -iE 'gfs2.*(withdraw|fatal|error)' || die "GFS2 has complained"
}
