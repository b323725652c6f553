#!/bin/bash
# SPDX-License-Identifier: GPL-2.0-only
# Twenty stores get twenty groups and ports, over IPv6, and are handed over in order.
# long
# subjects: snapshots
# rig: pair-arrays --ip 6 --size 512M --disks 3
. "$RIG_SRC/test/shell/lib/aux.sh"
. "$RIG_SRC/test/shell/lib/csnap.sh"

has_no_lockspace() { on_all test ! -e /sys/kernel/dlm/csnapd; }
group_count() { on 1 corosync-cpgtool | { grep -c '^csnap/' || true; }; }

has_no_lockspace
stores_define 20
at 1 up {1..20}

# Another program has the port of store 1 on node 2.
port=$(value 1 1 port)
bg 2 foreign "echo \$\$ > /run/foreign; exec perl -MIO::Socket::IP -e '\$| = 1;
	my \$s = IO::Socket::IP->new(LocalHost => q(::), LocalPort => $port, Listen => 1) or die;
	print qq(listening\n); sleep 600'"
wait_for 20 "the other program" grep -q listening "$RIG_DIR/log/bg-foreign"
at 2 up {1..20}
fails value_is 2 1 port "$port"
equal "$(group_count)" 20
for node in 1 2; do
	equal "$(values "$node" port | sort -u | wc -l)" 20
	all_are "$node" members "1 2"
	all_are "$node" server 1
	rejects 'already has an agent' at "$node" attach 7
done
on 1 ss -Hnt6 state established sport "$port" | grep .
for n in {1..20}; do probe 2 "$n"; done
on 1 corosync-cfgtool -H 2>&1 | grep 'Could not shutdown'
logged 1 'refused to let corosync stop'

echo "SIGTERM hands over, and the node keeps writing without its daemon"
daemon_end 1 TERM
all_are 2 server 2
on 1 test ! -e /sys/kernel/dlm/csnapd
for n in {1..20}; do probe 1 "$n"; done
on 1 csnapd
wait_for 30 "node 1 to rejoin" all_are 1 role standby

echo "Detaching hands over one store"
at 2 request detach 1
at 2 attach 1
probe 2 1
value_is 2 1 server 1
value_is 2 2 server 2
at_each "1 2" unchanged 1 2 20

echo "Nothing is left, also on a node whose daemon was dead"
daemon_end 1 KILL
at_each "1 2" down {1..20}
on 1 csnapd
wait_for 30 "the lockspace to be left" has_no_lockspace
equal "$(group_count)" 0
on 2 'xargs kill < /run/foreign'
aux_vgs_remove > /dev/null
