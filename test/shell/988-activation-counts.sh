#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# An activation exchanges no messages with the module about the other active mirrors, and
# cmirrord does not read their tables.
# long
# subjects: activation commands scale
# rig: single
. "$RIG_SRC/test/shell/lib/aux.sh"
others=12

messages() { on 1 cat /sys/class/net/nlmon0/statistics/rx_packets; }
# The minimum of three, because the module may combine its notifications.
activation_messages() {
	local before
	for _ in 1 2 3; do
		on 1 lvchange -an vg/data || exit
		before=$(messages)
		on 1 lvchange -ay vg/data || exit
		echo $(($(messages) - before))
	done | sort -n | sed -n 1p
}
# shellcheck disable=SC2016 # expanded in the node
tables_read() {
	on 1 'lvchange -an vg/data
		strace -qq -e ioctl -o /tmp/ioctls -p $(pgrep -wx cm-devmapper) & sleep 1
		lvchange -ay vg/data && sleep 1; kill $!; wait; grep -c DM_TABLE_STATUS /tmp/ioctls'
}

on 1 'modprobe nlmon && ip link add nlmon0 type nlmon && ip link set nlmon0 up'
mirror data 4M --nosync
alone=$(activation_messages)
for ((i = 0; i < others; i++)); do mirror "other$i" 4M --nosync; done
crowded=$(activation_messages)
on 1 ip link del nlmon0
echo "netlink messages: $alone alone, $crowded beside $others mirrors"
[ "$alone" -gt 0 ] || die "nlmon counts nothing"
tables=$(tables_read)
echo "tables read: $tables"
[ "$tables" -le 4 ] || die "cmirrord reads the tables of other mirrors"
# A query takes three messages.
[ $((crowded - alone)) -lt $((2 * others)) ] || die "the count grows with the number of mirrors"
