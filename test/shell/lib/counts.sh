# shellcheck shell=bash
# SPDX-License-Identifier: GPL-2.0-only
# What I/O on vg/data costs, counted on node 2. Sourced after aux.sh, when the mirror is there;
# $counted says what of `cmirrorctl stats`, as awk prints it: n["KEY"], ...
log_disk=$(on 2 'basename $(readlink -f /dev/mapper/vg-data_mlog* | sed -n 1p)')

# around COMMAND...: on node 2; how many netlink messages (of nlmon0, if it is there), multicasts
# (membership apart) and log writes it took, and what it added to $counted. All of it is one command
# there, so that nothing else is asked meanwhile, and no mark goes between two looks.
around() {
	on 2 "outside() {
		cat /sys/class/net/nlmon0/statistics/rx_packets 2> /dev/null || echo 0
		corosync-cmapctl -m stats -g stats.srp.mcast_tx | sed 's/.*= //'
		awk '{ print \$5 }' /sys/block/$log_disk/stat
	}
	stats() { cmirrorctl stats | awk -F= '{ n[\$1] += \$2 } END { print $counted }'; }
	less() { # less \"BEFORE\" \"AFTER\"
		local a=(\$1) b=(\$2) i
		for i in \${!a[@]}; do a[i]=\$((b[i] - a[i])); done
		echo \"\${a[*]}\"
	}
	c=\$(stats) a=\$(outside)
	$*
	b=\$(outside) d=\$(stats)
	echo \"\$(less \"\$a\" \"\$b\"), \$(less \"\$c\" \"\$d\")\""
}

# expect WHAT WANT COMMAND...
expect() {
	local what=$1 want=$2 got
	shift 2
	got=$(around "$@")
	echo "$what: $got"
	[ "$got" = "$want" ] || die "$what: wanted '$want', got '$got'"
}

# A mark goes at the end of the second period of 5 s without a write: then there is none left, and
# none can go in what follows, however long it takes.
quiet() { local took; took=$(around sleep 11); echo "$took"; [ "$took" = "0 0 0, 0 0 0 0" ]; }

# Shell text for a node.
put() { echo "dd if=/dev/zero of=/dev/vg/data bs=$1 seek=$2 count=$3 oflag=direct status=none"; }
get() { echo "dd if=/dev/vg/data of=/dev/null bs=$1 skip=$2 count=$3 iflag=direct status=none"; }

# hot_begin COMMAND...: node 2 repeats it until hot_end, and has done it once.
hot_begin() {
	bg 2 hot "$*; touch /tmp/hot; while [ -e /tmp/hot ]; do $*; done"
	wait_for 20 "hot regions" on 2 test -e /tmp/hot
}
hot_end() {
	on 2 rm /tmp/hot
	bg_wait hot
}
